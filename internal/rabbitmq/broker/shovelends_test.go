package broker_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestTheVHostsOfAShovelsEnd(t *testing.T) {
	for _, c := range []struct {
		uri      any
		protocol string
		want     []string
		within   bool
	}{
		{"amqp://", "", []string{"/"}, true},
		{"amqp://user@/shop", "local", []string{"shop"}, true},
		{"amqp://user:secret@host", "", []string{"/"}, false},
		{"amqps://user:secret@host:5671/%2f?cacertfile=/etc/ca.pem", "amqp091", []string{"/"}, false},
		{"amqp://user:secret^|@host/a%20shop", "", []string{"a shop"}, false},
		{[]any{"amqp://one/shop", "amqp://two/shop", "amqp://three/other"}, "", []string{"shop", "other"}, false},
		{"amqp://user:secret@host?hostname=vhost:shop&sasl=plain", "amqp10", []string{"shop"}, false},
		{"amqp://user:secret@host?hostname=host", "amqp10", []string{"/"}, false},
		{"secret", "", nil, false},
		{nil, "", nil, false},
	} {
		s := broker.ShovelOf("own", "s", map[string]any{"dest-uri": c.uri, "dest-protocol": c.protocol})
		if !slices.Equal(s.DestinationVHosts, c.want) || s.PublishesWithin != c.within || strings.Contains(fmt.Sprint(s), "secret") {
			t.Errorf("%v gives %+v", c.uri, s)
		}
	}
}
