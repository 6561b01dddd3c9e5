package split

import (
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestAQueueThatChangesItsClassClosesOnlyItsConsumers(t *testing.T) {
	use := func(name string, queues ...*broker.Queue) *Use {
		return &Use{ClientConnection: broker.ClientConnection{Name: name, Host: "10.0.0.1", Counted: true}, Consumes: queues}
	}
	moves := func(queue string) bool { return queue == "moving" }
	d := Departure{
		Uses:    []*Use{use("publisher"), use("consumer", &broker.Queue{Name: "moving"}), use("neighbour", &broker.Queue{Name: "other"})},
		Moves:   moves,
		Stays:   func(queue string) bool { return !moves(queue) },
		Partial: true,
	}

	if closed := d.MovingClients(); len(closed) != 1 || closed[0].Name != "consumer" {
		t.Errorf("it closes %+v", closed)
	}
}
