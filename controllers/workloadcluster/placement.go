package workloadcluster

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// hostsAtOnce is how many hosts are read at once: the first page has one that fits, as a rule.
const hostsAtOnce = 250

// Homeless tells whether a pod that is to go would find no host, where the template asks for other hosts than it did. A Warren for some
// namespaces may not see hosts; it takes the scheduler's word afterwards.
func Homeless(ctx context.Context, r observe.Reader, s *state, pod *corev1.Pod) (bool, error) {
	move := gate.Relocation{Pod: pod, Template: s.StatefulSet.Spec.Template.Spec}
	if r.Namespaced || !move.AsksForOthers() {
		return false, nil
	}
	for i := range s.Pods {
		if s.Pods[i].Name != pod.Name {
			move.Others = append(move.Others, s.Pods[i].Spec.NodeName)
		}
	}
	var err error
	if move.Volume, err = whereVolumeIs(ctx, r, s, pod); err != nil {
		return false, err
	}
	hosts := corev1.NodeList{}
	var all []corev1.Node // a required spread depends on all of them
	for {
		if err := r.Direct.List(ctx, &hosts, client.Limit(hostsAtOnce), client.Continue(hosts.Continue)); err != nil {
			return false, fmt.Errorf("list Kubernetes nodes: %w", err)
		}
		for i := range hosts.Items {
			switch host := &hosts.Items[i]; {
			case move.MustSpread():
				all = append(all, corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: host.Name, Labels: host.Labels}, Spec: host.Spec})
			case move.Fits(host):
				return false, nil
			}
		}
		if hosts.Continue == "" {
			return !move.FitsEvenly(all), nil
		}
		hosts.Items = nil // or the next page is decoded into the maps of this one
	}
}

// whereVolumeIs are the hosts that a pod's volume can be had on; nil is any.
func whereVolumeIs(ctx context.Context, r observe.Reader, s *state, pod *corev1.Pod) (*corev1.NodeSelector, error) {
	for _, claim := range s.Claims {
		if claim.Name != desired.ClaimOfPod(s.Object, pod.Name) || claim.Spec.VolumeName == "" {
			continue
		}
		volume := &corev1.PersistentVolume{}
		if err := r.Direct.Get(ctx, client.ObjectKey{Name: claim.Spec.VolumeName}, volume); err != nil {
			return nil, client.IgnoreNotFound(err)
		}
		if where := volume.Spec.NodeAffinity; where != nil {
			return where.Required, nil
		}
	}
	return nil, nil
}
