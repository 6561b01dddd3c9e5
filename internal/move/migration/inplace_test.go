package migration

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/closure"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
	"github.com/warren-mq/warren/test/golden"
)

// vhost is one vhost of a cluster, with applications, and a Warren that may die at any moment. What applications publish where there is no queue is confirmed
// and lost.
type vhost struct {
	t          *testing.T
	chance     *rand.Rand
	now, begun time.Time
	can        broker.Capabilities
	object     *v1alpha1.QueueMigration

	queues    map[string]*stored
	exchanges map[string]broker.Exchange
	bindings  []broker.Binding
	shovels   map[string]*carrier
	limit     *int
	operators []broker.Policy
	clients   []*client
	// dying messages come to an exchange from the broker itself, whoever is connected.
	dying string

	sent    int
	got     map[int]bool
	heard   map[string]Silence
	tried   map[string]Tried
	next    time.Time
	ledger  string
	dies    func() bool
	happens func()
	faults  []string
	rounds  int
	// shortfalls that Warren reported.
	shortfalls []Shortfall
	// hinders: a queue does not run empty in this round.
	hinders func() bool
	closed  time.Duration
	log     strings.Builder
}

type stored struct {
	broker.Queue
	ready, unacked []int
	was            []int64 // what it held in the last seconds
	delivered      int64
}

type carrier struct {
	from, into string
	runs       time.Time
}

// client publishes to a queue by the default exchange, or by another one, and consumes from it.
type client struct {
	queue, exchange string
	consumes        bool
	gone            bool
	back            time.Time
	handles         []int
}

func newVhost(t *testing.T, seed uint64, version string) *vhost {
	t.Helper()
	parsed, err := broker.ParseVersion(version)
	if err != nil {
		t.Fatal(err)
	}
	can, err := broker.CapabilitiesOf(parsed)
	if err != nil {
		t.Fatal(err)
	}
	begun := time.Date(2027, 3, 1, 9, 0, 0, 0, time.UTC)
	return &vhost{
		t: t, chance: rand.New(rand.NewPCG(seed, 2)), now: begun, begun: begun, can: can, queues: map[string]*stored{}, exchanges: map[string]broker.Exchange{},
		shovels: map[string]*carrier{}, got: map[int]bool{}, heard: map[string]Silence{}, tried: map[string]Tried{}, dies: func() bool { return false }, happens: func() {},
		hinders: func() bool { return false },
		object: &v1alpha1.QueueMigration{ObjectMeta: metav1.ObjectMeta{Name: "m", UID: types.UID(fmt.Sprint("uid-", seed))}, Spec: v1alpha1.QueueMigrationSpec{
			VHost: "/", Approved: true, Strategy: v1alpha1.StrategyShovel, MaxInFlight: new(int32(10)), MaxPause: metav1.Duration{Duration: 10 * time.Second},
		}},
	}
}

// add a queue with messages and a client.
func (v *vhost) add(name string, messages int, c client) {
	v.queues[name] = &stored{Queue: broker.Queue{VHost: "/", Name: name, Type: broker.Classic, Durable: true, Arguments: map[string]any{"x-message-ttl": int64(1 << 40)}}}
	v.object.Spec.Queues = append(v.object.Spec.Queues, v1alpha1.MigratedQueue{Name: name, Type: v1alpha1.SplitToQuorum})
	c.queue = name
	v.clients = append(v.clients, &c)
	if c.exchange != "" {
		v.bindings = append(v.bindings, broker.Binding{VHost: "/", Source: c.exchange, Destination: name, RoutingKey: name})
	}
	for range messages {
		v.publish("", name)
	}
}

func (v *vhost) fault(format string, args ...any) {
	v.faults = append(v.faults, fmt.Sprintf("%6.1f s: ", v.now.Sub(v.begun).Seconds())+fmt.Sprintf(format, args...))
}

func (v *vhost) note(format string, args ...any) {
	fmt.Fprintf(&v.log, "%4.0f s  %s\n", v.now.Sub(v.begun).Seconds(), fmt.Sprintf(format, args...))
}

