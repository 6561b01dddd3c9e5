package advise

import (
	"cmp"
	"fmt"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
)

// Rates are per second.
const (
	// minPrefetchOneRate per consumer: slower consumers do not notice the round trip, and a prefetch of 1 spreads their work evenly.
	minPrefetchOneRate = 10
	// minSingleConfirmRate per channel: a slower publisher has one message in flight however it waits for confirms.
	minSingleConfirmRate = 10
	minPublishRate       = 1
	minPollRate          = 5
	minConnectionChurn   = 2
	minChannelChurn      = 5
)

// client is a subject for a connection, with the name that the application gave it.
func (c *check) client(connection, vhost, user string, weight float64, detail string) Subject {
	who := fmt.Sprintf("user %q", user)
	if known := c.connections[connection]; known != nil && known.Properties.Name != "" {
		who += fmt.Sprintf(", client %.100q", known.Properties.Name)
	}
	return Subject{Kind: "connection", VHost: vhost, Name: connection, Detail: who + ": " + detail, weight: weight}
}

// perConnection sums a value over the channels of each connection, and returns the connections whose sum reaches least.
func (c *check) perConnection(value func(channel) float64, least float64, describe func(sum float64) string) (subjects []Subject) {
	sums, example := map[string]float64{}, map[string]channel{}
	for _, ch := range c.channels {
		if ch.Confirm == nil {
			c.skip("some channels were too new to have statistics")
		} else if v := value(ch); v > 0 {
			name := cmp.Or(ch.Connection.Name, ch.Name)
			sums[name], example[name] = sums[name]+v, ch
		}
	}
	for name, sum := range sums {
		if sum >= least {
			subjects = append(subjects, c.client(name, example[name].VHost, example[name].User, sum, describe(sum)))
		}
	}
	return subjects
}

// eachConsumer visits the consumers whose queue and settings are known.
func (c *check) eachConsumer(visit func(Consumer, *queue)) {
	for _, consumer := range c.Consumers {
		q := c.queueByName[key{consumer.Queue.VHost, consumer.Queue.Name}]
		if q == nil || !consumer.Prefetch.Known || consumer.AckRequired == nil {
			c.skip("the broker did not report the queue or the settings of some consumers")
		} else {
			visit(consumer, q)
		}
	}
}

func prefetchOne(c *check) {
	var subjects []Subject
	severity := Warning
	c.eachConsumer(func(consumer Consumer, q *queue) {
		each := q.rate(q.before.Stats.Delivered, q.Stats.Delivered) / max(q.Consumers.Value, 1)
		if *consumer.AckRequired && consumer.Prefetch.Value == 1 && each >= minPrefetchOneRate && !q.loops() {
			if q.Ready.Value >= minSlowBacklog {
				severity = c.causeOf(anyAlarm)
			}
			subjects = append(subjects, c.client(consumer.Channel.Connection, q.VHost, consumer.Channel.User, each,
				fmt.Sprintf("queue %q delivers %s per consumer", q.Name, perSecond(each))))
		}
	})
	c.report(Finding{
		Severity: severity, Title: "Busy consumers have a prefetch of 1", Subjects: subjects,
		Evidence: "Each message costs a round trip to the broker for " + count(len(subjects), "consumer") + ".",
		Effect:   "A larger prefetch with batched acknowledgements gave about 7 times the throughput in a benchmark with fast handlers.",
		Remedy: Remedy{Text: "Set basic.qos prefetch_count to between 100 and 300. A consumer that handles one message at a time can " +
			"also acknowledge in batches with multiple=true. With concurrent handlers, that would acknowledge unprocessed messages."},
	})
}

func prefetchUnlimited(c *check) {
	limited := map[string]bool{}
	for _, ch := range c.channels {
		limited[ch.Name] = ch.GlobalPrefetch.Value > 0
	}
	var subjects []Subject
	severity := Warning
	c.eachConsumer(func(consumer Consumer, q *queue) {
		detail := "no prefetch limit"
		switch {
		case !q.permanent() || q.Type == broker.Stream || consumer.Channel.Name == "" || q.ofMQTTSession():
			return
		case !*consumer.AckRequired:
			detail = "automatic acknowledgement"
		case consumer.Prefetch.Value > 0 || limited[consumer.Channel.Name]:
			return
		}
		if q.Messages.Value >= minBacklog {
			severity = c.causeOf(memoryAlarm)
		}
		subjects = append(subjects, c.client(consumer.Channel.Connection, q.VHost, consumer.Channel.User, q.Messages.Value,
			fmt.Sprintf("queue %q, %s", q.Name, detail)))
	})
	c.report(Finding{
		Severity: severity, Title: "Consumers have no prefetch limit", Subjects: subjects,
		Evidence: "The broker sends messages from durable queues without a limit to " + count(len(subjects), "consumer") + ".",
		Effect: "A backlog stays in the queue instead of filling one consumer's memory. " +
			"With manual acknowledgements, a consumer that crashes loses no message.",
		Remedy: Remedy{Text: "Consume with manual acknowledgements, " +
			"and set basic.qos prefetch_count to between 100 and 300 before basic.consume."},
	})
}

