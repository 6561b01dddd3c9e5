package rollout

import (
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// mostFilled is how many queues are asked to synchronise in one pass: nobody is served by a queue that does.
const mostFilled = 3

// fill has the broker copy messages to mirrors of our policies that it left without them. It does so by itself when a mirror is made; one that is made
// while a node goes, or while the policy said otherwise, can stay empty for ever. Only in a settled cluster: the queue stops until each mirror has
// answered, and one on a node that still starts may never do so. Then the queue hangs, and with it every node that wants to mirror it.
func (f *facts) fill() []broker.Action {
	if !f.Vhost.Capabilities.MirroredQueues || !f.Vhost.Settled || !f.late() {
		return nil
	}
	ours := []string{f.want.Name}
	for _, t := range f.temps {
		if t.id == f.id {
			ours = append(ours, t.policy.Name)
		}
	}
	var out []broker.Action
	for i := range f.Vhost.Queues {
		q := &f.Vhost.Queues[i]
		left := q.Mirrors != nil && q.SynchronisedMirrors != nil && len(q.SynchronisedMirrors) < len(q.Mirrors)
		if left && len(out) < mostFilled && q.Type == broker.Classic && q.EffectiveDefinition["ha-sync-mode"] == "automatic" && q.Policy != nil && slices.Contains(ours, *q.Policy) {
			out = append(out, broker.Action{Verb: broker.SyncQueue, Queue: *q, Why: "a mirror has been unsynchronised for some time"})
		}
	}
	return out
}
