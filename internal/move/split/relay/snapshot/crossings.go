package snapshot

import (
	"cmp"
	"slices"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// DeadLetterCrossing is a queue whose dead letters can need a relay, and one queue that they can reach through it.
type DeadLetterCrossing struct {
	From string
	To   *Queue
}

// DeadLetterCrossings returns the crossings from the queues that a site would keep if its relays were removed, sorted by name.
func (s *Site) DeadLetterCrossings() (all []DeadLetterCrossing) {
	if !s.Readable() {
		return nil
	}

	router := s.lastingRouter()
	firstAway := topology.Summarize(s.receiverElsewhere(), func(total, part *Queue) *Queue { return cmp.Or(total, part) })

	for i := range s.Queues {
		listed := s.WithDefinition(&s.Queues[i])
		exchange, deadLetters := Setting(listed, "dead-letter-exchange")
		if !deadLetters || split.Internal(listed.Name) || s.relays(s.Parent.Queue(listed.Name)) {
			continue
		}

		if receiver := firstAway(deadLetterReach(router, listed, exchange)); receiver != nil {
			all = append(all, DeadLetterCrossing{From: listed.Name, To: receiver})
		}
	}

	slices.SortFunc(all, func(a, b DeadLetterCrossing) int { return cmp.Compare(a.From, b.From) })
	return all
}

// relays reports whether the copy of a queue, which may be nil, is a relay here. A visit ends with the relays, so it does not count.
func (s *Site) relays(q *Queue) bool { return q != nil && q.RelayedTo(s, q.Usual) }

// receiverElsewhere returns a lookup of the queues that get their messages from this site through a relay. The empty name stands for
// any queue.
func (s *Site) receiverElsewhere() func(name string) *Queue {
	receivers := map[string]*Queue{}
	for _, q := range s.Parent.Queues {
		deleted := q.Usual.Gone || (q.Usual.Readable() && q.AnyCopy() == nil)
		if s.relays(q) && !deleted {
			receivers[q.Name] = q
			receivers[""] = cmp.Or(receivers[""], q)
		}
	}
	return func(name string) *Queue { return receivers[name] }
}

// lastingRouter routes by the bindings that outlast the relays. That of a temporary queue or of Warren keeps a message from an alternate
// exchange only for now. A placeholder has the bindings of its relay.
func (s *Site) lastingRouter() *topology.Router {
	lasting := *s.Vhost
	lasting.Bindings = slices.DeleteFunc(slices.Clone(s.Bindings), func(b broker.Binding) bool {
		queue := s.Queue(b.Destination)
		temporary := !b.ToExchange && queue != nil && definitions.Nature(queue) != ""
		return temporary || !OfApplication(b)
	})
	for _, q := range s.Parent.Queues {
		lasting.Bindings = append(lasting.Bindings, s.Placeholders[q.Name]...)
	}
	return topology.NewRouter(lasting)
}
