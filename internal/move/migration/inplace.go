package migration

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/schedule"
	"github.com/warren-mq/warren/internal/move/closure"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// Without a target, classic queues become quorum queues of the same names on their cluster. What a queue holds goes to a transit queue, the queue is
// replaced while nobody is connected (replace.go), and what the transit queue holds comes back. The steps are those of a move, but for Watches, which
// there is none of: applications need not be told anything.

const (
	// together is how long queues that could be replaced wait for others that cannot yet: each round closes all connections.
	together = 2 * time.Minute
	// patience is how long messages are kept from their consumers for a queue that something else keeps from being replaced.
	patience = 10 * time.Minute
	// settles is how long a transit queue must have been empty: its counts are up to 5 s late.
	settles = 12 * time.Second
)

// RoundOf a migration is the key by which Tried knows how its last one ended.
func RoundOf(m *v1alpha1.QueueMigration) string { return Prefix(string(m.UID)) + "round" }

// inPlace decides for all queues.
func (p *pass) inPlace() (Decision, error) {
	closed := closure.Of(p.in.Source.Exchanges)
	if own := slices.IndexFunc(closed, p.ownsClosure); own >= 0 { // somebody died before it was open again: nothing else matters
		p.record()
		p.out.Replace, p.out.LookAgain = &Replacement{Owner: closed[own].Owner, Within: p.in.Object.Spec.MaxPause.Duration}, soon
		return p.out, nil
	}
	p.listenHere()
	var ready []group
	for i := range p.ledger {
		if !p.ledger[i].InFlight() && len(p.helpers.found[p.name(i)]) > 0 { // the status was lost, or a predecessor left them
			p.ledger[i] = Flipped
		}
		switch {
		case p.ledger[i] == Waits && p.fitsHere(i):
			ready = append(ready, group{queues: []int{i}})
		case p.ledger[i] != Waits && !p.in.Object.Spec.Paused:
			p.ledger[i] = p.further(i)
		}
	}
	p.begin(p.fitting(ready))
	ripe := p.ripe(closed)
	p.record()
	p.out.Left = p.rest()
	if p.out.Recorded || p.in.Object.Spec.Paused {
		return p.out, nil
	}
	err := p.doHere(ripe)
	return p.out, err
}

// listenHere to the queues on their way, and to their transit queues.
func (p *pass) listenHere() {
	p.out.Heard = map[string]Silence{}
	for i, step := range p.ledger {
		for _, q := range []*broker.Queue{p.source[p.name(i)], p.transit(i)} {
			if q != nil && step.InFlight() {
				p.out.Heard[q.Name] = p.in.Heard[q.Name].hear(q, p.in.Source.ReadAt).readUntil(p.in.Now)
			}
		}
	}
}

// transit queue of a queue; nil when there is none.
func (p *pass) transit(i int) *broker.Queue {
	return p.source[p.shovelOf(p.name(i))]
}

// fitsHere tells whether a queue that waits can begin. One that is a quorum queue already has nothing to wait for.
func (p *pass) fitsHere(i int) bool {
	if p.in.Object.Spec.Cancel {
		return false
	}
	if q := p.source[p.name(i)]; q != nil && q.Type == broker.Quorum && p.transit(i) == nil {
		p.ledger[i] = Moved
		return false
	}
	if why := p.unfitHere(i); why != "" {
		p.out.Blocked = append(p.out.Blocked, v1alpha1.BlockedQueue{Name: p.name(i), Why: why})
		return false
	}
	return true
}

// natures in words, of queues that cannot be replaced.
var natures = map[definitions.Hindrance]string{
	definitions.Exclusive:    "it is exclusive to one connection and is deleted when that closes",
	definitions.ServerNamed:  "it is server-named, so only its application can declare a replacement",
	definitions.OfFederation: "it was created by federation from another cluster",
	definitions.AutoDelete:   "it is an auto-delete queue, which quorum queues do not support: have its applications declare it without auto-delete first",
}

// unfitHere says why a queue cannot become a quorum queue where it is; "" for nothing.
func (p *pass) unfitHere(i int) string {
	name := p.name(i)
	q := p.source[name]
	if q == nil {
		return "the queue does not exist"
	}
	if why := cmp.Or(p.in.Taken[name], natures[definitions.Nature(q)], p.relayedHere(name)); why != "" {
		return why
	}
	if q.Type == broker.Stream {
		return "it is a stream"
	}
	if _, why := onTarget(q, v1alpha1.SplitToQuorum, p.in.Source); why != "" {
		return why
	}
	for _, key := range []string{"federation-upstream", "federation-upstream-set"} {
		federated := func(q *broker.Queue) bool { return q.EffectiveDefinition[key] != nil }
		if p.may(q, federated) {
			return "federation delivers messages to it even while the vhost is closed: first exclude it from the policy that sets " + key
		}
	}
	return cmp.Or(p.shovelInto(name), p.hazard(i), p.tooLarge(q), p.rejectedBindingHere(name))
}

