//go:build broker && (!suite || suite_test_broker)

package broker_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/warren-mq/warren/internal/advise"
	"github.com/warren-mq/warren/internal/advise/advisetest"
	"github.com/warren-mq/warren/internal/advise/sample"
	"github.com/warren-mq/warren/internal/cluster/tuning"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/management"
	"github.com/warren-mq/warren/test/brokers"
)

// What the operator reads for status.changes and status.findings agrees with what a client did on two nodes.
func TestLoadIsMeasured(t *testing.T) {
	for _, version := range []string{"3.10.8", "4.3.6"} {
		t.Run(version, func(t *testing.T) {
			t.Parallel()
			const messages, consumed, size = 3000, 1000, 1024
			nodes, connector := twoNodes(t, version), management.NewConnector(management.Options{})
			take := func(at time.Time) tuning.Sample {
				out := tuning.Sample{At: at, Nodes: map[string]broker.Runtime{}}
				for _, node := range nodes {
					runtime, err := connector.Runtime(t.Context(), node.Prometheus, "")
					must(t, err)
					out.Nodes[node.Name] = runtime
				}
				return out
			}
			channel := dial(t, nodes[0].AMQP, "/")
			_, err := channel.QueueDeclare("load", true, false, false, false, amqp.Table{"x-queue-type": "quorum"})
			must(t, err)
			first := take(time.Time{})
			connection, err := amqp.Dial(nodes[1].AMQP)
			must(t, err)
			defer connection.Close()
			must(t, brokers.Fill(connection, "load", messages, [][]byte{make([]byte, size)}))
			for range consumed {
				if _, got, err := channel.Get("load", true); err != nil || !got {
					t.Fatalf("no message: %v", err)
				}
			}
			eventually(t, func() (bool, string) { // the length of a queue is reported periodically
				last := take(first.At.Add(time.Second)) // as if a second had passed, so that rates are counts
				w, now := tuning.WindowOf([]tuning.Sample{first, last}, "1"), tuning.WindowOf([]tuning.Sample{last, last}, "1")
				if w.PublishedPerSecond == nil || w.DeliveredPerSecond == nil || w.InterNodeBytesPerSecond == nil || w.RunQueue == nil ||
					w.CPUPerMessage == nil || w.CPUPercent == nil || now.Backlog == nil {
					return false, fmt.Sprintf("figures are missing: %+v", w)
				}
				said := fmt.Sprintf("published %d, delivered %d, backlog %d, %d bytes between the nodes, %d %% of a CPU",
					*w.PublishedPerSecond, *w.DeliveredPerSecond, *now.Backlog, *w.InterNodeBytesPerSecond, *w.CPUPercent)
				return *w.PublishedPerSecond == messages && *w.DeliveredPerSecond == consumed && *now.Backlog == messages-consumed &&
					*w.InterNodeBytesPerSecond >= messages*size && w.CPUPerMessage.Duration > 0, said
			})

			api, err := connector.Connect(nodes[0].Target())
			must(t, err)
			o, err := sample.Sampler{API: api, Now: time.Now}.Glance(t.Context(), advise.Reading{})
			must(t, err)
			found := strings.Join(advisetest.Rules(advise.Evaluate(o, advise.Target{})), " ")
			if !strings.Contains(found, "even-nodes") || len(o.After.Queues) != 1 || !o.Inputs[advise.Consumers].Read || !o.Inputs[advise.Policies].Read {
				t.Errorf("found %q in %+v", found, o)
			}
		})
	}
}

func twoNodes(t *testing.T, version string) (nodes []*brokers.Broker) {
	t.Helper()
	arguments := []string{"--plugins", "rabbitmq_management,rabbitmq_prometheus"}
	for i := range 2 {
		node, err := brokers.Start(version, fmt.Sprintf("load-%s-%d-%d", strings.ReplaceAll(version, ".", "-"), os.Getpid(), i), arguments...)
		t.Cleanup(func() { must(t, node.Stop()) })
		must(t, err)
		nodes, arguments = append(nodes, node), append(arguments, "--join", node.Name)
	}
	return nodes
}
