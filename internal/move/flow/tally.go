package flow

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// MostCounters bounds the memory of a Tally, which grows with every channel that it has seen.
const MostCounters = 1_000_000

// Tally sums up how the counters of a broker grow from reading to reading.
type Tally struct {
	first, last time.Time
	unknown     string
	counters    map[broker.Counter]*growth
	// owners has the application of each connection, and uncounted the protocols in use that have no counters.
	owners        map[string]Application
	uncounted     map[string]bool
	subscriptions map[subscription]bool
	fingerprints  fingerprints
}

type subscription struct {
	connection string
	queue      Queue
}

// growth is the history of one counter.
type growth struct {
	value  float64
	readAt time.Time
	sum    broker.Number
	// lost is the length of the intervals in which the counter was reset.
	lost time.Duration
}

// measured is a counter with its rate and its last value.
type measured struct {
	broker.Counter
	application Application
	rate, value float64
	// marks are the fingerprint of its channel.
	marks []float64
}

// NewTally returns a Tally without readings.
func NewTally() *Tally {
	return &Tally{
		counters: map[broker.Counter]*growth{}, owners: map[string]Application{},
		uncounted: map[string]bool{}, subscriptions: map[subscription]bool{}, fingerprints: fingerprints{},
	}
}

// Unknown returns why more readings would give no model; "" if they would.
func (t *Tally) Unknown() string { return t.unknown }

// Add takes a reading that is later than all previous ones.
func (t *Tally) Add(reading broker.TrafficReading, at time.Time) {
	if t.first.IsZero() {
		t.first = at
	}
	t.last = at
	t.unknown = cmp.Or(t.unknown, reading.Unknown)

	for counter, value := range reading.Counters {
		t.count(counter, value, at)
	}
	if len(t.counters) > MostCounters {
		t.unknown = fmt.Sprintf("the sample has more than %d counters; take a shorter one", MostCounters)
	}

	for _, c := range reading.Connections {
		if !c.OfApplication() {
			continue
		}
		t.owners[c.Name] = Application{VHost: c.VHost, User: c.User, Address: c.Host, Name: c.Properties.Name}
		if ofOtherProtocol(c) {
			t.uncounted[c.Protocol] = true
		}
	}
	for _, s := range reading.Subscriptions {
		t.subscriptions[subscription{s.Channel.Connection, Queue{s.Queue.VHost, s.Queue.Name}}] = true
	}
}

func (t *Tally) count(counter broker.Counter, value float64, at time.Time) {
	if isFingerprint(counter) {
		t.fingerprints.add(counter.Channel, value)
		return
	}

	history := t.counters[counter]
	switch {
	case history == nil:
		// A listing can miss an old object, so a first value may be the sum of months.
		history = &growth{}
		t.counters[counter] = history
	case value < history.value:
		history.lost += at.Sub(history.readAt)
	default:
		add(&history.sum, value-history.value)
	}

	history.value = value
	history.readAt = at
}

func add(to *broker.Number, value float64) { *to = broker.Known(to.Value + value) }

// Model returns the traffic between the first and the last reading. The bindings show which queues an exchange can reach.
func (t *Tally) Model(bindings []broker.Binding) *Model {
	if t.unknown != "" || !t.last.After(t.first) {
		return &Model{Unknown: cmp.Or(t.unknown, "the sample has fewer than two readings")}
	}

	model := &Model{
		Seconds: t.last.Sub(t.first).Seconds(), Gaps: t.gaps(),
		Queues: map[Queue]QueueRates{}, Applications: t.consumers(),
	}
	model.fill(t.rates(), bindings)
	return model
}

// fill derives the queues, the applications and the flows from the rates of counters.
func (m *Model) fill(rates []measured, bindings []broker.Binding) {
	vhosts := map[string]*vhost{}
	for _, counter := range rates {
		m.addToQueue(counter)
		m.addToApplication(counter)

		if vhosts[counter.VHost] == nil {
			vhosts[counter.VHost] = newVHost(counter.VHost)
		}
		vhosts[counter.VHost].add(counter)
	}
	for _, b := range bindings {
		if v := vhosts[b.VHost]; v != nil {
			v.bindings[b.Source] = append(v.bindings[b.Source], b)
		}
	}

	for _, name := range slices.Sorted(maps.Keys(vhosts)) {
		m.Flows = append(m.Flows, vhosts[name].flows()...)
	}
	m.estimateBytes()
}

// rates returns the counters that were read twice without a reset, in a fixed order.
func (t *Tally) rates() (all []measured) {
	for counter, history := range t.counters {
		if history.sum.Known {
			seconds := (t.last.Sub(t.first) - history.lost).Seconds()
			all = append(all, measured{counter, t.owners[counter.Connection], history.sum.Value / seconds, history.value,
				t.fingerprints[counter.Channel]})
		}
	}

	slices.SortFunc(all, func(a, b measured) int {
		return cmp.Or(cmp.Compare(a.Channel, b.Channel), cmp.Compare(a.Connection, b.Connection),
			cmp.Compare(a.Exchange, b.Exchange), cmp.Compare(a.Queue, b.Queue))
	})
	return all
}

func (t *Tally) consumers() map[Application]Activity {
	queues := map[Application][]Queue{}
	for s := range t.subscriptions {
		if application := t.owners[s.connection]; application.Known() {
			queues[application] = append(queues[application], s.queue)
		}
	}

	activities := map[Application]Activity{}
	for application, consumed := range queues {
		slices.SortFunc(consumed, func(a, b Queue) int { return cmp.Compare(a.Name, b.Name) })
		activities[application] = Activity{Consumes: slices.Compact(consumed)}
	}
	return activities
}

func (t *Tally) gaps() (gaps []string) {
	for _, history := range t.counters {
		if history.lost > 0 {
			gaps = append(gaps, "Some counters were reset, so their rates are estimated from the rest of the sample.")
			break
		}
	}

	if len(t.uncounted) > 0 {
		protocols := strings.Join(slices.Sorted(maps.Keys(t.uncounted)), ", ")
		gaps = append(gaps, "The broker may not count the messages of clients that use "+protocols+", so their load can be missing.")
	}
	return gaps
}

func (m *Model) addToQueue(counter measured) {
	queue := Queue{counter.VHost, counter.Queue}
	rates := m.Queues[queue]
	switch counter.Kind {
	case broker.QueuePublished:
		add(&rates.Published, counter.rate)
	case broker.QueueDelivered:
		add(&rates.Delivered, counter.rate)
	case broker.QueueAcknowledged:
		add(&rates.Acknowledged, counter.rate)
	case broker.QueueRedelivered:
		add(&rates.Redelivered, counter.rate)
	default:
		return
	}
	m.Queues[queue] = rates
}

func (m *Model) addToApplication(counter measured) {
	if !counter.application.Known() {
		return
	}

	activity := m.Applications[counter.application]
	switch counter.Kind {
	case broker.ChannelPublished:
		add(&activity.Published, counter.rate)
	case broker.ChannelDelivered:
		add(&activity.Delivered, counter.rate)
	case broker.ChannelUnroutable:
		add(&activity.Unroutable, counter.rate)
	case broker.ConnectionBytes:
		add(&activity.Bytes, counter.rate)
	default:
		return
	}
	m.Applications[counter.application] = activity
}

func (m *Model) estimateBytes() {
	for i, f := range m.Flows {
		publisher := m.Applications[f.Publisher]
		if publisher.Bytes.Value > 0 && publisher.Published.Value > 0 {
			m.Flows[i].Bytes = broker.Known(publisher.Bytes.Value * f.Messages / publisher.Published.Value)
		}
	}
}
