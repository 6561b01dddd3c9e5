package tuning

import (
	"encoding/json"
	"math"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
)

func auto(edits ...func(*v1alpha1.SchedulersSpec)) func(*v1alpha1.WorkloadClusterSpec) {
	return func(s *v1alpha1.WorkloadClusterSpec) {
		s.Erlang.Schedulers = v1alpha1.SchedulersSpec{Mode: v1alpha1.SchedulersAuto}
		for _, edit := range edits {
			edit(&s.Erlang.Schedulers)
		}
	}
}

func within(least, most int32) func(*v1alpha1.SchedulersSpec) {
	return func(s *v1alpha1.SchedulersSpec) { s.Min, s.Max = &least, &most }
}

func TestAutoBeginsWithTheCPUsOfTheLimit(t *testing.T) {
	for _, c := range []struct {
		name          string
		limit         string
		edits         []func(*v1alpha1.SchedulersSpec)
		started, from int32
	}{
		{"twice as many may be online", "8", nil, 16, 8},
		{"a part of a CPU", "500m", nil, 2, 1},
		{"no more than Erlang has", "800", nil, 1024, 800},
		{"a range of one's own", "8", []func(*v1alpha1.SchedulersSpec){within(4, 12)}, 12, 8},
		{"a range above", "2", []func(*v1alpha1.SchedulersSpec){within(4, 16)}, 16, 4},
		{"a range below", "8", []func(*v1alpha1.SchedulersSpec){within(1, 4)}, 4, 4},
		{"a minimum above the default maximum", "2", []func(*v1alpha1.SchedulersSpec){func(s *v1alpha1.SchedulersSpec) { s.Min = ptr(int32(6)) }}, 6, 6},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := Decide(spec(cpu(c.limit), auto(c.edits...)))
			if *s.SchedulersStarted != c.started || *s.Schedulers != c.from {
				t.Errorf("+S %d:%d, want %d:%d", *s.SchedulersStarted, *s.Schedulers, c.started, c.from)
			}
		})
	}
}

var morning = time.Date(2027, 1, 4, 8, 0, 0, 0, time.UTC)

// world is a cluster whose nodes do best with some number of schedulers, and the clock of whoever looks at it.
type world struct {
	t        *testing.T
	spec     v1alpha1.WorkloadClusterSpec
	now      time.Time
	online   int
	busy     float64
	inTheWay string
	// does is what a number of schedulers does in a turn that begins at a time.
	does func(schedulers int32, at time.Time) turn

	search  *v1alpha1.SchedulerSearch
	changes []v1alpha1.TuningChange
	// compared pairs, and how often numbers were set.
	compared [][2]int32
	set      int
}

// peak is a load that is limited by how many schedulers there are, up to best; more of them cost CPU time and delay.
func peak(best float64) func(int32, time.Time) turn {
	return func(schedulers int32, _ time.Time) turn {
		n := float64(schedulers)
		speed := min(n, best) / best / (1 + 0.2*max(0, n/best-1))
		return turn{milliseconds: 8000, messages: int64(400_000 * speed), cpu: 60_000, slept: 10, accounted: 100, looks: 700, late: int64(700 * 2000 / speed)}
	}
}

// steady load that is served by any number.
func steady(int32, time.Time) turn {
	return turn{milliseconds: 8000, messages: 400_000, cpu: 60_000, slept: 10, accounted: 100, looks: 700, late: 700_000}
}

func newWorld(t *testing.T, limit string, does func(int32, time.Time) turn, edits ...func(*v1alpha1.SchedulersSpec)) *world {
	w := &world{t: t, spec: spec(cpu(limit), auto(edits...)), now: morning, does: does}
	settings := Decide(w.spec)
	w.online, w.busy = int(*settings.Schedulers), settings.CPULimit.AsApproximateFloat64()
	return w
}

func (w *world) look(job ComparisonJob) SearchStep {
	w.t.Helper()
	step := NextSearch(Searching{
		Spec: w.spec, Before: w.search, Changes: w.changes, BusyCPUs: &w.busy, Online: []int{w.online, w.online, w.online}, InTheWay: w.inTheWay, Job: job,
	}, w.now)
	w.search, w.changes = step.Search, step.Changes
	return step
}

