package tuning

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// turn is what all nodes together did for some seconds with one number of schedulers online.
type turn struct {
	schedulers int64
	// milliseconds that it took; messages that clients published and were delivered; milliseconds of CPU time.
	milliseconds, messages, cpu int64
	// slept of the time that schedulers accounted for, in ticks.
	slept, accounted int64
	// periods of the CPU quota, and those in which it stopped a node.
	periods, throttled int64
	// looks at run queues, processes found in them, and microseconds by which something that was due ran late.
	looks, queued, late int64
}

// turns with one number.
type turns []turn

// comparison of two numbers that took turns, so that what clients do meanwhile counts for both.
type comparison struct{ before, after turns }

// readComparison reads lists of numbers as desired.CompareSchedulers has them printed, in the order of turn's fields.
func readComparison(text string, before, after int32) (comparison, error) {
	var rows [][]int64
	text, _, _ = strings.Cut(text, "\n") // below it stands what RabbitMQ's command line says of every command
	if err := json.Unmarshal([]byte(text), &rows); err != nil {
		return comparison{}, fmt.Errorf("unexpected response from the nodes: %.200q", text)
	}
	var out comparison
	for _, row := range rows {
		if len(row) != 11 {
			return comparison{}, fmt.Errorf("a sample has %d values", len(row))
		}
		t := turn{row[0], row[1], row[2], row[3], row[4], row[5], row[6], row[7], row[8], row[9], row[10]}
		switch {
		case t.milliseconds <= 0 || t.looks <= 0:
			return comparison{}, fmt.Errorf("a sample has a duration of zero")
		case t.schedulers == int64(before):
			out.before = append(out.before, t)
		case t.schedulers == int64(after):
			out.after = append(out.after, t)
		}
	}
	if len(out.before) < 2 || len(out.after) < 2 {
		return comparison{}, fmt.Errorf("too few samples: %d with %d schedulers and %d with %d", len(out.before), before, len(out.after), after)
	}
	return out, nil
}

func (t turn) rate() float64  { return 1000 * share(t.messages, t.milliseconds) }
func (t turn) cost() float64  { return 1000 * share(t.cpu, t.messages) } // microseconds
func (t turn) delay() float64 { return max(0, share(t.late, t.looks)) }

func share(part, whole int64) float64 {
	if whole == 0 {
		return 0
	}
	return float64(part) / float64(whole)
}

func (ts turns) sorted(figure func(turn) float64) []float64 {
	out := make([]float64, len(ts))
	for i, t := range ts {
		out[i] = figure(t)
	}
	slices.Sort(out)
	return out
}

func (ts turns) median(figure func(turn) float64) float64 {
	sorted := ts.sorted(figure)
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}

func (ts turns) figures() *v1alpha1.TuningFigures {
	percent := func(part, whole func(turn) int64) int32 {
		return int32(100*ts.median(func(t turn) float64 { return share(part(t), whole(t)) }) + 0.5)
	}
	micro := func(figure func(turn) float64) metav1.Duration {
		return metav1.Duration{Duration: time.Duration(ts.median(figure)) * time.Microsecond}
	}
	return &v1alpha1.TuningFigures{
		MessagesPerSecond: int64(ts.median(turn.rate)),
		CPUPerMessage:     micro(turn.cost),
		Delay:             micro(turn.delay),
		RunQueue:          int32(ts.median(func(t turn) float64 { return share(t.queued, t.looks) }) + 0.5),
		SleepPercent:      percent(func(t turn) int64 { return t.slept }, func(t turn) int64 { return t.accounted }),
		ThrottledPercent:  percent(func(t turn) int64 { return t.throttled }, func(t turn) int64 { return t.periods }),
	}
}

// measure is one figure by which two numbers of schedulers are compared.
type measure struct {
	figure func(turn) float64
	// factor by which the medians differ at least, and least is by how much: less is taken for chance.
	factor, least float64
	// greater is better.
	greater   bool
	more, few string
}

// measures in the order in which they give a reason. Load that clients offer by themselves shows in the rate of both numbers; a better one then shows in
// what the same messages cost, or in how long they wait.
var measures = []measure{
	{figure: turn.rate, factor: 1.05, least: 1, greater: true, more: "higher throughput", few: "lower throughput"},
	{figure: turn.delay, factor: 1.25, least: 500, more: "higher latency", few: "lower latency"},
	{figure: turn.cost, factor: 1.1, more: "more CPU time per message", few: "less CPU time per message"},
}

// judge says whether the number that was tried is better: in one figure clearly, and in none clearly worse.
func (c comparison) judge(limit float64) (better bool, why string) {
	if c.before.median(func(t turn) float64 { return share(t.cpu, t.milliseconds) }) < limit*busyLeast/2/100 {
		return false, "the load dropped during the comparison"
	}
	var gains, losses []string
	for _, m := range measures {
		up, down := m.exceeds(c.after, c.before), m.exceeds(c.before, c.after)
		switch {
		case up && m.greater:
			gains = append(gains, m.more)
		case down && m.greater:
			losses = append(losses, m.few)
		case up:
			losses = append(losses, m.more)
		case down:
			gains = append(gains, m.few)
		}
	}
	switch {
	case len(losses) > 0:
		return false, losses[0]
	case len(gains) > 0:
		return true, gains[0]
	}
	return false, "no clear difference"
}

// exceeds tells whether a figure is clearly greater in each turn of a than in any of b.
func (m measure) exceeds(a, b turns) bool {
	high, low := a.median(m.figure), b.median(m.figure)
	return high >= m.factor*low && high-low >= m.least && a.sorted(m.figure)[0] > b.sorted(m.figure)[len(b)-1]
}
