package migration

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/routes"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// world is two clusters, the applications between them, and a Warren that may die at any moment. It goes on second by second.
type world struct {
	t      *testing.T
	chance *rand.Rand
	now    time.Time
	begun  time.Time

	source, target *side
	shovels        map[string]*shovel
	apps           []*app
	object         *v1alpha1.QueueMigration

	heard map[string]Silence
	tried map[string]Tried
	next  time.Time
	last  Decision
	dies  func() bool
	// backup is the WorkloadBackup that takes snapshots.
	backup string
	// happens is what somebody does on the source meanwhile.
	happens func()
	// out: the users of plain applications are kept out of the source, since then.
	out      bool
	outSince time.Time
	// hurts applications, which may die or be cut off.
	hurts func(*app)
	// shown are the statistics of the last seconds: brokers show them late.
	shown []snapshot
	// late: what the source says of messages is as old as its statistics, as with quorum queues.
	late bool
	// told is the routes file, and about what it was made from.
	told  routes.File
	about string
	// published is its text, and helpers are the names that the last reconcile found.
	published string
	helpers   Helpers

	log    strings.Builder
	ledger string
	faults []string
	// fetched by shovels, in each second from the beginning.
	fetched map[int]int
}

type side struct {
	queues    map[string]*queue
	exchanges map[string]bool
	bindings  []broker.Binding
	alarms    []string
	operators []broker.Policy
}

// message of an application, by its number.
type message struct {
	from *app
	n    int
}

// queue holds messages.
type queue struct {
	kind      broker.QueueType
	ready     []message
	unacked   []message // of the shovel
	published int64
	acked     int64
	consumers int64 // in a snapshot
	hollow    bool  // has no leader
}

// snapshot of all queues, by side and name.
type snapshot struct {
	at     time.Time
	queues map[string]queue
}

type shovel struct {
	queue string
	most  int       // messages that are left to fetch; -1 for all
	from  time.Time // when it has started
	ended bool
}

// app publishes to a queue, or to an exchange, and consumes from it, where the routes say, some time after they say so.
type app struct {
	queue, exchange string
	lag             time.Duration
	consumes        bool
	deaf            time.Time // until then it knows nothing of routes
	plain           bool      // its publisher never does, and gets another address some time after it was kept out for good
	every           int
	told            [][3]string // by second: the phase for its consumer, that for its publisher, and the marker
	sent, got       map[int]bool
	reads           map[*side]bool
	last            int // of got
	disorder        int // messages that came after later ones

	publisher
}

// publisher is the part of the client library in the phase Handover.
type publisher struct {
	next      int       // message
	kept      []int     // messages that wait
	announced string    // the marker that it is bound to
	holds     time.Time // until then
	gone      string    // the marker whose end it has seen
}

// elsewhere is a cluster that queues go to.
var elsewhere = v1alpha1.SplitSource{ClusterRef: &v1alpha1.PolicyClusterReference{Name: "new"}}

func newWorld(t *testing.T, seed uint64, strategy v1alpha1.MigrationStrategy) *world {
	t.Helper()
	begun := time.Date(2027, 3, 1, 9, 0, 0, 0, time.UTC)
	return &world{
		t: t, chance: rand.New(rand.NewPCG(seed, 1)), now: begun, begun: begun, shovels: map[string]*shovel{},
		source: &side{queues: map[string]*queue{}, exchanges: map[string]bool{}}, target: &side{queues: map[string]*queue{}, exchanges: map[string]bool{}},
		fetched: map[int]int{}, heard: map[string]Silence{}, tried: map[string]Tried{}, dies: func() bool { return false },
		object: &v1alpha1.QueueMigration{
			ObjectMeta: metav1.ObjectMeta{Name: "m", UID: types.UID(fmt.Sprint("uid-", seed))},
			Spec: v1alpha1.QueueMigrationSpec{
				Target: elsewhere, VHost: "/", WorkloadClass: "worker", Strategy: strategy, MaxInFlight: new(int32(3)), Quiet: metav1.Duration{Duration: time.Minute},
				MaxPause: metav1.Duration{Duration: 10 * time.Second},
			},
		},
	}
}

