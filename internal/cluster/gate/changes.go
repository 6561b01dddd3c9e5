package gate

import (
	"fmt"
	"maps"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
)

// Usage is what the applications of a cluster have and do, as far as the changes of an upgrade depend on it.
type Usage struct {
	Queues  []broker.Queue
	Clients broker.Clients
	// ManyWildcards are the bindings that exceed the limit on wildcards.
	ManyWildcards []broker.Binding
}

// FoundChange is a change of an upgrade with what it affects in one cluster.
type FoundChange struct {
	broker.Change
	// Affected are queues, clients or bindings, sorted. Broken are those of them that would lose messages or stop working.
	Affected, Broken []string
	// Unknown is why Affected may be wrong; "" if the broker has reported all that matters.
	Unknown string
	// Unlimited are the vhosts that still need the operator policy broker.UnlimitedPolicy.
	Unlimited []string
	// Unprotected are the relays that have yet to get the limit of that policy from their split.
	Unprotected []string
}

// FindChanges applies the changes to a cluster.
func FindChanges(changes []broker.Change, u Usage) (out []FoundChange) {
	for _, change := range changes {
		found := FoundChange{Change: change}
		found.addQueues(u)
		found.addClients(u.Clients)
		found.addBindings(u.ManyWildcards)
		if change.Breaks && !change.Kept {
			found.Broken = found.Affected
		}
		slices.Sort(found.Affected)
		slices.Sort(found.Broken)
		out = append(out, found)
	}
	return out
}

func (f *FoundChange) addQueues(u Usage) {
	var unreported []string
	for i := range u.Queues {
		q := &u.Queues[i]
		switch {
		case ofSplit(q) && f.Name == broker.ChangeDeliveryLimit:
			f.addRelay(q)
		case f.concerns(q):
			f.addQueue(q)
			if f.UnknownFor(q) {
				unreported = append(unreported, Name(q))
			}
		}
	}
	slices.Sort(f.Unlimited)
	f.Unlimited = slices.Compact(f.Unlimited)

	if len(unreported) > 0 {
		f.Unknown = "the broker does not report the policies of " + List(unreported)
	}
}

// concerns reports whether applications could notice the change on a queue. They do not consume a relay, but they do declare it.
func (f *FoundChange) concerns(q *broker.Queue) bool {
	if f.Breaks {
		return !ownership.OfName(q.Name).IsMove()
	}
	return !ownership.OfQueue(q).IsMove()
}

func (f *FoundChange) addQueue(q *broker.Queue) {
	if !f.AffectsQueue(q) {
		return
	}

	f.Affected = append(f.Affected, "queue "+Name(q))
	switch policy := q.OperatorPolicy; {
	case f.Name != broker.ChangeDeliveryLimit:
	case policy == nil || *policy == "":
		f.Unlimited = append(f.Unlimited, q.VHost)
	case *policy != broker.UnlimitedPolicy: // a queue has only one operator policy
		f.Broken = append(f.Broken, fmt.Sprintf("queue %s (which has the operator policy %s)", Name(q), *policy))
	}
}

// addRelay notes a quorum queue of a split without a delivery limit. The policies of relays outrank the InterimPolicy, so the split
// copies its limit into them.
func (f *FoundChange) addRelay(q *broker.Queue) {
	if q.Type != broker.Quorum || q.EffectiveDefinition["delivery-limit"] != nil {
		return
	}

	f.Unlimited = append(f.Unlimited, q.VHost)
	if ownership.IsRelay(q) {
		f.Unprotected = append(f.Unprotected, Name(q))
	}
}

// AwaitsRelays returns what an upgrade waits for once its vhosts have the InterimPolicy; "" for nothing.
func (f Upgrade) AwaitsRelays() string {
	for _, change := range f.Found.Changes {
		if len(change.Unprotected) > 0 && !slices.Contains(f.Accepted, change.Name) {
			return fmt.Sprintf("waiting for a ClusterSplit to protect its relays from the default delivery limit: %s. If this lasts, check "+
				"that the ClusterSplit exists and is ready, or add %s to the annotation %s", List(change.Unprotected), change.Name,
				v1alpha1.AnnotationAcceptChanges)
		}
	}
	return ""
}

func (f *FoundChange) addClients(clients broker.Clients) {
	if !f.OfClients() {
		return
	}
	if clients.ByVHost == nil {
		f.Unknown = clients.Unknown
	}
	found := map[string]bool{}
	for _, connections := range clients.ByVHost {
		for _, c := range connections {
			if f.AffectsClient(c.Wire) {
				found["user "+c.User+" at "+c.Host] = true
			}
		}
	}
	f.Affected = slices.AppendSeq(f.Affected, maps.Keys(found))
}

func (f *FoundChange) addBindings(bindings []broker.Binding) {
	if !f.OfBindings() {
		return
	}
	for _, b := range bindings {
		f.Affected = append(f.Affected, fmt.Sprintf("binding %s in vhost %s", b.Route(), b.VHost))
	}
}

// breaking are the changes that would break something, and that the user has not accepted.
func (f Upgrade) breaking() (reasons []string) {
	for _, change := range f.Found.Changes {
		if len(change.Broken) > 0 && !slices.Contains(f.Accepted, change.Name) {
			reasons = append(reasons, fmt.Sprintf("%s %s To upgrade anyway, add %s to the annotation %s. This affects %s", change.Effect,
				change.Remedy, change.Name, v1alpha1.AnnotationAcceptChanges, List(change.Broken)))
		}
	}
	return reasons
}

// unchecked are the changes that may break something which the broker did not report, and that the user has not accepted.
func (f Upgrade) unchecked() (reasons []string) {
	for _, change := range f.Found.Changes {
		mayBreak := change.Breaks && !change.KeptByConfig()
		if mayBreak && change.Unknown != "" && !slices.Contains(f.Accepted, change.Name) {
			reasons = append(reasons, fmt.Sprintf("%s Warren cannot check what this affects: %s. To upgrade anyway, add %s to the annotation %s",
				change.Effect, change.Unknown, change.Name, v1alpha1.AnnotationAcceptChanges))
		}
	}
	return reasons
}

// unlimitedPriority lets any other operator policy win.
const unlimitedPriority = -1_000_000

// InterimPolicy is the operator policy that a vhost gets before its first node runs RabbitMQ 4. The lower of two limits applies, and any
// limit outranks -1, so the limits of policies and arguments stay in effect.
func InterimPolicy(vhost string) broker.Policy {
	return broker.Policy{
		VHost: vhost, Name: broker.UnlimitedPolicy, Pattern: ".*", ApplyTo: broker.ApplyToQuorumQueues, Priority: unlimitedPriority,
		Definition: map[string]any{"delivery-limit": broker.InterimDeliveryLimit},
	}
}

// IsInterim reports whether an operator policy is an InterimPolicy that has not been lifted yet.
func IsInterim(p broker.Policy) bool {
	return p.Name == broker.UnlimitedPolicy && broker.EqualValues(p.Definition["delivery-limit"], broker.InterimDeliveryLimit)
}

// Lifted is an InterimPolicy without a limit. With any limit, a returned message goes to the head of its queue, and blocks the others.
func Lifted(p broker.Policy) broker.Policy {
	p.Definition = maps.Clone(p.Definition)
	p.Definition["delivery-limit"] = int64(-1)
	return p
}
