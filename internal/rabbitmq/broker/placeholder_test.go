package broker_test

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
)

// watched is a broker with the queue orders. It notes when a deletion leaves the exchange without a binding.
type watched struct {
	broker.Client
	server     *brokertest.Server
	unroutable bool
	// failsToDeclare is the name of a queue.
	failsToDeclare string
}

var errFailed = errors.New("the call has failed")

func newWatched(t *testing.T, messages int64) *watched {
	server := brokertest.New(t, brokertest.V4)
	server.AddQueue(broker.Queue{VHost: "/", Name: "orders", Type: broker.Quorum, Durable: true})
	server.AddBinding(broker.Binding{VHost: "/", Source: "amq.topic", Destination: "orders", RoutingKey: "#"})
	server.SetCounts("/", "orders", messages, 0, 0)

	api, err := server.Connector().Connect(server.Target("test"))
	if err != nil {
		t.Fatal(err)
	}
	return &watched{Client: api, server: server}
}

func (w *watched) PutQueue(ctx context.Context, q broker.Queue) error {
	w.unroutable = w.unroutable || len(w.server.Bindings("/")) == 0
	if q.Name == w.failsToDeclare {
		return errFailed
	}
	return w.Client.PutQueue(ctx, q)
}

// bound returns the queues that the exchange routes to.
func (w *watched) bound(t *testing.T) []broker.Queue {
	queues, err := w.Queues(t.Context(), "/")
	if err != nil {
		t.Fatal(err)
	}
	return slices.DeleteFunc(queues, func(q broker.Queue) bool {
		return !slices.ContainsFunc(w.server.Bindings("/"), func(b broker.Binding) bool { return b.Destination == q.Name })
	})
}

var (
	orders   = broker.Queue{VHost: "/", Name: "orders", Type: broker.Quorum, Durable: true}
	displace = broker.Action{Verb: broker.DisplaceQueue, Queue: orders}
)

func TestAQueueAndItsPlaceholderTakeTurnsWithoutAGap(t *testing.T) {
	w := newWatched(t, 0)
	declare := broker.Action{Verb: broker.DeclareQueue, Queue: orders}
	overwrite := broker.Action{Verb: broker.OverwriteQueue, Queue: orders}
	for _, action := range []broker.Action{displace, declare, overwrite} {
		err := broker.Send(t.Context(), w, action)

		bound := w.bound(t)
		if err != nil || w.unroutable || len(bound) != 1 || broker.IsPlaceholder(bound[0]) != action.RemovesRoute() {
			t.Errorf("after %s, the exchange routes to %+v; it had no binding: %t; %v", action.Verb, bound, w.unroutable, err)
		}
	}
}

func TestAQueueWithMessagesIsNotDisplaced(t *testing.T) {
	w := newWatched(t, 1)
	err := broker.Send(t.Context(), w, displace)
	if bound := w.bound(t); !broker.IsInvalid(err) || len(bound) != 1 || broker.IsPlaceholder(bound[0]) {
		t.Errorf("the exchange routes to %+v: %v", bound, err)
	}
}

func TestAnInterruptedDisplacementStillRejects(t *testing.T) {
	w := newWatched(t, 0)
	w.failsToDeclare = "orders"
	err := broker.Send(t.Context(), w, displace)
	if bound := w.bound(t); !errors.Is(err, errFailed) || len(bound) != 1 || !broker.IsPlaceholder(bound[0]) {
		t.Errorf("the exchange routes to %+v: %v", bound, err)
	}
}

func TestADeclarationReplacesNoOtherQueue(t *testing.T) {
	w := newWatched(t, 0)
	classic := broker.Queue{VHost: "/", Name: "orders", Type: broker.Classic, Durable: true}
	err := broker.Send(t.Context(), w, broker.Action{Verb: broker.DeclareQueue, Queue: classic})
	if bound := w.bound(t); !broker.IsInvalid(err) || bound[0].Type != broker.Quorum {
		t.Errorf("the exchange routes to %+v: %v", bound, err)
	}
}