// add a queue with messages and an application.
func (w *world) add(name string, messages int, a app) *app {
	q, joined := w.addQueue(name, a.exchange), w.join(name, a)
	for range messages {
		w.publish(joined, q)
	}
	return joined
}

// addQueue that nobody uses, behind an exchange; "" for none.
func (w *world) addQueue(name, exchange string) *queue {
	q := &queue{kind: broker.Classic}
	w.source.queues[name] = q
	w.object.Spec.Queues = append(w.object.Spec.Queues, v1alpha1.MigratedQueue{Name: name, Type: v1alpha1.SplitToQuorum})
	if exchange != "" {
		w.source.exchanges[exchange] = true
		w.source.bindings = append(w.source.bindings, broker.Binding{VHost: "/", Source: exchange, Destination: name, RoutingKey: name})
	}
	return q
}

// join an application to a queue that is there.
func (w *world) join(name string, a app) *app {
	a.queue, a.sent, a.got, a.reads, a.last = name, map[int]bool{}, map[int]bool{}, map[*side]bool{}, -1
	w.apps = append(w.apps, &a)
	return w.apps[len(w.apps)-1]
}

// publish the next message of an application, which is confirmed.
func (w *world) publish(a *app, to *queue) {
	w.send(a, to, a.next)
	a.next++
}

func (w *world) send(a *app, to *queue, n int) {
	a.sent[n] = true
	to.ready = append(to.ready, message{a, n})
	to.published++
}

func (w *world) fault(format string, args ...any) {
	w.faults = append(w.faults, fmt.Sprintf("%4.0f s: ", w.now.Sub(w.begun).Seconds())+fmt.Sprintf(format, args...))
}

// run until all queues have moved and some minutes more, or too much time has passed.
func (w *world) run(limit time.Duration) {
	w.t.Helper()
	settled := 0
	for settled < 300 {
		if w.now.Sub(w.begun) > limit {
			w.fault("it does not end: ledger %s, waits for %v", w.object.Status.Ledger, w.object.Status.InFlight)
			return
		}
		if w.happens != nil {
			w.happens()
		}
		w.routes()
		w.live()
		if !w.now.Before(w.next) {
			w.pass()
		}
		w.now = w.now.Add(time.Second)
		if strings.Trim(w.object.Status.Ledger, w.ends()) == "" && w.object.Status.Ledger != "" {
			settled++
		} else {
			settled = 0
		}
	}
	w.account()
}

// ends are the steps at which queues stay.
func (w *world) ends() string {
	if w.object.Spec.Cancel {
		return string([]byte{byte(Waits), byte(Moved)})
	}
	return string(Moved)
}

// live lets applications and shovels do what they do in a second, or less, and the brokers tell of it.
func (w *world) live() {
	for _, a := range w.apps {
		w.play(a)
	}
	w.fetch()
	if last := len(w.shown) - 1; last >= 0 && w.shown[last].at.Equal(w.now.Truncate(time.Second)) {
		return
	}
	if w.shown = append(w.shown, w.snapshot()); len(w.shown) > 5 {
		w.shown = w.shown[1:]
	}
}

// account for every message once all is over.
func (w *world) account() {
	w.t.Helper()
	for _, a := range w.apps {
		left, has, had := map[int]bool{}, w.target, w.source
		if place := slices.IndexFunc(w.object.Spec.Queues, func(q v1alpha1.MigratedQueue) bool { return q.Name == a.queue }); w.object.Status.Ledger[place] == byte(Waits) {
			has, had = had, has // it stays, or has come back
		}
		if q := has.queues[a.queue]; q != nil {
			for _, m := range q.ready {
				if m.from == a {
					left[m.n] = true
				}
			}
		}
		for n := range a.sent {
			if !a.got[n] && !left[n] {
				w.fault("queue %s: message %d is lost", a.queue, n)
			}
		}
		if other := had.queues[a.queue]; other != nil && len(other.ready)+len(other.unacked) > 0 {
			w.fault("queue %s: %d messages are left on the other side", a.queue, len(other.ready)+len(other.unacked))
		}
	}
	if len(w.shovels) > 0 {
		w.fault("%d shovels are left", len(w.shovels))
	}
	for name := range w.source.exchanges {
		if strings.HasPrefix(name, "warren-") && !w.object.Spec.Cancel { // those of queues that stay go with the object
			w.fault("marker %s is left", name)
		}
	}
}

