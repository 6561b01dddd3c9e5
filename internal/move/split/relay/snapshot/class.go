package snapshot

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
)

// Class is a class of the approved plan, in its recorded state.
type Class struct {
	split.RelayClass
	Move  split.Move
	Home  v1alpha1.SplitHome
	Phase v1alpha1.CutoverPhase
	Since time.Time
	// Want is the home that the spec asks for.
	Want v1alpha1.SplitHome
	// Queues are those that change their cluster when the class does.
	Queues []*Queue
}

// Settled reports whether the class is not in a cutover.
func (c *Class) Settled() bool { return c.Phase == v1alpha1.CutoverSettled }

// Switching reports whether its clients are sent to the next home, while its messages still go to the current one.
func (c *Class) Switching() bool { return c.Phase == v1alpha1.CutoverSwitching }

// Draining reports whether its home has changed, and the previous one may still have messages or clients.
func (c *Class) Draining() bool { return c.Phase == v1alpha1.CutoverDraining }

// Status returns the status of the class in some state.
func (c *Class) Status(home v1alpha1.SplitHome, phase v1alpha1.CutoverPhase, since time.Time) v1alpha1.SplitClassStatus {
	return v1alpha1.SplitClassStatus{Name: c.Name, Home: home, Previous: c.Move.From, Move: c.Move.Number, Phase: phase,
		Since: metav1.NewTime(since.Truncate(time.Second))}
}

// Other returns the opposite end of its move.
func (c *Class) Other(home v1alpha1.SplitHome) v1alpha1.SplitHome {
	if home == v1alpha1.HomeTarget {
		return c.Move.Home()
	}
	return v1alpha1.HomeTarget
}

// ClustersAt are the keys of the clusters that have its queues when it has this home.
func (c *Class) ClustersAt(home v1alpha1.SplitHome) []string {
	if home == v1alpha1.HomeTarget {
		return []string{c.Target}
	}
	return c.Move.Origins
}

// ClustersBefore are the keys of the clusters that its queues leave for this home.
func (c *Class) ClustersBefore(home v1alpha1.SplitHome) []string { return c.ClustersAt(c.Other(home)) }
