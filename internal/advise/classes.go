package advise

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Rates are messages per second.
const (
	minSteadyRate = 50
	minBurstRate  = 500
	// minBurstFactor is the peak of a bursty class against its median. Sampling alone can make a steady rate look twice as high.
	minBurstFactor = 5
	minIntervals   = 4
	maxClasses     = 8
	// classSeparators end the part of a queue's name that is taken for its class.
	classSeparators = "._:/-"
)

// ClassOf is the start of a queue's name, up to the first separator.
func ClassOf(queue string) string {
	if i := strings.IndexAny(queue, classSeparators); i > 0 {
		return queue[:i]
	}
	return queue
}

// class is the publish rate of the queues that share a prefix.
type class struct {
	name         string
	queues       int
	median, peak float64
	// subsided: the rate fell again after the peak, so the class did not merely start late.
	subsided bool
}

func (c class) bursty() bool {
	return c.subsided && c.peak >= minBurstRate && c.peak >= minBurstFactor*c.median
}

// classRates sums the publish rates by class and by the end of each interval. It returns the ends that all histories cover, from the
// first one with traffic.
func classRates(histories []History) (rates map[string]map[int64]float64, ends []int64) {
	rates = map[string]map[int64]float64{}
	covered, firstTraffic, last := map[int64]bool{}, int64(math.MaxInt64), int64(math.MaxInt64)
	for _, h := range histories {
		points := slices.SortedFunc(slices.Values(h.Points), func(a, b broker.Point) int {
			return cmp.Compare(a.Milliseconds, b.Milliseconds)
		})
		if len(points) < 2 {
			continue
		}
		name := ClassOf(h.Queue)
		if rates[name] == nil {
			rates[name] = map[int64]float64{}
		}
		for i, to := range points[1:] {
			from := points[i]
			covered[to.Milliseconds] = true
			if n := increase(from.Count, to.Count); n > 0 && from.Count.Known && to.Milliseconds > from.Milliseconds {
				rates[name][to.Milliseconds] += n * 1000 / float64(to.Milliseconds-from.Milliseconds)
				firstTraffic = min(firstTraffic, to.Milliseconds)
			}
		}
		last = min(last, points[len(points)-1].Milliseconds)
	}
	return rates, slices.DeleteFunc(slices.Sorted(maps.Keys(covered)), func(end int64) bool { return end < firstTraffic || end > last })
}

func classOf(name string, rates map[int64]float64, ends []int64) class {
	series := make([]float64, len(ends))
	for i, end := range ends {
		series[i] = rates[end]
	}
	c := class{name: name, peak: slices.Max(series)}
	// The last interval may be incomplete, so it is no evidence of a fall.
	after := series[min(slices.Index(series, c.peak), len(series)-1) : len(series)-1]
	c.subsided = slices.ContainsFunc(after, func(rate float64) bool { return rate*minBurstFactor <= c.peak })
	slices.Sort(series)
	c.median = series[len(series)/2]
	return c
}

func mixedClasses(c *check) {
	// A relay keeps the history of a queue that has already moved to another cluster.
	hasMoved := func(h History) bool {
		q := c.queueByName[key{h.VHost, h.Queue}]
		return q != nil && q.ofWarren()
	}
	rates, ends := classRates(slices.DeleteFunc(slices.Clone(c.Histories), hasMoved))
	if len(rates) < 2 || len(ends) == 0 {
		return
	}
	if len(ends) < minIntervals {
		c.skip("the broker has recorded too little traffic to tell bursts from steady load")
		return
	}
	members := map[string]int{}
	for _, q := range c.queues {
		members[ClassOf(q.Name)]++
	}
	var bursty, steady []class
	for _, name := range slices.Sorted(maps.Keys(rates)) {
		one := classOf(name, rates[name], ends)
		if one.queues = members[name]; one.bursty() {
			bursty = append(bursty, one)
		} else if one.median >= minSteadyRate {
			steady = append(steady, one)
		}
	}
	background := 0.0
	for _, one := range steady {
		background += one.median
	}
	// A burst matters if it at least doubles the traffic of the steady classes.
	if bursty = slices.DeleteFunc(bursty, func(one class) bool { return one.peak < background }); len(bursty) > 0 && len(steady) > 0 {
		c.reportClasses(bursty, steady)
	}
}

func (c *check) reportClasses(bursty, steady []class) {
	var subjects []Subject
	for kind, classes := range map[string][]class{"bursty": bursty, "steady": steady} {
		for _, one := range classes {
			detail := fmt.Sprintf("%s: %s, median %s, peak %s", kind, count(one.queues, "queue"), perSecond(one.median),
				perSecond(one.peak))
			subjects = append(subjects, Subject{Kind: "class", Name: one.name, Detail: detail, weight: one.peak})
		}
	}
	slices.SortStableFunc(bursty, func(a, b class) int { return cmp.Compare(b.peak, a.peak) })
	c.report(Finding{
		Severity: Notice, Title: "Bursty and steady queues share the cluster", Subjects: subjects,
		Evidence: "In the broker's recent history, the bursts of one group of queues exceeded the traffic of all steady groups together. " +
			"Queues are grouped by the first part of their names.",
		Effect: "Bursts, and the alarms that they raise, no longer delay the steady queues.",
		Remedy: c.split(bursty[:min(len(bursty), maxClasses)]),
	})
}