// run looks every ten seconds for so long, and does what is decided.
func (w *world) run(d time.Duration) {
	w.t.Helper()
	job := ComparisonJob{}
	for end := w.now.Add(d); w.now.Before(end); w.now = w.now.Add(10 * time.Second) {
		step := w.look(job)
		job = ComparisonJob{}
		switch step.Verb {
		case SearchSet:
			w.online, w.set = int(step.Search.Count), w.set+1
		case SearchCompare:
			w.compared = append(w.compared, [2]int32{step.Search.Count, *step.Search.Trying})
			job = ComparisonJob{Ended: true, Says: w.compare(step.Search.Count, *step.Search.Trying)}
		}
	}
}

// compare as the Job does: by turns.
func (w *world) compare(before, after int32) string {
	rows := [][]int64{}
	for i := range 7 {
		n := before
		if i%2 == 1 {
			n = after
		}
		t := w.does(n, w.now)
		rows = append(rows, []int64{int64(n), t.milliseconds, t.messages, t.cpu, t.slept, t.accounted, t.periods, t.throttled, t.looks, t.queued, t.late})
		w.now = w.now.Add(10 * time.Second)
	}
	text, err := json.Marshal(rows)
	if err != nil {
		w.t.Fatal(err)
	}
	return string(text)
}

// The figure to reach: what the best fixed number does, within five steps.
func TestTheSearchClimbsToWhatDoesBest(t *testing.T) {
	for _, c := range []struct {
		name   string
		limit  string
		best   float64
		within func(*v1alpha1.SchedulersSpec)
	}{
		{"as many as CPUs", "8", 8, within(1, 16)},
		{"twice as many", "8", 16, within(4, 16)},
		{"half as many again", "8", 12, within(4, 16)},
		{"one CPU and room for 36", "1", 1, within(1, 36)},
		{"a part of a CPU more", "1900m", 2, within(1, 36)},
		{"far above", "2", 30, within(1, 64)},
		{"the minimum is far too many", "1", 1, within(36, 36)},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWorld(t, c.limit, peak(c.best), c.within)
			w.run(time.Hour)
			if w.search.EndedAt == nil || len(w.compared) > 5 {
				t.Fatalf("not ended after %d comparisons: %+v", len(w.compared), w.search)
			}
			best := 0.0
			for n := *w.spec.Erlang.Schedulers.Min; n <= *w.spec.Erlang.Schedulers.Max; n++ {
				best = max(best, peak(c.best)(n, w.now).rate())
			}
			if got := peak(c.best)(int32(w.online), w.now).rate(); got < 0.9*best {
				t.Errorf("ends at %d with %.0f messages/s after %v, the best number has %.0f", w.online, got, w.compared, best)
			}
			if int(w.search.Count) != w.online {
				t.Errorf("%d are recorded and %d online", w.search.Count, w.online)
			}
		})
	}
}

// Clients that send more and more by themselves make no number look better.
func TestLoadThatGrowsProvesNothing(t *testing.T) {
	for name, growth := range map[string]float64{"grows": 1.02, "shrinks": 0.98} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, "4", func(n int32, at time.Time) turn {
				load := steady(n, at)
				load.messages = int64(float64(load.messages) * math.Pow(growth, at.Sub(morning).Seconds()/10))
				load.cpu = load.messages * 60 / 400
				return load
			})
			w.run(20 * time.Minute)
			if w.online != 4 || len(w.compared) == 0 {
				t.Errorf("%d are online after %v: %+v", w.online, w.compared, w.changes)
			}
		})
	}
}

