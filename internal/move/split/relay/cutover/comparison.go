package cutover

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/flow"
	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
)

const (
	// comparedLength is how much of the latest traffic is compared with a baseline.
	comparedLength = time.Minute
	// resumesWithin is how long after the connections were closed a flow may take to resume before it is reported.
	resumesWithin = 75 * time.Second
	// conclusiveLength is how long the new home has to be measured to conclude that something does not happen there.
	conclusiveLength = 40 * time.Second
	// resumedShare of its slowest rate is the least with which a flow counts as resumed.
	resumedShare = 0.1
	// sparseRate is the rate below which one message shows that a flow has resumed.
	sparseRate = 0.2
	// mostShown is how many flows of a class the status lists.
	mostShown = 10
)

// lack is something that a class had before its cutover, and does not have yet.
type lack struct {
	// awaited completes "waiting for", and problem gives the state, the cause and the fix.
	awaited, problem string
	// name is the entry of the annotation that accepts it.
	name string
}

// comparison is the check of a baseline.
type comparison struct {
	rollCall
	baseline *record.Baseline
	window   flow.Window
}

func windowAfter(census *record.Census) flow.Window {
	return flow.Window{After: cmp.Or(census.Baseline.Drained, census.Closed), Last: comparedLength}
}

// compareTraffic crosses off the flows that have resumed. It returns what the class waits for, and all that it lacks once that is overdue.
func (r rollCall) compareTraffic(census *record.Census) (waitsFor string, overdue []lack) {
	b := census.Baseline
	if b == nil {
		return "", nil
	}

	if b.Drained.IsZero() && r.undrained(r.class) == "" {
		b.Drained = r.snap.Now.Truncate(time.Second).UTC()
	}
	c := comparison{rollCall: r, baseline: b, window: windowAfter(census)}
	if c.window.After.IsZero() {
		return r.undrained(r.class), nil
	}

	faults := c.faults()
	lacks := append(faults, c.missingFlows()...)

	// An operator that has just restarted sees no fault, because it has no readings.
	conclusive := c.measuredFor(conclusiveLength)
	b.Faulty = len(faults) > 0 || (b.Faulty && !conclusive)

	switch {
	case len(lacks) == 0 && c.mayHideFaults():
		return "more readings of the traffic of class " + r.class.Name, nil
	case len(lacks) == 0:
		return "", nil
	case conclusive && r.snap.Age(cmp.Or(census.Closed, r.class.Since)) >= resumesWithin:
		return lacks[0].awaited, lacks
	}
	return lacks[0].awaited, nil
}

// mayHideFaults reports whether there are too few readings to rule faults out. Flows that have resumed have taken enough of them.
func (c comparison) mayHideFaults() bool {
	onlySparse := c.baseline.Busy && !slices.ContainsFunc(c.baseline.Flows, func(f record.Flow) bool { return f.Before >= sparseRate })
	return c.baseline.Faulty || (onlySparse && !c.measuredFor(0))
}

// measuredFor reports whether the new home has been measured for so long, or cannot be measured.
func (c comparison) measuredFor(length time.Duration) bool {
	return !slices.ContainsFunc(c.histories(c.class.ClustersAt(c.class.Home)), func(h *flow.History) bool {
		return h.WhyUnknown() == "" && !h.Fills(c.window, length)
	})
}

func (c comparison) missingFlows() []lack {
	byKind := map[flow.SignalKind][]lack{}
	for i := range c.baseline.Flows {
		f := &c.baseline.Flows[i]
		if f.State != v1alpha1.FlowAwaited {
			continue
		}

		after := seriesOf(c.snap, *f, c.window)
		switch {
		case c.hasResumed(*f, after) && f.Kind != flow.Published && c.baseline.Drained.IsZero():
			// These may be the messages of the backlog.
		case c.hasResumed(*f, after):
			f.State = v1alpha1.FlowResumed
			f.After = flow.Rounded(seriesOf(c.snap, *f, flow.Window{After: after.Began()}).Rate().Value)
		case c.releases(*f):
			f.State = v1alpha1.FlowReleased
		default:
			byKind[f.Kind] = append(byKind[f.Kind], lack{
				name:    f.Name,
				awaited: describeFlow(*f) + " to resume",
				problem: fmt.Sprintf("%s (%g/s before) %s", describeFlow(*f), f.Before, c.causeOf(*f, after)),
			})
		}
	}

	// A cause comes before its symptoms.
	return slices.Concat(byKind[flow.Published], byKind[flow.Received], byKind[flow.Acknowledged])
}

// seriesOf is empty for a flow whose queue or vhost is gone.
func seriesOf(snap *snapshot.Snapshot, f record.Flow, w flow.Window) flow.Series {
	v := snap.VHost(f.VHost)
	switch {
	case v == nil:
		return nil
	case f.Kind == flow.Published:
		return v.Series(f.Kind, f.Name, w)
	case v.Queue(f.Name) == nil:
		return nil
	case f.Kind == flow.Received:
		return received(v.Queue(f.Name), w)
	}
	return v.Queue(f.Name).Series(f.Kind, w)
}

