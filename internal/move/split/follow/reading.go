package follow

import (
	"maps"
	"slices"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/offer"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
)

// reading is a cluster's objects, and what has happened to it since the last reading.
type reading struct {
	*Cluster
	has map[Key]Value
	// closed are the connection limits of 0. Such a vhost or user is closed for a while, and its usual limit is unknown.
	closed map[Key]bool
	// busy are the objects that this decision reports as pending, or as a problem.
	busy map[Key]bool
	// first: there is no earlier reading. replaced: the cluster has another identity, or was rolled back.
	first, replaced bool
	// emptied are the vhosts that are missing, or have lost their marker. allEmptied: that applies to every vhost.
	emptied    map[string]bool
	allEmptied bool
}

// read records the state of a cluster, and gives each of its objects an entry. It returns nil if the cluster was not read in full.
func (d *decider) read(c *Cluster) *reading {
	if c.VHosts == nil {
		return nil
	}

	state := d.out.Record.members[c.Key]
	state.Marked, state.Emptied = d.compareMarkers(c, state)
	if c.Logins == nil {
		d.out.Record.members[c.Key] = state
		return nil
	}

	r := &reading{Cluster: c, has: map[Key]Value{}, closed: map[Key]bool{}, busy: map[Key]bool{}, first: state.Identity == "",
		emptied: state.Emptied, allEmptied: len(state.Emptied) >= len(d.in.VHosts)}
	r.replaced = !r.first && state.Identity != c.Identity
	wiped := (r.replaced || state.Wiped) && len(c.VHosts) < len(d.in.VHosts)
	d.out.Record.members[c.Key] = member{Identity: c.Identity, Marked: state.Marked, Wiped: wiped}

	r.addPolicies()
	r.addLimits()
	for name, login := range c.Logins {
		r.addLogin(name, login)
	}

	keys := slices.Collect(maps.Keys(r.has))
	for key := range r.closed {
		if r.locksOut(key) {
			keys = append(keys, key)
		}
	}
	for _, key := range keys {
		if d.concerns(r, key) && !r.ignores(key) {
			d.out.Record.entry(key)
		}
	}
	return r
}

func (d *decider) compareMarkers(c *Cluster, previous member) (marked, emptied map[string]bool) {
	marked = map[string]bool{}
	emptied = map[string]bool{}
	maps.Copy(emptied, previous.Emptied)

	for _, name := range d.in.VHosts {
		v := c.VHosts[name]
		switch {
		case v != nil && v.Marked:
			marked[name] = true
		case v == nil || previous.Marked[name]:
			emptied[name] = true
		}
	}
	return marked, emptied
}

// concerns leaves out the users that have never had a permission in a vhost of the split.
func (d *decider) concerns(r *reading, key Key) bool {
	if key.User == "" {
		return true
	}
	inside, _ := r.permitted(key.User)
	known := d.in.Record.entries[userKey(key.User)]
	if inside || known == nil {
		return inside
	}
	return r.Key != split.SourceKey || known.Original != Absent || known.hasCopy()
}

// permitted reports whether a user has permissions in the vhosts of the split, and in others.
func (r *reading) permitted(user string) (inside, outside bool) {
	for _, p := range r.Logins[user].Permissions {
		inside = inside || r.VHosts[p.VHost] != nil
		outside = outside || r.VHosts[p.VHost] == nil
	}
	return inside, outside
}

// ignores reports whether an object has another writer on this cluster.
func (r *reading) ignores(key Key) bool {
	if r.Managed != nil && r.Managed(key) {
		return true
	}
	if keepsUnlimited(key) {
		return r.Key == split.SourceKey
	}
	if key.IsPolicy() {
		return ownership.OfPolicy(key.Name) != ownership.Application && !carried(key)
	}
	if key.User == "" {
		return false
	}
	return !offer.Copies(key.User) || ownership.OfUser(key.User, r.Logins[key.User].Tags) != ownership.Application
}

// mayHaveLost reports whether a loss of data explains that an object is absent.
func (r *reading) mayHaveLost(key Key) bool {
	return r.replaced || r.emptied[key.VHost]
}

// locksOut reports whether an object is a connection limit of 0 for a user of the source.
func (r *reading) locksOut(key Key) bool { return key.Kind == UserLimit && r.closed[key] }

// imposes reports whether an object may be a bound that the owner of a foreign cluster has set, which the source must not lift.
func (r *reading) imposes(key Key) bool {
	isBound := key.Kind == OperatorPolicy || key.Kind == VHostLimit
	return r.Foreign && isBound && r.has[key] != Absent
}

// canHave reports whether the cluster has the vhost of an object.
func (r *reading) canHave(key Key) bool { return key.VHost == "" || r.VHosts[key.VHost] != nil }

func (r *reading) addPolicies() {
	for name, v := range r.VHosts {
		for _, p := range v.Policies {
			r.has[Key{Kind: Policy, VHost: name, Name: p.Name}] = policyValue(p)
		}
		for _, p := range v.OperatorPolicies {
			r.has[Key{Kind: OperatorPolicy, VHost: name, Name: p.Name}] = policyValue(p)
		}
	}
}

func (r *reading) addLimits() {
	for _, limit := range r.Limits {
		key := Key{Kind: VHostLimit, VHost: limit.Of, Name: limit.Name}
		switch {
		case r.VHosts[limit.Of] == nil || limit.Value < 0:
		case limit.Name == broker.MaxConnections && limit.Value == 0:
			r.closed[key] = true
		default:
			r.has[key] = Content{Limit: limit.Value}.Value()
		}
	}
}

func (r *reading) addLogin(user string, login broker.Login) {
	r.has[userKey(user)] = Content{Hash: login.Hash, Tags: login.Tags}.Value()
	for name, limit := range login.Limits {
		key := Key{Kind: UserLimit, User: user, Name: name}

		// A QueueMigration fences its users on the source, so that they connect elsewhere.
		fenced := r.Key == split.SourceKey && name == broker.MaxConnections && limit == 0
		if fenced {
			r.closed[key] = true
			continue
		}
		r.has[key] = Content{Limit: limit}.Value()
	}

	for _, p := range login.Permissions {
		if r.VHosts[p.VHost] != nil {
			content := Content{Configure: p.Configure, Write: definitions.WithoutInletGrants(p.Write), Read: p.Read}
			r.has[Key{Kind: Permission, VHost: p.VHost, User: user}] = content.Value()
		}
	}
	for _, p := range login.TopicPermissions {
		if r.VHosts[p.VHost] != nil {
			r.has[Key{Kind: TopicPermission, VHost: p.VHost, User: user, Name: p.Exchange}] = Content{Write: p.Write, Read: p.Read}.Value()
		}
	}
}
