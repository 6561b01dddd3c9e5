package planner

import (
	"fmt"
	"strings"

	"github.com/warren-mq/warren/internal/base/numbers"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

const (
	// headroom over what is known of today.
	headroom = 1.3
	// quorumMetadata is what a quorum queue keeps in memory of each message, in bytes, as RabbitMQ's documentation has it.
	quorumMetadata = 32
)

// needs of one target.
type needs struct {
	rate, disk, memory       float64
	noRate, noDisk, noMemory string // why it is not known
}

// capacity checks what each target needs, 30 % more than today, against what it has.
func (p *planner) capacity() {
	for i := range p.plan.Targets {
		sent := &p.plan.Targets[i]
		if sent.Queues == 0 {
			continue
		}
		target, n := p.in.Targets[sent.Key], p.needs(i)
		sent.Capacity = []split.Check{
			check("Rate", n.rate, n.noRate, target.Rate, "its maximum message rate is unknown: measure it with a Benchmark and set target.messagesPerSecond"),
			check("Disk", n.disk, n.noDisk, numbers.Float(target.Disk), "its free disk space is unknown"),
			check("Memory", n.memory, n.noMemory, numbers.Float(target.Memory), "its free memory is unknown"),
		}
		for verdict, code := range map[split.Verdict]split.Code{split.TooLittle: split.TooSmall, split.Unknown: split.CapacityUnknown} {
			var of []string
			for _, c := range sent.Capacity {
				if c.Verdict == verdict {
					of = append(of, strings.ToLower(c.Of))
				}
			}
			if len(of) > 0 {
				p.find(code, sent.Name+" ("+strings.Join(of, ", ")+")")
			}
		}
	}
}

func check(of string, needed float64, unknown string, has *float64, missing string) split.Check {
	out := split.Check{Of: of, Verdict: split.Unknown, Has: has}
	if unknown == "" {
		out.Needs = &needed
	}
	switch {
	case unknown != "":
		out.Note = unknown
	case has == nil:
		out.Note = missing
	case needed > *has:
		out.Verdict = split.TooLittle
	default:
		out.Verdict = split.Enough
	}
	return out
}

// needs of the target number i on its fullest node.
func (p *planner) needs(i int) needs {
	target := p.in.Targets[p.plan.Targets[i].Key]
	var n needs
	for at, class := range p.in.Classes {
		if p.bits[class.Target] != i || p.plan.Classes[at].Move+p.plan.Classes[at].Blocked == 0 {
			continue
		}
		if rate := p.plan.Classes[at].Rate; rate != nil {
			n.rate += headroom * *rate
		} else {
			n.noRate = fmt.Sprintf("the peak rate of class %s is unknown: set peakRate", class.Name)
		}
	}
	if target.Nodes == nil || *target.Nodes < 1 {
		n.noDisk, n.noMemory = "its number of nodes is unknown", "its number of nodes is unknown"
		return n
	}
	nodes := float64(*target.Nodes)
	n.memory = p.relayMemoryOn(i, nodes)
	var disk, memory []replicated
	for at := range p.plan.Queues {
		q := &p.plan.Queues[at]
		if q.TargetIndex != i || staysPut(q) {
			continue
		}
		copies := copiesOf(q)
		if q.TargetType == broker.Quorum {
			if q.Messages != nil {
				memory = append(memory, replicated{quorumMetadata * float64(*q.Messages), copies})
			}
		}
		switch {
		case q.Messages == nil:
			n.noDisk, n.noMemory = "the queue lengths are unknown", "the queue lengths are unknown"
		case q.Bytes != nil:
			disk = append(disk, replicated{float64(*q.Bytes), copies})
		case *q.Messages > 0:
			n.noDisk = "the message sizes are unknown"
		}
	}
	n.disk = headroom * fullestNode(disk, *target.Nodes)
	n.memory += headroom * fullestNode(memory, *target.Nodes)
	return n
}
