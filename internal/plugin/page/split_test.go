package page

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
)

func TestThePageOfASplitNamesTheNextStep(t *testing.T) {
	at := metav1.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	s := &v1alpha1.ClusterSplit{ObjectMeta: metav1.ObjectMeta{Namespace: "n", Name: "shop", CreationTimestamp: at}}
	s.Spec.Source.ClusterRef = &v1alpha1.PolicyClusterReference{Name: "old"}
	only := func(name string, status metav1.ConditionStatus, reason, message string) {
		s.Status.Conditions = []metav1.Condition{{Type: name, Status: status, Reason: reason, Message: message, LastTransitionTime: at}}
	}
	shows := func(texts ...string) {
		t.Helper()
		var out strings.Builder
		if err := Split(&out, s, at.Add(time.Minute)); err != nil {
			t.Fatal(err)
		}
		for _, text := range texts {
			if !strings.Contains(strings.Join(strings.Fields(out.String()), " "), text) {
				t.Errorf("%q is not in\n%s", text, &out)
			}
		}
	}
	s.Status.Plan = &v1alpha1.SplitPlan{Hash: "b41f9c02", Classes: []v1alpha1.SplitClassPlan{{Name: "orders", Target: "orders", Queues: 3}},
		Findings: []v1alpha1.SplitFinding{{Reason: "Unassigned", InTheWay: true, Count: 1, Examples: []string{"mail\x1b"}, Message: "Add a class."}}}
	only(v1alpha1.ConditionExecutable, metav1.ConditionFalse, v1alpha1.ReasonInTheWay, "blocked")
	shows(`Blocker Unassigned (1): mail\x1b Add a class.`, "Next: fix")

	only(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
	shows("kubectl warren approve -n n csplit/shop b41f9c02")

	s.Spec.ApprovedPlan = s.Status.Plan.Hash
	s.Status.Classes = []v1alpha1.SplitClassStatus{{Name: "orders", Home: v1alpha1.HomeTarget, Phase: v1alpha1.CutoverDraining, Since: at, WaitsFor: "clients"}}
	s.Status.Relays = &v1alpha1.SplitRelayStatus{Budgets: []v1alpha1.RelayBudget{{Cluster: "old", Bytes: new(int64(1 << 30))}}}
	only(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonClientsMissing, "user shop has not reconnected")
	shows("orders orders 3 Target Draining 60s clients", "old 1Gi ?", "user shop has not reconnected", "Next: restart")

	s.Status.Clusters = []v1alpha1.SplitClusterStatus{{Name: "n/earlier", Deletable: true}}
	only(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "")
	s.Status.Relays.SourceIdle = true
	shows("n/earlier can be deleted", "Source no application uses it", "irreversible", `"sourceRetention": "168h"`)

	s.Status.Traffic = &v1alpha1.SplitTrafficStatus{Forecast: &v1alpha1.SplitForecast{Gain: 2, LowestGain: 1.5,
		Publishers: []v1alpha1.SplitPublisher{{Application: "user shop", Use: "shop-orders"}}}}
	shows("Estimated gain: 1.50 to 2.00 times", "user shop shop-orders")

	s.Status.Traffic = &v1alpha1.SplitTrafficStatus{
		Cutovers:   []v1alpha1.CutoverTraffic{{Flows: []v1alpha1.CutoverFlow{{Name: "mail", State: v1alpha1.FlowAwaited, Before: 120}}}},
		Crossings:  []v1alpha1.SplitCrossing{{From: "a", To: "b", Queues: "mail\x1b", Rate: 250, Remedy: "point it at b"}},
		Unconsumed: []string{"jobs has a backlog"},
	}
	shows("mail 120/s ? Awaited", `250/s from an unknown publisher on a to mail\x1b on b Remedy: point it at b`,
		"Warning: jobs has a backlog", "Next: start the consumers")
}

func TestThePageOfASplitBeginsWithOneAnswer(t *testing.T) {
	is := func(name string, status metav1.ConditionStatus, reason string) []metav1.Condition {
		return []metav1.Condition{{Type: name, Status: status, Reason: reason, Message: "the cause"}}
	}
	ready := is(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady)
	calm := is(v1alpha1.ConditionAlarmsClear, metav1.ConditionTrue, "")

	for want, c := range map[string]struct{ ofSplit, ofCluster []metav1.Condition }{
		"Messages flow. Cluster a has no alarm":    {ready, calm},
		"Messages flow. The load of a is unknown.": {ready, nil},
		"Messages flow. Cluster a is overloaded: the cause.\nNext: find the cause: kubectl warren advise -n n a": {
			ready, is(v1alpha1.ConditionAlarmsClear, metav1.ConditionFalse, v1alpha1.ReasonAlarm)},
		"Some messages may not reach their consumers: the cause.": {
			is(v1alpha1.ConditionRelaysHealthy, metav1.ConditionFalse, v1alpha1.ReasonRelaysDegraded), calm},
		"Nothing has moved yet.": {nil, calm},
	} {
		s := &v1alpha1.ClusterSplit{Status: v1alpha1.ClusterSplitStatus{Conditions: c.ofSplit}}
		cluster := v1alpha1.WorkloadCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "n", Name: "a"}}
		cluster.Status.Conditions = c.ofCluster

		var out strings.Builder
		if err := Split(&out, s, time.Time{}, cluster); err != nil || !strings.HasPrefix(out.String(), want) {
			t.Errorf("the page does not begin with %q (%v):\n%s", want, err, &out)
		}
	}
}
