package simulation

import (
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// QueueTypes are those of the classes. Each class begins on the source, with rollBack set.
var QueueTypes = map[string]broker.QueueType{"a": broker.Quorum, "b": broker.Classic}

// Edit changes the spec of a split as a CutOver, RollBack or Retire event asks.
func Edit(s *v1alpha1.ClusterSplit, e Event) {
	for i := range s.Spec.Classes {
		if class := &s.Spec.Classes[i]; class.Name == e.Cluster || e.Verb == Retire {
			class.RollBack = e.Verb == RollBack
		}
	}
	switch e.Verb {
	case Retire:
		s.Spec.SourceRetention = &metav1.Duration{}
	case RollBack:
		s.Spec.SourceRetention = nil
	}
}

// Moved reports whether every class has settled where the spec wants it.
func Moved(s *v1alpha1.ClusterSplit) bool {
	return len(s.Status.Classes) > 0 && !slices.ContainsFunc(s.Status.Classes, func(c v1alpha1.SplitClassStatus) bool {
		return c.Phase != v1alpha1.CutoverSettled || c.Home != relay.Wanted(s, c)
	})
}

// Home is the cluster on which a queue is consumed.
func Home(s *v1alpha1.ClusterSplit, queue string) string {
	class, rest, _ := strings.Cut(queue, ".")
	if subscriber(queue) {
		return rest
	}
	if is := relay.Recorded(s, class); is != nil && is.Home == v1alpha1.HomeTarget {
		return class
	}
	return Source
}

// Confirmed reports whether the operator has read the outcome of every write, removal and restart.
func (r *Run) Confirmed(record relay.Record) bool {
	for cluster, nodes := range record.Nodes {
		for _, node := range nodes {
			if node.Interrupted && (cluster != relay.Source || !r.Removed) {
				return false
			}
		}
	}

	for _, entries := range record.VHosts {
		for _, e := range entries {
			for cluster, c := range e.Copies {
				if (c.Written || c.Missing) && (cluster != relay.Source || !r.Removed) {
					return false
				}
			}
		}
	}
	return true
}
