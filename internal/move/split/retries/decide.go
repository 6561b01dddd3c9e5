package retries

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
)

// Change replaces the permission of a user.
type Change struct {
	User     string
	From, To broker.Permission
}

// Decision is what a running split does about the users of one vhost on one cluster.
type Decision struct {
	Changes []Change
	// Denied has one sentence for each connected consumer that needs Consent.
	Denied []string
}

// ByVHost groups the users of applications by the vhosts in which they have permissions.
func ByVHost(logins map[string]broker.Login) map[string]map[string]broker.Login {
	grouped := map[string]map[string]broker.Login{}
	for user, login := range logins {
		if ownership.OfName(user) == ownership.Split {
			continue
		}
		for _, permission := range login.Permissions {
			if grouped[permission.VHost] == nil {
				grouped[permission.VHost] = map[string]broker.Login{}
			}
			grouped[permission.VHost][user] = login
		}
	}
	return grouped
}

// Waiver is the entry of spec.acceptedDifferences for a user that never retries through an inlet. Such a user gets no grant.
func Waiver(user string) string { return "retries:" + user }

// Revocations remove all grants of a split from a cluster.
func Revocations(logins map[string]broker.Login, owner string) (changes []Change) {
	for user, login := range logins {
		for _, permission := range login.Permissions {
			if revoked := (Access{Permission: permission, owner: owner}).Revoked(); revoked != permission {
				changes = append(changes, Change{User: user, From: permission, To: revoked})
			}
		}
	}
	return changes
}

// Decide covers users whether they are connected or not, so that the first retry of a worker succeeds too. On a cluster that is
// leaving the split, the grants end with the last inlet. accepted is spec.acceptedDifferences.
func (v *VHost) Decide(users map[string]broker.Login, consumers map[string][]broker.Consumer, leaving bool, accepted ...string,
) (decision Decision) {
	ended := leaving && !slices.ContainsFunc(v.has.Exchanges, func(e broker.Exchange) bool {
		return strings.HasPrefix(e.Name, v.owner) && strings.HasSuffix(e.Name, link.InletSuffix)
	})

	for _, user := range slices.Sorted(maps.Keys(users)) {
		access, _ := v.Of(users[user])
		wanted := access.Wanted()
		exempt := ended || slices.Contains(accepted, Waiver(user))
		if exempt {
			wanted = access.Revoked()
		}
		if wanted != access.Permission {
			decision.Changes = append(decision.Changes, Change{User: user, From: access.Permission, To: wanted})
		}

		if queue := access.firstDenied(user, consumers); queue != "" && !exempt {
			decision.Denied = append(decision.Denied, fmt.Sprintf("user %s cannot retry a relayed message of queue %s in vhost %s through "+
				"the exchange that it came from: append %s to its write permission, or add %s to spec.acceptedDifferences",
				user, queue, v.has.Name, Alternative(v.has.Name, queue), Waiver(user)))
		}
	}
	return decision
}

// firstDenied returns a queue from which the user consumes, and for which it needs Consent; "" for none.
func (a Access) firstDenied(user string, consumers map[string][]broker.Consumer) string {
	for _, queue := range slices.Sorted(maps.Keys(a.Needs)) {
		if a.Needs[queue] == Consent && slices.ContainsFunc(consumers[queue], func(c broker.Consumer) bool { return c.User == user }) {
			return queue
		}
	}
	return ""
}
