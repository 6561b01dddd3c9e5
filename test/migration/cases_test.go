//go:build broker && (!suite || suite_test_broker)

package migration

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/closure"
	"github.com/warren-mq/warren/internal/move/migration"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/brokers"
)

// The field cases of moves. Each has its own vhost and operator on the shared brokers.
func TestAMoveChangesNothing(t *testing.T) {
	t.Parallel()
	overlap(t, map[string]func(*testing.T){
		"mirrored-policy":       mirroredPolicy,
		"mirrored-queuepolicy":  mirroredQueuePolicy,
		"routing-key-in-place":  func(t *testing.T) { routingKey(t, now, now) },
		"routing-key-shovel":    func(t *testing.T) { routingKey(t, old, now) },
		"expiry-in-transit":     expiryInTransit,
		"global-qos":            globalQoS,
		"strict-target":         strictTarget,
		"pruned-conversion":     prunedConversion,
		"earlier-release":       earlierRelease,
		"applied-again":         appliedAgain,
		"secret-deleted":        secretDeleted,
		"lost-binding":          lostBinding,
		"shortfall-is-reported": shortfallIsReported,
	})
}

var toDLX = table{"x-dead-letter-exchange": "dlx"}

// RabbitMQ skips a policy with ha-mode for a quorum queue. The queue keeps the other keys, and the classic queue keeps its mirrors.
func mirroredPolicy(t *testing.T) {
	v, _ := tenants(t, old, old)
	v.orders(nil)
	v.policy("ha", "q", table{"ha-mode": "all", "dead-letter-exchange": "dlx", "max-length": 1000})
	keepsItsPolicy(newMove(v, v, "q"))
}

// The same with a QueuePolicy, which applies to the queue again once it no longer asks for mirrors.
func mirroredQueuePolicy(t *testing.T) {
	v, _ := tenants(t, old, old)
	v.orders(nil)
	m := newMove(v, v, "q")
	p := &v1alpha1.QueuePolicy{ObjectMeta: metav1.ObjectMeta{Namespace: v.vhost, Name: "ha"}, Spec: v1alpha1.QueuePolicySpec{
		ConnectionSecretRef: m.object.Spec.Source.ConnectionSecretRef, VHost: v.vhost, Pattern: "^q$", PolicyName: "ha",
		AcceptDataLoss: true,
		Replication:    v1alpha1.ReplicationSpec{Mode: v1alpha1.HATwo},
		QuorumDecision: &v1alpha1.QuorumDecision{By: "2099-01-01", Owner: "team"},
		DeadLetter:     &v1alpha1.DeadLetterSpec{Exchange: "dlx"},
		Limits:         &v1alpha1.QueueLimits{MaxLength: new(int64(1000)), Overflow: v1alpha1.DropHead},
	}}
	must(t, lab.Kube.Create(t.Context(), p))
	applies := func() bool {
		queues, err := v.api.Queues(t.Context(), v.vhost, broker.WithoutCounts)
		must(t, err)
		return slices.ContainsFunc(queues, func(q broker.Queue) bool { return q.Name == "q" && q.Policy != nil && *q.Policy == "ha" })
	}
	await(t, p, "the QueuePolicy applies", applies)
	keepsItsPolicy(m)
	before := p.DeepCopy()
	p.Spec.Replication, p.Spec.QuorumDecision = v1alpha1.ReplicationSpec{Mode: v1alpha1.ReplicationQuorum}, nil
	must(t, lab.Kube.Patch(t.Context(), p, client.MergeFrom(before)))
	await(t, p, "the QueuePolicy applies again", applies)
}

func keepsItsPolicy(m *move) {
	t, v := m.t, m.from
	m.apply()
	m.await("q is converted", func(s *v1alpha1.QueueMigrationStatus) bool {
		queues, err := v.api.Queues(t.Context(), v.vhost, broker.WithoutCounts)
		must(t, err)
		for _, q := range queues {
			is := q.EffectiveDefinition
			kept := is["dead-letter-exchange"] == "dlx" && is["max-length"] == int64(1000) &&
				(q.Type == broker.Quorum || is["ha-mode"] != nil)
			if q.Name == "q" && is != nil && !kept {
				t.Fatalf("the %s queue has %v", q.Type, is)
			}
		}
		return s.Ledger == "M"
	})
	m.finishes()
	v.send(letters(10, "ev", "order.created", ""))
	v.take("q", every)
	v.gets("dead", 10, "order.created")
}

