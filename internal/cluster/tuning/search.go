package tuning

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
)

const (
	// stepsMost bounds one search.
	stepsMost = 5
	// changesKept bounds status.changes.
	changesKept = 10
	// rest between two comparisons.
	rest = 30 * time.Second
	// busyLeast percent of its CPU limit is what the busiest node has to use: what does best without load says nothing.
	busyLeast = 50
	// busyMore percent of its limit is what it has to use more than at the end of the last search for another one to begin, and moreAfter how long that one
	// is ago at least. Clients change too, so searchAgain later another one begins in any case.
	busyMore    = 25
	moreAfter   = 6 * time.Hour
	searchAgain = 7 * 24 * time.Hour
	// throttledMuch is from which part of throttled periods on fewer schedulers than CPUs are tried.
	throttledMuch = 10
)

// schedulerRange is where mode Auto searches.
type schedulerRange struct {
	least, most, start int32
	limit              resource.Quantity
}

func rangeOf(limit resource.Quantity, spec v1alpha1.SchedulersSpec) schedulerRange {
	whole := wholeCPUs(limit)
	r := schedulerRange{least: 1, most: min(2*whole, schedulersMost), limit: limit}
	if spec.Min != nil {
		r.least = *spec.Min
		r.most = max(r.most, r.least)
	}
	if spec.Max != nil {
		r.most = *spec.Max
	}
	r.start = min(max(whole, r.least), r.most)
	return r
}

func (r schedulerRange) String() string {
	return fmt.Sprintf("%d to %d, on a CPU limit of %s", r.least, r.most, &r.limit)
}

// Searching is what a decision on the search for the best number of schedulers depends on.
type Searching struct {
	Spec v1alpha1.WorkloadClusterSpec
	// Before and Changes are what is recorded, the newest change first.
	Before  *v1alpha1.SchedulerSearch
	Changes []v1alpha1.TuningChange
	// BusyCPUs that the busiest node uses; nil while nobody knows.
	BusyCPUs *float64
	// Online on each node that says it.
	Online []int
	// InTheWay says what would be measured along with a change, or forbids one; "" if nothing.
	InTheWay string
	// Job of the comparison that is recorded.
	Job ComparisonJob
}

// ComparisonJob is what became of a comparison.
type ComparisonJob struct {
	// Runs, or any other Job of the cluster does.
	Runs bool
	// Refused is why that Job cannot start; "" if it can.
	Refused string
	// Ended, with what it said.
	Ended, Failed bool
	Says          string
}

// Searched are the settings with the number of schedulers that the search has found.
func (s Settings) Searched(search *v1alpha1.SchedulerSearch) Settings {
	if search == nil {
		return s
	}
	s.Schedulers, s.Values = &search.Count, slices.Clone(s.Values)
	i := slices.IndexFunc(s.Values, func(v Value) bool { return v.Name == Schedulers })
	if text := strconv.Itoa(int(search.Count)); s.Values[i].Text != text {
		s.Values[i] = Value{Name: Schedulers, Text: text, Reason: "erlang.schedulers.mode Auto: this count performed best, see status.changes"}
	}
	return s
}

// SearchVerb is what to do next for the search.
type SearchVerb string

// The verbs.
const (
	// SearchRest: nothing is to be done on the nodes.
	SearchRest SearchVerb = "rest"
	// SearchSet has all nodes run as many schedulers as are recorded.
	SearchSet SearchVerb = "set"
	// SearchCompare has the recorded comparison made.
	SearchCompare SearchVerb = "compare"
)

// SearchStep is what to do next, and what is recorded of the search.
type SearchStep struct {
	Verb SearchVerb
	// Search is nil in other modes than Auto.
	Search *v1alpha1.SchedulerSearch
	// Change that was concluded now; nil for none.
	Change *v1alpha1.TuningChange
	// Changes with that.
	Changes []v1alpha1.TuningChange
}

// NextSearch takes the search for the best number of schedulers one step further. What is to be compared is recorded before it is done, and
// its result before the nodes get another number, so that it goes on from there whatever happens to Warren.
func NextSearch(f Searching, now time.Time) SearchStep {
	settings := Decide(f.Spec)
	if f.Spec.Erlang.Schedulers.Mode != v1alpha1.SchedulersAuto || settings.CPULimit == nil {
		return SearchStep{Verb: SearchRest, Changes: f.Changes}
	}
	r := rangeOf(*settings.CPULimit, f.Spec.Erlang.Schedulers)
	s := v1alpha1.SchedulerSearch{Count: r.start, Range: r.String()}
	if f.Before != nil && f.Before.Range == s.Range {
		s = *f.Before.DeepCopy()
	}
	step := SearchStep{Verb: SearchRest, Search: &s, Changes: f.Changes}
	switch {
	case s.Trying != nil && f.Job.Ended:
		step.conclude(r, f.Job, now)
	case f.Job.Runs: // nodes change their numbers meanwhile
		step.await(f.Job)
	case s.Trying != nil && f.InTheWay == "":
		step.Verb = SearchCompare
	case f.InTheWay != "":
		step.wait(f.InTheWay)
	case slices.ContainsFunc(f.Online, func(n int) bool { return n != int(s.Count) }):
		step.Verb = SearchSet
		s.Message = fmt.Sprintf("setting %d schedulers on all nodes", s.Count)
	default:
		step.goOn(r, f, now)
	}
	return step
}