func (v *vhost) publish(exchange, key string) {
	n := v.sent
	v.sent++
	if exchange == "" {
		if q := v.queues[key]; q != nil {
			q.ready = append(q.ready, n)
		}
		return
	}
	for _, b := range v.bindings {
		if b.Source == exchange && b.RoutingKey == key {
			q := v.queues[b.Destination]
			q.ready = append(q.ready, n)
		}
	}
}

func (v *vhost) shut() bool { return v.limit != nil && *v.limit == 0 }

// live is a moment, in which all do what they do.
func (v *vhost) live(long time.Duration) {
	v.now = v.now.Add(long)
	v.happens()
	for _, c := range v.clients {
		if c.gone && (v.shut() || v.now.Before(c.back)) {
			continue
		}
		c.gone = false
		v.publish(c.exchange, c.queue)
		q := v.queues[c.queue]
		if !c.consumes || q == nil {
			continue
		}
		for _, n := range c.handles {
			v.got[n] = true
		}
		q.unacked = slices.DeleteFunc(q.unacked, func(n int) bool { return slices.Contains(c.handles, n) })
		most := min(v.chance.IntN(4), len(q.ready))
		c.handles, q.delivered = slices.Clone(q.ready[:most]), q.delivered+int64(most)
		q.ready, q.unacked = q.ready[most:], append(q.unacked, c.handles...)
	}
	if v.dying != "" {
		v.publish(v.dying, v.object.Spec.Queues[0].Name)
	}
	for _, name := range slices.Sorted(maps.Keys(v.shovels)) {
		v.carry(v.shovels[name])
	}
	for _, q := range v.queues {
		if q.was = append(q.was, int64(len(q.ready)+len(q.unacked))); len(q.was) > 5 {
			q.was = q.was[1:]
		}
	}
}

func (v *vhost) carry(s *carrier) {
	from, into := v.queues[s.from], v.queues[s.into]
	switch {
	case v.now.Before(s.runs):
	case v.chance.IntN(40) == 0: // its connection breaks, and it has to connect again
		s.runs = v.now.Add(2 * time.Second)
	case from == nil || into == nil:
		v.fault("a shovel from %s to %s lacks one of them", s.from, s.into)
	default:
		most := min(60, len(from.ready))
		into.ready = append(into.ready, from.ready[:most]...)
		if v.chance.IntN(20) > 0 { // else the source does not hear of it, and they come twice
			from.ready = from.ready[most:]
		}
	}
	if v.shut() && v.now.Before(s.runs) {
		s.runs = v.now.Add(2 * time.Second)
	}
}

// part cuts all clients off.
func (v *vhost) part() {
	for _, c := range v.clients {
		if c.gone {
			continue
		}
		c.gone, c.back = true, v.now.Add(time.Duration(v.chance.IntN(3000))*time.Millisecond)
		if q := v.queues[c.queue]; q != nil {
			q.ready = append(slices.Clone(c.handles), q.ready...)
			q.unacked = slices.DeleteFunc(q.unacked, func(n int) bool { return slices.Contains(c.handles, n) })
		}
		c.handles = nil
	}
}

// seen is the vhost as Warren sees it: what quorum queues hold is late.
func (v *vhost) seen() *topology.Vhost {
	out := &topology.Vhost{Name: "/", Capabilities: v.can, AlarmsKnown: true, Settled: true, Counted: true, ReadAt: v.now,
		Bindings:         v.bindings,
		OperatorPolicies: v.operators}
	for _, name := range slices.Sorted(maps.Keys(v.exchanges)) {
		out.Exchanges = append(out.Exchanges, v.exchanges[name])
	}
	for _, name := range slices.Sorted(maps.Keys(v.queues)) {
		q := v.queues[name]
		shown, ready, unacked, consumers := q.Queue, int64(len(q.ready)), int64(len(q.unacked)), int64(1)
		if q.Type == broker.Quorum && len(q.was) > 0 {
			ready, unacked = q.was[0], 0
		}
		all := ready + unacked
		shown.State, shown.Ready, shown.Unacknowledged, shown.Messages, shown.Consumers, shown.EffectiveDefinition = "running", &ready, &unacked, &all, &consumers, map[string]any{}
		shown.MessageBytes, shown.Delivered = &all, new(q.delivered)
		out.Queues = append(out.Queues, shown)
	}
	return out
}

