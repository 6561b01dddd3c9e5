package advise_test

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/advise"
	"github.com/warren-mq/warren/internal/advise/advisetest"
	"github.com/warren-mq/warren/internal/advise/report"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// flow describes a queue during the sample. ready and held have a value for each reading.
type flow struct {
	name                                            string
	arguments                                       broker.Table
	ready, held                                     [2]float64
	published, delivered, acknowledged, redelivered float64
	// prefetch is that of its one consumer; it has none if this is 0.
	prefetch float64
}

func (f flow) add(o *advise.Observation, _ *advise.Target) {
	known := broker.Known
	for i, r := range []*advise.Reading{&o.Before, &o.After} {
		q := advise.Queue{Stamp: r.Totals.Stamp, VHost: "/", Name: "mail" + f.name, Type: broker.Classic, Durable: true,
			Arguments: f.arguments, Definition: broker.Table{}, Consumers: known(min(f.prefetch, 1)),
			Messages: known(f.ready[i] + f.held[i]), Ready: known(f.ready[i]), ReadyBytes: known(10 * f.ready[i])}
		if f.arguments["x-delivery-limit"] != nil {
			q.Type = broker.Quorum
		}
		samples := float64(i + 1) // the same happened before the sample
		q.Stats.Published, q.Stats.Delivered = known(samples*f.published), known(samples*f.delivered+f.held[0])
		q.Stats.Acknowledged, q.Stats.Redelivered = known(samples*f.acknowledged), known(samples*f.redelivered)
		r.Queues = append(r.Queues, q)
	}
	if f.prefetch > 0 {
		consumer := advise.Consumer{Prefetch: known(f.prefetch), AckRequired: new(true)}
		consumer.Queue.VHost, consumer.Queue.Name = "/", "mail"+f.name
		o.Consumers = append(o.Consumers, consumer)
	}
}

var withoutPrometheus = eachNode(func(n *advise.Node) { n.Metrics = advise.Metrics{} })

func withoutBindings(o *advise.Observation, _ *advise.Target) {
	o.Bindings, o.Inputs[advise.Bindings] = nil, advise.Coverage{}
}

func counting(change func(*broker.Losses)) edit {
	return func(o *advise.Observation, _ *advise.Target) { change(&o.After.Nodes[0].Metrics.Losses) }
}

func links(states ...string) edit {
	return func(o *advise.Observation, _ *advise.Target) {
		for i, r := range []*advise.Reading{&o.Before, &o.Middle, &o.After} {
			r.Links = []advise.Link{{Kind: "shovel", LinkStatus: broker.LinkStatus{VHost: "/", Name: "copy", State: states[i]}}}
		}
	}
}

// addedQueues gives the cluster so many more queues halfway through the sample, and at its end.
func addedQueues(middle, after int) edit {
	return func(o *advise.Observation, _ *advise.Target) {
		o.Middle.Totals.Objects.Queues.Value += float64(middle)
		o.After.Totals.Objects.Queues.Value += float64(after)
		for i := range after {
			o.After.Queues = append(o.After.Queues, advise.Queue{VHost: "/", Name: fmt.Sprint("reply.", i)})
		}
	}
}

func standingStill(o *advise.Observation, _ *advise.Target) {
	o.Middle.Nodes[0].Uptime, o.After.Nodes[0].Uptime = o.Before.Nodes[0].Uptime, o.Before.Nodes[0].Uptime
}

