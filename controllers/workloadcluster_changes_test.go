//go:build api

package controllers_test

import (
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/controllers/workloadcluster"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
)

// timeLapse moves a test's clock whenever the operator reads the metrics of a cluster's only node.
type timeLapse struct{ step, scrapes atomic.Int64 }

// startTimeLapse calls before ahead of each answer.
func startTimeLapse(server *brokertest.Server, now *clock, step time.Duration, before func()) *timeLapse {
	l := &timeLapse{}
	l.step.Store(int64(step))
	server.Observe(func(r brokertest.Request) {
		if r.Path == "/metrics" {
			now.advance(time.Duration(l.step.Load()))
			before()
			l.scrapes.Add(1)
		}
	})
	return l
}

func (l *timeLapse) await(t *testing.T, reconciles int64) {
	t.Helper()
	until := l.scrapes.Load() + reconciles
	eventually(t, "time passes", func() error {
		if l.scrapes.Load() <= until {
			return errors.New("not yet")
		}
		return nil
	})
}

func (l *timeLapse) writesNothing(t *testing.T, namespace string) {
	t.Helper()
	sent := len(writes.of(namespace))
	l.await(t, 4)
	if all := writes.of(namespace); len(all) > sent {
		t.Errorf("written in steady state: %v", all[sent:])
	}
}

func TestTheEffectOfAChangeIsMeasured(t *testing.T) {
	t.Parallel()
	namespace, now := newNamespaceWithClock(t)
	c := oneNodeCluster(namespace, "runtime")
	server := startCluster(t, c, brokertest.V4)
	var cpuPercent, wall, cpu atomic.Int64 // of one CPU; milliseconds
	cpuPercent.Store(80)
	began := now.get()
	const step = 150 * time.Second
	lapse := startTimeLapse(server, now, step, func() {
		elapsed := now.get().Sub(began).Milliseconds()
		used := cpu.Add((elapsed - wall.Swap(elapsed)) * cpuPercent.Load() / 100)
		server.SetRuntime(broker.Runtime{ // one message a millisecond
			Schedulers: new(2), SchedulersOnline: new(2), WallTime: &elapsed, CPUTime: &used, Published: &elapsed, Delivered: &elapsed, Backlog: new(int64(7)),
		})
	})
	lapse.writesNothing(t, namespace)
	lapse.await(t, 2)

	lapse.step.Store(0)
	p := newPolicy(c, "orders", quorum)
	must(t, kube.Create(t.Context(), p))
	readyPolicy(t, p)
	eventually(t, "the window before the change is stored", func() error {
		if must(t, get(t, namespace, c.Name, c)); c.Status.ChangeBaseline.Window == nil {
			return fmt.Errorf("%+v", c.Status.ChangeBaseline)
		}
		return nil
	})
	cpuPercent.Store(40)
	lapse.step.Store(int64(step))
	eventually(t, "the change is compared", func() error {
		if must(t, get(t, namespace, c.Name, c)); len(c.Status.Changes) != 1 || c.Status.Changes[0].Effect.Outcome != v1alpha1.ChangeCompared {
			return fmt.Errorf("%+v", c.Status.Changes)
		}
		return nil
	})
	change := c.Status.Changes[0]
	before, after := change.Effect.Before, change.Effect.After
	if change.Name != "replicationPolicy" || change.From != "none" || change.To != "orders: Quorum" || *before.CPUPercent != 40 || *after.CPUPercent != 20 ||
		*after.Backlog != 7 || after.RunQueue != nil || after.CPUPerMessage.Duration >= before.CPUPerMessage.Duration {
		t.Errorf("%+v: before %+v, after %+v", change, before, after)
	}
	pluginSays(t, namespace, "CPU per message", "status", c.Name)
	lapse.writesNothing(t, namespace)
}

func TestFindingsAreShown(t *testing.T) {
	t.Parallel()
	namespace, now := newNamespaceWithClock(t)
	c := oneNodeCluster(namespace, "runtime")
	server := startCluster(t, c, brokertest.V4)
	node := nodesOf(c, []string{"runtime-0"})[0]
	var free atomic.Int64
	free.Store(*node.DiskFreeLimit * 5 / 4)
	lapse := startTimeLapse(server, now, workloadcluster.FindingsInterval, func() {
		moved := node
		moved.DiskFree = new(free.Add(-1 << 16))
		server.SetNodes(moved)
	})
	listed := func(want ...string) {
		t.Helper()
		eventually(t, fmt.Sprint("the findings are ", want), func() error {
			must(t, ready(t, c))
			var got []string
			for _, f := range c.Status.Findings {
				got = append(got, f.Rule)
			}
			if !slices.Equal(got, want) {
				return fmt.Errorf("%+v", c.Status.Findings)
			}
			return nil
		})
	}
	listed("disk-headroom")
	if got := gaugesOf(t, "warren_workloadcluster_finding", c, "rule"); len(got) != 1 || got["disk-headroom"] != 1 {
		t.Errorf("the metric is %v", got)
	}
	if got := gaugesOf(t, "warren_workloadcluster_findings_timestamp_seconds", c, "name"); got[c.Name] == 0 {
		t.Errorf("the time of the findings is %v", got)
	}
	pluginSays(t, namespace, "disk-headroom", "status", c.Name)
	lapse.writesNothing(t, namespace)
	free.Store(*node.DiskFreeLimit * 10)
	listed()
}

func TestDroppedMessagesAreShown(t *testing.T) {
	t.Parallel()
	namespace, now := newNamespaceWithClock(t)
	c := oneNodeCluster(namespace, "runtime")
	server := startCluster(t, c, brokertest.V4)
	var dropped atomic.Int64
	startTimeLapse(server, now, workloadcluster.FindingsInterval, func() {
		server.SetRuntime(broker.Runtime{Losses: broker.Losses{AtDeliveryLimit: broker.Known(float64(dropped.Add(18)))}})
	})
	eventually(t, "the status and the metric report the drops", func() error {
		must(t, get(t, namespace, c.Name, c))
		metric := gaugesOf(t, "warren_workloadcluster_finding", c, "rule")
		if f := c.Status.Findings; len(f) != 1 || f[0].Rule != "dropped-messages" || f[0].Severity != "critical" || metric[f[0].Rule] != 1 {
			return fmt.Errorf("%+v, %v", f, metric)
		}
		return nil
	})
}