// pass of Warren, which may die before each thing that it does.
func (v *vhost) pass() {
	dead := func() bool {
		if !v.dies() {
			return false
		}
		v.heard, v.tried, v.next = map[string]Silence{}, map[string]Tried{}, v.now.Add(time.Duration(v.chance.IntN(40))*time.Second)
		return true
	}
	in := Input{Object: v.object, Source: v.seen(), SourceName: "it", Heard: v.heard, Tried: v.tried, Now: v.now, Shovels: map[string]Shovel{}}
	in.Target, in.FreeDisk = in.Source, new(int64(1<<40))
	for name, s := range v.shovels {
		state := broker.ShovelRunning
		if v.now.Before(s.runs) {
			state = broker.ShovelStarting
		}
		in.Shovels[name] = Shovel{Declared: true, State: state}
	}
	d, err := Next(in)
	if err != nil {
		v.t.Fatal(err)
	}
	v.shortfalls = append(v.shortfalls, d.Shortfalls...)
	for _, a := range append(d.Prepare, d.Remove...) {
		if dead() {
			return
		}
		v.do(a)
	}
	for _, o := range d.Shovels {
		if dead() {
			return
		}
		v.note("%s from %s: %s", o.Verb, o.Queue, o.Why)
		if delete(v.shovels, o.Name); o.Verb == PutShovel {
			v.shovels[o.Name] = &carrier{o.Queue, o.Into, v.now.Add(time.Second)}
		}
	}
	if d.Replace != nil && !v.replace(d.Replace, dead) || dead() {
		return
	}
	if d.Ledger != v.ledger {
		v.ledger = d.Ledger
		v.note("%s", d.Ledger)
	}
	v.object.Status.Ledger, v.object.Status.InFlight, v.heard = d.Ledger, d.InFlight, d.Heard
	v.object.Status.Messages = &v1alpha1.MovedMessages{Held: d.Held}
	if d.Held < 0 {
		v.fault("%d messages are said to have been kept", d.Held)
	}
	v.next = v.now.Add(max(d.LookAgain, time.Second))
	dead()
}

func (v *vhost) do(a broker.Action) {
	name := a.Queue.Name
	switch a.Verb {
	case broker.PutOperatorPolicy:
		v.note("PutOperatorPolicy %s", a.Policy.Pattern)
		v.operators = putPolicy(v.operators, a.Policy)
	case broker.DeclareQueue:
		v.note("DeclareQueue %s, %s", name, a.Queue.Type)
		if v.queues[name] == nil {
			v.queues[name] = &stored{Queue: a.Queue}
		}
	case broker.DeleteQueue:
		if q := v.queues[name]; q != nil && len(q.ready)+len(q.unacked) == 0 {
			v.note("DeleteQueue %s", name)
			v.drop(name)
		}
	case broker.Bind:
		if v.queues[a.Binding.Destination] == nil {
			v.fault("%s is bound, which is not there", a.Binding.Destination)
		}
		if !slices.ContainsFunc(v.bindings, func(b broker.Binding) bool { return sameBinding(a.Binding, b) }) {
			v.bindings = append(slices.Clone(v.bindings), a.Binding)
		}
	case broker.Unbind:
		v.bindings = slices.DeleteFunc(slices.Clone(v.bindings), func(b broker.Binding) bool { return sameBinding(a.Binding, b) })
	}
}

func (v *vhost) drop(name string) {
	delete(v.queues, name)
	v.bindings = slices.DeleteFunc(slices.Clone(v.bindings), func(b broker.Binding) bool { return b.Destination == name })
}

// replace queues as the controller does. It is false when Warren dies.
func (v *vhost) replace(r *Replacement, dead func() bool) bool {
	stage, began, hindered, why := Claim, v.now, v.hinders(), ""
	if len(r.Queues) == 0 {
		stage = Restore
	}
	for stage != Over {
		v.live(50 * time.Millisecond)
		if dead() {
			return false
		}
		well, alive := v.stage(stage, r, dead)
		if !alive {
			return false
		}
		if stage == Empty && (hindered || !well) {
			well, why = false, "it was not drained in time"
		}
		stage = stage.Next(well, v.now.Sub(began) > r.Within)
	}
	v.note("after %s the vhost is open", v.now.Sub(began))
	v.closed = max(v.closed, v.now.Sub(began))
	v.rounds++
	v.tried[RoundOf(v.object)] = Tried{At: v.now, Why: why}
	return true
}

