package rollout

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// world is a broker in time, as far as a rollout sees it: policies are stored at once and shown as in force at once, the
// queue's process obeys them later, and mirrors take their time to synchronise.
type world struct {
	t      *testing.T
	caps   broker.Capabilities
	nodes  []string
	now    time.Time
	begun  time.Time
	chance *rand.Rand // nil: everything takes one second

	policies, operators map[string]broker.Policy
	queues              map[string]*process
	alarms              []string
	deaf                bool // nobody knows of alarms
	restless            bool // a node has just started
	// uncollected: there are no statistics.
	uncollected bool
	owned       bool // the operator policy of this name is the object's
	earlier     []string

	object *v1alpha1.QueuePolicy
	state  *v1alpha1.RolloutStatus
	last   Decision

	// foreign policies, and operator policies, are somebody else's.
	foreign, foreignOperators map[string]broker.Policy

	most    int // queues that may synchronise
	allowed []map[string]any
	writes  int
	faults  []string
	log     strings.Builder
	said    string
	fired   map[string]bool
	// twice: decisions are asked for twice and must agree.
	twice bool
	// watchInput: what Next is given must stay as it is.
	watchInput bool
	matchers   map[string]topology.Matcher
	// brokerKnows: what patterns mean that only the broker can evaluate.
	brokerKnows map[string]func(name string) bool
	// equals: policies of the same priority may match one queue; the broker takes the first by name.
	equals bool
	names  []string // of the queues, nil after a change
	// crash tells at each boundary whether the process dies there.
	crash func() bool
	// deafFrom: from this queue on a write changes nothing, since whoever asked for it dies in the middle. The next one does.
	deafFrom string
}

// process is a queue and what it obeys.
type process struct {
	kind            broker.QueueType
	messages        int64
	inForce         string
	operator        string // policy in force
	effective       map[string]any
	obeyed, taken   map[string]any // taken is what it says that it obeys, some seconds late
	obeysAt         time.Time      // zero: it does
	mirrors, inSync int
	forgotten       bool // nobody fills its mirrors unless asked
	syncedAt        time.Time
	members, online int
	joinedAt        time.Time // of the last member
	exclusive       bool
	silent          bool // the broker does not say what is in force
	dropped         bool
	// record is the policy in force as the broker had it when it last matched the queue; missed: it should have done so since.
	record string
	missed bool
	// way of the dead letters that the process has found, by a definition; formerWay was in force until wayAt.
	way, formerWay map[string]any
	wayAt          time.Time
}

func newWorld(t *testing.T, version string, object *v1alpha1.QueuePolicy) *world {
	t.Helper()
	parsed, err := broker.ParseVersion(version)
	if err != nil {
		t.Fatal(err)
	}
	caps, err := broker.CapabilitiesOf(parsed)
	if err != nil {
		t.Fatal(err)
	}
	begun := time.Date(2027, 3, 1, 9, 0, 0, 0, time.UTC)
	w := &world{
		t: t, caps: caps, nodes: []string{"a", "b", "c"}, now: begun, begun: begun, object: object,
		policies: map[string]broker.Policy{}, queues: map[string]*process{}, foreign: map[string]broker.Policy{}, fired: map[string]bool{},
		operators: map[string]broker.Policy{}, foreignOperators: map[string]broker.Policy{},
		crash: func() bool { return false }, most: 1 << 30, matchers: map[string]topology.Matcher{},
	}
	return w
}

func (w *world) add(kind broker.QueueType, messages int64, names ...string) {
	for _, name := range names {
		q := &process{kind: kind, messages: messages, members: 3, online: 3}
		w.queues[name], w.names = q, nil
		w.show(name, q)
		q.obeyed, q.taken, q.way, q.wayAt = q.effective, q.effective, q.effective, time.Time{}
		q.mirrors = w.mirrorsOf(q.effective)
		q.inSync = q.mirrors
	}
}

func (w *world) mirrorsOf(definition map[string]any) int {
	if definition["ha-mode"] != "exactly" {
		return 0
	}
	count, _ := definition["ha-params"].(int64)
	return min(int(count), len(w.nodes)) - 1
}

// foreignPolicy is somebody else's, and must be there unchanged at the end.
func (w *world) foreignPolicy(p broker.Policy) {
	p.VHost = "/"
	w.foreign[p.Name] = p
	w.store(p)
}

// foreignOperator is an operator policy of somebody else.
func (w *world) foreignOperator(p broker.Policy) {
	p.VHost = "/"
	w.foreignOperators[p.Name] = p
	w.operators[p.Name] = p
	w.apply()
}