// routes as applications are told now.
func (w *world) routes() {
	lost := w.object.Status.Ledger == "" && w.published != "" // the ConfigMap stays as it is until the next reconcile
	if about := fmt.Sprint(w.object.Status.Ledger, len(w.source.queues)); w.about != about && !lost {
		old := &topology.Vhost{Bindings: w.source.bindings}
		for name := range w.source.queues {
			old.Queues = append(old.Queues, broker.Queue{Name: name})
		}
		text, err := w.helpers.Routes(w.object, routes.Where{Name: "old", Hosts: []string{"old:5672"}, VHost: "/"},
			routes.Where{Name: "new", Hosts: []string{"new:5672"}, VHost: "/"},
			Ways(Input{Object: w.object, Source: old, Target: &topology.Vhost{Bindings: w.target.bindings}}))
		w.about, w.told, w.published = about, routes.File{}, text
		if err != nil || json.Unmarshal([]byte(text), &w.told) != nil {
			w.t.Fatal(err, text)
		}
	}
	for _, a := range w.apps {
		to := w.told.Queues[a.queue]
		if a.exchange != "" {
			to = w.told.Exchanges[a.exchange]
		}
		a.told = append(a.told, [3]string{w.told.Queues[a.queue].Phase, to.Phase, to.Marker})
	}
}

// play what an application does in one second.
func (w *world) play(a *app) {
	told := [3]string{"Before", "Before"}
	if at := len(a.told) - 1 - int(a.lag/time.Second); at >= 0 && !w.now.Before(a.deaf) {
		told = a.told[at]
	}
	if w.hurts != nil {
		w.hurts(a)
	}
	if a.every > 0 && w.now.Unix()%int64(a.every) == 0 {
		a.kept = append(a.kept, a.next)
		a.next++
	}
	if to := w.course(a, told[1], told[2]); to != nil {
		for _, n := range a.kept {
			w.send(a, to, n)
		}
		a.kept = nil
	}
	if a.consumes {
		w.consume(a, w.source, told[0] != "Settled" && told[0] != "Handover")
		w.consume(a, w.target, told[0] != "Before")
	}
}

// course is the queue that an application publishes to; nil while it holds.
func (w *world) course(a *app, phase, marker string) *queue {
	old, now := w.source.queues[a.queue], w.target.queues[a.queue]
	a.announced = ""
	if a.plain {
		return w.address(a, old, now)
	}
	if old == nil && (phase == "Before" || phase == "Watching" || phase == "Handover" && a.gone != marker && w.source.exchanges[marker]) {
		w.fault("queue %s: published to the source, where it is deleted", a.queue)
		return nil
	}
	switch {
	case phase == "Before" || phase == "Watching":
		return old
	case phase == "Handover" && a.gone != marker && w.source.exchanges[marker]:
		if w.now.Before(a.holds) {
			return nil
		}
		a.announced = marker
		return old
	case phase == "Handover":
		a.gone = marker
	}
	if now == nil {
		w.fault("queue %s: published to the target, which has no such queue", a.queue)
		return nil
	}
	if now.hollow {
		w.fault("queue %s: published to the target, where it has no leader", a.queue)
	}
	if a.exchange != "" && !slices.ContainsFunc(w.target.bindings, func(b broker.Binding) bool { return b.Source == a.exchange && b.Destination == a.queue }) {
		w.fault("queue %s: published to exchange %s of the target, which is not bound", a.queue, a.exchange)
	}
	return now
}

// address of an application that knows no routes: its people give it another when they hear that it can connect to the source no more.
func (w *world) address(a *app, old, now *queue) *queue {
	switch {
	case a.gone != "":
		return now
	case !w.out:
		return old
	case w.now.Sub(w.outSince) > a.lag && strings.ContainsAny(w.object.Status.Ledger, "FCM"):
		a.gone = "the source"
	}
	return nil
}

// keepOut plain applications of the source, or not.
func (w *world) keepOut(out bool) {
	if out && !w.out {
		w.outSince = w.now
	}
	w.out = out
}

