package execution

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	warren "github.com/warren-mq/warren/client"
	"github.com/warren-mq/warren/internal/move/routes"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/planner"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// retired is a split without a source left: a.busy and a.calm are on cluster a, and b.q is on b.
type retired struct {
	t        *testing.T
	s        *v1alpha1.ClusterSplit
	approved *split.Plan
	reviewed *split.Plan
	clusters map[string]*split.Source
	can      broker.Capabilities
}

func classOn(name, target string, patterns ...string) v1alpha1.SplitClass {
	return v1alpha1.SplitClass{Name: name, Queues: patterns, Service: true,
		Target: v1alpha1.SplitTarget{ClusterRef: &v1alpha1.PolicyClusterReference{Name: target}}}
}

func newRetired(t *testing.T) *retired {
	version, _ := broker.ParseVersion("4.3.6")
	r := &retired{t: t, clusters: map[string]*split.Source{}, s: &v1alpha1.ClusterSplit{ObjectMeta: metav1.ObjectMeta{Namespace: "n", Name: "s"}}}
	r.can, _ = broker.CapabilitiesOf(version)
	r.s.Spec = v1alpha1.ClusterSplitSpec{SourceRetention: &metav1.Duration{}, Classes: []v1alpha1.SplitClass{classOn("a", "a", "^a"), classOn("b", "b", "^b")},
		Source: v1alpha1.SplitSource{ConnectionSecretRef: &v1alpha1.LocalSecretReference{Name: "old"}}}
	for _, name := range []string{"old", "a", "b"} {
		c := &split.Source{Name: name, Identity: name, Live: true, Capabilities: r.can, Clients: &broker.Clients{}}
		c.Has.Exchanges = []broker.Exchange{{VHost: "/", Name: "events", Type: "topic", Durable: true}}
		for _, queue := range []string{"a.busy", "a.calm", "b.q"} {
			q := broker.Queue{VHost: "/", Name: queue, Type: broker.Quorum, Durable: true}
			if name != "old" && name != queue[:1] {
				q.Policy = new(relay.Owner(r.s) + "0123456789abcdef-relay")
			}
			c.Has.Queues = append(c.Has.Queues, q)
			c.Has.Bindings = append(c.Has.Bindings, broker.Binding{VHost: "/", Source: "events", Destination: queue, RoutingKey: queue})
		}
		r.clusters["n/"+name] = c
	}
	r.clusters["n/a"].Consumers = map[Queue][]broker.Consumer{{VHost: "/", Name: "a.busy"}: {{Connection: "c1", User: "app"}}}
	r.approve()
	r.arrive()
	return r
}

func (r *retired) plan() *split.Plan {
	in := split.Read(r.s.Spec, r.s.Namespace)
	layout, homes := LayoutOf(r.s, r.approved, time.Unix(1e9, 0))
	if in.Layout, in.Begun = layout, map[Queue]bool{}; layout == nil || !layout.NoSource {
		in.Source = *r.clusters["n/old"]
	}
	for _, key := range homes {
		if r.clusters[key] == nil {
			layout.Unreadable[key] = "it is stopped"
		} else {
			layout.Homes[key] = *r.clusters[key]
		}
	}
	for key, t := range in.Targets {
		if t.Capabilities, t.Has = r.can, (&definitions.Document{}); r.clusters[key] != nil && r.approved != nil {
			t.Identity, t.Has = r.clusters[key].Identity, &r.clusters[key].Has
		}
		in.Targets[key] = t
	}
	WithRelays(r.s, r.approved, &in)
	in.Reviewed = r.reviewed
	return planner.Make(in)
}

func (r *retired) approve() *split.Plan {
	r.t.Helper()
	plan := r.plan()
	if !plan.Executable {
		r.t.Fatalf("the plan is blocked: %+v", plan.Findings)
	}
	if r.approved != nil {
		plan.Succeed(r.approved)
	}
	r.approved, r.s.Spec.ApprovedPlan = plan, plan.Hash
	return plan
}

