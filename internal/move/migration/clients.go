package migration

import (
	"fmt"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/movable"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Clients is what is known about the compatibility of applications with quorum queues.
type Clients struct {
	// GlobalQoS has one consumer for each queue that is consumed on a channel with a global prefetch limit.
	GlobalQoS map[string]broker.Consumer
	// Unknown is why the source did not list its channels; "" if it did, or was not asked.
	Unknown string
	// Redeclaration is how the target treats declarations of quorum queues; nil if it was not asked.
	Redeclaration *broker.Redeclaration
	// ProbeFailure is why Redeclaration is unknown although it was asked.
	ProbeFailure string
}

// ChecksQoS reports whether Clients.GlobalQoS is needed: some queue is still to become a quorum queue.
func ChecksQoS(m *v1alpha1.QueueMigration) bool {
	ledger, _ := Ledger(m)
	for i, step := range ledger {
		pending := step == Waits || (m.Spec.InPlace() && !step.Gone())
		if pending && m.Spec.Queues[i].Type == v1alpha1.SplitToQuorum && !m.Spec.Cancel {
			return true
		}
	}
	return false
}

// ChecksRedeclaration reports whether Clients.Redeclaration is needed. A ClusterSplit checks it in its plan, and a migration that has
// begun to convert queues is not stopped by it.
func ChecksRedeclaration(in Input) bool {
	m := in.Object
	if m.Spec.ClientsDeclareQuorum || m.Spec.Cancel || ofSplit(m) {
		return false
	}

	ledger, _ := Ledger(m)
	p := pass{in: in, source: byName(in.Source)}
	var waiting, begun bool
	for i, step := range ledger {
		waiting = waiting || (p.retypes(i) && step == Waits)
		begun = begun || (p.retypes(i) && step != Waits)
	}

	// In place, the steps prove nothing: a queue may have been a quorum queue already, or have the transit queue of another migration.
	if m.Spec.InPlace() {
		begun = m.Status.LongestPause != nil
	}
	return waiting && !begun
}

// SetsDefaultQueueType reports whether a migration may give its vhost the default queue type that relaxed checks need.
func SetsDefaultQueueType(m *v1alpha1.QueueMigration) bool {
	return !m.Spec.Paused && (m.Spec.Approved || !m.Spec.InPlace())
}

// ProbeName is the name of the temporary queue that Clients.Redeclaration is tested with.
func ProbeName(m *v1alpha1.QueueMigration) string {
	return Prefix(m.Namespace+"/"+m.Name) + short("") + "-probe"
}

// incompatible reports why the applications of a queue would fail once it is a quorum queue; "" if none is known to.
func (p *pass) incompatible(i int) string {
	if !p.retypes(i) {
		return ""
	}
	clients, can := p.in.Clients, p.in.Target.Capabilities
	rejects := movable.RejectsGlobalPrefetch(broker.Quorum, can)
	if c, found := clients.GlobalQoS[p.name(i)]; found && rejects {
		return fmt.Sprintf("connection %s of user %s consumes it with a global prefetch limit (basic.qos with global=true), which "+
			"quorum queues reject: switch the application to a per-consumer limit", c.Connection, c.User)
	}
	if clients.Unknown != "" && rejects && p.ledger[i] == Waits { // a failed read does not reverse a queue that has begun
		return "Warren cannot check its consumers for a global prefetch limit, which quorum queues reject: " + clients.Unknown +
			". The source needs statistics enabled"
	}
	return p.rejectsDeclarations(i)
}

// rejectsDeclarations reports why clients that declare a queue without a type would fail once it is a quorum queue; "" if they would not.
func (p *pass) rejectsDeclarations(i int) string {
	const (
		rejected = "as a quorum queue, it would reject clients that declare it without a type or as classic (406): "
		wayOut   = "; or set spec.clientsDeclareQuorum: true if no application declares it that way"
	)

	accepts := p.in.Clients.Redeclaration
	switch {
	case p.ledger[i] != Waits: // a queue that has begun finishes
		return ""
	case p.in.Clients.ProbeFailure != "":
		return "Warren cannot test which declarations a quorum queue accepts: " + p.in.Clients.ProbeFailure + wayOut
	case accepts == nil:
		return ""
	case !accepts.Classic:
		return rejected + p.in.Target.Capabilities.RedeclarationAdvice() + wayOut
	case !accepts.Untyped && SetsDefaultQueueType(p.in.Object): // otherwise nothing begins, and Warren has yet to set it
		return rejected + "set the vhost's default queue type to classic" + wayOut
	}
	return ""
}
