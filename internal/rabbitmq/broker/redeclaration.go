package broker

// RelaxedRedeclarationKey is the rabbitmq.conf key that lets clients declare an existing quorum queue as a classic queue.
const RelaxedRedeclarationKey = "quorum_queue.property_equivalence.relaxed_checks_on_redeclaration"

// Redeclaration reports which declarations of an existing quorum queue a vhost accepts.
type Redeclaration struct {
	// Untyped declarations have no x-queue-type; Classic ones have x-queue-type: classic.
	Untyped, Classic bool
}

// RedeclarationAdvice says how to make this version accept both kinds of declaration. Before RabbitMQ 4.0, the vhost also needs a default
// queue type, which splits and migrations set themselves.
func (c Capabilities) RedeclarationAdvice() string {
	if !c.RelaxedDeclarations {
		return "upgrade to RabbitMQ 3.11.16 or later, which can accept them"
	}
	return "add {key: " + RelaxedRedeclarationKey + `, value: "true"} to spec.config of the WorkloadCluster ` +
		"(on another broker, set that key in rabbitmq.conf, and restart its nodes)"
}
