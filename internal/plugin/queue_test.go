package plugin

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/plugin/page"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// oneQueue is a cluster with at most one queue.
type oneQueue struct {
	lacksShovels bool
	queue        *broker.Queue
	consumers    []broker.Consumer
	shovels      []broker.ShovelRun
	err          error
}

func (c *oneQueue) Queue(_ context.Context, _, name string) (broker.Queue, error) {
	if c.queue == nil || c.queue.Name != name {
		return broker.Queue{}, &broker.Error{Kind: broker.NotFound}
	}
	return *c.queue, nil
}

func (c *oneQueue) ConsumersOf(context.Context, string, string) ([]broker.Consumer, error) {
	return c.consumers, c.err
}

func (c *oneQueue) RunningShovels(context.Context, string) ([]broker.ShovelRun, error) {
	if c.lacksShovels {
		return nil, &broker.Error{Kind: broker.Unavailable}
	}
	return c.shovels, nil
}

func (c *oneQueue) Nodes(context.Context) ([]broker.Node, error) {
	return []broker.Node{{EnabledPlugins: []string{"rabbitmq_management"}}}, nil
}

func TestTheQueueCommandShowsWhereMessagesWait(t *testing.T) {
	s := &v1alpha1.ClusterSplit{ObjectMeta: metav1.ObjectMeta{Namespace: "n", Name: "shop"}}
	plan := &split.Plan{WithoutQueues: []string{"/"}, Targets: []split.Sent{{Key: "n/a"}, {Key: "n/b"}}, Relays: &split.Relays{}}
	plan.Relays.Classes = []split.RelayClass{{Name: "orders", Patterns: []string{"^orders"}, Target: "n/a"}}
	names := relay.NamesIn(s, "/")
	const name = "orders.later"
	app := []broker.Consumer{{User: "shop"}}

	for want, change := range map[string]func(home, away *oneQueue){
		"Its messages reach consumers on a. Queue orders.later Vhost / Class orders Home a": func(_, _ *oneQueue) {},
		"a home 3 1 (shop) b relay 7 0 running, to a":                                       func(_, _ *oneQueue) {},
		"It has no consumer, so its messages wait on a.":                                    func(home, _ *oneQueue) { home.consumers = nil },
		"Messages wait on b, whose link does not run.":                                      func(home, _ *oneQueue) { home.shovels = nil },
		"Its home is unknown, because a cannot be read.":                                    func(home, _ *oneQueue) { home.err = errors.New("down") },
		"b relay 7 0 running":                                                               func(_, away *oneQueue) { away.lacksShovels = true },
		"b relay 7 0 not started yet":                                                       func(home, _ *oneQueue) { home.shovels = nil },
		"b relay ? 0":                                                                       func(_, away *oneQueue) { away.queue.Messages = nil },
		"Its messages go to a, but its consumers are on b.": func(home, away *oneQueue) {
			home.consumers = nil
			away.consumers = app
		},
		"Its home is unknown until its policy is reported on a, b.": func(_, away *oneQueue) { away.queue.Policy = nil },
		"a home 3 1 (shop) b ? 7": func(home, away *oneQueue) {
			home.queue.Policy = new("")
			away.queue.Policy = nil
		},
		"No cluster of the split has this queue.": func(home, away *oneQueue) {
			home.queue = nil
			away.queue = nil
		},
	} {
		home := &oneQueue{queue: &broker.Queue{Name: name, Messages: new(int64(3)), Consumers: new(int64(1))}, consumers: app,
			shovels: []broker.ShovelRun{{Name: names.Link(name, "n/b", "n/a"), State: broker.ShovelRunning}}}
		away := &oneQueue{queue: &broker.Queue{Name: name, Messages: new(int64(7)), Consumers: new(int64(1)), Policy: new(names.Policy("p"))},
			consumers: []broker.Consumer{{Relay: true}}}
		change(home, away)

		q, err := page.QueueOf(s, plan, "", name)
		if err != nil {
			t.Fatal(err)
		}
		readCopies(t.Context(), &q, func(_ context.Context, key string) (queueReader, error) {
			return map[string]*oneQueue{"n/a": home, "n/b": away}[key], nil
		})

		var out strings.Builder
		if err := q.Text(&out); err != nil || !strings.Contains(strings.Join(strings.Fields(out.String()), " "), want) {
			t.Errorf("%q is not in (%v)\n%s", want, err, &out)
		}
	}

	plan.WithoutQueues = []string{"/", "billing"}
	if _, err := page.QueueOf(s, plan, "", name); err == nil || !strings.Contains(err.Error(), "/, billing") {
		t.Errorf("with two vhosts, the error is %v", err)
	}
}

func TestTheQueueCommandKnowsIdleRelaysWithoutAPolicy(t *testing.T) {
	s := &v1alpha1.ClusterSplit{Status: v1alpha1.ClusterSplitStatus{Classes: []v1alpha1.SplitClassStatus{{Name: "c", Home: v1alpha1.HomeTarget}}}}
	plan := &split.Plan{Targets: []split.Sent{{Key: "n/a"}, {Key: "n/b"}}, Relays: &split.Relays{}}
	for i := range split.ManyQueues + 1 {
		plan.Queues = append(plan.Queues, split.Queue{VHost: "/", Name: fmt.Sprint(i), Class: "c", Target: "n/b", Relay: split.Everywhere})
	}

	q, err := page.QueueOf(s, plan, "", "7")
	if err != nil {
		t.Fatal(err)
	}
	readCopies(t.Context(), &q, func(context.Context, string) (queueReader, error) {
		return &oneQueue{queue: &broker.Queue{Name: "7", Messages: new(int64)}}, nil
	})

	var out strings.Builder
	if err := q.Text(&out); err != nil || !strings.Contains(out.String(), "wait on b.") {
		t.Errorf("got %v\n%s", err, &out)
	}
}
