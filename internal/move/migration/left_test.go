package migration

import (
	"fmt"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// emptying is what a source says of queues with these numbers of messages, each of ten bytes; below 0 for what it does not say.
func emptying(at time.Time, messages ...int64) *topology.Vhost {
	out := &topology.Vhost{Name: "/", ReadAt: at, Counted: true, AlarmsKnown: true}
	for i, n := range messages {
		q := broker.Queue{VHost: "/", Name: fmt.Sprint("q", i), Type: broker.Classic, Durable: true, State: "running"}
		if bytes := 10 * n; n >= 0 {
			q.Messages, q.Ready, q.MessageBytes = &n, &n, &bytes
		}
		out.Queues = append(out.Queues, q)
	}
	return out
}

func TestWhatIsLeft(t *testing.T) {
	begun := time.Date(2027, 3, 1, 9, 0, 0, 0, time.UTC)
	for _, c := range []struct {
		name, ledger string
		has          []int64
		change       func(source *topology.Vhost)
		want         string
	}{
		{"none has begun to run empty", ".PW", []int64{5, 5, 5}, nil, "nothing"},
		{"all have moved", "MMM", []int64{0, 0, 0}, nil, "nothing"},
		{"those that run empty count", "MFCHW", []int64{1, 20, 0, 300, 4000}, nil, "320 messages, 3200 bytes"},
		{"the source does not say it of one", "FF", []int64{7, -1}, nil, "nothing"},
		{"one has no leader", "FF", []int64{7, 0}, func(source *topology.Vhost) { source.Queues[1].State = "down" }, "nothing"},
		{"one is held up, and says so", "FF", []int64{7, 8}, func(source *topology.Vhost) { source.Queues[1].State = "flow" }, "15 messages, 150 bytes"},
		{"statistics are off", "FF", []int64{7, 8}, func(source *topology.Vhost) { source.Queues[1].MessageBytes = nil }, "15 messages"},
		{"one is deleted", "FF", []int64{7}, nil, "7 messages, 70 bytes"},
	} {
		t.Run(c.name, func(t *testing.T) {
			m := &v1alpha1.QueueMigration{Spec: v1alpha1.QueueMigrationSpec{Target: elsewhere, VHost: "/", Paused: true, Quiet: metav1.Duration{Duration: time.Hour}}}
			for i := range c.ledger {
				m.Spec.Queues = append(m.Spec.Queues, v1alpha1.MigratedQueue{Name: fmt.Sprint("q", i)})
			}
			m.Status.Ledger = c.ledger
			source := emptying(begun, c.has...)
			if c.change != nil {
				c.change(source)
			}
			d, err := Next(Input{Object: m, Source: source, Target: emptying(begun, c.has...), Now: begun})
			if err != nil || d.Ledger != c.ledger {
				t.Fatal(d.Ledger, err)
			}
			if got := worded(d.Left); got != c.want {
				t.Errorf("left is %s, want %s", got, c.want)
			}
		})
	}
}

func worded(l *Left) string {
	if l == nil {
		return "nothing"
	}
	out := fmt.Sprint(l.Messages, " messages")
	if l.Bytes != nil {
		out += fmt.Sprint(", ", *l.Bytes, " bytes")
	}
	if l.Rate != nil {
		out += fmt.Sprint(", ", *l.Rate, " a second")
	}
	return out
}

// The rate is over ten seconds at least. Who did not look for a while, or has been started anew, has none at first, and knows all the same what is left.
func TestHowFastItBecomesLess(t *testing.T) {
	m := &v1alpha1.QueueMigration{Spec: v1alpha1.QueueMigrationSpec{
		Target: elsewhere,
		VHost:  "/", Quiet: metav1.Duration{Duration: time.Hour}, Queues: []v1alpha1.MigratedQueue{{Name: "q0"}, {Name: "q1"}},
	}, Status: v1alpha1.QueueMigrationStatus{Ledger: "FF"}}
	now := time.Date(2027, 3, 1, 9, 0, 0, 0, time.UTC)
	var heard map[string]Silence
	for i, look := range []struct {
		after  time.Duration
		has    []int64
		anew   bool
		expect string
	}{
		{0, []int64{5000, 100}, false, "5100 messages, 51000 bytes"},
		{5 * time.Second, []int64{4900, 100}, false, "5000 messages, 50000 bytes"},
		{5 * time.Second, []int64{4000, 200}, false, "4200 messages, 42000 bytes, 90 a second"},
		{3 * time.Second, []int64{1000, 200}, false, "1200 messages, 12000 bytes, 90 a second"},
		{7 * time.Second, []int64{0, 400}, false, "400 messages, 4000 bytes, 380 a second"},
		{10 * time.Second, []int64{0, 500}, false, "500 messages, 5000 bytes, -10 a second"},
		{10 * time.Second, []int64{0, 400}, true, "400 messages, 4000 bytes"},
		{10 * time.Second, []int64{0, 300}, false, "300 messages, 3000 bytes, 10 a second"},
		{100 * time.Second, []int64{0, 200}, false, "200 messages, 2000 bytes, 1 a second"},
	} {
		if now = now.Add(look.after); look.anew {
			heard = nil
		}
		d, err := Next(Input{Object: m, Source: emptying(now, look.has...), Target: emptying(now, 0, 0), Heard: heard, Now: now})
		if err != nil {
			t.Fatal(err)
		}
		if got := worded(d.Left); got != look.expect {
			t.Errorf("look %d: left is %s, want %s", i+1, got, look.expect)
		}
		heard = d.Heard
	}
}

// What has moved is what old queues held and hold no more. It outlives whoever counts, and a queue that gets messages after it has moved adds those.
func TestHowManyHaveMoved(t *testing.T) {
	m := &v1alpha1.QueueMigration{Spec: v1alpha1.QueueMigrationSpec{
		Target: elsewhere, VHost: "/", Quiet: metav1.Duration{Duration: 15 * time.Second}, Queues: []v1alpha1.MigratedQueue{{Name: "q0"}, {Name: "q1"}},
	}, Status: v1alpha1.QueueMigrationStatus{Ledger: "FF"}}
	now := time.Date(2027, 3, 1, 9, 0, 0, 0, time.UTC)
	var heard map[string]Silence
	for i, look := range []struct {
		has         []int64 // below 0 for what the source does not say
		ledger      string
		moved, held int64
	}{
		{[]int64{5000, 100}, "FF", 0, 5100},
		{[]int64{4000, 150}, "FF", 1000, 5150},
		{[]int64{4200, -1}, "FF", 800, 5150}, // the count of a moment ago
		{[]int64{0, 0}, "FF", 5150, 5150},
		{[]int64{0, 0}, "FF", 5150, 5150},
		{[]int64{0, 0}, "MM", 5150, 5150},
		{[]int64{0, 7}, "MF", 5150, 5157},
		{[]int64{0, 0}, "MF", 5157, 5157},
	} {
		now = now.Add(10 * time.Second)
		source := emptying(now, look.has...)
		for j := range source.Queues {
			source.Queues[j].Unacknowledged, source.Queues[j].Consumers = new(int64(0)), new(int64(0))
		}
		d, err := Next(Input{Object: m, Source: source, Target: emptying(now, 0, 0), Heard: heard, Now: now})
		if err != nil {
			t.Fatal(err)
		}
		moved := d.Held
		for _, q := range d.InFlight {
			moved -= q.Left
		}
		if d.Ledger != look.ledger || moved != look.moved || d.Held != look.held {
			t.Errorf("look %d: %s with %d of %d moved, want %s with %d of %d", i+1, d.Ledger, moved, d.Held, look.ledger, look.moved, look.held)
		}
		m.Status.Ledger, m.Status.InFlight, m.Status.Messages, heard = d.Ledger, d.InFlight, &v1alpha1.MovedMessages{Held: d.Held}, d.Heard
	}
}