// consume what a consumer takes in one second, if it is there.
func (w *world) consume(a *app, from *side, there bool) {
	q := from.queues[a.queue]
	if a.reads[from] = there && q != nil; !a.reads[from] {
		return
	}
	for _, s := range w.shovels {
		if s.queue == a.queue && from == w.source && w.object.Spec.Ordering == v1alpha1.OrderingStrict && !w.now.Before(s.from) {
			w.fault("queue %s is read by a consumer and by the target", a.queue)
		}
	}
	most := min(5, len(q.ready))
	for _, m := range q.ready[:most] {
		if !m.from.got[m.n] && m.n < m.from.last {
			m.from.disorder++
		}
		m.from.got[m.n], m.from.last = true, max(m.from.last, m.n)
	}
	q.ready, q.acked = q.ready[most:], q.acked+int64(most)
}

// fetch is what the shovels do in one second.
func (w *world) fetch() {
	for _, name := range slices.Sorted(maps.Keys(w.shovels)) {
		s := w.shovels[name]
		from, to := w.source.queues[s.queue], w.target.queues[s.queue]
		if s.ended || w.now.Before(s.from) {
			continue
		}
		if from == nil || to == nil {
			w.fault("shovel of %s has no queue", s.queue)
			continue
		}
		if s.most >= 0 {
			if s.most -= len(from.unacked); s.most <= 0 {
				to.ready, from.unacked = append(to.ready, from.unacked...), nil
				delete(w.shovels, name)
				continue
			}
		}
		if to.ready = append(to.ready, from.unacked...); w.chance.IntN(60) == 0 { // confirmed, but the source never hears of it
			from.ready, from.unacked = append(slices.Clone(from.unacked), from.ready...), nil
			if w.chance.IntN(3) == 0 {
				s.ended = true
			}
			continue
		}
		most := min(40, len(from.ready))
		if s.most >= 0 {
			most = min(most, s.most)
		}
		from.acked += int64(len(from.unacked))
		from.unacked, from.ready = slices.Clone(from.ready[:most]), from.ready[most:]
		w.fetched[int(w.now.Sub(w.begun).Seconds())] += most
	}
}

func (w *world) snapshot() snapshot {
	out := snapshot{at: w.now.Truncate(time.Second), queues: map[string]queue{}}
	for which, side := range map[string]*side{"old ": w.source, "new ": w.target} {
		consumers := map[string]int64{}
		for _, a := range w.apps {
			if a.reads[side] {
				consumers[a.queue]++
			}
		}
		for name, q := range side.queues {
			shown := *q
			shown.ready, shown.unacked = slices.Clone(q.ready), slices.Clone(q.unacked)
			shown.consumers = consumers[name]
			out.queues[which+name] = shown
		}
	}
	return out
}

// vhost as a side's management API tells it: counts are true, statistics five seconds old.
func (w *world) vhost(s *side, which, version string) *topology.Vhost {
	parsed, err := broker.ParseVersion(version)
	if err != nil {
		w.t.Fatal(err)
	}
	capabilities, err := broker.CapabilitiesOf(parsed)
	if err != nil {
		w.t.Fatal(err)
	}
	bindings := slices.Clone(s.bindings)
	for _, a := range w.apps {
		if s == w.source && a.announced != "" {
			bindings = append(bindings, broker.Binding{VHost: "/", Source: a.announced, Destination: a.announced + ".x"})
		}
	}
	v := &topology.Vhost{Name: "/", Capabilities: capabilities, Alarms: s.alarms, AlarmsKnown: true, Bindings: bindings,
		ReadAt: w.now, Counted: true,
		OperatorPolicies: s.operators}
	for _, name := range slices.Sorted(maps.Keys(s.exchanges)) {
		v.Exchanges = append(v.Exchanges, broker.Exchange{VHost: "/", Name: name, Type: "direct", Durable: true})
	}
	for _, name := range slices.Sorted(maps.Keys(s.queues)) {
		q := s.queues[name]
		late, told := w.shown[0].queues[which+name]
		if told && w.late && s == w.source {
			q = &late
		}
		ready, unacked := int64(len(q.ready)), int64(len(q.unacked))
		all := ready + unacked
		out := broker.Queue{VHost: "/", Name: name, Type: q.kind, Durable: true, State: "running", Ready: &ready, Unacknowledged: &unacked, Messages: &all, EffectiveDefinition: map[string]any{}}
		if q.hollow {
			out.Ready, out.Unacknowledged, out.Messages = nil, nil, nil
			v.Queues = append(v.Queues, out)
			continue
		}
		if told {
			out.Consumers, out.Acknowledged = &late.consumers, &late.acked
			if late.published > 0 {
				out.Published = &late.published
			}
		}
		v.Queues = append(v.Queues, out)
	}
	return v
}

