package relay

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/link"
	"github.com/warren-mq/warren/internal/split"
)

const (
	// warnPercent of a budget is the use at which the status warns.
	warnPercent = 70
	// flowFades is how long a burst counts for the share of its queue.
	flowFades = 10 * time.Minute
	// usualSize is the largest message that a share should accept, unless the spec names one.
	usualSize = 1 << 20

	budgetAdvice = "find out why the links do not deliver them, or raise the budget"
)

// holder is a queue that holds messages for another cluster: a relay, an outbox, or a queue of federation or of forwarded replies.
type holder struct {
	claim
	at place
	// of names whose messages it holds.
	of string
	// is is nil if it does not exist yet. current is the definition of the policy that Warren has given it.
	is      *broker.Queue
	current map[string]any
	// feeder is the relay that is emptied into it, if it is an outbox.
	feeder *broker.Queue
	// cost is the least that a message takes of its share; 0 if it counts for no budget.
	cost int64
	// size is that of its messages, when it last had any.
	size      int64
	published gauge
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
	switch apart := now.Sub(g.at); {
	case g.at.IsZero():
		return gauge{value: value, at: now}
	case apart >= statisticsLag:
		return gauge{value, now, float64(value-g.value) / apart.Seconds()}
	}
	return g
}

// budget divides the budget of each cluster among its holders, and reports its use.
func (p *pass) budget() {
	own := split.OwnBudgets(p.in.Split.Spec, p.in.Split.Namespace)
	p.spent = map[string]bool{}
	for _, c := range p.in.Clusters {
		var all []*holder
		room := split.Target{}
		split.Room(&room, c.Nodes)
		for _, v := range p.vhosts {
			if s := v.at(c.Key); s.readable() {
				all, room.Capabilities = append(all, v.holders(s)...), s.Capabilities
			}
		}
		bytes := cmp.Or(own[c.Key], p.defaultBudget(c, room, all))
		switch {
		case len(all) == 0:
		case bytes == 0:
			p.warn("the relays on %s have no budget, because it does not report its disk space: set one in the spec", c.Name)
		default:
			p.spend(c, bytes, room.Cost(bytes), all)
			p.reportInFlight(c, bytes, room.Disk, all)
		}
	}
}

// defaultBudget keeps the recorded default until the free disk space has changed by a quarter.
func (p *pass) defaultBudget(c *Cluster, room split.Target, all []*holder) int64 {
	var held int64
	for _, h := range all {
		if h.is != nil {
			held += count(h.is.MessageBytes)
		}
	}
	bytes, was := room.DefaultBudget(held), p.in.Record.Budgets[c.Key]
	if bytes == 0 || (4*bytes > 3*was && 3*bytes < 4*was) {
		bytes = was
	}
	if bytes > 0 {
		p.out.Record.Budgets[c.Key] = bytes
	}
	return bytes
}

// holders lists those of a site that count for its budget.
func (v *vhost) holders(s *site) (counted []*holder) {
	policies := map[string]map[string]any{}
	for _, one := range s.Policies {
		if v.owns(&one.Name) {
			policies[one.Name] = one.Definition
		}
	}
	add := func(name, of string) *holder {
		h := &holder{at: place{s.Key, v.name, name}, of: of, is: s.ownCopy(name)}
		was := v.in.Memory.holders[h.at]
		if h.is != nil && h.is.Policy != nil {
			h.current = policies[*h.is.Policy]
		}
		if limit, _ := h.current[maxBytes].(int64); was == nil && limit < link.NoLimit {
			h.share = limit
		} else if was != nil {
			h.share, h.flow, h.size, h.published, h.drained = was.share, was.flow, was.size, was.published, was.drained
			if h.current == nil { // statistics still name a policy that was replaced
				h.current = was.current
			}
		}
		v.out.Memory.holders[h.at], counted = h, append(counted, h)
		return h
	}
	for _, q := range v.queues {
		for _, one := range v.unlimitedOn(q, s) {
			h := add(one.Name, "queue "+v.named(q.name))
			if one.Name != q.name {
				h.feeder = s.ownCopy(q.name)
			}
			if v.holdsItsOwn(q, s, h) {
				h.share, counted = 0, counted[:len(counted)-1]
			}
		}
	}
	for i := range s.Queues {
		if of := v.buffersFor(s.Queues[i].Name); of != "" {
			add(s.Queues[i].Name, of)
		}
	}
	return counted
}

// buffersFor names whose messages a queue of federation or of forwarded replies holds; "" for any other queue.
func (v *vhost) buffersFor(queue string) string {
	switch {
	case v.helperOfBuffer(queue) != "":
		return "the subscribers of other clusters"
	case v.holdsReplies(queue):
		return "the callers of other clusters"
	}
	return ""
}

// changesHome reports whether a site is the next home of a queue in a cutover, or the previous one.
func (q *queue) changesHome(s *site) bool {
	return !q.settled() && s == q.away
}

// holdsItsOwn reports whether a holder is on the home of its queue or on the next one, or has the backlog of the previous one while
// the home takes it.
func (v *vhost) holdsItsOwn(q *queue, s *site, h *holder) bool {
	if !q.changesHome(s) || q.class.switching() {
		h.drained = false
		return s == q.home || q.changesHome(s)
	}
	both := s.queues[q.name]
	h.drained = h.drained || both == nil || (both.Ready != nil && *both.Ready == 0)
	return !h.drained && v.homeTakes(q, s)
}