func (r *retired) arrive() { r.put(v1alpha1.HomeTarget, v1alpha1.CutoverSettled) }

// put gives a state to the classes whose status is not that of their move, or that have not arrived.
func (r *retired) put(home v1alpha1.SplitHome, phase v1alpha1.CutoverPhase) {
	var all []v1alpha1.SplitClassStatus
	for _, c := range r.approved.Relays.Classes {
		move := r.approved.Relays.MoveOf(c.Name)
		is := v1alpha1.SplitClassStatus{Name: c.Name, Home: home, Phase: phase, Move: move.Number, Previous: move.From}
		if relay.Arrived(r.s, r.approved, c.Name) {
			is = *relay.Recorded(r.s, c.Name)
		}
		all = append(all, is)
	}
	r.s.Status.Classes = all
}

func moving(p *split.Plan) (out []string) {
	for _, q := range p.Queues {
		if !q.Unchanged {
			out = append(out, fmt.Sprintf("%s %s>%s", q.Name, q.From, q.Target))
		}
	}
	return out
}

func found(p *split.Plan, code split.Code) string {
	at := slices.IndexFunc(p.Findings, func(f split.Finding) bool { return f.Code == code })
	if at < 0 {
		return ""
	}
	return strings.Join(p.Findings[at].Examples, "; ")
}

var edits = map[string]struct {
	classes                    []v1alpha1.SplitClass
	moves, previous, consumers string
}{
	"add a class": {[]v1alpha1.SplitClass{classOn("c", "c", "busy"), classOn("a", "a", "^a"), classOn("b", "b", "^b")},
		"a.busy n/a>n/c", "", "a.busy (to class c: connection c1 of user app)"},
	"move a pattern": {[]v1alpha1.SplitClass{classOn("a", "a", "calm"), classOn("b", "b", "^b", "busy")},
		"a.busy n/a>n/b", "", "a.busy (to class b: connection c1 of user app)"},
	"replace a target": {[]v1alpha1.SplitClass{classOn("a", "c", "^a"), classOn("b", "b", "^b")}, "a.busy n/a>n/c, a.calm n/a>n/c", "n/a", ""},
	"share a target":   {[]v1alpha1.SplitClass{classOn("a", "a", "^a"), classOn("b", "a", "^b")}, "b.q n/b>n/a", "n/b", ""},
	"remove a class":   {[]v1alpha1.SplitClass{classOn("a", "a", ".*")}, "b.q n/b>n/a", "n/b", ""},
	"replace and take": {[]v1alpha1.SplitClass{classOn("a", "b", ".*")}, "a.busy n/a>n/b, a.calm n/a>n/b", "n/a", ""},
}

func TestThePlanOfAnEditShowsWhatChanges(t *testing.T) {
	for name, edit := range edits {
		r := newRetired(t)
		if NeedsPlan(r.s, r.approved, time.Unix(1e9, 0)) {
			t.Fatal("a split whose source has retired is planned without an edit")
		}
		r.s.Spec.Classes = edit.classes
		if approval := Judge(r.s, r.approved, r.plan(), nil); approval.Stands {
			t.Errorf("%s needs no approval", name)
		}
		plan := r.approve()
		if got := moving(plan); strings.Join(got, ", ") != edit.moves || plan.Totals.Move != len(got) || plan.Totals.Stay != 3-len(got) ||
			strings.Join(plan.Relays.Previous, " ") != edit.previous || found(plan, split.ConsumersChangeService) != edit.consumers {
			t.Errorf("%s moves %q: %+v, %+v, %+v", name, got, plan.Totals, plan.Relays, plan.Findings)
		}
		if !relay.Retiring(r.s, plan, time.Unix(1e9, 0))[relay.Source] || relay.Retiring(r.s, plan, time.Unix(1e9, 0))[edit.previous] != (edit.previous == "") {
			t.Errorf("%s: before the cutover, these retire: %v", name, relay.Retiring(r.s, plan, time.Unix(1e9, 0)))
		}
		for _, phase := range []v1alpha1.CutoverPhase{v1alpha1.CutoverSettled, v1alpha1.CutoverSwitching} {
			if r.put(v1alpha1.HomePrevious, phase); !Judge(r.s, plan, r.plan(), nil).Stands {
				t.Errorf("%s, %s: %+v", name, phase, Judge(r.s, plan, r.plan(), nil))
			}
		}
	}
}

