package workloadcluster

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// awaitMounts keeps a node running while its next pod could not mount pod.volumes. It reads their objects only when a pod is about to
// restart, or has not started.
func (r *Reconciler) awaitMounts(ctx context.Context, s *state, next gate.Decision) (gate.Decision, error) {
	stopsNode := next.Serves && next.Verb != gate.Wait
	if !stopsNode && !slices.ContainsFunc(s.Pods, gate.NeverRan) {
		return next, nil
	}

	var err error
	s.MissingMount, err = missingMount(ctx, r.Reader, s.Object)

	mountable := s.MissingMount == "" && err == nil
	if stopsNode && !mountable {
		next.Verb = gate.Wait
		next.Why = "it keeps running until its replacement can mount its volumes"
	}
	return next, err
}

// missingMount describes the first object that pod.volumes requires and that does not exist; "" if all exist.
func missingMount(ctx context.Context, r observe.Reader, c *v1alpha1.WorkloadCluster) (string, error) {
	for _, volume := range c.Spec.Pod.Volumes {
		kind, name, into := requiredObject(volume)
		if name == "" {
			continue
		}

		found, err := r.Get(ctx, c.Namespace, name, into)
		if err != nil {
			return "", err
		}
		if !found {
			return fmt.Sprintf("%s %s of pod.volumes does not exist in this namespace: create it, or correct the name", kind, name), nil
		}
	}
	return "", nil
}

// requiredObject returns the object without which a volume cannot be mounted. The name is "" if it needs none.
func requiredObject(volume v1alpha1.ExtraVolume) (kind, name string, empty client.Object) {
	required := func(optional *bool) bool { return optional == nil || !*optional }

	switch {
	case volume.ConfigMap != nil && required(volume.ConfigMap.Optional):
		return "ConfigMap", volume.ConfigMap.Name, &corev1.ConfigMap{}
	case volume.Secret != nil && required(volume.Secret.Optional):
		return "Secret", volume.Secret.SecretName, &corev1.Secret{}
	case volume.PersistentVolumeClaim != nil:
		return "PersistentVolumeClaim", volume.PersistentVolumeClaim.ClaimName, &corev1.PersistentVolumeClaim{}
	}
	return "", "", nil
}

// maxWarningLength bounds an event's message in a condition.
const maxWarningLength = 400

// observeStartWarning quotes the latest warning about the first stuck pod, or about its claim if that is not bound. Kubernetes reports a
// failure to provision, attach or mount a volume only in events.
func observeStartWarning(ctx context.Context, r observe.Reader, s *state, now time.Time) string {
	stuck := slices.IndexFunc(s.Pods, func(pod corev1.Pod) bool { return gate.Stuck(&pod, now) })
	if stuck < 0 {
		return ""
	}
	pod := &s.Pods[stuck]

	unbound := slices.IndexFunc(s.Claims, func(claim corev1.PersistentVolumeClaim) bool {
		return claim.Name == desired.ClaimOfPod(s.Object, pod.Name) && claim.Status.Phase == corev1.ClaimPending
	})
	switch {
	case unbound >= 0:
		claim := &s.Claims[unbound]
		return quoteWarning(ctx, r, claim, "PersistentVolumeClaim "+claim.Name+" is not bound")
	case pod.Spec.NodeName == "":
		return "" // the Schedulable condition quotes the scheduler
	}
	return quoteWarning(ctx, r, pod, "pod "+pod.Name+" has not started")
}

// quoteWarning returns "" if the subject has no warning or its events cannot be read: the conditions then only lack the cause.
func quoteWarning(ctx context.Context, r observe.Reader, subject client.Object, symptom string) string {
	warning, err := r.LastWarning(ctx, subject)
	if err != nil || warning == "" {
		return ""
	}
	return symptom + ", and its latest warning is: " + status.Cut(warning, maxWarningLength)
}