func (v *vhost) stage(s Stage, r *Replacement, dead func() bool) (well, alive bool) {
	gate := closure.Exclusive(r.Owner, v.limit).Marker("/")
	var actions []broker.Action
	switch s {
	case Claim:
		v.exchanges[gate.Name] = gate
	case Shut:
		v.limit = new(int)
	case Disconnect, Still:
		v.part()
		if s == Still {
			for _, o := range r.Shovels {
				delete(v.shovels, o.Name)
			}
		}
	case Empty:
		for name := range r.Queues {
			if q := v.queues[name]; len(q.ready)+len(q.unacked) > 0 {
				return false, true
			}
		}
	case Divert:
		actions = Diversions(r.Queues, v.bindings)
	case Remove:
		for _, name := range slices.Sorted(maps.Keys(r.Queues)) {
			if dead() {
				return false, false
			}
			if q := v.queues[name]; len(q.ready)+len(q.unacked) == 0 {
				v.drop(name)
			}
			v.live(10 * time.Millisecond)
		}
	case Restore:
		var err error
		if actions, err = Restoration(v.seen().Queues, v.bindings, v.can, broker.Quorum); err != nil {
			v.t.Fatal(err)
		}
	case Open:
		v.limit = closure.Of([]broker.Exchange{v.exchanges[gate.Name]})[0].Limit
		delete(v.exchanges, gate.Name)
	}
	for _, a := range actions {
		if dead() {
			return false, false
		}
		v.do(a)
		v.live(10 * time.Millisecond)
	}
	return true, true
}

// run until the ledger is as wanted and all is quiet, or too much time has passed.
func (v *vhost) run(ends string, limit time.Duration) {
	v.t.Helper()
	for quiet := 0; quiet < 30; {
		if v.now.Sub(v.begun) > limit {
			v.fault("it does not end: ledger %s, waits for %v", v.object.Status.Ledger, v.object.Status.InFlight)
			break
		}
		if v.live(time.Second); !v.now.Before(v.next) {
			v.pass()
		}
		if quiet++; strings.Trim(v.object.Status.Ledger, ends) != "" || v.object.Status.Ledger == "" {
			quiet = 0
		}
	}
	left := map[int]bool{}
	for _, q := range v.queues {
		for _, n := range append(q.ready, q.unacked...) {
			left[n] = true
		}
		if strings.HasPrefix(q.Name, "warren-") {
			v.fault("queue %s is left", q.Name)
		}
	}
	for n := range v.sent {
		if !v.got[n] && !left[n] {
			v.fault("message %d is lost", n)
		}
	}
	if len(v.shortfalls) > 0 {
		v.fault("shortfalls are reported: %+v", v.shortfalls)
	}
	if len(v.shovels) > 0 || len(v.exchanges) > 0 || v.shut() {
		v.fault("%d shovels and %d exchanges are left, the limit is %v", len(v.shovels), len(v.exchanges), v.limit)
	}
	if len(v.faults) > 0 {
		v.t.Fatalf("%s\n%s", strings.Join(v.faults[:min(10, len(v.faults))], "\n"), v.log.String())
	}
}

// becameQuorum: all queues are what they were but for their type, with their bindings.
func (v *vhost) becameQuorum(bindings []broker.Binding) {
	v.t.Helper()
	for _, q := range v.object.Spec.Queues {
		is := v.queues[q.Name]
		if is == nil || is.Type != broker.Quorum || is.Arguments["x-message-ttl"] != int64(1<<40) {
			v.t.Errorf("queue %s is %+v", q.Name, is)
		}
	}
	key := func(b broker.Binding) string { return b.Source + " " + b.Destination + " " + b.RoutingKey }
	has, had := map[string]bool{}, map[string]bool{}
	for _, b := range v.bindings {
		has[key(b)] = true
	}
	for _, b := range bindings {
		had[key(b)] = true
	}
	if !maps.Equal(has, had) {
		v.t.Errorf("bindings are %v, and were %v", has, had)
	}
}

