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
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	const stream, before = "torn", 10
	publish := func(from, to int) *amqp.Channel {
		channel := dial(t, n.AMQP, "/")
		_, err := channel.QueueDeclare(stream, true, false, false, false, amqp.Table{"x-queue-type": "stream"})
		must(t, err)
		must(t, channel.Confirm(false))
		for i := from; i < to; i++ {
			confirm, err := channel.PublishWithDeferredConfirm("", stream, false, false, amqp.Publishing{Body: []byte(strconv.Itoa(i))})
			must(t, err)
			if ok, err := confirm.WaitContext(ctx); !ok {
				t.Fatalf("message %d was not confirmed: %v", i, err)
			}
		}
		return channel
	}
	restart := func(whileStopped ...string) string {
		out, err := n.Run("sh", "-ec", "rabbitmqctl stop_app\n"+strings.Join(whileStopped, "\n")+"\nrabbitmqctl start_app")
		must(t, err)
		eventually(t, func() (bool, string) { // RabbitMQ starts the stream after the node has booted
			_, err := dial(t, n.AMQP, "/").QueueDeclarePassive(stream, true, false, false, false, nil)
			return err == nil, fmt.Sprint(err)
		})
		return string(out)
	}
	publish(0, before/2)
	restart() // RabbitMQ reads the whole index only if it has records of several epochs
	publish(before/2, before)
	repair := strings.ReplaceAll(n.script(t, `find "[^"]*/stream".*?done`), desired.NodeName("ns", "t", "$(hostname)"), n.Name+"@localhost")
	const tear = `for index in /var/lib/rabbitmq/mnesia/*/stream/*/*.index; do truncate -s +6 "$index"; done`
	if out := restart(tear, repair, repair); strings.Count(out, "Removed an incomplete record") != 1 {
		t.Errorf("two runs of the script should repair the index once: %s", out)
	}
	channel := publish(before, before+1)
	must(t, channel.Qos(before+1, 0, false))
	deliveries, err := channel.ConsumeWithContext(ctx, stream, "", false, false, false, false, amqp.Table{"x-stream-offset": "first"})
	must(t, err)
	for i := range before + 1 {
		if got := string((<-deliveries).Body); got != strconv.Itoa(i) {
			t.Fatalf("message %d is %q", i, got)
		}
	}
}
