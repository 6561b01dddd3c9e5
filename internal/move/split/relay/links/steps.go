package links

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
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

// Throttle limits the links that this decision adds, and reports what the others wait for.
func (r *Result) Throttle(out *effects.List) {
	rooms := map[string]*room{}
	for _, c := range r.snap.Clusters {
		rooms[c.Key] = roomOf(c)
	}
	urgencies := map[string]urgency{}
	for _, l := range r.Create {
		urgencies[l.Name] = urgencyOf(r.snap.VHost(l.VHost), l)
	}
	slices.SortStableFunc(r.Create, func(a, b snapshot.Link) int { return cmp.Compare(urgencies[a.Name], urgencies[b.Name]) })

	var repairs, added []snapshot.Link
	var obstacles []string
	for _, l := range r.Create {
		if urgencies[l.Name] == repair {
			repairs = append(repairs, l)
			continue
		}

		obstacle := urgencies[l.Name].waitsFor(rooms[l.From], rooms[l.To])
		if obstacle == "" && len(added) < linksPerStep {
			added = append(added, l)
			rooms[l.From].links--
			if l.To != l.From {
				rooms[l.To].links--
			}
			continue
		}

		if obstacle != "" {
			obstacles = append(obstacles, obstacle)
		}
		delete(r.Memory.Health, l.Name) // a link that was never created is not down
	}

	r.Create = append(repairs, added...)
	if len(obstacles) > 0 && len(added) == 0 {
		out.WaitFirst("%s; %s cannot be added until then", obstacles[0], split.Counted(len(obstacles), "links"))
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

func urgencyOf(v *snapshot.VHost, l snapshot.Link) urgency {
	if l.Queue == "" || v.HasLink(l.Name) {
		return repair
	}

	q := v.Queue(l.Queue)
	local := l.From == l.To
	switch {
	case local && !q.Settled():
		return repair
	case local || !q.Settled() || snapshot.HasMessages(q.On(v.Site(l.From))):
		return awaited
	}
	return idle
}

// roomOf a cluster that does not report its memory is a whole step. All links may land on one node.
func roomOf(c *snapshot.Cluster) *room {
	out := &room{alarm: alarmOf(c), links: linksPerStep}
	if spare, node := split.SpareMemory(c.Nodes); spare != nil {
		out.links = int(min(*spare/linkBytes, linksPerStep))
		out.lack = fmt.Sprintf("free memory on %s, whose node %s is close to its memory alarm (reduce its backlog, or raise its "+
			"vm_memory_high_watermark)", c.Name, node)
	}
	return out
}

// alarmOf prefers the nodes, which were read last. The alarms of a vhost are older, but also known without statistics.
func alarmOf(c *snapshot.Cluster) string {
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
