package flow

import (
	"cmp"
	"slices"
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
)

const (
	// Remembered is how far a History reaches back. It reaches further if it would otherwise have fewer than EnoughIntervals.
	Remembered = 5 * time.Minute
	// EnoughIntervals is how many it takes to tell a steady flow from a burst.
	EnoughIntervals = 3
	// mostEntries bounds the memory of a History whose readings are at least its Rest apart.
	mostEntries = 300_000
)

// History is the recent traffic of a cluster, interval by interval. It never changes, so goroutines can share it. The zero value has
// no reading yet, and nil stands for a cluster that is not measured.
type History struct {
	// Unknown is why the cluster gives no readings; "" if it does.
	Unknown string
	// ReadAt is the time of the last reading.
	ReadAt time.Time

	// latest has only the last full reading, and present who was connected in it.
	latest       *Tally
	present      map[Signal]bool
	failedLogins broker.Number
	intervals    []interval
	// grain is the shortest time in which the broker is sure to renew its counters; 0 for one interval.
	grain time.Duration
}

// interval is what happened between two readings.
type interval struct {
	from, to time.Time
	// grown has the counters that grew. Those of channels and connections are added up for each application.
	grown  map[source]float64
	counts map[Signal]float64
	// unknown are the signals whose counter was reset, or is in only one of the readings.
	unknown map[Signal]bool
	present map[Signal]bool
	reset   bool
}

type source struct {
	counter     broker.Counter
	application Application
}

// With returns the history with a later reading.
func (h *History) With(reading broker.TrafficReading, failedLogins broker.Number, at time.Time) *History {
	if reading.Unknown != "" {
		return &History{Unknown: reading.Unknown}
	}

	next := &History{ReadAt: at, latest: h.latest, present: h.present, failedLogins: failedLogins}
	if !reading.Unchanged {
		next.latest = NewTally()
		next.latest.Add(withoutLinks(reading), at)
		next.present = presentIn(reading)
	}
	if h.latest == nil || !at.After(h.ReadAt) {
		next.intervals = h.intervals
		return next
	}

	kept := h.intervals
	for len(kept) >= EnoughIntervals && at.Sub(kept[0].to) >= Remembered {
		kept = kept[1:]
	}
	next.intervals = append(slices.Clone(kept), between(h, next))
	return next
}

// withoutLinks leaves out what the links of a split publish, which would look like an application that cannot be identified.
func withoutLinks(reading broker.TrafficReading) broker.TrafficReading {
	internal := map[string]bool{}
	for _, c := range reading.Connections {
		internal[c.Name] = c.Internal()
	}

	counters := make(map[broker.Counter]float64, len(reading.Counters))
	for counter, value := range reading.Counters {
		intoInlet := counter.Kind == broker.ExchangeIn && ownership.OfName(counter.Exchange) == ownership.Split
		if !intoInlet && !internal[counter.Connection] {
			counters[counter] = value
		}
	}
	reading.Counters = counters
	return reading
}

func between(previous, next *History) interval {
	i := interval{
		from: previous.ReadAt, to: next.ReadAt, present: next.present,
		grown: map[source]float64{}, counts: map[Signal]float64{}, unknown: map[Signal]bool{},
	}

	logins := Signal{Kind: FailedLogins}
	i.counts[logins] = next.failedLogins.Value - previous.failedLogins.Value
	i.unknown[logins] = !previous.failedLogins.Known || !next.failedLogins.Known || i.counts[logins] < 0

	if previous.latest != next.latest {
		i.compare(previous.latest, next.latest)
	}
	return i
}

func (i *interval) compare(previous, next *Tally) {
	for counter, now := range next.counters {
		before := previous.counters[counter]
		switch {
		case before == nil:
			i.miss(counter)
		case now.value < before.value:
			i.miss(counter)
			i.reset = true
		case now.value > before.value:
			i.add(counter, cmp.Or(next.owners[counter.Connection], previous.owners[counter.Connection]), now.value-before.value)
		}
	}
	for counter := range previous.counters {
		if next.counters[counter] == nil {
			i.miss(counter)
		}
	}
	i.addNewChannels(previous, next)

	// Heartbeats add bytes to every connection, and only those of publishers are of use.
	for s := range i.grown {
		published := source{broker.Counter{Kind: broker.ChannelPublished, VHost: s.counter.VHost}, s.application}
		if s.counter.Kind == broker.ConnectionBytes && i.grown[published] == 0 {
			delete(i.grown, s)
		}
	}
}

