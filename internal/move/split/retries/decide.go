package retries

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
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
		if broker.OfRelay(user) {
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

// Decide covers users whether they are connected or not, so that the first retry of a worker succeeds too. On a cluster that is
// leaving the split, the grants end with the last inlet.
func (v *VHost) Decide(users map[string]broker.Login, consumers map[string][]broker.Consumer, leaving bool) (decision Decision) {
	ended := leaving && !slices.ContainsFunc(v.has.Exchanges, func(e broker.Exchange) bool {
		return strings.HasPrefix(e.Name, v.owner) && strings.HasSuffix(e.Name, link.InletSuffix)
	})

	for _, user := range slices.Sorted(maps.Keys(users)) {
		access, _ := v.Of(users[user])
		wanted := access.Wanted()
		if ended {
			wanted = access.Revoked()
		}
		if wanted != access.Permission {
			decision.Changes = append(decision.Changes, Change{User: user, From: access.Permission, To: wanted})
		}

		if queue := access.firstDenied(user, consumers); queue != "" && !ended {
			decision.Denied = append(decision.Denied, fmt.Sprintf("user %s cannot retry a relayed message of queue %s in vhost %s through "+
				"the exchange that it came from: append %s to its write permission", user, queue, v.has.Name, Alternative(v.has.Name, queue)))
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
