package planner

import (
	"encoding/json"
	"testing"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// replan makes the next plan as the operator does, from the stored form of the previous one.
func replan(t *testing.T, in split.Input, previous *split.Plan) *split.Plan {
	t.Helper()
	stored, err := json.Marshal(previous)
	if err == nil {
		err = json.Unmarshal(stored, &in.Reviewed)
	}
	if err != nil {
		t.Fatal(err)
	}

	plan := Make(in)
	plan.KeepHash(in.Reviewed)
	return plan
}

func TestOnlyRoutineAdditionsKeepTheHash(t *testing.T) {
	type document = definitions.Document
	declare := func(q broker.Queue) func(*document) {
		return func(d *document) {
			d.Queues = append(d.Queues, q)
			d.Bindings = append(d.Bindings, bind("ev", q.Name, q.Name))
		}
	}

	for name, c := range map[string]struct {
		change    func(*document)
		keeps     bool
		additions int
	}{
		"another queue":        {declare(queue("runtime.c")), true, 2},
		"the new one is gone":  {func(d *document) { d.Queues = d.Queues[:1] }, true, 0},
		"a queue of no class":  {declare(queue("other")), false, 1},
		"a queue with a note":  {declare(queue("runtime.c", with("x-max-priority", int64(5)))), false, 1},
		"another vhost":        {declare(queue("runtime.c", func(q *broker.Queue) { q.VHost = "new" })), false, 1},
		"an old queue is gone": {func(d *document) { d.Queues = d.Queues[1:] }, false, 1},
		"an old queue's key":   {func(d *document) { d.Bindings[0].RoutingKey = "other" }, false, 1},
		"a new exchange for an old queue too": {func(d *document) {
			d.Exchanges = append(d.Exchanges, exchange("new", "fanout"))
			d.Bindings = append(d.Bindings, bind("new", "runtime.b", ""), bind("new", "runtime.a", ""))
		}, false, 0},
		"a new policy": {func(d *document) {
			d.Policies = []broker.Policy{{VHost: "/", Name: "p", Pattern: "runtime.b", ApplyTo: broker.ApplyToQueues,
				Definition: map[string]any{"max-length": int64(500)}}}
		}, false, 0},
	} {
		for _, relays := range []split.RelayMode{split.RelaysNever, split.RelaysAlways} {
			in := two(t, document{Exchanges: []broker.Exchange{exchange("ev", "direct")}})
			in.Options.Relays = relays
			declare(queue("runtime.a"))(&in.Source.Has)
			first := Make(in)

			declare(queue("runtime.b"))(&in.Source.Has)
			second := replan(t, in, first)
			if second.Hash != first.Hash || Make(in).Hash == first.Hash {
				t.Fatalf("plan %s became %s, and is %s by itself", first.Hash, second.Hash, Make(in).Hash)
			}

			c.change(&in.Source.Has)
			third := replan(t, in, second)
			if added := third.RoutineAdditions(first); (third.Hash == first.Hash) != c.keeps || len(added) != c.additions {
				t.Errorf("%s, relay mode %d: plan %s became %s, with the additions %v", name, relays, first.Hash, third.Hash, added)
			}
		}
	}
}

func TestWithRelaysANewQueueMayBringItsExchange(t *testing.T) {
	type document = definitions.Document
	forward := func(d *document, from, to string) {
		d.Bindings = append(d.Bindings, broker.Binding{VHost: "/", Source: from, Destination: to, ToExchange: true})
	}
	declare := func(d *document, name string) {
		d.Queues = append(d.Queues, queue(name))
		d.Exchanges = append(d.Exchanges, exchange(name, "fanout"))
		d.Bindings = append(d.Bindings, bind(name, name, ""))
		forward(d, "ev", name)
	}

	for name, c := range map[string]struct {
		change func(*document)
		keeps  bool
	}{
		"a chain of new exchanges": {func(d *document) {
			d.Exchanges = append(d.Exchanges, exchange("new", "topic"))
			forward(d, "new", "runtime.b")
		}, true},
		"an exchange that is not bound yet": {func(d *document) { d.Exchanges = append(d.Exchanges, exchange("new", "topic")) }, true},
		"a binding to an old exchange":      {func(d *document) { forward(d, "runtime.b", "runtime.a") }, false},
		"the type of a plugin":              {func(d *document) { d.Exchanges[2].Type = "x-random" }, false},
		"an alternate exchange":             {func(d *document) { d.Exchanges[2].Arguments = map[string]any{"alternate-exchange": "ev"} }, false},
		"a subscriber": {func(d *document) {
			d.Queues = append(d.Queues, queue("amq.gen-1", func(q *broker.Queue) { q.Exclusive = true }))
			d.Bindings = append(d.Bindings, bind("runtime.b", "amq.gen-1", ""))
		}, false},
	} {
		for _, relays := range []split.RelayMode{split.RelaysNever, split.RelaysAlways} {
			in := two(t, document{Exchanges: []broker.Exchange{exchange("ev", "fanout")}})
			in.Options.Relays = relays
			declare(&in.Source.Has, "runtime.a")
			first := Make(in)

			plan := first
			for _, endpoint := range []string{"runtime.b", "runtime.c", "runtime.d"} {
				declare(&in.Source.Has, endpoint)
				plan = replan(t, in, plan)
				if (plan.Hash == first.Hash) != (relays == split.RelaysAlways) {
					t.Fatalf("relay mode %d: with %s, plan %s became %s", relays, endpoint, first.Hash, plan.Hash)
				}
			}

			c.change(&in.Source.Has)
			plan = replan(t, in, plan)
			want := c.keeps && relays == split.RelaysAlways
			if added := plan.RoutineAdditions(first); (plan.Hash == first.Hash) != want || added[split.Object{VHost: "/", Name: "runtime.b"}] != want {
				t.Errorf("%s, relay mode %d: plan %s became %s, with the additions %v", name, relays, first.Hash, plan.Hash, added)
			}
		}
	}
}
