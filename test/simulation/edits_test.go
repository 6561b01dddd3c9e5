package simulation

import (
	"cmp"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/execution"
	"github.com/warren-mq/warren/internal/move/split/planner"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

var editSeeds = flag.Uint64("edit-seeds", 100, "how many seeds to run with edits of the classes")

// extra is a cluster that joins and leaves the split. Applications only publish there.
const extra = "c"

// layouts are classes, each as its name, its target and its patterns.
var layouts = [][][]string{
	{{"a", "a", `^a\.`}, {"b", "b", `^b\.`}},
	{{"busy", extra, `^a\.durable\.1`}, {"a", "a", `^a\.`}, {"b", "b", `^b\.`}}, // a class is added
	{{"b", "b", `^b\.`, `^a\.durable\.1`}, {"a", "a", `^a\.`}},                  // a pattern moves
	{{"a", extra, `^a\.`}, {"b", "b", `^b\.`}},                                  // a target is replaced
	{{"a", "a", `^a\.`}, {"b", "a", `^b\.`}},                                    // two classes have one target
	{{"a", "a", `^a\.`, `^b\.`}},                                                // a class is removed
	{{"a", "b", `^a\.`}, {"b", "a", `^b\.`}},
	{{"busy", extra, `^a\.durable\.1`, `^b\.durable`}, {"a", "b", `^a\.`}, {"b", "b", `^b\.`}},
}

// edits is the planning half of the operator, and a user who approves every executable plan.
type edits struct{ queueType v1alpha1.SplitQueueType }

func newEditedModel(run *Run, seed uint64) *model {
	m := newModel(run, SourceVersion(seed))
	m.edits = &edits{queueType: []v1alpha1.SplitQueueType{v1alpha1.SplitToQuorum, v1alpha1.SplitToClassic}[seed%2]}
	m.clusters[extra] = &cluster{name: extra, can: m.clusters["a"].can, booted: m.clusters["a"].booted, shovels: map[string]relay.Link{}}
	for _, name := range []string{"a", "b", extra} {
		c := m.clusters[name]
		c.key = m.in.Split.Namespace + "/" + name
		m.clusters[c.key] = c
	}
	m.in.Split.Spec.UnassignedQueues = v1alpha1.UnassignedLeave
	return m
}

// rearrange keeps rollBack. Two classes without queues keep the clusters of the applications in the split.
func (m *model) rearrange(layout int) {
	spec, before := &m.in.Split.Spec, m.in.Split.Spec.Classes
	spec.Classes = nil
	for _, c := range append(slices.Clone(layouts[layout]), []string{"idle-a", "a", "^$"}, []string{"idle-b", "b", "^$"}) {
		back := before == nil || slices.ContainsFunc(before, func(was v1alpha1.SplitClass) bool { return was.Name == c[0] && was.RollBack })
		spec.Classes = append(spec.Classes, v1alpha1.SplitClass{Name: c[0], Queues: c[2:], Service: true, QueueType: m.edits.queueType,
			RollBack: back && c[2] != "^$", Target: v1alpha1.SplitTarget{ClusterRef: &v1alpha1.PolicyClusterReference{Name: c[1]}}})
	}
}

func (m *model) splitForEdits() error {
	m.rearrange(0)
	if m.plan(); m.in.Plan == nil || len(m.in.Plan.VHosts()) == 0 {
		return errNothingToSplit
	}
	return nil
}

// source returns nil for a cluster that cannot be read.
func (m *model) source(key string) *split.Source {
	c := m.clusters[key]
	has := c.read(m.in.Now).VHosts[""]
	if has == nil {
		return nil
	}
	return &split.Source{Name: c.name, Identity: c.name, Live: true, Capabilities: c.can, Has: definitions.Document{Queues: has.Queues,
		Bindings: has.Bindings, Exchanges: has.Exchanges, Policies: has.Policies, OperatorPolicies: has.OperatorPolicies}}
}

// input returns nil if the source is needed and cannot be read.
func (m *model) input() *split.Input {
	s := m.in.Split
	in := split.Read(s.Spec, s.Namespace)
	layout, homes := execution.LayoutOf(s, m.in.Plan, m.in.Now)
	if in.Layout, in.Begun = layout, map[split.Object]bool{}; layout == nil || !layout.NoSource {
		source := m.source(relay.Source)
		if source == nil {
			return nil
		}
		in.Source = *source
	}
	for _, key := range homes {
		if home := m.source(key); home != nil {
			layout.Homes[key] = *home
		} else {
			layout.Unreadable[key] = "no answer"
		}
	}
	for key, t := range in.Targets {
		t.Capabilities, t.Declarations = m.clusters[key].can, &split.Declarations{Relaxed: true, Transient: true}
		if m.clusters[key].unreadable {
			t.Unusable = "no answer"
		}
		in.Targets[key] = t
	}
	execution.WithRelays(s, m.in.Plan, &in)
	return &in
}

// plan fails the run if an approval changes the home of a queue: only a cutover may.
func (m *model) plan() {
	s := m.in.Split
	if m.in.Obstacle = ""; !execution.NeedsPlan(s, m.in.Plan, m.in.Now) {
		return
	}
	in := m.input()
	if m.in.Obstacle = "the source"; in == nil {
		return
	}
	plan := planner.Make(*in)
	if m.in.Obstacle = fmt.Sprintf("%+v", plan.Findings[:min(1, len(plan.Findings))]); !plan.Executable {
		return
	}
	approval := execution.Judge(s, m.in.Plan, plan, nil)
	if m.in.Obstacle = ""; approval.Stands && !approval.Adopt {
		return
	}
	homes := map[string]string{}
	if m.in.Plan != nil {
		plan.Succeed(m.in.Plan)
		for _, q := range plan.Queues {
			homes[q.Name] = m.home(q.Name)
		}
	}
	text, err := json.Marshal(plan)
	s.Spec.ApprovedPlan, m.in.Plan = plan.Hash, &split.Plan{}
	m.failure = cmp.Or(m.failure, err, json.Unmarshal(text, m.in.Plan))
	for queue, was := range homes {
		if is := m.home(queue); is != was {
			m.failure = cmp.Or(m.failure, fmt.Errorf("the approval moves %s from %s to %s", queue, was, is))
		}
	}
}

// home is the name of the cluster on which a queue is consumed.
func (m *model) home(queue string) string {
	if m.edits == nil || subscriber(queue) {
		return Home(m.in.Split, queue)
	}
	class, _ := m.in.Plan.Relays.Classifier()(split.Object{Name: queue})
	if class == nil {
		return Source
	}
	if is := relay.Recorded(relay.Current(m.in.Split, m.in.Plan), class.Name); is != nil && is.Home == v1alpha1.HomeTarget {
		return m.clusters[class.Target].name
	}
	var planned *split.Queue
	if at := slices.IndexFunc(m.in.Plan.Queues, func(q split.Queue) bool { return q.Name == queue }); at >= 0 {
		planned = &m.in.Plan.Queues[at]
	}
	return m.clusters[m.in.Plan.Relays.MoveOf(class.Name).Origin(planned)].name
}

// withEdits moves the classes early in half of the sequences, and adds edits at any point.
func withEdits(seed uint64) Sequence {
	s, chance := Generate(seed), rand.New(rand.NewPCG(seed, 1))
	if early := [][]Event{nil, {{Cluster: "a", Verb: CutOver}}, {{Cluster: Source, Verb: Retire}},
		{{Cluster: Source, Verb: Retire}, {Cluster: Source, Verb: Remove}}}[chance.IntN(4)]; early != nil {
		s.Events = append(early, s.Events...)
	}
	for range 4 {
		edit := []Event{{Cluster: Source, Verb: Rearrange, Variant: chance.IntN(len(layouts))}}
		for range chance.IntN(12) { // so that the next event meets any phase of the cutover
			edit = append(edit, Event{Cluster: Source, Verb: Poll})
		}
		s.Events = slices.Insert(s.Events, 1+chance.IntN(len(s.Events)), edit...)
	}
	return s
}

// playEdits also checks the extra cluster: as a target it routes like the others, and otherwise it is empty once the source is.
func playEdits(seed uint64, s Sequence) error {
	var run Run
	m := newEditedModel(&run, seed)
	if err := run.Play(m, s); err != nil {
		return err
	}
	c := m.clusters[extra]
	if !m.in.Plan.Relays.IsTarget(c.key) {
		if run.Retired && (len(c.Queues) > 0 || slices.ContainsFunc(m.last.Clusters, func(is v1alpha1.SplitClusterStatus) bool {
			return is.Name == c.key && !is.Deletable
		})) {
			return fmt.Errorf("the cluster that has left has %+v, and the status %+v", c.Queues, m.last.Clusters)
		}
		return nil
	}
	reached, err := m.Probe(extra, run.Untouched.Addresses())
	for _, to := range run.Untouched.Addresses() {
		if want := run.Untouched.Reached(extra, to); !slices.Equal(reached[to], want) {
			return fmt.Errorf("a message for %+v on the added cluster reaches %q instead of %q", to, reached[to], want)
		}
	}
	return err
}

// Classes are added, changed and removed at any time, also in outages and cutovers, and every cluster still routes as the untouched broker.
func TestTheLayoutChangesAtAnyTime(t *testing.T) {
	const parts = 2
	for part := range uint64(parts) {
		t.Run(fmt.Sprint(part), func(t *testing.T) {
			t.Parallel()
			for seed := *first + part; seed < *first+*editSeeds; seed += parts {
				s := withEdits(seed)
				if playEdits(seed, s) == nil {
					continue
				}
				s = Shortest(s, func(s Sequence) bool {
					err := playEdits(seed, s)
					return err != nil && !errors.Is(err, errNothingToSplit)
				})
				t.Fatalf("seed %d fails %v\nits shortest sequence:\n%s", seed, playEdits(seed, s), s)
			}
		})
	}
}
