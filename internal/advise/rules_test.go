package advise_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/advise"
	"github.com/warren-mq/warren/internal/advise/advisetest"
	"github.com/warren-mq/warren/internal/advise/report"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/golden"
)

const (
	v3 = "3.10.8"
	v4 = "4.3.6"
)

var external = advise.Target{Secret: "rabbitmq"}

func finding(r advise.Report, rule string) *advise.Finding {
	if i := slices.IndexFunc(r.Findings, func(f advise.Finding) bool { return f.Rule == rule }); i >= 0 {
		return &r.Findings[i]
	}
	return nil
}

// outcome is a finding's severity, "unchecked" or "passed".
func outcome(r advise.Report, rule string) string {
	switch {
	case finding(r, rule) != nil:
		return string(finding(r, rule).Severity)
	case slices.Contains(r.Passed, rule):
		return "passed"
	case slices.ContainsFunc(r.NotChecked, func(g advise.Gap) bool { return slices.Contains(g.Rules, rule) }):
		return "unchecked"
	}
	return "absent from the report"
}

func TestRecordedScenes(t *testing.T) {
	found := map[string]bool{}
	for _, version := range advisetest.Versions {
		for _, scene := range advisetest.Scenes {
			result := advise.Evaluate(advisetest.Load(t, version, scene).Observe(t), external)
			golden.Equal(t, fmt.Sprintf("testdata/%s-%s.txt", version, scene), report.Text(result))
			if scene == "healthy" && len(result.Findings) > 0 {
				t.Errorf("%s: a healthy broker has the findings %v", version, advisetest.Rules(result))
			}
			for _, f := range result.Findings {
				found[f.Rule] = true
				if f.Title == "" || f.Evidence == "" || f.Effect == "" || f.Remedy.Text == "" || len(f.Subjects) > advise.MaxSubjects {
					t.Errorf("%s %s: incomplete or unbounded finding: %+v", version, scene, f)
				}
			}
		}
	}
	for _, c := range ruleCases(t) {
		found[c.rule] = found[c.rule] || slices.Contains(advise.Severities, advise.Severity(c.want))
	}
	for _, rule := range advise.RuleNames() {
		if !found[rule] {
			t.Errorf("no recording and no case provokes %s", rule)
		}
	}
}

type edit func(*advise.Observation, *advise.Target)

func eachNode(change func(*advise.Node)) edit {
	return func(o *advise.Observation, _ *advise.Target) {
		for _, nodes := range [][]advise.Node{o.Before.Nodes, o.After.Nodes} {
			for i := range nodes {
				change(&nodes[i])
			}
		}
	}
}

func eachQueue(prefix string, change func(*advise.Queue)) edit {
	return func(o *advise.Observation, _ *advise.Target) {
		for i := range o.After.Queues {
			if strings.HasPrefix(o.After.Queues[i].Name, prefix) {
				change(&o.After.Queues[i])
			}
		}
	}
}

func eachChannel(change func(*advise.Channel)) edit {
	return func(o *advise.Observation, _ *advise.Target) {
		for i := range o.After.Channels {
			change(&o.After.Channels[i])
		}
	}
}

func given(target advise.Target) edit {
	return func(_ *advise.Observation, t *advise.Target) { *t = target }
}

func members(n int) edit {
	return func(o *advise.Observation, _ *advise.Target) {
		for i := len(o.After.Nodes); i < n; i++ {
			added := broker.NodeStatistics{Name: fmt.Sprint("added-", i), Running: true}
			o.After.Nodes = append(o.After.Nodes, advise.Node{NodeStatistics: added})
		}
	}
}

func runs(t *testing.T, version string, deprecated ...string) edit {
	parsed, _ := broker.ParseVersion(version)
	capabilities, err := broker.CapabilitiesOf(parsed)
	if err != nil {
		t.Fatal(err)
	}
	return func(o *advise.Observation, _ *advise.Target) { o.Capabilities, o.Deprecated = capabilities, deprecated }
}