// shovelInto reports a shovel that could publish to a queue by its name while that is replaced; "" for none.
func (p *pass) shovelInto(queue string) string {
	const remedy = " may publish to it even while the vhost is closed: delete or stop the shovel first"
	for _, s := range p.in.Others {
		mayName := s.Destination.Queue == queue || s.Destination == (broker.ShovelEnd{})
		switch {
		case !mayName:
		case !s.Static:
			return fmt.Sprintf("shovel %s in vhost %s", s.Name, s.VHost) + remedy
		case s.PublishesWithin && slices.Contains(s.DestinationVHosts, p.in.Object.Spec.VHost):
			// The closed vhost refuses a static shovel that connects over the network.
			return "static shovel " + s.Name + remedy
		}
	}
	return ""
}

// hazard reports what replacing a queue now would break; "" for nothing. It is checked until the queue is replaced.
func (p *pass) hazard(i int) string {
	_, blocker := p.behaviour(i)
	return cmp.Or(blocker, p.incompatible(i), p.relayedHere(p.name(i)))
}

// outdated reports whether a transit queue was declared without the dead-letter settings that its queue has now.
func outdated(t, q *broker.Queue) bool {
	declared := deadLettering(&broker.Queue{Type: t.Type, Arguments: t.Arguments})
	return q.EffectiveDefinition != nil && !broker.EqualDefinitions(declared, deadLettering(q))
}

// further is the next step of a queue that has begun.
func (p *pass) further(i int) Step {
	q, t := p.source[p.name(i)], p.transit(i)
	switch step := p.ledger[i]; {
	case step == Prepares || step == HandsOver:
		return p.towards(i, q, t)
	case step == Flipped && t != nil && !p.out.Heard[t.Name].Lasted(settles):
		p.waits[i] = p.noiseBack(i, q, t)
		return Flipped
	case step == Flipped:
		return Closes
	case step == Closes:
		return p.ends(i, q, t)
	}
	return Moved
}

// ends is the next step of a queue whose messages are back.
func (p *pass) ends(i int, q, t *broker.Queue) Step {
	switch {
	case t != nil && holdsMessages(t):
		return Flipped
	case t != nil || p.carried(i):
		p.waits[i] = "its transit queue to be deleted"
		return Closes
	case q == nil || q.Type == broker.Classic:
		return Waits
	case !p.account(i, q):
		p.waits[i] = "statistics that account for the messages of " + q.Name
		return Closes
	}
	return Moved
}

// towards is the next step of a queue that is to be replaced.
func (p *pass) towards(i int, q, t *broker.Queue) Step {
	switch {
	case !p.replaceable(i):
		return Flipped
	case p.hazard(i) != "" || (t != nil && outdated(t, q)):
		return Flipped // its messages come back, and it is blocked or starts over
	case t == nil:
		p.waits[i] = "its transit queue to be created"
		return Prepares
	}
	if p.waits[i] = cmp.Or(dropping(t, q, p.in.Source.Capabilities), p.uncarried(i)); p.waits[i] != "" {
		return p.ledger[i]
	}
	if n, known := holding(t); p.ledger[i] == HandsOver && known && n > 0 && p.notSoon(i) {
		return Flipped // its messages come back, and it has another turn
	}
	return HandsOver
}

// replaceable reports whether a queue is still a classic queue that this migration is to replace.
func (p *pass) replaceable(i int) bool {
	q := p.source[p.name(i)]
	return !p.in.Object.Spec.Cancel && p.in.Taken[p.name(i)] == "" && q != nil && q.Type == broker.Classic
}

// resting tells whether applications are left in peace after a round.
func (p *pass) resting() bool {
	last, any := p.in.Tried[RoundOf(p.in.Object)]
	return any && p.in.Now.Sub(last.At) < betweenTries
}

// notSoon tells whether a queue will not be replaced soon.
func (p *pass) notSoon(i int) bool {
	return p.resting() || schedule.Outside(p.in.Object.Spec.Window, p.in.Now) != "" || p.at(i) >= patience && p.fed(p.name(i)) != ""
}