func threeQueues(t *testing.T, seed uint64, version string) *vhost {
	t.Helper()
	v := newVhost(t, seed, version)
	v.dying = "dlx"
	v.add("jobs", 2000, client{consumes: true})
	v.add("mail", 0, client{exchange: "post", consumes: true})
	v.add("idle", 40, client{})
	v.bindings = append(v.bindings, broker.Binding{VHost: "/", Source: "dlx", Destination: "jobs", RoutingKey: "jobs"})
	return v
}

func TestQueuesBecomeQuorumQueuesInPlace(t *testing.T) {
	for _, version := range []string{"3.10.8", "4.3.6"} {
		t.Run(version, func(t *testing.T) {
			v := threeQueues(t, 1, version)
			v.limit = new(1000)
			before := slices.Clone(v.bindings)
			v.run("M", time.Hour)
			v.becameQuorum(before)
			if v.limit == nil || *v.limit != 1000 || v.rounds > 2 {
				t.Errorf("the limit of connections is %v after %d rounds\n%s", v.limit, v.rounds, v.log.String())
			}
			golden.Equal(t, "testdata/in-place-"+version+".log", []byte(v.log.String()))
		})
	}
}

// Warren dies forty times in each of many plays, wherever it is, also while nobody can connect.
func TestNothingIsLostWhenWarrenDiesWhileQueuesAreReplaced(t *testing.T) {
	inside := 0
	for seed := range uint64(200) {
		v := threeQueues(t, seed, []string{"3.10.8", "4.3.6"}[seed%2])
		before, deaths := slices.Clone(v.bindings), 0
		v.dies = func() bool {
			if deaths >= 40 || v.chance.IntN(12) > 0 {
				return false
			}
			deaths++
			if v.shut() {
				inside++
			}
			return true
		}
		v.run("M", 6*time.Hour)
		v.becameQuorum(before)
	}
	if inside < 200 {
		t.Errorf("Warren died %d times while the vhost was closed", inside)
	}
}

// Two of three rounds fail. Meanwhile nobody has to do without the messages that were taken out of queues.
func TestMessagesComeBackWhereQueuesCannotBeReplacedYet(t *testing.T) {
	for seed := range uint64(15) {
		v := threeQueues(t, seed, "4.3.6")
		v.dying = "" // with it, more comes to jobs than its consumer takes
		before, longest, since := slices.Clone(v.bindings), time.Duration(0), map[string]time.Time{}
		v.hinders = func() bool { return v.chance.IntN(3) > 0 }
		v.happens = func() {
			for _, q := range v.object.Spec.Queues {
				kept := v.queues[transitOf(string(v.object.UID), q.Name)]
				if kept == nil || len(kept.ready) == 0 {
					since[q.Name] = v.now
				}
				longest = max(longest, v.now.Sub(since[q.Name]))
			}
		}
		v.run("M", 3*time.Hour)
		v.becameQuorum(before)
		if longest > 10*time.Minute { // they wait for others, for a round, and for the way back
			t.Errorf("seed %d: messages were kept for %s\n%s", seed, longest, v.log.String())
		}
		if seed == 1 {
			golden.Equal(t, "testdata/in-place-put-off.log", []byte(v.log.String()))
		}
	}
}

// Until it is replaced a queue can stay what it is: all that was taken out of it comes back.
func TestReplacementIsCancelled(t *testing.T) {
	for seed := range uint64(60) {
		v := threeQueues(t, seed, "3.10.8")
		at := v.begun.Add(time.Duration(seed) * time.Second)
		v.happens = func() { v.object.Spec.Cancel = !v.now.Before(at) }
		v.run("M.", time.Hour)
		for i, step := range v.object.Status.Ledger {
			name := v.object.Spec.Queues[i].Name
			if is := v.queues[name].Type; (is == broker.Quorum) != (Step(step) == Moved) {
				t.Errorf("seed %d: queue %s is a %s queue at %c", seed, name, is, step)
			}
		}
		if seed == 10 {
			golden.Equal(t, "testdata/in-place-cancelled.log", []byte(v.log.String()))
		}
	}
}

