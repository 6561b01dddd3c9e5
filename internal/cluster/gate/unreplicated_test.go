package gate

import (
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestTheQueuesOfALostVolumeAreReportedAsLost(t *testing.T) {
	classic := func(name, node string) broker.Queue {
		return broker.Queue{VHost: "/", Name: name, Type: broker.Classic, Durable: true, Node: node}
	}
	mirrored, exclusive := classic("mirrored", "a"), classic("exclusive", "a")
	mirrored.Mirrors, exclusive.Exclusive = []string{"b"}, true
	queues := []broker.Queue{classic("here", "a"), classic("there", "b"), mirrored, exclusive,
		quorum("one", []string{"a"}, []string{"a"}), quorum("two", []string{"a", "b"}, []string{"a", "b"})}
	volumes := []Volume{{Pod: "a", UID: "first", Ready: true}, {Pod: "b", UID: "other", Ready: true}}
	now := time.Now()

	records := NextVolumes(nil, volumes, now)
	records[0] = WithUnreplicated(records[0], "a", true, queues)
	if got := records[0]; got.UnreplicatedQueues != "here, one" || got.LostQueues != "" {
		t.Fatalf("before the loss, the record is %+v", got)
	}

	// The claim is missing for a moment, and then another one.
	for _, uid := range []string{"", "second"} {
		volumes[0] = Volume{Pod: "a", UID: uid}
		records = NextVolumes(records, volumes, now)
	}
	if got := records[0]; got.UnreplicatedQueues != "" || got.LostQueues != "here, one" {
		t.Fatalf("after the loss, the record is %+v", got)
	}

	records[0] = WithUnreplicated(records[0], "a", false, append(queues, classic("late", "a")))
	records[0] = WithUnreplicated(records[0], "a", true, nil)
	volumes[0].Ready, volumes[0].Refilled = true, true
	if got := NextVolumes(records, volumes, now)[0]; got.LostQueues != "here, late, one" || got.RefillingSince != nil {
		t.Errorf("after the refill, the record is %+v", got)
	}
}