// pass is one pass of Warren, which may die before and after each thing that it does. What it heard is lost then.
func (w *world) pass() {
	dead := func() bool {
		if !w.dies() {
			return false
		}
		w.heard, w.tried = map[string]Silence{}, map[string]Tried{}
		w.next = w.now.Add(time.Duration(w.chance.IntN(90)) * time.Second)
		return true
	}
	in := Input{Object: w.object, Source: w.vhost(w.source, "old ", "3.10.8"), Target: w.vhost(w.target, "new ", "4.3.6"), SourceName: "old", Heard: w.heard, Tried: w.tried, Now: w.now, Shovels: map[string]Shovel{}}
	for _, name := range slices.Sorted(maps.Keys(w.shovels)) {
		state := broker.ShovelRunning
		if w.shovels[name].ended {
			state = broker.ShovelTerminated
		}
		in.Shovels[name] = Shovel{Declared: true, State: state, Most: int64(max(0, w.shovels[name].most))}
	}
	in.Limits, in.Backup = map[string]int{"plain": Unlimited}, w.backup
	if w.out {
		in.Limits["plain"] = 0
	}
	in.Published = Published{Files: []string{w.published}, Source: "old", Target: "new"}
	w.helpers = FindHelpers(in)
	d, err := Next(in)
	if err != nil {
		w.t.Fatal(err)
	}
	if d.Recorded && (len(d.Prepare)+len(d.Mark)+len(d.Shovels) > 0 || d.HandOver != nil) {
		w.fault("a pass both records and acts")
	}
	w.last = d
	for _, a := range d.Prepare {
		if dead() {
			return
		}
		w.declare(a)
	}
	for _, a := range d.Mark {
		if dead() {
			return
		}
		w.source.exchanges[a.Exchange.Name] = true
	}
	for _, a := range d.Remove {
		if dead() {
			return
		}
		if a.RemovesRoute() {
			w.remove(a.Queue.Name)
		}
	}
	for _, order := range d.Shovels {
		if dead() {
			return
		}
		w.obey(order)
	}
	if len(d.KeepOut)+len(d.LetIn) > 0 {
		if dead() {
			return
		}
		fmt.Fprintf(&w.log, "%4.0f s  keep out %v, let in %v\n", w.now.Sub(w.begun).Seconds(), d.KeepOut, d.LetIn)
		w.keepOut(len(d.KeepOut) > 0)
	}
	if d.HandOver != nil && !w.try(d.HandOver, dead) {
		return
	}
	if dead() {
		return
	}
	w.object.Status.Ledger, w.object.Status.InFlight, w.object.Status.OutOfOrder = d.Ledger, d.InFlight, d.OutOfOrder
	w.object.Status.Messages = &v1alpha1.MovedMessages{Held: d.Held}
	moved := metav1.ConditionFalse
	if strings.Trim(d.Ledger, string(Moved)) == "" {
		moved = metav1.ConditionTrue
	}
	meta.SetStatusCondition(&w.object.Status.Conditions, metav1.Condition{Type: v1alpha1.ConditionMoved, Status: moved, LastTransitionTime: metav1.NewTime(w.now)})
	w.heard = d.Heard
	w.next = w.now.Add(max(d.LookAgain, time.Second))
	if d.LookAgain == 0 {
		w.next = w.now.Add(30 * time.Second)
	}
	if d.Ledger != w.ledger {
		w.ledger = d.Ledger
		fmt.Fprintf(&w.log, "%4.0f s  %s\n", w.now.Sub(w.begun).Seconds(), d.Ledger)
	}
	dead()
}

