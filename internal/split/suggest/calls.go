package suggest

import (
	"slices"

	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/split"
)

// addCalls ties the queues of each RPC caller to that of its likeliest server. A caller that consumes from none needs no class.
func (t *topology) addCalls(in Input, v *policy.Vhost, byName map[string]*queue) {
	if in.Source.Clients == nil {
		return
	}
	consumers := func(queue string) []broker.Consumer { return in.Consumers[split.Object{VHost: v.Name, Name: queue}] }
	for _, c := range split.CallsOf(v, split.Uses(v, in.Source.Clients.ByVHost[v.Name], consumers)) {
		if len(c.Own) == 0 {
			continue
		}
		var tied fanOut
		for _, q := range append(slices.Clone(c.Own), c.Likeliest().Queue) {
			tied.to = append(tied.to, byName[q.Name])
		}
		t.calls = append(t.calls, tied)
	}
}
