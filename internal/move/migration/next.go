package migration

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/schedule"
	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/link/encryption"
	"github.com/warren-mq/warren/internal/move/link/rehearsal"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

const (
	// soon is when the next pass is after one that recorded or wrote something.
	soon = time.Second
	// withoutConsumers is how long a queue must have had none before nobody waits for them: statistics are late, and applications restart.
	withoutConsumers = 15 * time.Second
	// hoard is how long consumers may have the last messages of a queue until they are named: they may hang, or have acknowledged them to a node that was lost.
	hoard = 2 * link.StuckAfter
	// often is how often queues on their way are looked at.
	often = 3 * time.Second
)

// Input is all that a decision depends on.
type Input struct {
	Object *v1alpha1.QueueMigration
	// Source and Target as they are after the writes of all earlier passes, with counts, statistics, exchanges and bindings.
	Source, Target *topology.Vhost
	// SourceName for people.
	SourceName string
	// Shovels of the vhost on the target, whoever made them, by name.
	Shovels map[string]Shovel
	// MessageSize is the max_message_size of the target, with strategy Shovel; 0 if it is unknown.
	MessageSize int64
	// TLS is how the target could connect to the source with it, with strategy Shovel.
	TLS encryption.Offer
	// Trust of the target in the source, with strategy Shovel.
	Trust link.Trust
	// Discloses is why the events of the target would disclose the password of a shovel; "" if they would not.
	Discloses string
	// Backup names one that is taking snapshots of the source or the target; "" if none is.
	Backup string
	// Taken are queues that another migration has, with the reason.
	Taken map[string]string
	// Living are the name prefixes of all other migrations: their helper objects are not adopted.
	Living map[string]bool
	// Published routes, for a migration without a status.
	Published Published
	// Clients of the queues that become quorum queues.
	Clients Clients
	// FreeDisk is the number of bytes above the disk alarm on the fullest node of the source; nil if a node does not report it.
	FreeDisk *int64
	// Along are queues that other migrations bring to the same target, and that cannot come back.
	Along map[string]bool
	// QuorumHomes are the queues that a ClusterSplit wants as quorum queues on the source.
	QuorumHomes map[string]bool
	// Others are the shovels of the whole source that do not belong to this migration. Strangers: there may be users that the source does not know itself. Both
	// are for queues that stay there.
	Others    []broker.Shovel
	Strangers bool
	// Limits of connections of the fencedUsers whom the source has itself; Unlimited for none.
	Limits map[string]int
	// Heard is what the passes before this one heard of old queues, by name.
	Heard map[string]Silence
	// Holders of the last messages of old queues, in words, by queue: of those that Hoarded names.
	Holders map[string]string
	// Tried are the tries of this program to hand publishers over that did not end well, by marker.
	Tried map[string]Tried
	// TargetName for people, and the last Rehearsal; nil if none is needed.
	TargetName string
	Rehearsal  *rehearsal.State
	Now        time.Time
}

