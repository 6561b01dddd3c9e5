package clustersplit

import (
	"context"
	"slices"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/schedule"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/move/flow"
	"github.com/warren-mq/warren/internal/move/flow/sample"
	"github.com/warren-mq/warren/internal/move/split/execution"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// meterGrace is how much longer than until the next plan a meter keeps running, because a reconcile can be slow.
const meterGrace = 15 * time.Minute

// measure returns the traffic of a cluster so far, and has its readings continue.
func (r *Reconciler) measure(s *v1alpha1.ClusterSplit, cluster string, b observe.Broker, urgent bool) *flow.History {
	order := meterOrder{
		api: b.Client, uid: b.UID,
		pace:  sample.Pace{Interval: min(r.PollInterval, longestPoll), Urgent: urgent},
		until: r.Now().Add(2*planPolls*r.PollInterval + meterGrace),
	}
	return r.meters.measure(meterKey{client.ObjectKeyFromObject(s), cluster}, order, r.Now)
}

// sampleSource gives the input of a plan the traffic of its source, as long as that is all the traffic.
func (r *Reconciler) sampleSource(ctx context.Context, st *state) error {
	s := st.Object
	if st.input == nil {
		return nil
	}
	source := &st.input.Source

	hasLeft := func(c v1alpha1.SplitClassStatus) bool {
		return c.Home != v1alpha1.HomeSource || inCutover(c)
	}
	if st.input.Layout != nil || len(st.migrations) > 0 || slices.ContainsFunc(s.Status.Classes, hasLeft) {
		source.Traffic = &flow.Model{Unknown: "it is estimated only while all queues are on the source"}
		return nil
	}

	clusters, err := r.Reader.Clusters(ctx, nil)
	if err != nil {
		return err
	}
	at := target.From(s.Namespace, s.Spec.Source, clusters)
	if at.Reason != "" { // it was deleted after it had been read
		return nil
	}
	b, err := r.Reader.Open(ctx, s.Namespace, at, false)
	if err != nil {
		return err
	}

	history := r.measure(s, relay.Source, b, false)
	if history.WhyUnknown() == "" && !history.Covers(sample.FirstSample) {
		source.Traffic = &flow.Model{Unknown: "the operator has not counted any messages yet, which takes it about a minute"}
		st.sampling = true
		return nil
	}
	source.Traffic = history.Model(flow.Window{}, source.Has.Bindings)
	return nil
}

// planInterval is the time until the next plan of a split at rest.
func (r *Reconciler) planInterval(st *state) time.Duration {
	if st.sampling {
		return min(planPolls*r.PollInterval, sample.FirstSample+2*sample.Tick)
	}
	return planPolls * r.PollInterval
}

// measureMembers adds its traffic to what was read of each cluster that takes part in routing.
func (r *Reconciler) measureMembers(s *v1alpha1.ClusterSplit, course *execution.Course, all members, retiring map[string]bool) {
	urgent := nearCutover(relay.Current(s, course.Plan), course.Obstacle, r.Now())
	measured := map[string]bool{}

	for _, m := range all {
		key := m.seen.Key
		if m.Client == nil || retiring[key] {
			continue
		}
		m.seen.Traffic = r.measure(s, key, m.Broker, urgent).WithSlowStatistics(slowStatistics(m.seen))

		// After a long outage the meter starts again, so that the next cutover waits for a baseline.
		measured[key] = m.seen.Unreadable == "" || m.seen.Traffic.WhyUnknown() == ""
	}
	r.meters.stop(client.ObjectKeyFromObject(s), measured)
}

func slowStatistics(c *relay.Cluster) (interval time.Duration) {
	for _, v := range c.VHosts {
		if v != nil {
			interval = max(interval, v.SlowStatistics)
		}
	}
	return interval
}

// nearCutover reports whether a class is changing its home, or may begin to.
func nearCutover(s *v1alpha1.ClusterSplit, obstacle string, now time.Time) bool {
	mayBegin := obstacle == "" && !s.Spec.Paused && schedule.Outside(s.Spec.Migration.Window, now) == ""
	return slices.ContainsFunc(s.Status.Classes, func(c v1alpha1.SplitClassStatus) bool {
		return inCutover(c) || (mayBegin && c.Home != relay.Wanted(s, c))
	})
}
