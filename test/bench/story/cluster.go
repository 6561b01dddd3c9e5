package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/warren-mq/warren/hack/progress"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/management"
	"github.com/warren-mq/warren/test/brokers"
)

const (
	vhost         = "/"
	oldPolicy     = "ha-all"
	queuesPerNode = 2
	patience      = 3 * time.Minute
)

// cluster is local RabbitMQ nodes without CPU limits. api asks the first.
type cluster struct {
	nodes []*brokers.Broker
	api   broker.Client
}

func (c *cluster) start(ctx context.Context, nodes, schedulers int) (err error) {
	for i := range nodes {
		args := []string{"--plugins", "rabbitmq_management,rabbitmq_prometheus", "--erl-args", fmt.Sprintf("+S %d:%[1]d", schedulers)}
		if i > 0 {
			args = append(args, "--join", c.nodes[0].Name)
		}
		node, err := brokers.Start("3.10.8", fmt.Sprintf("story-%d-%d", os.Getpid(), i), args...)
		c.nodes = append(c.nodes, node)
		if err := errors.Join(err, ctx.Err()); err != nil {
			return err
		}
	}
	if c.api, err = management.NewConnector(management.Options{CallTimeout: time.Minute}).Connect(c.nodes[0].Target()); err != nil {
		return err
	}
	return c.api.PutPolicy(ctx, broker.Policy{
		VHost: vhost, Name: oldPolicy, Pattern: "^" + class + `\.`, ApplyTo: broker.ApplyToQueues,
		Definition: map[string]any{"ha-mode": "all", "ha-sync-mode": "automatic"},
	})
}

func (c *cluster) stop() (err error) {
	for _, node := range c.nodes {
		err = errors.Join(err, node.Stop())
	}
	return err
}

// whole fails if a node is down or partitioned, which invalidates a measurement.
func (c *cluster) whole(ctx context.Context) error {
	nodes, err := c.api.Nodes(ctx)
	for _, node := range nodes {
		if !node.Running {
			err = errors.Join(err, fmt.Errorf("node %s is not running", node.Name))
		}
	}
	return err
}

func (c *cluster) saveLogs(dir string) error {
	failed := os.MkdirAll(dir, 0o755)
	for i, node := range c.nodes {
		log, err := os.ReadFile(filepath.Join(node.Dir, "log"))
		failed = errors.Join(failed, err, os.WriteFile(filepath.Join(dir, fmt.Sprintf("story-node-%d.log", i)), log, 0o644))
	}
	return failed
}

// declare creates the queues, with their leaders spread evenly.
func (c *cluster) declare(ctx context.Context) (streams []*stream, err error) {
	for i := range queuesPerNode * len(c.nodes) {
		one := &stream{queue: fmt.Sprintf("%s.%d", class, i)}
		err := withChannel(ctx, c.nodes[i/queuesPerNode].AMQP, func(ch *amqp.Channel) error {
			_, err := ch.QueueDeclare(one.queue, true, false, false, false, nil)
			return err
		})
		if err != nil {
			return nil, err
		}
		streams = append(streams, one)
	}
	return streams, nil
}

// settle waits until all mirrors are synchronised, and returns the index of each queue's leader.
func (c *cluster) settle(ctx context.Context) (leaders map[string]int, err error) {
	var mirrors int
	err = await(ctx, patience, func() error {
		queues, err := c.api.Queues(ctx, vhost)
		if err != nil {
			return err
		}
		leaders, mirrors = map[string]int{}, 0
		for _, q := range queues {
			want := 1
			if q.Policy != nil && *q.Policy == oldPolicy {
				want = len(c.nodes) - 1
			}
			if len(q.Mirrors) < want || len(q.SynchronisedMirrors) != len(q.Mirrors) {
				return fmt.Errorf("queue %s has mirrors %v, synchronised %v; want %d", q.Name, q.Mirrors, q.SynchronisedMirrors, want)
			}
			mirrors += len(q.Mirrors)
			leaders[q.Name] = slices.IndexFunc(c.nodes, func(n *brokers.Broker) bool { return n.Name+"@localhost" == q.Node })
		}
		if len(leaders) != queuesPerNode*len(c.nodes) {
			return fmt.Errorf("the broker lists %d queues", len(leaders))
		}
		return nil
	})
	progress.Say("%d mirrors; leaders on nodes %v", mirrors, slices.Sorted(maps.Values(leaders)))
	return leaders, err
}

// roll restarts one node at a time, each when every queue has a synchronised mirror.
func (c *cluster) roll(ctx context.Context, erlArgs string) error {
	for _, node := range c.nodes {
		if _, err := node.Run("rabbitmqctl", "stop_app"); err != nil {
			return err
		}
		if err := node.RestartWith(erlArgs); err != nil {
			return err
		}
		if _, err := node.Run("rabbitmqctl", "await_startup"); err != nil {
			return err
		}
		if _, err := c.settle(ctx); err != nil {
			return err
		}
	}
	return nil
}

// withChannel closes the connection when use returns, or shortly after ctx ends if use waits for a broker that does not respond.
func withChannel(ctx context.Context, url string, use func(*amqp.Channel) error) error {
	conn, err := amqp.Dial(url)
	if err != nil {
		return err
	}
	const grace = 5 * time.Second
	end := func() { _ = conn.CloseDeadline(time.Now().Add(grace)) }
	defer end()
	defer context.AfterFunc(ctx, func() { time.AfterFunc(grace, end) })()
	ch, err := conn.Channel()
	if err != nil {
		return err
	}
	return use(ch)
}