func routingKey(t *testing.T, source, target *brokers.Broker) {
	from, to := tenants(t, source, target)
	from.orders(toDLX)
	from.send(letters(500, "ev", "order.created", ""))
	m := newMove(from, to, "q", "dead")
	m.apply()
	m.finishes()
	channel, done := to.channel()
	for range 25 { // more than the default delivery limit of RabbitMQ 4
		d, _, err := channel.Get("q", false)
		must(t, err)
		must(t, d.Reject(true))
	}
	done()
	until(t, "q has all its messages", func() bool { return to.ready("q")+to.ready("dead") >= 500 })
	if n := to.ready("dead"); n > 0 {
		t.Errorf("%d messages hit a delivery limit that the old queue did not have", n)
	}
	to.take("q", every)
	to.gets("dead", 500, "order.created")
}

// Messages expire in the transit queue while the round waits for another queue.
func expiryInTransit(t *testing.T) {
	v, _ := tenants(t, old, old)
	v.orders(toDLX)
	v.queue("slow", nil)
	v.queue("feeder", table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "slow"})
	v.send(letters(1, "", "feeder", ""))
	m := newMove(v, v, "q", "slow")
	m.apply()

	// Messages that were published earlier could expire in q while the move is still starting.
	m.await("the round waits", func(s *v1alpha1.QueueMigrationStatus) bool { return s.Ledger == "HH" })
	v.send(letters(2000, "ev", "order.created", "40000"))
	until(t, "the messages have expired", func() bool { return v.ready("dead") >= 2000 || !sleep(t.Context(), 2*time.Second) })
	inTransit := 0
	for _, d := range v.take("dead", nil) {
		if strings.HasPrefix(fmt.Sprint(d.Headers["x-first-death-queue"]), "warren-") {
			inTransit++
		}
	}
	if t.Logf("%d messages expired in the transit queue", inTransit); inTransit == 0 {
		t.Error("the case did not occur")
	}
}

func globalQoS(t *testing.T) {
	v, _ := tenants(t, old, old)
	v.queue("q", nil)
	channel, done := v.channel()
	must(t, channel.Qos(10, 0, true))
	_, err := channel.Consume("q", "", false, false, false, false, nil)
	must(t, err)
	connection := ""
	until(t, "the statistics show the consumer", func() bool {
		found, err := v.api.GlobalQoS(t.Context(), v.vhost)
		must(t, err)
		connection = found["q"].Connection
		return connection != ""
	})
	m := newMove(v, v, "q")
	m.apply()
	m.blockedBy(connection, v.vhost)
	done()
	m.finishes()
}

// A target without relaxed redeclaration checks blocks the move, and so does a dead-letter queue that would stay behind.
func strictTarget(t *testing.T) {
	from, to := tenants(t, old, now)
	from.orders(toDLX)
	m := newMove(from, to, "q")
	m.apply()
	m.blockedBy(fmt.Sprintf("dead-lettered messages of %s", "q"), fmt.Sprintf("queue %s", "dead"))
	m.remove()
	m.object.Spec.ClientsDeclareQuorum, m.object.Spec.Queues[0].Name = false, "dead"
	m.apply()
	m.blockedBy(broker.RelaxedRedeclarationKey)
	if left := to.helpers(); len(left) > 0 {
		t.Errorf("left on the target: %v", left)
	}
}

