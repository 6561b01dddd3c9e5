//go:build broker

package migration

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/split"
)

// A queue with x-expires has no consumer for six times its lease, while a publisher declares it away from its home. It keeps all its
// messages, as on one broker. Once nobody declares it, it expires everywhere although messages keep coming.
func TestVersionsOfAQueueThatExpires(t *testing.T) {
	if !*long {
		t.Skip("takes some minutes: make versions-long")
	}
	t.Parallel()
	const name, lease = "a.expires", 15 * time.Second
	for _, pair := range [][2]string{{"3.10.8", "4.3.6"}, {"3.13.7", "4.1.3"}, {"4.1.3", "3.13.7"}} {
		t.Run(pair[0]+" to "+pair[1], func(t *testing.T) {
			t.Parallel()
			namespace := "expiry-" + strings.ReplaceAll(pair[0], ".", "-")
			m := layout{source: pair[0], target: pair[1], plugins: split.ShovelPlugins, sourcePlugins: split.ShovelPlugins}.start(t, namespace,
				v1alpha1.SplitClass{Name: "a", Queues: []string{`^a\.`}, Service: true, RollBack: true})
			from := newTenant(t, m.brokers[source], namespace)
			must(t, from.api.PermitAll(t.Context(), m.brokers[source].Username, from.vhost))
			from.exchange("ev", "fanout", nil)
			from.queue("a.lasting", nil)
			m.apply()
			m.approve()
			m.awaitTrue(v1alpha1.ConditionRelaysHealthy)
			away, arguments := m.on("a", from), table{"x-expires": lease.Milliseconds(), "x-queue-type": "classic"}
			channel, done := away.channel()
			defer done()
			sent := 0
			for end := time.Now().Add(6 * lease); time.Now().Before(end); sleep(t.Context(), time.Second) {
				_, err := channel.QueueDeclare(name, true, false, false, false, arguments)
				must(t, err)
				must(t, channel.QueueBind(name, "", "ev", false, nil))
				letter := letters(1, "ev", "key", "")
				letter[0].MessageId, sent = fmt.Sprint(sent), sent+1
				away.send(letter)
			}
			from.gets(name, sent, "key")
			until(t, "the queue has expired on both clusters", func() bool {
				away.send(letters(1, "ev", "key", ""))
				return sleep(t.Context(), time.Second) && !slices.ContainsFunc([]*tenant{from, away}, func(v *tenant) bool {
					queues, err := v.api.Queues(t.Context(), v.vhost)
					return err != nil || slices.ContainsFunc(queues, func(q broker.Queue) bool { return q.Name != "a.lasting" })
				})
			})
			m.awaitTrue(v1alpha1.ConditionRelaysHealthy)
		})
	}
}