// homeTakes reports whether nothing keeps the messages of a relay from its home. A new link has some time to start.
func (v *vhost) homeTakes(q *queue, s *site) bool {
	down := v.in.Memory.health[v.linkName(q.name, s.Key, q.home.Key)].Down(v.in.Now) >= downAfter
	return !down && q.home.readable() && len(q.home.Alarms) == 0 && v.fullness(q, s).since.IsZero()
}

// measure adds the last reading to what is known of a holder.
func (h *holder) measure(cost int64, now time.Time) {
	if h.cost = cost; h.feeder != nil {
		h.used = max(count(h.feeder.MessageBytes), count(h.feeder.Messages)*cost)
	}
	if h.is == nil {
		return
	}
	if h.fixed = h.is.Messages == nil || (h.is.State != "running" && h.is.State != "flow"); h.fixed {
		h.used = h.share
		return
	}
	if n := *h.is.Messages; n > 0 {
		h.size = count(h.is.MessageBytes) / n
	}
	before := h.published.at
	h.used, h.published = h.used+*h.is.Messages*max(cost, h.size), h.published.after(count(h.is.Published), now)
	faded := float64(h.flow) * max(0, 1-float64(h.published.at.Sub(cmp.Or(before, now)))/float64(flowFades))
	h.flow = int64(max(faded, h.published.rate*time.Minute.Seconds()*float64(max(cost, h.size))))
}

// overflows reports whether a holder has no room for another message. A limit does not count the unacknowledged ones.
func (h *holder) overflows() bool {
	return h.is != nil && !h.fixed && h.share > 0 && count(h.is.Ready) > 0 && (count(h.is.Ready)+1)*max(h.cost, h.size) > h.share
}

// spend divides the budget of a cluster, and reports its use.
func (p *pass) spend(c *Cluster, bytes, cost int64, all []*holder) {
	claims, overflowed := make([]*claim, len(all)), make([]bool, len(all))
	for i, h := range all {
		h.measure(cost, p.in.Now)
		claims[i], overflowed[i] = &h.claim, h.overflows()
	}
	divide(bytes, claims)
	var used int64
	known, full := true, ""
	for i, h := range all {
		if known = known && !h.fixed; !h.fixed {
			used, p.out.Filling = used+h.used, p.out.Filling || h.used > h.share/4
		}
		if h.overflows() {
			full = cmp.Or(full, h.of)
		} else if overflowed[i] {
			p.out.Memory.notices[fmt.Sprintf("messages for %s were rejected or dropped on %s, until their share of its budget grew", h.of, c.Name)] = p.in.Now
		}
	}
	growth := p.in.Memory.growth[c.Key].after(used, p.in.Now)
	use := split.Budget{Cluster: c.Name, Bytes: &bytes, Messages: new(bytes / cost), Seconds: split.Lasts(bytes, used, growth.rate)}
	if p.out.Memory.growth[c.Key] = growth; known || used*100 >= bytes*warnPercent { // a relay of unknown length must not silence the alert
		use.Used = &used
	}
	p.out.Budgets, p.spent[c.Key] = append(p.out.Budgets, use), used >= bytes-bytes/split.ReserveDivisor
	p.reportBudget(use, used, full)
	p.reportSmallShares(c, all)
}

// reportBudget rounds its figures, so that the status does not change with each reading.
func (p *pass) reportBudget(use split.Budget, used int64, full string) {
	percent, left := used*100 / *use.Bytes, "it is not growing"
	if use.Seconds != nil {
		left = "less than a minute is left"
		if minutes := split.RoundDown(int64(*use.Seconds/60), 2); minutes > 0 {
			left = "about " + split.Counted(int(minutes), "minutes") + " left"
		}
	}
	if full != "" {
		p.usedUp(use.Cluster, full)
	}
	if percent >= warnPercent {
		p.out.Urgent = append(p.out.Urgent, fmt.Sprintf("messages for other clusters take over %d%% of the relay budget of %s (%s): %s",
			percent/10*10, use.Cluster, left, budgetAdvice))
	}
}

// usedUp reports a cluster once, with the first of its full relays.
func (p *pass) usedUp(cluster, of string) {
	what := "the relay budget of " + cluster + " is used up"
	if !slices.ContainsFunc(p.out.Problems, func(reported string) bool { return strings.HasPrefix(reported, what) }) {
		p.problem("%s, so it rejects or drops messages for %s: %s", what, of, budgetAdvice)
	}
}

// reportSmallShares names a classic relay that would reject a large message although it is empty.
func (p *pass) reportSmallShares(c *Cluster, all []*holder) {
	size := int64(usualSize)
	if given := p.in.Split.Spec.MaxMessageSize; given != nil {
		size = given.Value()
	}
	for _, h := range all {
		if h.is != nil && h.is.Type == broker.Classic && h.share > 0 && h.share < size {
			p.warn("classic relays on %s reject or drop messages above their share of its budget, such as %d KiB for %s: raise the budget",
				c.Name, h.share>>10, h.of)
			return
		}
	}
}

// reportInFlight warns if the disk has no room for the budget and the unacknowledged messages of the links, which no length limit counts.
func (p *pass) reportInFlight(c *Cluster, budget int64, free *int64, all []*holder) {
	var held, inFlight int64
	for _, h := range all {
		if h.is != nil {
			held, inFlight = held+count(h.is.MessageBytes), inFlight+link.Prefetch*max(h.cost, h.size)
		}
	}
	if free != nil && budget+inFlight > *free+held {
		p.warn("%s has too little disk space for its relay budget and about %d MiB that its links can have in flight, so an alarm on "+
			"another cluster can fill its disk: lower the budget, or enlarge its volumes", c.Name, max(1, split.RoundDown(inFlight>>20, 2)))
	}
}
