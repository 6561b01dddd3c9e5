//go:build broker && (!suite || suite_versions_long)

package migration

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/warren-mq/warren/internal/cluster/nodeops"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// A classic queue that a shovel empties leaves its node under traffic, which comes through a binding, through the default exchange and
// as dead letters. A queue that nothing empties stays.
func TestVersionsOfARelayThatLeavesItsNode(t *testing.T) {
	versionsLong(t)
	for _, version := range []string{"3.10.8", "3.13.7", "4.1.3", "4.3.6"} {
		t.Run(version, func(t *testing.T) { handOverUnderTraffic(t, version) })
	}
}

func handOverUnderTraffic(t *testing.T, version string) {
	staying := startNode(t, version, "staying", split.ShovelPlugins)
	leaving := startNode(t, version, "leaving", split.ShovelPlugins, "--join", staying.Name)
	v := newTenant(t, staying, "handover")
	v.exchange("bus", "direct", nil)
	v.queue("home", nil)
	v.queue("delay", table{"x-message-ttl": int64(0), "x-dead-letter-exchange": "bus", "x-dead-letter-routing-key": "key"})

	there := *v
	there.api = admin(t, leaving)
	must(t, there.api.PermitAll(t.Context(), leaving.Username, v.vhost))
	there.queue("relay", nil)
	there.queue("stuck", nil)
	channel, done := v.channel()
	defer done()
	must(t, channel.QueueBind("relay", "key", "bus", false, nil))
	v.send(letters(3, "", "stuck", ""))
	uri := strconv.Quote("amqp:///" + v.vhost)
	_, err := staying.Run("rabbitmqctl", "set_parameter", "-p", v.vhost, "shovel", "link",
		`{"src-uri": `+uri+`, "src-queue": "relay", "dest-uri": `+uri+`, "dest-queue": "home"}`)
	must(t, err)

	from, to := v.listed("relay").Node, v.listed("home").Node
	if from == to {
		t.Fatalf("the relay is already on %s", to)
	}
	eval := func(script string) string {
		out, err := leaving.Run("rabbitmqctl", "-q", "eval", script)
		must(t, err)
		return string(out)
	}
	survivesUnknownState(t, channel, &there, to, eval)

	// A queue confirms a small message when it is idle, and a large one when the message store has reported it.
	confirmsItsLastMessage(t, &there, to, eval, 0)
	confirmsItsLastMessage(t, &there, to, eval, 8<<10)

	stop := publishEachWay(t, channel, nil, [][2]string{{"bus", "key"}, {"", "relay"}, {"", "delay"}})
	until(t, "messages arrive", func() bool { return v.ready("home") > 0 })

	left, err := leaving.Run("rabbitmqctl", "-q", "eval", nodeops.HandOver([]nodeops.Replica{
		{VHost: v.vhost, Queue: "relay", Node: to}, {VHost: v.vhost, Queue: "stuck", Node: to}}))
	must(t, err)
	if !strings.Contains(string(left), `[{<<"stuck">>,{messages,3}}]`) {
		t.Fatalf("the script has left %s", left)
	}
	sent := stop()
	until(t, "all messages have arrived", func() bool { return v.ready("home") >= sent })
	if v.listed("stuck").Node != from || v.ready("stuck") != 3 {
		t.Error("the queue with messages has changed")
	}

	// The node does not take the queue back when it stops or starts.
	_, err = leaving.Run("rabbitmqctl", "eval", "rabbit:stop(), rabbit:start().")
	must(t, err)
	v.send(letters(1, "bus", "key", ""))
	until(t, "the relay still forwards", func() bool { return v.ready("home") > sent })
	if node, arrived := v.listed("relay").Node, v.ready("home"); node != to || arrived != sent+1 {
		t.Errorf("the relay is on %s, and %d of %d messages have arrived", node, arrived, sent+1)
	}
	t.Logf("%d messages were published", sent)
}

