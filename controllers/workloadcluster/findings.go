package workloadcluster

import (
	"context"
	"time"

	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/warren-mq/warren/internal/advise"
	"github.com/warren-mq/warren/internal/advise/sample"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

const (
	// FindingsInterval is the time between two readings for the rules of warren advise, and before the first.
	FindingsInterval = 5 * time.Minute
	findingsTimeout  = 20 * time.Second
)

// findings runs the cheap rules of warren advise. A failure affects no condition: the findings stay, and a metric shows their age.
func (r *Reconciler) findings(ctx context.Context, s *state) error {
	h, now := r.histories.of(s.Object), r.Now()
	switch {
	case s.Object.Spec.Stopped():
		*h = history{uid: h.uid, load: h.load}
		return nil
	case h.nextReading.IsZero():
		h.nextReading = now.Add(FindingsInterval)
	case !now.Before(h.nextReading) && s.Broker.Asked && s.Broker.Err == nil:
		h.nextReading = now.Add(FindingsInterval)
		if err := r.evaluate(ctx, s, h); err != nil {
			ctrl.LoggerFrom(ctx).Info("cannot read the broker for status.findings; retrying in five minutes", "error", err.Error())
		}
	}
	s.Findings, s.FindingsAt = s.Object.Status.Findings, h.evaluatedAt
	if h.evaluations >= 2 {
		s.Findings = advise.Standing(s.Findings, h.previous, h.latest)
	}
	return nil
}

// evaluate takes a reading, and runs the rules on the time since the last one.
func (r *Reconciler) evaluate(ctx context.Context, s *state, h *history) error {
	ctx, cancel := context.WithTimeout(ctx, findingsTimeout)
	defer cancel()
	client, err := r.Reader.Connect(ctx, s.Object)
	if err != nil {
		return err
	}
	var before advise.Reading
	if h.reading != nil {
		before = *h.reading
	}
	o, err := sample.Sampler{API: client, Now: r.Now}.Glance(ctx, before)
	if err != nil {
		return err
	}
	addKnown(o, s)
	if h.reading != nil {
		h.previous, h.latest = h.latest, advise.Evaluate(o, sample.TargetOf(s.Object)).Headlines(r.Now())
		h.evaluations, h.evaluatedAt = h.evaluations+1, r.Now()
	}
	h.reading = new(sample.Counters(o.After))
	return nil
}

// addKnown completes an Observation with what the reconcile has read anyway.
func addKnown(o *advise.Observation, s *state) {
	o.Deprecated = deprecated(*s)
	for pod, runtime := range s.Runtime {
		for i := range o.After.Nodes {
			if n := &o.After.Nodes[i]; n.Name == desired.NodeName(s.Object.Namespace, s.Object.Name, pod) {
				n.Metrics = advise.Metrics{
					Schedulers: broker.NumberOf(runtime.SchedulersOnline),
					CPUTime:    broker.NumberOf(runtime.CPUTime), WallTime: broker.NumberOf(runtime.WallTime), Losses: runtime.Losses,
				}
			}
		}
	}
}
