package links_test

import (
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

// linksPerStep is how many links one decision may add.
const linksPerStep = 250

func TestLinksAreAddedInSteps(t *testing.T) {
	for _, c := range []struct{ spare, queues, step int }{{9000, linksPerStep + 10, linksPerStep}, {4, 10, 4}} {
		w := relaytest.New(t, false)
		w.Spare(relay.Source, int64(c.spare))
		w.DeclareMany(c.queues)
		largest := 0
		for range 8 {
			w.Step()
			largest = max(largest, len(w.Last.Link))
		}
		if largest != c.step || w.NewLinks() != c.queues || !w.Last.Settled() {
			t.Errorf("%+v: the largest step has %d links, and %d exist; it waits for %q", c, largest, w.NewLinks(), w.Last.Pending)
		}
	}
}

func TestNewLinksWaitForBothEnds(t *testing.T) {
	for want, cause := range map[string]func(*relaytest.World){
		"free memory on old, whose node rabbit@old": func(w *relaytest.World) { w.Spare(relay.Source, 0) },
		"free memory on a, whose node rabbit@a":     func(w *relaytest.World) { w.Spare("a", 0) },
		"the end of the memory alarm on rabbit@old": func(w *relaytest.World) { w.Spare(relay.Source, 100).MemoryAlarm = new(true) },
		"the end of the disk alarm on rabbit@a":     func(w *relaytest.World) { w.Spare("a", 100).DiskAlarm = new(true) },
		"the end of the disk alarm on rabbit@silent": func(w *relaytest.World) {
			w.Spare(relay.Source, 100).DiskAlarm, w.On(relay.Source).Alarms = nil, []string{"disk alarm on rabbit@silent"}
		},
	} {
		w := relaytest.New(t, false)
		cause(w)
		w.DeclareMany(3)
		if w.Settle(); w.NewLinks() > 0 || !strings.HasPrefix(w.Last.Pending, want) || !strings.Contains(w.Last.Pending, "3 links") {
			t.Errorf("%s: links %s, and it waits for %q", want, w.Links(), w.Last.Pending)
		}
		w.Spare(relay.Source, 100)
		w.Spare("a", 100)
		w.Step()
		for name, shovel := range w.On("a").Shovels {
			if strings.HasPrefix(shovel.Queue, "a.new-") {
				w.On("a").Shovels[name] = relay.Shovel{Queue: shovel.Queue, State: broker.ShovelStarting}
			}
		}
		if w.Step(); w.NewLinks() != 3 || len(w.Last.Problems) > 0 {
			t.Errorf("%s, afterwards: links %s, problems %q", want, w.Links(), w.Last.Problems)
		}
	}
}

func TestARelayWithMessagesWaitsOnlyForAnAlarmAtHome(t *testing.T) {
	w := relaytest.New(t, false)
	home := w.Spare(relay.Source, 0)
	home.MemoryAlarm, w.Spare("a", 0).MemoryAlarm = new(true), new(true)
	w.DeclareMany(2)
	w.Pass(time.Minute)
	w.Queue("a", "a.new-001").Messages = new(int64(1))
	if w.Step(); w.NewLinks() > 0 {
		t.Fatalf("links %s", w.Links())
	}
	home.MemoryAlarm = new(false)
	if w.Step(); w.NewLinks() != 1 || !strings.Contains(w.Links(), "a.new-001") {
		t.Fatalf("links %s", w.Links())
	}
}

func TestAnAlarmOfTheSourceStopsNeitherACutoverNorARepair(t *testing.T) {
	const links = "a.q:b>a a.q:old>a b.q:a>old b.q:b>old"
	w := relaytest.New(t, false)
	w.Spare(relay.Source, 0).MemoryAlarm = new(true)
	w.Move(0)
	w.Settle()
	w.Expect("Target/Settled Source/Settled", links)
	clear(w.On("a").Shovels)
	w.Settle()
	w.Expect("Target/Settled Source/Settled", links)
}

func TestAStoppedNodeDoesNotKeepAnAlarmThatHasEnded(t *testing.T) {
	w := relaytest.New(t, false)
	w.Spare("a", 100)
	w.Cluster("a").Nodes = append(w.Cluster("a").Nodes, broker.Node{Name: "stopped"})
	w.On("a").Alarms = []string{"memory alarm of an earlier reading"}
	w.DeclareMany(1)

	w.Settle()

	if w.NewLinks() != 1 {
		t.Errorf("the link waits for %q", w.Last.Pending)
	}
}
