package planner

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// judgeSharedConnections blocks a connection that consumes from two classes, unless all its queues could follow it to any cluster.
func (p *planner) judgeSharedConnections() {
	classes := map[split.Object]string{}
	moving := map[string]bool{}
	for i := range p.plan.Queues {
		if q := &p.plan.Queues[i]; q.Relay != "" && q.Fate != split.Stays && !p.from.reclassifies(q) {
			classes[q.Object()] = q.Class
			moving[q.Class] = moving[q.Class] || !q.Unchanged
		}
	}

	for _, shared := range p.plan.Relays.SharedConnections(p.in.Source.Consumers, classes) {
		if !slices.ContainsFunc(shared.Classes, func(class string) bool { return moving[class] }) {
			continue
		}

		if at := slices.IndexFunc(shared.Queues, p.isBoundToItsHome); at >= 0 {
			v, q := p.queue(shared.Queues[at].VHost, shared.Queues[at].Name)
			p.find(split.SharedConnection, fmt.Sprintf("%s (%s)", shared, v.named(q.Name)))
		} else {
			p.find(split.ConnectionCrosses, shared.String())
		}
	}
}

// isBoundToItsHome reports whether the copies of a queue would differ in their type or in their replicas.
func (p *planner) isBoundToItsHome(at split.Object) bool {
	v, q := p.queue(at.VHost, at.Name)
	if q.Type != q.TargetType || !q.Relay.HasOneHome() {
		return true
	}

	has := &v.has.Queues[v.at[q.Name]]
	replicasOn := func(nodes int) int {
		declared := *has
		declared.Members = nil
		return min(split.QuorumCopies, split.Replicas(&declared, has.EffectiveDefinition, cmp.Or(nodes, split.QuorumCopies)))
	}
	onSource := replicasOn(len(p.in.Source.Nodes))

	return slices.ContainsFunc(p.plan.Targets, func(sent split.Sent) bool {
		target := p.in.Targets[sent.Key]
		losesMirrors := onSource > 1 && q.Type == broker.Classic && !target.Capabilities.MirroredQueues
		return losesMirrors || replicasOn(*cmp.Or(target.Nodes, new(0))) != onSource
	})
}