func (p *pass) noiseBack(i int, q, t *broker.Queue) string {
	n, known := holding(t)
	switch {
	case !known || n == 0:
		return p.in.SourceName + " to report that all messages of " + p.name(i) + " have been moved back"
	case q == nil:
		return fmt.Sprintf("queue %s, which was deleted, to be recreated: %d of its messages are in %s", p.name(i), n, t.Name)
	}
	return cmp.Or(p.forsaken(t.Name), fmt.Sprintf("%d messages to move back to %s", n, p.name(i)))
}

// directions of the two shovels of a queue.
const (
	outward  = "-out"
	homeward = "-back"
)

func (p *pass) carrier(i int, way string) string { return p.shovelOf(p.name(i)) + way }

// carried tells whether a shovel of a queue is left, in any direction.
func (p *pass) carried(i int) bool {
	_, out := p.in.Shovels[p.carrier(i, outward)]
	_, home := p.in.Shovels[p.carrier(i, homeward)]
	return out || home
}

// unready says what keeps a queue from being replaced, whatever the others do.
func (p *pass) unready(i int) string {
	q := p.source[p.name(i)]
	switch {
	case q == nil || q.Ready == nil:
		return p.in.SourceName + " to report the message count of " + p.name(i)
	case p.in.Strangers && q.Consumers == nil:
		return p.in.SourceName + " to report its connections: statistics are disabled, and users may come from an external authentication backend"
	case p.in.Strangers && p.in.Source.StatisticsUnmeasured:
		return p.in.SourceName + " to refresh its statistics, which list the connections to close"
	}
	if why := p.fed(q.Name); why != "" {
		return why
	}
	if *q.Ready > lowWater {
		return fmt.Sprintf("%d messages of %s to move to its transit queue", *q.Ready, q.Name)
	}
	return ""
}

// fed says which queue may send dead letters to one at any moment, where nothing could keep them; "" for none.
func (p *pass) fed(name string) string {
	for _, feeder := range p.feeders(name) {
		if !isZero(feeder.Messages) {
			return fmt.Sprintf("%s to be empty: it dead-letters to %s through the default exchange, so those messages would be lost during the replacement", feeder.Name, name)
		}
	}
	return ""
}

// feeders of a queue are others whose dead letters come to it by the default exchange. Without a routing key of their own, those keep the one that they were published with.
func (p *pass) feeders(name string) (out []*broker.Queue) {
	feeds := func(q *broker.Queue) bool {
		all := broker.WithArguments(q.Type, q.Arguments, q.EffectiveDefinition)
		exchange, dead := all["dead-letter-exchange"].(string)
		key, keyed := all["dead-letter-routing-key"].(string)
		return dead && exchange == "" && (!keyed || key == name)
	}

	own := p.shovelOf(name)
	for i := range p.in.Source.Queues {
		q := &p.in.Source.Queues[i]
		if q.Name == name || q.Name == own {
			continue
		}
		if p.may(q, feeds) {
			out = append(out, q)
		}
	}
	return out
}

// ripe are the queues of the next round; none while it is better to wait.
func (p *pass) ripe(closed closure.Reasons) []int {
	var out, rest []int
	long := false
	for i, step := range p.ledger {
		if step == HandsOver && p.waits[i] == "" {
			p.waits[i] = p.unready(i)
		}
		switch {
		case step == Prepares || step == HandsOver && p.waits[i] != "":
			rest = append(rest, i)
		case step == HandsOver:
			out = append(out, i)
			long = long || p.at(i) >= together
		}
	}
	why := p.untimely(closed)
	if len(rest) > 0 && !long {
		why = "other queues of the same batch, such as " + p.name(rest[0])
	}
	for _, i := range out {
		if p.waits[i] = why; why == "" && !p.takes(i) {
			p.waits[i] = cmp.Or(p.forsaken(p.name(i)), "the shovel of "+p.name(i)+" to start")
		}
	}
	if why != "" {
		return nil
	}
	return out
}

// untimely says why no queue may be replaced now, whatever is in it; "" for nothing.
func (p *pass) untimely(closed closure.Reasons) string {
	switch {
	case len(closed) > 0:
		return "a split or another QueueMigration to reopen the vhost"
	case !p.in.Source.Settled:
		return "all nodes to have been running for one minute"
	case p.resting():
		return strings.TrimSuffix("the 2-minute backoff after the vhost was last closed: "+p.in.Tried[RoundOf(p.in.Object)].Why, ": ")
	}
	if why := p.notNow(); why != "" {
		return "a blocker to clear: " + why
	}
	return ""
}

// takes tells whether the shovel runs that empties a queue.
func (p *pass) takes(i int) bool {
	return p.in.Shovels[p.carrier(i, outward)].Runs()
}

