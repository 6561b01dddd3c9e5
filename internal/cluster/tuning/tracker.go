package tuning

import (
	"slices"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

const (
	// SettleTime passes after a change or a disturbance before a window starts.
	SettleTime = 2 * time.Minute
	// WindowTime is the least length of a window.
	WindowTime = 5 * time.Minute
	// sampleGap bounds the samples of a window, however often a cluster is reconciled.
	sampleGap = 20 * time.Second
)

// Sight is what one reconcile saw of a cluster.
type Sight struct {
	// InFlux: pods start, stop or are replaced, so Values may be those of a transition.
	InFlux bool
	// Values that the nodes run with, and Nodes, their metrics by pod. Both are empty unless every node responded.
	Values v1alpha1.TrackedValues
	Nodes  map[string]broker.Runtime
	// Disturbance names what else would distort a measurement; "" if nothing would.
	Disturbance string
}

// Tracker is what the operator remembers of a cluster's load. The zero value remembers nothing.
type Tracker struct {
	// values have been seen since stableSince, which is zero while pods are in flux.
	values      v1alpha1.TrackedValues
	stableSince time.Time
	// disturbance was last seen at disturbedAt.
	disturbance string
	disturbedAt time.Time
	// samples are the current settled ones, and span little more than a window.
	samples []Sample
	// window is the last complete one, which was measured with windowValues.
	window       *v1alpha1.LoadWindow
	windowValues v1alpha1.TrackedValues
}

// With returns the Tracker after one more reconcile.
func (t Tracker) With(s Sight, now time.Time) Tracker {
	switch {
	case s.InFlux:
		t.stableSince, t.samples = time.Time{}, nil
		return t
	case len(s.Nodes) == 0: // a missed sample does no harm: counters keep counting
		return t
	case t.stableSince.IsZero() || s.Values != t.values:
		t.values, t.stableSince, t.samples = s.Values, now, nil
	}
	sample := Sample{At: now, Nodes: s.Nodes}
	if s.Disturbance == "" && len(t.samples) > 0 && !sample.continues(t.samples[len(t.samples)-1]) {
		s.Disturbance = "a node restarted"
	}
	if s.Disturbance != "" {
		t.disturbance, t.disturbedAt, t.samples = s.Disturbance, now, nil
	}
	if t.stable(now) && now.Sub(t.disturbedAt) >= SettleTime {
		t.add(sample)
	}
	return t
}

func (t *Tracker) add(sample Sample) {
	if n := len(t.samples); n > 0 && sample.At.Sub(t.samples[n-1].At) < sampleGap {
		return
	}
	t.samples = slices.Concat(t.samples, []Sample{sample})
	for len(t.samples) > 2 && sample.At.Sub(t.samples[1].At) >= WindowTime {
		t.samples = t.samples[1:]
	}
	if sample.At.Sub(t.samples[0].At) >= WindowTime {
		t.window, t.windowValues = WindowOf(t.samples, t.values.CPULimit), t.values
	}
}

// stable reports whether the values have stayed the same for SettleTime.
func (t Tracker) stable(now time.Time) bool {
	return !t.stableSince.IsZero() && now.Sub(t.stableSince) >= SettleTime
}

// windowWith is the last complete window, unless it was measured with other values. Of the values that were unknown then, only those
// matter that changed.
func (t Tracker) windowWith(values v1alpha1.TrackedValues, changed []string) *v1alpha1.LoadWindow {
	measured := fieldsOf(&t.windowValues)
	for i, f := range fieldsOf(&values) {
		if was := *measured[i].value; was != *f.value && (was != "" || slices.Contains(changed, f.name)) {
			return nil
		}
	}
	return t.window
}

// field is one of the TrackedValues, under its name in status.changes.
type field struct {
	name  string
	value *string
}

func fieldsOf(v *v1alpha1.TrackedValues) []field {
	return []field{
		{CPULimit, &v.CPULimit}, {MemoryLimit, &v.MemoryLimit}, {Schedulers, &v.Schedulers},
		{"replicas", &v.Replicas}, {"version", &v.Version}, {"replicationPolicy", &v.ReplicationPolicy},
	}
}
