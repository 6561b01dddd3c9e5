package main

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/bench/figures"
	"github.com/warren-mq/warren/test/cluster"
)

const (
	// countedPolls is for how many poll intervals the requests are counted. A plan is made once in that time.
	countedPolls = 4
	// burstOver is when the operator fetches events at its slower rate again.
	burstOver = 6 * time.Second
)

func tenant(i int) string { return fmt.Sprintf("tenant-%03d", i) }

// manyVHosts measures a split whose class has yet to move, so that the operator also keeps planning it.
func (p *pair) manyVHosts(ctx context.Context) error {
	for _, step := range []func(context.Context) error{p.splitVHosts, p.addQueues, p.timeBindings, p.countRequests} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return nil
}

// splitVHosts begins with one queue, because the rehearsal takes its time for each vhost that has any.
func (p *pair) splitVHosts(ctx context.Context) error {
	for i := range p.vhosts {
		if err := p.from.api.PutVHost(ctx, tenant(i)); err != nil {
			return err
		}
	}
	if err := p.declare(ctx, tenant(0)); err != nil {
		return err
	}

	p.move.Spec.Classes[0].RollBack = true
	p.move.Spec.Classes[0].QueueType = v1alpha1.SplitToClassic
	p.move.Spec.Classes[0].ClientsDeclareQuorum = false
	return p.move.runUntil(ctx, v1alpha1.ConditionRelaysHealthy)
}

func (p *pair) addQueues(ctx context.Context) error {
	began := time.Now()
	for i := range p.vhosts {
		if err := p.from.api.PutQueue(ctx, broker.Queue{VHost: tenant(i), Name: queue, Durable: true}); err != nil {
			return err
		}
	}

	err := cluster.WaitEvery(ctx, time.Second, p.patience, func(ctx context.Context) (string, error) {
		shovels, err := p.to.api.Shovels(ctx)
		if len(shovels) < p.vhosts {
			return fmt.Sprintf("the target has %d links", len(shovels)), err
		}
		return "", nil
	})
	if err == nil {
		err = p.move.await(ctx, v1alpha1.ConditionRelaysHealthy)
	}
	if err != nil {
		return err
	}

	p.add("a new queue in each vhost -> all links", time.Since(began).Seconds(), "s", figures.Goal{}, fmt.Sprintf("%d vhosts", p.vhosts))
	return pause(ctx, burstOver)
}

// timeBindings lasts for longer than a poll interval. It alternates between a binding after a silence, and a burst of them.
func (p *pair) timeBindings(ctx context.Context) error {
	const bursts, perBurst = 5, 6

	var took figures.Series
	for i := range bursts * perBurst {
		seconds, err := p.timeBinding(ctx, broker.Binding{VHost: tenant(i % p.vhosts), Source: "amq.topic", Destination: queue,
			RoutingKey: fmt.Sprint("key-", i)})
		if err == nil && i%perBurst == perBurst-1 {
			err = pause(ctx, burstOver)
		}
		if err != nil {
			return err
		}
		took = append(took, seconds)
	}

	p.add("new binding on the other cluster, slowest", slices.Max(took), "s", figures.AtMost(2),
		fmt.Sprintf("%d vhosts; the median of %d is %.2f s", p.vhosts, len(took), took.Median()))
	return nil
}

func (p *pair) timeBinding(ctx context.Context, binding broker.Binding) (seconds float64, err error) {
	if err := p.from.api.PutBinding(ctx, binding); err != nil {
		return 0, err
	}

	began := time.Now()
	err = cluster.WaitEvery(ctx, 25*time.Millisecond, p.patience, func(ctx context.Context) (string, error) {
		copies, err := p.to.api.Bindings(ctx, binding.VHost)
		if slices.ContainsFunc(copies, func(b broker.Binding) bool { return b.RoutingKey == binding.RoutingKey }) {
			return "", nil
		}
		return "the target lacks the binding", err
	})
	return time.Since(began).Seconds(), err
}

// countRequests counts those of all controllers, with the fetches of events.
func (p *pair) countRequests(ctx context.Context) error {
	p.from.takeRequests()
	p.to.takeRequests()
	playedBefore, _ := p.network.Requests()
	if err := pause(ctx, countedPolls*defaultPoll); err != nil {
		return err
	}

	// The network plays the pod of the target, and counts the requests to it. The list of nodes passes through both.
	played, _ := p.network.Requests()
	toTarget := p.to.takeRequests()
	delete(toTarget, "/api/nodes")

	p.addRequests(sourceName, p.from.takeRequests(), 0)
	p.addRequests(targetName, toTarget, played-playedBefore)
	return nil
}

func (p *pair) addRequests(name string, byPath map[string][]time.Time, all int) {
	forEvents := 0
	for path, times := range byPath {
		all += len(times)
		if strings.Contains(path, "-events") {
			forEvents += len(times)
		}
	}
	p.add("requests to the "+name+" in a poll interval", float64(all)/countedPolls, "requests", figures.AtMost(99),
		fmt.Sprintf("%d vhosts, nothing changes; %d of them fetch events", p.vhosts, forEvents/countedPolls))
}