func prunedConversion(t *testing.T) {
	v, _ := tenants(t, old, old)
	v.orders(toDLX)
	v.queue("slow", nil)
	v.queue("feeder", table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "slow"})
	v.send(append(letters(1000, "ev", "order.created", ""), letters(1, "", "feeder", "")...))
	m := newMove(v, v, "q", "slow")
	m.apply()
	m.await("messages are in the transit queue", func(s *v1alpha1.QueueMigrationStatus) bool {
		return s.Messages != nil && s.Messages.Held > 0
	})
	m.prune()
	v.take("feeder", nil)
	m.start()
	m.apply()
	m.finishes()
	v.gets("q", 1000, "order.created")
}

// The previous release was interrupted with a closed vhost, and its shovel publishes straight to a transit queue without dead-lettering.
func earlierRelease(t *testing.T) {
	v, _ := tenants(t, old, old)
	v.orders(toDLX)
	v.send(letters(400, "", "q", ""))
	m := newMove(v, v, "q")
	m.operator.Kill()
	m.apply()
	transit := migration.Prefix(string(m.object.UID)) + "8e35c2cd3bf6641b" // the hash of q
	v.queue(transit, table{"x-queue-type": "quorum", "warren-stands-for": `{"name":"q","arguments":{"x-dead-letter-exchange":"dlx"}}`})
	v.putShovel(transit+"-out", table{"src-uri": broker.Within(v.vhost), "src-queue": "q", "dest-uri": broker.Within(v.vhost),
		"dest-queue": transit})
	until(t, "the transit queue has the messages", func() bool { return v.ready(transit) == 400 })
	must(t, v.api.PutExchange(t.Context(), closure.Exclusive(string(m.object.UID), nil).Marker(v.vhost)))
	must(t, v.api.PutLimit(t.Context(), broker.Limit{Of: v.vhost, Name: broker.MaxConnections}))
	m.object.Status = v1alpha1.QueueMigrationStatus{Ledger: "H", InFlight: []v1alpha1.MovingQueue{{Name: "q", Since: metav1.Now()}}}
	must(t, lab.Kube.Status().Update(t.Context(), m.object))
	m.start()
	m.hasEvent("VHostOpened")
	m.operator.Kill() // so that it does not rest for two minutes after that round
	m.start()
	m.finishes()
	if n := len(v.take("q", nil)); n != 400 {
		t.Errorf("q has %d of 400 messages", n)
	}
}

func (v *tenant) putShovel(name string, definition table) {
	v.t.Helper()
	body, err := json.Marshal(table{"value": definition})
	must(v.t, err)
	address := v.target.URL + "/api/parameters/shovel/" + v.vhost + "/" + name
	request, err := http.NewRequestWithContext(v.t.Context(), http.MethodPut, address, bytes.NewReader(body))
	must(v.t, err)
	request.SetBasicAuth(v.target.Username, v.target.Password)
	answer, err := http.DefaultClient.Do(request)
	must(v.t, err)
	must(v.t, answer.Body.Close())
	if answer.StatusCode != http.StatusCreated {
		v.t.Fatalf("put shovel: %s", answer.Status)
	}
}

// A finished migration is deleted and applied again: while the old queue exists, after it was removed, and without the routes.
func appliedAgain(t *testing.T) {
	from, to := tenants(t, old, now)
	from.queue("q", nil, "amq.direct", "key")
	m := newMove(from, to, "q")
	m.apply()
	m.finishes()
	until(t, "the routes lead to the target", func() bool { return strings.Contains(m.routes(), "Settled") })
	before := m.routes()
	again := func() {
		m.apply()
		m.await("it has a status", func(s *v1alpha1.QueueMigrationStatus) bool { return s.Ledger != "" })
		if !meta.IsStatusConditionTrue(m.object.Status.Conditions, v1alpha1.ConditionMoved) {
			t.Fatalf("it starts over: %+v", m.object.Status)
		}
	}
	m.remove()
	m.object.Spec.SourceRetention = &metav1.Duration{}
	again()
	m.await("the old queue is removed", func(s *v1alpha1.QueueMigrationStatus) bool {
		if is := m.routes(); is != before {
			t.Fatalf("the routes changed to %s", is)
		}
		return meta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionOldQueuesRemoved)
	})
	m.remove()
	from.refuses(letter{key: "q"}, letter{exchange: "amq.direct", key: "key"})
	routes := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: m.object.Namespace, Name: migration.RoutesName(m.object)}}
	must(t, lab.Kube.Delete(t.Context(), routes))
	again()
	await(t, routes, "the routes are as before", func() bool { return routes.Data[migration.KeyRoutes] == before })
}

