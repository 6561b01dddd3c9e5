package snapshot

import (
	"iter"
	"maps"
	"slices"

	"github.com/warren-mq/warren/internal/move/split"
)

// VHost is one vhost on all clusters.
type VHost struct {
	Name  string
	Names Names
	// Sites are in the order of the clusters.
	Sites []*Site
	// Queues have relays or copies, and are sorted by name. Unrelayed are those that would need relays, and cannot have them.
	Queues    []*Queue
	Unrelayed []Unrelayed

	queues  map[string]*Queue
	planned map[string]*split.Queue
	links   map[string]Link
	// outboxed are the names of queues, by the name that their outbox would have.
	outboxed map[string]string
}

// Site returns the vhost on one member of the plan.
func (v *VHost) Site(key string) *Site {
	return v.Sites[slices.IndexFunc(v.Sites, func(s *Site) bool { return s.Key == key })]
}

// SitesWhere returns the sites that meet a condition.
func (v *VHost) SitesWhere(condition func(*Site) bool) []*Site {
	return slices.DeleteFunc(slices.Clone(v.Sites), func(s *Site) bool { return !condition(s) })
}

// AnySite reports whether a site meets a condition.
func (v *VHost) AnySite(condition func(*Site) bool) bool {
	return slices.ContainsFunc(v.Sites, condition)
}

// Readable returns the sites that were read.
func (v *VHost) Readable() []*Site { return v.SitesWhere((*Site).Readable) }

// Members returns the sites that take part in routing.
func (v *VHost) Members() []*Site {
	return v.SitesWhere(func(s *Site) bool { return !s.Retired })
}

// Observed returns the sites on which the changes of applications count.
func (v *VHost) Observed() []*Site {
	return v.SitesWhere(func(s *Site) bool { return s.Readable() && !s.Former })
}

// Complete reports whether all members were read.
func (v *VHost) Complete() bool {
	return !v.AnySite(func(s *Site) bool { return !s.Retired && !s.Readable() })
}

// Queue returns nil for a queue without relays or copies.
func (v *VHost) Queue(name string) *Queue { return v.queues[name] }

// Planned returns nil unless the plan gives a queue relays or copies.
func (v *VHost) Planned(name string) *split.Queue { return v.planned[name] }

// Links returns the links of which some part exists, in no particular order.
func (v *VHost) Links() iter.Seq[Link] { return maps.Values(v.links) }

// Link returns what exists of a link; the zero value if nothing does.
func (v *VHost) Link(name string) Link { return v.links[name] }

// HasLink reports whether some part of a link exists.
func (v *VHost) HasLink(name string) bool {
	_, exists := v.links[name]
	return exists
}

// HasLinks reports whether some part of any link exists.
func (v *VHost) HasLinks() bool { return len(v.links) > 0 }

// QueueOf returns the queue whose messages a queue of Warren holds; "" if there is none. Any other queue stands for itself.
func (v *VHost) QueueOf(name string) string {
	if v.Names.Owns(name) {
		return v.outboxed[name]
	}
	return name
}

// Describe names a queue or an exchange in a message.
func (v *VHost) Describe(name string) string {
	if v.Name == "/" {
		return name
	}
	return name + " of vhost " + v.Name
}
