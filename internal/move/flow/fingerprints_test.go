package flow

import (
	"fmt"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestReductionsTellPublishersWithEqualRatesApart(t *testing.T) {
	// Each publisher sends to the queue of its name. The management API is one reading behind.
	for name, c := range map[string]struct {
		reductions map[string][]float64
		want       string
	}{
		"different counts":    {map[string][]float64{"p": {10, 20, 30, 40}, "q": {11, 21, 31, 41}}, "p>p q>q "},
		"one equal by chance": {map[string][]float64{"p": {10, 20, 30, 40}, "q": {20, 21, 31, 41}}, "p>p q>q "},
		"equal counts":        {map[string][]float64{"p": {10, 20, 30, 40}, "q": {10, 20, 30, 40}}, ">p >q "},
	} {
		tally := NewTally()
		for i := range 3 {
			reading := broker.TrafficReading{Counters: map[broker.Counter]float64{}}
			for publisher, reductions := range c.reductions {
				process := "pid" + publisher
				reading.Connections = append(reading.Connections, broker.Connection{Name: publisher, User: publisher})
				reading.Counters[broker.Counter{Kind: broker.ChannelReductions, Channel: publisher}] = reductions[i]
				reading.Counters[broker.Counter{Kind: broker.ProcessReductions, Channel: process}] = reductions[i+1]
				for _, counter := range []broker.Counter{
					{Kind: broker.ExchangeIn}, {Kind: broker.ExchangeOut}, {Kind: broker.QueuePublished, Queue: publisher},
					{Kind: broker.ChannelPublished, Connection: publisher, Channel: publisher},
					{Kind: broker.ProcessToExchange, Channel: process}, {Kind: broker.ProcessToQueue, Channel: process, Queue: publisher},
				} {
					reading.Counters[counter] += 500 * float64(i)
				}
			}
			tally.Add(reading, time.Unix(int64(5*i), 0))
		}

		got := ""
		for _, f := range tally.Model(nil).Flows {
			got += fmt.Sprintf("%s>%s ", f.Publisher.User, f.Copies[0].Queue.Name)
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