// The namespace controller deletes the connection Secrets along with the migration.
func secretDeleted(t *testing.T) {
	from, to := tenants(t, old, now)
	from.queue("q", nil)
	guest, user := from.api, from.vhost+"-fenced"
	must(t, guest.PutUser(t.Context(), broker.User{Name: user, Password: "secret"}))
	m := newMove(from, to, "q")
	m.object.Spec.FencedUsers = []string{user}
	m.apply()
	m.finishes()
	for _, name := range []string{"source", "target"} {
		must(t, lab.Kube.Delete(t.Context(), &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: m.object.Namespace, Name: name}}))
	}
	m.await("the Secrets are missed", func(s *v1alpha1.QueueMigrationStatus) bool {
		return meta.IsStatusConditionFalse(s.Conditions, v1alpha1.ConditionBrokerReachable)
	})
	m.remove()
	limits, err := guest.Limits(t.Context())
	must(t, err)
	if slices.ContainsFunc(limits, func(l broker.Limit) bool { return l.Of == user }) {
		t.Error("the fenced user is still locked out")
	}
	m.apply() // an operator that never read the Secrets gives up after a minute
	m.await("it has a finalizer", func(*v1alpha1.QueueMigrationStatus) bool { return len(m.object.Finalizers) > 0 })
	m.operator.Kill()
	m.start()
	m.remove()
}

// An application deletes and declares the target queue while the operator is down. The shovel must not confirm and drop.
func lostBinding(t *testing.T) {
	from, to := tenants(t, old, now)
	from.queue("q", nil)
	from.send(letters(1, "", "q", ""))
	m := newMove(from, to, "q")
	m.apply()
	m.await("the shovel runs", func(s *v1alpha1.QueueMigrationStatus) bool { return s.Ledger == "F" && to.ready("q") == 1 })
	m.operator.Kill()
	must(t, to.api.DeleteQueue(t.Context(), to.vhost, "q"))
	to.queue("q", table{"x-queue-type": "quorum"})
	from.send(letters(100, "", "q", ""))
	m.start()
	m.finishes()
	to.gets("q", 100, "q")
}

func shortfallIsReported(t *testing.T) {
	v, _ := tenants(t, now, now)
	v.queue("q", nil)
	v.send(letters(1000, "", "q", ""))
	m := newMove(v, v, "q")
	m.object.Spec.Queues = append(m.object.Spec.Queues, v1alpha1.MigratedQueue{Name: "slow", Type: v1alpha1.SplitToQuorum})
	v.queue("slow", nil)
	v.queue("feeder", table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "slow"})
	v.send(letters(1, "", "feeder", ""))
	m.apply()
	m.await("the transit queue has all", func(s *v1alpha1.QueueMigrationStatus) bool {
		return s.Messages != nil && s.Messages.Held == 1000
	})
	v.take("feeder", nil)
	m.await("messages are back", func(s *v1alpha1.QueueMigrationStatus) bool { return s.Ledger[0] == 'F' && v.ready("q") == 1000 })
	channel, done := v.channel()
	_, err := channel.QueuePurge("q", false)
	must(t, err)
	done()
	m.await("it ends", func(s *v1alpha1.QueueMigrationStatus) bool { return s.Ledger == "MM" })
	s := m.object.Status
	if ready := meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionReady); s.MissingMessages != 1000 ||
		ready.Reason != v1alpha1.ReasonMessagesMissing || !meta.IsStatusConditionFalse(s.Conditions, v1alpha1.ConditionMessagesAccounted) {
		t.Fatalf("the status is %+v", s)
	}
	m.hasEvent(v1alpha1.ReasonMessagesMissing)
}
