package traffic_test

import (
	"cmp"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/move/split/relay/traffic"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

func TestWhatTheReadingsOfARelayShow(t *testing.T) {
	type verdict struct{ unused, drained, polled bool }
	for _, c := range []struct {
		name string
		// change is applied before each of 20 readings, which are five seconds apart.
		change   func(q *broker.Queue, reading int64)
		consumed bool
		want     verdict
		rate     float64
	}{
		{name: "nothing", change: func(*broker.Queue, int64) {}, want: verdict{unused: true, drained: true}},
		{name: "a consumer", change: func(*broker.Queue, int64) {}, consumed: true, want: verdict{drained: true}},
		{name: "a publisher", change: func(q *broker.Queue, n int64) { q.Published = &n }, want: verdict{drained: true}},
		{name: "deliveries", change: func(q *broker.Queue, n int64) { q.Delivered = new(10 * n) }, want: verdict{drained: true}, rate: 2},
		{name: "a restarted counter", change: func(q *broker.Queue, n int64) { q.Delivered = new(n % 19) }, want: verdict{drained: true}},
		{name: "a backlog", change: func(q *broker.Queue, _ int64) { q.Ready = new(int64(1)) }},
		{name: "an unknown backlog", change: func(q *broker.Queue, _ int64) { q.Ready = nil }},
		{name: "no statistics", change: func(q *broker.Queue, _ int64) { q.Consumers = nil }},
		{name: "no leader", change: func(q *broker.Queue, _ int64) { q.State = "down" }},
		{name: "one poll", change: func(q *broker.Queue, n int64) { q.Polled = new(n / 19) }, want: verdict{unused: true, drained: true}},
		{name: "polls", change: func(q *broker.Queue, n int64) { q.Polled = &n }, want: verdict{unused: true, drained: true, polled: true}},
	} {
		w := relaytest.New(t, false)
		began := w.Now
		if c.consumed {
			w.On("a").Consumers["a.q"] = relaytest.App
		}

		result := &traffic.Result{}
		for reading := range int64(20) {
			w.Now = w.Now.Add(5 * time.Second)
			c.change(w.Queue("a", "a.q"), reading)
			result = traffic.Watch(w.Snapshot(), result.Memory, func(*snapshot.Queue, *snapshot.Site) bool { return false })
		}

		q := w.Snapshot().VHost("/").Queue("a.q")
		got := verdict{result.Unused(q, q.Away), result.DrainedAfter(q, q.Away, began), result.Polled(q, q.Away)}
		if got != c.want || result.Idle("a") != c.want.unused {
			t.Errorf("%s: got %+v, want %+v; its cluster is idle: %t", c.name, got, c.want, result.Idle("a"))
		}
		if rate := *cmp.Or(result.Rate(q, q.Away), new(0.0)); rate != c.rate {
			t.Errorf("%s: the rate is %v, want %v", c.name, rate, c.rate)
		}
	}
}
