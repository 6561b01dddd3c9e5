package clustersplit

import (
	"context"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/execution"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
	"github.com/warren-mq/warren/internal/reconciler/writes"
)

func TestOnlyAnExecutedRemovalTakesACopyOutOfTheRecord(t *testing.T) {
	for name, c := range map[string]struct {
		want              record.Shape
		unavailable, kept bool
	}{
		"executed":              {},
		"failed":                {unavailable: true, kept: true},
		"part of a replacement": {want: record.AnyShape, kept: true},
	} {
		t.Run(name, func(t *testing.T) {
			exchange := broker.Exchange{VHost: "/", Name: "x", Type: "topic"}
			server := brokertest.New(t, brokertest.V4)
			server.AddExchange(exchange)
			api, err := server.Connector().Connect(server.Target("test"))
			if err != nil {
				t.Fatal(err)
			}
			m := &member{seen: &relay.Cluster{Key: "a"}}
			m.Client = api

			entry := &record.Entry{Want: c.want, Copies: map[string]record.Copy{"a": {Written: true}}}
			d := relay.Decision{
				Record:  relay.Record{VHosts: map[string]map[string]*record.Entry{"/": {record.ExchangeID("x"): entry}}},
				Actions: map[string][]broker.Action{"a": {{Verb: broker.DropExchange, Exchange: exchange}}},
			}
			server.Unavailable(c.unavailable)
			w := &relayWrites{members: members{m}, decision: &d}
			w.writeTopology(prerequisites{})
			if err := w.run(t.Context(), time.Now); (err != nil) != c.unavailable {
				t.Errorf("the failure is %v", err)
			}

			if _, kept := entry.Copies["a"]; kept != c.kept {
				t.Errorf("the copies are %+v", entry.Copies)
			}
		})
	}
}

func TestWhatTheWritesOfTheTopologyNeed(t *testing.T) {
	s := someSplit()
	exchange := func(name string) broker.Exchange { return broker.Exchange{VHost: "/", Name: name, Type: "topic"} }
	actions := map[string]broker.Action{
		"marker":      {Verb: broker.DeclareExchange, Exchange: exchange(relay.Marker(s, "a"))},
		"removal":     {Verb: broker.DropExchange, Exchange: exchange("old")},
		"declaration": {Verb: broker.DeclareExchange, Exchange: exchange("new")},
		"policy":      {Verb: broker.PutPolicy, Policy: broker.Policy{VHost: "/", Name: "p", Pattern: "q", Definition: map[string]any{"max-length": 1}}},
	}

	for failed, want := range map[string][]string{
		"nothing":               {"declaration", "marker", "policy", "removal"},
		"the record of copies":  {"declaration", "policy"},
		"the record of users":   {"declaration", "policy", "removal"},
		"the limit of the hold": {"declaration", "policy"},
	} {
		m, server := fakeMember(t, "a")
		server.AddExchange(exchange("old"))
		names := slices.Sorted(maps.Keys(actions))
		w := &relayWrites{split: s, members: members{m}, decision: &relay.Decision{Actions: map[string][]broker.Action{}}}
		for _, name := range names {
			w.decision.Actions["a"] = append(w.decision.Actions["a"], actions[name])
		}

		earlier := func(name string) *writes.Write {
			if name == failed {
				return w.Known(errRefused)
			}
			return w.Known(nil)
		}
		topology := w.writeTopology(prerequisites{recorded: earlier("the record of copies"), lossesRecorded: earlier("the record of users"),
			closed: bySite{{"a", "/"}: earlier("the limit of the hold")}})
		_ = w.run(t.Context(), time.Now)

		var sent []string
		for i, a := range w.actions {
			if a.Succeeded() {
				sent = append(sent, names[i])
			}
		}
		if !slices.Equal(sent, want) {
			t.Errorf("when %s fails, the writes are %q", failed, sent)
		}
		if routes := topology.routes[site{"a", "/"}]; len(routes) != 2 {
			t.Errorf("the opening of the vhost needs %d writes", len(routes))
		}
	}
}

func TestABindingWaitsForTheQueuesBeforeIt(t *testing.T) {
	m, server := fakeMember(t, "a")
	var actions []broker.Action
	for _, name := range []string{"one", "two", "three"} {
		actions = append(actions, broker.Action{Verb: broker.DeclareQueue, Queue: broker.Queue{VHost: "/", Name: name, Durable: true}})
	}
	actions = append(actions, broker.Action{Verb: broker.Bind, Binding: broker.Binding{VHost: "/", Source: "amq.fanout", Destination: "three"}})
	m.Client = slowDeclarations{m.Client}

	w := &relayWrites{split: someSplit(), members: members{m}, decision: &relay.Decision{Actions: map[string][]broker.Action{"a": actions}}}
	w.writeTopology(prerequisites{})
	check(t, w.run(t.Context(), time.Now))

	if !slices.ContainsFunc(server.Bindings("/"), func(b broker.Binding) bool { return b.Source == "amq.fanout" }) {
		t.Error("the queue is not bound")
	}
}

// slowDeclarations lets any write that does not wait for a queue overtake it.
type slowDeclarations struct{ broker.Client }

func (c slowDeclarations) PutQueue(ctx context.Context, q broker.Queue) error {
	time.Sleep(20 * time.Millisecond)
	return c.Client.PutQueue(ctx, q)
}

func TestACutoverBeginsOnlyAfterItsCensusIsStored(t *testing.T) {
	for fails, want := range map[string]v1alpha1.CutoverPhase{"nothing": v1alpha1.CutoverSwitching, "apply": v1alpha1.CutoverSettled} {
		s := someSplit()
		s.Status.Classes = []v1alpha1.SplitClassStatus{{Name: "a", Home: v1alpha1.HomeSource, Phase: v1alpha1.CutoverSettled}}
		out := &Relayed{Decision: relay.Decision{
			Record:  recordOfExchanges(1),
			Classes: []v1alpha1.SplitClassStatus{{Name: "a", Home: v1alpha1.HomeTarget, Phase: v1alpha1.CutoverSwitching}},
		}}

		k := newStorage(t)
		k.fails = fails
		m, _ := fakeMember(t, relay.Source)
		_ = k.operator().writeRelays(t.Context(), s, &execution.Course{Plan: &split.Plan{}}, members{m}, followingDecision{unknown: errRefused}, 0, out)

		if got := out.Classes[0].Phase; got != want {
			t.Errorf("when %s fails, the class is %s", fails, got)
		}
	}
}

func TestASlowReadingLeavesMoreTimeForWrites(t *testing.T) {
	for reading, want := range map[time.Duration]time.Duration{time.Second: shortestWriting, 30 * time.Second: 90 * time.Second, time.Hour: longestWriting} {
		if got := writingAfter(reading); got != want {
			t.Errorf("after %s of reading, the writes get %s", reading, got)
		}
	}
}
