package relay

import (
	"fmt"
	"slices"

	"github.com/warren-mq/warren/internal/split"
)

const (
	// linksPerStep is how many links one decision adds. The next one sees what they did to the memory of the clusters.
	linksPerStep = 250
	// linkBytes is what a step allows for each end of a link. It is at least twice the usual cost, since nodes report their memory late.
	linkBytes = 1 << 20
)

// urgency is the order in which links are written.
type urgency int

const (
	// repair: a part of the link exists, it serves subscribers or replies, or it keeps a relay from expiring in a cutover. It never waits.
	repair urgency = iota
	// awaited: messages or a cutover wait for the link. It drains its relay's cluster, so only an alarm at its home stops it.
	awaited
	// idle: the link only adds to both clusters, so each needs spare memory and no alarm.
	idle
)

// room is what a cluster can take in one step.
type room struct {
	// alarm is one that it has; "" for none. links is how many more fit, and lack what others wait for.
	alarm, lack string
	links       int
}

// step limits the links that this decision adds, and reports what the others wait for.
func (p *pass) step() {
	if len(p.out.Link) == 0 {
		return
	}
	urgencies, rooms := p.urgencies(), map[string]*room{}
	for _, c := range p.in.Clusters {
		rooms[c.Key] = roomOf(c)
	}
	slices.SortStableFunc(p.out.Link, func(a, b Link) int { return int(urgencies[a.Name] - urgencies[b.Name]) })
	var now []Link
	added, held, cause := 0, 0, ""
	for _, l := range p.out.Link {
		from, to := rooms[l.From], rooms[l.To]
		why := urgencies[l.Name].waitsFor(from, to)
		switch {
		case urgencies[l.Name] == repair:
			now = append(now, l)
			continue
		case why == "" && added < linksPerStep:
			now, added, from.links, to.links = append(now, l), added+1, from.links-1, to.links-1
			continue
		case why != "" && held == 0:
			held, cause = 1, why
		case why != "":
			held++
		}
		delete(p.out.Memory.health, l.Name) // a link that was never created is not down
	}
	if p.out.Link = now; held > 0 && added == 0 {
		p.out.Pending = fmt.Sprintf("%s; %s cannot be added until then", cause, split.Counted(held, "links"))
	}
}

// waitsFor returns why a link cannot be added between two clusters; "" if it can.
func (u urgency) waitsFor(from, to *room) string {
	ends := []*room{to}
	if u == idle {
		ends = append(ends, from)
	}
	for _, end := range ends {
		if end.alarm != "" {
			return "the end of the " + end.alarm
		}
		if u == idle && end.links <= 0 {
			return end.lack
		}
	}
	return ""
}

// urgencies are those of the links to write, by name.
func (p *pass) urgencies() map[string]urgency {
	vhosts, moving, out := map[string]*vhost{}, map[split.Object]bool{}, map[string]urgency{}
	for _, v := range p.vhosts {
		vhosts[v.name] = v
		for _, q := range v.queues {
			moving[split.Object{VHost: v.name, Name: q.name}] = !q.settled()
		}
	}
	for _, l := range p.out.Link {
		v := vhosts[l.VHost]
		_, begun := v.links[l.Name]
		switch there := v.at(l.From).queues[l.Queue]; {
		case begun || l.Queue == "" || (l.From == l.To && moving[split.Object{VHost: l.VHost, Name: l.Queue}]):
			out[l.Name] = repair
		case l.From == l.To || moving[split.Object{VHost: l.VHost, Name: l.Queue}] || (there != nil && count(there.Messages) > 0):
			out[l.Name] = awaited
		default:
			out[l.Name] = idle
		}
	}
	return out
}

// roomOf a cluster that does not report its memory is a whole step. All links may land on one node.
func roomOf(c *Cluster) *room {
	out := &room{alarm: alarmOf(c), links: linksPerStep}
	if spare, node := split.SpareMemory(c.Nodes); spare != nil {
		out.links = int(min(*spare/linkBytes, linksPerStep))
		out.lack = fmt.Sprintf("free memory on %s, whose node %s is close to its memory alarm (reduce its backlog, or raise its "+
			"vm_memory_high_watermark)", c.Name, node)
	}
	return out
}

// alarmOf prefers the nodes, which were read last. The alarms of a vhost are older, but also known without statistics.
func alarmOf(c *Cluster) string {
	reported := len(c.Nodes) > 0
	for _, n := range c.Nodes {
		switch {
		case !n.Running:
		case n.MemoryAlarm == nil || n.DiskAlarm == nil:
			reported = false
		case *n.MemoryAlarm:
			return "memory alarm on " + n.Name
		case *n.DiskAlarm:
			return "disk alarm on " + n.Name
		}
	}
	for _, v := range c.VHosts {
		if !reported && v != nil && len(v.Alarms) > 0 {
			return v.Alarms[0]
		}
	}
	return ""
}
