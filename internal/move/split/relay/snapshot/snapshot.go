// Package snapshot arranges one reading of a split's clusters by vhost, cluster, class and queue.
//
// Only a Builder changes a Snapshot. The parts of the decision read it, and keep what they find out in their own results.
package snapshot

import (
	"cmp"
	"slices"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/record"
)

// Snapshot is all that was read for one decision.
type Snapshot struct {
	Input
	// VHosts are sorted by name, and Classes are in the order of the plan.
	VHosts  []*VHost
	Classes []*Class
	// Booted is when each node of each cluster started.
	Booted map[string]map[string]time.Time
	// Nodes are those of the next Record; nil if no cluster has several.
	Nodes map[string]map[string]record.Node

	retiring map[string]bool
	classify func(split.Object) (*split.RelayClass, bool)
}

// Deleting reports whether the split is being deleted.
func (s *Snapshot) Deleting() bool { return !s.Split.DeletionTimestamp.IsZero() }

// Leaving reports whether the split is being deleted together with all its relays.
func (s *Snapshot) Leaving() bool {
	return s.Deleting() && s.Split.Annotations[v1alpha1.AnnotationRemoveRelays] == "true"
}

// Unattended reports whether the relays are about to run without Warren, which then cannot add a link or change a limit.
func (s *Snapshot) Unattended() bool { return s.Deleting() && !s.Leaving() }

// Dismantles reports whether the relays of a site are to be removed.
func (s *Snapshot) Dismantles(site *Site) bool { return s.Leaving() || site.Retired }

// Retires reports whether a cluster is to leave the split.
func (s *Snapshot) Retires(c *Cluster) bool { return c.Former || s.retiring[c.Key] }

// InCutover reports whether any class is changing its home.
func (s *Snapshot) InCutover() bool {
	return slices.ContainsFunc(s.Classes, func(c *Class) bool { return !c.Settled() })
}

// Quiet is spec.migration.quiet.
func (s *Snapshot) Quiet() time.Duration { return s.Split.Spec.Migration.Quiet.Duration }

// Age is how long before this reading something happened.
func (s *Snapshot) Age(event time.Time) time.Duration { return s.Now.Sub(event) }

// Allows reports whether the spec of a class allows a separation.
func (s *Snapshot) Allows(class string, separation v1alpha1.SplitSeparation) bool {
	return slices.ContainsFunc(s.Split.Spec.Classes, func(c v1alpha1.SplitClass) bool {
		return c.Name == class && slices.Contains(c.AllowSeparating, separation)
	})
}

// Classify returns the class of the plan that matches a queue; nil for none.
func (s *Snapshot) Classify(v *VHost, queue string) *split.RelayClass {
	class, _ := s.classify(split.Object{VHost: v.Name, Name: queue})
	return class
}

// Cluster returns a member of the plan.
func (s *Snapshot) Cluster(key string) *Cluster {
	return s.Clusters[slices.IndexFunc(s.Clusters, func(c *Cluster) bool { return c.Key == key })]
}

// VHost returns nil for a vhost without relays.
func (s *Snapshot) VHost(name string) *VHost {
	at, found := slices.BinarySearchFunc(s.VHosts, name, func(v *VHost, name string) int { return cmp.Compare(v.Name, name) })
	if !found {
		return nil
	}
	return s.VHosts[at]
}
