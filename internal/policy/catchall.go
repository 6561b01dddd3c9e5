package policy

import (
	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// RestSuffix ends the name of the alternate exchange of spec.defaults.deadLetter.
const RestSuffix = ".unrouted"

// Catches reports whether a binding is the one through which the queue of spec.defaults.deadLetter gets all remaining dead letters.
func (d *DefaultDeadLetters) Catches(b broker.Binding) bool {
	if !BindsAll(b) || b.Destination != d.Queue.Name {
		return false
	}

	// An exchange that existed before has no alternate exchange, so the queue is bound to it directly.
	return b.Source == d.Rest.Name || b.Source == d.Exchange.Name
}

// BindsAll reports whether a binding has the form with which spec.defaults.deadLetter gives a queue all messages of an exchange.
func BindsAll(b broker.Binding) bool {
	anyKey := b.RoutingKey == "" || b.RoutingKey == "#"
	return anyKey && !b.ToExchange && len(b.Arguments) == 0
}

// DefaultDeadLettersByVHost is DefaultDeadLettersOf for all vhosts. c is nil for a cluster that Warren does not run.
func DefaultDeadLettersByVHost(c *v1alpha1.WorkloadCluster) map[string]*DefaultDeadLetters {
	if c == nil {
		return nil
	}

	all := map[string]*DefaultDeadLetters{}
	for _, vhost := range DefaultVHosts(c) {
		all[vhost] = DefaultDeadLettersOf(c, vhost)
	}
	return all
}