func (w *world) store(p broker.Policy) {
	p.Definition = broker.NormalizeDefinition(p.Definition)
	w.policies[p.Name] = p
	w.apply()
}

func (w *world) remove(name string) {
	delete(w.policies, name)
	w.apply()
}

// apply shows on every queue what is stored, and lets its process obey a while later.
func (w *world) apply() {
	for _, name := range w.sorted() {
		w.show(name, w.queues[name])
	}
	w.check()
}

func (w *world) sorted() []string {
	if len(w.names) != len(w.queues) {
		w.names = slices.Sorted(maps.Keys(w.queues))
	}
	return w.names
}

// chosen is the policy, or operator policy, that the broker has in force on a queue; nil for none.
func (w *world) chosen(policies map[string]broker.Policy, name string, q *process) *broker.Policy {
	var best *broker.Policy
	for _, key := range slices.Sorted(maps.Keys(policies)) {
		p := policies[key]
		matcher, ok := w.matchers[p.Pattern]
		if !ok {
			matcher = topology.NewMatcher(p.Pattern)
			w.matchers[p.Pattern] = matcher
		}
		matches, known := matcher.Match(name)
		if knows := w.brokerKnows[p.Pattern]; knows != nil {
			matches, known = knows(name), true
		}
		if known && matches && policy.AppliesTo(p, broker.Queue{Type: q.kind}, w.caps) {
			if best != nil && best.Priority == p.Priority && !w.equals && !w.fired["somebody edits its names"] {
				w.fault("%q: policies %q and %q have the same priority", name, best.Name, p.Name)
			}
			if best == nil || p.Priority > best.Priority {
				best = &p
			}
		}
	}
	return best
}

func (w *world) show(name string, q *process) {
	best, operator := w.chosen(w.policies, name, q), w.chosen(w.operators, name, q)
	record := ""
	for _, p := range []*broker.Policy{best, operator} {
		record += "none"
		if p != nil {
			record = fmt.Sprint(record, p.Name, p.Pattern, p.Priority, policy.Describe(p.Definition))
		}
	}
	if q.missed = false; record == q.record { // nothing changes for the queue, and nobody tells it anything
		return
	}
	if w.deafFrom != "" && name >= w.deafFrom && q.record != "" {
		q.missed = true
		return
	}
	q.record = record
	was, wasName := q.effective, q.inForce
	q.inForce, q.operator, q.effective = "", "", map[string]any{}
	if best != nil {
		q.inForce, q.effective = best.Name, best.Definition
	}
	if operator != nil {
		q.operator, q.effective = operator.Name, broker.MergeOperator(q.effective, operator.Definition)
	}
	q.look(w, name, was)
	if wasName != q.inForce || !broker.EqualDefinitions(was, q.effective) {
		q.obeysAt = w.now.Add(w.later(20000) * time.Millisecond)
		if len(w.allowed) > 0 && w.phase() == v1alpha1.RolloutCleanup && was != nil && !w.leaves(name) && !broker.EqualDefinitions(without(q.effective, "overflow"), without(w.whole(), "overflow")) {
			w.fault("queue %q went back to %v of %q", name, q.effective, q.inForce)
		}
		if len(w.allowed) > 0 && !slices.ContainsFunc(w.allowed, func(d map[string]any) bool { return broker.EqualDefinitions(d, q.effective) }) {
			w.fault("queue %q has neither the old nor the new definition but %v of %q", name, q.effective, q.inForce)
		}
	}
}

// behind tells whether a queue has missed a change, and says so in the object's conditions, as a status does.
func (w *world) behind() bool {
	conditions := &w.object.Status.Conditions
	for _, q := range w.queues {
		if q.missed {
			if len(*conditions) == 0 {
				*conditions = []metav1.Condition{{Type: v1alpha1.ConditionInForce, Status: metav1.ConditionFalse, LastTransitionTime: metav1.NewTime(w.now)}}
			}
			return true
		}
	}
	*conditions = nil
	return false
}

// leaves tells whether the policy is not for a queue any more.
func (w *world) leaves(name string) bool {
	wanted := w.wanted()
	matches, known := topology.NewMatcher(wanted.Pattern).Match(name)
	return known && !matches || len(wanted.Definition) == 0
}

