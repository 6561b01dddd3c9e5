//go:build broker

package migration

import (
	"fmt"
	"hash/fnv"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/brokers"
)

// gateSeeds are enough for each kind of move to occur once.
const gateSeeds = 3

// differentials runs the seeds from one number up to, and without, another.
func differentials(t *testing.T, from, to uint64) {
	const atOnce = 9
	for first := from; first < to; first += atOnce {
		batch := map[string]func(*testing.T){}
		for seed := first; seed < min(first+atOnce, to); seed++ {
			way := [][2]*brokers.Broker{{old, now}, {old, old}, {now, now}}[seed%3]
			batch[fmt.Sprint("seed-", seed)] = func(t *testing.T) { differential(t, seed, way[0], way[1]) }
		}
		overlap(t, batch)
	}
}

func differential(t *testing.T, seed uint64, source, target *brokers.Broker) {
	from, to := tenants(t, source, target)
	untouched := newTenant(t, source, nameOf(t)+"-untouched")
	g := generate(seed, source == old, source != target)
	g.declare(from)
	g.declare(untouched)
	m := newMove(from, to, g.names()...)
	for i, q := range g.queues {
		if q.arguments["x-max-priority"] != nil {
			m.object.Spec.Queues[i].Type = v1alpha1.SplitToClassic
		}
	}
	if source == target {
		from.settled() // so that the messages with a TTL are still there when their queue is replaced
	}
	before, after := g.traffic("before", from.vhost), g.traffic("after", from.vhost)
	from.send(before)
	untouched.send(as(untouched.vhost, before))
	m.apply()
	m.finishes()
	after = slices.DeleteFunc(after, func(l letter) bool { return l.exchange == "delay" }) // their TTL would only make the test longer
	to.send(after)
	untouched.send(as(untouched.vhost, after))
	want, got := g.outcome(untouched), g.outcome(to)
	total := 0
	for _, name := range g.names() {
		total += len(want[name])
		if lacks, extra := without(want[name], got[name]), without(got[name], want[name]); len(lacks)+len(extra) > 0 {
			t.Errorf("queue %s lacks %d of %d messages %q, and has %d others %q",
				name, len(lacks), len(want[name]), lacks[:min(3, len(lacks))], len(extra), extra[:min(3, len(extra))])
		}
	}
	if t.Logf("%d messages in %d queues", total, len(g.queues)); total < len(before)/2 {
		t.Error("the topology keeps too few messages to prove anything")
	}
}

// as returns the messages with another user_id, where they have one.
func as(user string, all []letter) []letter {
	out := slices.Clone(all)
	for i := range out {
		if out[i].UserId != "" {
			out[i].UserId = user
		}
	}
	return out
}

func without(all, others map[string]bool) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(all)), func(message string) bool { return others[message] })
}

// topology is generated. Applications publish to "in", "capped" and "delay", and reject some messages of the work queues.
type topology struct {
	chance   *rand.Rand
	kinds    map[string]string
	queues   []generated
	mirrored bool
}

type generated struct {
	name              string
	arguments, policy table
	exchange          string
	keys              []string
}

// delay is the TTL, in milliseconds, of messages that are to be in their queue while it moves.
const delay = 22_000

var routingKeys = []string{"order.created", "order.paid", "mail.send", "mail.bounce", "audit.login"}

func pick[T any](chance *rand.Rand, among ...T) T { return among[chance.IntN(len(among))] }

func generate(seed uint64, mirrored, priorities bool) *topology {
	chance := rand.New(rand.NewPCG(seed, 19))
	g := &topology{chance: chance, mirrored: mirrored, kinds: map[string]string{
		"in": pick(chance, "topic", "direct", "fanout", "headers"), "dlx": pick(chance, "topic", "direct"),
		"retry": "fanout", "delay": "topic", "capped": "fanout", "rest": "fanout",
	}}
	for i := range 2 + chance.IntN(2) {
		settings := table{"dead-letter-exchange": pick(chance, "dlx", "dlx", "retry")}
		if chance.IntN(4) == 0 {
			settings["dead-letter-routing-key"] = pick(chance, routingKeys...)
		}
		if q := g.add(fmt.Sprint("work.", i), "in", settings); priorities && chance.IntN(3) == 0 {
			q.arguments["x-max-priority"] = 5
		}
	}
	g.add("dead.0", "dlx", nil)
	g.add("dead.1", "dlx", nil)
	g.add("unrouted", "rest", nil)
	g.add("retry", "retry", table{"dead-letter-exchange": "in", "message-ttl": 500})
	g.add("later", "delay", table{"dead-letter-exchange": "in", "message-ttl": delay}).keys = []string{"order.*", "audit.*"}
	g.add("expiring", "delay", table{"dead-letter-exchange": "dlx"}).keys = []string{"mail.*"}
	g.add("capped", "capped", table{"dead-letter-exchange": "dlx", "max-length": 5 + chance.IntN(30)})
	return g
}

