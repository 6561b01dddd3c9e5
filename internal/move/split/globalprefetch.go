package split

import (
	"fmt"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// GlobalPrefetchRejected is the blocker of consumers that the quorum queue on their target would reject.
const GlobalPrefetchRejected Code = "GlobalPrefetchRejected"

func init() {
	meanings[GlobalPrefetchRejected] = meaning{"connections", Blocks, "These connections have a global prefetch limit, and consume from a " +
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

			for _, c := range p.in.Source.Consumers[Object{q.VHost, q.Name}] {
				if limited[c.Connection] {
					p.find(GlobalPrefetchRejected, fmt.Sprintf("%s of user %s (%s)", c.Connection, c.User, v.named(q.Name)))
					delete(limited, c.Connection)
				}
			}
		}
	}
}

// willRejectGlobalPrefetch is false for an approved queue: its approval stands, and the cutover waits for such a consumer instead.
func (p *planner) willRejectGlobalPrefetch(q *Queue) bool {
	at := Object{q.VHost, q.Name}
	approved := p.in.Begun[at] || p.in.Accepted[at]
	converted := q.Type != broker.Quorum && q.TargetType == broker.Quorum
	moves := q.target >= 0 && !q.stays()
	if approved || !converted || !moves {
		return false
	}

	return p.in.Targets[p.plan.Targets[q.target].Key].Capabilities.GlobalQoS
}