// look is what the process does that moves a quorum queue's dead letters, as 4.3 has it at the worst: at each change of the policy it
// looks for its way, and finds what was in force some seconds ago.
func (q *process) look(w *world, name string, was map[string]any) {
	const late = 4 * time.Second
	if q.kind != broker.Quorum {
		return
	}
	if !sameWay(was, q.effective) {
		q.formerWay, q.wayAt = was, w.now
	}
	if assured(was) && !assured(q.effective) {
		w.fault("queue %q lost at-least-once, and the dead letters that wait", name)
	}
	if !assured(q.effective) || broker.EqualDefinitions(was, q.effective) {
		return
	}
	if q.way = q.effective; w.now.Sub(q.wayAt) < late {
		q.way = q.formerWay
	}
}

// later is up to so many milliseconds.
func (w *world) later(most int) time.Duration {
	if w.chance == nil {
		return 1000
	}
	return time.Duration(w.chance.IntN(most) + 1)
}

// pass time by, in steps.
func (w *world) sleep(d time.Duration) {
	for end := w.now.Add(d); w.now.Before(end); {
		w.now = w.now.Add(500 * time.Millisecond)
		for _, name := range w.sorted() {
			w.tick(name, w.queues[name])
		}
		w.check()
	}
}

func (w *world) tick(name string, q *process) {
	if !q.obeysAt.IsZero() && !w.now.Before(q.obeysAt) {
		q.obeysAt = time.Time{}
		w.obey(name, q)
	}
	if w.now.Truncate(5*time.Second).Equal(w.now) || q.taken == nil {
		q.taken = q.obeyed
	}
	if q.online < q.members && !w.now.Before(q.joinedAt) {
		q.online = q.members
	}
	if q.inSync < q.mirrors && !q.forgotten && !w.now.Before(q.syncedAt) {
		q.inSync = q.mirrors
	}
}

// obey is what a queue's process does with a changed definition: limits come before what happens at them.
func (w *world) obey(name string, q *process) {
	limit, limited := q.effective["max-length"].(int64)
	if q.kind == broker.Classic && limited && q.messages > limit && !refusesAtLimit(q.obeyed) {
		q.dropped = true
		w.fault("queue %q dropped %d messages", name, q.messages-limit)
		q.messages = limit
	}
	q.obeyed = q.effective
	if q.kind != broker.Classic {
		return
	}
	wanted := w.mirrorsOf(q.effective)
	if wanted > q.mirrors {
		q.syncedAt = w.now.Add(w.later(8000) * time.Millisecond)
	}
	q.mirrors, q.inSync = wanted, min(q.inSync, wanted)
}

func (w *world) fault(format string, args ...any) {
	w.faults = append(w.faults, w.clock()+" "+fmt.Sprintf(format, args...))
}

// check holds what must be true at every moment.
func (w *world) check() {
	syncing := 0
	for _, q := range w.queues {
		if q.online < q.members || q.inSync < max(q.mirrors, w.mirrorsOf(q.effective)) {
			syncing++
		}
	}
	if syncing > w.most {
		w.fault("%d queues synchronise", syncing)
	}
	for name, p := range w.foreign {
		if have, ok := w.policies[name]; !ok || !policy.Same(p, &have) {
			w.fault("the foreign policy %q was touched", name)
		}
	}
	for name, p := range w.foreignOperators {
		if have, ok := w.operators[name]; !ok || !policy.Same(p, &have) {
			w.fault("the foreign operator policy %q was touched", name)
		}
	}
}

func (w *world) clock() string {
	d := w.now.Sub(w.begun).Round(time.Second)
	return fmt.Sprintf("%02d:%02d", int(d.Minutes()), int(d.Seconds())%60)
}

func (w *world) vhost() *topology.Vhost {
	v := &topology.Vhost{
		Name: "/", Capabilities: w.caps, RunningNodes: len(w.nodes), Nodes: w.nodes, Alarms: w.alarms, AlarmsKnown: !w.deaf, Counted: true, ReadAt: w.now, Settled: !w.restless,
	}
	for _, name := range slices.Sorted(maps.Keys(w.policies)) {
		v.Policies = append(v.Policies, w.policies[name])
	}
	for _, name := range slices.Sorted(maps.Keys(w.operators)) {
		v.OperatorPolicies = append(v.OperatorPolicies, w.operators[name])
	}
	for _, name := range w.sorted() {
		q := w.queues[name]
		inForce, operator, messages := q.inForce, q.operator, q.messages
		out := broker.Queue{VHost: "/", Name: name, Type: q.kind, Policy: &inForce, OperatorPolicy: &operator, EffectiveDefinition: q.effective, Taken: q.taken, Messages: &messages, Exclusive: q.exclusive, Node: "a"}
		if w.uncollected {
			out.Taken = nil
		}
		if q.silent {
			out.Policy, out.OperatorPolicy, out.EffectiveDefinition, out.Taken = nil, nil, nil, nil
		}
		switch q.kind {
		case broker.Classic:
			out.Mirrors, out.SynchronisedMirrors = []string{"b", "c"}[:q.mirrors], []string{"b", "c"}[:q.inSync]
		default:
			out.Members, out.Online = w.nodes[:q.members], w.nodes[:q.online]
		}
		v.Queues = append(v.Queues, out)
	}
	return v
}

