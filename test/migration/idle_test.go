//go:build broker && (!suite || suite_versions_long)

package migration

import (
	"flag"
	"fmt"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

var idleQueues = flag.Int("idle-queues", 3400, "how many queues the split of idle queues has; at least 3,400")

// A split of many bound queues over four clusters runs few links, and every queue can be reached from every cluster.
// Its retired source rejects the messages of late publishers.
func TestVersionsOfASplitOfIdleQueues(t *testing.T) {
	needsVersions(t) // it is not parallel, because it would starve the others
	names := []string{"a", "b", "c"}
	var classes []v1alpha1.SplitClass
	for _, name := range names {
		classes = append(classes, v1alpha1.SplitClass{Name: name, Queues: []string{"^" + name + `\.`}, VHosts: []string{"idle"},
			QueueType: v1alpha1.SplitToClassic})
	}
	m := layout{source: "4.1.3", target: "4.1.3", plugins: split.LinkPlugins(), memory: "8Gi", poll: 30 * time.Second}.start(t, "idle", classes...)
	for _, b := range m.brokers { // each has a copy of every queue
		_, err := b.Run("rabbitmqctl", "set_vm_memory_high_watermark", "absolute", "4GiB")
		must(t, err)
	}
	from := newTenant(t, m.brokers[source], "idle")
	must(t, from.api.PermitAll(t.Context(), m.brokers[source].Username, from.vhost))

	homeOf := func(i int) string { return names[i%len(names)] }
	queueOf := func(i int) string { return fmt.Sprint(homeOf(i), ".", i) }
	from.declareBoundQueues(*idleQueues, queueOf)

	began := time.Now()
	m.apply()
	m.approve()
	for moved := 1; moved <= len(names); moved++ {
		m.awaitProgress(func(s *v1alpha1.ClusterSplitStatus) bool {
			return len(s.Classes) >= moved && s.Classes[moved-1].Home == v1alpha1.HomeTarget
		})
	}
	m.awaitTrue(v1alpha1.ConditionMoved, v1alpha1.ConditionReady)
	t.Logf("%d queues were split after %s, with %d links", *idleQueues, time.Since(began).Round(time.Second), m.object.Status.Relays.Links)
	if links := int(m.object.Status.Relays.Links); links > len(names) {
		t.Errorf("%d links run without a message", links)
	}
	m.logMemory()

	const probed, each = 10, 5
	began = time.Now()
	for at := 0; at < *idleQueues; at += *idleQueues / probed {
		for cluster := range m.brokers {
			sent := lettersFrom(cluster, queueOf(at), each)
			for n := range sent {
				sent[n].exchange = "amq.direct"
			}
			m.on(cluster, from).send(sent)
		}
	}
	for at := 0; at < *idleQueues; at += *idleQueues / probed {
		m.on(homeOf(at), from).gets(queueOf(at), each*len(m.brokers), queueOf(at))
	}
	t.Logf("the first messages arrived after %s", time.Since(began).Round(time.Second))

	began = time.Now()
	m.edit(func(s *v1alpha1.ClusterSplit) { s.Spec.SourceRetention = &metav1.Duration{} })
	m.awaitProgress(func(s *v1alpha1.ClusterSplitStatus) bool {
		return meta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionOldQueuesRemoved)
	})
	t.Logf("the source had retired after %s", time.Since(began).Round(time.Second))

	m.operator.Kill() // or it would close the vhost again
	must(t, from.api.DeleteLimit(t.Context(), broker.Limit{Of: from.vhost, Name: broker.MaxConnections}))
	for at := 0; at < *idleQueues; at += *idleQueues / probed {
		from.refuses(letter{exchange: "amq.direct", key: queueOf(at)})
	}
	m.program.start()
}

// declareBoundQueues binds each to amq.direct by its name.
func (v *tenant) declareBoundQueues(n int, nameOf func(int) string) {
	var declarations errgroup.Group
	declarations.SetLimit(8)
	for i := range n {
		declarations.Go(func() error {
			return broker.SendAll(v.t.Context(), v.api, []broker.Action{
				{Verb: broker.DeclareQueue, Queue: broker.Queue{VHost: v.vhost, Name: nameOf(i), Type: broker.Classic, Durable: true}},
				{Verb: broker.Bind, Binding: broker.Binding{VHost: v.vhost, Source: "amq.direct", Destination: nameOf(i), RoutingKey: nameOf(i)}},
			})
		})
	}
	must(v.t, declarations.Wait())
}

// awaitProgress waits for as long as the split keeps reporting that it waits for something else.
func (m *mesh) awaitProgress(done func(*v1alpha1.ClusterSplitStatus) bool) {
	for !done(&m.object.Status) {
		last := pendingWork(&m.object.Status)
		m.await("the split makes progress", func(s *v1alpha1.ClusterSplitStatus) bool { return done(s) || pendingWork(s) != last })
	}
}

func pendingWork(s *v1alpha1.ClusterSplitStatus) string {
	if removed := meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionOldQueuesRemoved); removed != nil {
		return s.WaitsFor + removed.Message
	}
	return s.WaitsFor
}

func (m *mesh) logMemory() {
	for name, b := range m.brokers {
		nodes, err := admin(m.t, b).Nodes(m.t.Context())
		must(m.t, err)
		if used := nodes[0].MemoryUsed; used != nil {
			m.t.Logf("%s uses %d MiB", name, *used>>20)
		}
	}
}
