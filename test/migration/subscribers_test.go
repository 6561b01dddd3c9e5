//go:build broker && (!suite || suite_migration_long)

package migration

import (
	"crypto/rand"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// crossing is a vhost on the three clusters of a settled split, by cluster.
type crossing struct {
	*mesh
	on map[string]*tenant
}

// Temporary queues on a source of 3.10 and on two targets of 4.3, whose cluster names are equal.
func TestSubscribersAndRepliesCrossClusters(t *testing.T) {
	parallelInTurn(t)
	m := newMesh(t, "crossing", "3.10.8", []string{broker.EventPlugin},
		v1alpha1.SplitClass{Name: "a", Queues: []string{`^a\.`}}, v1alpha1.SplitClass{Name: "b", Queues: []string{`^b\.`}})
	for _, name := range []string{"a", "b"} {
		_, err := m.brokers[name].Run("rabbitmqctl", "set_cluster_name", "twin")
		must(t, err)
	}
	from := newTenant(t, m.brokers[source], "crossing")
	must(t, from.api.PermitAll(t.Context(), m.brokers[source].Username, from.vhost))
	from.exchange("ev", "topic", nil)
	from.exchange("rpc", "topic", nil)
	from.exchange("notices", "fanout", nil)
	from.exchange("celery.pidbox", "fanout", nil)
	from.queue("a.q", nil, "ev", "#")
	from.queue("b.q", nil, "ev", "other", "rpc", "service.*")
	m.apply()
	m.approve()
	m.awaitTrue(v1alpha1.ConditionRelaysHealthy)
	c := &crossing{mesh: m, on: map[string]*tenant{source: from, "a": m.on("a", from), "b": m.on("b", from)}}
	c.besideDurableQueues()
	c.durableQueueComesLater()
	c.firstReplies()
	m.awaitTrue(v1alpha1.ConditionReady)

	m.edit(func(o *v1alpha1.ClusterSplit) {
		o.Annotations = map[string]string{v1alpha1.AnnotationRemoveRelays: "true"}
	})
	m.remove()
	for cluster, v := range c.on {
		if left := v.helpers(); len(left) > 0 {
			t.Errorf("%s still has %q", cluster, left)
		}
	}
}

// publish sends n messages on each cluster.
func (c *crossing) publish(stage string, n int, exchange, key string) {
	for cluster, v := range c.on {
		all := letters(n, exchange, key, "")
		for i := range all {
			all[i].MessageId = fmt.Sprint(stage, "-", cluster, "-", i)
		}
		v.send(all)
	}
}

// reaches waits until one message of each cluster makes this many deliveries.
func (c *crossing) reaches(heard *tally, exchange, key string, deliveries int) {
	c.t.Helper()
	until(c.t, fmt.Sprintf("three messages to %s make %d deliveries", exchange, deliveries), func() bool {
		stage := rand.Text()
		c.publish(stage, 1, exchange, key)
		return sleep(c.t.Context(), time.Second) && len(heard.of(stage)) == deliveries
	})
}

// once expects this many deliveries of a stage, and no duplicate.
func (c *crossing) once(heard *tally, stage string, deliveries int) {
	c.t.Helper()
	until(c.t, fmt.Sprintf("stage %s has %d deliveries", stage, deliveries), func() bool { return len(heard.of(stage)) >= deliveries })
	sleep(c.t.Context(), 2*time.Second) // the broker gives no signal that a duplicate will not arrive
	if got := heard.of(stage); len(got) != deliveries || slices.Max(slices.Collect(maps.Values(got))) > 1 {
		c.t.Errorf("stage %s: want %d deliveries, once each: %v", stage, deliveries, got)
	}
}

// besideDurableQueues has a subscriber on each cluster, and one behind a temporary exchange of its own, as MassTransit declares it.
func (c *crossing) besideDurableQueues() {
	heard := &tally{}
	var unbind func()
	for cluster, v := range c.on {
		channel, queue, deliveries, done := v.subscribe("ev", "order.*")
		defer done()
		heard.follow(cluster, deliveries)
		must(c.t, channel.QueueBind(queue, "kept", "ev", false, nil))
		unbind = func() { must(c.t, channel.QueueUnbind(queue, "order.*", "ev", nil)) }
	}
	channel, done := c.on["b"].channel()
	defer done()
	must(c.t, channel.ExchangeDeclare("bus", "fanout", false, true, false, false, nil))
	_, _, deliveries, leave := c.on["b"].subscribe("bus", "")
	defer leave()
	must(c.t, channel.ExchangeBind("bus", "order.*", "ev", false, nil))
	heard.follow("bus", deliveries)

	c.reaches(heard, "ev", "order.probe", 3*4)
	c.publish("beside", 10, "ev", "order.created")
	c.once(heard, "beside", 30*4)
	unbind()
	c.reaches(heard, "ev", "order.probe", 3*3)
	c.reaches(heard, "ev", "kept", 3*3)

	// A cutover may have recorded these messages as steady traffic, and then waits for more.
	c.await("Ready", func(s *v1alpha1.ClusterSplitStatus) bool {
		c.publish("steady", 1, "ev", "kept")
		return meta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionReady) || !sleep(c.t.Context(), time.Second)
	})

	durable := &tally{}
	c.on["a"].consume("a.q", durable)
	c.once(durable, "beside", 30)
}