// inBoth applies a change to a queue in both readings.
func inBoth(name string, change func(*advise.Queue)) edit {
	return func(o *advise.Observation, _ *advise.Target) {
		for _, queues := range [][]advise.Queue{o.Before.Queues, o.After.Queues} {
			change(&queues[slices.IndexFunc(queues, func(q advise.Queue) bool { return q.Name == name })])
		}
	}
}

func both(first, second edit) edit {
	return func(o *advise.Observation, t *advise.Target) { first(o, t); second(o, t) }
}

func stopped(before, after bool) edit {
	return func(o *advise.Observation, _ *advise.Target) {
		o.Before.Nodes = append(o.Before.Nodes, advise.Node{NodeStatistics: broker.NodeStatistics{Name: "other", Running: !before}})
		o.After.Nodes = append(o.After.Nodes, advise.Node{NodeStatistics: broker.NodeStatistics{Name: "other", Running: !after}})
	}
}

// drops adds an exchange that had received 10,000 messages and routed routedBefore, and during the sample receives 100 and drops 20.
func drops(name, kind string, routedBefore, routed float64) edit {
	return func(o *advise.Observation, _ *advise.Target) {
		e := advise.Exchange{Stamp: o.Before.Totals.Stamp, VHost: "other", Name: name, Type: kind}
		e.Stats.In, e.Stats.Out = broker.Known(10000), broker.Known(routedBefore)
		o.Before.Exchanges = append(o.Before.Exchanges, e)
		e.Stamp, e.Stats.In, e.Stats.Out = o.After.Totals.Stamp, broker.Known(10100), broker.Known(routedBefore+routed)
		o.After.Exchanges, o.After.Totals.Stats.Dropped = append(o.After.Exchanges, e), broker.Known(20)
	}
}

func unreadQueues(prefix string, n int) edit {
	return func(o *advise.Observation, _ *advise.Target) {
		for i := range n {
			q := advise.Queue{VHost: "/", Name: fmt.Sprint(prefix, i), Definition: broker.Table{}, Consumers: broker.Known(0)}
			o.Before.Queues, o.After.Queues = append(o.Before.Queues, q), append(o.After.Queues, q)
		}
	}
}

func delayed(messages float64) edit {
	return func(o *advise.Observation, _ *advise.Target) { o.After.Exchanges[0].Delayed = broker.Known(messages) }
}

func bound(cpus float64, nodes ...string) edit {
	return func(o *advise.Observation, t *advise.Target) {
		o.After.Nodes[0].Metrics.ProcessorsAvailable = broker.Known(4)
		t.CPUs, t.Bound = cpus, map[string]bool{o.After.Nodes[0].Name: true}
		for _, node := range nodes {
			t.Bound[node] = true
		}
	}
}

// ruleCase changes one fact of a recording.
type ruleCase struct {
	rule, name, version, scene string
	edit                       edit
	want                       string
}

