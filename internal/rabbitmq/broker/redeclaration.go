package broker

// RelaxedRedeclarationKey is the rabbitmq.conf key that lets clients declare an existing quorum queue as a classic queue.
const RelaxedRedeclarationKey = "quorum_queue.property_equivalence.relaxed_checks_on_redeclaration"

// Redeclaration reports which declarations of an existing quorum queue a vhost accepts.
type Redeclaration struct {
	// Untyped declarations have no x-queue-type; Classic ones have x-queue-type: classic.
	Untyped, Classic bool
}

// RedeclarationAdvice names the settings that make this version accept both kinds of declaration.
func (c Capabilities) RedeclarationAdvice() string {
	switch {
	case !c.RelaxedDeclarations:
		return "upgrade to RabbitMQ 3.11.16 or later, which can accept them"
	case c.UntypedIsClassic:
		return "set " + RelaxedRedeclarationKey + " = true"
	}
	return "set " + RelaxedRedeclarationKey + " = true, and set the vhost's default queue type to classic"
}
