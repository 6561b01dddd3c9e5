package migration

import (
	"cmp"
	"strings"

	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/policy"
)

// A shovel that publishes straight to a queue replaces each routing key with the queue's name, and dead-lettering by routing key then
// loses the message. So each shovel publishes to an inlet: a private fanout exchange that is bound to the one queue.
//
// An inlet is auto-delete. If its queue or binding is deleted, it goes too, and the shovel fails instead of publishing into an exchange
// that confirms and drops.

const inletSuffix = "-in"

// Inlet returns the exchange that the shovel publishes to, and its binding.
func (o ShovelOrder) Inlet(vhost string) (broker.Exchange, broker.Binding) {
	name := o.Name + inletSuffix
	return broker.Exchange{VHost: vhost, Name: name, Type: "fanout", Durable: true, AutoDelete: true},
		broker.Binding{VHost: vhost, Source: name, Destination: cmp.Or(o.Into, o.Queue)}
}

// IsInlet reports whether an exchange is the inlet of a shovel.
func IsInlet(exchange string) bool {
	return strings.HasSuffix(exchange, inletSuffix) && helperName.MatchString(exchange)
}

// Declared returns the shovels of a vhost by name. An inlet without a shovel counts as a shovel that still has to be cleaned up.
func Declared(shovels []broker.Shovel, v *policy.Vhost) map[string]Shovel {
	out, bound := map[string]Shovel{}, map[string]bool{}
	for _, e := range v.Exchanges {
		if IsInlet(e.Name) {
			out[strings.TrimSuffix(e.Name, inletSuffix)] = Shovel{}
		}
	}
	for _, b := range v.Bindings {
		if IsInlet(b.Source) {
			bound[b.Source] = true
		}
	}
	for _, s := range shovels {
		if s.VHost == v.Name {
			out[s.Name] = Shovel{Declared: true, Most: s.Most, NoInlet: !bound[s.Destination.Exchange]}
		}
	}
	return out
}