func ruleCases(t *testing.T) []ruleCase {
	known := broker.Known
	alarm := eachNode(func(n *advise.Node) { n.DiskFree = known(0) })
	waiting := func(n float64) func(*advise.Queue) {
		return func(q *advise.Queue) { q.Messages, q.Ready = known(n), known(n) }
	}
	large := func(q *advise.Queue) { q.Messages, q.Bytes = known(500), known(7e9) }
	delays := drops("later", "x-delayed-message", 8000, 0)
	stream := func(argument string) func(*advise.Queue) {
		return func(q *advise.Queue) {
			q.Type, q.Messages, q.Arguments = broker.Stream, known(5000), broker.Table{argument: "7D"}
		}
	}
	return append(balanceCases(), []ruleCase{
		{"partition", "reported", v3, "healthy", eachNode(func(n *advise.Node) { n.Partitions = []string{"other"} }), "critical"},
		{"node-down", "in both readings", v4, "healthy", stopped(true, true), "warning"},
		{"node-down", "in one reading", v4, "healthy", stopped(false, true), "passed"},
		{"node-down", "with a majority of a queue", v3, "healthy",
			both(stopped(true, true), inBoth("audit.log", func(q *advise.Queue) { q.Members = append(q.Members, "other") })), "critical"},
		{"queue-down", "in both readings", v4, "healthy", inBoth("parked", func(q *advise.Queue) { q.State = "crashed" }), "critical"},
		{"queue-down", "in one reading", v4, "healthy", eachQueue("parked", func(q *advise.Queue) { q.State = "down" }), "passed"},
		{"unsynchronised-mirrors", "none", v3, "healthy", inBoth("parked", func(q *advise.Queue) { q.Mirrors = []string{"a"} }), "warning"},
		{"unsynchronised-mirrors", "one of two", v3, "healthy",
			inBoth("parked", func(q *advise.Queue) { q.Mirrors, q.SynchronisedMirrors = []string{"a", "b"}, []string{"a"} }), "passed"},
		{"many-nodes", "nine", v4, "healthy", members(9), "passed"},
		{"many-nodes", "32", v4, "healthy", members(32), "notice"},
		{"even-nodes", "32", v4, "healthy", members(32), "passed"},
		{"bound-schedulers", "unknown", v4, "healthy", nil, "unchecked"},
		{"bound-schedulers", "a quota", v4, "healthy", bound(1), "warning"},
		{"bound-schedulers", "all CPUs", v4, "healthy", bound(4), "passed"},
		{"bound-schedulers", "two nodes on a machine", v4, "healthy", bound(4, "other"), "warning"},
		{"abandoned-queues", "results", v4, "healthy", unreadQueues("result.", 1000), "warning"},
		{"abandoned-queues", "offline sessions", v4, "healthy", unreadQueues("mqtt-subscription-", 1000), "passed"},
		{"untruncated-log", "long", v3, "healthy", eachNode(func(n *advise.Node) { n.Metrics.RaftWritten = known(2e6) }), "warning"},
		{"untruncated-log", "a backlog", v3, "healthy",
			both(inBoth("audit.log", waiting(1e6)), eachNode(func(n *advise.Node) { n.Metrics.RaftWritten = known(2e6) })), "passed"},
		{"untruncated-log", "not reported", v4, "healthy", nil, "unchecked"},
		{"slow-consumers", "a standing backlog", v4, "healthy", inBoth("orders.new", waiting(50000)), "warning"},
		{"slow-consumers", "a backlog that drains", v4, "healthy",
			both(inBoth("orders.new", waiting(50000)), eachQueue("orders.new", waiting(45000))), "passed"},
		{"stalled-consumer", "others work", v4, "healthy", func(o *advise.Observation, _ *advise.Target) {
			for _, channels := range [][]advise.Channel{o.Before.Channels, o.After.Channels} {
				for i := range channels {
					channels[i].Unacknowledged, channels[i].Stats.Delivered = known(200), known(200)
				}
			}
		}, "notice"},
		{"no-consumers", "a small dead-letter queue during an alarm", v4, "healthy",
			both(alarm, inBoth("parked", waiting(5000))), "passed"},
		{"no-consumers", "a large dead-letter queue during an alarm", v4, "healthy", both(alarm,
			inBoth("parked", func(q *advise.Queue) { q.Messages, q.Bytes = known(5000), known(1<<30) })), "critical"},
		{"no-consumers", "few large messages during an alarm", v4, "healthy", both(alarm, inBoth("parked", large)), "critical"},
		{"no-consumers", "a small backlog during an alarm", v4, "applications", alarm, "critical"},
		{"stuck-consumers", "a small backlog beside a large one during an alarm", v4, "applications",
			both(alarm, inBoth("orders.polled", large)), "warning"},
		{"stream-retention", "none", v4, "healthy", inBoth("parked", stream("x-other")), "notice"},
		{"stream-retention", "none during an alarm", v4, "healthy", both(alarm, inBoth("parked", stream("x-other"))), "critical"},
		{"stream-retention", "none, beside a large backlog during an alarm", v4, "applications",
			both(both(alarm, inBoth("orders.polled", large)), inBoth("parked", stream("x-other"))), "critical"},
		{"delayed-messages", "a few", v3, "healthy", delayed(500), "passed"},
		{"delayed-messages", "many", v3, "healthy", delayed(50_000), "notice"},
		{"delayed-messages", "many during a memory alarm", v3, "healthy",
			both(delayed(50_000), eachNode(func(n *advise.Node) { n.MemoryUsed = n.MemoryLimit })), "critical"},
		{"unroutable", "an exchange that delays", v3, "healthy", both(delays, func(o *advise.Observation, _ *advise.Target) {
			o.Bindings = append(o.Bindings, broker.Binding{VHost: "other", Source: "later", Destination: "jobs"})
		}), "notice"},
		{"unroutable", "an exchange that delays, without a binding", v3, "healthy", delays, "critical"},
		{"unroutable", "an exchange that delays mandatory messages, without a binding", v3, "healthy",
			both(delays, func(o *advise.Observation, _ *advise.Target) { o.After.Totals.Stats.Returned = known(8000) }), "critical"},
		{"unroutable", "an exchange that delays, with unknown bindings", v3, "healthy",
			both(delays, func(o *advise.Observation, _ *advise.Target) { delete(o.Inputs, advise.Bindings) }), "notice"},
		{"stream-retention", "by age", v4, "healthy", inBoth("parked", stream("x-max-age")), "passed"},
		{"deprecated-features", "Celery's transient queues", v4, "healthy", runs(t, "4.2.5", "transient_nonexcl_queues"), "notice"},
		{"queue-churn", "a queue for each call", v4, "healthy", func(o *advise.Observation, _ *advise.Target) {
			o.After.Totals.Churn.QueuesCreated.Value += 5000
			o.After.Totals.Churn.QueuesDeleted.Value += 5000
		}, "warning"},
		{"unroutable", "a direct exchange", v4, "healthy", drops("orders", "direct", 8000, 80), "critical"},
		{"unroutable", "a topic exchange", v4, "healthy", drops("orders", "topic", 8000, 80), "warning"},
		{"unroutable", "Celery's events", v4, "healthy", drops("celeryev", "topic", 8000, 80), "notice"},
		{"unroutable", "Celery's events, with several workers", v4, "healthy", drops("celeryev", "topic", 30000, 300), "notice"},
		{"unroutable", "Celery's events, and counters that lag", v4, "healthy",
			both(drops("celeryev", "topic", 8000, 80), drops("orders", "direct", 10000, 90)), "notice"},
		{"unroutable", "Celery's events, and lost orders", v4, "healthy",
			both(drops("celeryev", "topic", 8000, 80), drops("orders", "direct", 9000, 90)), "critical"},
		{"unroutable", "Celery's events, and returned orders", v4, "healthy",
			both(drops("celeryev", "topic", 8000, 80), both(drops("orders", "direct", 9000, 90),
				func(o *advise.Observation, _ *advise.Target) { o.After.Totals.Stats.Returned = known(10) })), "notice"},
		{"unroutable", "exchanges read in part", v4, "healthy", func(o *advise.Observation, _ *advise.Target) {
			o.After.Totals.Stats.Dropped, o.Inputs[advise.Exchanges] = known(20), advise.Coverage{Read: true, Gap: "too many"}
		}, "notice"},
		{"stuck-consumers", "scheduled tasks", v4, "applications", inBoth("orders.stuck", func(q *advise.Queue) {
			q.Ready, q.Stats.Delivered = known(0), q.Messages
		}), "notice"},
		{"stuck-consumers", "a restart", v4, "applications", func(o *advise.Observation, _ *advise.Target) {
			for i := range o.Before.Queues {
				o.Before.Queues[i].Stats.Delivered = known(1e9)
			}
		}, "unchecked"},
		{"slow-consumers", "a short wait", v4, "healthy", both(inBoth("orders.new", waiting(10000)),
			eachQueue("orders.new", func(q *advise.Queue) { q.Stats.Acknowledged.Value += 50000 })), "passed"},
		{"connection-churn", "a split polls its events", v4, "applications",
			inBoth("orders.polled", func(q *advise.Queue) { q.Name = "warren-0123456789ab-0123456789abcdef-relay-events" }), "passed"},
		{"connection-leak", "shovels", v4, "applications", func(o *advise.Observation, _ *advise.Target) {
			for i := range o.After.Connections {
				o.After.Connections[i].Protocol = "Direct 0-9-1"
			}
		}, "passed"},
		{"unroutable", "hidden by a fan-out", v4, "healthy", drops("orders", "topic", 30000, 300), "critical"},
		{"unroutable", "the default exchange, without a server", v3, "healthy", drops("", "direct", 8000, 80), "critical"},

		{"schedulers", "as many as CPUs", v4, "healthy", given(advise.Target{CPUs: 2}), "passed"},
		{"schedulers", "twice the CPUs", v4, "healthy", given(advise.Target{CPUs: 1}), "passed"},
		{"schedulers", "CPU limit unknown", v4, "healthy", nil, "unchecked"},
		{"schedulers", "more than the machine can run", v3, "healthy",
			eachNode(func(n *advise.Node) { n.Metrics.Schedulers = known(1024) }), "warning"},
		{"run-queue", "one spike", v4, "healthy", func(o *advise.Observation, _ *advise.Target) {
			o.Before.Nodes[0].RunQueue, o.After.Nodes[0].RunQueue = known(0), known(9000)
		}, "passed"},
		{"run-queue", "schedulers unknown", v4, "nodes", eachNode(func(n *advise.Node) { n.Metrics = advise.Metrics{} }), "unchecked"},
		{"cpu-throttling", "no cgroup", v4, "healthy", nil, "unchecked"},
		{"cpu-throttling", "never throttled", v4, "nodes", eachNode(func(n *advise.Node) { n.Kernel.ThrottledPeriods = known(7) }),
			"passed"},
		{"cpu-headroom", "plenty of CPUs", v4, "nodes", given(advise.Target{CPUs: 8}), "passed"},
		{"cpu-headroom", "by Prometheus", v3, "healthy", given(advise.Target{CPUs: 0.001}), "warning"},
		{"memory-headroom", "at 70 %", v4, "healthy",
			eachNode(func(n *advise.Node) { n.MemoryUsed, n.MemoryLimit = known(700), known(1000) }), "passed"},
		{"memory-headroom", "alarm", v4, "healthy", eachNode(func(n *advise.Node) { n.MemoryUsed = n.MemoryLimit }), "critical"},
		{"disk-headroom", "full", v4, "healthy", eachNode(func(n *advise.Node) { n.DiskFree = known(0) }), "critical"},
		{"disk-headroom", "monitoring disabled", v4, "healthy", eachNode(func(n *advise.Node) { n.DiskFree = advise.Number{} }),
			"unchecked"},
		{"open-files", "limit unknown", v4, "nodes", eachNode(func(n *advise.Node) { n.FilesLimit = advise.Number{} }), "unchecked"},
		{"connection-limit", "of the node", v4, "healthy", given(advise.Target{MaxConnections: 6}), "warning"},
		{"connection-limit", "far away", v4, "healthy", given(advise.Target{MaxConnections: 1000}), "passed"},
		{"connection-limit", "sockets", v3, "healthy", eachNode(func(n *advise.Node) { n.SocketsUsed = n.SocketsLimit }), "warning"},
		{"wal-size", "default assumed", v4, "nodes", nil, "notice"},
		{"wal-size", "given", v4, "nodes", given(advise.Target{WALBytes: 512 << 20}), "warning"},
		{"wal-size", "small", v4, "nodes", given(advise.Target{WALBytes: 16 << 20}), "passed"},
		{"wal-size", "no quorum queue", v4, "nodes", eachQueue("", func(q *advise.Queue) { q.Type = broker.Classic }), "passed"},
		{"even-nodes", "three", v3, "nodes", members(3), "passed"},
		{"leader-imbalance", "few queues", v4, "healthy", members(3), "passed"},
		{"leader-imbalance", "exclusive queues", v3, "nodes", eachQueue("", func(q *advise.Queue) { q.Exclusive = true }), "passed"},

		{"mirror-all", "one node", v3, "applications", nil, "notice"},
		{"mirror-all", "five nodes", v3, "applications", members(5), "warning"},
		{"mirror-all", "policy unknown", v3, "applications", eachQueue("mirrored", func(q *advise.Queue) { q.Definition = nil }),
			"unchecked"},
		{"mirror-all", "left over on 4", v3, "applications", runs(t, v4), "passed"},
		{"mirrored-queues", "left over on 4", v3, "applications", runs(t, v4), "warning"},
		{"mirrored-queues", "blocks the next upgrade", v3, "applications", runs(t, "3.13.7"), "warning"},
		{"deprecated-features", "blocks the next upgrade", v4, "healthy", runs(t, "4.2.5", "queue_master_locator"), "warning"},
		{"deprecated-features", "blocks a later one", v4, "healthy", runs(t, "4.0.5", "queue_master_locator"), "notice"},
		{"upgrade-changes", "an old amqplib", v3, "applications", smallFrames, "notice"},
		{"upgrade-changes", "no later version", v4, "applications", smallFrames, "passed"},
		{"upgrade-changes", "no delivery limit", v3, "healthy", both(runs(t, "3.13.7"), unlimitedQuorum), "notice"},
		{"upgrade-changes", "no delivery limit, which Warren keeps", v3, "healthy",
			both(both(runs(t, "3.13.7"), unlimitedQuorum), runByWarren), "passed"},
		{"deprecated-features", "not reported", v3, "healthy", nil, "unchecked"},
		{"skipped-policy", "the arguments have the keys", v4, "applications",
			eachQueue("lazy", func(q *advise.Queue) { q.Arguments["x-dead-letter-exchange"] = "dlx" }), "passed"},
		{"dead-letters-unroutable", "default exchange, queue exists", v4, "healthy", eachQueue("orders", func(q *advise.Queue) {
			q.Arguments = broker.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "parked"}
		}), "passed"},
		{"dead-letters-unroutable", "default exchange, no such queue", v4, "healthy", eachQueue("orders", func(q *advise.Queue) {
			q.Arguments = broker.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "gone"}
		}), "critical"},
		{"dead-letters-unroutable", "nothing bound", v3, "healthy", func(o *advise.Observation, _ *advise.Target) { o.Bindings = nil },
			"critical"},
		{"dead-letters-unroutable", "exchanges read in part", v4, "applications", func(o *advise.Observation, _ *advise.Target) {
			o.Inputs[advise.Exchanges] = advise.Coverage{Read: true, Gap: "too many"}
		}, "unchecked"},
		{"ttl-drops", "on a dead-letter queue", v4, "healthy",
			eachQueue("parked", func(q *advise.Queue) { q.Arguments["x-message-ttl"] = int64(1000) }), "passed"},
		{"no-dead-letters", "the unused default dead-letter queue", v4, "healthy", func(o *advise.Observation, _ *advise.Target) {
			o.After.Queues = []advise.Queue{{VHost: "/", Name: "runtime.dead-letters", Type: broker.Quorum, Durable: true,
				Definition: broker.Table{}}}
		}, "passed"},
		{"ttl-drops", "on a queue that keeps its newest messages", v4, "applications",
			eachQueue("expiring", func(q *advise.Queue) { q.Arguments["x-max-length"] = int64(10) }), "passed"},
		{"no-dead-letters", "relays", v4, "applications",
			eachQueue("", func(q *advise.Queue) { q.Policy = "warren-0123456789ab-0123456789abcdef-relay" }), "passed"},
		{"no-dead-letters", "streams", v4, "applications", eachQueue("", func(q *advise.Queue) { q.Type = broker.Stream }), "passed"},
		{"unbounded-backlog", "limited", v4, "applications",
			eachQueue("backlog", func(q *advise.Queue) { q.Arguments["x-max-length-bytes"] = int64(1 << 30) }), "passed"},
		{"unbounded-backlog", "length unknown", v4, "applications",
			eachQueue("backlog", func(q *advise.Queue) { q.Ready = advise.Number{} }), "unchecked"},
		{"large-messages", "by Prometheus", v4, "healthy", eachNode(func(n *advise.Node) { n.Metrics.SmallMessages = known(0) }), "notice"},
		{"large-messages", "no backlog to measure", v3, "healthy", eachQueue("", func(q *advise.Queue) { q.Messages = known(0) }),
			"unchecked"},
		{"wide-fanout", "idle", v4, "applications",
			func(o *advise.Observation, _ *advise.Target) { o.Before.Exchanges = o.After.Exchanges }, "passed"},

		{"requeue-loop", "the redeliveries are acknowledged", v4, "applications",
			eachQueue("orders.looping", func(q *advise.Queue) { q.Stats.Acknowledged = q.Stats.Delivered }), "passed"},
		{"requeue-loop", "a consumer has restarted", v4, "applications",
			eachQueue("orders.looping", func(q *advise.Queue) { q.Messages.Value = q.Stats.Redelivered.Value }), "unchecked"},
		{"stuck-consumers", "a slow consumer", v4, "applications",
			eachQueue("orders.stuck", func(q *advise.Queue) { q.Stats.Acknowledged = known(1) }), "passed"},
		{"stuck-consumers", "another protocol", v4, "applications",
			eachQueue("orders.stuck", func(q *advise.Queue) { q.Stats.Delivered = advise.Number{} }), "unchecked"},
		{"no-consumers", "delay queues", v4, "applications",
			eachQueue("", func(q *advise.Queue) { q.Arguments = broker.Table{"x-message-ttl": int64(9)} }), "passed"},
		{"no-consumers", "during an alarm", v4, "applications", alarm, "critical"},
		{"prefetch-one", "slow consumers", v4, "applications",
			eachQueue("orders.one", func(q *advise.Queue) { q.Consumers = known(50) }), "passed"},
		{"prefetch-unlimited", "automatic acknowledgement", v4, "healthy",
			func(o *advise.Observation, _ *advise.Target) { o.Consumers[0].AckRequired = new(false) }, "warning"},
		{"prefetch-unlimited", "not reported", v4, "healthy",
			func(o *advise.Observation, _ *advise.Target) { o.Consumers[0].Prefetch = advise.Number{} }, "unchecked"},
		{"no-confirms", "transactions", v4, "healthy",
			eachChannel(func(c *advise.Channel) { c.Confirm, c.Transactional = new(false), true }), "passed"},
		{"no-confirms", "not reported", v4, "healthy", eachChannel(func(c *advise.Channel) { c.Confirm = nil }), "unchecked"},
		{"single-confirms", "many in flight", v4, "confirms", eachChannel(func(c *advise.Channel) { c.Unconfirmed = known(50) }), "passed"},
		{"single-confirms", "a shovel within the broker", v4, "confirms", eachChannel(func(c *advise.Channel) { c.User = "none" }), "passed"},
		{"single-confirms", "a link of a move", v4, "confirms",
			eachChannel(func(c *advise.Channel) { c.User = "warren-0123456789ab-0123456789abcdef" }), "passed"},
		{"unroutable", "returned only", v4, "healthy",
			func(o *advise.Observation, _ *advise.Target) { o.After.Totals.Stats.Returned = known(5) }, "notice"},
		{"connection-churn", "opened but not closed", v4, "healthy",
			func(o *advise.Observation, _ *advise.Target) { o.After.Totals.Churn.ConnectionsOpened.Value += 5000 }, "passed"},
		{"connection-leak", "connections read in part", v4, "applications", func(o *advise.Observation, _ *advise.Target) {
			o.Inputs[advise.Connections] = advise.Coverage{Read: true, Gap: "too many"}
		}, "unchecked"},
		{"mixed-classes", "no steady class", v4, "applications", func(o *advise.Observation, _ *advise.Target) {
			o.Histories = slices.DeleteFunc(o.Histories, func(h advise.History) bool {
				return h.Queue != "reports.nightly" && h.Queue != "videos"
			})
		}, "passed"},
		{"mixed-classes", "a class that started late", v4, "healthy",
			histories([]float64{100, 100, 100, 100, 100, 100, 100, 100}, []float64{0, 0, 0, 0, 0, 900, 900, 0}), "passed"},
		{"mixed-classes", "a burst", v4, "healthy", histories([]float64{100, 200, 0, 100, 100, 100}, []float64{0, 0, 900, 0, 0, 0}),
			"notice"},
		{"mixed-classes", "a burst before its queue became a relay", v4, "healthy", func(o *advise.Observation, target *advise.Target) {
			histories([]float64{100, 200, 0, 100, 100, 100}, []float64{0, 0, 900, 0, 0, 0})(o, target)
			o.After.Queues = append(o.After.Queues, advise.Queue{Name: o.Histories[1].Queue, Policy: "warren-0123456789ab-0123456789abcdef-relay"})
		}, "passed"},
		{"mixed-classes", "a small burst", v4, "healthy",
			histories([]float64{5000, 5000, 5000, 5000, 5000, 5000}, []float64{0, 0, 900, 0, 0, 0}), "passed"},
	}...)
}

