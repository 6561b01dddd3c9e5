package advise

import (
	"cmp"
	"fmt"
	"math"

	"github.com/warren-mq/warren/internal/base/numbers"
)

// maxSchedulersPerCPU is also the most that scheduler mode Auto tries by default.
const maxSchedulersPerCPU = 2

func schedulers(c *check) {
	var subjects []Subject
	whole := 1.0
	for _, n := range c.nodes {
		cpus, exact := c.cpus(n)
		switch online := n.Metrics.Schedulers; {
		case !online.Known:
			c.skip(c.flagged(noSchedulers, "set --prometheus for each node"))
		case cpus.Known && online.Value > max(1, maxSchedulersPerCPU*cpus.Value):
			subjects = append(subjects,
				n.subject(online.Value, "%.0f schedulers online, CPUs: %s", online.Value, numbers.Three(cpus.Value)))
			whole = max(1, math.Floor(cpus.Value))
		case !exact:
			c.skip(c.flagged(noCPULimit, "set --cpus"))
		}
	}
	c.report(Finding{
		Severity: Warning, Title: "More Erlang schedulers than the CPUs can run", Subjects: subjects,
		Evidence: fmt.Sprintf("More than %d schedulers per CPU are online on %s.", maxSchedulersPerCPU, count(len(subjects), "node")),
		Effect:   "Matching the schedulers to the CPUs gave about 1.3 times the throughput in benchmarks.",
		Remedy: c.rollingPatch(`{"erlang":{"bindType":"Unbound","schedulers":{"mode":"FromCPULimit","count":null,"min":null,"max":null}}}`,
			fmt.Sprintf("Run one unbound scheduler per CPU: +S %.0f:%.0f +stbt u in RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS. "+
				"Without +stbt u, all nodes on a host bind their schedulers to its first CPUs.", whole, whole)),
	})
}

// boundSchedulers takes a node for the owner of its CPUs if it may use all that it sees, and no other node runs on its machine.
func boundSchedulers(c *check) {
	var subjects []Subject
	for _, n := range c.nodes {
		bound, known := c.target.Bound[n.Name]
		if !known {
			bound, known = c.target.Bound[AllNodes]
		}
		cpus, exact := c.cpus(n)
		visible := cmp.Or(n.Metrics.ProcessorsAvailable, n.Processors)
		switch {
		case !known:
			c.skip(c.flagged("RabbitMQ binds its schedulers to CPUs by default, and does not report whether it did",
				"run warren advise on the node's machine with --pid"))
		case !bound:
		case len(c.target.Bound) > 1:
			subjects = append(subjects, n.subject(0, "shares its machine with another node"))
		case !exact || (!n.Metrics.ProcessorsAvailable.Known && n.Kernel.At.IsZero()):
			c.skip(c.flagged("the management API does not report which CPUs a node may use", "set --cpus, and --prometheus for each node"))
		case cpus.Value < visible.Value:
			subjects = append(subjects, n.subject(0, "may use %s of %.0f CPUs", numbers.Three(cpus.Value), visible.Value))
		}
	}
	c.report(Finding{
		Severity: Warning, Title: "Schedulers are bound to CPUs that the node shares", Subjects: subjects,
		Evidence: "Each Erlang VM on a machine binds its schedulers to the same first CPUs, and cannot move them when those are busy.",
		Effect:   "The kernel runs the schedulers on any idle CPU.",
		Remedy: c.rollingPatch(`{"erlang":{"bindType":"Unbound"}}`,
			"Unbind the schedulers: +stbt u in RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS."),
	})
}
