package sample

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// slowBroker has a clock that its readings advance.
type slowBroker struct {
	elapsed, delay time.Duration
	unknown        string
	readAt         []float64
}

func (b *slowBroker) Traffic(context.Context) (broker.TrafficReading, error) {
	b.readAt = append(b.readAt, b.elapsed.Seconds())
	b.elapsed += b.delay
	return broker.TrafficReading{Unknown: b.unknown}, nil
}

func TestWhenTheBrokerIsRead(t *testing.T) {
	for name, c := range map[string]struct {
		broker *slowBroker
		want   []float64
	}{
		"in whole ticks":        {&slowBroker{delay: time.Second}, []float64{0, 5, 10, 15}},
		"a slow broker rests":   {&slowBroker{delay: 9 * time.Second}, []float64{0, 20}},
		"once without counters": {&slowBroker{unknown: "no statistics"}, []float64{0}},
	} {
		reports := 0
		s := Sampler{
			Broker:   c.broker,
			Now:      func() time.Time { return time.Unix(0, 0).Add(c.broker.elapsed) },
			Progress: func(time.Duration) { reports++ },
			Wait: func(_ context.Context, pause time.Duration) error {
				c.broker.elapsed += pause
				return nil
			},
		}

		model, err := s.Sample(t.Context(), 12*time.Second, nil)
		if err != nil || model.Unknown != c.broker.unknown {
			t.Errorf("%s: got %+v, %v", name, model, err)
		}
		if !slices.Equal(c.broker.readAt, c.want) || reports != len(c.want)-1 {
			t.Errorf("%s: read at %v with %d reports, want %v", name, c.broker.readAt, reports, c.want)
		}
	}
}
