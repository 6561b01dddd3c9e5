package workloadcluster

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/cluster/tuning"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// schedulers takes the search for the best number of schedulers one step further, while nothing else goes on in the cluster.
func (r *Reconciler) schedulers(ctx context.Context, s *state) error {
	c := s.Object
	facts := tuning.Searching{Spec: c.Spec, Before: c.Status.SchedulerSearch, Changes: c.Status.Changes}
	if c.Spec.Erlang.Schedulers.Mode != v1alpha1.SchedulersAuto {
		s.Search = tuning.NextSearch(facts, r.Now())
		return nil
	}
	scene := gate.Scene{Held: s.holds.Objects, HeldBy: s.holds.Cause, Rollout: s.Rollout, Scale: s.Scale, Spreading: s.Spreading, Stop: s.Stop, Strays: s.Strays}
	s.Search = tuning.SearchStep{Search: c.Status.SchedulerSearch, Changes: c.Status.Changes}
	var err error
	if scene.Measured, err = Measured(ctx, r.Reader, c); err != nil {
		return err
	}
	scene.Facts, scene.ReadyFor = Rollout(s, false, r.Now()), ReadyFor(s.Pods, r.Now())
	facts.InTheWay, facts.BusyCPUs = gate.Unrest(scene), r.BusyCPUs(c, s.Runtime)
	for _, node := range s.Runtime {
		if node.SchedulersOnline != nil {
			facts.Online = append(facts.Online, *node.SchedulersOnline)
		}
	}
	if facts.Job, err = r.comparison(ctx, s); err != nil {
		return err
	}
	next, waits := tuning.NextSearch(facts, r.Now()), ""
	switch next.Verb {
	case tuning.SearchSet:
		waits, err = r.act(ctx, s, desired.SetSchedulers(NodeNames(s), next.Search.Count))
		next.Search.Message += ": " + waits
	case tuning.SearchCompare:
		_, err = r.act(ctx, s, comparisonOf(s, next.Search))
	}
	if change := next.Change; change != nil {
		r.Events.Eventf(c, nil, corev1.EventTypeNormal, "Schedulers"+string(change.Verdict), "CompareSchedulers", "%s",
			reconciler.Note(fmt.Sprintf("schedulers %s -> %s: %s", change.From, change.To, change.Reason)))
	}
	s.Search = next
	return err
}

// comparison is what became of the one that is recorded.
func (r *Reconciler) comparison(ctx context.Context, s *state) (out tuning.ComparisonJob, err error) {
	out.Runs = s.Acts()
	if out.Refused, err = refusedJob(ctx, r.Reader, s); err != nil {
		return out, err
	}
	if search := s.Object.Status.SchedulerSearch; search == nil || search.Trying == nil || len(s.Pods) == 0 {
		return out, nil
	}
	job := s.JobOf(comparisonOf(s, s.Object.Status.SchedulerSearch))
	if job == nil {
		return out, nil
	}
	ended, failed := desired.JobEnd(job)
	if out.Ended, out.Failed = !ended.IsZero(), failed; out.Ended {
		out.Says, err = JobSays(ctx, r.Reader, job)
	}
	return out, err
}

func comparisonOf(s *state, search *v1alpha1.SchedulerSearch) desired.Action {
	return desired.CompareSchedulers(NodeNames(s), search.Count, *search.Trying, fmt.Sprintf("step %d, %s", search.Steps+1, search.Range))
}

// worked is what the nodes of a cluster said of their CPU time at a look, and what followed from the look before.
type worked struct {
	at   time.Time
	said map[string]broker.Runtime
	busy *float64
}

// BusyCPUs is how many CPUs the busiest node of a cluster used between two looks that are half a poll apart or more; nil until there are two.
func (r *Reconciler) BusyCPUs(c *v1alpha1.WorkloadCluster, runtime map[string]broker.Runtime) *float64 {
	s, key := r.Reader.Snapshots, string(c.UID)
	now := r.memory.lock(s)
	defer r.memory.mu.Unlock()
	before := r.memory.worked[key]
	if before != nil && now.Sub(before.at) < s.Poll()/2 {
		return before.busy
	}
	next := &worked{at: now, said: runtime}
	r.memory.worked[key] = next
	if before == nil {
		return nil
	}
	for pod, is := range runtime {
		was := before.said[pod]
		if is.CPUTime == nil || is.WallTime == nil || was.CPUTime == nil || was.WallTime == nil || *is.WallTime <= *was.WallTime { // it has restarted
			continue
		}
		busy := float64(*is.CPUTime-*was.CPUTime) / float64(*is.WallTime-*was.WallTime)
		if next.busy == nil || busy > *next.busy {
			next.busy = &busy
		}
	}
	return next.busy
}

// Measured tells whether a Benchmark has a run under way on the cluster: its load is not that of clients, and its figures are those of nodes that stay as they are.
func Measured(ctx context.Context, r observe.Reader, c *v1alpha1.WorkloadCluster) (bool, error) {
	if !r.Kinds.Has("Benchmark") {
		return false, nil
	}
	var list v1alpha1.BenchmarkList
	if err := r.Cached.List(ctx, &list, client.InNamespace(c.Namespace), client.UnsafeDisableDeepCopy); err != nil {
		return false, fmt.Errorf("list Benchmarks: %w", err)
	}
	return slices.ContainsFunc(list.Items, func(b v1alpha1.Benchmark) bool { return b.Status.Active != nil && b.Spec.ClusterRef.Name == c.Name }), nil
}
