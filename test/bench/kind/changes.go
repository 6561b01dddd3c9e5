package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/bench"
	"github.com/warren-mq/warren/internal/bench/plan"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/bench/figures"
	"github.com/warren-mq/warren/test/cluster"
)

// load of a comparison: 256 B, persistent, confirmed.
func (j *job) load(name, description string, change func(*bench.Scenario)) bench.Scenario {
	s := bench.Defaults()
	s.Name, s.Description = name, description
	s.WarmUp, s.Duration, s.CoolDown = bench.Duration(3*time.Second), bench.Duration(time.Duration(j.seconds)*time.Second), bench.Duration(time.Second)
	change(&s)
	return s
}

// schedulers compares two nodes with one CPU each: one has 36 schedulers, as if it counted the CPUs of a large machine, and the other
// as many as Warren chooses.
func (j *job) schedulers(ctx context.Context) error {
	_, err := j.rabbit(ctx, "many", "4.3", 1, func(s *v1alpha1.WorkloadClusterSpec) {
		s.Erlang.Schedulers = v1alpha1.SchedulersSpec{Mode: v1alpha1.SchedulersFixed, Count: new(int32(36))}
	})
	if err != nil {
		return err
	}
	r, err := j.rabbit(ctx, "tuned", "4.3", 1, nil)
	if err != nil {
		return err
	}
	on := func(cluster, name string) variant {
		const description = "4 classic queues, 4 publishers with a window of 100, 4 consumers; one node with one CPU."
		return variant{cluster, j.load(name, description, func(s *bench.Scenario) {
			s.Publishers, s.Queues.Count = bench.Publishers{Count: 4, ConfirmWindow: 100}, 4
			s.Consumers.Count = 4
		})}
	}
	results, err := j.inTurns(ctx, on("many", "ManySchedulers"), on("tuned", "TunedSchedulers"))
	if err != nil {
		return err
	}
	nodes, err := r.Nodes(ctx)
	if err != nil || len(nodes) != 1 {
		return fmt.Errorf("%d nodes: %w", len(nodes), err)
	}
	before, after := results[0], results[1]
	note := fmt.Sprintf("tuned is %d:%d on a CPU limit of %g", nodes[0].Schedulers, nodes[0].Online, nodes[0].CPULimit)
	j.rows = append(j.rows, // tuning may cost at most 5 % of throughput, and add 20 % to P99
		ratio("schedulers 36 -> tuned on 1 CPU, throughput", after, before, throughputs, 0.95, note),
		ratio("schedulers 36 -> tuned on 1 CPU, P99 was so many times as long", before, after, p99s, 0.84, note),
		ratio("schedulers 36 -> tuned on 1 CPU, P99.9 was so many times as long", before, after, p999s, 0, note))
	return nil
}

// mirrors compares queues that are mirrored on all five nodes of 3.10 with queues that have two copies.
func (j *job) mirrors(ctx context.Context) error {
	r, err := j.rabbit(ctx, "mirrors", "3.10", 5, nil)
	if err != nil {
		return err
	}
	err = errors.Join(
		j.policy(ctx, "all", v1alpha1.QueuePolicySpec{
			Replication: v1alpha1.ReplicationSpec{Mode: v1alpha1.ReplicationNone}, AcceptMirrorAll: true,
			Definition: &runtime.RawExtension{Raw: []byte(`{"ha-mode":"all","ha-sync-mode":"automatic"}`)},
		}),
		j.policy(ctx, "two", v1alpha1.QueuePolicySpec{
			Replication:    v1alpha1.ReplicationSpec{Mode: v1alpha1.HATwo},
			QuorumDecision: &v1alpha1.QuorumDecision{By: time.Now().AddDate(1, 0, 0).Format(time.DateOnly)},
		}))
	if err != nil {
		return err
	}
	like := func(queue, name string) variant {
		const description = "8 classic queues, 8 publishers with a window of 100, 8 consumers; five nodes of 3.10."
		return variant{"mirrors", j.load(name, description, func(s *bench.Scenario) {
			s.Publishers, s.Queues.Count = bench.Publishers{Count: 8, ConfirmWindow: 100}, 8
			s.Consumers.Count = 8
			s.Queues.Like = &bench.Likeness{Name: queue, VHost: "/"}
		})}
	}
	watched := watchMirrors(ctx, r)
	results, err := j.inTurns(ctx, like("all", "MirroredOnAll"), like("two", "TwoCopies"))
	seen := watched()
	if err != nil {
		return err
	}
	if seen["all"] != 4 || seen["exactly"] != 1 {
		return fmt.Errorf("the queues under load had up to %d and %d mirrors, instead of 4 and 1", seen["all"], seen["exactly"])
	}
	before, after := results[0], results[1]
	j.rows = append(j.rows,
		ratio("ha-mode: all -> HATwo on 5 nodes, throughput", after, before, throughputs, 1.7, "the queues under load had 4 mirrors and 1"),
		ratio("ha-mode: all -> HATwo on 5 nodes, P99 was so many times as long", before, after, p99s, 0, ""))
	return nil
}

