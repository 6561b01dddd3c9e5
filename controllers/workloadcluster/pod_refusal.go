package workloadcluster

import (
	"context"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// observePodRefusal quotes why the StatefulSet cannot create a pod; "" if unknown. An event outlives its cause by an hour.
func observePodRefusal(ctx context.Context, r observe.Reader, s *state) (string, error) {
	// The StatefulSet controller tries again after it has created a pod, and so repeats a refusal that still applies.
	var lastCreated time.Time
	for _, pod := range s.Pods {
		if pod.CreationTimestamp.After(lastCreated) {
			lastCreated = pod.CreationTimestamp.Time
		}
	}
	refusal, err := r.NotCreated(ctx, s.StatefulSet, lastCreated)

	// The pod that a claim has delayed may be missing again, and then no pod is newer than the event.
	blamesDeletion := strings.Contains(refusal, "pvc ") && strings.Contains(refusal, " is being deleted")
	stillDeleting := slices.ContainsFunc(s.Claims, func(claim corev1.PersistentVolumeClaim) bool {
		return claim.DeletionTimestamp != nil && strings.Contains(refusal, "pvc "+claim.Name+" ")
	})
	if blamesDeletion && !stillDeleting {
		return "", nil
	}
	return refusal, err
}