func TestRules(t *testing.T) {
	for _, c := range ruleCases(t) {
		t.Run(c.rule+"/"+c.name, func(t *testing.T) {
			o, target := advisetest.Load(t, c.version, c.scene).Observe(t), external
			if c.edit != nil {
				c.edit(o, &target)
			}
			result := advise.Evaluate(o, target)
			if got := outcome(result, c.rule); got != c.want {
				t.Errorf("got %s, want %s: %+v %+v", got, c.want, finding(result, c.rule), result.NotChecked)
			}
		})
	}
}

// histories gives two classes these publish rates, one for each second.
func histories(first, second []float64) edit {
	return func(o *advise.Observation, _ *advise.Target) {
		o.Histories = nil
		for i, rates := range [][]float64{first, second} {
			h := advise.History{Queue: fmt.Sprintf("Class %d (x).q", i), Points: []broker.Point{{Count: broker.Known(0)}}}
			for n, rate := range rates {
				h.Points = append(h.Points,
					broker.Point{Milliseconds: int64(n+1) * 1000, Count: broker.Known(h.Points[n].Count.Value + rate)})
			}
			o.Histories = append(o.Histories, h)
		}
	}
}

func TestNothingPassesWithoutData(t *testing.T) {
	if result := advise.Evaluate(&advise.Observation{}, external); len(result.Passed)+len(result.Findings) > 0 {
		t.Errorf("passed %v, found %v", result.Passed, advisetest.Rules(result))
	}
}

func TestFindingsAreRanked(t *testing.T) {
	result := advise.Evaluate(advisetest.Load(t, v3, "applications").Observe(t), external)
	bySeverity := func(a, b advise.Finding) int {
		return slices.Index(advise.Severities, a.Severity) - slices.Index(advise.Severities, b.Severity)
	}
	if !slices.IsSortedFunc(result.Findings, bySeverity) || !result.Reaches(advise.Critical) {
		t.Errorf("got %+v", result.Findings)
	}
	if result.Findings = result.Findings[len(result.Findings)-1:]; result.Reaches(advise.Warning) || !result.Reaches(advise.Notice) {
		t.Errorf("a notice counts as a warning: %+v", result.Findings)
	}
}