// doHere is what the recorded steps need to be done, and ripe the queues whose turn it is.
func (p *pass) doHere(ripe []int) error {
	running := len(ripe) > 0
	p.out.Prepare = p.carryOver(p.unreplaced())
	for i, step := range p.ledger {
		q, t := p.source[p.name(i)], p.transit(i)
		turn := slices.Contains(ripe, i)
		p.dropStrays(i)
		if err := p.keeper(i, q, t); err != nil {
			return err
		}
		home := step == Flipped && q != nil && t != nil
		if none := p.carry(i, outward, step == HandsOver && (turn || p.full(q))); none || !home { // never in a circle
			p.carry(i, homeward, home)
		}
		running = running && (!turn || p.takes(i))
	}
	if running {
		p.out.Replace = p.round(ripe)
	}
	if len(p.out.Prepare)+len(p.out.Remove)+len(p.out.Shovels)+len(ripe) > 0 {
		p.out.LookAgain = soon
	}
	return nil
}

// unreplaced returns the queues that have begun and are still to be replaced.
func (p *pass) unreplaced() (out []int) {
	for i, step := range p.ledger {
		if step == Prepares || step == HandsOver {
			out = append(out, i)
		}
	}
	return out
}

// keeper of the messages of a queue: it is made before they are taken out, and goes when they are back.
func (p *pass) keeper(i int, q, t *broker.Queue) error {
	switch step := p.ledger[i]; {
	case step == Prepares && t == nil:
		wanted, err := transit(p.shovelOf(q.Name), q, p.in.Source.Capabilities)
		p.out.Prepare = append(p.out.Prepare, broker.Action{Verb: broker.DeclareQueue, Queue: wanted, Absent: true, Why: "transit queue for the messages of " + q.Name})
		return err
	case step == Closes && t != nil && !p.carried(i):
		p.out.Remove = append(p.out.Remove, broker.Action{Verb: broker.DeleteQueue, Queue: broker.Queue{VHost: t.VHost, Name: t.Name}, Why: "all messages are back in " + p.name(i)})
	}
	return nil
}

// full tells whether a queue has to be emptied before its turn, and may be now.
func (p *pass) full(q *broker.Queue) bool {
	return q != nil && q.Ready != nil && *q.Ready > lowWater && p.fed(q.Name) == "" && p.notNow() == "" && !p.resting()
}

// carry has the shovel of a queue in one direction run, or not, and tells whether there is none.
func (p *pass) carry(i int, way string, wanted bool) (none bool) {
	name := p.carrier(i, way)
	shovel, there := p.in.Shovels[name]
	from, into, why := p.name(i), p.shovelOf(p.name(i)), "the queue will be replaced"
	if way == homeward {
		from, into, why = into, from, "its messages are moved back"
	}
	switch {
	case !wanted && there:
		p.out.Shovels = append(p.out.Shovels, ShovelOrder{Verb: DeleteShovel, Name: name, Queue: from, Into: into,
			Why: "the shovel has finished"})
	case wanted:
		if order := p.tend(from, shovel); order != nil {
			order.Name, order.Into = name, into
			if !shovel.Declared {
				order.Why = why
			}
			p.out.Shovels = append(p.out.Shovels, *order)
		}
	}
	return !there
}

// round is what there is to do for queues that are replaced together.
func (p *pass) round(ripe []int) *Replacement {
	out := &Replacement{Queues: map[string]string{}, Within: p.in.Object.Spec.MaxPause.Duration, Strangers: p.in.Strangers}
	out.SlowStatistics = p.in.Source.SlowStatistics
	for _, i := range ripe {
		name := p.name(i)
		out.Queues[name] = p.shovelOf(name)
		out.Owner = cmp.Or(out.Owner, out.Queues[name])
		out.Shovels = append(out.Shovels, ShovelOrder{Verb: DeleteShovel, Name: p.carrier(i, outward), Queue: name, Why: "the queue is being replaced"})
		for _, feeder := range p.feeders(name) {
			if !slices.Contains(out.Feeders, feeder.Name) {
				out.Feeders = append(out.Feeders, feeder.Name)
			}
			out.Late = out.Late || feeder.Type != broker.Classic
		}
	}
	return out
}

// unapproved says what there is to approve.
func unapproved(v *topology.Vhost) string {
	return fmt.Sprintf("spec.approved to be true. All connections to vhost %s will be closed briefly, once for each batch of queues. "+
		"Messages that are in a queue during its conversion get a different exchange name, and their TTL restarts", v.Name)
}
