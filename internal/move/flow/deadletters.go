package flow

import (
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// WithDeadLetters returns the model with a flow for the dead letters that each queue receives.
//
// The broker counts no publish for a dead letter, so they are what a queue delivers for the first time beyond its publishes. A
// shrinking backlog looks the same, which is why only queues behind a dead-letter exchange are considered.
func (m *Model) WithDeadLetters(queues []broker.Queue, bindings []broker.Binding) *Model {
	receivers := deadLetterReceivers(queues, bindings)

	with := *m
	with.Flows = slices.DeleteFunc(slices.Clone(m.Flows), func(f Flow) bool {
		if !f.unattributed() || len(f.Copies) != 1 {
			return false
		}

		// The deliveries of a queue without publishes were taken for an unknown publisher's.
		queue := f.Copies[0].Queue
		return receivers[queue] && m.Queues[queue].onlyDelivers()
	})

	for i := range queues {
		queue := Queue{queues[i].VHost, queues[i].Name}
		rates := m.Queues[queue]
		surplus := rates.Delivered.Value - rates.Redelivered.Value - rates.Published.Value
		if receivers[queue] && surplus > tolerance*rates.Delivered.Value {
			with.Flows = append(with.Flows, Flow{Messages: surplus, Copies: []Copy{{queue, surplus}}, Estimated: true, DeadLetters: true})
		}
	}
	return &with
}

func (r QueueRates) onlyDelivers() bool { return r.Delivered.Value > 0 && r.Published.Value == 0 }

// unattributed reports whether an unknown application publishes the flow.
func (f Flow) unattributed() bool { return !f.Publisher.Known() && !f.DeadLetters }

func deadLetterReceivers(queues []broker.Queue, bindings []broker.Binding) map[Queue]bool {
	vhosts := map[string]*vhost{}
	for _, b := range bindings {
		if vhosts[b.VHost] == nil {
			vhosts[b.VHost] = newVHost(b.VHost)
		}
		vhosts[b.VHost].bindings[b.Source] = append(vhosts[b.VHost].bindings[b.Source], b)
	}

	type exchange struct{ vhost, name string }
	exchanges := map[exchange]bool{}
	receivers := map[Queue]bool{}
	for i := range queues {
		q := &queues[i]
		settings := broker.WithArguments(q.Type, q.Arguments, q.EffectiveDefinition)
		name, given := settings["dead-letter-exchange"].(string)
		key, keyed := settings["dead-letter-routing-key"].(string)
		switch {
		case given && name == "" && keyed:
			receivers[Queue{q.VHost, key}] = true
		case given && vhosts[q.VHost] != nil:
			exchanges[exchange{q.VHost, name}] = true
		}
	}

	for e := range exchanges {
		for name := range vhosts[e.vhost].queuesBehind(e.name) {
			receivers[Queue{e.vhost, name}] = true
		}
	}
	return receivers
}
