package routes

import "slices"

// Cutover is the state of a class that moves as a whole, by relays.
type Cutover struct {
	// Back: it moves from its target to the source.
	Back bool
	// Switching: consumers are to use both clusters. Otherwise all clients use one: the new one if it has Arrived.
	Switching, Arrived bool
}

func (c Cutover) phase() string {
	switch {
	case c.Switching:
		return Watching
	case c.Arrived:
		return Settled
	}
	return Before
}

// moveAlone gives a queue the phase of its class's cutover, but a previous cluster of its own.
func (f *File) moveAlone(queue, from string, l Layout) {
	class := l.Queues[queue]
	c, to := l.Cutovers[class], l.Targets[class].Name
	route := Route{Class: class, Cluster: to, Old: from, Phase: c.phase()}
	switch has := f.Classes[class]; {
	case (from == to || from == "") && has.Old == "":
		route = Route{Class: class, Phase: Settled}
	case from == to || from == "": // it is on the target, wherever its class is
		route.Phase = Settled
		if route.Old = has.Old; has.Old == to {
			route.Old = has.Cluster
		}
	case c.Back:
		route.Cluster, route.Old = from, to
	}
	f.Queues[queue] = route
}

// cutOver gives all queues and exchanges of a class the same phase.
func (f *File) cutOver(name string, c Cutover) {
	phase := c.phase()
	if was := f.Classes[name]; c.Back && was.Old != "" {
		f.direct(name, was.Old, was.Cluster)
	}
	for _, all := range []map[string]Route{f.Queues, f.Exchanges} {
		for object, r := range all {
			if r.Class == name && r.Old == "" {
				all[object] = Route{Class: name, Phase: phase}
			}
		}
	}
}

// Departed returns the classes of a routes file of which a queue's publishers have left the cluster named source.
func Departed(text, source string) map[string]bool {
	out := map[string]bool{}
	f, _ := Parse(text) // a file that cannot be read has no queues
	for _, r := range f.Queues {
		gone := slices.Index(order, r.Phase) >= slices.Index(order, Flipped)
		out[r.Class] = out[r.Class] || (r.Old == "" && gone != (f.Classes[r.Class].Cluster == source))
	}
	return out
}