// The client library accepts the routes of every phase, and follows each queue.
func TestRoutesFollowAnEdit(t *testing.T) {
	clusters := map[string]routes.Where{}
	for _, name := range []string{"a", "b", "c"} {
		clusters["n/"+name] = routes.Where{Name: name, Hosts: []string{name + ":5672"}}
	}
	for name, edit := range edits {
		r, file := newRetired(t), ""
		tell := func() (homes []string) {
			var err error
			if file, err = routes.Combined(file, Layouts(AsApproved(r.s, r.approved), r.approved, routes.Where{}, clusters)["/"], nil); err != nil {
				t.Fatal(err)
			}
			path := filepath.Join(t.TempDir(), "routes.json")
			if err := os.WriteFile(path, []byte(file), 0o600); err != nil {
				t.Fatal(err)
			}
			router, err := warren.FromEnv(warren.Environ([]string{"RMQ_ROUTES_FILE=" + path, "RMQ_USERNAME=a", "RMQ_PASSWORD=b"}))
			if err != nil {
				t.Fatalf("%s: %v\n%s", name, err, file)
			}
			defer router.Close(t.Context())
			parsed, _ := routes.Parse(file)
			for _, q := range r.approved.Queues {
				route := parsed.Queues[q.Name]
				class := parsed.Classes[route.Class]
				home := cmp.Or(route.Cluster, class.Cluster)
				if route.Phase != routes.Settled {
					home = cmp.Or(route.Old, class.Old)
				}
				homes = append(homes, "n/"+home)
			}
			return homes
		}
		before := tell()
		r.s.Spec.Classes = edit.classes
		r.approve()
		var after []string
		for _, q := range r.approved.Queues {
			after = append(after, q.Target)
		}
		if got := tell(); !slices.Equal(got, before) {
			t.Errorf("%s: the approval sends publishers to %q\n%s", name, got, file)
		}
		for _, step := range []struct {
			home  v1alpha1.SplitHome
			phase v1alpha1.CutoverPhase
			want  []string
		}{
			{v1alpha1.HomePrevious, v1alpha1.CutoverSwitching, before}, {v1alpha1.HomeTarget, v1alpha1.CutoverDraining, after},
			{v1alpha1.HomeTarget, v1alpha1.CutoverSwitching, after}, {v1alpha1.HomePrevious, v1alpha1.CutoverDraining, before},
			{v1alpha1.HomePrevious, v1alpha1.CutoverSettled, before}, {v1alpha1.HomeTarget, v1alpha1.CutoverSettled, after},
		} {
			if r.put(step.home, step.phase); !slices.Equal(tell(), step.want) {
				t.Errorf("%s, %s %s: publishers go to %q, want %q\n%s", name, step.home, step.phase, tell(), step.want, file)
			}
		}
	}
}

