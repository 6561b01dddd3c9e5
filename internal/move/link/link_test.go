package link

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

var began = time.Date(2027, 3, 1, 9, 0, 0, 0, time.UTC)

func holding(messages, acknowledged int64) *broker.Queue {
	return &broker.Queue{State: "running", Messages: &messages, Ready: &messages, Unacknowledged: new(int64), Consumers: new(int64(1)),
		Acknowledged: &acknowledged}
}

func TestAShovelRunsOnlyWhileItsInletIsBound(t *testing.T) {
	for _, direction := range []Direction{Pull, Push, Local} {
		l := Link{Name: "l", Queue: "q", Direction: direction}
		creation, removal := l.Creation(), l.Removal()
		if creation[0] != DeleteShovel || creation[len(creation)-1] != PutShovel || !slices.Contains(creation, BindInlet) ||
			removal[0] != DeleteShovel || removal[len(removal)-1] != DeleteInlet {
			t.Errorf("direction %d is created by %v, and removed by %v", direction, creation, removal)
		}
		if needsPeer := slices.ContainsFunc(slices.Concat(creation, removal), l.OnPeer); needsPeer == (direction == Local) {
			t.Errorf("direction %d writes to its peer: %t", direction, needsPeer)
		}
	}
}

func TestHealth(t *testing.T) {
	running := Shovel{State: broker.ShovelRunning, Since: "0"}
	for name, c := range map[string]struct {
		sample   func(n int64) Sample
		fault    string
		stalled  bool
		flapping bool
	}{
		"idle":                   {sample: func(int64) Sample { return Sample{Shovel: running, Queue: holding(0, 9)} }},
		"a backlog that grows":   {sample: func(n int64) Sample { return Sample{Shovel: running, Queue: holding(100*n, n)} }},
		"a backlog that shrinks": {sample: func(n int64) Sample { return Sample{Shovel: running, Queue: holding(100-n, 0)} }},
		"no statistics": {sample: func(int64) Sample {
			return Sample{Shovel: running, Queue: &broker.Queue{Messages: new(int64(5))}}
		}},
		"no acknowledgements under a publisher": {fault: "it acknowledges no messages", stalled: true,
			sample: func(n int64) Sample { return Sample{Shovel: running, Queue: holding(1+n, 3)} }},
		"a home that rejects": {stalled: true,
			sample: func(int64) Sample { return Sample{Shovel: running, Queue: holding(5, 3), Blocked: true} }},
		"one reconnect": {sample: func(n int64) Sample {
			return Sample{Shovel: Shovel{State: broker.ShovelRunning, Since: fmt.Sprint(min(n, 1))}}
		}},
		"reconnects": {flapping: true, sample: func(n int64) Sample {
			return Sample{Shovel: Shovel{State: broker.ShovelRunning, Since: fmt.Sprint(n / 2)}}
		}},
		"unreported": {fault: "no node reports its status", sample: func(int64) Sample { return Sample{} }},
	} {
		var h Health
		var now time.Time
		for n := range int64(9) {
			s := c.sample(n)
			now, s.Patience = began.Add(time.Duration(n)*5*time.Second), StuckAfter
			h = h.Observe(s, now)
		}
		if stalled := h.Stalled(now) >= StalledAfter; h.Fault != c.fault || stalled != c.stalled || h.Flapping(now) != c.flapping {
			t.Errorf("%s: fault %q, stalled %t, flapping %t", name, h.Fault, stalled, h.Flapping(now))
		}
	}
}

// The reasons are those that RabbitMQ 4.3 reports in turn for one message that is too large.
func TestTheMostExactReasonIsKept(t *testing.T) {
	const exact = "PRECONDITION_FAILED - message size 17825792 is larger than configured max size 16777216"
	var h Health
	for i, reason := range []string{`"needed a restart"`, `<<"` + exact + `">>`, "", `{noproc,{gen_server,call,[]}}`, ""} {
		s := Shovel{State: broker.ShovelTerminated, Reason: reason}
		if reason == "" {
			s.State = broker.ShovelRunning
		}
		if h = h.Observe(Sample{Shovel: s, Queue: holding(4, 8)}, began); (h.Reason == exact) != (i > 0) {
			t.Errorf("after %q the reason is %q", reason, h.Reason)
		}
	}
	if h = h.Observe(Sample{Shovel: Shovel{State: broker.ShovelRunning}, Queue: holding(0, 12)}, began); h.Reason != "" {
		t.Errorf("a link that delivers has the reason %q", h.Reason)
	}
}

func TestAReasonHasNoCredentials(t *testing.T) {
	const password = "ABCDEFGHIJKLMNOPQRSTUVW234"
	for _, reason := range []string{`cannot parse "amqp://user:` + password + `@old:5672"`, `{params,<<"user">>,<<"` + password + `">>}`} {
		h := Health{}.Observe(Sample{Shovel: Shovel{State: broker.ShovelTerminated, Reason: reason}}, began)
		if text := h.Fault + h.Reason; h.Reason == "" || strings.Contains(text, password[:8]) {
			t.Errorf("the reason is %q", text)
		}
	}
}

func TestIdle(t *testing.T) {
	for name, c := range map[string]struct {
		apart  time.Duration
		change func(q *broker.Queue, n int64)
		idle   bool
	}{
		"unused":            {20 * time.Second, func(*broker.Queue, int64) {}, true},
		"seldom observed":   {time.Minute, func(*broker.Queue, int64) {}, true},
		"publishes":         {20 * time.Second, func(q *broker.Queue, n int64) { q.Published = &n }, false},
		"deliveries":        {20 * time.Second, func(q *broker.Queue, n int64) { q.Delivered = &n }, false},
		"without a leader":  {20 * time.Second, func(q *broker.Queue, _ int64) { q.State = "minority" }, false},
		"without its stats": {20 * time.Second, func(q *broker.Queue, _ int64) { q.Consumers = nil }, false},
	} {
		var idle Idle
		for n := range int64(4) {
			q := holding(0, 0)
			c.change(q, n)
			idle = idle.Observe(q, began.Add(time.Duration(n)*c.apart))
		}
		if idle.Lasted(time.Minute) != c.idle || idle.Lasted(Patience(&topology.Vhost{StatisticsUnmeasured: true}, time.Minute)) {
			t.Errorf("%s: %+v", name, idle)
		}
	}
}

func TestTheShovelOfAMirroredQueueSurvivesATakeover(t *testing.T) {
	for _, c := range []struct {
		mirrored, accepted, cancelled bool
		prefetch                      int
	}{{false, true, false, Prefetch}, {false, false, false, Prefetch}, {true, true, true, Prefetch}, {true, false, false, 1}} {
		got := Link{Mirrored: c.mirrored}.Shovel(nil, broker.Capabilities{ShovelsCancelOnFailover: c.accepted})
		if got.CancelOnFailover != c.cancelled || got.Prefetch != c.prefetch {
			t.Errorf("%+v: the shovel is %+v", c, got)
		}
	}
}
