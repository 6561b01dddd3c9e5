//go:build broker && (!suite || suite_versions_long)

package migration

import (
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// A conversion in place waits for the one setting that its blocker names. Afterwards, an application declares its queues as before: the
// converted one, one that stays classic, and a new one.
func TestVersionsOfDeclarationsAfterAConversion(t *testing.T) {
	versionsLong(t)

	for _, version := range []string{"3.12.13", "3.13.7", "4.1.3"} {
		t.Run(version, func(t *testing.T) {
			t.Parallel()
			name := "declared-" + strings.ReplaceAll(version, ".", "-")
			v := newTenant(t, start(t, version, name), name)
			declare := func(queue string, arguments amqp.Table) {
				t.Helper()
				channel, done := v.channel()
				defer done()
				_, err := channel.QueueDeclare(queue, true, false, false, false, arguments)
				must(t, err)
			}
			declare("jobs", nil)
			declare("stays", nil)

			m := newMove(v, v, "jobs")
			m.object.Spec.ClientsDeclareQuorum = false
			m.apply()
			m.await("the queue is blocked", func(s *v1alpha1.QueueMigrationStatus) bool {
				return len(s.Blocked) == 1 && strings.Contains(s.Blocked[0].Why, broker.RelaxedRedeclarationKey)
			})
			declare("jobs", nil)

			_, err := v.at.Run("rabbitmqctl", "eval", "application:set_env(rabbit, quorum_relaxed_checks_on_redeclaration, true).")
			must(t, err)
			m.await("the queue is converted", func(s *v1alpha1.QueueMigrationStatus) bool {
				return meta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionReady)
			})

			for _, queue := range []string{"jobs", "stays", "later"} {
				declare(queue, nil)
				declare(queue, amqp.Table{"x-queue-type": "classic"})
			}
			queues, err := v.api.Queues(t.Context(), v.vhost)
			must(t, err)
			for _, q := range queues {
				if (q.Type == broker.Quorum) != (q.Name == "jobs") {
					t.Errorf("%s is a %s queue", q.Name, q.Type)
				}
			}
		})
	}
}
