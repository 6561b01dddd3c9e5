package suggest

import (
	"slices"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// addCalls ties the queues of each RPC caller, including those for its replies, to that of its likeliest server.
func (t *graph) addCalls(in Input, v *topology.Vhost, byName map[string]*queue) {
	if in.Source.Clients == nil {
		return
	}
	consumers := func(queue string) []broker.Consumer { return in.Consumers[split.Object{VHost: v.Name, Name: queue}] }
	uses := split.Uses(v, in.Source.Clients.ByVHost[v.Name], consumers)
	split.FindReplyPaths(v, uses, in.Source.Unqueued[v.Name])
	for _, c := range split.CallsOf(v, uses) {
		var tied fanOut
		for _, q := range slices.Concat(c.Own, c.Caller.Replies, []*broker.Queue{c.Likeliest().Queue}) {
			if byName[q.Name] != nil {
				tied.to = append(tied.to, byName[q.Name])
			}
		}
		t.calls = append(t.calls, tied)
	}
}