func polling(c *check) {
	var subjects []Subject
	for _, q := range c.queues {
		before, after := q.before.Stats, q.Stats
		empty := q.rate(before.GotEmpty, after.GotEmpty)
		if all := empty + q.rate(before.Got, after.Got) + q.rate(before.GotAutoAck, after.GotAutoAck); all >= minPollRate && !q.ofWarren() {
			subjects = append(subjects, q.subject(all, "%s basic.get, %s of them empty", perSecond(all), perSecond(empty)))
		}
	}
	c.report(Finding{
		Severity: Warning, Title: "Clients poll with basic.get", Subjects: subjects,
		Evidence: fmt.Sprintf("Clients poll %s at least %d times a second.", count(len(subjects), "queue"), minPollRate),
		Effect:   "No round trip per message, and no broker CPU for empty replies.",
		Remedy:   Remedy{Text: "Subscribe with basic.consume and a prefetch_count between 100 and 300."},
	})
}

func (ch channel) publishRate() float64 {
	return ch.rate(ch.before.Stats.Published, ch.Stats.Published)
}

func noConfirms(c *check) {
	subjects := c.perConnection(func(ch channel) float64 {
		if *ch.Confirm || ch.Transactional {
			return 0
		}
		return ch.publishRate()
	}, minPublishRate, func(rate float64) string { return "publishes " + perSecond(rate) })
	c.report(Finding{
		Severity: Notice, Title: "Publishers do not use confirms", Subjects: subjects,
		Evidence: "Channels of " + count(len(subjects), "connection") + " publish with neither confirms nor transactions.",
		Effect:   "A publisher learns when a message is lost with a connection or a node, or rejected by a full queue, and can resend it.",
		Remedy:   Remedy{Text: "Enable confirm.select, keep a few hundred messages in flight, and resend those that are not confirmed."},
	})
}

// ofLink reports whether a channel belongs to a plugin within the broker, or to a link of a move. A shovel or a federation link never
// waits for a confirm: it has one message in flight when its messages arrive one at a time.
func (ch channel) ofLink() bool {
	return broker.Connection{User: ch.User}.Internal() || ownership.OfName(ch.User).IsMove()
}

// singleConfirms infers a client's behaviour from two readings of its unconfirmed messages, so its finding is only a notice.
func singleConfirms(c *check) {
	type tally struct{ readings, ones, most float64 }
	tallies := map[string]tally{}
	busy := func(ch channel) bool {
		reported := ch.before.Unconfirmed.Known && ch.Unconfirmed.Known
		return ch.publishRate() >= minSingleConfirmRate && reported && valueOf(ch.Confirm) && !ch.ofLink()
	}
	for _, ch := range c.channels {
		if busy(ch) {
			t, first, second := tallies[ch.Connection.Name], ch.before.Unconfirmed.Value, ch.Unconfirmed.Value
			tallies[ch.Connection.Name] = tally{t.readings + 2, t.ones + first + second, max(t.most, first, second)}
		}
	}
	subjects := c.perConnection(func(ch channel) float64 {
		if t := tallies[ch.Connection.Name]; busy(ch) && t.most == 1 && t.ones > t.readings/2 {
			return ch.publishRate()
		}
		return 0
	}, minSingleConfirmRate, func(rate float64) string { return "publishes " + perSecond(rate) })
	c.report(Finding{
		Severity: Notice, Title: "Publishers appear to wait for each confirm", Subjects: subjects,
		Evidence: "Busy channels of " + count(len(subjects), "connection") +
			" had exactly one unconfirmed message in most readings, and never more.",
		Effect: "Keeping many messages in flight gave over 20 times the throughput of single confirms in benchmarks.",
		Remedy: Remedy{Text: "Handle confirms asynchronously, with a few hundred messages in flight on each channel."},
	})
}

func globalQoS(c *check) {
	subjects := c.perConnection(func(ch channel) float64 { return min(ch.GlobalPrefetch.Value, 1) }, 1,
		func(channels float64) string { return count(int(channels), "channel") + " with global QoS" })
	c.report(Finding{
		Severity: Notice, Title: "Clients use global QoS", Subjects: subjects,
		Evidence: "Channels of " + count(len(subjects), "connection") + " set basic.qos with global=true.",
		Effect:   "These clients can consume from quorum queues, which reject global QoS. RabbitMQ 4.3 denies the feature by default.",
		Remedy:   Remedy{Text: "Call basic.qos with global=false, which limits each consumer."},
	})
}