// step is one pass of the operator. It ends early when it crashes.
func (w *world) step() (crashed bool) {
	rendered, err := policy.Render(w.object, w.caps)
	if err != nil {
		w.t.Fatal(err)
	}
	in := Input{Object: w.object, Rendered: rendered, Vhost: w.vhost(), State: w.state.DeepCopy(), Earlier: slices.Clone(w.earlier), Now: w.now}
	in.Settled, in.OwnsOperator = w.last.Written, w.ownsOperator(rendered)
	if !NeedsTaken(rendered, w.state) && !policy.OthersLimit(w.object, in.Vhost) {
		for i := range in.Vhost.Queues {
			in.Vhost.Queues[i].Taken = nil
		}
	}
	given := w.text(in)
	d := Next(in)
	if after := w.text(in); after != given {
		w.t.Fatalf("Next changed what it was given:\n%s\n%s", given, after)
	}
	if w.twice {
		if again := Next(in); describe(again) != describe(d) {
			w.t.Fatalf("two decisions on the same facts:\n%s\n%s", describe(d), describe(again))
		}
	}
	if len(d.Actions) > 0 && step(d.State) != step(w.state) {
		w.t.Fatalf("%s: a pass that writes also goes on to another step: %s, then %s", w.clock(), step(w.state), step(d.State))
	}
	w.tell(d)
	for _, action := range d.Actions {
		if w.crash() {
			return true
		}
		if w.chance != nil && len(w.names) > 0 && w.crash() {
			w.deafFrom = w.sorted()[w.chance.IntN(len(w.sorted()))]
			w.carryOut(action)
			w.deafFrom = ""
			return true
		}
		w.carryOut(action)
	}
	if w.crash() {
		return true
	}
	w.state = d.State.DeepCopy()
	w.last = d
	return w.crash()
}

// text of what must stay as it is; "" when nobody looks at that.
func (w *world) text(in Input) string {
	if !w.watchInput {
		return ""
	}
	text, err := json.Marshal([]any{in.State, in.Earlier, in.Object})
	if err != nil {
		w.t.Fatal(err)
	}
	return string(text)
}

// step is what a recorded state decides by.
func step(s *v1alpha1.RolloutStatus) string {
	if s == nil {
		return "none"
	}
	return fmt.Sprintf("%s %s %d", s.ID, s.Phase, s.Batch)
}

func (w *world) carryOut(a broker.Action) {
	w.writes++
	theirs := w.foreign
	if a.Verb == broker.PutOperatorPolicy || a.Verb == broker.DeleteOperatorPolicy {
		theirs = w.foreignOperators
	}
	if _, foreign := theirs[a.Policy.Name]; foreign {
		w.fault("%s of the foreign policy %q", a.Verb, a.Policy.Name)
	}
	if len(a.Policy.Pattern) > topology.MaxPattern {
		w.fault("a pattern of %d bytes", len(a.Policy.Pattern))
	}
	switch a.Verb {
	case broker.PutPolicy:
		if faults := w.caps.ValidateDefinition(a.Policy.Definition); len(faults) > 0 {
			w.fault("policy %q would be refused: %v", a.Policy.Name, faults)
		}
		w.store(a.Policy)
	case broker.DeletePolicy:
		w.remove(a.Policy.Name)
	case broker.PutOperatorPolicy:
		if faults := w.caps.ValidateOperatorDefinition(a.Policy.Definition); len(faults) > 0 {
			w.fault("operator policy %q would be refused: %v", a.Policy.Name, faults)
		}
		a.Policy.Definition = broker.NormalizeDefinition(a.Policy.Definition)
		w.operators[a.Policy.Name] = a.Policy
		w.apply()
	case broker.DeleteOperatorPolicy:
		delete(w.operators, a.Policy.Name)
		w.apply()
	case broker.GrowQueue:
		w.writes--
		if q := w.queues[a.Queue.Name]; q.members < len(w.nodes) && w.nodes[q.members] == a.Node {
			q.members++
			q.joinedAt = w.now.Add(w.later(20000) * time.Millisecond)
		}
	case broker.SyncQueue:
		w.writes--
		w.queues[a.Queue.Name].forgotten = false
	default:
		w.t.Fatalf("%s was not expected", a.Verb)
	}
}