// Load that clients offer by themselves is the same with any number: the better one serves it with less delay.
func TestOpenLoadIsJudgedByDelayAndCost(t *testing.T) {
	for _, c := range []struct {
		name        string
		late, cpu   int64
		kept        bool
		reason      string
		keepsTrying int32
	}{
		{"lower latency", 70_000, 60_000, true, "lower latency", 0},
		{"cheaper", 700_000, 50_000, true, "less CPU time per message", 0},
		{"lower latency at a price", 70_000, 80_000, false, "more CPU time per message", 0},
		{"higher latency", 2_000_000, 60_000, false, "higher latency", 0},
		{"what is taken for chance", 600_000, 58_000, false, "no clear difference", 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWorld(t, "4", func(n int32, at time.Time) turn {
				load := steady(n, at)
				if n > 4 {
					load.late, load.cpu = c.late, c.cpu
				}
				return load
			}, within(4, 8))
			w.run(3 * time.Minute)
			first := w.changes[len(w.changes)-1]
			if kept := first.Verdict == v1alpha1.ChangeKept; kept != c.kept || first.Reason != c.reason || first.From != "4" || first.To != "8" {
				t.Errorf("%+v", first)
			}
		})
	}
}

// Fewer schedulers than CPUs take power away: they are tried only where the quota throttles the nodes anyway.
func TestFewerThanCPUsAreTriedOnlyUnderThrottling(t *testing.T) {
	for _, throttled := range []int64{0, 30} {
		w := newWorld(t, "8", func(n int32, at time.Time) turn {
			load := steady(n, at)
			load.periods, load.throttled = 80, throttled
			return load
		})
		w.run(time.Hour)
		tried := false
		for _, pair := range w.compared {
			tried = tried || pair[1] < 8
		}
		if tried != (throttled > 0) {
			t.Errorf("%d of 80 periods throttled: compared %v", throttled, w.compared)
		}
	}
}

func TestNothingIsLearnedWithoutLoad(t *testing.T) {
	w := newWorld(t, "8", peak(16))
	w.busy = 3.9
	w.run(time.Hour)
	if len(w.compared) > 0 || w.set > 0 || !strings.Contains(w.search.Message, "waiting for load") {
		t.Fatalf("compared %v, set %d times: %+v", w.compared, w.set, w.search)
	}
	before := w.search.DeepCopy()
	w.busy = 0.1
	w.run(time.Hour)
	if *before != *w.search {
		t.Errorf("the record changed without a reason: %+v, %+v", before, w.search)
	}
	w.busy, w.does = 8, func(int32, time.Time) turn { return turn{milliseconds: 8000, messages: 10, cpu: 100, looks: 700} }
	w.run(2 * time.Minute)
	if got := w.changes[0]; got.Verdict != v1alpha1.ChangeTakenBack || !strings.Contains(got.Reason, "load dropped") {
		t.Errorf("%+v", got)
	}
}

func TestTheSearchStaysOutOfTheWay(t *testing.T) {
	w := newWorld(t, "8", peak(16))
	w.inTheWay = "pods are replaced"
	w.run(time.Hour)
	if len(w.compared) > 0 || w.search.Message != "waiting: pods are replaced" {
		t.Fatalf("compared %v: %+v", w.compared, w.search)
	}
	w.inTheWay = ""
	w.look(ComparisonJob{})
	if w.search.Trying == nil {
		t.Fatalf("it does not go on: %+v", w.search)
	}
	w.inTheWay = "an alarm"
	if step := w.look(ComparisonJob{}); step.Verb != SearchRest || w.search.Trying != nil {
		t.Errorf("what was not begun goes on: %+v", step)
	}
	w.inTheWay = ""
	w.look(ComparisonJob{})
	w.inTheWay = "an alarm"
	if step := w.look(ComparisonJob{Runs: true}); step.Verb != SearchRest || w.search.Trying == nil {
		t.Errorf("what runs is forgotten: %+v", step)
	}
	if step := w.look(ComparisonJob{Ended: true, Says: w.compare(8, 16)}); step.Change == nil || step.Search.Count != 16 {
		t.Errorf("what was measured is lost: %+v", step)
	}
	if step := w.look(ComparisonJob{}); step.Verb != SearchRest {
		t.Errorf("nodes get another number during an alarm: %+v", step)
	}
}

