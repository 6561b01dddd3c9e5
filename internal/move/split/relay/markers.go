package relay

import (
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// IsHome reports whether a split maintains its relays, and has moved a class to the WorkloadCluster with this key.
func IsHome(s *v1alpha1.ClusterSplit, key string) bool {
	return s.DeletionTimestamp.IsZero() && slices.ContainsFunc(s.Spec.Classes, func(c v1alpha1.SplitClass) bool {
		recorded := Recorded(s, c.Name)
		return recorded != nil && recorded.Home == v1alpha1.HomeTarget && split.KeyOf(split.RefOf(c), s.Namespace) == key
	})
}

// Marker names the durable marker exchange of a cluster. After a loss, it is declared again once the vhost refuses clients.
func Marker(s *v1alpha1.ClusterSplit, key string) string {
	durable, _ := snapshot.Names{Owner: Owner(s)}.Markers(key)
	return durable.Name
}

// DeclaresMarker reports whether an action declares one of the marker exchanges of a cluster.
func DeclaresMarker(s *v1alpha1.ClusterSplit, key string, a broker.Action) bool {
	if a.Verb != broker.DeclareExchange {
		return false
	}
	durable, transient := snapshot.Names{Owner: Owner(s)}.Markers(key)
	return a.Exchange.Name == durable.Name || a.Exchange.Name == transient.Name
}
