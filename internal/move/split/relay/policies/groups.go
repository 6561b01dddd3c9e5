package policies

import (
	"fmt"
	"maps"
	"slices"

	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// groups collects the names of queues that share a policy.
type groups map[string]*group

type group struct {
	definition map[string]any
	applyTo    broker.ApplyTo
	names      []string
}

// add a queue or its outbox. Classes have separate policies, so that a cutover changes no policy of another class.
func (g groups) add(class *snapshot.Class, name string, applyTo broker.ApplyTo, definition map[string]any) {
	// The id is hashed into the name of the policy, so its form must not change.
	id := fmt.Sprint(definition)
	if class != nil {
		id += class.Name
	}
	if applyTo != broker.ApplyToQueues {
		id += string(applyTo)
	}

	if g[id] == nil {
		g[id] = &group{definition: definition, applyTo: applyTo}
	}
	g[id].names = append(g[id].names, name)
}

// policies are named after their content, so that a changed one exists before the previous one is deleted.
func (g groups) policies(v *snapshot.VHost, priority int, name func(content ...string) string) (all []broker.Policy) {
	for _, id := range slices.Sorted(maps.Keys(g)) {
		for _, pattern := range topology.ExactPatterns(g[id].names) {
			all = append(all, broker.Policy{VHost: v.Name, Name: name(pattern, id), Pattern: pattern, ApplyTo: g[id].applyTo,
				Priority: priority, Definition: g[id].definition})
		}
	}
	return all
}