// one pass over one queue at a step, of a vhost that somebody has changed.
func (v *vhost) once(step Step, edit func(*Input)) (Decision, string) {
	v.t.Helper()
	v.object.Status.Ledger = string(step)
	in := Input{Object: v.object, Source: v.seen(), SourceName: "it", Now: v.now, Shovels: map[string]Shovel{}}
	in.Target, in.FreeDisk = in.Source, new(int64(1<<40))
	edit(&in)
	d, err := Next(in)
	if err != nil {
		v.t.Fatal(err)
	}
	for _, b := range d.Blocked {
		return d, b.Why
	}
	for _, q := range d.InFlight {
		return d, q.WaitsFor
	}
	return d, d.Idle
}

func TestWhatIsInTheWayOfAQuorumQueueInPlace(t *testing.T) {
	jobs := func(edit func(*broker.Queue)) func(*Input) {
		return func(in *Input) { edit(&in.Source.Queues[0]) }
	}
	forAll := func(definition map[string]any) func(*Input) {
		return func(in *Input) {
			in.Source.Policies = []broker.Policy{{Name: "all", Pattern: ".*", Definition: definition}}
			for i := range in.Source.Queues {
				in.Source.Queues[i].EffectiveDefinition = definition
			}
		}
	}
	other := func(edit func(*broker.Queue)) func(*Input) {
		return func(in *Input) {
			five := int64(5)
			q := broker.Queue{VHost: "/", Name: "retry", Type: broker.Classic, Messages: &five, Arguments: map[string]any{"x-dead-letter-exchange": ""}}
			edit(&q)
			in.Source.Queues = append(in.Source.Queues, q)
		}
	}
	for _, c := range []struct {
		name string
		step Step
		edit func(*Input)
		says string // "" for nothing
	}{
		{"nothing", Waits, func(*Input) {}, ""},
		{"approval on 3.10", Waits, func(in *Input) { in.Object.Spec.Approved = false }, "spec.approved to be true"},
		{"no queue", Waits, func(in *Input) { in.Source.Queues = nil }, "does not exist"},
		{"stream", Waits, jobs(func(q *broker.Queue) { q.Type = broker.Stream }), "is a stream"},
		{"exclusive", Waits, jobs(func(q *broker.Queue) { q.Exclusive = true }), "exclusive to one connection"},
		{"auto-delete", Waits, jobs(func(q *broker.Queue) { q.AutoDelete = true }), "auto-delete queue"},
		{"priorities", Waits, jobs(func(q *broker.Queue) { q.Arguments = map[string]any{"x-max-priority": int64(5)} }), "x-max-priority"},
		{"federation", Waits, jobs(func(q *broker.Queue) { q.EffectiveDefinition = map[string]any{"federation-upstream-set": "all"} }), "federation delivers messages"},
		{"a shovel into it", Waits, func(in *Input) {
			in.Others = []broker.Shovel{{VHost: "/", Name: "copy", Destination: broker.ShovelEnd{Queue: "jobs"}}}
		}, "shovel copy"},
		{"a shovel into who knows what", Waits, func(in *Input) {
			in.Others = []broker.Shovel{{VHost: "/", Name: "copy", Source: broker.ShovelEnd{Queue: "x"}}}
		}, "shovel copy"},
		{"a static shovel within the node", Waits, func(in *Input) {
			in.Others = []broker.Shovel{{Name: "copy", Static: true, PublishesWithin: true, DestinationVHosts: []string{in.Object.Spec.VHost}}}
		}, "static shovel copy"},
		{"a static shovel into another vhost", Waits, func(in *Input) {
			in.Others = []broker.Shovel{{Name: "copy", Static: true, PublishesWithin: true, DestinationVHosts: []string{"other"}}}
		}, ""},
		{"a static shovel over the network", Waits, func(in *Input) {
			in.Others = []broker.Shovel{{Name: "copy", Static: true, DestinationVHosts: []string{in.Object.Spec.VHost}}}
		}, ""},
		{"a shovel into an exchange", Waits, func(in *Input) {
			in.Others = []broker.Shovel{{VHost: "/", Name: "copy", Destination: broker.ShovelEnd{Exchange: "events"}}}
		}, ""},
		{"another migration", Waits, func(in *Input) { in.Taken = map[string]string{"jobs": "another has it"} }, "another has it"},
		{"an alarm", Waits, func(in *Input) { in.Source.Alarms = []string{"disk alarm on a"} }, "disk alarm"},

		{"its turn", HandsOver, func(*Input) {}, "the shovel of jobs to start"},
		{"much in it", HandsOver, jobs(func(q *broker.Queue) { q.Ready = new(int64(301)) }), "301 messages"},
		{"unknown", HandsOver, jobs(func(q *broker.Queue) { q.Ready = nil }), "to report the message count of jobs"},
		{"dead letters that keep their key", HandsOver, other(func(*broker.Queue) {}), "retry to be empty"},
		{"dead letters for it", HandsOver, other(func(q *broker.Queue) { q.Arguments["x-dead-letter-routing-key"] = "jobs" }), "retry to be empty"},
		{"dead letters for another", HandsOver, other(func(q *broker.Queue) { q.Arguments["x-dead-letter-routing-key"] = "mail" }), "the shovel of jobs to start"},
		{"dead letters by an exchange", HandsOver, other(func(q *broker.Queue) { q.Arguments["x-dead-letter-exchange"] = "dlx" }), "the shovel of jobs to start"},
		{"no dead letters", HandsOver, other(func(q *broker.Queue) { q.Messages = new(int64) }), "the shovel of jobs to start"},
		{"users from elsewhere, and no statistics", HandsOver, func(in *Input) { in.Strangers, in.Source.Queues[0].Consumers = true, nil }, "to report its connections"},
		{"a node is down", HandsOver, func(in *Input) { in.Source.Settled = false }, "all nodes to have been running"},
		{"another has closed the vhost", HandsOver, func(in *Input) {
			in.Source.Exchanges = []broker.Exchange{closure.Exclusive("another", nil).Marker("/")}
		}, "another QueueMigration"},
		{"the last round was just now", HandsOver, func(in *Input) { in.Tried = map[string]Tried{RoundOf(in.Object): {At: in.Now.Add(-time.Minute)}} }, "2-minute backoff"},
		{"outside of the window", HandsOver, func(in *Input) {
			in.Object.Spec.Window = &v1alpha1.MaintenanceWindow{Cron: "0 1 * * *", Duration: metav1.Duration{Duration: time.Hour}}
		}, "next window"},
		{"a policy for all queues", HandsOver, forAll(map[string]any{"max-length": int64(1000), "message-ttl": int64(1 << 50)}),
			"the shovel of jobs to start"},
		{"a policy that quorum queues skip", HandsOver, forAll(map[string]any{"ha-mode": "all", "max-length": int64(1000)}),
			"keeps the settings"},
		{"a global prefetch limit", Waits, func(in *Input) {
			in.Clients.GlobalQoS = map[string]broker.Consumer{"jobs": {User: "shop", Connection: "10.0.0.7:52144"}}
		}, "connection 10.0.0.7:52144 of user shop"},
		{"channels are unknown", Waits, func(in *Input) { in.Clients.Unknown = "statistics are disabled" }, "cannot check its consumers"},
		{"too little disk", Waits, func(in *Input) {
			in.FreeDisk, in.Source.Queues[0].Messages, in.Source.Queues[0].MessageBytes = new(int64(1<<30)), new(int64(1)),
				new(int64(1<<30))
		}, "needs 2049 MiB of disk space on each node, and one node has only 1024 MiB"},
		{"the disk is unknown", Waits, func(in *Input) {
			in.FreeDisk, in.Source.Queues[0].Messages = nil, new(int64(1))
		}, "free disk space"},
		{"a policy that drops there alone", HandsOver, func(in *Input) { in.Source.Queues[1].EffectiveDefinition = map[string]any{"max-length": int64(10)} }, "max-length would drop"},
		{"a policy by which it expires", HandsOver, func(in *Input) { in.Source.Queues[1].EffectiveDefinition = map[string]any{"expires": int64(1000)} }, "expires would drop"},
	} {
		t.Run(c.name, func(t *testing.T) {
			v := newVhost(t, 1, "3.10.8")
			v.add("jobs", 0, client{})
			if c.step != Waits {
				kept, err := transit(transitOf(string(v.object.UID), "jobs"), &v.queues["jobs"].Queue, v.can)
				if err != nil {
					t.Fatal(err)
				}
				v.queues[kept.Name] = &stored{Queue: kept}
			}
			d, says := v.once(c.step, c.edit)
			if c.says == "" && (says != "" || d.Ledger != string(Prepares)) || !strings.Contains(says, c.says) || d.Replace != nil {
				t.Errorf("it says %q, and decides %+v", says, d)
			}
		})
	}
}

