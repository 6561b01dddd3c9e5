package split

import (
	"maps"
	"slices"
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Layout is where the queues of a split with relays are.
type Layout struct {
	// Approved is the plan that the relays follow; nil for none. Edited: the classes differ from it.
	Approved *Plan
	Edited   bool
	// Arrived are the classes whose home is their target, and Busy those in a cutover.
	Arrived, Busy map[string]bool
	// Number is that of the next Move, and Left is when classes have left each cluster.
	Number int32
	Left   map[string]time.Time
	// NoSource: the source has retired. Sourceless: there never was one.
	NoSource, Sourceless bool
	// Homes are the other clusters that have queues, by key, and Unreadable why one cannot be read. Both are empty if no queue is to
	// leave them.
	Homes      map[string]Source
	Unreadable map[string]string
	// Shared are the keys of the Homes that another split or namespace uses too.
	Shared map[string]bool
}

// HomeOf returns the key of the cluster that a class of the approved plan is on.
func (l *Layout) HomeOf(c *RelayClass) string {
	if l.Arrived[c.Name] {
		return c.Target
	}
	return l.Approved.Relays.MoveOf(c.Name).From
}

// VHosts are the vhosts in which a plan has relays.
func (p *Plan) VHosts() []string {
	all := map[string]bool{}
	for _, name := range p.WithoutQueues {
		all[name] = true
	}
	for i := range p.Queues {
		if p.Queues[i].Relay != "" {
			all[p.Queues[i].VHost] = true
		}
	}
	return slices.Sorted(maps.Keys(all))
}

// Concerns reports whether the plan depends on what the targets have in a vhost.
func (in *Input) Concerns(vhost string) bool {
	switch l := in.Layout; {
	case slices.ContainsFunc(in.Source.Has.Queues, func(q broker.Queue) bool { return q.VHost == vhost }):
		return true
	case l == nil:
		return false
	case l.Approved != nil && slices.Contains(l.Approved.VHosts(), vhost):
		return true
	}
	return in.Layout.NoSource && slices.ContainsFunc(in.Classes, func(c Class) bool {
		return slices.Contains(c.VHosts, vhost) || (in.Layout.Sourceless && len(c.VHosts) == 0)
	})
}