// addNewChannels credits an application with what it has published before the first reading of its channel. Its rate would otherwise
// match that of no exchange. No signal gets these messages, because it is chance whether a reading sees a short connection.
func (i *interval) addNewChannels(previous, next *Tally) {
	entered := map[string]float64{}
	for s, growth := range i.grown {
		if s.counter.Kind == broker.ExchangeIn {
			entered[s.counter.VHost] += growth
		}
	}

	for counter, now := range next.counters {
		isNew := counter.Kind == broker.ChannelPublished && previous.counters[counter] == nil

		// A larger count is that of an old channel, which the previous listing has missed.
		if isNew && now.value > 0 && now.value <= entered[counter.VHost] {
			i.grown[source{broker.Counter{Kind: counter.Kind, VHost: counter.VHost}, next.owners[counter.Connection]}] += now.value
		}
	}
}

func (i *interval) miss(counter broker.Counter) {
	if signal, named := signalOf(counter, Application{}); named {
		i.unknown[signal] = true
	}
}

func (i *interval) add(counter broker.Counter, application Application, growth float64) {
	if signal, named := signalOf(counter, application); named {
		i.counts[signal] += growth
	}

	counter.Connection = ""
	counter.Channel = ""
	i.grown[source{counter, application}] += growth
}

// WhyUnknown returns why the cluster has no readings, and is not about to get any; "" otherwise.
func (h *History) WhyUnknown() string {
	if h == nil {
		return "its traffic is not measured"
	}
	return h.Unknown
}

// Empty reports whether the history has no interval yet.
func (h *History) Empty() bool { return len(h.within(Window{})) == 0 }

// Covers reports whether the whole history Fills a length.
func (h *History) Covers(length time.Duration) bool { return h.Fills(Window{}, length) }

// Rest is the least time until the next reading. It grows with the number of busy queues and applications.
func (h *History) Rest() time.Duration {
	if h.Empty() {
		return 0
	}
	last := h.intervals[len(h.intervals)-1]
	return Remembered * time.Duration(len(last.grown)+len(last.counts)+len(last.present)) / mostEntries
}

// Window selects intervals of a History. The zero value selects all.
type Window struct {
	// After is the earliest time at which an interval may begin.
	After time.Time
	// Last limits the window to so much of its end, but to no fewer than EnoughIntervals.
	Last time.Duration
}

func (h *History) within(w Window) []interval {
	if h == nil {
		return nil
	}

	selected := h.intervals
	for len(selected) > 0 {
		tooOld := w.Last > 0 && len(selected) > EnoughIntervals && h.ReadAt.Sub(selected[0].to) >= max(w.Last, 2*EnoughIntervals*h.grain)
		if !tooOld && !selected[0].from.Before(w.After) {
			break
		}
		selected = selected[1:]
	}
	return selected
}

// Fills reports whether a window has EnoughIntervals, and is at least so long.
func (h *History) Fills(w Window, length time.Duration) bool {
	intervals := h.within(w)
	return len(h.grains(intervals)) >= EnoughIntervals && h.ReadAt.Sub(intervals[0].from) >= length
}

// Model returns the traffic within a window. Its Queues are only those that were in use.
func (h *History) Model(w Window, bindings []broker.Binding) *Model {
	intervals := h.within(w)
	if len(intervals) < EnoughIntervals {
		return &Model{Unknown: cmp.Or(h.WhyUnknown(), "the operator has too few readings of the traffic")}
	}

	model := &Model{
		Seconds: h.ReadAt.Sub(intervals[0].from).Seconds(), Gaps: h.latest.gaps(),
		Queues: map[Queue]QueueRates{}, Applications: h.latest.consumers(),
	}
	if slices.ContainsFunc(intervals, func(i interval) bool { return i.reset }) {
		model.Gaps = append(model.Gaps, "Some counters were reset, so their rates can be too low.")
	}

	sums := map[source]float64{}
	for _, i := range intervals {
		for s, growth := range i.grown {
			sums[s] += growth
		}
	}
	var rates []measured
	for s, sum := range sums {
		rates = append(rates, measured{Counter: s.counter, application: s.application, rate: sum / model.Seconds})
	}
	slices.SortFunc(rates, func(a, b measured) int {
		return cmp.Or(compareApplications(a.application, b.application), cmp.Compare(a.Exchange, b.Exchange), cmp.Compare(a.Queue, b.Queue))
	})

	model.fill(rates, bindings)
	return model
}
