// Package ownership decides whose object a queue, exchange, policy or user is: an application's, a split's, or another Kind's.
//
// It judges only by what the broker stores, so every controller and the command line get the same answer. Objects that carry no mark,
// such as the policy that a QueuePolicy names, count as an application's.
package ownership

import (
	"regexp"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Owner is who creates an object on a broker, and maintains it.
type Owner string

// The owners. All but Application are Kinds.
const (
	Application     Owner = "application"
	Split           Owner = "ClusterSplit"
	Migration       Owner = "QueueMigration"
	QueuePolicy     Owner = "QueuePolicy"
	WorkloadUser    Owner = "WorkloadUser"
	WorkloadCluster Owner = "WorkloadCluster"
	Benchmark       Owner = "Benchmark"
)

// IsMove reports whether the owner is a split or a migration. Their objects only carry messages to the queues of applications.
func (o Owner) IsMove() bool { return o == Split || o == Migration }

// The marks that Warren leaves on brokers. Earlier releases have stored them, so they must not change.
const (
	// MadeFor is the argument of a dead-letter exchange or queue that names the QueuePolicy which first wanted it.
	MadeFor = "x-warren-made-for"
	// KeeperPrefix begins the policies that remove the delivery limit from dead-letter queues.
	KeeperPrefix = "warren-dead-letters-"
	// CarriedPrefix begins the policies that carry the settings of a moved queue over to its target.
	CarriedPrefix = "warren-carried-"
	// UserTagPrefix begins the tag that names the WorkloadUser of a user.
	UserTagPrefix = "warren-user:"
	// BenchmarkTag is on the vhosts and users of benchmarks.
	BenchmarkTag = "warren-bench"
	// AdminUser is the operator's own login on a WorkloadCluster.
	AdminUser = "warren"
)

// generated matches the names that moves generate, also at the end of a name that federation derives from one.
var generated = regexp.MustCompile(`^(?:federation: .*:)?(warren-(?:[0-9a-f]{12}-[0-9a-f]{16}.*|closed(?:-by-[0-9a-f]{12})?$))`)

// OfName returns the move that has generated the name of an object, a shovel or an upstream, and Application for any other name.
// A relay has the name of its queue, so only OfQueue recognises it.
func OfName(name string) Owner {
	parts := generated.FindStringSubmatch(name)

	switch {
	case parts == nil:
		return Application
	case broker.OfRelay(parts[1]):
		return Split
	}
	return Migration
}

// OfQueue returns the owner of a queue on one cluster. A relay is its split's, whoever owns the queue at its home.
func OfQueue(q *broker.Queue) Owner {
	if IsRelay(q) {
		return Split
	}
	return ofDeclared(q.Name, q.Arguments)
}

// IsRelay reports whether a split forwards the messages of a queue, judging by the policy that protects it. That includes outboxes.
// A queue whose policy the broker has not reported is not known to be a relay.
func IsRelay(q *broker.Queue) bool { return q.Policy != nil && broker.OfRelay(*q.Policy) }

// OfExchange returns the owner of an exchange.
func OfExchange(e *broker.Exchange) Owner { return ofDeclared(e.Name, e.Arguments) }

func ofDeclared(name string, arguments map[string]any) Owner {
	owner := OfName(name)
	if owner == Application && arguments[MadeFor] != nil {
		return QueuePolicy
	}
	return owner
}

// OfPolicy returns the owner of a policy or an operator policy. Carried policies count as a migration's, also if a split wrote them.
func OfPolicy(name string) Owner {
	switch {
	case name == broker.UnlimitedPolicy:
		return WorkloadCluster
	case strings.HasPrefix(name, KeeperPrefix):
		return QueuePolicy
	case strings.HasPrefix(name, CarriedPrefix):
		return Migration
	}
	return OfName(name)
}

// OfUser returns the owner of a user.
func OfUser(name string, tags []string) Owner {
	if name == AdminUser {
		return WorkloadCluster
	}

	for _, tag := range tags {
		if strings.HasPrefix(tag, UserTagPrefix) {
			return WorkloadUser
		}
		if tag == BenchmarkTag {
			return Benchmark
		}
	}
	return OfName(name)
}

// IsUserOfNamespace reports whether the tags are those of the user of a WorkloadUser in a namespace.
func IsUserOfNamespace(tags []string, namespace string) bool {
	return slices.ContainsFunc(tags, func(tag string) bool { return strings.HasPrefix(tag, UserTagPrefix+namespace+"/") })
}

// OfVHost returns the owner of a vhost.
func OfVHost(name string) Owner {
	if name == broker.PrivateEventVHost {
		return Split
	}
	if strings.HasPrefix(name, BenchmarkTag+"-") {
		return Benchmark
	}
	return Application
}