// Decision is what to do in this pass.
type Decision struct {
	// Ledger and InFlight to record. When Recorded is true they differ in a step from what is recorded, and there is nothing else to do.
	Ledger   string
	InFlight []v1alpha1.MovingQueue
	Recorded bool
	// Prepare are declarations on the target.
	Prepare []broker.Action
	// Mark are declarations on the source.
	Mark []broker.Action
	// Remove are old queues to delete on the source, and Old says what becomes of all of them; nil while that is not asked for, or queues move.
	Remove []broker.Action
	Old    *Old
	// Shovels to put, restart or delete on the target.
	Shovels []ShovelOrder
	// KeepOut and LetIn are users of the source, for whom that is not so yet.
	KeepOut, LetIn []string
	// HandOver is to be tried, after all else; nil for none.
	HandOver *HandOver
	// Replace queues that stay on their cluster, after all else; nil for none.
	Replace *Replacement
	// Held is how many messages queues held when they ran empty, of all so far. What is left of it is in InFlight.
	Held int64
	// OutOfOrder to record.
	OutOfOrder int64
	// Left is what is in old queues that run empty; nil when there are none, or the source does not say.
	Left *Left
	// Blocked are queues that cannot begin, in the order of the spec.
	Blocked []v1alpha1.BlockedQueue
	// Forsaken are queues whose shovels are not started anew any more for now, said once, with what is wrong.
	Forsaken []v1alpha1.BlockedQueue
	// Shortfalls of the queues whose conversion ends in this reconcile.
	Shortfalls []Shortfall
	// Returned are old queues that got messages after they had moved.
	Returned []string
	// Heard so far, for the next pass.
	Heard map[string]Silence
	// Idle says why no further queue begins, though some could; "" when it is their number, or there are none.
	Idle string
	// Rehearse is a rehearsal to begin, and RehearsalFailure why the last one keeps queues from beginning.
	Rehearse         *rehearsal.Script
	RehearsalFailure string
	// LookAgain: when; 0 is at the next poll.
	LookAgain time.Duration
}

// Shovel is what the target says of one.
type Shovel = link.Shovel

// ShovelVerb is what to do with a shovel.
type ShovelVerb string

// The verbs. All may be repeated.
const (
	// PutShovel declares it, with new credentials, and starts it anew where it is there.
	PutShovel    ShovelVerb = "PutShovel"
	DeleteShovel ShovelVerb = "DeleteShovel"
)

// ShovelOrder is one write about the shovel of a queue.
type ShovelOrder struct {
	Verb        ShovelVerb
	Name, Queue string
	// Into is the queue of the same cluster that gets the messages; "" for the one of this name on the target.
	Into string
	// Most messages to fetch; 0 for all.
	Most int64
	// Mirrored: a mirror may become the leader of the queue.
	Mirrored bool
	// Again: it fetches more of what one before it fetched some of.
	Again bool
	Why   string
	// BrokerText is why the broker has terminated the previous shovel. It stays out of the log.
	BrokerText string
}

// pass is one decision in the making.
type pass struct {
	in             Input
	was, ledger    []Step
	source, target map[string]*broker.Queue
	// into and there are the ways on the source and on the target, and missing what subscribers found of exchanges.
	into, there ways
	missing     map[string]string
	waits       []string
	out         Decision
	helpers     Helpers
	// index is the position of each queue in the spec.
	index map[string]int
	// rankings and routing of the source and the target, and fedBy, are computed on first use.
	rankings *[2]rankings
	routing  *[2]*topology.Router
	// searches are the results of onTheWay.
	searches map[string]func(queue string) string
	reached  map[[3]string]reach
	fedBy    map[string]string
	// linked are the queues that relays deliver to or take from, computed on first use.
	linked map[string]bool
}

// Next decides what to do. An error means that the status cannot be read.
func Next(in Input) (Decision, error) {
	ledger, err := Ledger(in.Object)
	if err != nil {
		return Decision{}, err
	}
	p := &pass{in: in, was: ledger, ledger: slices.Clone(ledger), source: byName(in.Source), target: byName(in.Target), waits: make([]string, len(ledger))}
	p.helpers = FindHelpers(in)
	p.into = waysOf(in.Source.Bindings)
	if in.Object.Spec.InPlace() {
		return p.inPlace()
	}
	p.there = waysOf(in.Target.Bindings)
	names := namesOf(in.Object)
	p.index, p.reached = make(map[string]int, len(names)), map[[3]string]reach{}
	for i, name := range names {
		p.index[name] = i
	}
	if p.resume(); !slices.Equal(p.was, p.ledger) {
		p.record()
		return p.out, nil
	}
	groups := groupsOf(in.Object, in.Source.Bindings)
	p.listen()
	p.out.OutOfOrder = in.Object.Status.OutOfOrder
	var ready []group
	for _, g := range groups {
		for _, part := range g.parts(names, ledger) {
			if p.goOn(part) {
				ready = append(ready, part)
			}
		}
	}
	p.begin(ready)
	p.record()
	p.out.Left = p.rest()
	p.remove()
	if p.out.Recorded {
		p.out.Mark, p.out.HandOver, p.out.Remove = nil, nil, nil
		return p.out, nil
	}
	if !in.Object.Spec.Paused {
		p.act()
	}
	p.fence(groups[0])
	return p.out, nil
}

