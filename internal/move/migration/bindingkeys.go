package migration

import (
	"fmt"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// rejectedBinding reports a binding on the way to a queue that the target would not accept; "" for none.
func (p *pass) rejectedBinding(queue string) string {
	return p.onTheWay("rejected", queue, func(b broker.Binding) string {
		return firstRejected([]broker.Binding{b}, p.in.Source.Exchanges, p.in.Target.Capabilities)
	})
}

// rejectedBindingHere is rejectedBinding for a conversion in place, which binds only the queue again. An upgraded cluster keeps bindings
// that it would not accept any more.
func (p *pass) rejectedBindingHere(queue string) string {
	return firstRejected(p.into[end{name: queue}], p.in.Source.Exchanges, p.in.Source.Capabilities)
}

func firstRejected(bindings []broker.Binding, exchanges []broker.Exchange, can broker.Capabilities) string {
	for _, b := range bindings {
		if can.RejectsBinding(b, exchanges) {
			return fmt.Sprintf("its binding %s cannot be created again. %s %s", b.Route(), broker.WildcardRule, broker.WildcardRemedy)
		}
	}
	return ""
}
