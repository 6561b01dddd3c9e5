package split

import (
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestAMovedQueueOfUnknownLengthRemains(t *testing.T) {
	noClients := broker.Clients{ByVHost: map[string][]broker.ClientConnection{}}
	moved := func(*broker.Queue) bool { return true }

	for _, c := range []struct {
		queue broker.Queue
		want  int
	}{
		{broker.Queue{Name: "empty", State: "running", Messages: new(int64)}, 0},
		{broker.Queue{Name: "uncounted", State: "running"}, 1},
		{broker.Queue{Name: "leaderless", State: "minority", Messages: new(int64)}, 1},
	} {
		if got := Remains(noClients, []broker.Queue{c.queue}, moved); len(got) != c.want {
			t.Errorf("queue %s: %q remains", c.queue.Name, got)
		}
	}
}
