// Package retries lets a consumer publish a message again to the exchange that it came from, as Celery does for a retry. For a relayed
// message that exchange is an inlet, which a scoped write permission does not match. A user gets the inlets only of those queues to
// which it can publish anyway. The package is pure.
package retries

import (
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// Need is what a user needs in order to retry the relayed messages of a queue. Of several ways to a queue, the highest value counts.
type Need int

// The needs.
const (
	// Nothing: it may write to the inlets already, or could not retry on one broker either.
	Nothing Need = iota
	// Unknown: only the broker can evaluate its permissions.
	Unknown
	// Consent: it can reach the queue only with some routing keys, or perhaps not at all, so an inlet would give it more.
	Consent
	// Grant: an inlet gives it nothing new.
	Grant
)

// mostQueues keeps a grant well below the size of a regular expression that the broker can compile.
const mostQueues = 1000

// defaultExchange is its name in permissions. It reaches every queue of a vhost.
const defaultExchange = "amq.default"

// VHost evaluates permissions against the topology of one vhost.
type VHost struct {
	has   *topology.Vhost
	owner string
	// router is built for the first user with scoped permissions.
	router *topology.Router
}

// In prepares the evaluation. owner begins the names of the split's objects, and is "" if there is no ClusterSplit yet.
func In(has *topology.Vhost, owner string) *VHost {
	if owner == "" {
		owner = "warren-000000000000-"
	}
	return &VHost{has: has, owner: owner}
}

// Access is what one user needs in a vhost.
type Access struct {
	// Permission is the one that the user has now.
	Permission broker.Permission
	// Needs lists the queues for which it needs something.
	Needs map[string]Need

	owner string
}

// Of evaluates a user. listed is false if it has no permission in the vhost.
func (v *VHost) Of(login broker.Login) (access Access, listed bool) {
	at := slices.IndexFunc(login.Permissions, func(p broker.Permission) bool { return p.VHost == v.has.Name })
	if at < 0 {
		return Access{}, false
	}
	access = Access{Permission: login.Permissions[at], Needs: map[string]Need{}, owner: v.owner}

	write := definitions.WithoutInletGrants(access.Permission.Write)
	if matchesAll(write) || matchesNothing(write) || matchesNothing(access.Permission.Read) {
		return access, true
	}

	writable := topology.NewMatcher(write)
	readable := topology.NewMatcher(access.Permission.Read)
	for queue, need := range v.reachedBy(writable, login.TopicPermissions) {
		if reads, known := readable.Match(queue); known && !reads {
			continue
		}
		if permitted, _ := writable.Match(v.someInlet(queue)); !permitted {
			access.Needs[queue] = need
		}
	}

	if granted := access.granted(); len(granted) > mostQueues && !ReachesEveryQueue(write) {
		for _, queue := range granted[mostQueues:] {
			access.Needs[queue] = Consent
		}
	}
	return access, true
}

func (a Access) granted() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(a.Needs)), func(queue string) bool { return a.Needs[queue] != Grant })
}

// Wanted returns the permission with the grant that the user needs from this split. Those of other splits stay.
func (a Access) Wanted() broker.Permission {
	var digests []string
	for _, queue := range a.granted() {
		digests = append(digests, digest(a.Permission.VHost, queue))
	}

	// This also covers the queues that are declared later.
	if len(digests) > 0 && ReachesEveryQueue(a.Permission.Write) {
		digests = []string{definitions.EveryInlet}
	}

	grant := definitions.InletGrant(a.owner, digests...)
	if slices.Contains(definitions.InletGrants(a.Permission.Write), grant) {
		return a.Permission
	}
	wanted := a.Revoked()
	wanted.Write += grant
	return wanted
}

// Revoked returns the permission without the grant of this split.
func (a Access) Revoked() broker.Permission {
	revoked := a.Permission
	for _, grant := range definitions.InletGrants(revoked.Write) {
		if strings.Contains(grant, a.owner) {
			revoked.Write = strings.ReplaceAll(revoked.Write, grant, "")
		}
	}
	return revoked
}

// ReachesEveryQueue reports whether a write permission is known to include the default exchange.
func ReachesEveryQueue(write string) bool {
	write = definitions.WithoutInletGrants(write)
	matches, known := topology.NewMatcher(write).Match(defaultExchange)
	return matches && known && !matchesNothing(write)
}

// Alternative is what an administrator appends to a write permission to permit the inlets of a queue.
func Alternative(vhost, queue string) string {
	return "|^warren-.*-" + digest(vhost, queue) + "-relay-.*-in$"
}

// digest stands for a queue in the names of its links.
func digest(vhost, queue string) string {
	sum := sha256.Sum256([]byte(vhost + "\x00" + queue))
	return hex.EncodeToString(sum[:8])
}

func (v *VHost) someInlet(queue string) string {
	return v.owner + digest(v.has.Name, queue) + "-relay-000000-000000-in"
}

func matchesAll(expression string) bool {
	return slices.Contains([]string{".*", "^.*", "^.*$"}, expression)
}

// matchesNothing includes the empty expression, which RabbitMQ reads as ^$.
func matchesNothing(expression string) bool { return expression == "" || expression == "^$" }