// The blocker names the line that saves applications a change, where the version has it.
func TestAClusterThatRejectsDeclarationsBlocksAConversion(t *testing.T) {
	for version, offers := range map[string]bool{"3.10.8": false, "3.11.15": false, "3.11.16": true, "4.3.6": true} {
		v := newVhost(t, 1, version)
		v.add("jobs", 0, client{})
		d, says := v.once(Waits, func(in *Input) {
			if ChecksRedeclaration(*in) {
				in.Clients.Redeclaration = &broker.Redeclaration{}
			}
		})
		if d.Ledger != string(Waits) || !strings.Contains(says, "spec.clientsDeclareQuorum") ||
			strings.Contains(says, `relaxed_checks_on_redeclaration, value: "true"} to spec.config`) != offers {
			t.Errorf("%s: ledger %s: %s", version, d.Ledger, says)
		}
	}
}

func TestTheTestOfDeclarationsStopsOnlyQueuesThatHaveNotBegun(t *testing.T) {
	for name, clients := range map[string]Clients{
		"strict checks":   {Redeclaration: &broker.Redeclaration{}},
		"no default type": {Redeclaration: &broker.Redeclaration{Classic: true}},
		"a failed test":   {ProbeFailure: "timeout"},
	} {
		for _, step := range []Step{Waits, Prepares} {
			v := newVhost(t, 1, "3.13.7")
			v.add("jobs", 0, client{})
			if d, says := v.once(step, func(in *Input) { in.Clients = clients }); d.Ledger != string(step) {
				t.Errorf("%s: a queue at %c goes to %s: %s", name, step, d.Ledger, says)
			}
		}
	}
}

