package workloadcluster

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/reconciler"
)

// unreplicated records the queues that would be lost with each volume, and reports those that were.
func (r *Reconciler) unreplicated(ctx context.Context, s *state) error {
	r.recordUnreplicated(ctx, s)

	for _, record := range s.Volumes {
		reported := slices.ContainsFunc(s.Object.Status.NodeVolumes, func(stored v1alpha1.NodeVolume) bool {
			return stored.Name == record.Name && stored.LostQueues == record.LostQueues && stored.RefillingSince != nil
		})
		if record.RefillingSince != nil && record.LostQueues != "" && !reported {
			r.Events.Eventf(s.Object, nil, corev1.EventTypeWarning, "QueuesLost", "Refill", "%s", reconciler.Note(lostQueues(record)))
		}
	}
	return nil
}

// recordUnreplicated keeps the records if the broker does not list its queues. Other steps report that.
func (r *Reconciler) recordUnreplicated(ctx context.Context, s *state) {
	c := s.Object
	isReady := func(name string) bool { return s.pod(name) != nil && gate.Ready(s.pod(name)) }

	// A pod that becomes unready may be losing its volume, so that makes the check due.
	key := fmt.Sprint(c.UID, "/unreplicated/", gate.Refilling(s.Volumes))
	for _, record := range s.Volumes {
		key += fmt.Sprint(" ", isReady(record.Name))
	}
	if len(s.Volumes) == 0 || !s.Broker.Asked || s.Broker.Err != nil || len(s.Uncompared) > 0 || !r.due(key) {
		return
	}

	queues, err := Queues(ctx, r.Reader, s, false)
	if err != nil {
		r.memory.forget(key)
		return
	}
	for i, record := range s.Volumes {
		s.Volumes[i] = gate.WithUnreplicated(record, desired.NodeName(c.Namespace, c.Name, record.Name), isReady(record.Name), queues)
	}
}

func lostQueues(record v1alpha1.NodeVolume) string {
	return fmt.Sprintf("these queues had their only copy in pod %s, and have lost their messages with its data: %s", record.Name, record.LostQueues)
}