// goOn brings queues on that go together. It answers whether they wait for nothing but their turn.
func (p *pass) goOn(g group) (ready bool) {
	paused := p.in.Object.Spec.Paused
	if last := lowest(p.ledger, g.queues); !paused && last.Returns() {
		p.together(g, last) // somebody has bound them together since they began
	}
	ready = p.ledger[g.queues[0]] == Waits && !p.in.Object.Spec.Cancel && p.free(g)
	if !paused {
		p.advance(g)
		p.mark(g)
	}
	return ready
}

// weight of a migration: each look may write the whole object, so that one with very many queues has fewer.
func (p *pass) weight() time.Duration { return time.Duration(1 + (len(p.ledger)-1)/UsualQueues) }

// UsualQueues is how many a migration has at most, but for those that have to go together.
const UsualQueues = 500

func byName(v *topology.Vhost) map[string]*broker.Queue {
	out := make(map[string]*broker.Queue, len(v.Queues))
	for i := range v.Queues {
		out[v.Queues[i].Name] = &v.Queues[i]
	}
	return out
}

func (p *pass) shovels() bool { return p.in.Object.Spec.Strategy == v1alpha1.StrategyShovel }

func (p *pass) name(i int) string { return p.in.Object.Spec.Queues[i].Name }

// listen to the old queues that publishers have left, and for consumers of those that they are about to leave.
func (p *pass) listen() {
	p.out.Heard = map[string]Silence{}
	for i, step := range p.ledger {
		q := p.source[p.name(i)]
		switch {
		case q == nil:
		case step == Watches:
			p.out.Heard[consumersOf(q.Name)] = p.in.Heard[consumersOf(q.Name)].unattended(q, p.in.Source.ReadAt).readUntil(p.in.Now)
		case step.rank() >= HandsOver.rank():
			p.out.Heard[q.Name] = p.in.Heard[q.Name].hear(q, p.in.Source.ReadAt).readUntil(p.in.Now)
			if step == Moved && p.in.Object.Spec.SourceRetention != nil {
				p.out.Heard[consumersOf(q.Name)] = p.in.Heard[consumersOf(q.Name)].unattended(q, p.in.Source.ReadAt).readUntil(p.in.Now)
			}
		}
	}
}

// consumersOf a queue are heard under a name that no queue has.
func consumersOf(queue string) string { return "\xff" + queue }

// free tells whether all queues of a group that waits can begin, and notes those that cannot.
func (p *pass) free(g group) bool {
	var why []v1alpha1.BlockedQueue
	for _, i := range g.queues {
		if reason := p.obstacle(i); reason != "" {
			why = append(why, v1alpha1.BlockedQueue{Name: p.name(i), Why: reason})
		}
	}
	if other := p.left(g); len(why) == 0 && other != "" {
		why = append(why, v1alpha1.BlockedQueue{Name: p.name(g.queues[0]), Why: fmt.Sprintf(
			"publishers to exchange %s also reach queue %s, which is not in this migration, and a publisher uses only one cluster: add that queue, or unbind it", strings.Join(g.exchanges, ", "), other)})
	}
	if len(why) == 0 {
		return true
	}
	first := why[0]
	for _, i := range g.queues {
		if !slices.ContainsFunc(why, func(b v1alpha1.BlockedQueue) bool { return b.Name == p.name(i) }) {
			why = append(why, v1alpha1.BlockedQueue{Name: p.name(i), Why: "it shares publishers with queue " + first.Name + ", which is blocked"})
		}
	}
	p.out.Blocked = append(p.out.Blocked, why...)
	return false
}

