//go:build broker && (!suite || suite_migration_long)

package migration

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
)

// linked has a class a, whose queues share the exchange ev with a queue that stays on a source of 3.10.
func linked(t *testing.T, namespace string, queues map[string]table) (m *mesh, from, to *tenant) {
	m = newMesh(t, namespace, "3.10.8", nil, v1alpha1.SplitClass{Name: "a", Queues: []string{`^a\.`}, Service: true})
	from = newTenant(t, m.brokers[source], namespace)
	must(t, from.api.PermitAll(t.Context(), m.brokers[source].Username, from.vhost))
	from.exchange("ev", "direct", nil)
	from.queue("stays", nil, "ev", "stays")
	for name, arguments := range queues {
		from.queue(name, arguments, "ev", name)
	}
	m.apply()
	m.awaitTrue(v1alpha1.ConditionExecutable)
	return m, from, m.on("a", from)
}

// users returns the permissions of the link users of a cluster.
func (m *mesh) users(cluster string) map[string]broker.Permission {
	logins, err := admin(m.t, m.brokers[cluster]).Logins(m.t.Context())
	must(m.t, err)
	out := map[string]broker.Permission{}
	for name, login := range logins {
		if ownership.OfName(name) == ownership.Split && login.Permissions[0].Read != "^$" {
			out[name] = login.Permissions[0]
		}
	}
	return out
}

// disconnect closes the connections of a user. It uses the management API, because a busy machine takes too long to start rabbitmqctl
// three times within a minute. Errors are only logged, since a listed connection may have ended already.
func disconnect(t *testing.T, api broker.Client, user string) {
	connections, err := api.Connections(t.Context())
	if err != nil {
		t.Logf("cannot list the connections: %v", err)
		return
	}

	for _, c := range connections {
		if c.User != user {
			continue
		}
		if err := api.CloseConnection(t.Context(), c.Name); err != nil {
			t.Logf("cannot close connection %s: %v", c.Name, err)
			continue
		}
		t.Logf("%s closed connection %s", time.Now().Format(time.TimeOnly), c.Name)
	}
}

func TestALinkThatCannotDeliverIsReported(t *testing.T) {
	parallelInTurn(t)
	m, from, to := linked(t, "undeliverable", map[string]table{"a.large": nil, "a.flaps": nil})
	m.approve()
	m.awaitTrue(v1alpha1.ConditionReady)
	api := admin(t, m.brokers[source])
	var flaps string
	for name, may := range m.users(source) {
		if strings.Contains(may.Read, "flaps") {
			flaps = name
			readsOnly(t, from, may, "a.flaps", "a.large", "stays")
		}
	}
	m.operator.Kill()
	m.settings.Poll = 30 * time.Second // the default
	m.program.start()

	from.policy("full", "stays", table{"max-length": int64(5), "overflow": "reject-publish"})
	to.send(letters(15, "ev", "stays", ""))
	m.degraded("stays", "max-length")
	from.gets("stays", 15, "stays")
	m.awaitTrue(v1alpha1.ConditionRelaysHealthy)

	ctx, stop := context.WithCancel(t.Context())
	var closing sync.WaitGroup
	t.Cleanup(closing.Wait) // the goroutine must not log after a failed test has ended
	closing.Go(func() {
		for sleep(ctx, 5*time.Second) {
			disconnect(t, api, flaps)
		}
	})
	m.degraded("a.flaps", "keeps restarting")
	stop()
	closing.Wait()
	from.send(letters(3, "ev", "a.flaps", ""))
	to.gets("a.flaps", 3, "a.flaps")

	_, err := m.brokers["a"].Run("rabbitmqctl", "eval",
		"application:set_env(rabbit, max_message_size, 1048576), persistent_term:put(max_message_size, 1048576).")
	must(t, err)
	from.send([]letter{{"ev", "a.large", amqp.Publishing{Body: make([]byte, 17<<20)}}})
	m.degraded("a.large", "PRECONDITION_FAILED")
}

