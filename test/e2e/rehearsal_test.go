//go:build e2e && (!suite || suite_split_long)

package e2e_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/move/split"
)

// TestARehearsalFindsANetworkPolicy: the operator reaches both clusters, and the target cannot connect to the source. The split stops
// before its Service switches, and proceeds by itself when the NetworkPolicy is deleted.
func TestARehearsalFindsANetworkPolicy(t *testing.T) {
	if !*long {
		t.Skip("takes some minutes: make split-long")
	}
	const namespace, backlog = "e2e-rehearsal", 20
	shareMachine(t, namespace)
	old, next := single(namespace, "legacy", "4.3"), single(namespace, "jobs", "4.3")
	next.Spec.Plugins = split.LinkPlugins()
	next.Spec.Config = []v1alpha1.ConfigLine{{Key: "quorum_queue.property_equivalence.relaxed_checks_on_redeclaration", Value: "true"}}
	createAll(t, old, next)
	source, target := k.Rabbit(namespace, old.Name), k.Rabbit(namespace, next.Name)
	s := newServiceSplit(t, source)
	waitCluster(t, namespace, target.Name)
	declareClassic(t, source, backlog, "jobs.render")
	noEgress := &networkingv1.NetworkPolicy{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "no-egress"},
		Spec: networkingv1.NetworkPolicySpec{PodSelector: metav1.LabelSelector{MatchLabels: desired.SelectorLabels(next.Name)},
			PolicyTypes: []networkingv1.PolicyType{networkingv1.PolicyTypeEgress},
			Egress: []networkingv1.NetworkPolicyEgressRule{{Ports: []networkingv1.NetworkPolicyPort{
				{Protocol: new(corev1.ProtocolUDP)}, {Port: new(intstr.FromInt32(4369))}, {Port: new(intstr.FromInt32(25672))}}}}}}
	createAll(t, noEgress)
	host := fmt.Sprintf("legacy.%s.svc", namespace)
	s.create(map[string]string{"managementUri": "http://" + host + ":15672", "hosts": host + ":5672"}, classWithService("jobs", existing(target)))
	s.approve(1)
	eventually(t, patience, "the rehearsal fails", func(ctx context.Context) (string, error) {
		var split v1alpha1.ClusterSplit
		var service corev1.Service
		err := errors.Join(k.Client.Get(ctx, s.key, &split), k.Client.Get(ctx, client.ObjectKey{Namespace: namespace, Name: "shop-jobs"}, &service))
		if err == nil && (len(split.Status.Classes) > 0 || !strings.HasPrefix(service.Spec.ExternalName, host)) {
			t.Fatalf("the Service leads to %s, and the classes are %+v", service.Spec.ExternalName, split.Status.Classes)
		}
		is := condition(&split, split.Status.Conditions, v1alpha1.ConditionReady)
		if !strings.Contains(is, v1alpha1.ReasonRehearsalFailed) {
			return is, err
		}
		t.Log(is)
		return "", err
	})
	if err := k.Client.Delete(t.Context(), noEgress); err != nil {
		t.Fatal(err)
	}
	s.isTrue(v1alpha1.ConditionMoved, v1alpha1.ConditionReady)
	wantBacklog(t, target, backlog, "jobs.render")
}