// left is a queue that the publishers of a group reach on the source, and would not reach any more when they have gone with the group; "" for none.
func (p *pass) left(g group) string {
	for _, name := range g.others {
		if !p.in.Along[name] && !p.ofApplication(name) {
			return name
		}
	}
	return ""
}

// deserted says what keeps publishers from going, as a queue that they would leave behind: one may have been bound to their exchange since the group began.
func (p *pass) deserted(g group) string {
	if other := p.left(g); other != "" {
		return fmt.Sprintf("queue %s to be moved too, or unbound from %s", other, strings.Join(g.exchanges, ", "))
	}
	return cmp.Or(p.alarmed(), p.unfenced())
}

// alarmed says what publishers would be blocked by on the target. An alarm of the source keeps nobody there: it has less to do when they go.
func (p *pass) alarmed() string {
	switch {
	case !p.in.Target.AlarmsKnown:
		return "a target node to report its alarm state"
	case len(p.in.Target.Alarms) > 0:
		return "the target's " + p.in.Target.Alarms[0] + " to clear"
	}
	return ""
}

// begin lets groups begin, as many as may be in flight. A group that is larger than that begins alone. Those that others wait for begin in any case.
func (p *pass) begin(ready []group) {
	if len(ready) == 0 {
		return
	}
	if p.out.Idle = p.idle(); p.out.Idle != "" {
		return
	}
	most, flying := p.most(), 0
	for _, step := range p.ledger {
		if step.InFlight() {
			flying++
		}
	}
	full := false
	for _, g := range ready {
		full = full || flying > 0 && flying+len(g.queues) > most // in their order: a large group would never begin otherwise
		if full && !g.late {
			continue
		}
		if p.out.Idle = p.unrehearsed(); p.out.Idle != "" {
			return
		}
		flying += len(g.queues)
		for _, i := range g.queues {
			p.ledger[i] = Prepares
		}
	}
}

// idle says why nothing may begin now; "" if it may.
func (p *pass) idle() string {
	spec := p.in.Object.Spec
	switch {
	case spec.Paused:
		return "spec.paused is true"
	case p.most() == 0:
		return "spec.maxInFlight is 0"
	case spec.InPlace() && !spec.Approved:
		return unapproved(p.in.Source)
	}
	return p.notNow()
}

// notNow says what speaks against this moment, in which brokers and people would notice it; "" for nothing.
func (p *pass) notNow() string {
	switch {
	case !p.in.Source.AlarmsKnown:
		return "a source node does not report its alarm state"
	case !p.in.Target.AlarmsKnown:
		return "a target node does not report its alarm state"
	case len(p.in.Source.Alarms) > 0:
		return "the source has a " + p.in.Source.Alarms[0]
	case len(p.in.Target.Alarms) > 0:
		return "the target has a " + p.in.Target.Alarms[0]
	case p.in.Discloses != "":
		return p.in.Discloses
	case p.in.Trust.Missing != "":
		return p.in.Trust.Missing
	case p.in.Backup != "":
		return p.in.Backup + " is taking snapshots"
	}
	return schedule.Outside(p.in.Object.Spec.Window, p.in.Now)
}

