// Package follow keeps the users, permissions, limits and policies of a split's targets in step with those of its source, and restores
// them on a target that has lost its data. It is pure. docs/design/following.md gives the reasons for its rules.
package follow

import (
	"time"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// Confirmation is how long a deletion or a changed policy has to last before it is followed. A reading is not of one instant: it can
// show a vhost half deleted, or a policy without its dead-letter exchange.
const Confirmation = 5 * time.Second

// Input is all that a decision depends on.
type Input struct {
	// Clusters are those that are in the split. One with split.SourceKey is the source, and all others are targets.
	Clusters []*Cluster
	// Retired is the source once it has left the split; nil if it has not, or is gone. It is only compared, and nothing follows it.
	Retired *Cluster
	// VHosts are those of the plan.
	VHosts []string
	// Accepted is spec.acceptedDifferences.
	Accepted []string
	Record   Record
	// The clusters were read between Began and Now.
	Began, Now time.Time
}

// Cluster is what was read of one cluster.
type Cluster struct {
	Key, Name string
	// VHosts are those of the plan that it has; nil if they could not be read.
	VHosts map[string]*VHost
	// Logins is nil if the users, the limits or the identity could not be read.
	Logins map[string]broker.Login
	Limits []broker.Limit
	// Identity changes when the cluster loses all its data. It has to be read last.
	Identity string
	// Started is when its running nodes started, as far as they report that.
	Started []time.Time

	// Managed reports whether something else maintains an object there, without marking it. It may be nil.
	Managed func(Key) bool
	// StandIns replace the administrator tag.
	StandIns []string
	// Foreign: it belongs to another namespace, which must neither disclose its own users nor get an administrator.
	Foreign bool
}

// VHost is one vhost of a cluster.
type VHost struct {
	*topology.Vhost
	// Marked: it has the durable marker of the relays.
	Marked bool
	// Unfinished: it lacks an exchange, a queue, a binding or the policy of a relay.
	Unfinished bool
	// Links counts the shovels and upstreams that run there.
	Links int
}

// Write sets an object on a target, or deletes it.
type Write struct {
	Key
	Value Value
	Why   string
	// replaces: the target has the object already.
	replaces bool
}

// Decision is what to do, in this order, and what to report.
type Decision struct {
	// Record announces the writes, so it is stored first.
	Record Record
	// VHosts to create, and Writes, by the key of their cluster. Prerequisites has what each write relies on.
	VHosts map[string][]string
	Writes map[string][]Write

	// Pending is the first thing that Warren is still working on.
	Pending string
	// Problems are changes that Warren cannot follow, and Differences those that it leaves alone.
	Problems, Differences []string
	// Unfollowed are the changes of access on the retired source that a target lacks.
	Unfollowed []string
}

// decider makes one decision.
type decider struct {
	in  Input
	out Decision
	// source is nil unless it is in the split and was read. targets are those that were read.
	source  *reading
	targets []*reading
}

// Next decides what the targets get.
func Next(in Input) Decision {
	vhosts := map[string]bool{}
	for _, name := range in.VHosts {
		vhosts[name] = true
	}
	d := &decider{in: in, out: Decision{Record: in.Record.within(in.Clusters, vhosts),
		VHosts: map[string][]string{}, Writes: map[string][]Write{}}}

	for _, c := range in.Clusters {
		r := d.read(c)
		switch {
		case r == nil:
		case c.Key == split.SourceKey:
			d.source = r
		default:
			d.targets = append(d.targets, r)
		}
	}

	d.noteSourceLoss()
	entries := d.out.Record.sorted()
	for _, e := range entries {
		d.noteOriginal(e)
		for _, target := range d.targets {
			d.noteCopy(e, target)
		}
	}

	for _, target := range d.targets {
		d.restoreVHosts(target)
		d.writePolicies(entries, target)
		d.writeAccounts(entries, target)
	}
	d.nameDifferences(entries)
	d.nameUnfollowed()

	d.out.Record.prune()
	return d.out
}

func (d *decider) waitFor(what string) {
	if d.out.Pending == "" {
		d.out.Pending = what
	}
}
