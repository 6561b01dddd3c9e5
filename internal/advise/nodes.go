package advise

import (
	"cmp"
	"fmt"
	"math"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/numbers"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

const (
	// maxUse leaves 30 % of headroom.
	maxUse                  = 0.7
	maxRunQueuePerScheduler = 4
	maxThrottled            = 0.05
	// A node has too many leaders with this multiple of its share, and at least minExcessLeaders more than its share.
	maxLeaderShare   = 1.5
	minExcessLeaders = 5

	noCPULimit   = "RabbitMQ does not report the CPU limit of its container"
	noSchedulers = "the management API reports the schedulers of one node only"
)

// cpus returns the CPUs that a node may use. If exact is false, they are those of the machine, and so an upper bound.
func (c *check) cpus(n node) (cpus Number, exact bool) {
	switch {
	case c.target.CPUs > 0:
		return broker.Known(c.target.CPUs), true
	case n.Kernel.CPULimit.Known:
		return n.Kernel.CPULimit, true
	}
	return cmp.Or(n.Metrics.ProcessorsAvailable, n.Processors), false
}

func runQueue(c *check) {
	var subjects []Subject
	for _, n := range c.nodes {
		online, least := n.Metrics.Schedulers, min(n.before.RunQueue.Value, n.RunQueue.Value)
		switch {
		case !n.RunQueue.Known || !n.before.RunQueue.Known:
			c.skip(unreported(n))
		case !online.Known:
			c.skip(c.flagged(noSchedulers, "set --prometheus for each node"))
		case least > maxRunQueuePerScheduler*online.Value:
			subjects = append(subjects, n.subject(least, "run queue %.0f, then %.0f; schedulers: %.0f",
				n.before.RunQueue.Value, n.RunQueue.Value, online.Value))
		}
	}
	c.report(Finding{
		Severity: Warning, Title: "Erlang processes wait for a scheduler", Subjects: subjects,
		Evidence: fmt.Sprintf("More than %d processes per scheduler were waiting in both readings.", maxRunQueuePerScheduler),
		Effect:   "Lower latency on all queues and connections of the node.", Remedy: c.moreCPU(),
	})
}

func cpuThrottling(c *check) {
	var subjects []Subject
	for _, n := range c.nodes {
		before, after := n.before.Kernel, n.Kernel
		if !before.ThrottledPeriods.Known || !after.ThrottledPeriods.Known {
			c.skip(c.flagged("RabbitMQ does not report CPU throttling, which container_cpu_cfs_throttled_periods_total shows",
				"run warren advise on the node's machine with --cgroup or --pid"))
			continue
		}
		periods, throttled := increase(before.Periods, after.Periods), increase(before.ThrottledPeriods, after.ThrottledPeriods)
		if periods > 0 && throttled > maxThrottled*periods {
			subjects = append(subjects, n.subject(throttled/periods, "throttled in %.0f of %.0f periods", throttled, periods))
		}
	}
	c.report(Finding{
		Severity: Warning, Title: "The CPU limit throttles nodes", Subjects: subjects,
		Evidence: fmt.Sprintf("The CPU quota ran out in more than %.0f %% of the periods of the sample.", 100*maxThrottled),
		Effect:   "Lower tail latency: a throttled node does nothing until the next period.", Remedy: c.moreCPU(),
	})
}

// cpuUsed is the mean number of CPUs that the node used during the sample.
func (n node) cpuUsed() Number {
	if before, after := n.before.Kernel, n.Kernel; before.CPUSeconds.Known && after.CPUSeconds.Known {
		return broker.Known(rate(before.CPUSeconds, after.CPUSeconds, before.At, after.At))
	}
	before, after := n.before.Metrics, n.Metrics
	if wall := increase(before.WallTime, after.WallTime); before.CPUTime.Known && after.CPUTime.Known && wall > 0 {
		return broker.Known(increase(before.CPUTime, after.CPUTime) / wall)
	}
	return Number{}
}

func cpuHeadroom(c *check) {
	var subjects []Subject
	for _, n := range c.nodes {
		cpus, exact := c.cpus(n)
		switch used := n.cpuUsed(); {
		case !used.Known:
			c.skip(c.flagged("the management API does not report CPU time", "set --prometheus for each node"))
		case cpus.Known && used.Value > maxUse*cpus.Value:
			subjects = append(subjects, n.subject(used.Value, "uses %s of %s CPUs", numbers.Three(used.Value), numbers.Three(cpus.Value)))
		case !exact:
			c.skip(c.flagged(noCPULimit, "set --cpus"))
		}
	}
	c.report(Finding{
		Severity: Warning, Title: "Less than 30 % of CPU headroom", Subjects: subjects,
		Evidence: "Mean CPU use during the sample was above 70 % on " + count(len(subjects), "node") + ".",
		Effect:   "Capacity for peaks, and for the load of a node that fails or restarts.", Remedy: c.moreCPU(),
	})
}

func (c *check) moreCPU() Remedy {
	const text = "Fix the client and queue findings first, because they waste CPU. If this finding remains, give the nodes more CPUs."
	if c.target.CPUs == 0 {
		return Remedy{Text: text}
	}
	return c.largerLimit("cpu", fmt.Sprintf("%.0f", math.Ceil(c.target.CPUs/maxUse)), text)
}

func unreported(n node) string { return "node " + n.Name + " reported no statistics" }

// usage lists the nodes that use more than maxUse of a limit. The finding is critical if one has reached the limit.
func (c *check) usage(of func(node) (used, limit Number), describe func(used, limit float64) string) Finding {
	f := Finding{Severity: Warning}
	for _, n := range c.nodes {
		switch used, limit := of(n); {
		case !used.Known || !limit.Known:
			c.skip(unreported(n))
		case used.Value > maxUse*limit.Value:
			f.Subjects = append(f.Subjects, n.subject(used.Value/max(limit.Value, 1), "%s", describe(used.Value, limit.Value)))
			if used.Value >= limit.Value {
				f.Severity = Critical
			}
		}
	}
	return f
}

func memoryHeadroom(c *check) {
	f := c.usage(func(n node) (Number, Number) { return n.MemoryUsed, n.MemoryLimit },
		func(used, limit float64) string { return "uses " + size(used) + ", watermark " + size(limit) })
	f.Title = "Less than 30 % of memory headroom"
	f.Evidence = "Memory use is above 70 % of the high watermark on " + count(len(f.Subjects), "node") + "."
	f.Effect = "Avoids the memory alarm, which blocks the publishers of the whole cluster."
	f.Remedy.Text = "Reduce backlogs and unacknowledged messages, or give the nodes more memory."
	if limit := c.target.MemoryBytes; limit > 0 {
		f.Remedy = c.largerLimit("memory", withHeadroom(limit), f.Remedy.Text)
	}
	c.report(f)
}

func diskHeadroom(c *check) {
	f := c.usage(func(n node) (Number, Number) { return n.DiskFreeLimit, n.DiskFree },
		func(limit, free float64) string { return size(free) + " free, alarm below " + size(limit) })
	f.Title = "Less than 30 % of disk headroom"
	f.Evidence = "Less than 30 % of the free disk space is above the alarm threshold on " + count(len(f.Subjects), "node") + "."
	f.Effect = "Avoids the disk alarm, which blocks the publishers of the whole cluster."
	f.Remedy.Text = "Reduce backlogs and stream retention, or expand the volumes."
	if volume := c.target.VolumeBytes; volume > 0 {
		f.Remedy = c.patch(fmt.Sprintf(`{"storage":{"size":"%s"}}`, withHeadroom(volume)), f.Remedy.Text)
	}
	c.report(f)
}

// withHeadroom is the Kubernetes quantity, in whole GiB, of which bytes are at most maxUse.
func withHeadroom(bytes int64) string {
	return fmt.Sprintf("%.0fGi", math.Ceil(float64(bytes)/maxUse/gibi))
}

func openFiles(c *check) {
	f := c.usage(func(n node) (Number, Number) { return n.FilesUsed, n.FilesLimit },
		func(used, limit float64) string { return fmt.Sprintf("%.0f of %.0f file descriptors", used, limit) })
	f.Title = "Open files are close to the limit"
	f.Evidence = "More than 70 % of the file descriptors are in use on " + count(len(f.Subjects), "node") + "."
	f.Effect = "The node keeps accepting connections and opening queue files."
	f.Remedy.Text = "Raise the hard limit of open files (LimitNOFILE of the service or of the container runtime), and restart the node."
	c.report(f)
}

func connectionLimit(c *check) {
	onNode, inVHost := c.Capabilities.BusiestListeners(c.After.Connections), map[string]float64{}
	for _, connection := range c.connections {
		inVHost[connection.VHost]++
	}
	var subjects []Subject
	add := func(kind, name string, used, limit float64) bool {
		high := limit > 0 && used > maxUse*limit
		if high {
			subjects = append(subjects,
				Subject{Kind: kind, Name: name, Detail: fmt.Sprintf("%.0f of %.0f connections", used, limit), weight: used / limit})
		}
		return high
	}
	const text = "Share connections between the threads of an application, or raise the limit: " +
		"connection_max and the limit of open files for a node, max-connections for a vhost."
	remedy := Remedy{Text: text}
	for _, n := range c.nodes {
		limit := float64(c.target.MaxConnections)
		if limit == 0 {
			c.skip(c.flagged("RabbitMQ does not report connection_max", "set --max-connections"))
		}
		if add("node", n.Name, float64(onNode[n.Name]), limit) {
			remedy = c.rollingPatch(fmt.Sprintf(`{"connections":{"maxPerNode":%.0f}}`, min(math.Ceil(limit/maxUse), math.MaxInt32)), text)
		} else {
			add("node", n.Name, n.SocketsUsed.Value, n.SocketsLimit.Value)
		}
	}
	for _, limit := range c.Limits {
		if limit.Name == broker.MaxConnections {
			add("vhost", limit.Of, inVHost[limit.Of], float64(limit.Value))
		}
	}
	c.report(Finding{
		Severity: Warning, Title: "Connections are close to a limit", Subjects: subjects, Remedy: remedy,
		Evidence: "More than 70 % of the allowed connections are open.",
		Effect:   "Clients can still connect during a deployment, or after a node fails.",
	})
}

func leaderImbalance(c *check) {
	leaders, total := map[string]float64{}, 0.0
	for _, q := range c.queues {
		if q.permanent() && q.Node != "" {
			leaders[q.Node]++
			total++
		}
	}
	var subjects []Subject
	for _, n := range c.nodes {
		if has, share := leaders[n.Name], total/float64(len(c.nodes)); has > maxLeaderShare*share && has >= share+minExcessLeaders {
			subjects = append(subjects, n.subject(has, "leads %.0f of %.0f queues; an even share is %.0f", has, total, share))
		}
	}
	locator := c.Capabilities.LeaderLocatorConfig
	c.report(Finding{
		Severity: Warning, Title: "Queue leaders are concentrated on few nodes", Subjects: subjects,
		Evidence: fmt.Sprintf("A node leads more than %g times its share of the durable queues.", maxLeaderShare),
		Effect:   "The load spreads over all nodes, and fewer queues fail over with one node.",
		Remedy: Remedy{Text: "Run rabbitmq-queues rebalance all at a quiet time; " +
			"it moves leaders of replicated queues between their members. " +
			"For new queues, set " + locator.Key + " = " + locator.Value + "."},
	})
}

func evenNodes(c *check) {
	members := len(c.After.Nodes)
	if members == 0 || members%2 == 1 || members > v1alpha1.AdvisedMaxReplicas {
		return
	}
	f := Finding{
		Severity: Warning, Title: "The cluster has an even number of nodes",
		Subjects: []Subject{{Kind: "cluster", Name: c.Cluster, Detail: count(members, "node")}},
		Evidence: fmt.Sprintf("A majority of %d nodes is %d, so the cluster tolerates no more failures than one with %s.",
			members, members/2+1, count(members-1, "node")),
		Effect: "One more node may fail, and a partition into two groups always leaves a majority.",
		Remedy: c.patch(fmt.Sprintf(`{"replicas":%d}`, members+1), fmt.Sprintf("Run %d nodes.", members+1)),
	}
	c.report(f)
}

func manyNodes(c *check) {
	if members := len(c.After.Nodes); members > v1alpha1.AdvisedMaxReplicas {
		c.report(Finding{
			Severity: Notice, Title: "The cluster is large enough to split",
			Subjects: []Subject{{Kind: "cluster", Name: c.Cluster, Detail: count(members, "node")}},
			Evidence: fmt.Sprintf("The cluster has more than %d nodes. Each declaration involves all of them, "+
				"and an alarm on one blocks all publishers.", v1alpha1.AdvisedMaxReplicas),
			Effect: "An alarm, a partition or a rolling update affects one workload class instead of all.",
			Remedy: Remedy{Text: fmt.Sprintf("Move each workload class to a cluster of its own with a ClusterSplit; "+
				"warren plan shows the plan. "+
				"Then scale this cluster in to at most %d nodes. Move the classic queues and the members of quorum queues and streams "+
				"off each node first, or their messages are lost; a WorkloadCluster checks that.", v1alpha1.AdvisedMaxReplicas)},
		})
	}
}