// consume counts the messages of a durable queue until the test ends.
// durableQueueComesLater binds a durable queue to an exchange that has had only a subscriber, under traffic.
func (c *crossing) durableQueueComesLater() {
	heard, durable := &tally{}, &tally{}
	_, _, deliveries, done := c.on["b"].subscribe("notices", "")
	defer done()
	heard.follow("subscriber", deliveries)
	c.reaches(heard, "notices", "", 3)
	for round := range 20 {
		if round == 2 {
			c.on["a"].queue("a.later", nil, "notices", "")
			c.on["a"].consume("a.later", durable)
		}
		c.publish(fmt.Sprint("later-", round), 10, "notices", "")
		sleep(c.t.Context(), 200*time.Millisecond)
	}
	c.once(heard, "later", 600)
	c.reaches(durable, "notices", "", 3)
	if most := slices.Max(slices.Collect(maps.Values(durable.of("later")))); most > 1 {
		c.t.Errorf("the durable queue got a message %d times", most)
	}
}

// firstReplies publishes one reply right after each new caller has bound its queue, in every direction.
func (c *crossing) firstReplies() {
	key := func() string { return fmt.Sprintf("%x", rand.Text()[:16]) }
	_, _, _, done := c.on["a"].subscribe("rpc", key())
	until(c.t, "every cluster forwards the replies of exchange rpc", func() bool {
		return !slices.ContainsFunc(slices.Collect(maps.Values(c.on)), func(v *tenant) bool { return v.returns("rpc", key()) })
	})
	done()
	c.awaitTrue(v1alpha1.ConditionRelaysHealthy)
	heard, clusters := &tally{}, []string{source, "a", "b"}
	for _, exchange := range []string{"rpc", "reply.celery.pidbox"} {
		for i := range 30 {
			caller, server, own := c.on[clusters[i%3]], c.on[clusters[(i+1+i/3%2)%3]], key()
			if exchange != "rpc" {
				caller.exchange(exchange, "direct", nil)
				server.exchange(exchange, "direct", nil)
			}
			_, _, deliveries, done := caller.subscribe(exchange, own)
			defer done()
			heard.follow("caller", deliveries)
			server.send([]letter{{exchange, own, amqp.Publishing{MessageId: "reply-" + own, UserId: server.target.Username}}})
		}
	}
	c.once(heard, "reply", 60)
	if !c.on["a"].returns("rpc", "unknown.method") {
		c.t.Error("a mandatory request for a service that does not exist is not returned")
	}
}

// returns reports whether a mandatory message is returned.
func (v *tenant) returns(exchange, key string) bool {
	channel, done := v.channel()
	defer done()
	returned := channel.NotifyReturn(make(chan amqp.Return, 1))
	must(v.t, channel.Confirm(false))
	confirm, err := channel.PublishWithDeferredConfirm(exchange, key, true, false, amqp.Publishing{})
	must(v.t, err)
	return confirm.Wait() && len(returned) > 0
}
