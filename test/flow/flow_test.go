//go:build broker

package flow_test

import (
	"context"
	"math"
	"slices"
	"sync"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	advisesample "github.com/warren-mq/warren/internal/advise/sample"
	"github.com/warren-mq/warren/internal/move/flow"
	"github.com/warren-mq/warren/internal/move/flow/sample"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/management"
	"github.com/warren-mq/warren/test/brokers"
)

const (
	bodyBytes = 2000
	length    = 20 * time.Second
	// margin allows for one interval of statistics, a quarter of the sample.
	margin = 0.3
)

// stream is a part of the known load. One without a publisher opens a new connection for each batch.
type stream struct {
	publisher, exchange, key string
	rate                     float64
	queues                   []string
}

var load = []stream{
	{"shop", "", "orders", 100, []string{"orders"}},
	{"mailer", "", "mail", 10, []string{"mail"}},
	{"bus", "amq.fanout", "", 50, []string{"audit", "search"}},
	{"", "amq.direct", "cron", 24, []string{"cron"}},
}

func TestASampleShowsAKnownLoad(t *testing.T) {
	for _, c := range []struct{ version, ratesMode string }{
		{"4.3", "basic"}, {"3.10", "basic"}, {"3.13", "basic"}, {"4.1", "basic"}, {"3.10", "detailed"}, {"4.3", "detailed"},
	} {
		t.Run(c.version+"-"+c.ratesMode, func(t *testing.T) {
			t.Parallel()
			name := "flow-" + c.version[:1] + c.version[2:] + "-" + c.ratesMode
			at := startNode(t, c.version, name, "--erl-args", "-rabbitmq_management rates_mode "+c.ratesMode)

			startConsumers(t, at, load)
			startPublishers(t, at, load)
			plain, scraped := takeSamples(t, at)

			t.Run("management", func(t *testing.T) { check(t, plain, map[string]bool{"bus": c.ratesMode == "detailed"}) })
			t.Run("prometheus", func(t *testing.T) { check(t, scraped, map[string]bool{"bus": true, "shop": true, "mailer": true}) })
		})
	}
}

// takeSamples samples the same time without and with the Prometheus endpoint.
func takeSamples(t *testing.T, nodes ...*brokers.Broker) (plain, scraped *flow.Model) {
	connector := management.NewConnector(management.Options{})
	client, err := connector.Connect(nodes[0].Target())
	must(t, err)
	bindings, err := client.AllBindings(t.Context())
	must(t, err)
	awaitStatistics(t, client)

	take := func(endpoints ...string) *flow.Model {
		s := sample.Sampler{Broker: client, Scraper: connector, Prometheus: endpoints, Now: time.Now, Wait: advisesample.Sleep,
			Progress: func(time.Duration) {}}
		model, err := s.Sample(t.Context(), length, bindings)
		if err != nil {
			return &flow.Model{Unknown: err.Error()}
		}
		return model
	}

	var endpoints []string
	for _, node := range nodes {
		endpoints = append(endpoints, node.Prometheus)
	}

	var other sync.WaitGroup
	other.Go(func() { plain = take() })
	scraped = take(endpoints...)
	other.Wait()
	return plain, scraped
}

// awaitStatistics waits until the broker has counted more than one interval of the load.
func awaitStatistics(t *testing.T, client broker.Client) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()

	for {
		reading, err := client.Traffic(ctx)
		must(t, err)
		must(t, advisesample.Sleep(ctx, time.Second))
		if reading.Counters[broker.Counter{Kind: broker.QueuePublished, VHost: "/", Queue: "orders"}] > 6*load[0].rate {
			return
		}
	}
}

