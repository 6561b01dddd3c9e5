package users

import (
	"slices"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/policy"
)

// Events that report how a WorkloadUser left a cluster, besides policy.EventOrphaned.
const (
	EventRemoved = "UserRemoved"
	EventKept    = "UserKept"
)

// Departure is a decision about the user on a cluster that the object leaves.
type Departure struct {
	// Event is how it ends: with EventRemoved the user is to be deleted. It is "" while the object has to wait.
	Event, Why string
}

// Leaving returns the clusters that u has to leave. A deleted object also checks those where it recorded nothing, because a restore
// loses the status.
func Leaving(u *v1alpha1.WorkloadUser, clusters []*v1alpha1.WorkloadCluster) (out []*v1alpha1.WorkloadCluster) {
	deleted := !u.DeletionTimestamp.IsZero()
	for _, c := range clusters {
		owns, selected := u.Status.Owns(c), UserIsFor(u, c)
		if c.DeletionTimestamp.IsZero() && (owns && !selected || deleted && (owns || selected)) {
			out = append(out, c)
		}
	}
	return out
}

// Spared returns the departure if the object itself keeps the user in the broker. It cannot when the cluster has revoked its grant.
func Spared(u *v1alpha1.WorkloadUser, c *v1alpha1.WorkloadCluster) (Departure, bool) {
	switch {
	case !c.GrantsUsers(u.Namespace):
	case u.Annotations[v1alpha1.AnnotationOrphan] == "true":
		return Departure{policy.EventOrphaned, "left behind, as the annotation requests"}, true
	case u.Spec.DeletionPolicy == v1alpha1.RetainOnDelete:
		return Departure{EventKept, "deletionPolicy is Retain"}, true
	case u.Spec.Paused && u.DeletionTimestamp.IsZero():
		return Departure{Why: "on hold: spec.paused is true"}, true
	}
	return Departure{}, false
}

// Depart decides on the broker's user.
func Depart(in Input, now time.Time) Departure {
	mine, others := in.claims()
	taken, _ := policy.Successor(mine, others)
	_, waiting := policy.Successor(mine, slices.DeleteFunc(others, func(c policy.Claim) bool { return c.Namespace != mine.Namespace }))
	switch deleted := in.Object.DeletionTimestamp; {
	case in.reserved():
		return Departure{EventKept, "the operator uses this account"}
	case taken:
		return Departure{EventKept, "another WorkloadUser owns it"}
	case !mine.Owns:
		return Departure{EventKept, "this object did not create it"}
	case waiting && !deleted.IsZero() && now.Sub(deleted.Time) < policy.HandOverTime:
		return Departure{Why: "another WorkloadUser of this namespace is taking the user over"}
	}
	return Departure{EventRemoved, "deleted"}
}

// AfterFailure decides when the broker could not be read or written. The wait has no limit, because a user that is left behind can
// still log in.
func AfterFailure(u *v1alpha1.WorkloadUser, c *v1alpha1.WorkloadCluster, failure error) Departure {
	if !u.Status.Owns(c) {
		return Departure{EventKept, "no ownership is recorded"}
	}
	return Departure{Why: "the user cannot be deleted: " + failure.Error()}
}