// policy creates a QueuePolicy for the queues with a name prefix in the cluster mirrors, and waits until it is ready.
func (j *job) policy(ctx context.Context, prefix string, spec v1alpha1.QueuePolicySpec) error {
	spec.ClusterRef, spec.Pattern = &v1alpha1.PolicyClusterReference{Name: "mirrors"}, "^"+prefix
	p := &v1alpha1.QueuePolicy{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: prefix}, Spec: spec}
	if err := j.k.Client.Create(ctx, p); err != nil {
		return err
	}
	return cluster.Wait(ctx, goneLimit, func(ctx context.Context) (string, error) {
		err := j.k.Client.Get(ctx, client.ObjectKeyFromObject(p), p)
		return unready(p, p.Status.Conditions), err
	})
}

// watchMirrors looks at the queues under load until it is told to stop, and returns the most mirrors that one had, by ha-mode.
func watchMirrors(ctx context.Context, r *cluster.Rabbit) (stop func() map[string]int) {
	ctx, cancel := context.WithCancel(ctx)
	seen := map[string]int{}
	var running sync.WaitGroup
	running.Go(func() {
		_ = cluster.WaitEvery(ctx, 2*time.Second, time.Hour, func(ctx context.Context) (string, error) {
			var queues []struct {
				VHost   string
				Mirrors []string     `json:"slave_nodes"`
				Policy  broker.Table `json:"effective_policy_definition"`
			}
			if err := r.Call(ctx, http.MethodGet, "queues?columns=vhost,slave_nodes,effective_policy_definition", nil, &queues); err != nil {
				return "", err
			}
			for _, q := range queues {
				if mode, ok := q.Policy["ha-mode"].(string); ok && strings.HasPrefix(q.VHost, plan.TenantTag) {
					seen[mode] = max(seen[mode], len(q.Mirrors))
				}
			}
			return "until it is told to stop", nil
		})
	})
	return func() map[string]int {
		cancel()
		running.Wait()
		return seen
	}
}

// measured runs a variant once, as a Benchmark of that name.
func (j *job) measured(ctx context.Context, name string, s variant) (bench.Result, error) {
	b, err := benchmark(name, s.cluster, 1, 1, s.scenario)
	if err != nil {
		return bench.Result{}, err
	}
	if err := j.k.Client.Create(ctx, b); err != nil {
		return bench.Result{}, err
	}
	run, err := j.waitRun(ctx, name, 1)
	if err != nil {
		return bench.Result{}, err
	}
	all, err := j.results(ctx, run)
	r, found := all[s.scenario.Name]
	if err == nil && !found {
		err = fmt.Errorf("the run of Benchmark %s is %s: %s", name, run.Verdict, run.Message)
	}
	return r, err
}

// prefetch: one consumer takes a backlog of one classic queue, each message acknowledged on its own.
// A run needs three whole seconds, so each backlog lasts about eight on a fast machine.
func (j *job) prefetch(ctx context.Context) error {
	if _, err := j.rabbit(ctx, "prefetch", "4.3", 1, nil); err != nil {
		return err
	}
	var variants []variant
	for _, c := range []struct {
		prefetch int
		backlog  int64
	}{{1, 50_000}, {200, 240_000}, {1000, 240_000}} {
		const description = "One consumer drains a classic queue; one node with one CPU."
		variants = append(variants, variant{"prefetch", j.load(fmt.Sprintf("PrefetchOf%d", c.prefetch), description, func(s *bench.Scenario) {
			s.Publishers.Count, s.Backlog = 1, &bench.Backlog{Messages: c.backlog}
			s.Consumers.Prefetch = c.prefetch
			s.Duration *= 6 // the longest time that draining may take
		})})
	}
	results, err := j.inTurns(ctx, variants...)
	if err != nil {
		return err
	}
	one, some, most := results[0], results[1], results[2]
	j.rows = append(j.rows,
		ratio("prefetch 1 -> 200, classic, acknowledged singly", some, one, throughputs, 0, ""),
		ratio("prefetch 200 -> 1000, classic, acknowledged singly", most, some, throughputs, 0, ""))
	return nil
}

