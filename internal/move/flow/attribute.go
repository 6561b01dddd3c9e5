package flow

import (
	"maps"
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// vhost has the counters of one vhost that grew during the sample, and its bindings by source.
type vhost struct {
	name     string
	counters map[broker.CounterKind][]measured
	bindings map[string][]broker.Binding
}

func newVHost(name string) *vhost {
	return &vhost{name: name, counters: map[broker.CounterKind][]measured{}, bindings: map[string][]broker.Binding{}}
}

func (v *vhost) add(counter measured) {
	if counter.rate > 0 {
		v.counters[counter.Kind] = append(v.counters[counter.Kind], counter)
	}
}

func (v *vhost) rates(kind broker.CounterKind) (rates []float64) {
	for _, counter := range v.counters[kind] {
		rates = append(rates, counter.rate)
	}
	return rates
}

// covers reports whether a more detailed kind of counter has seen the messages of a coarser one.
func (v *vhost) covers(detailed, coarse broker.CounterKind) bool {
	return total(v.rates(detailed)) >= (1-tolerance)*total(v.rates(coarse))
}

// flows uses the most exact counters that there are for each exchange.
func (v *vhost) flows() (flows []Flow) {
	counted := v.processFlows()
	routes, guessed := v.routes()
	publishers := v.publishers()

	for _, exchange := range v.counters[broker.ExchangeIn] {
		combined := routes[exchange.Exchange]
		combined.Messages = exchange.rate

		// Shares that only spread the load do not show which queues a publisher reaches.
		if guessed[exchange.Exchange] > tolerance*sumOf(combined.Copies) {
			delete(publishers, exchange.Exchange)
		}
		derived := attribute(combined, publishers[exchange.Exchange])

		// Prometheus forgets a closed channel, and a node's endpoint has only the channels of that node.
		complete := total(messagesOf(counted[exchange.Exchange])) >= (1-tolerance)*exchange.rate
		if complete && slices.ContainsFunc(derived, func(f Flow) bool { return f.Estimated }) {
			derived = counted[exchange.Exchange]
		}
		flows = append(flows, derived...)
	}
	return append(flows, v.unexplained(flows)...)
}

func messagesOf(flows []Flow) (rates []float64) {
	for _, f := range flows {
		rates = append(rates, f.Messages)
	}
	return rates
}

// routes returns the copies that each exchange puts into queues, and how many of them are only its share of queues that other exchanges
// could have filled.
func (v *vhost) routes() (routes map[string]Flow, guessed map[string]float64) {
	routes = map[string]Flow{}
	guessed = map[string]float64{}
	record := func(exchange, queue string, rate float64, estimated bool) {
		route := routes[exchange]
		route.Copies = append(route.Copies, Copy{Queue{v.name, queue}, rate})
		route.Estimated = route.Estimated || estimated
		routes[exchange] = route
	}

	if v.covers(broker.ExchangeToQueue, broker.ExchangeOut) {
		for _, counter := range v.counters[broker.ExchangeToQueue] {
			record(counter.Exchange, counter.Queue, counter.rate, false)
		}
		return routes, guessed
	}

	exchanges := v.counters[broker.ExchangeOut]
	queues := v.counters[broker.QueuePublished]
	if len(exchanges)*len(queues) > mostPairs {
		return routes, guessed
	}

	var bound []map[string]bool
	for _, exchange := range exchanges {
		bound = append(bound, v.queuesBehind(exchange.Exchange))
	}
	reaches := func(from, to int) bool { return exchanges[from].Exchange == "" || bound[from][queues[to].Queue] }

	paired := pairUp(v.rates(broker.ExchangeOut), v.rates(broker.QueuePublished), reaches)
	shares := paired.proportional()
	for _, p := range slices.Concat(paired.pairs, shares) {
		record(exchanges[p.from].Exchange, queues[p.to].Queue, p.rate, p.estimated)
	}
	for _, p := range shares {
		if !near(p.rate, paired.received[p.to]) {
			guessed[exchanges[p.from].Exchange] += p.rate
		}
	}
	return routes, guessed
}

// queuesBehind follows the bindings of an exchange, also through other exchanges.
func (v *vhost) queuesBehind(exchange string) map[string]bool {
	queues := map[string]bool{}
	visited := map[string]bool{exchange: true}
	for pending := []string{exchange}; len(pending) > 0; pending = pending[1:] {
		for _, b := range v.bindings[pending[0]] {
			if !b.ToExchange {
				queues[b.Destination] = true
			} else if !visited[b.Destination] {
				visited[b.Destination] = true
				pending = append(pending, b.Destination)
			}
		}
	}
	return queues
}

// senders are the applications that publish to an exchange or a vhost, with their rates.
type senders struct {
	rates     map[Application]float64
	estimated bool
}

func (s senders) with(application Application, rate float64, estimated bool) senders {
	if s.rates == nil {
		s.rates = map[Application]float64{}
	}
	s.rates[application] += rate
	s.estimated = s.estimated || estimated
	return s
}

// list adds an unknown application for the part of a rate that the senders do not explain, such as that of short connections.
func (s senders) list(expected float64) (applications []Application, rates []float64) {
	applications = slices.SortedFunc(maps.Keys(s.rates), compareApplications)
	for _, application := range applications {
		rates = append(rates, s.rates[application])
	}

	if missing := expected - total(rates); missing > tolerance*expected {
		return append(applications, Application{}), append(rates, missing)
	}
	return applications, rates
}

// publishers returns the senders of each exchange, as far as they can be identified.
func (v *vhost) publishers() map[string]senders {
	byExchange := map[string]senders{}
	if v.covers(broker.ChannelToExchange, broker.ChannelPublished) {
		for _, counter := range v.counters[broker.ChannelToExchange] {
			byExchange[counter.Exchange] = byExchange[counter.Exchange].with(counter.application, counter.rate, false)
		}
		return byExchange
	}

	var all senders
	for _, counter := range v.counters[broker.ChannelPublished] {
		all = all.with(counter.application, counter.rate, false)
	}

	received := v.rates(broker.ExchangeIn)
	applications, sent := all.list(total(received))
	for _, p := range pairUp(sent, received, anyPair).pairs {
		exchange := v.counters[broker.ExchangeIn][p.to].Exchange
		byExchange[exchange] = byExchange[exchange].with(applications[p.from], p.rate, p.estimated)
	}
	return byExchange
}

// attribute divides all messages of an exchange among its publishers.
func attribute(combined Flow, publishers senders) (flows []Flow) {
	applications, sent := publishers.list(combined.Messages)
	combined.Estimated = combined.Estimated || publishers.estimated
	if len(applications) == 1 && applications[0].Known() {
		combined.Publisher = applications[0]
		return []Flow{combined}
	}

	parts := byDestination(combined)
	paired := pairUp(sent, messagesOf(parts), anyPair)
	for _, p := range paired.pairs {
		if !reachesAll(sent[p.from], parts[p.to], combined) {
			paired.received[p.to] += p.rate // these messages join those of unknown publishers
			continue
		}

		f := parts[p.to].part(p.rate)
		f.Publisher = applications[p.from]
		f.Estimated = f.Estimated || p.estimated || !f.Publisher.Known()
		flows = append(flows, f)
	}

	for i, rate := range paired.received {
		if rate > 0 {
			f := parts[i].part(rate)
			f.Estimated = true
			flows = append(flows, f)
		}
	}
	return flows
}

// reachesAll reports whether a publisher with some rate is sure to reach every queue of a part of an exchange's messages.
func reachesAll(sent float64, part, combined Flow) bool {
	for _, c := range part.Copies {
		// The messages of the exchange that a queue has missed may all be those of this publisher, or most of them.
		missed := combined.Messages * (1 - c.Messages/part.Messages)
		if missed > sent/2 {
			return false
		}
	}
	return true
}

// byDestination divides the messages of an exchange into parts that each reach the same queues.
func byDestination(combined Flow) (parts []Flow) {
	// common has the queues that receive every message.
	common := Flow{Messages: combined.Messages, Estimated: combined.Estimated}
	var selective []Copy
	fansOut := sumOf(combined.Copies) > (1+tolerance)*combined.Messages
	for _, c := range combined.Copies {
		if fansOut && near(c.Messages, combined.Messages) {
			common.Copies = append(common.Copies, c)
		} else {
			selective = append(selective, c)
		}
	}

	remaining := combined.Messages - sumOf(selective)
	if remaining < -tolerance*combined.Messages { // the queues overlap, and no counter shows how
		combined.Estimated = true
		return []Flow{combined}
	}

	for _, c := range selective {
		part := common.part(c.Messages)
		part.Copies = append(part.Copies, c)
		parts = append(parts, part)
	}
	if remaining > tolerance*combined.Messages {
		parts = append(parts, common.part(remaining))
	}
	return parts
}

// unexplained returns a flow for each queue that receives more than the flows bring it.
func (v *vhost) unexplained(flows []Flow) (more []Flow) {
	explained := map[string]float64{}
	for _, f := range flows {
		for _, c := range f.Copies {
			explained[c.Queue.Name] += c.Messages
		}
	}

	// Dead letters and some protocols are not counted as publishes. A queue without publishes is judged by its deliveries.
	arrivals := map[string]float64{}
	for _, counter := range slices.Concat(v.counters[broker.QueueDelivered], v.counters[broker.QueuePublished]) {
		arrivals[counter.Queue] = counter.rate
	}

	for _, name := range slices.Sorted(maps.Keys(arrivals)) {
		if missing := arrivals[name] - explained[name]; missing > tolerance*arrivals[name] {
			more = append(more, Flow{Messages: missing, Copies: []Copy{{Queue{v.name, name}, missing}}, Estimated: true})
		}
	}
	return more
}
