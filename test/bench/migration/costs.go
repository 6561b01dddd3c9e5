package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net/http"
	"regexp"
	"strconv"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/bench/figures"
)

// idleVHost has the queues of fewRelays and manyRelays.
const idleVHost = "idle"

func idleNames(n int) []string {
	queues := make([]string, n)
	for i := range queues {
		queues[i] = fmt.Sprintf("queue-%05d", i)
	}
	return queues
}

// idleRelays applies a split, and waits until its n links run.
func (p *pair) idleRelays(ctx context.Context, n int) (*v1alpha1.ClusterSplit, error) {
	s, err := p.split(ctx, idleVHost, true)
	if err != nil {
		return nil, err
	}
	return s, p.pollSplit(ctx, s, "running all links", func(error) bool {
		return s.Status.Relays != nil && int(s.Status.Relays.Running) == n
	})
}

// fewRelays counts the requests of a small split.
func (p *pair) fewRelays(ctx context.Context) error {
	if err := p.prepare(ctx, idleVHost, idleNames(p.few)...); err != nil {
		return err
	}
	s, err := p.idleRelays(ctx, p.few)
	if err != nil {
		return err
	}
	return p.countPolls(ctx, s, p.few)
}

// manyRelays measures what idle relays add to both brokers: on the target a quorum queue and a shovel, on the source a connection and
// an inlet.
func (p *pair) manyRelays(ctx context.Context) error {
	if err := p.prepare(ctx, idleVHost, idleNames(p.relays)...); err != nil {
		return err
	}
	before, err := p.brokerMemory()
	if err != nil {
		return err
	}
	began := time.Now()
	s, err := p.idleRelays(ctx, p.relays)
	if err != nil {
		return err
	}
	p.report.Add(fmt.Sprintf("apply -> %d links run", p.relays), time.Since(began).Seconds(), "s", figures.AtMost(120),
		"including the plan, and their queues on the target")
	if err := p.countPolls(ctx, s, p.relays); err != nil {
		return err
	}
	after, err := p.brokerMemory()
	if err != nil {
		return err
	}
	total, goal := 0.0, figures.AtMost(float64(p.relays))
	for i, side := range []string{"source", "target"} {
		what := [2]string{"connections and inlets on 3.10.8", "quorum relays and shovels on 4.3.6"}[i]
		name, counted := fmt.Sprintf("%s memory of %d relays, ", side, p.relays), after[i].counted-before[i].counted
		p.report.Add(name+"towards the alarm", counted, "MiB", goal, "resident; "+what)
		p.report.Add(name+"allocated by Erlang", after[i].allocated-before[i].allocated, "MiB", goal, "after garbage collection; "+what)
		total += counted
	}
	estimate, err := estimated(s)
	if err != nil {
		return err
	}
	p.report.Add("error of the plan's estimate", 100*math.Abs(estimate/total-1), "%", figures.AtMost(25),
		fmt.Sprintf("%.0f MiB against %.0f MiB towards the alarms of both brokers", estimate, total))
	p.report.Add(fmt.Sprintf("operator memory with %d relays", p.relays), p.operator.PeakMemory(), "MiB", figures.AtMost(mostMemory),
		"resident, the whole program, at the most")
	if err := p.shares(ctx, s); err != nil {
		return err
	}
	return p.fillBudget(ctx, s)
}

var estimateText = regexp.MustCompile(`about (\d+) MiB`)

// estimated is the memory of the relays in MiB, as the plan shows it.
func estimated(s *v1alpha1.ClusterSplit) (float64, error) {
	for _, f := range s.Status.Plan.Findings {
		if found := estimateText.FindStringSubmatch(fmt.Sprint(f.Examples)); found != nil && f.Reason == "UsesRelays" {
			return strconv.ParseFloat(found[1], 64)
		}
	}
	return 0, errors.New("the plan does not estimate the memory of its relays")
}

// countPolls counts the requests of four successive polls of a healthy split, one of which also plans.
func (p *pair) countPolls(ctx context.Context, s *v1alpha1.ClusterSplit, n int) error {
	if err := p.await(ctx, s, v1alpha1.ConditionRelaysHealthy); err != nil {
		return err
	}
	time.Sleep(time.Second) // a reconcile is counted after its status is written
	polls := make(figures.Series, 4)
	for i := range polls {
		var err error
		if polls[i], err = p.countPoll(ctx); err != nil {
			return err
		}
	}
	p.report.AddSeries(fmt.Sprintf("requests per poll with %d relays", n), polls, "requests", figures.Goal{},
		fmt.Sprintf("of the whole operator to both brokers, in successive polls; every fourth also plans: %.0f", polls))
	return nil
}

// countPoll counts the requests until the end of the next reconcile.
func (p *pair) countPoll(ctx context.Context) (float64, error) {
	reconciles := func() (float64, error) {
		return p.operator.Sum(ctx, "controller_runtime_reconcile_total", map[string]string{"controller": "clustersplit"})
	}
	requests := func() (float64, error) {
		return p.operator.Requests(ctx, http.MethodGet, http.MethodPut, http.MethodPost, http.MethodDelete)
	}
	first, err := reconciles()
	before, failure := requests()
	if err := errors.Join(err, failure); err != nil {
		return 0, err
	}
	err = wait.PollUntilContextTimeout(ctx, 500*time.Millisecond, p.patience, false, func(context.Context) (bool, error) {
		now, err := reconciles()
		return now > first, err
	})
	after, failure := requests()
	return after - before, errors.Join(err, failure)
}

// memory of a broker in MiB. counted is what it compares with its high watermark.
type memory struct{ counted, allocated float64 }

// brokerMemory is that of the source and the target.
func (p *pair) brokerMemory() (out [2]memory, err error) {
	const both = `Counted = vm_memory_monitor:get_process_memory(), [erlang:garbage_collect(P) || P <- processes()],
		{Counted, erlang:memory(total)}.`
	for i, e := range []end{p.old, p.now} {
		text, err := e.Run("rabbitmqctl", "-q", "eval", both)
		if err != nil {
			return out, err
		}
		var counted, allocated int64
		if _, err := fmt.Sscanf(string(text), "{%d,%d}", &counted, &allocated); err != nil {
			return out, fmt.Errorf("the memory of %s is %q: %w", e.Name, text, err)
		}
		out[i] = memory{counted: float64(counted) / (1 << 20), allocated: float64(allocated) / (1 << 20)}
	}
	return out, nil
}