// advance takes a group to its next step where all that it waits for is there.
func (p *pass) advance(g group) {
	switch first := p.ledger[g.queues[0]]; {
	case first == HandsOver:
		p.handsOver(g)
	case first != Prepares && first != Watches:
		for _, i := range g.queues {
			p.ledger[i] = p.after(i)
		}
	case p.in.Object.Spec.Cancel, slices.ContainsFunc(g.queues, func(i int) bool { return p.in.Taken[p.name(i)] != "" }):
		p.together(g, Waits) // nobody has published to the target yet
	case first == Prepares && p.each(g, p.unprepared) && (p.marked(g) || !p.strict()):
		p.together(g, Watches)
	case first == Watches && p.strict():
		if p.each(g, func(i int) string { return cmp.Or(p.leaderless(i), p.unshifted(i), p.deserted(g)) }) {
			p.together(g, HandsOver)
		}
	case first == Watches && p.each(g, func(i int) string { return cmp.Or(p.leaderless(i), p.unwatched(i), p.deserted(g)) }):
		p.together(g, Flipped)
	}
}

func (p *pass) together(g group, step Step) {
	for _, i := range g.queues {
		p.ledger[i] = step
	}
}

// each tells whether no queue of a group waits for anything, and notes what those wait for that do.
func (p *pass) each(g group, waits func(i int) string) bool {
	all := true
	for _, i := range g.queues {
		p.waits[i] = waits(i)
		all = all && p.waits[i] == ""
	}
	return all
}

// unprepared says what the target has not got yet.
func (p *pass) unprepared(i int) string {
	if len(p.preparations(i)) > 0 {
		return "the queue, its exchanges and its bindings to be created on the target"
	}
	d := p.downstream(i)
	if len(d.open) > 0 {
		return "the target to route " + d.open[0].what + " as the source does"
	}
	for _, j := range d.queues {
		if why := p.uncarried(j); why != "" {
			return why
		}
	}
	return ""
}

// leaderless says that nobody could publish to a queue of the target yet.
func (p *pass) leaderless(i int) string {
	if p.silent(p.target[p.name(i)]) {
		return "queue " + p.name(i) + " on the target to have a leader"
	}
	return ""
}

// unwatched says whose consumers are not on the target yet. A queue that nobody consumes from needs none.
func (p *pass) unwatched(i int) string {
	name := p.name(i)
	old, now := p.source[name], p.target[name]
	switch {
	case old == nil || old.Consumers == nil:
		return p.in.SourceName + " to report whether " + name + " has consumers"
	case *old.Consumers == 0 && p.out.Heard[consumersOf(name)].Lasted(p.patience(withoutConsumers)):
		return p.subscribers(name)
	case *old.Consumers == 0:
		return "consumers of " + name + ", which currently has none"
	case now == nil || now.Consumers == nil || *now.Consumers == 0:
		return "consumers of " + name + " on the target"
	}
	return p.subscribers(name)
}

// after is the step of a queue whose publishers have been told to go to the target.
func (p *pass) after(i int) Step {
	name := p.name(i)
	old := p.source[name]
	_, shovel := p.in.Shovels[p.shovelOf(name)]
	holds := holdsMessages(old)
	switch step := p.ledger[i]; {
	case step == Flipped:
		return p.emptied(i, old, shovel)
	case step == Closes && p.strict() && p.at(i) < p.patience(withoutConsumers):
		p.waits[i] = p.in.SourceName + " to report the message count of " + name // its counts may be stale
	case step == Closes && holds:
		p.late(old)
		return Flipped
	case step == Closes && shovel:
		p.waits[i] = "the shovel of " + name + " to stop"
	case step == Closes && old != nil && !link.Empty(old):
		p.waits[i] = p.in.SourceName + " to report that " + name + " is empty"
	case step == Closes:
		return Moved
	case step == Moved && holds:
		p.out.Returned = append(p.out.Returned, name)
		p.late(old)
		return Flipped
	}
	return p.ledger[i]
}

// holdsMessages tells whether the broker says so; what it does not say is no.
func holdsMessages(q *broker.Queue) bool { return q != nil && q.Ready != nil && *q.Ready > 0 }

// late counts what came to an old queue after its publishers had gone together.
func (p *pass) late(old *broker.Queue) {
	if p.strict() {
		p.out.OutOfOrder += *old.Ready
	}
}

