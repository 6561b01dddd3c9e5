package planner

import (
	"fmt"

	"github.com/warren-mq/warren/internal/move/movable"
	"github.com/warren-mq/warren/internal/move/split"
)

func init() {
	meanings[split.GlobalPrefetchRejected] = meaning{"connections", split.Blocks, "These connections have a global prefetch limit, and consume from a " +
		"queue that becomes a quorum queue, which rejects such consumers before RabbitMQ 4.3. Change the clients to call basic.qos " +
		"with global=false, or set queueType: Classic on the class."}
}

// globalPrefetchLimits blocks a split with relays. Without relays, each QueueMigration makes this check.
func (p *planner) globalPrefetchLimits() {
	if p.in.Source.Clients == nil || p.plan.Relays == nil {
		return
	}

	for _, v := range p.vhosts {
		limited := map[string]bool{}
		for _, c := range p.in.Source.Clients.ByVHost[v.has.Name] {
			limited[c.Name] = c.GlobalQoS
		}

		for _, q := range v.queues {
			if !p.willRejectGlobalPrefetch(q) {
				continue
			}

			for _, c := range p.in.Source.Consumers[q.Object()] {
				if limited[c.Connection] {
					p.find(split.GlobalPrefetchRejected, fmt.Sprintf("%s of user %s (%s)", c.Connection, c.User, v.named(q.Name)))
					delete(limited, c.Connection)
				}
			}
		}
	}
}

// willRejectGlobalPrefetch is false for an approved queue: its approval stands, and the cutover waits for such a consumer instead.
func (p *planner) willRejectGlobalPrefetch(q *split.Queue) bool {
	at := q.Object()
	approved := p.in.Begun[at] || p.in.Accepted[at]
	converted := q.Type != q.TargetType
	moves := q.TargetIndex >= 0 && !staysPut(q)
	if approved || !converted || !moves {
		return false
	}

	target := p.in.Targets[p.plan.Targets[q.TargetIndex].Key]
	return movable.RejectsGlobalPrefetch(q.TargetType, target.Capabilities)
}