// variant is one side of a comparison: a scenario, and the cluster that it runs on.
type variant struct {
	cluster  string
	scenario bench.Scenario
}

// inTurns runs the variants in rounds, each round starting with the next one, and joins the runs of each. On the page, each result is
// compared with the one before it.
func (j *job) inTurns(ctx context.Context, variants ...variant) ([]bench.Result, error) {
	all := make([]bench.Result, len(variants))
	for turn := range j.runs * len(variants) {
		i := (turn + turn/len(variants)) % len(variants)
		result, err := j.measured(ctx, fmt.Sprintf("%s-%d", variants[i].cluster, turn+1), variants[i])
		if err != nil {
			return nil, err
		}
		result.Runs = slices.Concat(all[i].Runs, result.Runs)
		for number := range result.Runs {
			result.Runs[number].Number = number + 1
		}
		result.Summary = bench.Summarize(result.Runs)
		all[i] = result
	}
	var before *bench.Result
	for i := range all {
		j.compared = append(j.compared, shown{result: all[i], before: before})
		before = &all[i]
	}
	return all, nil
}

// throughputs and p99s of the valid runs of a result.
func throughputs(r bench.Result) (out figures.Series) {
	for _, run := range r.Runs {
		if run.Validity.Valid {
			out = append(out, run.Figures.Throughput)
		}
	}
	return out
}

func p99s(r bench.Result) figures.Series {
	return latencies(r, func(q *bench.Quantiles) *float64 { return q.P99Seconds })
}

func p999s(r bench.Result) figures.Series {
	return latencies(r, func(q *bench.Quantiles) *float64 { return q.P999Seconds })
}

func latencies(r bench.Result, quantile func(*bench.Quantiles) *float64) (out figures.Series) {
	for _, run := range r.Runs {
		if run.Validity.Valid && run.Figures.Latency != nil && quantile(run.Figures.Latency) != nil {
			out = append(out, *quantile(run.Figures.Latency))
		}
	}
	return out
}

// ratio of the medians of two results: a is to be goal times b; 0 is no goal. The spread is that of the two together.
func ratio(name string, a, b bench.Result, of func(bench.Result) figures.Series, goal float64, note string) figures.Row {
	above, below := of(a), of(b)
	row := figures.Row{Name: name, Unit: "×", Goal: figures.NoGoal, Holds: true, Spread: above.Spread() + below.Spread()}
	if goal > 0 {
		row.Goal = fmt.Sprintf(">= %g", goal)
	}
	row.Note = fmt.Sprintf("%s by %s, load average %s, %s and %s", medianText(above), medianText(below), figures.LoadAverage(), limited(a), limited(b))
	if note != "" {
		row.Note += "; " + note
	}
	if len(above) == 0 || below.Median() <= 0 {
		row.Holds, row.Note = false, row.Note+"; a side has no valid run"
		return row
	}
	row.Value = above.Median() / below.Median()
	row.Holds = row.Value >= goal
	return row
}

// medianText is a rate as "9,123/s" or a latency as "86 ms".
func medianText(s figures.Series) string {
	switch m := s.Median(); {
	case len(s) == 0:
		return "nothing"
	case m < 60:
		return fmt.Sprintf("%.1f ms (%d runs)", 1000*m, len(s))
	default:
		return fmt.Sprintf("%.0f/s (%d runs)", m, len(s))
	}
}

// limited says what kept a result from being better.
func limited(r bench.Result) string {
	text := "limited by " + r.Summary.Bottleneck.Text()
	for _, run := range r.Runs {
		for _, why := range run.Validity.Reasons {
			text += fmt.Sprintf(" (run %d does not count: %s)", run.Number, why.Message)
		}
	}
	if r.Fingerprint.SharedHost {
		text += " on a shared host"
	}
	return text
}
