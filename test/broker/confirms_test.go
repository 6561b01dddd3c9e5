//go:build broker

package broker_test

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/warren-mq/warren/test/brokers"
)

// testNewChannelsWithConfirms opens one channel after the other, as a channel cache does. A broker lists each of them with
// "confirm": false until its next interval of statistics.
func testNewChannelsWithConfirms(t *testing.T, s *subject, at *brokers.Broker) {
	ctx, client := t.Context(), s.client(t)
	vhost := s.vhost(t, client, "-confirms")
	connection, err := amqp.Dial(strings.TrimSuffix(at.AMQP, "/") + "/" + url.PathEscape(vhost))
	must(t, err)
	defer connection.Close()
	eventually(t, func() (bool, string) {
		channel, err := connection.Channel()
		must(t, err)
		must(t, channel.Confirm(false))
		confirm, err := channel.PublishWithDeferredConfirm("amq.direct", "nowhere", false, false, amqp.Publishing{})
		must(t, err)
		confirm.Wait()
		all, err := client.Clients(ctx, false)
		must(t, err)
		found := all.ByVHost[vhost]
		if len(found) == 1 && found[0].Unconfirmed {
			t.Fatalf("the connection is reported without confirms: %+v", found[0])
		}
		return len(found) == 1 && found[0].Published > 0, fmt.Sprintf("%+v", found)
	})
}
