//go:build broker && (!suite || suite_migration_long)

package migration

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// An application binds a queue again and again, and removes each binding as soon as the other cluster has it.
func TestRelaysFollowEvents(t *testing.T) {
	parallelInTurn(t)
	m, from := oneClass(t, "events", broker.EventPlugin)
	from.queue("q", nil, "ev", "stays")
	m.apply()
	m.approve()
	m.awaitTrue(v1alpha1.ConditionRelaysHealthy)
	to := m.on("a", from)
	var delays []time.Duration
	for i := range 150 {
		b := broker.Binding{VHost: from.vhost, Source: "ev", Destination: "q", RoutingKey: fmt.Sprint("key-", i)}
		began := time.Now()
		must(t, from.api.PutBinding(t.Context(), b))
		for copied := false; !copied && time.Since(began) < patience && sleep(t.Context(), 20*time.Millisecond); {
			all, err := to.api.Bindings(t.Context(), to.vhost)
			must(t, err)
			copied = slices.ContainsFunc(all, func(has broker.Binding) bool { return has.RoutingKey == b.RoutingKey })
		}
		delays = append(delays, time.Since(began))
		must(t, from.api.DeleteBinding(t.Context(), b))
		if i == 100 {
			m.operator.Kill()
			m.program.start()
		}
	}
	slices.Sort(delays)
	t.Logf("a new binding was on the other cluster after %s (P50), %s (P99)", delays[len(delays)/2], delays[len(delays)*99/100])
	until(t, "the operator has taken all events", func() bool {
		q, err := admin(t, m.brokers[source]).Queue(t.Context(), "/", relay.EventQueue(m.object, relay.Source))
		return err == nil && link.Empty(&q)
	})
	for _, v := range []*tenant{from, to} {
		until(t, "only the first binding is left", func() bool {
			keys := slices.DeleteFunc(v.topology().Bindings, func(b broker.Binding) bool { return b.Source != "ev" })
			return len(keys) == 1 && keys[0].RoutingKey == "stays"
		})
	}
}