// A node that restarts begins with its flags.
func TestARestartedNodeGetsTheNumberAgain(t *testing.T) {
	w := newWorld(t, "8", peak(16))
	w.run(time.Hour)
	record, sets := w.search.DeepCopy(), w.set
	w.online = 8
	w.run(time.Minute)
	if w.online != 16 || w.set != sets+1 || record.Count != w.search.Count || record.Message != w.search.Message {
		t.Errorf("%d online, set %d times: %+v, %+v", w.online, w.set-sets, record, w.search)
	}
}

func TestWhenAnotherSearchBegins(t *testing.T) {
	for _, c := range []struct {
		name   string
		change func(*world)
		after  time.Duration
		again  bool
	}{
		{"nothing changed", func(*world) {}, 6 * 24 * time.Hour, false},
		{"after a week", func(*world) {}, 8 * 24 * time.Hour, true},
		{"after a week without load", func(w *world) { w.busy = 1 }, 8 * 24 * time.Hour, false},
		{"more load, soon", func(w *world) { w.busy = 8 }, 2 * time.Hour, false},
		{"more load, later", func(w *world) { w.busy = 8 }, 7 * time.Hour, true},
		{"a little more load", func(w *world) { w.busy = 6 }, 7 * time.Hour, false},
		{"another CPU limit", func(w *world) { cpu("4")(&w.spec); w.online = 4 }, time.Minute, true},
		{"another range", func(w *world) { auto(within(2, 32))(&w.spec); w.online = 8 }, time.Minute, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWorld(t, "8", steady)
			w.busy = 4.5
			w.run(time.Hour)
			if w.search.EndedAt == nil {
				t.Fatalf("not ended: %+v", w.search)
			}
			before := len(w.compared)
			c.change(w)
			w.now = w.now.Add(c.after)
			w.run(3 * time.Minute)
			if again := len(w.compared) > before; again != c.again {
				t.Errorf("another search: %v, want %v: %+v", again, c.again, w.search)
			}
		})
	}
}

func TestAComparisonThatFailsCountsAsAStep(t *testing.T) {
	for name, job := range map[string]ComparisonJob{
		"a node went":          {Ended: true, Failed: true, Says: "nodedown"},
		"nothing was said":     {Ended: true},
		"no list":              {Ended: true, Says: "ok"},
		"too few figures":      {Ended: true, Says: "[[8,1]]"},
		"too few turns":        {Ended: true, Says: "[[8,8000,1,1,1,1,1,1,1,1,1]]"},
		"a turn without looks": {Ended: true, Says: "[[8,8000,1,1,1,1,1,1,0,1,1]]"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, "8", steady)
			for range 20 {
				w.look(ComparisonJob{})
				if w.search.Trying != nil {
					w.look(job)
				}
				w.now = w.now.Add(time.Minute)
			}
			if w.search.EndedAt == nil || len(w.changes) == 0 || len(w.changes) > 5 {
				t.Errorf("%d steps: %+v", len(w.changes), w.search)
			}
			for _, change := range w.changes {
				if change.Verdict != v1alpha1.ChangeTakenBack || !strings.Contains(change.Reason, "measurement failed") || change.Before != nil {
					t.Errorf("%+v", change)
				}
			}
		})
	}
}

func TestOnlyTheLastChangesAreKept(t *testing.T) {
	w := newWorld(t, "8", steady)
	for range 10 {
		w.run(time.Hour)
		w.now = w.now.Add(8 * 24 * time.Hour)
	}
	if len(w.changes) != 10 || len(w.compared) <= 10 || !w.changes[0].MeasuredAt.After(w.changes[9].MeasuredAt.Time) {
		t.Errorf("%d changes of %d: %+v", len(w.changes), len(w.compared), w.changes)
	}
}

func TestOtherModesHaveNoSearch(t *testing.T) {
	old := []v1alpha1.TuningChange{{Name: Schedulers, MeasuredAt: metav1.Time{Time: morning}}}
	step := NextSearch(Searching{Spec: spec(), Before: &v1alpha1.SchedulerSearch{Count: 16}, Changes: old, Online: []int{2}}, morning)
	if step.Verb != SearchRest || step.Search != nil || len(step.Changes) != 1 {
		t.Errorf("%+v", step)
	}
}
