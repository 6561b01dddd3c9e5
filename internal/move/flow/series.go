package flow

import (
	"math"
	"slices"
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

const (
	// longestPause is the longest silence that is still part of a steady flow.
	longestPause = 20 * time.Second
	// steadyShare of the time has to be without a longer silence. The rest allows for a restart.
	steadyShare = 0.8
	// missedTick is the silence that results when two readings get the same statistics.
	missedTick = 7 * time.Second
	// sustainedFor is after how long without a break it no longer matters what came before, such as a failed cutover.
	sustainedFor = time.Minute
	// longAbsence tells a client that runs now and then from one that has just been deployed.
	longAbsence = 2 * time.Minute
)

// Series has the intervals of one Signal for each of some clusters. The clusters are not read at the same times.
type Series [][]span

type span struct {
	from, to time.Time
	count    float64
	known    bool
}

func (s span) length() time.Duration { return s.to.Sub(s.from) }

func sumUp(spans []span) (count float64, observed time.Duration) {
	for _, s := range spans {
		if s.known {
			count += s.count
			observed += s.length()
		}
	}
	return count, observed
}

// Count is all that was counted. A positive result is a fact, but 0 is not: use Silent for that.
func (s Series) Count() float64 {
	count, _ := sumUp(slices.Concat(s...))
	return count
}

// Observed is for how long the signal is known on the cluster where that is shortest.
func (s Series) Observed() (shortest time.Duration) {
	for i, spans := range s {
		if _, observed := sumUp(spans); i == 0 || observed < shortest {
			shortest = observed
		}
	}
	return shortest
}

// Rate is a lower bound if a cluster has reported nothing, and unknown if that bound is zero.
func (s Series) Rate() broker.Number {
	rate := 0.0
	for _, spans := range s {
		if count, observed := sumUp(spans); observed > 0 {
			rate += count / observed.Seconds()
		}
	}
	return broker.Number{Value: rate, Known: rate > 0 || s.Observed() > 0}
}

// Silent reports whether nothing is known to have happened, on any of the clusters.
func (s Series) Silent() bool { return s.Rate() == broker.Known(0) }

// active returns the spans that counted something, by their beginning.
func (s Series) active() []span {
	spans := slices.DeleteFunc(slices.Concat(s...), func(one span) bool { return one.count == 0 })
	slices.SortFunc(spans, func(a, b span) int { return a.from.Compare(b.from) })
	return spans
}

// Times is in how many intervals something was counted. Those of different clusters that overlap count once.
func (s Series) Times() (n int) {
	var end time.Time
	for _, one := range s.active() {
		if !one.from.Before(end) {
			n++
			end = one.to
		}
	}
	return n
}

// Began is the beginning of the first interval that counted something. There has to be one.
func (s Series) Began() time.Time { return s.active()[0].from }

// Slowest is the lowest rate of an interval that counted something. There has to be one.
func (s Series) Slowest() float64 {
	slowest := math.Inf(1)
	for _, one := range s.active() {
		slowest = min(slowest, one.count/one.length().Seconds())
	}
	return slowest
}

// rhythm describes when a signal was silent.
type rhythm struct {
	length time.Duration
	// leading is the silence before the first count, trailing that after the last, and pauses are those in between.
	leading, trailing time.Duration
	pauses            []time.Duration
}

// rhythm needs a series that counted something.
func (s Series) rhythm() rhythm {
	active := s.active()
	r := rhythm{trailing: math.MaxInt64}

	end := active[0].to
	for _, one := range active[1:] {
		if one.from.After(end) {
			r.pauses = append(r.pauses, one.from.Sub(end))
		}
		if one.to.After(end) {
			end = one.to
		}
	}

	// A cluster on which nothing happened may have been read earlier or later, which is no sign of silence on the others.
	for _, spans := range s {
		if own := (Series{spans}).active(); len(own) > 0 {
			r.leading = max(r.leading, active[0].from.Sub(spans[0].from))
			r.trailing = min(r.trailing, spans[len(spans)-1].to.Sub(own[len(own)-1].to))
		}
	}
	r.length = r.leading + end.Sub(active[0].from) + r.trailing
	return r
}

// sustained reports whether the last counts of a series, without a longer pause than this, cover sustainedFor.
func (s Series) sustained(pause time.Duration) bool {
	var run []span
	var end time.Time
	for _, one := range s.active() {
		if one.from.Sub(end) > pause {
			run = nil
		}
		run = append(run, one)
		if one.to.After(end) {
			end = one.to
		}
	}
	return Series{run}.Times() >= EnoughIntervals && end.Sub(run[0].from) >= sustainedFor
}

// Steady reports whether messages still flow at the end, and have done so for a minute or for nearly the whole time.
func (s Series) Steady() bool {
	if s.Times() < EnoughIntervals {
		return false
	}

	r := s.rhythm()
	usualPause := missedTick
	var silent time.Duration
	for _, pause := range r.pauses {
		if pause > longestPause {
			silent += pause
		} else {
			usualPause = max(usualPause, pause)
		}
	}
	if r.leading > usualPause {
		silent += r.leading
	}

	throughout := silent.Seconds() <= (1-steadyShare)*r.length.Seconds()
	return r.trailing <= usualPause && (throughout || s.sustained(longestPause))
}

// Occasional reports whether a client that is present now was absent for most of the time, and is not just new.
func (s Series) Occasional() bool {
	if s.Count() == 0 {
		return s.Observed() >= longAbsence
	}

	r := s.rhythm()
	if r.trailing == 0 && s.sustained(missedTick) {
		return false
	}

	absent := r.leading + r.trailing
	for _, pause := range r.pauses {
		absent += pause
	}

	hasLeftBefore := absent > r.leading
	return 2*absent >= r.length && (hasLeftBefore || absent >= longAbsence)
}