// orCluster names the cluster when no client could be identified.
func (c *check) orCluster(subjects []Subject) []Subject {
	if len(subjects) > 0 {
		return subjects
	}
	return []Subject{{Kind: "cluster", Name: c.Cluster, Detail: "the broker's statistics do not identify the clients"}}
}

// churn is the rate at which objects are both opened and closed.
func (c *check) churn(counters func(Totals) (opened, closed Number)) float64 {
	openedBefore, closedBefore := counters(c.Before.Totals)
	opened, closed := counters(c.After.Totals)
	if !openedBefore.Known || !closedBefore.Known || !opened.Known || !closed.Known {
		c.skip("the broker did not report how many connections, channels and queues were opened and closed")
		return 0
	}
	from, to := c.Before.Totals.At, c.After.Totals.At
	return min(rate(openedBefore, opened, from, to), rate(closedBefore, closed, from, to))
}

func connectionCounters(t Totals) (opened, closed Number) {
	return t.Churn.ConnectionsOpened, t.Churn.ConnectionsClosed
}

// peer is an application, as far as the broker can tell.
type peer struct{ vhost, user, host string }

// newConnections counts by peer the connections that only the second reading has, and the growth between the readings.
func (c *check) newConnections() (opened, growth map[peer]float64) {
	opened, growth = map[peer]float64{}, map[peer]float64{}
	if c.Inputs[Connections].Gap != "" {
		return opened, growth // the two readings may hold different parts of the list
	}
	old := map[string]bool{}
	for _, connection := range c.Before.Connections {
		old[connection.Name] = true
		growth[peer{connection.VHost, connection.User, connection.Host}]--
	}
	for _, connection := range c.connections {
		who := peer{connection.VHost, connection.User, connection.Host}
		if growth[who]++; !old[connection.Name] && connection.User != "" {
			opened[who]++
		}
	}
	return opened, growth
}

func (p peer) subject(connections float64, what string) Subject {
	detail := fmt.Sprintf("user %q: %s %s", p.user, count(int(connections), "connection"), what)
	return Subject{Kind: "client", VHost: p.vhost, Name: p.host, Detail: detail, weight: connections}
}

func connectionChurn(c *check) {
	churn := c.churn(connectionCounters)
	for _, q := range c.queues {
		if q.ofWarren() { // a split polls its events through the management API, which opens a connection each time
			churn -= 1.5 * q.rate(q.before.Stats.GotEmpty, q.Stats.GotEmpty) // the two counters are collected at different times
		}
	}
	if churn < minConnectionChurn {
		return
	}
	var subjects []Subject
	opened, _ := c.newConnections()
	for who, connections := range opened {
		subjects = append(subjects, who.subject(connections, "younger than the sample"))
	}
	c.report(Finding{
		Severity: c.causeOf(outOfRoom), Title: "Clients open and close connections continuously", Subjects: c.orCluster(subjects),
		Evidence: "Connections are opened and closed at " + perSecond(churn) + ". The broker's log names the client of each.",
		Effect:   "Saves a TCP, TLS and AMQP handshake for each operation, on the client and on the broker.",
		Remedy: Remedy{Text: "Keep one connection for publishing and one for consuming per process, " +
			"and reconnect with backoff and jitter."},
	})
}

func channelChurn(c *check) {
	channels := c.churn(func(t Totals) (Number, Number) { return t.Churn.ChannelsOpened, t.Churn.ChannelsClosed })
	churn := channels - c.churn(connectionCounters) // each short connection has a channel of its own
	if churn < minChannelChurn {
		return
	}
	subjects := c.perConnection(func(ch channel) float64 {
		if ch.isNew && c.Inputs[Channels].Gap == "" {
			return 1
		}
		return 0
	}, 1, func(channels float64) string { return count(int(channels), "channel") + " younger than the sample" })
	c.report(Finding{
		Severity: Warning, Title: "Clients open and close channels continuously", Subjects: c.orCluster(subjects),
		Evidence: "Channels are opened and closed at " + perSecond(churn) + ", beyond one for each new connection.",
		Effect:   "Saves two round trips and several broker processes for each operation.",
		Remedy: Remedy{Text: "Keep one channel per thread, or use a pool. Check the broker's log for channel errors, " +
			"which close channels too."},
	})
}

// idle reports whether a channel had no consumer and no traffic.
func (ch channel) idle() bool {
	before, after := ch.before.Stats, ch.Stats
	used := ch.publishRate() + ch.rate(before.Delivered, after.Delivered) + ch.rate(before.GotEmpty, after.GotEmpty)
	return ch.Consumers == broker.Known(0) && used == 0
}
