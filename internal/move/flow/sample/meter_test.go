package sample

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/move/flow"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// idleCluster counts the readings of a Meter, and has its clock.
type idleCluster struct {
	broker.TrafficReader
	now                     time.Time
	takes                   time.Duration
	failure                 error
	polls, listings, logins int
}

func (c *idleCluster) PollTraffic(_ context.Context, mark string) (broker.TrafficReading, error) {
	c.now = c.now.Add(c.takes)
	c.polls++
	if mark == "" {
		c.listings++
	}
	return broker.TrafficReading{Mark: "idle", Unchanged: mark != ""}, c.failure
}

func (c *idleCluster) FailedLogins(context.Context) (broker.Number, error) {
	c.logins++
	return broker.Number{}, errors.New("forbidden")
}

func TestAMeterSparesItsCluster(t *testing.T) {
	c := &idleCluster{now: time.Unix(1, 0)}
	m := &Meter{Now: func() time.Time { return c.now }}
	run := func(length time.Duration, urgent bool) (h *flow.History) {
		*c = idleCluster{now: c.now, takes: c.takes, failure: c.failure}
		for end := c.now.Add(length); c.now.Before(end); c.now = c.now.Add(Tick) {
			h = m.Poll(t.Context(), c, Pace{Interval: 30 * time.Second, Urgent: urgent})
		}
		return h
	}

	if h := run(FirstSample+Tick, false); !h.Covers(FirstSample) {
		t.Errorf("there is no first sample after %d readings", c.polls)
	}

	run(4*time.Minute, false)
	if c.polls != 8 || c.listings > 0 || c.logins != 2 {
		t.Errorf("an idle cluster: %+v", c)
	}

	c.takes = 80 * time.Second
	if h := run(20*time.Minute, true); c.polls != 5 || !h.Covers(time.Minute) {
		t.Errorf("a slow cluster: %+v", c)
	}

	c.takes = 0
	c.failure = errors.New("timeout")
	if h := run(time.Minute, true); !h.Covers(time.Minute) {
		t.Errorf("a short outage: %+v", h)
	}
	if h := run(20*time.Minute, true); h.Unknown != "timeout" {
		t.Errorf("a cluster that fails: %+v", h)
	}
}
