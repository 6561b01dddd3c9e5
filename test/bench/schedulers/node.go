package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/hack/progress"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/tuning"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/management"
	"github.com/warren-mq/warren/test/brokers"
)

// node is a local broker in a cgroup, with the schedulers that the operator would start it with.
type node struct{ *brokers.Broker }

func start(version string, spec v1alpha1.WorkloadClusterSpec) (node, error) {
	s := tuning.Decide(spec)
	b, err := brokers.Start(version, fmt.Sprint("schedulers-", os.Getpid()), "--plugins", "rabbitmq_management,rabbitmq_prometheus",
		"--cpus", fmt.Sprint(s.CPULimit.AsApproximateFloat64()),
		"--erl-args", fmt.Sprintf("+S %d:%d +stbt %s", *s.SchedulersStarted, *s.Schedulers, s.BindFlag))
	return node{b}, err
}

func (n node) names() []string { return []string{n.Name + "@localhost"} }

func (n node) set(count int32) error {
	_, err := n.job(desired.SetSchedulers(n.names(), count))
	return err
}

// job runs the commands of the operator's Job, and returns what would be its termination message. The comparison looks for the
// container's cgroup at the root of the hierarchy, so it gets the path of this node's.
func (n node) job(action desired.Action) (string, error) {
	local := strings.NewReplacer(" > "+corev1.TerminationMessagePathDefault, "", "/cpu.stat", "/warren-broker-"+n.Name+"/cpu.stat")
	var out []byte
	for _, command := range action.Commands {
		for i := range command {
			command[i] = local.Replace(command[i])
		}
		var err error
		if out, err = n.Run(command...); err != nil {
			return "", err
		}
	}
	return string(out), nil
}

// observe reads the node's CPU use and online schedulers from its Prometheus endpoint, as the operator does.
func (n node) observe(ctx context.Context, facts *tuning.Searching) error {
	connector := management.NewConnector(management.Options{})
	was, err := connector.Runtime(ctx, n.Prometheus, "")
	if err != nil {
		return err
	}
	time.Sleep(time.Second)
	is, err := connector.Runtime(ctx, n.Prometheus, "")
	if err != nil {
		return err
	}
	if was.CPUTime == nil || was.WallTime == nil || is.CPUTime == nil || is.WallTime == nil || is.SchedulersOnline == nil {
		return errors.New("the node does not report its CPU time and its schedulers")
	}
	facts.BusyCPUs = new(float64(*is.CPUTime-*was.CPUTime) / float64(*is.WallTime-*was.WallTime))
	facts.Online = []int{*is.SchedulersOnline}
	return nil
}

// search executes the operator's decisions until its search ends. Its clock skips the pauses between comparisons.
func (n node) search(ctx context.Context, spec v1alpha1.WorkloadClusterSpec) (step tuning.SearchStep, err error) {
	const mostDecisions = 60
	facts, now := tuning.Searching{Spec: spec}, time.Now()
	for range mostDecisions {
		if facts.Before == nil || facts.Before.Trying == nil {
			if err := n.observe(ctx, &facts); err != nil {
				return step, err
			}
		}
		now = now.Add(time.Minute)
		step = tuning.NextSearch(facts, now)
		s := step.Search
		facts.Before, facts.Changes, facts.Job = s, step.Changes, tuning.ComparisonJob{}
		switch {
		case s.EndedAt != nil:
			return step, nil
		case step.Change != nil && step.Change.Before == nil:
			return step, errors.New(step.Change.Reason)
		case step.Change != nil:
			progress.Say("%s; before %+v, after %+v", s.Message, *step.Change.Before, *step.Change.After)
		case step.Verb == tuning.SearchSet:
			err = n.set(s.Count)
		case step.Verb == tuning.SearchCompare:
			facts.Job.Ended = true
			facts.Job.Says, err = n.job(desired.CompareSchedulers(n.names(), s.Count, *s.Trying, s.Range))
			progress.Say("%s: %s", s.Message, strings.Fields(facts.Job.Says))
		}
		if err != nil {
			return step, err
		}
	}
	return step, fmt.Errorf("the search does not end: %s", step.Search.Message)
}
