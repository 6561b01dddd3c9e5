package flow

import (
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestDeadLettersAreLoadWithoutAPublisher(t *testing.T) {
	bindings := []broker.Binding{{VHost: "/", Source: "retries", Destination: "a"}}
	for name, c := range map[string]struct {
		exchange                          string
		published, delivered, redelivered float64
		want                              float64
	}{
		"returned by an exchange":          {"retries", 100, 150, 0, 150},
		"returned by the default exchange": {"", 100, 150, 0, 150},
		"requeued":                         {"retries", 100, 150, 50, 100},
		"a backlog that shrinks":           {"other", 100, 150, 0, 100},
		"nothing but dead letters":         {"retries", 0, 100, 0, 100},
	} {
		model := &Model{Flows: []Flow{sends("app", "a")}, Queues: map[Queue]QueueRates{{"/", "a"}: {
			Published: broker.Known(c.published), Delivered: broker.Known(c.delivered), Redelivered: broker.Known(c.redelivered),
		}}}
		if c.published == 0 {
			model.Flows[0].Publisher = Application{}
		}

		model = model.WithDeadLetters([]broker.Queue{{VHost: "/", Name: "a"}, {
			VHost: "/", Name: "later", Arguments: map[string]any{"x-dead-letter-exchange": c.exchange, "x-dead-letter-routing-key": "a"},
		}}, bindings)

		_, unattributed := model.Uncertainty()
		lowest, _ := model.LowestGain(twoClusters(), 2)
		if model.Rate() != c.want || unattributed != 0 || lowest != 1 {
			t.Errorf("%s: got %+v with the lowest gain %v, want %v messages", name, model.Flows, lowest, c.want)
		}
	}
}