func (w *world) declare(a broker.Action) {
	fmt.Fprintf(&w.log, "%4.0f s  %s %s%s%s\n", w.now.Sub(w.begun).Seconds(), a.Verb, a.Queue.Name, a.Exchange.Name,
		a.Binding.RoutingKey+a.Policy.Pattern)
	switch a.Verb {
	case broker.PutOperatorPolicy:
		w.target.operators = putPolicy(w.target.operators, a.Policy)
	case broker.DeclareQueue:
		if there := w.target.queues[a.Queue.Name]; there == nil || there.hollow {
			w.target.queues[a.Queue.Name] = &queue{kind: a.Queue.Type}
		}
	case broker.DeclareExchange:
		w.target.exchanges[a.Exchange.Name] = true
	case broker.Bind:
		if !w.target.exchanges[a.Binding.Source] || w.target.queues[a.Binding.Destination] == nil {
			w.fault("binding %v has no ends", a.Binding)
		}
		w.target.bindings = append(w.target.bindings, a.Binding)
	default:
		w.fault("nobody asked for %s", a.Verb)
	}
}

// remove an old queue as a broker does: not when somebody uses it.
func (w *world) remove(name string) {
	if q := w.source.queues[name]; q == nil || len(q.ready)+len(q.unacked) > 0 || slices.ContainsFunc(w.apps, func(a *app) bool { return a.queue == name && a.reads[w.source] }) {
		return
	}
	fmt.Fprintf(&w.log, "%4.0f s  the old queue %s is deleted\n", w.now.Sub(w.begun).Seconds(), name)
	delete(w.source.queues, name)
	w.source.bindings = slices.DeleteFunc(w.source.bindings, func(b broker.Binding) bool { return b.Destination == name })
}

func (w *world) obey(o ShovelOrder) {
	fmt.Fprintf(&w.log, "%4.0f s  %s %s: %s\n", w.now.Sub(w.begun).Seconds(), o.Verb, o.Queue, o.Why)
	switch o.Verb {
	case DeleteShovel:
		if s := w.shovels[o.Name]; s != nil {
			q := w.source.queues[s.queue]
			q.ready, q.unacked = append(slices.Clone(q.unacked), q.ready...), nil
		}
		delete(w.shovels, o.Name)
	default:
		s := &shovel{queue: o.Queue, from: w.now.Add(2 * time.Second), most: -1}
		if o.Most > 0 {
			s.most = int(o.Most)
		}
		w.shovels[o.Name] = s
	}
}

// try to hand publishers over. It is false when Warren dies.
func (w *world) try(h *HandOver, dead func() bool) bool {
	if len(h.Out) > 0 {
		w.keepOut(true)
		if dead() {
			return false
		}
	}
	began, missed, deed := w.now, Tell, Tell
	for deed < Done && w.now.Sub(began) < h.Within {
		w.now = w.now.Add(100 * time.Millisecond)
		w.live()
		well := w.do(deed, h, h.Within-w.now.Sub(began))
		if dead() {
			return false
		}
		if !well {
			missed = deed
		}
		deed = deed.Next(well)
	}
	end := "publishers have gone"
	if deed != Done {
		end = missed.Missed()
		w.tried[h.Marker] = Tried{At: w.now, Why: end}
	}
	fmt.Fprintf(&w.log, "%4.0f s  after %s %s\n", w.now.Sub(w.begun).Seconds(), w.now.Sub(began), end)
	return true
}

func (w *world) do(deed Deed, h *HandOver, left time.Duration) (well bool) {
	announced, ready, unacked := 0, 0, 0
	for _, a := range w.apps {
		if a.announced == h.Marker {
			announced++
			if deed == Tell && w.chance.IntN(3) > 0 { // others have something unconfirmed
				a.announced, a.holds = "", w.now.Add(left)
			}
		}
	}
	for _, o := range h.Shovels {
		q := *w.source.queues[o.Queue]
		if w.late && deed == Look {
			q = w.shown[0].queues["old "+o.Queue]
		}
		ready += len(q.ready)
		unacked += len(q.unacked)
	}
	switch deed {
	case Look:
		return ready+unacked == 0
	case Stop:
		for _, o := range h.Shovels {
			w.obey(o)
		}
		return true
	case Prove:
		return ready == 0
	case Close:
		if announced == 0 {
			delete(w.source.exchanges, h.Marker)
		}
	}
	return announced == 0
}
