package advise

import (
	"cmp"
	"slices"
)

// rule runs only if every input of needs was read. Gaps in needs and in uses are reported.
type rule struct {
	name, group string
	needs, uses []Input
	run         func(*check)
}

// The rules that report lost messages, which need not recur to matter.
const refusedRule, droppedRule = "refused-messages", "dropped-messages"

// rules are in the order in which findings of equal severity are ranked. A cause comes before its symptoms.
var rules = []rule{
	// Outages.
	{"partition", "nodes", []Input{Nodes}, nil, partition},
	{"node-down", "nodes", []Input{Nodes}, []Input{Queues}, nodeDown},
	{"vhost-down", "nodes", []Input{Nodes, VHosts}, nil, vhostDown},
	{"queue-down", "queues", []Input{Nodes, Queues}, nil, queueDown},
	{"stale-statistics", "nodes", []Input{Nodes, Midpoint}, nil, staleStatistics},
	{"maintenance-mode", "nodes", []Input{Nodes}, nil, maintenanceMode},
	{"link-down", "queues", []Input{Links}, nil, linkDown},
	// What fills the memory or the disk.
	{"requeue-loop", "clients", []Input{Queues, Rates}, nil, requeueLoop},
	{"failing-consumers", "clients", []Input{Queues, Rates}, nil, failingConsumers},
	{"stuck-consumers", "clients", []Input{Queues, Rates}, nil, stuckConsumers},
	{"no-consumers", "queues", []Input{Queues, Rates, Policies, Exchanges, Bindings}, nil, noConsumers},
	{"stream-retention", "queues", []Input{Queues}, nil, streamRetention},
	{"delayed-messages", "queues", []Input{Exchanges}, nil, delayedMessages},
	{"abandoned-queues", "queues", []Input{Queues, Rates}, nil, abandonedQueues},
	{"untruncated-log", "queues", []Input{Nodes, Queues}, []Input{Runtime}, untruncatedLog},
	{"connection-leak", "clients", []Input{Connections}, []Input{Channels}, connectionLeak},
	{"channel-leak", "clients", []Input{Channels, Rates}, nil, channelLeak},
	{"object-growth", "clients", []Input{Midpoint}, []Input{Queues, Exchanges, Bindings, EarlierBindings}, objectGrowth},
	{"prefetch-unlimited", "clients", []Input{Consumers, Channels, Queues}, nil, prefetchUnlimited},
	{"unsynchronised-mirrors", "queues", []Input{Queues}, nil, unsynchronisedMirrors},
	{"quorum-members", "queues", []Input{Nodes, Queues}, nil, quorumMembers},
	// What costs throughput, the largest measured gain first.
	{"prefetch-one", "clients", []Input{Consumers, Queues, Rates}, nil, prefetchOne},
	{"single-confirms", "clients", []Input{Channels, Rates}, nil, singleConfirms},
	{"mirror-all", "queues", []Input{Queues, Policies, Nodes}, nil, mirrorAll},
	{"schedulers", "nodes", []Input{Nodes}, []Input{Runtime}, schedulers},
	{"bound-schedulers", "nodes", []Input{Nodes}, []Input{Runtime}, boundSchedulers},
	{"connection-churn", "clients", nil, []Input{Connections}, connectionChurn},
	{"channel-churn", "clients", nil, []Input{Channels}, channelChurn},
	{"queue-churn", "clients", nil, nil, queueChurn},
	{"polling", "clients", []Input{Queues, Rates}, nil, polling},
	{"slow-consumers", "clients", []Input{Queues, Rates}, nil, slowConsumers},
	{"stalled-consumer", "clients", []Input{Consumers, Channels, Queues, Rates}, nil, stalledConsumer},
	{"uneven-consumers", "clients", []Input{Consumers, Channels, Queues, Rates}, nil, unevenConsumers},
	{"wal-size", "nodes", []Input{Nodes, Queues}, nil, walSize},
	// Alarms, and lost messages.
	{"memory-headroom", "nodes", []Input{Nodes}, nil, memoryHeadroom},
	{"disk-headroom", "nodes", []Input{Nodes}, nil, diskHeadroom},
	{"dead-letters-unroutable", "queues", []Input{Queues, Policies, Exchanges, Bindings}, nil, deadLettersUnroutable},
	{refusedRule, "queues", []Input{Queues, Rates}, nil, refusedMessages},
	{droppedRule, "queues", []Input{Nodes, Queues}, []Input{Runtime}, droppedMessages},
	{"unroutable", "clients", []Input{Rates}, []Input{Channels, Exchanges}, unroutable},
	{"skipped-policy", "queues", []Input{Queues, Policies}, nil, skippedPolicy},
	{"ttl-drops", "queues", []Input{Queues, Policies, Exchanges, Bindings}, nil, ttlDrops},
	{"no-confirms", "clients", []Input{Channels, Rates}, nil, noConfirms},
	{"unbounded-backlog", "queues", []Input{Queues, Policies}, nil, unboundedBacklog},
	{"queue-near-limit", "queues", []Input{Queues}, nil, queueNearLimit},
	// Capacity.
	{"leader-imbalance", "nodes", []Input{Nodes, Queues}, nil, leaderImbalance},
	{"cpu-throttling", "nodes", []Input{Nodes}, []Input{Runtime}, cpuThrottling},
	{"run-queue", "nodes", []Input{Nodes}, []Input{Runtime}, runQueue},
	{"cpu-headroom", "nodes", []Input{Nodes}, []Input{Runtime}, cpuHeadroom},
	{"open-files", "nodes", []Input{Nodes}, nil, openFiles},
	{"connection-limit", "nodes", []Input{Nodes, Connections}, []Input{Limits}, connectionLimit},
	// Design.
	{"even-nodes", "nodes", []Input{Nodes}, nil, evenNodes},
	{"many-nodes", "nodes", []Input{Nodes}, nil, manyNodes},
	{"mirrored-queues", "queues", []Input{Queues}, nil, mirroredQueues},
	{"global-qos", "clients", []Input{Channels}, nil, globalQoS},
	{"deprecated-features", "queues", []Input{Queues}, []Input{Deprecated}, deprecatedFeatures},
	{"upgrade-changes", "clients", []Input{Queues}, []Input{Connections}, upgradeChanges},
	{"no-dead-letters", "queues", []Input{Queues, Policies, Exchanges, Bindings}, nil, noDeadLetters},
	{"large-messages", "queues", []Input{Queues}, []Input{Runtime}, largeMessages},
	{"wide-fanout", "queues", []Input{Exchanges, Rates}, nil, wideFanout},
	{"mixed-classes", "classes", []Input{Histories}, nil, mixedClasses},
}

