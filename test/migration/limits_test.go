//go:build broker && (!suite || suite_migration_long)

package migration

import (
	"regexp"
	"slices"
	"strconv"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// named waits for a blocker, and returns the number that its fix names.
func (m *mesh) named(code split.Code) (value int) {
	m.t.Helper()
	m.await("the blocker "+string(code), func(s *v1alpha1.ClusterSplitStatus) bool {
		for i := 0; s.Plan != nil && i < len(s.Plan.Findings); i++ {
			if f := s.Plan.Findings[i]; f.Reason == string(code) && f.InTheWay {
				m.t.Log(f.Examples)
				value, _ = strconv.Atoi(regexp.MustCompile(`(\d+)\)$`).FindStringSubmatch(f.Examples[0])[1])
			}
		}
		return value > 0
	})
	return value
}

func TestLinksLeaveTheConnectionsOfApplications(t *testing.T) {
	parallelInTurn(t)
	m := newMesh(t, "limits", "3.10.8", nil, v1alpha1.SplitClass{Name: "a", Queues: []string{`^a\.`}})
	from := newTenant(t, m.brokers[source], "limits")
	must(t, from.api.PermitAll(t.Context(), m.brokers[source].Username, from.vhost))
	for i := range 12 {
		from.queue("a."+strconv.Itoa(i), nil)
	}
	limit := broker.Limit{Of: from.vhost, Name: broker.MaxConnections, Value: 10}
	ofUser := broker.Limit{OfUser: true, Of: from.target.Username, Name: broker.MaxChannels, Value: 40}
	for _, l := range []broker.Limit{limit, ofUser, {Of: from.vhost, Name: broker.MaxQueues, Value: 20}} {
		must(t, from.api.PutLimit(t.Context(), l))
	}
	m.apply()
	limit.Value = m.named(split.LimitTooLow)
	must(t, from.api.PutLimit(t.Context(), limit))
	m.approve()
	m.awaitTrue(v1alpha1.ConditionMoved, v1alpha1.ConditionReady, v1alpha1.ConditionExecutable)
	from.send(letters(3, "", "a.0", ""))
	to := m.on("a", from)
	to.gets("a.0", 3, "a.0")

	carried, err := to.api.Limits(t.Context())
	must(t, err)
	if !slices.Contains(carried, ofUser) || len(carried) != 3 {
		t.Errorf("the target has the limits %v", carried)
	}
	for range limit.Value { // applications get as many as the source's limit admits
		_, done := to.channel()
		defer done()
	}
	must(t, to.api.PutLimit(t.Context(), broker.Limit{Of: from.vhost, Name: broker.MaxConnections, Value: 14}))
	m.degraded("max-connections", "refuses applications")
	must(t, to.api.DeleteLimit(t.Context(), limit))
	m.awaitTrue(v1alpha1.ConditionReady, v1alpha1.ConditionExecutable)
}

// holdsALargeMessage applies a split of one queue, whose first message is above the default limit of RabbitMQ 4.
func holdsALargeMessage(t *testing.T, class string) (m *mesh, from *tenant) {
	m = newMesh(t, "large-"+class, "3.10.8", nil,
		v1alpha1.SplitClass{Name: class, Queues: []string{"^q$"}, QueueType: v1alpha1.SplitToClassic})
	from = newTenant(t, m.brokers[source], "large")
	must(t, from.api.PermitAll(t.Context(), m.brokers[source].Username, from.vhost))
	from.queue("q", nil)
	from.send(append([]letter{{"", "q", amqp.Publishing{MessageId: "large", Body: make([]byte, 17<<20)}}}, letters(10, "", "q", "")...))
	m.object.Spec.MaxMessageSize = nil
	m.apply()
	return m, from
}

func TestALargeMessageMovesAfterTheNamedFix(t *testing.T) {
	parallelInTurn(t)
	m, from := holdsALargeMessage(t, "a")
	size := strconv.Itoa(m.named(split.MessagesTooLarge))

	var c v1alpha1.WorkloadCluster
	must(t, lab.Kube.Get(t.Context(), client.ObjectKey{Namespace: m.object.Namespace, Name: "a"}, &c))
	before := client.MergeFrom(c.DeepCopy())
	c.Spec.Config = append(c.Spec.Config, v1alpha1.ConfigLine{Key: "max_message_size", Value: size})
	must(t, lab.Kube.Patch(t.Context(), &c, before))
	_, err := m.brokers["a"].Run("rabbitmqctl", "eval", // as the restart of its pod does
		"application:set_env(rabbit, max_message_size, "+size+"), persistent_term:put(max_message_size, "+size+").")
	must(t, err)
	m.approve()
	m.awaitTrue(v1alpha1.ConditionMoved, v1alpha1.ConditionReady)
	m.on("a", from).gets("q", 11, "q")
}

func TestRelaysRunOnATargetOf310(t *testing.T) {
	parallelInTurn(t)
	m, from := holdsALargeMessage(t, legacyTarget)
	m.approve()
	m.awaitTrue(v1alpha1.ConditionMoved, v1alpha1.ConditionReady)
	m.on(legacyTarget, from).gets("q", 11, "q")
}
