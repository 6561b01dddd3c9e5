package advise_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/advise"
	"github.com/warren-mq/warren/internal/advise/advisetest"
	"github.com/warren-mq/warren/internal/advise/report"
	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/golden"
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
	for _, rule := range advise.RuleNames() {
		if !found[rule] {
			t.Errorf("no recording provokes %s", rule)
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

// Each case changes one fact of a recording.
func TestRules(t *testing.T) {
	known := broker.Known
	for _, c := range []struct {
		rule, name, version, scene string
		edit                       edit
		want                       string
	}{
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
		{"mixed-classes", "a small burst", v4, "healthy",
			histories([]float64{5000, 5000, 5000, 5000, 5000, 5000}, []float64{0, 0, 900, 0, 0, 0}), "passed"},
	} {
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