// survivesUnknownState has the script look for the backing queue in another field, as if RabbitMQ had moved it. A crash of the queue would
// lose its transient message.
func survivesUnknownState(t *testing.T, channel *amqp.Channel, v *tenant, to string, eval func(string) string) {
	v.queue("unknown", nil)
	must(t, channel.Publish("", "unknown", false, false, amqp.Publishing{DeliveryMode: amqp.Transient}))
	until(t, "the message has arrived", func() bool { return v.ready("unknown") == 1 })

	script := nodeops.HandOver([]nodeops.Replica{{VHost: v.vhost, Queue: "unknown", Node: to}})
	left := eval(strings.ReplaceAll(script, "element(6, Queue)", "element(7, Queue)"))
	if kept := v.ready("unknown"); kept != 1 || !strings.Contains(left, "unexpected_state") {
		t.Errorf("the queue has %d messages, and the script has left %s", kept, left)
	}
}

// confirmsItsLastMessage has the script begin just after the queue has accepted a message, which is otherwise rare.
func confirmsItsLastMessage(t *testing.T, v *tenant, to string, eval func(string) string, size int) {
	const acceptOne = `receive {'$gen_cast', Cast} when element(1, Cast) =:= deliver ->
		setelement(4, Server, element(2, rabbit_amqqueue_process:handle_cast(Cast, element(4, Server)))) end`

	name := "owing." + strconv.Itoa(size)
	v.queue(name, nil)
	channel, done := v.channel()
	defer done()
	deliveries, err := channel.Consume(name, "", false, false, false, false, nil)
	must(t, err)
	go func() {
		for d := range deliveries {
			_ = d.Ack(false) // it fails only when the channel closes
		}
	}()

	publisher, closePublisher := v.channel()
	defer closePublisher()
	stop := publishEachWay(t, publisher, make([]byte, size), [][2]string{{"", name}})
	script := nodeops.HandOver([]nodeops.Replica{{VHost: v.vhost, Queue: name, Node: to}})
	forced := strings.Replace(script, "-> HandOver(Server,", "-> HandOver("+acceptOne+",", 1)
	if forced == script {
		t.Fatal("the script has no call of HandOver")
	}

	left := eval(forced)
	t.Logf("%d messages of %d bytes were published", stop(), size)
	if node := v.listed(name).Node; node != to {
		t.Errorf("queue %s is on %s, and the script has left %s", name, node, left)
	}
}

func (v *tenant) listed(queue string) broker.Queue {
	all, err := v.api.Queues(v.t.Context(), v.vhost)
	must(v.t, err)
	return all[slices.IndexFunc(all, func(q broker.Queue) bool { return q.Name == queue })]
}

// publishEachWay publishes to each exchange and routing key in turn, without waiting for confirms. stop checks that all were confirmed,
// and counts them.
func publishEachWay(t *testing.T, channel *amqp.Channel, body []byte, ways [][2]string) (stop func() int) {
	must(t, channel.Confirm(false))
	ctx, cancel := context.WithCancel(t.Context())
	var confirms []*amqp.DeferredConfirmation
	var failure error
	var publisher sync.WaitGroup

	publisher.Go(func() {
		message := amqp.Publishing{DeliveryMode: amqp.Persistent, Body: body}
		for ctx.Err() == nil && failure == nil {
			way := ways[len(confirms)%len(ways)]
			var confirm *amqp.DeferredConfirmation
			confirm, failure = channel.PublishWithDeferredConfirm(way[0], way[1], false, false, message)
			confirms = append(confirms, confirm)
			sleep(ctx, 5*time.Millisecond)
		}
	})

	return func() int {
		cancel()
		publisher.Wait()
		must(t, failure)
		for i, confirm := range confirms {
			if !confirm.Wait() {
				t.Errorf("message %d was rejected", i)
			}
		}
		return len(confirms)
	}
}
