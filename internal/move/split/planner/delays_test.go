package planner

import (
	"testing"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

func TestAPlanNamesItsDelayQueues(t *testing.T) {
	ttl := with("x-message-ttl", int64(120_000))
	consumed := func(q *broker.Queue) { q.Consumers = new(int64(1)) }
	expired := func(q *broker.Queue) { q.Published = new(int64(9)) }
	waiting := func(q *broker.Queue) {
		q.Arguments["x-dead-letter-exchange"] = "events"
		q.Messages = new(int64(5))
	}

	for name, c := range map[string]struct {
		queue          broker.Queue
		kept, restarts string
	}{
		"a TTL":              {queue: queue("worker.d", waiting, ttl), kept: "worker.d (2m0s)"},
		"a consumer":         {queue: queue("worker.d", waiting, ttl, consumed)},
		"expired messages":   {queue: queue("worker.d", waiting, expired), kept: "worker.d (per-message TTL)"},
		"no expired message": {queue: queue("worker.d", waiting), restarts: "worker.d (no known TTL)"},
	} {
		p := Make(crossing(t, definitions.Document{Queues: []broker.Queue{c.queue}}))
		if kept, restarts := finding(p, split.DelaysKept), finding(p, split.DelayMayRestart); kept != c.kept || restarts != c.restarts {
			t.Errorf("%s: %q is kept, and %q restarts", name, kept, restarts)
		}

		consumed(&c.queue)
		if other := Make(crossing(t, definitions.Document{Queues: []broker.Queue{c.queue}})); other.Hash != p.Hash {
			t.Errorf("%s: the delay enters the hash", name)
		}
	}
}

func TestDelayedMessagesOnAnotherTargetBlockOnlyANewSplit(t *testing.T) {
	delay := queue("worker.d", with("x-dead-letter-exchange", "events"), with("x-message-ttl", int64(9)))
	delay.Messages = new(int64(5))

	for _, running := range []bool{false, true} {
		in := crossing(t, definitions.Document{Queues: []broker.Queue{delay}, Bindings: []broker.Binding{bind("events", "worker.d", "d")}})
		in.Relayed = running
		target := in.Targets["runtime"]
		target.Has = &definitions.Document{Queues: []broker.Queue{delay}}
		in.Targets["runtime"] = target

		if blocked := finding(Make(in), split.RelayNameTaken) != ""; blocked == running {
			t.Errorf("running is %t, and blocked is %t", running, blocked)
		}
	}
}

func TestAClusterThatAnEditAddsHasNoDelayedMessagesOfTheSplit(t *testing.T) {
	delay := queue("worker.d", with("x-dead-letter-exchange", "events"))
	approved := Make(crossing(t, definitions.Document{}))
	edit := Make(crossing(t, definitions.Document{}))
	edit.Targets[1].Key = "added"
	p := &planner{in: split.Input{Relayed: true, Layout: &split.Layout{Approved: approved}}, plan: edit}

	if member, added := p.keepsDelayed(0, &delay), p.keepsDelayed(1, &delay); !member || added {
		t.Errorf("a member can have them: %t; the added cluster: %t", member, added)
	}
}
