package migration

import (
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/move/closure"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

const someHelper = "warren-0123456789ab-0123456789abcdef"

func TestWhichQueueWithRelaysIsConverted(t *testing.T) {
	for blocker, edit := range map[string]func(*Input){
		"":                 func(*Input) {},
		"queueType Quorum": func(in *Input) { in.QuorumHomes = nil },
		"it is a relay":    func(in *Input) { in.Source.Queues[0].Policy = new(someHelper + "-relay") },
		"x-expires":        func(in *Input) { in.Source.Queues[0].Arguments["x-expires"] = int64(1000) },
	} {
		decide := func(step Step) (Decision, string) {
			v := newVhost(t, 1, "3.13.7")
			v.add("jobs", 0, client{exchange: someHelper + "-relay-in"})
			return v.once(step, func(in *Input) {
				in.QuorumHomes = map[string]bool{"jobs": true}
				edit(in)
			})
		}

		if d, why := decide(Waits); (len(d.Blocked) > 0) != (blocker != "") || !strings.Contains(why, blocker) {
			t.Errorf("want the blocker %q, got %v", blocker, d.Blocked)
		}
		if d, _ := decide(Prepares); (d.Ledger == string(Flipped)) != (blocker != "") {
			t.Errorf("with the blocker %q, a queue that has begun is at step %s", blocker, d.Ledger)
		}
	}
}

func TestEachListingCanShowAReplacement(t *testing.T) {
	jobs := broker.Queue{Name: "jobs", Type: broker.Classic}
	keeper, err := transit(someHelper, &jobs, broker.Capabilities{})
	if err != nil {
		t.Fatal(err)
	}
	both := []broker.Queue{jobs, keeper}

	if Replacing(&topology.Vhost{Queues: both, Bindings: []broker.Binding{{Source: "events", Destination: "jobs"}}}) {
		t.Error("a transit queue alone counts as a replacement")
	}
	if Replacing(&topology.Vhost{Exchanges: []broker.Exchange{closure.Exclusive(someHelper+"-relay", nil).Marker("/")}}) {
		t.Error("the gate of a split counts as a replacement")
	}
	for listing, v := range map[string]*topology.Vhost{
		"exchanges": {Queues: both, Exchanges: []broker.Exchange{closure.Exclusive(someHelper, nil).Marker("/")}},
		"queues":    {Queues: []broker.Queue{keeper}},
		"bindings":  {Queues: both, Bindings: []broker.Binding{{Source: "events", Destination: someHelper}}},
	} {
		if !Replacing(v) {
			t.Errorf("the %s show no replacement", listing)
		}
	}
}
