package sample

import (
	"cmp"
	"context"
	"time"

	"github.com/warren-mq/warren/internal/move/flow"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

const (
	// FirstSample is for how long a Meter reads at every Tick after its start.
	FirstSample = 30 * time.Second
	// longestOutage is for how long readings have to fail to make the traffic unknown. A shorter one only makes an interval longer.
	longestOutage = 2 * time.Minute
	// restFactor is how many times as long as a reading has taken the broker is left alone.
	restFactor = 2
	// Of idleCycle readings of an idle cluster, two in a row have the failed logins. That gives each history a rate of them.
	idleCycle = 8
)

// Pace is how often a Meter reads.
type Pace struct {
	Interval time.Duration
	// Urgent: a cutover needs a reading at every Tick, with the failed logins also of an idle cluster.
	Urgent bool
}

// Meter keeps the flow.History of one cluster. It is for one goroutine.
type Meter struct {
	Now func() time.Time

	history        *flow.History
	mark, lastMark string
	readings       int
	failingSince   time.Time
	// began and ended are the times of the last attempt.
	began, ended time.Time
}

// Poll takes a reading if one is due, and returns the history. Call it at every Tick.
func (m *Meter) Poll(ctx context.Context, api broker.TrafficReader, pace Pace) *flow.History {
	if m.history == nil {
		m.history = &flow.History{}
	} else if !m.due(pace) {
		return m.history
	}

	m.began = m.Now()
	m.read(ctx, api, pace)
	m.ended = m.Now()
	return m.history
}

func (m *Meter) due(pace Pace) bool {
	interval := pace.Interval
	if m.history.Unknown == "" && (pace.Urgent || !m.history.Covers(FirstSample)) {
		interval = Tick
	}

	rested := m.Now().Sub(m.ended) >= restFactor*m.ended.Sub(m.began)
	return rested && m.Now().Sub(m.began) >= max(interval, m.history.Rest())
}

func (m *Meter) read(ctx context.Context, api broker.TrafficReader, pace Pace) {
	reading, err := api.PollTraffic(ctx, m.mark)
	if err != nil {
		m.failingSince = cmp.Or(m.failingSince, m.began)
		if m.began.Sub(m.failingSince) >= longestOutage {
			m.history = &flow.History{Unknown: err.Error()}
			m.mark = ""
		}
		return
	}

	var failedLogins broker.Number
	loginsDue := pace.Urgent || !reading.Unchanged || m.readings%idleCycle < 2
	if reading.Unknown == "" && loginsDue {
		// A hosted broker may hide its nodes. The number then stays unknown, and the rest of the reading is still of use.
		failedLogins, _ = api.FailedLogins(ctx)
	}

	m.readings++
	m.failingSince = time.Time{}
	m.history = m.history.With(reading, failedLogins, m.began)

	// A new queue is in the totals before it has statistics, so a mark counts only once two readings have had it.
	m.mark = ""
	if reading.Mark == m.lastMark {
		m.mark = reading.Mark
	}
	m.lastMark = reading.Mark
}
