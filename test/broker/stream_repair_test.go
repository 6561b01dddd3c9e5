//go:build broker && (!suite || suite_test_broker)

package broker_test

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/warren-mq/warren/internal/cluster/desired"
)

// repairsStreamIndex appends to an index what a volume snapshot of a busy stream contained: the first 6 bytes of a record. Without the
// repair, the stream confirms no further message.
func (n smallNode) repairsStreamIndex(t *testing.T) {
	const before = 10
	s := n.stream(t, "torn")
	s.publish(0, before/2)
	s.restartNode() // RabbitMQ reads the whole index only if it has records of several epochs
	s.publish(before/2, before)

	repair := s.repairs()
	const tear = `for index in /var/lib/rabbitmq/mnesia/*/stream/*torn*/*.index; do truncate -s +6 "$index"; done`
	if out := s.restartNode(tear, repair, repair); strings.Count(out, "Removed") != 1 {
		t.Errorf("two runs of the script should repair the index once, and nothing else: %s", out)
	}

	s.publish(before, before+1)
	s.wantMessages(before + 1)
}

// opensUnwrittenStream gives an empty stream the files that a volume snapshot contained just after the stream's first messages: the
// file system had recorded their new sizes, but not their contents. Recent versions of RabbitMQ need no repair for that.
func (n smallNode) opensUnwrittenStream(t *testing.T) {
	const messages = 3
	s := n.stream(t, "unwritten")

	const grow = `for file in /var/lib/rabbitmq/mnesia/*/stream/*unwritten*/0*; do truncate -s 4096 "$file"; done`
	s.restartNode(grow, s.repairs())

	s.publish(0, messages)
	s.wantMessages(messages)
}

// numberedStream is a stream whose messages are the numbers from 0.
type numberedStream struct {
	t    *testing.T
	node smallNode
	name string
}

const streamPatience = time.Minute

func (n smallNode) stream(t *testing.T, name string) numberedStream {
	s := numberedStream{t: t, node: n, name: name}
	channel, hangUp := s.connect()
	defer hangUp()

	_, err := channel.QueueDeclare(name, true, false, false, false, amqp.Table{"x-queue-type": "stream"})
	must(t, err)
	return s
}

// connect leaves it to each step to close its connection, because the node accepts only a few.
func (s numberedStream) connect() (channel *amqp.Channel, hangUp func()) {
	connection, err := amqp.Dial(s.node.AMQP)
	must(s.t, err)
	channel, err = connection.Channel()
	must(s.t, err)
	return channel, func() { _ = connection.CloseDeadline(time.Now().Add(streamPatience)) }
}

// repairs returns the parts of the init container's script that repair streams, for the name of the test's node.
func (s numberedStream) repairs() string {
	script := s.node.script(s.t, `(?:find "[^"]*/stream".*?done\s*)+`)
	return strings.ReplaceAll(script, desired.NodeName("ns", "t", "$(hostname)"), s.node.Name+"@localhost")
}

// restartNode runs commands while RabbitMQ is stopped, and returns their output.
func (s numberedStream) restartNode(whileStopped ...string) string {
	out, err := s.node.Run("sh", "-ec", "rabbitmqctl stop_app\n"+strings.Join(whileStopped, "\n")+"\nrabbitmqctl start_app")
	must(s.t, err)

	eventually(s.t, func() (bool, string) { // RabbitMQ starts the stream after the node has booted
		channel, hangUp := s.connect()
		defer hangUp()
		_, err := channel.QueueDeclarePassive(s.name, true, false, false, false, nil)
		return err == nil, fmt.Sprint(err)
	})
	return string(out)
}

func (s numberedStream) publish(from, to int) {
	ctx, cancel := context.WithTimeout(s.t.Context(), streamPatience)
	defer cancel()
	channel, hangUp := s.connect()
	defer hangUp()
	must(s.t, channel.Confirm(false))

	for i := from; i < to; i++ {
		confirm, err := channel.PublishWithDeferredConfirm("", s.name, false, false, amqp.Publishing{Body: []byte(strconv.Itoa(i))})
		must(s.t, err)
		if ok, err := confirm.WaitContext(ctx); !ok {
			s.t.Fatalf("message %d was not confirmed: %v", i, err)
		}
	}
}

func (s numberedStream) wantMessages(count int) {
	ctx, cancel := context.WithTimeout(s.t.Context(), streamPatience)
	defer cancel()
	channel, hangUp := s.connect()
	defer hangUp()
	must(s.t, channel.Qos(count, 0, false))
	deliveries, err := channel.ConsumeWithContext(ctx, s.name, "", false, false, false, false, amqp.Table{"x-stream-offset": "first"})
	must(s.t, err)

	for i := range count {
		if got := string((<-deliveries).Body); got != strconv.Itoa(i) {
			s.t.Fatalf("message %d is %q", i, got)
		}
	}
}
