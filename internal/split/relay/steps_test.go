package relay

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/broker"
)

// spare gives a cluster one node that has memory for so many links in a step.
func (w *world) spare(key string, links int64) *broker.Node {
	c := w.cluster(key)
	c.Nodes = []broker.Node{{Name: "rabbit@" + c.Name, Running: true, MemoryAlarm: new(false), DiskAlarm: new(false),
		MemoryLimit: new(int64(10_000 << 20)), MemoryUsed: new(9_500<<20 - links*linkBytes)}}
	return &c.Nodes[0]
}

// declareMany adds queues of class a to the source. Each gets one link.
func (w *world) declareMany(n int) {
	for i := range n {
		w.on(Source).Queues = append(w.on(Source).Queues, durable(fmt.Sprintf("a.new-%03d", i)))
	}
}

func (w *world) newLinks() int { return strings.Count(w.links(), "a.new-") }

func TestLinksAreAddedInSteps(t *testing.T) {
	for _, c := range []struct{ spare, queues, step int }{{9000, linksPerStep + 10, linksPerStep}, {4, 10, 4}} {
		w := newWorld(t, false)
		w.spare(Source, int64(c.spare))
		w.declareMany(c.queues)
		largest := 0
		for range 8 {
			w.step()
			largest = max(largest, len(w.last.Link))
		}
		if largest != c.step || w.newLinks() != c.queues || !w.last.Settled() {
			t.Errorf("%+v: the largest step has %d links, and %d exist; it waits for %q", c, largest, w.newLinks(), w.last.Pending)
		}
	}
}

func TestNewLinksWaitForBothEnds(t *testing.T) {
	for want, cause := range map[string]func(*world){
		"free memory on old, whose node rabbit@old": func(w *world) { w.spare(Source, 0) },
		"free memory on a, whose node rabbit@a":     func(w *world) { w.spare("a", 0) },
		"the end of the memory alarm on rabbit@old": func(w *world) { w.spare(Source, 100).MemoryAlarm = new(true) },
		"the end of the disk alarm on rabbit@a":     func(w *world) { w.spare("a", 100).DiskAlarm = new(true) },
		"the end of the disk alarm on rabbit@silent": func(w *world) {
			w.spare(Source, 100).DiskAlarm, w.on(Source).Alarms = nil, []string{"disk alarm on rabbit@silent"}
		},
	} {
		w := newWorld(t, false)
		cause(w)
		w.declareMany(3)
		if w.settle(); w.newLinks() > 0 || !strings.HasPrefix(w.last.Pending, want) || !strings.Contains(w.last.Pending, "3 links") {
			t.Errorf("%s: links %s, and it waits for %q", want, w.links(), w.last.Pending)
		}
		w.spare(Source, 100)
		w.spare("a", 100)
		w.step()
		for name, shovel := range w.on("a").Shovels {
			if strings.HasPrefix(shovel.Queue, "a.new-") {
				w.on("a").Shovels[name] = Shovel{Queue: shovel.Queue, State: broker.ShovelStarting}
			}
		}
		if w.step(); w.newLinks() != 3 || len(w.last.Problems) > 0 {
			t.Errorf("%s, afterwards: links %s, problems %q", want, w.links(), w.last.Problems)
		}
	}
}

func TestARelayWithMessagesWaitsOnlyForAnAlarmAtHome(t *testing.T) {
	w := newWorld(t, false)
	home := w.spare(Source, 0)
	home.MemoryAlarm, w.spare("a", 0).MemoryAlarm = new(true), new(true)
	w.declareMany(2)
	w.pass(time.Minute)
	w.queue("a", "a.new-001").Messages = new(int64(1))
	if w.step(); w.newLinks() > 0 {
		t.Fatalf("links %s", w.links())
	}
	home.MemoryAlarm = new(false)
	if w.step(); w.newLinks() != 1 || !strings.Contains(w.links(), "a.new-001") {
		t.Fatalf("links %s", w.links())
	}
}

func TestAnAlarmOfTheSourceStopsNeitherACutoverNorARepair(t *testing.T) {
	const links = "a.q:b>a a.q:old>a b.q:a>old b.q:b>old"
	w := newWorld(t, false)
	w.spare(Source, 0).MemoryAlarm = new(true)
	w.move(0)
	w.settle()
	w.expect("Target/Settled Source/Settled", links)
	clear(w.on("a").Shovels)
	w.settle()
	w.expect("Target/Settled Source/Settled", links)
}
