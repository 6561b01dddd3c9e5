package planner

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/offer"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
)

func init() {
	meanings[split.AccessWidens] = meaning{"users", split.Blocks, "These users could reach the messages of queues that they may not use on the " +
		"source. Narrow the named permission, so that it matches neither those queues nor names that begin with warren- or federation:. " +
		"If a user is meant to have that access, add access:USER to spec.acceptedDifferences instead."}
	meanings[split.UsersNeedGrant] = meaning{"users", split.Blocks, "These users belong to WorkloadUsers, whose rotation and deletion would not " +
		"reach the targets. The connection Secret leads to a WorkloadCluster in another namespace: add the namespace of the ClusterSplit to " +
		"that cluster's spec.access.migrationNamespaces."}
}

// right is one of the three patterns of a permission.
type right struct {
	name string
	of   func(broker.Permission) string
	// carriers are examples of the objects that carry the messages of any queue between clusters, and for which the right matters.
	carriers []string
}

var (
	carryingQueues = []string{ownName + "-out", ownName + "-reply", "federation: exchange -> cluster:" + ownName + "-helper"}

	rights = []right{
		{"read", func(p broker.Permission) string { return p.Read }, append([]string{ownName + "-helper"}, carryingQueues...)},
		{"configure", func(p broker.Permission) string { return p.Configure }, carryingQueues},
		// A split appends the inlets that a user needs for its retries.
		{"write", func(p broker.Permission) string { return definitions.WithoutInletGrants(p.Write) },
			[]string{ownName + "-012345-012345" + link.InletSuffix}},
	}
)

// judgeAccess blocks a plan after which a user could reach a queue that it cannot reach on the source.
func (p *planner) judgeAccess() {
	if p.executing() || p.in.Source.Offer == nil || p.in.Source.Offer.Logins == nil {
		return
	}
	originals := p.in.Source.Offer.Logins

	if p.usesLinks() {
		p.judgeUsers(originals, func(v *vhost, _ string, permission broker.Permission) string { return v.reachesCarriers(permission) })
	}

	for i, sent := range p.plan.Targets {
		there := p.in.Targets[sent.Key].Offer
		if there == nil || p.from.is(sent.Key) {
			continue
		}

		// A WorkloadUser beside the split is its owner's own choice, as a login for the class is.
		residents := maps.Clone(there.Logins)
		maps.DeleteFunc(residents, func(_ string, login broker.Login) bool {
			return ownership.IsUserOfNamespace(login.Tags, p.in.Namespace)
		})
		p.judgeUsers(residents, func(v *vhost, user string, permission broker.Permission) string {
			return v.reachesArrivals(i, permission, offer.PermissionIn(originals[user], v.has.Name))
		})
	}
}

// judgeOwnedUsers blocks a plan that would copy a user which its WorkloadUser could not revoke there. Without the grant, a WorkloadUser
// does not trust the targets with its password. A split that is under way is blocked too, because it has such copies.
func (p *planner) judgeOwnedUsers() {
	source := &p.in.Source
	if !source.Ungranted || source.Offer == nil {
		return
	}

	moves := func(permission broker.Permission) bool {
		v := p.byName[permission.VHost]
		return v != nil && v.all != 0
	}
	for _, user := range slices.Sorted(maps.Keys(source.Offer.Logins)) {
		login := source.Offer.Logins[user]
		if ownership.OfUser(user, login.Tags) == ownership.WorkloadUser && slices.ContainsFunc(login.Permissions, moves) {
			p.find(split.UsersNeedGrant, user)
		}
	}
}

// judgeUsers reports each user of an application once for which gain describes an access.
func (p *planner) judgeUsers(logins map[string]broker.Login, gain func(v *vhost, user string, permission broker.Permission) string) {
	for _, user := range slices.Sorted(maps.Keys(logins)) {
		exempt := slices.Contains(logins[user].Tags, broker.Administrator) || ownership.OfName(user).IsMove()
		if exempt || slices.Contains(p.in.Options.AcceptedDifferences, "access:"+user) {
			continue
		}

		for _, permission := range logins[user].Permissions {
			v := p.byName[permission.VHost]
			if v == nil || v.all == 0 {
				continue
			}
			if access := gain(v, user, permission); access != "" {
				p.find(split.AccessWidens, fmt.Sprintf("%s (%s)", user, access))
				break
			}
		}
	}
}

// reachesCarriers describes a right that excludes a queue, but not the objects that would carry its messages; "" if there is none.
func (v *vhost) reachesCarriers(permission broker.Permission) string {
	for _, r := range rights {
		pattern := r.of(permission)
		reachesCarrier := slices.ContainsFunc(r.carriers, func(name string) bool { return v.permits(pattern, name) })
		reachesEveryQueue := r.name == "write" && v.permits(pattern, "amq.default")
		if !reachesCarrier || reachesEveryQueue {
			continue
		}

		for _, q := range v.queues {
			if !v.mayPermit(pattern, q.Name) && !strings.HasPrefix(q.Name, "amq.") {
				return fmt.Sprintf("its %s permission excludes %s, but not Warren's objects", r.name, v.named(q.Name))
			}
		}
	}
	return ""
}

// reachesArrivals describes a right on target number i that covers an arriving queue, and did not on the source; "" if there is none.
func (v *vhost) reachesArrivals(i int, there, original broker.Permission) string {
	for _, r := range rights {
		after, before := r.of(there), r.of(original)
		if after == before {
			continue
		}

		for at, q := range v.queues {
			_, arrives := queueOn(q, i, v.has.Queues[at])
			if arrives && v.mayPermit(after, q.Name) && !v.permits(before, q.Name) {
				return fmt.Sprintf("its %s permission on %s covers %s", r.name, v.plan.Targets[i].Name, v.named(q.Name))
			}
		}
	}
	return ""
}

// permits reports whether the pattern of a permission is known to match a name. An empty one matches none.
func (v *vhost) permits(pattern, name string) bool {
	matches, known := v.matchers.Matcher(pattern).Match(name)
	return pattern != "" && matches && known
}

// mayPermit is permits, but also true if only the broker can tell.
func (v *vhost) mayPermit(pattern, name string) bool {
	matches, known := v.matchers.Matcher(pattern).Match(name)
	return pattern != "" && (matches || !known)
}
