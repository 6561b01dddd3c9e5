package workloadcluster

import (
	"context"
	"errors"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/kube/object"
)

// excludeEmptied keeps the nodes that have lost their data out of the client Service until they are refilled. Such a node can start as a separate
// cluster, which passes the readiness probe, and confirms messages that reach no queue.
func (r *Reconciler) excludeEmptied(ctx context.Context, s *state) error {
	c := s.Object
	service, found := s.Live[object.Key{Kind: "Service", Name: desired.ClientServiceName(c.Name)}].(*corev1.Service)
	if !found || !metav1.IsControlledBy(service, c) {
		return nil
	}

	// A pause does not freeze existing marks, which would shut out every pod that restarts.
	mayBegin := !c.Spec.Paused && !desired.Adopting(c)
	if !mayBegin && !desired.SelectsIntact(service) {
		return nil
	}

	var markErr error
	if emptied := gate.Refilling(s.Volumes); len(emptied) > 0 {
		markErr = r.markIntact(ctx, s.Pods, emptied)

		// The operator also reaches the cluster through the Service, and could repair nothing without an endpoint.
		s.onlyIntact = slices.ContainsFunc(s.Pods, func(pod corev1.Pod) bool { return desired.MarkedIntact(&pod) && gate.Ready(&pod) })
	}

	// The edit does not wait for the objects to be applied, because the spec may be blocked.
	err := r.Writer.Edits(ctx, desired.SelectIntact(service, s.onlyIntact))
	return errors.Join(markErr, unlessConflict(err))
}

// markIntact labels all pods but the emptied ones, and updates them in place.
func (r *Reconciler) markIntact(ctx context.Context, pods []corev1.Pod, emptied []string) (failures error) {
	for i := range pods {
		pod := &pods[i]
		intact := !slices.Contains(emptied, pod.Name)
		if desired.MarkedIntact(pod) == intact {
			continue
		}

		after := desired.MarkIntact(pod, intact)
		err := r.Writer.Edits(ctx, []object.Edit{{Before: pod, After: after}})
		failures = errors.Join(failures, unlessConflict(err))

		// The version stays if the patch has failed, or admission has undone it.
		if after.ResourceVersion != pod.ResourceVersion {
			*pod = *after
		}
	}
	return failures
}

// unlessConflict ignores a conflict: the newer version of the object causes another reconcile.
func unlessConflict(err error) error {
	if apierrors.IsConflict(err) {
		return nil
	}
	return err
}