// check takes the publishers whose flows must be counted. The others must be marked as estimates.
func check(t *testing.T, model *flow.Model, counted map[string]bool) {
	t.Logf("%s%+v", model.Unknown, model.Flows)
	for _, s := range load {
		for _, name := range s.queues {
			queue := flow.Queue{VHost: "/", Name: name}
			about(t, "acknowledgements of "+name, model.Queues[queue].Acknowledged.Value, s.rate)

			f, rate := flowTo(model, s.publisher, queue)
			about(t, "messages of "+s.publisher+" to "+name, rate, s.rate)
			if f.Estimated == counted[s.publisher] {
				t.Errorf("the flow to %s has Estimated %t", name, f.Estimated)
			}
			if s.publisher != "" {
				about(t, "bytes to "+name, f.Bytes.Value, s.rate*bodyBytes)
			} else if f.Bytes.Known {
				t.Errorf("short connections have %v bytes", f.Bytes)
			}

			if !consumes(model, "worker", queue) {
				t.Errorf("the worker is no consumer of %s: %+v", name, model.Applications)
			}
		}
	}
}

// flowTo returns a publisher's heaviest flow to a queue.
func flowTo(model *flow.Model, publisher string, queue flow.Queue) (heaviest flow.Flow, rate float64) {
	for _, f := range model.Flows {
		for _, c := range f.Copies {
			if f.Publisher.Name == publisher && c.Queue == queue && c.Messages > rate {
				heaviest = f
				rate = c.Messages
			}
		}
	}
	return heaviest, rate
}

func consumes(model *flow.Model, name string, queue flow.Queue) bool {
	for application, activity := range model.Applications {
		if application.Name == name {
			return slices.Contains(activity.Consumes, queue)
		}
	}
	return false
}

func about(t *testing.T, what string, got, want float64) {
	t.Helper()
	if math.Abs(got-want) > margin*want {
		t.Errorf("%s: got %.1f per second, want %.1f", what, got, want)
	}
}

func startConsumers(t *testing.T, at *brokers.Broker, load []stream) {
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	connection, worker, err := dial(at, "worker")
	must(t, err)
	t.Cleanup(func() { _ = connection.Close() })

	for _, s := range load {
		for i, queue := range s.queues {
			_, err := worker.QueueDeclare(queue, true, false, false, false, amqp.Table{"x-queue-type": []string{"classic", "quorum"}[i]})
			must(t, err)
			if s.exchange != "" {
				must(t, worker.QueueBind(queue, s.key, s.exchange, false, nil))
			}

			deliveries, err := worker.Consume(queue, "", false, false, false, false, nil)
			must(t, err)
			running.Go(func() {
				for delivery := range deliveries {
					_ = delivery.Ack(false) // a failure shows in the rate
				}
			})
		}
	}
}

func startPublishers(t *testing.T, at *brokers.Broker, load []stream) {
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	for _, s := range load {
		running.Go(func() {
			if err := s.publish(t.Context(), at); err != nil {
				t.Error(err)
			}
		})
	}
}

// publish catches up after a delay, so that a busy machine does not change the rate.
func (s stream) publish(ctx context.Context, at *brokers.Broker) error {
	start := time.Now()
	sent := 0.0
	for ctx.Err() == nil {
		connection, channel, err := dial(at, s.publisher)
		if err != nil {
			return err
		}

		for advisesample.Sleep(ctx, 250*time.Millisecond) == nil {
			for ; sent < s.rate*time.Since(start).Seconds(); sent++ {
				if err := channel.PublishWithContext(context.WithoutCancel(ctx), s.exchange, s.key, false, false,
					amqp.Publishing{Body: make([]byte, bodyBytes)}); err != nil {
					return err
				}
			}
			if s.publisher == "" {
				break
			}
		}

		if err := connection.Close(); err != nil {
			return err
		}
	}
	return nil
}

func dial(at *brokers.Broker, name string) (*amqp.Connection, *amqp.Channel, error) {
	connection, err := amqp.DialConfig(at.AMQP, amqp.Config{Properties: amqp.Table{"connection_name": name}})
	if err != nil {
		return nil, nil, err
	}
	channel, err := connection.Channel()
	return connection, channel, err
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
