package gate

import (
	"slices"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// An election in a queue that lacks a member can leave it without a leader.
func TestOnlyQuorumQueuesWithAllTheirMembersChangeTheirLeader(t *testing.T) {
	members := []string{"a", "b", "c"}
	for _, c := range []struct {
		name  string
		queue broker.Queue
		moves int
	}{
		{"all members run", broker.Queue{Type: broker.Quorum, Node: "a", Members: members, Online: members}, 2},
		{"a member is down", broker.Queue{Type: broker.Quorum, Node: "a", Members: members, Online: members[:2]}, 0},
		{"the leader is unknown", broker.Queue{Type: broker.Quorum, Members: members, Online: members}, 0},
	} {
		var facts Spreading
		facts.Queues = slices.Repeat([]broker.Queue{c.queue}, 3)

		if got := facts.leaders(); len(got) != c.moves {
			t.Errorf("%s: the moves are %+v, want %d", c.name, got, c.moves)
		}
	}
}
