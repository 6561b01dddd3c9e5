package budget_test

import (
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

// counted lets the relay of b.q on a report these counters for some time.
func counted(w *relaytest.World, published, acknowledged int64, lasts time.Duration) {
	w.Queue("a", "b.q").Published = &published
	w.Queue("a", "b.q").Acknowledged = &acknowledged
	w.Pass(lasts)
}

func TestRejectionsAreCounted(t *testing.T) {
	const some = "urgent: relays on a have rejected"
	const thirty = some + ", dropped or expired at least 30 messages, the last for queue b.q"

	relaytest.Run(t, []relaytest.Case{
		{Name: "between two readings", Want: thirty, Do: func(w *relaytest.World) { counted(w, 200, 170, time.Minute) }},
		{Name: "while the operator is down, and once", Want: thirty, Do: func(w *relaytest.World) {
			for range 2 {
				w.Restart()
				counted(w, 200, 170, time.Minute)
			}
		}},
		{Name: "while the cluster cannot be read", Want: thirty, Do: func(w *relaytest.World) {
			w.Cluster("a").Unreadable = "no route"
			counted(w, 200, 170, time.Minute)
			w.Cluster("a").Unreadable = ""
			w.Pass(time.Minute)
		}},
		{Name: "once, after a restart in an outage", Want: thirty, Not: "at least 60", Do: func(w *relaytest.World) {
			counted(w, 200, 170, time.Minute)
			w.Cluster("a").Unreadable = "no route"
			w.Restart()
			w.Pass(time.Minute)

			w.Cluster("a").Unreadable = ""
			w.Pass(time.Minute)
		}},
		{Name: "after dead letters", Want: thirty, Do: func(w *relaytest.World) {
			counted(w, 100, 500, time.Minute)
			counted(w, 130, 500, time.Minute)
		}},
		{Name: "in a relay that never pauses", Want: some, Do: func(w *relaytest.World) {
			for i := range int64(12) {
				counted(w, 1000+10*i, 100+10*i, time.Second)
			}
		}},
		{Name: "not after an hour", Not: some, Do: func(w *relaytest.World) {
			counted(w, 200, 170, time.Minute)
			w.Now = w.Now.Add(time.Hour)
		}},
		{Name: "not a backlog", Not: some, Do: func(w *relaytest.World) {
			w.Fill("a", "b.q", 30, 1)
			counted(w, 200, 170, time.Minute)
		}},
		{Name: "not late acknowledgements", Not: some, Do: func(w *relaytest.World) {
			for i := range int64(12) {
				counted(w, 200+100*i, 100+100*i, time.Second)
			}
			counted(w, 1300, 1300, time.Minute)
		}},
		{Name: "not what an application has consumed", Not: some, Do: func(w *relaytest.World) {
			w.On("a").Consumers["b.q"] = relaytest.App
			counted(w, 200, 100, time.Minute)
			delete(w.On("a").Consumers, "b.q")
			w.Restart()
			w.Pass(time.Minute)
		}},
		{Name: "not what it has consumed between two readings, with automatic acknowledgement", Not: some, Do: func(w *relaytest.World) {
			w.Queue("a", "b.q").AutoAcknowledged = new(int64(100))
			counted(w, 200, 100, time.Minute)
		}},
		{Name: "not what it has polled", Not: some, Do: func(w *relaytest.World) {
			w.Queue("a", "b.q").Polled = new(int64(100))
			counted(w, 200, 100, time.Minute)
		}},
		{Name: "not counters that restart", Not: some, Do: func(w *relaytest.World) { counted(w, 100, 5, time.Minute) }},
		{Name: "not while a node is down", Not: some, Do: func(w *relaytest.World) {
			w.Cluster("a").Nodes = []broker.Node{{Name: "n"}}
			counted(w, 200, 100, time.Minute)
		}},
		{Name: "not an unknown length", Not: some, Do: func(w *relaytest.World) {
			w.Queue("a", "b.q").Messages = nil
			counted(w, 200, 100, time.Minute)
		}},
	}, func(w *relaytest.World) { counted(w, 100, 100, time.Minute) })
}