func TestAConversionIsCheckedUntilItHasClosedTheVHost(t *testing.T) {
	v := newVhost(t, 1, "3.13.7")
	v.add("first", 0, client{})
	v.add("second", 0, client{})
	in := Input{Object: v.object, Source: v.seen()}

	for _, ledger := range []string{"..", "M.", "F."} {
		if v.object.Status.Ledger = ledger; !ChecksRedeclaration(in) {
			t.Errorf("%s is not checked", ledger)
		}
	}
	if v.object.Spec.ClientsDeclareQuorum = true; ChecksRedeclaration(in) {
		t.Error("clientsDeclareQuorum has no effect")
	}

	v.object.Spec.ClientsDeclareQuorum = false
	if v.object.Status.LongestPause = (&metav1.Duration{Duration: time.Second}); ChecksRedeclaration(in) {
		t.Error("a conversion that is under way is checked")
	}
}

// A deletion waits for the broker, however long that does not answer, as long as only the migration can bring messages back.
func TestWhatOnlyTheMigrationCanBringBack(t *testing.T) {
	elsewhere := v1alpha1.SplitSource{ClusterRef: &v1alpha1.PolicyClusterReference{Name: "target"}}
	for _, c := range []struct {
		ledger string
		target v1alpha1.SplitSource
		keeps  bool
	}{
		{ledger: ""}, {ledger: ".P"}, {ledger: "MC"}, {ledger: ".H", keeps: true}, {ledger: "FM", keeps: true}, {ledger: "HF", target: elsewhere},
	} {
		m := &v1alpha1.QueueMigration{Spec: v1alpha1.QueueMigrationSpec{Target: c.target}, Status: v1alpha1.QueueMigrationStatus{Ledger: c.ledger}}
		if got := Keeps(m); got != c.keeps {
			t.Errorf("%q to %+v: %v", c.ledger, c.target, got)
		}
	}
}
