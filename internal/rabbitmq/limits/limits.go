// Package limits decides which limits of vhosts and users a WorkloadCluster sets in its broker. It is pure.
package limits

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Seen are what the broker has of limits of vhosts and users.
type Seen struct {
	Limits []broker.Limit
	// VHosts and Users that exist; nil when they were not asked for.
	VHosts, Users []string
	// Closed: a vhost lets nobody in for a moment, while queues in it are replaced. Until it is open its limit is not what it seems.
	Closed bool
}

// Plan is what to do so that the broker has spec.limits.
type Plan struct {
	Put, Delete []broker.Limit
	// Owned are those that Warren has set, or is about to: they are recorded before they are set, so that none is forgotten.
	Owned []string
	// Recorded: the record has to be written before the rest can be set.
	Recorded bool
	// Absent vhosts and users, in words.
	Absent []string
}

// WantedLimits are the limits that the spec says.
func WantedLimits(c *v1alpha1.WorkloadCluster) []broker.Limit {
	var out []broker.Limit
	add := func(ofUser bool, of, name string, value *int32) {
		if value != nil {
			out = append(out, broker.Limit{OfUser: ofUser, Of: of, Name: name, Value: int(*value)})
		}
	}
	if c.Spec.Limits == nil {
		return nil
	}
	for _, v := range c.Spec.Limits.VHosts {
		add(false, v.Name, broker.MaxConnections, v.MaxConnections)
		add(false, v.Name, broker.MaxQueues, v.MaxQueues)
	}
	for _, u := range c.Spec.Limits.Users {
		add(true, u.Name, broker.MaxConnections, u.MaxConnections)
		add(true, u.Name, broker.MaxChannels, u.MaxChannels)
	}
	return out
}

// NamesNeeded tells whether the plan depends on which vhosts and users there are.
func (q Seen) NamesNeeded(c *v1alpha1.WorkloadCluster) bool {
	return slices.ContainsFunc(WantedLimits(c), func(want broker.Limit) bool { return !slices.Contains(q.Limits, want) })
}

// PlanLimits compares spec.limits with what the broker has. A limit that somebody else has set to what the spec says stays theirs.
func PlanLimits(c *v1alpha1.WorkloadCluster, have Seen) Plan {
	var plan Plan
	wanted := WantedLimits(c)
	for _, want := range wanted {
		name := limitName(want)
		owned := slices.Contains(c.Status.Limits, name)
		existing, kind := have.VHosts, "vhost"
		if want.OfUser {
			existing, kind = have.Users, "user"
		}
		switch {
		case slices.Contains(have.Limits, want):
		case !slices.Contains(existing, want.Of):
			plan.Absent = append(plan.Absent, fmt.Sprintf("%s %q", kind, want.Of))
		case !owned:
			owned, plan.Recorded = true, true
		default:
			plan.Put = append(plan.Put, want)
		}
		if owned {
			plan.Owned = append(plan.Owned, name)
		}
	}
	for _, there := range have.Limits {
		name := limitName(there)
		if slices.Contains(c.Status.Limits, name) && !slices.ContainsFunc(wanted, func(want broker.Limit) bool { return limitName(want) == name }) {
			plan.Delete, plan.Owned = append(plan.Delete, there), append(plan.Owned, name)
		}
	}
	slices.Sort(plan.Owned)
	slices.Sort(plan.Absent)
	plan.Absent = slices.Compact(plan.Absent)
	return plan
}

// limitName is a limit without its value, as the status records it.
func limitName(l broker.Limit) string {
	kind := "vhost"
	if l.OfUser {
		kind = "user"
	}
	return strings.Join([]string{kind, l.Of, l.Name}, " ")
}

// Describe says in words what is to be done.
func (p Plan) Describe() string {
	var words []string
	for _, l := range p.Put {
		words = append(words, fmt.Sprintf("set %s to %d", limitName(l), l.Value))
	}
	for _, l := range p.Delete {
		words = append(words, "remove "+limitName(l))
	}
	return cmp.Or(strings.Join(words, "; "), "no changes")
}

// ManagesLimit reports whether spec.limits of a cluster sets a limit, or still has to remove it.
func ManagesLimit(c *v1alpha1.WorkloadCluster, limit broker.Limit) bool {
	name := limitName(limit)
	return slices.Contains(c.Status.Limits, name) || slices.ContainsFunc(WantedLimits(c), func(l broker.Limit) bool { return limitName(l) == name })
}
