package budget

import (
	"cmp"
	"time"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// flowFades is how long a burst counts for the share of its queue.
const flowFades = 10 * time.Minute

// holder is a queue that holds messages for another cluster: a relay, an outbox, or a queue of federation or of forwarded replies.
type holder struct {
	claim
	// limit is the one for its policy, in bytes; 0 for none yet.
	limit int64
	// known is what it used when it last reported its length.
	known int64
	// class groups the holders that fill for the same cause.
	class string
	// recipient names whose messages it holds.
	recipient string
	// queue is nil if it does not exist yet.
	queue *broker.Queue
	// definition is that of the policy that Warren has given it.
	definition map[string]any
	// feeder is the relay that is emptied into it, if it is an outbox.
	feeder *broker.Queue
	// cost is the least that a message takes of its share; 0 if it counts for no budget.
	cost int64
	// size is that of its messages, when it last had any.
	size      int64
	published gauge
	ledger    ledger
	// delayed are the messages of its site that may expire into it.
	delayed backlog
	// drained: it is on the previous home of a cutover, and has been seen empty there.
	drained bool
}

// gauge measures how fast a number grows.
type gauge struct {
	value int64
	at    time.Time
	rate  float64
}

func (g gauge) after(value int64, now time.Time) gauge {
	if g.at.IsZero() {
		return gauge{value: value, at: now}
	}

	elapsed := now.Sub(g.at)
	if elapsed < snapshot.StatisticsLag {
		return g
	}
	return gauge{value: value, at: now, rate: float64(value-g.value) / elapsed.Seconds()}
}

// holder returns one without a share for a queue that is no holder.
func (r *Result) holder(name string, s *snapshot.Site) *holder {
	return cmp.Or(r.Memory.holders[s.Place(name)], &holder{})
}

// Buffers returns the relay and the outbox of a queue that need policies on a readable site.
func (r *Result) Buffers(q *snapshot.Queue, s *snapshot.Site) []*broker.Queue {
	buffers := r.wanted.RelayAndOutbox(q, s)
	onlyRelay := len(buffers) == 1 && buffers[0].Name == q.Name
	if onlyRelay && r.used.Dormant(q, s) {
		return nil
	}
	return buffers
}

// addHolders remembers the holders of a site, and returns those that count for its budget.
func (r *Result) addHolders(s *snapshot.Site) (counted []*holder) {
	r.existing[s] = readOwnPolicies(s)
	delayed := r.noteDelayed(s)

	for _, q := range s.Parent.Queues {
		for _, buffer := range r.Buffers(q, s) {
			h := r.addHolder(s, buffer.Name, "queue "+q.String())
			h.class = classOf(q)
			h.delayed = delayed.reaching(q).peak(h.delayed)
			if buffer.Name != q.Name {
				h.feeder = s.QueueAlone(q.Name)
			}

			empty := q.On(s) == nil || snapshot.IsZero(q.On(s).Ready)
			h.drained = isPreviousHome(q, s) && (h.drained || empty)
			if r.exempt(q, s, h) {
				h.share = 0
				h.limit = 0
			} else {
				counted = append(counted, h)
			}
		}
	}

	for i := range s.Queues {
		name := s.Queues[i].Name
		if recipient := bufferRecipient(s, name); recipient != "" {
			counted = append(counted, r.addHolder(s, name, recipient))
		}
	}
	return counted
}

// classOf returns "" for a queue that stays on the source.
func classOf(q *snapshot.Queue) string {
	if q.Class == nil {
		return ""
	}
	return q.Class.Name
}

// addHolder continues what was known of a holder.
func (r *Result) addHolder(s *snapshot.Site, name, recipient string) *holder {
	h := &holder{recipient: recipient, class: recipient, queue: s.QueueAlone(name)}
	if h.queue != nil && h.queue.Policy != nil {
		h.definition = r.existing[s].definitions[*h.queue.Policy]
	}
	r.Memory.holders[s.Place(name)] = h

	previous := r.previous.holders[s.Place(name)]
	if previous == nil {
		// After a restart of the operator, the policy shows the limit.
		if limit, _ := h.definition[maxBytes].(int64); limit < link.NoLimit {
			h.share = limit
			h.limit = limit
		}
		return h
	}

	h.share = previous.share
	h.limit = previous.limit
	h.known = previous.known
	h.ledger = previous.ledger
	h.delayed = previous.delayed
	h.flow = previous.flow
	h.size = previous.size
	h.published = previous.published
	h.drained = previous.drained
	if h.definition == nil { // statistics still name a policy that was replaced
		h.definition = previous.definition
	}
	return h
}

// bufferRecipient names whose messages a queue of federation or of forwarded replies holds; "" for any other queue.
func bufferRecipient(s *snapshot.Site, queue string) string {
	switch {
	case s.Parent.Names.HelperOfBuffer(queue) != "":
		return "the subscribers of other clusters"
	case s.Parent.Names.HoldsReplies(queue):
		return "the callers of other clusters"
	}
	return ""
}

func isNextHome(q *snapshot.Queue, s *snapshot.Site) bool {
	return s == q.Away && q.Moves() && q.Class.Switching()
}

func isPreviousHome(q *snapshot.Queue, s *snapshot.Site) bool {
	return s == q.Away && q.Moves() && q.Class.Draining()
}

// exempt reports whether a holder counts for no budget: it is on the home of its queue or on the next one, or has the backlog of the
// previous one while the home takes it.
func (r *Result) exempt(q *snapshot.Queue, s *snapshot.Site, h *holder) bool {
	if isPreviousHome(q, s) {
		return !h.drained && r.homeTakes(q, s)
	}

	// The usual home keeps the backlog of a visiting queue, as it would without the visit.
	keepsBacklog := s == q.Usual || r.Memory.delayed[s.Place(q.Name)]
	return s == q.Home || isNextHome(q, s) || (keepsBacklog && r.homeTakes(q, s))
}

// homeTakes reports whether nothing keeps the messages of a relay from its home. A new link has some time to start.
func (r *Result) homeTakes(q *snapshot.Queue, s *snapshot.Site) bool {
	linkDown := r.health[q.LinkName(s, q.Home)].Down(r.snap.Now) >= snapshot.LinkStartsWithin
	accepts := q.Home.Readable() && len(q.Home.Alarms) == 0
	return accepts && !linkDown && !r.fullness(q, s).full()
}

// messageCost is what one message takes of the share.
func (h *holder) messageCost() int64 { return max(h.cost, h.size) }

// measure adds this reading to what is known of a holder.
func (h *holder) measure(cost int64, now time.Time) {
	h.cost = cost
	if h.feeder != nil {
		h.used = max(snapshot.OrZero(h.feeder.MessageBytes), snapshot.OrZero(h.feeder.Messages)*cost)
	}
	if h.queue == nil {
		h.known = h.used
		return
	}

	// A queue that does not report its length may be full, so its limit is not lowered.
	running := h.queue.State == "running" || h.queue.State == "flow"
	if h.queue.Messages == nil || !running {
		h.fixed = true
		h.used = h.limit
		return
	}

	messages := *h.queue.Messages
	if messages > 0 {
		h.size = snapshot.OrZero(h.queue.MessageBytes) / messages
	}
	h.used += messages * h.messageCost()
	h.known = h.used

	// The flow follows a higher rate at once, and fades after it.
	lastMeasured := cmp.Or(h.published.at, now)
	h.published = h.published.after(snapshot.OrZero(h.queue.Published), now)
	remaining := max(0, 1-float64(h.published.at.Sub(lastMeasured))/float64(flowFades))
	perMinute := h.published.rate * time.Minute.Seconds() * float64(h.messageCost())
	h.flow = int64(max(float64(h.flow)*remaining, perMinute))
}

// overflows reports whether a holder has no room for another message. A limit does not count the unacknowledged ones.
func (h *holder) overflows() bool {
	if h.queue == nil || h.fixed || h.limit <= 0 {
		return false
	}
	ready := snapshot.OrZero(h.queue.Ready)
	return ready > 0 && (ready+1)*h.messageCost() > h.limit
}