// RuleNames lists all rules.
func RuleNames() (names []string) {
	for _, r := range rules {
		names = append(names, r.name)
	}
	return names
}

// Evaluate runs all rules.
func Evaluate(o *Observation, target Target) Report {
	report := Report{
		Cluster: o.Cluster, Version: o.Version, SampledAt: o.After.Totals.At.UTC(),
		SampleSeconds: o.After.Totals.At.Sub(o.Before.Totals.At).Seconds(),
		Findings:      []Finding{}, NotChecked: []Gap{}, Passed: []string{},
	}
	cluster := index(o, target)
	for _, r := range rules {
		c := r.evaluate(cluster)
		report.Findings = append(report.Findings, c.findings...)
		for _, reason := range c.gaps {
			report.addGap(r.name, reason)
		}
		if len(c.findings)+len(c.gaps) == 0 {
			report.Passed = append(report.Passed, r.name)
		}
	}
	slices.SortStableFunc(report.Findings, func(a, b Finding) int { return a.Severity.rank() - b.Severity.rank() })
	return report
}

func (r *Report) addGap(rule, reason string) {
	i := slices.IndexFunc(r.NotChecked, func(g Gap) bool { return g.Reason == reason })
	if i < 0 {
		i, r.NotChecked = len(r.NotChecked), append(r.NotChecked, Gap{Reason: reason})
	}
	r.NotChecked[i].Rules = append(r.NotChecked[i].Rules, rule)
}

func (r rule) evaluate(cluster *cluster) *check {
	c := &check{cluster: cluster, rule: r}
	for _, input := range r.needs {
		if coverage := c.Inputs[input]; !coverage.Read {
			c.skip(cmp.Or(coverage.Gap, "the "+string(input)+" were not read"))
			return c
		}
	}
	for _, input := range slices.Concat(r.needs, r.uses) {
		if gap := c.Inputs[input].Gap; gap != "" {
			c.skip(gap)
		}
	}
	c.checkFreshness()
	r.run(c)
	return c
}

// check is the run of one rule.
type check struct {
	*cluster
	rule     rule
	findings []Finding
	gaps     []string
}

// skip records that something could not be checked.
func (c *check) skip(reason string) {
	if !slices.Contains(c.gaps, reason) {
		c.gaps = append(c.gaps, reason)
	}
}

// flagged returns a text with the flags of warren advise that would help, unless the command lacks them.
func (c *check) flagged(text, flags string) string {
	if c.target.FromSpec {
		return text
	}
	return text + ": " + flags
}

// report records a finding, unless it has no subjects.
func (c *check) report(f Finding) {
	if len(f.Subjects) == 0 {
		return
	}
	slices.SortFunc(f.Subjects, func(a, b Subject) int {
		return cmp.Or(cmp.Compare(b.weight, a.weight), cmp.Compare(a.VHost, b.VHost), cmp.Compare(a.Name, b.Name),
			cmp.Compare(a.Detail, b.Detail))
	})
	f.Rule, f.Group, f.SubjectCount = c.rule.name, c.rule.group, len(f.Subjects)
	f.Subjects = slices.Clone(f.Subjects[:min(len(f.Subjects), MaxSubjects)])
	c.findings = append(c.findings, f)
}