// readsOnly checks that a user with these permissions can take messages from one queue, and not from the others.
func readsOnly(t *testing.T, v *tenant, may broker.Permission, own string, others ...string) {
	t.Helper()
	reader := *v
	reader.target.Username = v.vhost + "-reader"
	must(t, v.api.PutUser(t.Context(), broker.User{Name: reader.target.Username, Password: reader.target.Password}))
	must(t, v.api.PutPermission(t.Context(), reader.target.Username, may))
	for _, queue := range append(others, own) {
		channel, done := reader.channel()
		if _, _, err := channel.Get(queue, false); (err == nil) != (queue == own) {
			t.Errorf("the user of the link of %s reads %s: %v", own, queue, err)
		}
		done()
	}
	must(t, v.api.DeleteUser(t.Context(), reader.target.Username))
}

// actives records which clusters have a consumer that has received a message and is still connected.
type actives struct {
	t    *testing.T
	mu   sync.Mutex
	on   map[*amqp.Connection]string
	seen map[string]bool
	last string
}

func (a *actives) delivered(connection *amqp.Connection, cluster string, d amqp.Delivery) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for other, at := range a.on {
		if at != cluster && !other.IsClosed() && !connection.IsClosed() {
			a.t.Errorf("message %s is delivered on %s, while a consumer is active on %s", d.MessageId, cluster, at)
		}
	}
	a.on[connection], a.seen[d.MessageId], a.last = cluster, true, cluster
}

func (a *actives) has(n int, cluster string) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return len(a.seen) >= n && a.last == cluster
}

// consume follows the Service of class a whenever its connection ends.
func (a *actives) consume(ctx context.Context, m *mesh, v *tenant) {
	for ; ctx.Err() == nil; sleep(ctx, 200*time.Millisecond) {
		cluster := m.resolve(ctx, v.vhost, "a")
		if cluster == "" {
			continue
		}
		connection, err := amqp.Dial((&relayScene{mesh: m}).address(cluster, v))
		if err != nil {
			continue
		}
		stop := context.AfterFunc(ctx, func() { _ = connection.Close() })
		if channel, err := connection.Channel(); err == nil {
			if deliveries, err := channel.Consume("a.single", "", false, false, false, false, nil); err == nil {
				for d := range deliveries {
					a.delivered(connection, cluster, d)
					_ = d.Ack(false)
				}
			}
		}
		stop()
		_ = connection.Close()
	}
}

// The class moves and returns under publishers on both clusters. In each cutover a further consumer arrives early on the next home.
func TestASingleActiveConsumerMovesWithRelays(t *testing.T) {
	parallelInTurn(t)
	m, from, to := linked(t, "single-active", map[string]table{"a.single": {"x-single-active-consumer": true}})
	ctx, stop := context.WithCancel(t.Context())
	var apps sync.WaitGroup
	defer apps.Wait()
	defer stop()
	a, sent := &actives{t: t, on: map[*amqp.Connection]string{}, seen: map[string]bool{}}, 0
	consumer := func() { apps.Go(func() { a.consume(ctx, m, from) }) }
	consumer()
	consumer()
	m.approve()
	for _, home := range []v1alpha1.SplitHome{v1alpha1.HomeTarget, v1alpha1.HomeSource} {
		cluster := map[v1alpha1.SplitHome]string{v1alpha1.HomeTarget: "a", v1alpha1.HomeSource: source}[home]
		m.edit(func(s *v1alpha1.ClusterSplit) { s.Spec.Classes[0].RollBack = home == v1alpha1.HomeSource })
		until(t, "the Service leads to "+cluster, func() bool { return m.resolve(ctx, from.vhost, "a") == cluster })
		consumer()
		m.await("the class has settled on "+cluster, func(s *v1alpha1.ClusterSplitStatus) bool {
			for _, v := range []*tenant{from, to} {
				v.send([]letter{{"ev", "a.single", amqp.Publishing{MessageId: fmt.Sprint(sent)}}})
				sent++
			}
			return s.Classes[0].Home == home && s.Classes[0].Phase == v1alpha1.CutoverSettled
		})
		until(t, "all messages are consumed, the last on "+cluster, func() bool { return a.has(sent, cluster) })
		t.Logf("%d messages were consumed", sent)
	}
}