func balanceCases() (cases []ruleCase) {
	add := func(rule, name, want string, edits ...edit) {
		cases = append(cases, ruleCase{rule, name, v4, "healthy", func(o *advise.Observation, t *advise.Target) {
			for _, e := range edits {
				e(o, t)
			}
		}, want})
	}
	always := func(n float64) [2]float64 { return [2]float64{n, n} }
	limit := func(overflow string) broker.Table {
		return broker.Table{"x-max-length": int64(100), "x-overflow": overflow}
	}
	to := func(queue string) broker.Table {
		return broker.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": queue}
	}
	atLimit := counting(func(l *broker.Losses) { l.AtLengthLimit.Value += 359 })

	full := flow{arguments: limit("reject-publish"), ready: always(100), published: 415}
	drained := flow{arguments: limit("reject-publish"), published: 415, delivered: 100, acknowledged: 100, prefetch: 5}
	add("refused-messages", "full", "critical", full.add, withoutPrometheus)
	add("refused-messages", "filled exactly", "unchecked",
		flow{arguments: limit("reject-publish"), ready: [2]float64{0, 100}, published: 100}.add)
	add("refused-messages", "full between the readings", "critical", drained.add,
		counting(func(l *broker.Losses) { l.Unconfirmed.Value += 315 }))
	add("refused-messages", "a burst that the length does not show yet", "unchecked", drained.add, withoutPrometheus)
	add("refused-messages", "in flight", "unchecked", counting(func(l *broker.Losses) { l.Unconfirmed.Value += 20 }),
		flow{arguments: limit("reject-publish"), published: 2020, delivered: 2000, acknowledged: 2000, prefetch: 5}.add)
	add("queue-near-limit", "full", "warning", full.add)
	add("queue-near-limit", "by bytes", "warning",
		flow{arguments: broker.Table{"x-max-length-bytes": int64(1000), "x-overflow": "reject-publish"}, ready: always(80)}.add)
	add("queue-near-limit", "the newest messages", "passed", flow{arguments: limit("drop-head"), ready: always(100)}.add)
	add("no-consumers", "of a queue that refuses messages", "critical",
		flow{arguments: broker.Table{"x-max-length": int64(2000), "x-overflow": "reject-publish"}, ready: always(2000), published: 9}.add)

	byDefault := flow{arguments: broker.Table{"x-max-length": int64(100)}, ready: always(100), published: 359}
	poisoned := flow{arguments: broker.Table{"x-delivery-limit": int64(3)}, prefetch: 5,
		published: 518, delivered: 572, acknowledged: 500, redelivered: 54}
	add("dropped-messages", "the default overflow", "critical", byDefault.add, atLimit)
	add("dropped-messages", "the default overflow, without Prometheus", "critical", byDefault.add, withoutPrometheus)
	add("dropped-messages", "the newest messages", "notice",
		flow{arguments: limit("drop-head"), ready: always(100), published: 359}.add, atLimit)
	add("dropped-messages", "the newest dead letters", "notice",
		flow{arguments: broker.Table{"x-max-length": int64(100)}, ready: always(100)}.add, atLimit)
	add("dropped-messages", "in an unknown queue", "warning", atLimit)
	add("dropped-messages", "the delivery limit, among good messages", "critical", poisoned.add, withoutPrometheus)
	add("dropped-messages", "counters that lag", "passed", poisoned.add)
	add("dropped-messages", "expired", "notice", counting(func(l *broker.Losses) { l.Expired.Value += 5 }))
	add("dropped-messages", "without Prometheus", "unchecked", withoutPrometheus)
	add("dropped-messages", "without statistics", "critical", counting(func(l *broker.Losses) { l.AtDeliveryLimit.Value += 18 }),
		func(o *advise.Observation, _ *advise.Target) { delete(o.Inputs, advise.Rates) })
	rejecting := flow{arguments: to("mail.failed"), published: 100, delivered: 100, prefetch: 5}
	add("dropped-messages", "dead letters that do not arrive", "critical", rejecting.add, flow{name: ".failed"}.add)
	add("dropped-messages", "dead letters that arrive", "passed", rejecting.add, flow{name: ".failed", ready: [2]float64{100, 200}}.add)

	add("requeue-loop", "a message kills its worker", "warning", flow{ready: always(568), delivered: 12, redelivered: 12}.add)
	add("requeue-loop", "one restart", "unchecked", flow{ready: always(568), delivered: 200, redelivered: 200, prefetch: 200}.add)
	add("failing-consumers", "a retry loop", "warning", withoutPrometheus,
		flow{arguments: to("mail.retry"), delivered: 1800, prefetch: math.Inf(1)}.add,
		flow{name: ".retry", arguments: to("mail"), ready: always(150)}.add)
	add("failing-consumers", "retries that succeed", "passed", withoutPrometheus,
		flow{arguments: to("mail.retry"), published: 100, delivered: 300, acknowledged: 100, prefetch: 5}.add)
	add("failing-consumers", "a prefetch that the length does not show yet", "unchecked", withoutPrometheus,
		flow{published: 200, delivered: 200, prefetch: 200}.add)
	add("failing-consumers", "scheduled tasks, while another application rejects messages", "unchecked",
		flow{held: [2]float64{0, 250}, published: 300, delivered: 300, prefetch: math.Inf(1)}.add,
		counting(func(l *broker.Losses) { l.AllRejected.Value += 60 }))
	add("stuck-consumers", "a short queue", "notice", flow{ready: always(567), held: always(1), prefetch: 1}.add)
	add("stuck-consumers", "an old first reading", "unchecked",
		flow{ready: [2]float64{0, 950}, held: [2]float64{0, 250}, delivered: 250, prefetch: 250}.add)
	add("stuck-consumers", "an old counter of deliveries", "warning",
		flow{ready: always(950), held: always(250), delivered: 250, prefetch: 250}.add)
	add("no-consumers", "an old first reading", "unchecked", flow{ready: [2]float64{0, 1200}}.add)
	add("no-consumers", "a delay queue", "notice", flow{arguments: to("orders.new"), ready: always(1200)}.add)
	add("no-consumers", "a work queue with a dead-letter queue", "warning", flow{arguments: to("parked"), ready: always(1200)}.add)
	add("no-consumers", "a work queue with a shared dead-letter queue that is consumed", "warning",
		flow{arguments: to("orders.new"), ready: always(1200)}.add, flow{name: ".other", arguments: to("orders.new"), delivered: 1}.add)
	add("dropped-messages", "a dead-letter exchange whose bindings were not read", "unchecked", withoutPrometheus,
		flow{arguments: broker.Table{"x-max-length": int64(100), "x-dead-letter-exchange": "dlx"}, ready: always(100), published: 359}.add,
		withoutBindings)
	add("unbounded-backlog", "a delay queue whose bindings were not read", "unchecked",
		flow{arguments: broker.Table{"x-dead-letter-exchange": "due"}, ready: [2]float64{1200, 2400}}.add, withoutBindings)
	add("unbounded-backlog", "a work queue whose bindings were not read", "warning",
		flow{arguments: broker.Table{"x-dead-letter-exchange": "due"}, ready: [2]float64{1200, 2400}, delivered: 1}.add, withoutBindings)
	add("unbounded-backlog", "a delay queue", "passed", flow{arguments: to("orders.new"), ready: [2]float64{1200, 2400}}.add)
	add("uneven-consumers", "one holds all", "notice", flow{held: always(200), prefetch: 200}.add,
		flow{prefetch: 200}.consumerOn("idle", 0), flow{prefetch: 200}.consumerOn("busy", 200))

	add("object-growth", "a steady rise", "warning", addedQueues(8, 16))
	add("object-growth", "a step", "passed", addedQueues(16, 16))
	add("object-growth", "a rise and a fall", "passed", addedQueues(40, 16))
	add("link-down", "restarting", "warning", links("starting", "terminated", "starting"))
	add("link-down", "declared only", "warning", links("", "", ""))
	add("link-down", "under flow control", "passed", links("flow", "flow", "flow"))
	add("link-down", "just stopped", "unchecked", links("running", "running", "terminated"))
	add("maintenance-mode", "the only node", "critical", eachNode(func(n *advise.Node) { n.BeingDrained = new(true) }))
	add("quorum-members", "one of three", "warning", members(3))
	add("quorum-members", "unreported", "unchecked", inBoth("audit.log", func(q *advise.Queue) { q.Online = nil }))
	add("vhost-down", "stopped", "critical", stoppedVHost("shop", "shop"))
	add("vhost-down", "being created", "passed", stoppedVHost("shop", "mail"))
	add("quorum-members", "offline", "warning", inBoth("audit.log", func(q *advise.Queue) { q.Members = append(q.Members, "b", "c") }))
	add("stale-statistics", "standing still", "warning", standingStill)
	add("stale-statistics", "an old first reading", "warning",
		func(o *advise.Observation, _ *advise.Target) { o.Before.Nodes[0].Uptime.Value -= 20_000 })
	add("stale-statistics", "late, in a long sample", "passed", func(o *advise.Observation, _ *advise.Target) {
		o.After.Nodes[0].At = o.After.Nodes[0].At.Add(5 * time.Minute)
		o.After.Nodes[0].Uptime.Value += 250_000
	})
	return cases
}