// ownsOperator is what the status records: an operator policy is this object's when it was wanted, as long as it is there, and when it is to come back.
func (w *world) ownsOperator(rendered policy.Rendered) bool {
	_, there := w.operators[w.object.BrokerPolicyName()]
	w.owned = rendered.Operator != nil || w.owned && there || !there && policy.BringsHardLimitsBack(w.object, w.state)
	return w.owned
}

func (w *world) tell(d Decision) {
	words := strings.TrimSpace(Words(w.object, d.State) + ": " + d.Reason + " " + d.Message)
	if words != w.said {
		fmt.Fprintf(&w.log, "%s  %s\n", w.clock(), words)
		w.said = words
	}
	w.log.WriteString(describeActions(d.Actions))
}

func describe(d Decision) string {
	state, err := json.Marshal(d.State)
	return fmt.Sprintf("%s %v %s %s\n%s", state, err, d.Reason, d.Message, describeActions(d.Actions))
}

func describeActions(actions []broker.Action) string {
	var out strings.Builder
	for _, a := range actions {
		drift := ""
		if a.Drift {
			drift = " (drift)"
		}
		if a.Verb == broker.GrowQueue {
			fmt.Fprintf(&out, "         grow %s onto %s: %s\n", a.Queue.Name, a.Node, a.Why)
			continue
		}
		if a.Verb == broker.SyncQueue {
			fmt.Fprintf(&out, "         synchronise %s: %s\n", a.Queue.Name, a.Why)
			continue
		}
		sort := map[broker.ActionVerb]string{broker.PutOperatorPolicy: "operator policy ", broker.DeleteOperatorPolicy: "operator policy "}[a.Verb]
		if a.Verb == broker.DeletePolicy || a.Verb == broker.DeleteOperatorPolicy {
			fmt.Fprintf(&out, "         delete %s%s%s\n", sort, a.Policy.Name, drift)
			continue
		}
		what := a.Policy.Pattern
		if names, ok := topology.ExactNames(what); ok {
			what = fmt.Sprintf("%d queues %q", len(names), names[:min(3, len(names))])
		}
		fmt.Fprintf(&out, "         put %s%s on %s, priority %d: %s%s\n", sort, a.Policy.Name, what, a.Policy.Priority, policy.Describe(a.Policy.Definition), drift)
	}
	return out.String()
}

// once does something the first time that its condition holds.
func (w *world) once(name string, when bool, do func()) {
	if when && !w.fired[name] {
		w.fired[name] = true
		fmt.Fprintf(&w.log, "%s  -- %s\n", w.clock(), name)
		do()
	}
}

func (w *world) phase() v1alpha1.RolloutPhase {
	if w.state == nil {
		return ""
	}
	return w.state.Phase
}

func (w *world) at(phase v1alpha1.RolloutPhase, batch int) bool {
	return w.phase() == phase && int(w.state.Batch) == batch
}

// run passes until the rollout rests, or too many passes were made.
func (w *world) run(events func(*world), rests func(*world) bool) {
	const most = 3000
	for range most {
		if events != nil {
			events(w)
		}
		if w.step() {
			w.sleep(time.Second)
			continue
		}
		pause := w.last.LookAgain
		if pause == 0 {
			pause = 30 * time.Second
		}
		if len(w.last.Actions) == 0 && rests(w) && !w.behind() {
			return
		}
		w.sleep(pause)
	}
	w.fault("no end after %d passes: %s", most, w.said)
}

func (w *world) temporaries() []string {
	var out []string
	for _, name := range slices.Sorted(maps.Keys(w.policies)) {
		if _, foreign := w.foreign[name]; !foreign && strings.HasPrefix(name, w.object.BrokerPolicyName()+"~") {
			out = append(out, name)
		}
	}
	return out
}

func queuePolicy(name, pattern string, rollout *v1alpha1.RolloutSpec) *v1alpha1.QueuePolicy {
	return &v1alpha1.QueuePolicy{
		ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: "messaging"},
		Spec: v1alpha1.QueuePolicySpec{
			VHost: "/", Pattern: pattern, Rollout: rollout, Replication: v1alpha1.ReplicationSpec{Mode: v1alpha1.ReplicationNone},
		},
	}
}

func numbered(prefix string, n int) []string {
	var out []string
	for i := range n {
		out = append(out, fmt.Sprintf("%s%02d", prefix, i+1))
	}
	return out
}
