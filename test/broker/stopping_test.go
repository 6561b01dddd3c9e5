//go:build broker && (!suite || suite_test_broker)

package broker_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/management"
)

// neverWithinTheTest is a grace period in seconds, so that a node that waits in vain fails the test.
const neverWithinTheTest = 24 * 60 * 60

// Nodes are asked what Warren's pods ask them when they are to stop. One waits while a queue needs it, hands over when none does, and goes at once when all
// others stop too; who was started anew does not.
func TestNodesSeeWhetherAllOfThemStop(t *testing.T) {
	for _, line := range []string{"3.10.8", "4.3.6"} {
		t.Run(line, func(t *testing.T) {
			t.Parallel()
			version, err := broker.ParseVersion(line)
			must(t, err)
			can, err := broker.CapabilitiesOf(version)
			must(t, err)
			nodes := threeNodes(t, line)
			api, err := management.NewConnector(management.Options{}).Connect(nodes[0].Target())
			must(t, err)
			must(t, api.PutQueue(t.Context(), broker.Queue{VHost: "/", Name: "q", Type: broker.Quorum, Durable: true}))
			stop := func(node int) <-chan string {
				answer := make(chan string, 1)
				go func() {
					out, err := nodes[node].Run("rabbitmqctl", "-q", "eval", desired.HowToStop(can, neverWithinTheTest))
					answer <- strings.TrimSpace(string(out)) + fmt.Sprint(err)
				}()
				return answer
			}
			says := func(answer <-chan string, want string) {
				t.Helper()
				select {
				case got := <-answer:
					if got != want+"<nil>" {
						t.Errorf("%s, want %s", got, want)
					}
				case <-time.After(5 * time.Minute):
					t.Fatalf("the node still waits, want %s", want)
				}
			}

			must(t, nodes[2].Kill())
			first := stop(0)
			select {
			case got := <-first:
				t.Errorf("a node that a queue needs answers %s", got)
			case <-time.After(10 * time.Second):
			}
			must(t, nodes[2].Restart())
			says(first, "hand_over")

			// A queue or stream with one member can never spare its node, so the node does not wait for it.
			must(t, nodes[0].Restart())
			for kind, size := range map[string]string{"quorum": "x-quorum-initial-group-size", "stream": "x-initial-cluster-size"} {
				_, err = dial(t, nodes[1].AMQP, "/").QueueDeclare("one-"+kind, true, false, false, false, amqp.Table{
					"x-queue-type": kind, size: 1, "x-queue-leader-locator": "client-local",
				})
				must(t, err)
			}
			asked := time.Now()
			says(stop(1), "hand_over")
			if waited := time.Since(asked); waited < 2*time.Second { // it counts three whole seconds; a slow machine only adds to them
				t.Errorf("after %s it has not waited to hear whether the others stop too", waited)
			}

			// A queue without one of its members can spare no other, so the first node waits for the word of the last, however late that is asked.
			evaluate(t, nodes[2], "ra:stop_server(quorum_queues, {'%2F_q', node()}).")
			first = stop(0)
			within(t, time.Minute, func() (bool, string) {
				return evaluate(t, nodes[0], "persistent_term:get(warren_stops, false).") == "true", "the first node was not asked yet"
			})
			says(stop(2), "go")
			says(first, "go")
		})
	}
}
