package workloadcluster

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/gate"
)

// statisticsPatience is how long a cluster stays Ready with a queue of unknown replication. Statistics lag behind new queues and nodes.
const statisticsPatience = 2 * time.Minute

// unknownSince returns since when a queue may have too few members; nil if none may. A reconcile that did not list the queues changes nothing.
func unknownSince(replication gate.Replication, previous *v1alpha1.ScalingStatus, now time.Time) *metav1.Time {
	switch {
	case replication == gate.ReplicationKnown:
		return nil
	case previous != nil && previous.UnknownSince != nil:
		return previous.UnknownSince
	case replication == gate.ReplicationUnknown:
		return &metav1.Time{Time: now}
	}
	return nil
}

// staysUnknown reports whether late statistics no longer explain why the replication of a queue is unknown.
func staysUnknown(scaling *v1alpha1.ScalingStatus, now time.Time) bool {
	return scaling != nil && scaling.UnknownSince != nil && now.Sub(scaling.UnknownSince.Time) >= statisticsPatience
}
