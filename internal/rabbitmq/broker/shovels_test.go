package broker_test

import (
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Where a shovel brings messages, by each way in which its parameter may say so.
func TestEndsOfShovels(t *testing.T) {
	for _, c := range []struct {
		value map[string]any
		want  broker.ShovelEnd
	}{
		{map[string]any{"dest-queue": "q"}, broker.ShovelEnd{Queue: "q"}},
		{map[string]any{"dest-exchange": "x", "dest-exchange-key": "k"}, broker.ShovelEnd{Exchange: "x", Key: "k"}},
		{map[string]any{"dest-exchange": "", "dest-exchange-key": "q"}, broker.ShovelEnd{Queue: "q"}},
		{map[string]any{"dest-uri": "amqp://elsewhere"}, broker.ShovelEnd{}},
		{map[string]any{"dest-address": "/queues/a%2Fb"}, broker.ShovelEnd{Queue: "a/b"}},
		{map[string]any{"dest-address": "/exchanges/x/k"}, broker.ShovelEnd{Exchange: "x", Key: "k"}},
		{map[string]any{"dest-address": "/exchanges/x"}, broker.ShovelEnd{Exchange: "x"}},
		{map[string]any{"dest-address": "/queue/q"}, broker.ShovelEnd{Queue: "q"}},
		{map[string]any{"dest-address": "/amq/queue/q"}, broker.ShovelEnd{Queue: "q"}},
		{map[string]any{"dest-address": "/exchange/x/k"}, broker.ShovelEnd{Exchange: "x", Key: "k"}},
		{map[string]any{"dest-address": "/topic/k"}, broker.ShovelEnd{Exchange: "amq.topic", Key: "k"}},
		{map[string]any{"dest-address": "q"}, broker.ShovelEnd{Queue: "q"}},
		{map[string]any{"dest-address": "/temp-queue/t"}, broker.ShovelEnd{}},
	} {
		if got := broker.ShovelOf("/", "s", c.value).Destination; got != c.want {
			t.Errorf("%v: %+v, want %+v", c.value, got, c.want)
		}
	}
	if s := broker.ShovelOf("/", "s", map[string]any{"src-queue": "q", "src-delete-after": 5.0}); s.Most != 5 || s.Source.Queue != "q" {
		t.Errorf("%+v", s)
	}
}