// consumerOn adds a consumer whose channel holds messages, and gets none.
func (f flow) consumerOn(channel string, held float64) edit {
	return func(o *advise.Observation, _ *advise.Target) {
		ch := advise.Channel{Name: channel, Unacknowledged: broker.Known(held)}
		o.Before.Channels, o.After.Channels = append(o.Before.Channels, ch), append(o.After.Channels, ch)
		consumer := advise.Consumer{Prefetch: broker.Known(f.prefetch), AckRequired: new(true)}
		consumer.Queue.VHost, consumer.Queue.Name, consumer.Channel.Name = "/", "mail"+f.name, channel
		o.Consumers = append(o.Consumers, consumer)
	}
}

func TestNothingPassesOnStaleStatistics(t *testing.T) {
	o := advisetest.Load(t, v4, "healthy").Observe(t)
	standingStill(o, nil)
	if result := advise.Evaluate(o, external); len(result.Passed) > 0 || !result.Reaches(advise.Warning) {
		t.Errorf("got\n%s", report.Text(result))
	}
}

func TestGrowthHasItsOwnerAndItsLimit(t *testing.T) {
	o := advisetest.Load(t, v4, "healthy").Observe(t)
	addedQueues(10, 20)(o, nil)
	o.After.Totals.At = o.Before.Totals.At.Add(10 * time.Second)
	o.Limits = []broker.Limit{{Of: "/", Name: broker.MaxQueues, Value: 1223}}
	const want = `vhost /: 20 more queues, such as "reply.19"; max-queues of 1223 is reached in 10 minutes`
	if text := string(report.Text(advise.Evaluate(o, external))); !strings.Contains(text, want) {
		t.Errorf("got\n%s", text)
	}
}

func TestTheErrorOfALinkHasNoPassword(t *testing.T) {
	o := advisetest.Load(t, v4, "healthy").Observe(t)
	links("terminated", "terminated", "starting")(o, nil)
	o.Middle.Links[0].Reason = `{bad_uri,"amqp://user:secret@host"}`
	subjects := finding(advise.Evaluate(o, external), "link-down").Subjects
	if !slices.ContainsFunc(subjects, func(s advise.Subject) bool { return s.Detail == `terminated: {bad_uri,"amqp://…"}` }) {
		t.Errorf("got %+v", subjects)
	}
}

// stoppedVHost stops one vhost in each reading.
func stoppedVHost(before, after string) edit {
	return func(o *advise.Observation, _ *advise.Target) {
		node := o.After.Nodes[0].Name
		o.Inputs[advise.VHosts] = advise.Coverage{Read: true}
		o.Before.StoppedVHosts = map[string][]string{node: {before}}
		o.After.StoppedVHosts = map[string][]string{node: {after}}
	}
}
