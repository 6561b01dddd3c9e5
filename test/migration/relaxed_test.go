//go:build broker && (!suite || suite_migration_long)

package migration

import (
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Before RabbitMQ 4.0, relaxed checks accept a declaration without a type only in a vhost that has a default queue type.
func TestRelaxedChecksNeedADefaultQueueTypeBefore4(t *testing.T) {
	if !*long {
		t.Skip("it needs images of 3.12 and 3.13: run with -long")
	}
	parallelInTurn(t)
	for _, version := range []string{"3.12", "3.13"} {
		t.Run(version, func(t *testing.T) {
			v := newTenant(t, start(t, version, "relaxed-"+nameOf(t)), "relaxed")
			v.queue("q", table{"x-queue-type": "quorum"})
			accepts := func(want broker.Redeclaration) {
				t.Helper()
				declares := func(arguments amqp.Table) bool {
					channel, done := v.channel()
					defer done()
					_, err := channel.QueueDeclare("q", true, false, false, false, arguments)
					return err == nil
				}
				seen := broker.Redeclaration{Untyped: declares(nil), Classic: declares(amqp.Table{"x-queue-type": "classic"})}
				probed, err := v.api.Redeclaration(t.Context(), v.vhost, "probe")
				if err != nil || seen != want || probed != want {
					t.Errorf("clients see %+v and the probe %+v, want %+v (%v)", seen, probed, want, err)
				}
			}
			accepts(broker.Redeclaration{})
			_, err := v.at.Run("rabbitmqctl", "eval", "application:set_env(rabbit, quorum_relaxed_checks_on_redeclaration, true).")
			must(t, err)
			accepts(broker.Redeclaration{Classic: true})
			if kind, err := v.api.DefaultQueueType(t.Context(), v.vhost); kind != "" || err != nil {
				t.Errorf("a new vhost reports the default queue type %q (%v)", kind, err)
			}
			must(t, v.api.SetDefaultQueueType(t.Context(), v.vhost, broker.Classic))
			accepts(broker.Redeclaration{Untyped: true, Classic: true})
		})
	}
}