// emptied is the step of a queue that runs empty.
func (p *pass) emptied(i int, old *broker.Queue, shovel bool) Step {
	switch quiet := p.quiet(); {
	case old != nil && !p.out.Heard[old.Name].Lasted(quiet):
		p.waits[i] = p.noise(old.Name, old)
		return Flipped
	case shovel || old != nil && p.shovels(): // also without the old queue, which the shovel would make anew
		return Closes
	}
	return Moved
}

// noise says what is still going on in an old queue.
func (p *pass) noise(name string, old *broker.Queue) string {
	_, known := publishedTo(old)
	if forsaken := p.forsaken(name); forsaken != "" {
		return forsaken
	}
	switch {
	case !known || old.Messages == nil:
		return p.in.SourceName + " to report whether " + name + " receives messages: statistics are disabled"
	case *old.Messages > 0 && p.shovelObstacle(name, *old.Messages) != "":
		return p.shovelObstacle(name, *old.Messages)
	case *old.Messages > 0 && old.Consumers != nil && *old.Consumers == 0:
		return fmt.Sprintf("consumers of %s on %s, which holds %d messages", name, p.in.SourceName, *old.Messages)
	case old.Unacknowledged != nil && p.out.Heard[name].hoarded(hoard):
		return fmt.Sprintf("consumers of %s on %s to acknowledge %d messages that they have held since %s%s: restart them if they are stuck", name, p.in.SourceName,
			*old.Unacknowledged, p.out.Heard[name].heldSince.UTC().Format(time.RFC3339), p.in.Holders[name])
	case *old.Messages > 0:
		return fmt.Sprintf("%d messages of %s%s", *old.Messages, name, p.slowly(name))
	case old.State != "running":
		return fmt.Sprintf("queue %s on %s to be running: its state is %q", name, p.in.SourceName, old.State)
	}
	return "publishers of " + name + p.slowStatistics()
}

// shovelObstacle returns what the shovel of a queue with a backlog waits for; "" if it runs, or nothing is known.
func (p *pass) shovelObstacle(name string, backlog int64) string {
	shovel := p.in.Shovels[p.shovelOf(name)]
	switch {
	case shovel.Runs():
		return ""
	case p.in.Discloses != "":
		return "a fix: " + p.in.Discloses
	case shovel.State == broker.ShovelStarting:
		return fmt.Sprintf("the shovel to connect to %s, which holds %d messages of %s: check the log of the target's nodes for the cause",
			p.in.SourceName, backlog, name)
	case p.in.Trust.Missing != "":
		return "the shovel of " + name + ": " + p.in.Trust.Missing
	}
	return ""
}

// record writes down the ledger, and of each queue in flight since when it has been at its step and what it held.
func (p *pass) record() {
	p.out.Ledger = written(p.ledger)
	p.out.Recorded = !slices.Equal(p.was, p.ledger)
	if had := p.in.Object.Status.Messages; had != nil {
		p.out.Held = had.Held
	}
	before := map[string]v1alpha1.MovingQueue{}
	for _, q := range p.in.Object.Status.InFlight {
		before[q.Name] = q
	}
	for i, step := range p.ledger {
		was, known := before[p.name(i)]
		if !step.InFlight() {
			if step == Waits { // what was taken out of it is back, and it has another turn
				p.out.Held -= was.Held
			}
			continue
		}
		moving := v1alpha1.MovingQueue{Name: p.name(i), Since: was.Since, WaitsFor: p.waits[i], Held: was.Held, Left: was.Left}
		if !known || p.was[i] != step {
			moving.Since = metav1.NewTime(p.in.Now.Truncate(time.Second))
		}
		p.count(i, &moving)
		p.out.Held += moving.Held - was.Held
		p.out.InFlight = append(p.out.InFlight, moving)
		p.out.LookAgain = often * p.weight()
	}
	if p.out.Recorded {
		p.out.LookAgain = soon * p.weight()
	}
}
