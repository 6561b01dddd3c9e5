package policy

import (
	"fmt"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// GrowQueues adds members to quorum queues that have the policy want and fewer members than it asks for, one member a queue
// and at most so many: each new member copies what the queue holds.
func GrowQueues(p *v1alpha1.QueuePolicy, want Rendered, v topology.Vhost, most int) []broker.Action {
	wanted := copies(p.Spec.Replication)
	if p.Spec.Replication.Mode != v1alpha1.ReplicationQuorum || !v.Capabilities.GrowsOnRequest {
		return nil
	}
	var out []broker.Action
	for _, m := range broker.Grow(v.Queues, v.Nodes, broker.LoadOf(v.Queues), func(q *broker.Queue) int {
		if q.Type != broker.Quorum || q.Policy == nil || *q.Policy != want.Policy.Name {
			return 0
		}
		return wanted
	}) {
		if len(out) == most {
			break
		}
		out = append(out, broker.Action{Verb: broker.GrowQueue, Queue: *m.Queue, Node: m.Node, Why: fmt.Sprintf("the queue has %d of %d members", len(m.Queue.Members), wanted)})
	}
	return out
}

// OnlyReplicas tells whether actions change nothing but who has the messages of queues, so that what was read of policies is still true.
func OnlyReplicas(actions []broker.Action) bool {
	return !slices.ContainsFunc(actions, func(a broker.Action) bool { return a.Verb != broker.GrowQueue && a.Verb != broker.SyncQueue })
}

// MembersAsked answers how many members the policies in force, or its own arguments, ask for of a quorum queue; 0 for none.
func MembersAsked(policies []*v1alpha1.QueuePolicy) func(q *broker.Queue) int {
	type key struct{ vhost, name string }
	sizes := map[key]int{}
	for _, p := range policies {
		if p.Spec.Replication.Mode == v1alpha1.ReplicationQuorum {
			sizes[key{p.Spec.VHost, p.BrokerPolicyName()}] = copies(p.Spec.Replication)
		}
	}
	return func(q *broker.Queue) int {
		size := max(whole(q.EffectiveDefinition["target-group-size"]), whole(q.Arguments["x-quorum-target-group-size"]))
		if size == 0 && q.Policy != nil { // brokers before 3.13 have no key for it
			original, _ := OriginalOf(*q.Policy)
			size = sizes[key{q.VHost, original}]
		}
		return size
	}
}

func whole(value any) int {
	n, _ := value.(int64)
	return int(n)
}