func (c comparison) hasResumed(f record.Flow, after flow.Series) bool {
	// One interval alone may have counted late statistics, or a client that failed after its first messages.
	repeated := after.Times() > 1 || (after.Times() == 1 && f.Before < sparseRate)

	// Callers without replies slow down to their timeout, which the class has accepted.
	maySlowDown := c.snap.Allows(c.class.Name, v1alpha1.SeparateCallers)
	return repeated && (maySlowDown || after.Rate().Value >= resumedShare*f.Slowest)
}

// releases reports whether a flow was stopped on purpose, or has come to its end.
func (c comparison) releases(f record.Flow) bool {
	v := c.snap.VHost(f.VHost)
	switch {
	case v == nil || c.accepts(f.Name):
		return true
	case f.Kind == flow.Published:
		return false
	case c.acceptsAll(f.Consumers) || c.acceptsAll(f.Senders):
		return true
	case c.queueIsGone(v, record.Client{Queue: f.Name}):
		return true
	}

	q := v.Queue(f.Name)
	workedOff := f.Backlog && !c.baseline.Drained.IsZero() && emptyAtHome(q)
	return workedOff && !deliveries(q, c.window).MostlyFail()
}

func emptyAtHome(q *snapshot.Queue) bool {
	return q != nil && q.AtHome() != nil && link.Empty(q.AtHome())
}

func (c comparison) acceptsAll(users []string) bool {
	return len(users) > 0 && !slices.ContainsFunc(users, func(user string) bool { return !c.accepts(user) })
}

func describeFlow(f record.Flow) string {
	v := snapshot.VHost{Name: f.VHost}
	switch {
	case f.Kind == flow.Published:
		return "the publishes of " + v.Describe(f.Application)
	case f.Kind == flow.Received && f.Application == "":
		return "the messages to " + v.Describe(f.Name)
	case f.Kind == flow.Received:
		return "the messages to " + v.Describe(f.Name) + " from " + f.Application
	case f.Application == "":
		return "the acknowledgements of " + v.Describe(f.Name)
	}
	return "the acknowledgements of " + v.Describe(f.Name) + " by " + f.Application
}

// causeOf is the likeliest reason for a missing flow, with its fix. It has no current rate, which would change the status at each reading.
func (c comparison) causeOf(f record.Flow, after flow.Series) string {
	v := c.snap.VHost(f.VHost)
	home := v.Site(c.class.ClustersAt(c.class.Home)[0])

	switch {
	case !after.Rate().Known:
		return "cannot be measured: " + cmp.Or(home.Traffic.WhyUnknown(), "a cluster reports no statistics for them")
	case after.Count() > 0:
		return "have nearly stopped: check the application's log"
	case f.Kind == flow.Published:
		return "have stopped: check the log of " + home.Name + " for a rejected login or publish"
	case f.Kind == flow.Received:
		return "have stopped: check the queue's publishers and bindings"
	}

	switch q := v.Queue(f.Name); {
	case deliveries(q, c.window).MostlyFail():
		return "have stopped, and the messages are rejected: check the consumer's log"
	case received(q, c.window).Silent() && emptyAtHome(q):
		return "have stopped, and the queue is empty: check its publishers"
	}
	return "have stopped: check the consumer's log"
}

// reportTraffic returns the traffic before and after for each class that has a baseline.
func (d *decider) reportTraffic() (all []v1alpha1.CutoverTraffic) {
	for _, c := range d.snap.Classes {
		if census := d.result.Census[c.Name]; census != nil && census.Baseline != nil {
			all = append(all, d.trafficOf(c, census))
		}
	}
	return all
}

func (d *decider) trafficOf(c *snapshot.Class, census *record.Census) v1alpha1.CutoverTraffic {
	b := census.Baseline
	window := windowAfter(census)
	byState := map[v1alpha1.FlowState][]record.Flow{}
	for _, f := range b.Flows {
		byState[f.State] = append(byState[f.State], f)
	}
	report := v1alpha1.CutoverTraffic{
		Class: c.Name, Unknown: b.Unknown, Steady: int32(len(b.Flows)), Resumed: int32(len(byState[v1alpha1.FlowResumed])),
	}

	if b.FailedLogins == nil {
		report.Unknown = cmp.Or(b.Unknown, "failed logins are not compared: a cluster has not reported them")
	}

	flows := slices.Concat(byState[v1alpha1.FlowAwaited], byState[v1alpha1.FlowReleased], byState[v1alpha1.FlowResumed])
	for _, f := range flows[:min(len(flows), mostShown)] {
		shown := v1alpha1.CutoverFlow{Name: describeFlow(f), State: f.State, Before: f.Before}
		after := seriesOf(d.snap, f, window).Rate()
		if f.State == v1alpha1.FlowResumed {
			shown.After = new(f.After)
		} else if after.Known && !window.After.IsZero() {
			shown.After = new(flow.Rounded(after.Value))
		}
		report.Flows = append(report.Flows, shown)
	}
	return report
}
