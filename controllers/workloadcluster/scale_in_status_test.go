package workloadcluster

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/kube/status/statustest"
)

// TestSpreadingIsRecorded: nodes that join are recorded before the first of them is made, and stay so until their queues have moved. The
// cluster is ready all the while.
func TestSpreadingIsRecorded(t *testing.T) {
	scaling := func(from, to int32) *v1alpha1.ScalingStatus {
		return &v1alpha1.ScalingStatus{From: from, To: to, Verdict: v1alpha1.ScalingSafe, SteppedAt: &metav1.Time{Time: noon.Add(-time.Minute)}}
	}
	for _, c := range []struct {
		name     string
		have     int
		before   *v1alpha1.ScalingStatus
		next     gate.ScaleDecision
		from, to int32 // 0 for nothing
		stepped  time.Time
		Reason   string
	}{
		{"nothing", 3, nil, gate.ScaleDecision{Verb: gate.ScaleRest}, 0, 0, time.Time{}, v1alpha1.ReasonReady},
		{"nodes are to join", 2, nil, gate.ScaleDecision{}, 2, 3, time.Time{}, v1alpha1.ReasonReady},
		{"a cluster that is new", 0, nil, gate.ScaleDecision{}, 0, 0, time.Time{}, v1alpha1.ReasonReady},
		{"they have joined", 3, scaling(2, 3), gate.ScaleDecision{Verb: gate.ScaleMove, Why: "x", Left: 4}, 2, 3, noon, v1alpha1.ReasonSpreadingQueues},
		{"something is in the way", 3, scaling(2, 3), gate.ScaleDecision{Verb: gate.ScaleWait, Why: "x"}, 2, 3, noon.Add(-time.Minute), v1alpha1.ReasonSpreadingQueues},
		{"it is done", 3, scaling(2, 3), gate.ScaleDecision{Verb: gate.ScaleRest}, 0, 0, time.Time{}, v1alpha1.ReasonReady},
		{"members are missing", 3, nil, gate.ScaleDecision{Verb: gate.ScaleJudged, Why: "x"}, 3, 3, time.Time{}, v1alpha1.ReasonSpreadingQueues},
		{"nodes left before", 3, scaling(5, 3), gate.ScaleDecision{Verb: gate.ScaleJudged, Why: "x"}, 3, 3, time.Time{}, v1alpha1.ReasonSpreadingQueues},
	} {
		t.Run(c.name, func(t *testing.T) {
			in := healthy()
			in.HaveNodes, in.Spreading, in.Scale, in.Object.Status.Scaling = c.have, c.next, gate.ScaleDecision{Verb: gate.ScaleRest}, c.before
			out := ForCluster(in, noon)
			statustest.ExpectCondition(t, out.Conditions, v1alpha1.ConditionReady, metav1.ConditionTrue, c.Reason, "")
			got := out.Scaling
			if got == nil {
				got = &v1alpha1.ScalingStatus{}
			}
			if got.From != c.from || got.To != c.to || (got.SteppedAt == nil) != c.stepped.IsZero() || got.SteppedAt != nil && !got.SteppedAt.Time.Equal(c.stepped) {
				t.Errorf("%+v", got)
			}
		})
	}
}

// TestWhatWasSaidOfNodesThatLeaveStays: a node that has stopped for ever is forgotten only if the status says that nothing is lost with it. That stays while
// all nodes stop and start together, and when another number of nodes is wanted while nobody can be asked.
func TestWhatWasSaidOfNodesThatLeaveStays(t *testing.T) {
	waits := gate.ScaleDecision{Verb: gate.ScaleWait, Why: "the broker does not answer"}
	for _, c := range []struct {
		name     string
		replicas int32
		stop     gate.StopVerb
		next     gate.ScaleDecision
	}{
		{"all stop", 0, gate.StopAll, gate.ScaleDecision{}},
		{"all are stopped", 0, gate.StopRest, gate.ScaleDecision{}},
		{"all start", 3, gate.StopStart, gate.ScaleDecision{}},
		{"they are back", 3, gate.StopForget, gate.ScaleDecision{}},
		{"fewer are wanted", 2, gate.StopNone, waits},
		{"fewer are wanted while a node is forgotten", 1, gate.StopNone, gate.ScaleDecision{Verb: gate.ScaleForget}},
		{"fewer are wanted while a node comes back", 1, gate.StopNone, gate.ScaleDecision{Verb: gate.ScaleReturn}},
		{"more are wanted", 4, gate.StopNone, waits},
	} {
		t.Run(c.name, func(t *testing.T) {
			in := healthy()
			in.Object.Spec.Replicas, in.HaveNodes, in.Scale, in.Stop = &c.replicas, 4, c.next, gate.StopDecision{Verb: c.stop, Members: 4}
			in.Object.Status.Scaling = &v1alpha1.ScalingStatus{From: 5, To: 3, Verdict: v1alpha1.ScalingSafe}
			if got := ForCluster(in, noon).Scaling; got == nil || got.From != 5 || got.To != 3 || got.Verdict != v1alpha1.ScalingSafe {
				t.Errorf("%+v", got)
			}
		})
	}
}

// TestBudgetsThatCollide: with a budget of somebody else beside Warren's own nothing can be evicted. The cluster serves on.
func TestBudgetsThatCollide(t *testing.T) {
	for _, c := range []struct {
		nodes   int32
		budgets []string
		Reason  string
	}{
		{3, nil, v1alpha1.ReasonAsExpected},
		{3, []string{"theirs"}, v1alpha1.ReasonBudgetsCollide},
		{1, []string{"theirs"}, v1alpha1.ReasonAsExpected}, // Warren has none for a single node
		{1, []string{"theirs", "another"}, v1alpha1.ReasonBudgetsCollide},
	} {
		in := healthy()
		in.Object.Spec.Replicas, in.Budgets = &c.nodes, c.budgets
		got := scaledIn(in, c.nodes)
		if got.Status != metav1.ConditionTrue || got.Reason != c.Reason || c.Reason == v1alpha1.ReasonBudgetsCollide && !strings.Contains(got.Message, "delete theirs") {
			t.Errorf("%d nodes, budgets %v: %+v", c.nodes, c.budgets, got)
		}
	}
}
