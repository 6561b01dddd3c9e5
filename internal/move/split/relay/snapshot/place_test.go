package snapshot_test

import (
	"testing"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

func TestWhichClustersALaterQueueReaches(t *testing.T) {
	// unbound leaves a queue with relays on all clusters, and without the binding that they were created for.
	for _, c := range []struct {
		name string
		want split.Reach
		do   func(*relaytest.World)
	}{
		{"without a binding", split.SourceAndTarget, (*relaytest.World).Settle},
		{"with a binding", split.Everywhere, func(w *relaytest.World) { w.Bind(relay.Source, "events", "a.new", "k") }},
		{"shared", split.SharedCopies, func(w *relaytest.World) { w.Plan.Relays.SharedQueues = []string{"new"} }},
	} {
		w := relaytest.New(t, false)
		w.Declare(relay.Source, "a.new")
		c.do(w)

		snap := w.Snapshot()
		v := snap.VHost("/")
		q := v.Queue("a.new")
		if q.Reach != c.want {
			t.Errorf("%s: its reach is %s, want %s", c.name, q.Reach, c.want)
		}
		if got := snap.Expects(q, v.Site("b")); got == (c.want == split.SourceAndTarget) {
			t.Errorf("%s: it is expected on the target of another class: %t", c.name, got)
		}
	}
}

func TestWhichQueuesGetLinks(t *testing.T) {
	relaytest.Run(t, []relaytest.Case{
		{Name: "one without a class, which stays on the source", Want: "other:a>old other:b>old", Do: func(w *relaytest.World) {
			w.Declare(relay.Source, "other")
			w.Settle()
		}},
		{Name: "none on a former target", Want: "a.new:a>old", Not: "a.new:b>old", Do: func(w *relaytest.World) {
			w.Cluster("b").Former = true
			w.Fill("b", w.Declare("b", "a.new").Name, 1, 1)
			w.Declare(relay.Source, "a.new")
			w.Settle()
		}},
	})
}

func TestTheCopyAtHomeStandsForItsQueue(t *testing.T) {
	w := relaytest.New(t, false)
	w.MoveAll()
	if got := w.Snapshot().VHost("/").Queue("a.q").AnyCopy(); got != w.Queue("a", "a.q") {
		t.Errorf("got %+v", got)
	}
}

func TestAClusterIsLeftWhenItsOwnClassesHaveArrived(t *testing.T) {
	w := relaytest.New(t, false)
	w.MoveAll()
	w.Reclassify("a.q")

	if snapshot.Arrived(w.Split, w.Plan, "b") {
		t.Error("the status of an earlier move counts as an arrival")
	}
	if _, left := snapshot.Left(w.Split, w.Plan, relay.Source); !left {
		t.Error("a move between two targets keeps the source in use")
	}
}

func TestTheBrokerDecidesBetweenPoliciesOfEqualPriority(t *testing.T) {
	w := relaytest.New(t, false)
	tied := []broker.Policy{
		{Name: "first", Pattern: ".*", ApplyTo: broker.ApplyToQueues, Definition: map[string]any{"max-length": int64(1)}},
		{Name: "second", Pattern: ".*", ApplyTo: broker.ApplyToQueues, Definition: map[string]any{"max-length": int64(2)}},
	}
	w.On(relay.Source).Policies = tied
	w.On(relay.Source).OperatorPolicies = tied
	site := w.Snapshot().VHost("/").Site(relay.Source)
	q := &broker.Queue{Name: "q", Type: broker.Classic, Policy: new("first"), OperatorPolicy: new("second")}

	for kind, want := range map[snapshot.PolicyKind]string{snapshot.Ordinary: "first", snapshot.Operator: "second"} {
		if got := site.BasePolicy(kind, q).Name; got != want {
			t.Errorf("got policy %q, want %q", got, want)
		}
	}
}