// add a queue, with each setting as an argument or in a policy. Some policies have a key that only classic queues support.
func (g *topology) add(name, exchange string, settings table) *generated {
	q := generated{name: name, exchange: exchange, arguments: table{}, policy: table{}}
	byPolicy := g.chance.IntN(2) == 0
	for key, value := range settings {
		if byPolicy {
			q.policy[key] = value
		} else {
			q.arguments["x-"+key] = value
		}
	}
	switch g.chance.IntN(3) {
	case 0:
		q.policy["queue-mode"] = "lazy"
	case 1:
		if g.mirrored {
			q.policy["ha-mode"] = "all"
		}
	}
	for range 2 {
		key := pick(g.chance, routingKeys...)
		if first, _, _ := strings.Cut(key, "."); g.kinds[exchange] == "topic" {
			key = pick(g.chance, key, first+".*", first+".#")
		}
		q.keys = append(q.keys, key)
	}
	g.queues = append(g.queues, q)
	return &g.queues[len(g.queues)-1]
}

func (g *topology) names() (out []string) {
	for _, q := range g.queues {
		out = append(out, q.name)
	}
	return out
}

func (g *topology) declare(v *tenant) {
	for name, kind := range g.kinds {
		var arguments table
		if name == "in" || name == "dlx" {
			arguments = table{"alternate-exchange": "rest"}
		}
		v.exchange(name, kind, arguments)
	}
	channel, done := v.channel()
	defer done()
	for _, q := range g.queues {
		if len(q.policy) > 0 {
			v.policy(q.name, q.name, q.policy)
		}
		v.queue(q.name, q.arguments)
		for _, key := range q.keys {
			var match amqp.Table
			if g.kinds[q.exchange] == "headers" {
				match = amqp.Table{"kind": key}
			}
			must(v.t, channel.QueueBind(q.name, key, q.exchange, false, match))
		}
	}
}

func (g *topology) traffic(phase, user string) (out []letter) {
	for i := range 200 {
		l := letter{exchange: pick(g.chance, "in", "in", "in", "delay", "capped", ""), key: pick(g.chance, routingKeys...)}
		l.MessageId, l.Priority, l.UserId = fmt.Sprint(phase, "-", i), uint8(g.chance.IntN(4)), pick(g.chance, "", user)
		l.Body, l.Headers = fmt.Append(nil, g.chance.Uint64()), amqp.Table{"kind": l.key}
		switch {
		case l.exchange == "":
			l.key = "work.0"
		case l.exchange == "delay" && strings.HasPrefix(l.key, "mail."):
			l.Expiration = fmt.Sprint(delay)
		case l.exchange == "capped":
			l.Priority = 0 // quorum queues of RabbitMQ 4 order by priority, and so drop other messages at their limit
		}
		out = append(out, l)
	}
	return out
}

// outcome lets the TTLs run out, rejects a third of the work once, and returns where every message has ended.
func (g *topology) outcome(v *tenant) map[string]map[string]bool {
	out := map[string]map[string]bool{}
	collect := func(name string, rejects func(amqp.Delivery) bool) {
		if out[name] == nil {
			out[name] = map[string]bool{}
		}
		for _, d := range v.take(name, rejects) {
			out[name][fmt.Sprintln(d.MessageId, d.RoutingKey, string(d.Body), d.Headers["kind"], d.Priority, d.UserId != "")] = true
		}
	}
	rejects := func(d amqp.Delivery) bool {
		sum := fnv.New32a()
		_, _ = sum.Write([]byte(d.MessageId))
		return sum.Sum32()%3 == 0 && !wasRejected(d)
	}
	for range 2 { // what the retry loop returns is acknowledged the second time
		g.rest(v)
		for _, name := range g.names() {
			if strings.HasPrefix(name, "work.") {
				collect(name, rejects)
			}
		}
	}
	g.rest(v)
	for _, name := range g.names() {
		collect(name, nil)
	}
	return out
}

func wasRejected(d amqp.Delivery) bool {
	deaths, _ := d.Headers["x-death"].([]any)
	return slices.ContainsFunc(deaths, func(death any) bool { return death.(amqp.Table)["reason"] == "rejected" })
}

// rest waits until no message has a TTL left, and no count has changed for a second.
func (g *topology) rest(v *tenant) {
	channel, done := v.channel()
	defer done()
	var last map[string]int
	until(v.t, "all messages are at rest", func() bool {
		counts := map[string]int{}
		for _, name := range g.names() {
			n, err := brokers.Ready(channel, name)
			must(v.t, err)
			counts[name] = n
		}
		same := maps.Equal(counts, last)
		last = counts
		return (same && counts["retry"]+counts["later"]+counts["expiring"] == 0) || !sleep(v.t.Context(), time.Second)
	})
}