// await reports why a Job cannot start, for as long as that is so.
func (step *SearchStep) await(job ComparisonJob) {
	switch s := step.Search; {
	case job.Refused != "":
		s.Message = fmt.Sprintf("waiting: %.400s", job.Refused)
	case s.Trying != nil:
		s.Message = comparing(s.Count, *s.Trying)
	}
}

func comparing(count, other int32) string {
	return fmt.Sprintf("comparing %d with %d schedulers", count, other)
}

// wait drops a comparison that was not begun. A search that has ended waits for nothing.
func (step *SearchStep) wait(why string) {
	if s := step.Search; s.EndedAt == nil {
		s.Trying, s.Message = nil, "waiting: "+why
	}
}

// goOn looks for the next number to try, when it is time for one.
func (step *SearchStep) goOn(r schedulerRange, f Searching, now time.Time) {
	s, busy := step.Search, f.busyPercent(r)
	if ended := s.EndedAt; ended != nil {
		since := now.Sub(ended.Time)
		if busy < busyLeast || since < searchAgain && (since < moreAfter || busy < s.BusyPercent+busyMore) {
			s.Message = found(s.Count)
			return
		}
		s.EndedAt, s.BusyPercent, s.Steps = nil, 0, 0
	}
	tried := comparisons(f.Changes)
	tried = tried[:min(int(s.Steps), len(tried))]
	switch next := r.candidate(s.Count, tried); {
	case next == 0 || s.Steps >= stepsMost:
		s.EndedAt, s.BusyPercent, s.Message = &metav1.Time{Time: now}, busy, found(s.Count)
	case busy < busyLeast:
		s.Message = fmt.Sprintf("waiting for load: a comparison needs a node that uses %d%% of its CPU limit", busyLeast)
	case len(tried) > 0 && now.Sub(tried[0].MeasuredAt.Time) < rest:
		s.Message = "pausing between two comparisons"
	default:
		s.Trying, s.Message = &next, comparing(s.Count, next)
	}
}

func found(count int32) string {
	return fmt.Sprintf("keeping %d schedulers; the next search starts when the load rises substantially, or after a week", count)
}

// busyPercent of its CPU limit is what the busiest node uses; 0 while nobody knows.
func (f Searching) busyPercent(r schedulerRange) int32 {
	if f.BusyCPUs == nil {
		return 0
	}
	return int32(100 * *f.BusyCPUs / r.limit.AsApproximateFloat64())
}

// candidate is the next number to try; 0 when there is none worth it. Upwards the number doubles until one is no better, then it halves the distance. More
// schedulers than CPUs cost little while they are tried. Fewer take CPUs away, so they are tried only where the quota stops the node anyway.
func (r schedulerRange) candidate(count int32, tried []v1alpha1.TuningChange) int32 {
	below, above, throttled := r.least-1, r.most+1, false
	for i, change := range tried {
		worse, figures := number(change.To), change.Before
		if change.Verdict == v1alpha1.ChangeKept {
			worse, figures = number(change.From), change.After
		}
		if worse > count {
			above = min(above, worse)
		} else {
			below = max(below, worse)
		}
		throttled = throttled || i == 0 && figures != nil && figures.ThrottledPercent >= throttledMuch
	}
	least := max(1, count/4) // what differs by less is not told from chance
	up, down := min(2*count, r.most), count-least
	if above <= r.most {
		up = (count + above) / 2
	}
	if below >= r.least {
		down = (count + below + 1) / 2
	}
	if !throttled {
		down = max(down, r.start)
	}
	switch {
	case up >= count+least && up < above:
		return up
	case down <= count-least && down > below:
		return down
	}
	return 0
}

func number(text string) int32 {
	n, _ := strconv.Atoi(text) // it was written here
	return int32(n)
}

// conclude records what a comparison has shown.
func (step *SearchStep) conclude(r schedulerRange, job ComparisonJob, now time.Time) {
	s := step.Search
	change := v1alpha1.TuningChange{
		Name: Schedulers, From: strconv.Itoa(int(s.Count)), To: strconv.Itoa(int(*s.Trying)),
		MeasuredAt: metav1.Time{Time: now}, Verdict: v1alpha1.ChangeTakenBack,
	}
	compared, err := readComparison(job.Says, s.Count, *s.Trying)
	switch {
	case job.Failed:
		change.Reason = fmt.Sprintf("the measurement failed: %.300s", job.Says)
	case err != nil:
		change.Reason = "the measurement failed: " + err.Error()
	default:
		change.Before, change.After = compared.before.figures(), compared.after.figures()
		better, why := compared.judge(r.limit.AsApproximateFloat64())
		change.Reason = why
		if better {
			change.Verdict, s.Count = v1alpha1.ChangeKept, *s.Trying
		}
	}
	s.Trying, s.Steps = nil, s.Steps+1
	s.Message = fmt.Sprintf("%s -> %s: %s", change.From, change.To, change.Reason)
	step.Change = &change
	step.Changes = append([]v1alpha1.TuningChange{change}, step.Changes[:min(len(step.Changes), changesKept-1)]...)
}
