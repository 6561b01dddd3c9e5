//go:build broker && (!suite || suite_policy_long)

package policy_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// testLimitsOfDeadLetterQueues sets a length limit on queues that get dead letters at most once, and at least once. No dead letter is
// lost, and the status names the queue whose limit does not hold.
func (m matrix) testLimitsOfDeadLetterQueues(t *testing.T) {
	const count = 100
	const dropping, exceeded = "dead.classic.at-most-once", "dead.quorum.at-most-once"
	s, app := m.scene(t, "dead-letter-limits")
	for _, queueType := range []string{"classic", "quorum"} {
		for _, strategy := range []string{"at-most-once", "at-least-once"} {
			dead := fmt.Sprint("dead.", queueType, ".", strategy)
			app.declare(dead, queueType, nil)
			_, err := app.channel.QueueDeclare("into."+dead, true, false, false, false, amqp.Table{
				"x-queue-type": "quorum", "x-message-ttl": 1, "x-overflow": "reject-publish",
				"x-dead-letter-exchange": "", "x-dead-letter-routing-key": dead, "x-dead-letter-strategy": strategy,
			})
			must(t, err)
		}
	}

	s.apply("p", `^dead\.`, "limits: {maxLength: 10}")
	s.warren()
	s.deleteAsNamed(app, []string{dropping})
	s.settled("p")

	eventually(t, time.Minute, func() error {
		groups := s.get("p").Status.Clusters[0].Queues.NotInForce
		named := len(groups) == 1 && groups[0].Reason == v1alpha1.ReasonUnsupportedForType && slices.Equal(groups[0].Examples, []string{exceeded})
		return unless(named, fmt.Sprintf("%+v", groups))
	})
	app.publish("into."+exceeded, count)
	app.take(exceeded, count)

	// The limit holds, and the other dead letters wait in the queue that they came from.
	const limited = "dead.classic.at-least-once"
	app.publish("into."+limited, count)
	eventually(t, time.Minute, func() error {
		queue, err := app.channel.QueueDeclarePassive(limited, true, false, false, false, nil)
		must(t, err)
		return unless(queue.Messages == 10, fmt.Sprintf("it has %d messages", queue.Messages))
	})
}
