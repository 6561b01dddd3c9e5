package migration

import (
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// Link returns the link that an order is about.
func (o ShovelOrder) Link(m *v1alpha1.QueueMigration) link.Link {
	out := link.Link{VHost: m.Spec.VHost, Name: o.Name, Queue: o.Queue, Into: o.Into, Most: o.Most, Mirrored: o.Mirrored}
	if m.Spec.InPlace() {
		out.Direction = link.Local
	}
	return out
}

// IsInlet reports whether an exchange is the inlet of a shovel.
func IsInlet(exchange string) bool {
	return strings.HasSuffix(exchange, link.InletSuffix) && helperName.MatchString(exchange)
}

// Declared returns the shovels of a vhost by name. An inlet without a shovel counts as a shovel that still has to be cleaned up.
func Declared(shovels []broker.Shovel, v *topology.Vhost) map[string]Shovel {
	out, bound := map[string]Shovel{}, map[string]bool{}
	for _, e := range v.Exchanges {
		if IsInlet(e.Name) {
			out[strings.TrimSuffix(e.Name, link.InletSuffix)] = Shovel{}
		}
	}
	for _, b := range v.Bindings {
		if IsInlet(b.Source) {
			bound[b.Source] = true
		}
	}
	for _, s := range shovels {
		if s.VHost == v.Name {
			out[s.Name] = Shovel{Declared: true, Most: s.Most, FailoverSafe: s.FailoverSafe, NoInlet: !bound[s.Destination.Exchange],
				Remote: s.Remote}
		}
	}
	return out
}
