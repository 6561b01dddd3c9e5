package controllers

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/desired"
	"github.com/warren-mq/warren/internal/gate"
	"github.com/warren-mq/warren/internal/observe"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/status"
	"github.com/warren-mq/warren/internal/tuning"
)

// searchSchedulers takes the search for the best number of schedulers one step further, while nothing else goes on in the cluster.
func (r *WorkloadClusterReconciler) searchSchedulers(ctx context.Context, c *v1alpha1.WorkloadCluster, seen observe.Cluster, answered status.Broker, runtime map[string]broker.Runtime, scene gate.Scene) (tuning.SearchStep, error) {
	facts := tuning.Searching{Spec: c.Spec, Before: c.Status.SchedulerSearch, Changes: c.Status.Changes}
	if c.Spec.Erlang.Schedulers.Mode != v1alpha1.SchedulersAuto {
		return tuning.NextSearch(facts, r.Now()), nil
	}
	known := tuning.SearchStep{Search: c.Status.SchedulerSearch, Changes: c.Status.Changes}
	var err error
	if scene.Measured, err = r.Reader.Measured(ctx, c); err != nil {
		return known, err
	}
	scene.Facts, scene.ReadyFor = observe.Rollout(c, seen, answered, false, r.Now()), observe.ReadyFor(seen.Pods, r.Now())
	facts.InTheWay, facts.BusyCPUs = gate.Unrest(scene), r.Reader.BusyCPUs(c, runtime)
	for _, node := range runtime {
		if node.SchedulersOnline != nil {
			facts.Online = append(facts.Online, *node.SchedulersOnline)
		}
	}
	if facts.Job, err = r.comparison(ctx, c, seen); err != nil {
		return known, err
	}
	next, waits := tuning.NextSearch(facts, r.Now()), ""
	switch next.Verb {
	case tuning.SearchSet:
		waits, err = r.act(ctx, c, seen, desired.SetSchedulers(observe.NodeNames(c, seen), next.Search.Count))
		next.Search.Message += ": " + waits
	case tuning.SearchCompare:
		_, err = r.act(ctx, c, seen, comparisonOf(c, seen, next.Search))
	}
	if change := next.Change; change != nil {
		r.Events.Eventf(c, nil, corev1.EventTypeNormal, "Schedulers"+string(change.Verdict), "CompareSchedulers", "%s",
			reconciler.Note(fmt.Sprintf("schedulers %s -> %s: %s", change.From, change.To, change.Reason)))
	}
	return next, err
}

// comparison is what became of the one that is recorded.
func (r *WorkloadClusterReconciler) comparison(ctx context.Context, c *v1alpha1.WorkloadCluster, seen observe.Cluster) (out tuning.ComparisonJob, err error) {
	out.Runs = seen.Acts()
	if search := c.Status.SchedulerSearch; search == nil || search.Trying == nil || len(seen.Pods) == 0 {
		return out, nil
	}
	job := seen.JobOf(c, comparisonOf(c, seen, c.Status.SchedulerSearch))
	if job == nil {
		return out, nil
	}
	ended, failed := desired.JobEnd(job)
	if out.Ended, out.Failed = !ended.IsZero(), failed; out.Ended {
		out.Says, err = r.Reader.JobSays(ctx, job)
	}
	return out, err
}

func comparisonOf(c *v1alpha1.WorkloadCluster, seen observe.Cluster, search *v1alpha1.SchedulerSearch) desired.Action {
	return desired.CompareSchedulers(observe.NodeNames(c, seen), search.Count, *search.Trying, fmt.Sprintf("step %d, %s", search.Steps+1, search.Range))
}
