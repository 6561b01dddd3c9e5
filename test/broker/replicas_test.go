//go:build broker && (!suite || suite_faults_nodes)

package broker_test

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/test/brokers"
)

// Streams move off two of three nodes while somebody publishes to them, and both nodes leave, the last of them while it runs. All that was confirmed is there, and the node that
// stays takes messages and makes streams, also after it was started anew.
func TestStreamsStayWhenTheirNodesLeave(t *testing.T) {
	takesLong(t)
	for _, line := range append([]string{"3.10.8", "4.3.6"}, between()...) {
		t.Run(line, func(t *testing.T) {
			nodes := nodesForFaults(t, line)
			stays := nodes[0]
			name := func(i int) string { return nodes[i].Name + "@localhost" }
			declareStream(t, nodes[2], "alone", 1)
			declareStream(t, nodes[2], "wide", 3)
			confirmed := map[string]*atomic.Int64{"alone": publish(t, stays, "alone"), "wide": publish(t, stays, "wide")}
			move := func(stream string, node int, add bool) error {
				return run(stays, desired.MoveReplicas(name(0), []desired.Replica{{VHost: "/", Queue: stream, Node: name(node), Add: add}}))
			}
			moves := func(stream string, node int, add bool) {
				t.Helper()
				within(t, time.Minute, func() (bool, string) {
					err := move(stream, node, add)
					return err == nil, fmt.Sprint(err)
				})
				membersAre(t, stays, stream, name(node), add)
			}

			moves("alone", 1, true)
			more(t, "alone", confirmed["alone"])
			must(t, nodes[1].Pause())
			if move("alone", 2, false) == nil {
				t.Error("the one member that had everything has gone")
			}
			must(t, nodes[1].Resume())
			moves("alone", 2, false)
			moves("wide", 2, false)
			_, err := nodes[2].Run("rabbitmqctl", "-q", "stop_app")
			must(t, err)
			must(t, run(stays, desired.Forget(name(0), name(2))))
			moves("alone", 0, true)
			moves("alone", 1, false)
			moves("wide", 1, false)
			within(t, 3*time.Minute, func() (bool, string) { // up to 3.12 those that coordinate streams take half a minute to forget a node
				err := run(stays, desired.Leave(name(0), name(1)))
				return err == nil, fmt.Sprint(err)
			})

			for stream, n := range confirmed {
				more(t, stream, n)
			}
			must(t, nodes[1].Kill())
			must(t, stays.Restart())
			for stream, n := range confirmed {
				membersAre(t, stays, stream, name(0), true)
				if want, got := int(n.Load()), read(t, stays, stream, int(n.Load())); got < want {
					t.Errorf("stream %s has %d different messages, and %d were confirmed", stream, got, want)
				}
			}
			declareStream(t, stays, "new", 1)
			more(t, "new", publish(t, stays, "new"))
		})
	}
}

// run an action as its Job does, beside a node.
func run(beside *brokers.Broker, action desired.Action) error {
	for _, command := range action.Commands {
		if _, err := beside.Run(command...); err != nil {
			return err
		}
	}
	return nil
}

func declareStream(t *testing.T, at *brokers.Broker, name string, members int) {
	t.Helper()
	_, err := dial(t, at.AMQP, "/").QueueDeclare(name, true, false, false, false, amqp.Table{
		"x-queue-type": "stream", "x-initial-cluster-size": members, "x-queue-leader-locator": "client-local",
	})
	must(t, err)
}

// publish one message after the other, as long as the broker is there, and count those that are confirmed.
func publish(t *testing.T, at *brokers.Broker, queue string) *atomic.Int64 {
	t.Helper()
	channel := dial(t, at.AMQP, "/")
	must(t, channel.Confirm(false))
	confirmed := &atomic.Int64{}
	go func() {
		for {
			time.Sleep(5 * time.Millisecond) // each message is a chunk, and all of them are read when a node starts
			confirmation, err := channel.PublishWithDeferredConfirm("", queue, false, false, amqp.Publishing{Body: fmt.Append(nil, confirmed.Load())})
			if err != nil {
				return
			}

			// RabbitMQ 3.10 can drop a confirm while a stream's members change, so the publisher sends the message again.
			ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
			taken, err := confirmation.WaitContext(ctx)
			cancel()
			if taken && err == nil {
				confirmed.Add(1)
			}
		}
	}()
	return confirmed
}

// more messages are confirmed than now.
func more(t *testing.T, stream string, confirmed *atomic.Int64) {
	t.Helper()
	before := confirmed.Load()
	within(t, time.Minute, func() (bool, string) {
		return confirmed.Load() > before, fmt.Sprintf("stream %s takes no more messages than %d", stream, before)
	})
}

// read a stream until it gave so many different messages, or no more.
func read(t *testing.T, at *brokers.Broker, stream string, want int) int {
	t.Helper()
	var messages <-chan amqp.Delivery
	within(t, time.Minute, func() (bool, string) {
		channel := dial(t, at.AMQP, "/")
		must(t, channel.Qos(1000, 0, false))
		var err error
		messages, err = channel.Consume(stream, "", false, false, false, false, amqp.Table{"x-stream-offset": "first"})
		return err == nil, fmt.Sprint(err)
	})
	different := map[string]bool{}
	for len(different) < want {
		select {
		case m := <-messages:
			different[string(m.Body)] = true
			must(t, m.Ack(false))
		case <-time.After(15 * time.Second):
			return len(different)
		}
	}
	return len(different)
}

// membersAre as they should once a node has become a member or has gone, and all of them run. The management API says it from 3.13 on.
func membersAre(t *testing.T, at *brokers.Broker, stream, node string, member bool) {
	t.Helper()
	within(t, time.Minute, func() (bool, string) {
		out, err := at.Run("rabbitmqctl", "-q", "eval", fmt.Sprintf(`{ok, Q} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"/">>, queue, <<%q>>)),
			{ok, Members} = rabbit_stream_coordinator:members(maps:get(name, amqqueue:get_type_state(Q))), Nodes = rabbit_amqqueue:get_quorum_nodes(Q),
			{lists:member('%s', Nodes), [N || {N, {Pid, _}} <- maps:to_list(Members), is_pid(Pid)] -- Nodes, Nodes -- [N || {N, {Pid, _}} <- maps:to_list(Members), is_pid(Pid)]}.`, stream, node))
		got := strings.TrimSpace(string(out))
		return got == fmt.Sprintf("{%t,[],[]}", member), fmt.Sprint(stream, ": ", got, err)
	})
}
