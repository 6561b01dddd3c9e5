package flow

import (
	"cmp"
	"math"
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// mostLagSeconds is how far the management API can be behind the Prometheus endpoint: two intervals of statistics.
const mostLagSeconds = 10

// process is a channel as the Prometheus endpoint reports it: with its queues, but without its connection.
type process struct {
	rate, value float64
	marks       []float64
	queues      []string
	application Application
}

// processFlows returns the flows that the Prometheus endpoint has counted, by exchange.
func (v *vhost) processFlows() map[string][]Flow {
	var processes []*process
	byID := map[string]*process{}
	for _, counter := range v.counters[broker.ProcessToExchange] {
		if byID[counter.Channel] == nil {
			byID[counter.Channel] = &process{marks: counter.marks}
			processes = append(processes, byID[counter.Channel])
		}
		byID[counter.Channel].rate += counter.rate
		byID[counter.Channel].value += counter.value
	}

	type origin struct{ process, exchange string }
	copies := map[origin][]Copy{}
	for _, counter := range v.counters[broker.ProcessToQueue] {
		if p := byID[counter.Channel]; p != nil {
			from := origin{counter.Channel, counter.Exchange}
			copies[from] = append(copies[from], Copy{Queue{v.name, counter.Queue}, counter.rate})
			p.queues = append(p.queues, counter.Queue)
		}
	}

	channels := identify(v.counters[broker.ChannelPublished], processes)
	processes = slices.DeleteFunc(processes, func(p *process) bool { return p.application.Known() })
	if len(channels)*len(processes) <= mostPairs {
		for _, channel := range channels {
			p := cmp.Or(processOf(channel, processes, closeMatch), processOf(channel, processes, tolerance))
			if p != nil {
				p.application = channel.application
			}
		}
	}

	flows := map[string][]Flow{}
	for _, counter := range v.counters[broker.ProcessToExchange] {
		publisher := byID[counter.Channel].application
		flows[counter.Exchange] = append(flows[counter.Exchange], Flow{
			Publisher: publisher, Messages: counter.rate, Estimated: !publisher.Known(),
			Copies: copies[origin{counter.Channel, counter.Exchange}],
		})
	}
	return flows
}

// processOf finds the process with the counter of a channel, and its rate within a share.
// It returns nil if processes with different queues fit.
func processOf(channel measured, processes []*process, share float64) (free *process) {
	var previous *process
	for _, p := range processes {
		sameCount := math.Abs(p.value-channel.value) <= mostLagSeconds*p.rate
		if !sameCount || !within(share, p.rate, channel.rate) {
			continue
		}
		if previous != nil && !slices.Equal(previous.queues, p.queues) {
			return nil
		}

		previous = p
		if !p.application.Known() {
			free = p
		}
	}
	return free
}