func TestAnEditIsNotReportedAsAChangeOfTheTopology(t *testing.T) {
	for name, edit := range edits {
		r := newRetired(t)
		r.s.Spec.Classes = edit.classes
		now := r.plan()
		want := "the classes or sharedQueues have changed since plan " + r.approved.Hash + " was approved: review the new plan and set approvedPlan: " + now.Hash
		if got := Judge(r.s, r.approved, now, nil); got.Stands || got.Stale != want {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestAnEditThatCannotBeExecutedIsBlocked(t *testing.T) {
	for code, change := range map[split.Code]func(*retired){
		split.Unassigned: func(r *retired) {
			r.s.Spec.Classes[0].Queues, r.s.Spec.UnassignedQueues = []string{"calm"}, v1alpha1.UnassignedLeave
		},
		split.CutoverInProgress: func(r *retired) {
			r.s.Status.Classes[1].Phase, r.s.Spec.Classes[1] = v1alpha1.CutoverDraining, classOn("b", "c", "^b")
		},
		split.HomeUnreadable: func(r *retired) {
			r.s.Spec.Classes[1] = classOn("b", "c", "^b")
			delete(r.clusters, "n/b")
		},
		split.SourceIsTarget: func(r *retired) { r.s.Spec.Classes[1] = classOn("b", "old", "^b") },
		split.QueueTypeFixed: func(r *retired) {
			r.s.Spec.Classes[0].QueueType, r.clusters["n/b"].Has.Queues[0].Type = v1alpha1.SplitToClassic, broker.Classic
		},
		split.PolicyConflicts: func(r *retired) {
			r.s.Spec.Classes[1] = classOn("b", "a", "^b")
			r.clusters["n/b"].Has.Policies = []broker.Policy{{VHost: "/", Name: "short", Pattern: ".*", ApplyTo: broker.ApplyToQueues,
				Definition: map[string]any{"max-length": int64(5)}}}
		},
	} {
		r := newRetired(t)
		change(r)
		if plan := r.plan(); plan.Executable || plan.Findings[0].Code != code {
			t.Errorf("want %s: %+v", code, plan.Findings)
		}
	}
}

func TestANewTargetKeepsTheQueuesOfOtherApplications(t *testing.T) {
	r := newRetired(t)
	r.clusters["n/c"] = &split.Source{Identity: "c", Has: definitions.Document{Queues: []broker.Queue{{VHost: "/", Name: "billing", Durable: true}}}}
	r.s.Spec.Classes[0] = classOn("a", "c", "^a")
	for range 2 { // the second plan follows the approved one
		if foreign := r.approve().Relays.Foreign; !slices.Equal(foreign, []Queue{{VHost: "/", Name: "billing"}}) {
			t.Errorf("the foreign queues are %v", foreign)
		}
	}
}

func TestEditsBeforeTheRetirement(t *testing.T) {
	r := newRetired(t)
	r.s.Spec.SourceRetention, r.s.Spec.Classes[0].Name = nil, "renamed"
	plan := r.approve()
	if move := plan.Relays.MoveOf("renamed"); move.From != relay.Source || !slices.Equal(move.Origins, []string{relay.Source}) {
		t.Errorf("a renamed class cannot roll back: its move is %+v", move)
	}
	if !relay.Arrived(relay.Current(r.s, plan), plan, "renamed") || plan.Queues[0].From != relay.Source || len(moving(plan)) > 0 {
		t.Errorf("a renamed class begins again: %+v", plan.Queues)
	}

	r = newRetired(t)
	r.s.Spec.SourceRetention, r.s.Status.Classes = nil, nil
	r.put(v1alpha1.HomeSource, v1alpha1.CutoverSettled)
	r.clusters["n/old"].Consumers, r.s.Spec.Classes = r.clusters["n/a"].Consumers, edits["move a pattern"].classes
	for range 2 {
		if plan := r.approve(); !plan.Queues[0].Reclassified || found(plan, split.ConsumersChangeService) == "" {
			t.Errorf("a.busy does not wait for its consumers: %+v, %+v", plan.Queues[0], plan.Findings)
		}
	}
}

func TestAnEditWaitsForATargetThatNeverStarted(t *testing.T) {
	r := newRetired(t)
	r.s.Spec.Classes = append(r.s.Spec.Classes, classOn("new", "x", "^new"))
	r.approve()
	r.s.Spec.Classes[2] = classOn("new", "y", "^new")
	if plan := r.plan(); plan.Executable || found(plan, split.HomeUnreadable) != "x: it is stopped" {
		t.Errorf("%+v", plan.Findings)
	}
}

func TestAPatternThatMovesNothingNeedsNoApprovalAfterTheRetirement(t *testing.T) {
	r := newRetired(t)
	r.approved.Relays.Foreign = []Queue{{VHost: "/", Name: "foreign"}, {VHost: "/", Name: "new"}}
	r.clusters["n/a"].Has.Queues = append(r.clusters["n/a"].Has.Queues, broker.Queue{VHost: "/", Name: "new", Type: broker.Quorum, Durable: true})
	r.s.Spec.Classes[0].Queues = []string{"^a", "^new"}
	plan := r.plan()
	if plan.Succeed(r.approved); Judge(r.s, r.approved, plan, nil) != (Approval{Adopt: true, Stands: true}) || len(plan.Relays.Foreign) != 1 {
		t.Errorf("%+v, with the foreign queues %v", Judge(r.s, r.approved, plan, nil), plan.Relays.Foreign)
	}

	// An earlier release has stored such a pattern apart, where it takes no queue from another class.
	r.s.Spec.Classes[0].Queues, r.approved.Relays.Added = []string{"^a", "^b"}, []split.AddedPattern{{Class: "a", Pattern: "^b"}}
	if NeedsPlan(r.s, r.approved, time.Unix(1e9, 0)) {
		t.Error("the stored pattern counts as an edit")
	}
}

func TestSplitsThatDoNotFitTogether(t *testing.T) {
	r := newRetired(t)
	in := split.Read(r.s.Spec, r.s.Namespace)
	for key := range in.Targets {
		in.Targets[key] = split.Target{Capabilities: r.can}
	}
	const other = "warren-0123456789ab-"
	in.Source, in.Owner, in.Splits = *r.clusters["n/old"], relay.Owner(r.s), map[string]string{other: "ClusterSplit first"}
	in.Source.Has.Exchanges = append(in.Source.Has.Exchanges, broker.Exchange{VHost: "/", Name: other + "0123456789abcdef-relay-durable"})
	in.Migrated = map[Queue]string{{VHost: "/", Name: "a.calm"}: "n/a", {VHost: "/", Name: "b.q"}: "n/c"}
	if plan := planner.Make(in); found(plan, split.AlreadySplit) != "/ on old (ClusterSplit first)" || found(plan, split.AlreadyMoved) != "b.q (on c)" {
		t.Errorf("%+v", plan.Findings)
	}
}

func TestAnEditFindsALaterQueueWithoutAClassWhereItIsNoRelay(t *testing.T) {
	r := newRetired(t)
	r.s.Spec.SourceRetention = nil
	for name, c := range r.clusters {
		q := broker.Queue{VHost: "/", Name: "later", Type: broker.Quorum, Durable: true}
		if name != "n/b" {
			q.Policy = new(relay.Owner(r.s) + "0123456789abcdef-relay")
		}
		c.Has.Queues = append(c.Has.Queues, q)
	}

	r.s.Spec.Classes[0].Name = "renamed"
	listed := func(q split.Queue) bool { return q.Name == "later" }
	if plan := r.plan(); !plan.Executable || slices.ContainsFunc(plan.Queues, listed) {
		t.Errorf("an unrelated edit has the queues %+v and the findings %+v", plan.Queues, plan.Findings)
	}

	r.s.Spec.Classes[0].Queues = []string{"^a", "^later"}
	if got := moving(r.plan()); !slices.Equal(got, []string{"later n/b>n/a"}) {
		t.Errorf("with a class for it, the plan moves %v", got)
	}
}

func TestALaterQueueWithAHomeOfItsOwnDoesNotBlockAPlan(t *testing.T) {
	for _, kind := range []broker.QueueType{broker.Quorum, broker.Stream} {
		r := newRetired(t)
		r.s.Spec.SourceRetention = nil
		for name, c := range r.clusters {
			q := broker.Queue{VHost: "/", Name: "a.later", Type: kind, Durable: true, Consumers: new(int64(1))}
			if name != "n/b" {
				q.Type = broker.Quorum
				q.Policy = new(relay.Owner(r.s) + "0123456789abcdef-relay")
			}
			c.Has.Queues = append(c.Has.Queues, q)
		}

		r.s.Spec.Classes[0].Name = "renamed"
		if plan := r.approve(); slices.ContainsFunc(plan.Queues, func(q split.Queue) bool { return q.Name == "a.later" }) {
			t.Errorf("the plan lists the %s queue", kind)
		}
	}
}
