//go:build broker && (!suite || suite_migration_long)

package migration

import (
	"context"
	"flag"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

var (
	volumeVersion = flag.String("volume-version", "4.3.6", "RabbitMQ version of the target that loses a volume")
	volumeNodes   = flag.Int("volume-nodes", 3, "number of its nodes")
)

// volumeScene has empty queues without consumers at home on the source, and their classic relays on a target of several nodes.
type volumeScene struct {
	*mesh
	home, target *tenant
	queues       []string
}

func TestATargetLosesAVolume(t *testing.T) {
	parallelInTurn(t)
	s := newVolumeScene(t)

	// The node is reset within its VM while the operator is down, so neither an outage nor an uptime shows the loss.
	node := s.nodeWithRelays()
	s.operator.Kill()
	s.ctl(node, "stop_app")
	s.forget(node)
	s.rejoin(node)
	if s.routes(s.target) {
		t.Fatal("the relays have survived their node")
	}
	s.program.start()
	s.recovers()
	s.warns("has confirmed and dropped any message")

	// The volume is replaced while an application publishes on another node.
	limit := broker.Limit{Of: s.home.vhost, Name: broker.MaxConnections, Value: 500}
	must(t, s.target.api.PutLimit(t.Context(), limit))
	var confirmed atomic.Int64
	stop := s.keepPublishing(&confirmed)
	defer stop()
	until(t, "messages are confirmed", func() bool { return confirmed.Load() > 0 })

	s.replaceVolume(s.nodeWithRelays())
	s.recovers()
	before := confirmed.Load()
	until(t, "messages are confirmed again", func() bool { return confirmed.Load() > before+2 })
	stop()
	s.arrive(confirmed.Load())

	limits, err := s.target.api.VHostLimits(t.Context())
	if err != nil || !slices.Contains(limits, limit) {
		t.Errorf("the limit of the vhost is not restored: %+v, %v", limits, err)
	}
}

func newVolumeScene(t *testing.T) *volumeScene {
	clusters := layout{source: "3.10.8", target: *volumeVersion, plugins: split.LinkPlugins(), moreTargetNodes: *volumeNodes - 1}
	s := &volumeScene{mesh: clusters.start(t, "volume",
		v1alpha1.SplitClass{Name: "a", Queues: []string{"^q"}, RollBack: true, Service: true, QueueType: v1alpha1.SplitToClassic})}

	// The operator reaches only the first node, which would otherwise get all relays.
	s.ctl(0, "eval", `application:set_env(rabbit, queue_master_locator, <<"random">>),
		application:set_env(rabbit, queue_leader_locator, <<"balanced">>).`)

	s.home = newTenant(t, s.brokers[source], "volume")
	must(t, s.home.api.PermitAll(t.Context(), s.brokers[source].Username, s.home.vhost))
	s.home.exchange("ev", "topic", nil)
	for i := range 16 {
		s.queues = append(s.queues, fmt.Sprintf("q%02d", i))
		s.home.queue(s.queues[i], nil, "ev", "key")
	}

	s.apply()
	s.approve()
	s.awaitTrue(v1alpha1.ConditionRelaysHealthy)
	s.target = s.on("a", s.home)
	return s
}

func (s *volumeScene) nodeName(node int) string { return s.targetNodes[node].Name + "@localhost" }

func (s *volumeScene) ctl(node int, arguments ...string) {
	s.t.Helper()
	_, err := s.targetNodes[node].Run(append([]string{"rabbitmqctl"}, arguments...)...)
	must(s.t, err)
}

// nodeWithRelays returns a node other than the first.
func (s *volumeScene) nodeWithRelays() int {
	for _, q := range s.target.topology().Queues {
		for node := 1; node < len(s.targetNodes); node++ {
			if q.Node == s.nodeName(node) && slices.Contains(s.queues, q.Name) {
				return node
			}
		}
	}
	s.t.Fatal("all relays are on the first node")
	return 0
}

func (s *volumeScene) forget(node int) { s.ctl(0, "forget_cluster_node", s.nodeName(node)) }

func (s *volumeScene) rejoin(node int) {
	s.ctl(node, "reset")
	s.ctl(node, "join_cluster", s.nodeName(0))
	s.ctl(node, "start_app")
}

// replaceVolume follows the manual, and plays the part of Kubernetes.
func (s *volumeScene) replaceVolume(node int) {
	ctx := s.t.Context()
	var claim corev1.PersistentVolumeClaim
	key := client.ObjectKey{Namespace: s.object.Namespace, Name: fmt.Sprint("data-a-", node)}
	must(s.t, lab.Kube.Get(ctx, key, &claim))
	must(s.t, lab.Kube.Delete(ctx, &claim))
	s.awaitCondition(v1alpha1.ConditionRelaysHealthy, metav1.ConditionFalse, v1alpha1.ReasonRelaysDegraded, "you can delete its pod")

	s.ctl(node, "stop_app")
	released := claim.DeepCopy()
	released.Finalizers = nil
	must(s.t, lab.Kube.Patch(ctx, released, client.MergeFrom(&claim)))
	must(s.t, lab.Kube.Create(ctx, &corev1.PersistentVolumeClaim{
		ObjectMeta: metav1.ObjectMeta{Namespace: key.Namespace, Name: key.Name, Labels: claim.Labels}, Spec: claim.Spec}))
	s.awaitCondition(v1alpha1.ConditionRelaysHealthy, metav1.ConditionFalse, v1alpha1.ReasonRelaysDegraded, "has lost its classic queues")

	// The hold has to outlast the operator.
	s.operator.Kill()
	s.forget(node)
	s.rejoin(node)
	s.program.start()
	s.warns("Clients were held back")
}

func (s *volumeScene) routes(on *tenant) bool {
	return slices.Equal(on.topology().Route("ev", "key"), s.queues)
}

func (s *volumeScene) recovers() {
	s.t.Helper()
	until(s.t, "the target has its relays back", func() bool { return s.routes(s.target) || !s.routes(s.home) })
	s.awaitTrue(v1alpha1.ConditionRelaysHealthy)
	if !s.routes(s.home) {
		s.t.Fatalf("the loss has spread to the home: %+v", s.home.topology())
	}
}

// keepPublishing repeats each round until it is confirmed, and counts those rounds.
func (s *volumeScene) keepPublishing(confirmed *atomic.Int64) (stop func()) {
	ctx, cancel := context.WithCancel(s.t.Context())
	at := s.target.target

	var publishing sync.WaitGroup
	publishing.Go(func() {
		for sleep(ctx, 200*time.Millisecond) {
			connection, err := amqp.Dial(fmt.Sprintf("amqp://%s:%s@%s/%s", at.Username, at.Password, at.Hosts, s.home.vhost))
			if err != nil {
				continue
			}
			for sleep(ctx, 200*time.Millisecond) && s.publishRound(connection, confirmed.Load()) {
				confirmed.Add(1)
			}
			_ = connection.Close()
		}
	})
	return func() {
		cancel()
		publishing.Wait()
	}
}

// publishRound sends each queue one message through its binding, and one through the default exchange.
func (s *volumeScene) publishRound(connection *amqp.Connection, round int64) (confirmed bool) {
	channel, err := connection.Channel()
	if err != nil || channel.Confirm(false) != nil {
		return false
	}
	defer func() { _ = channel.Close() }()

	publish := func(exchange, key string) bool {
		message := amqp.Publishing{DeliveryMode: amqp.Persistent, MessageId: fmt.Sprint(exchange, "/", round)}
		confirm, err := channel.PublishWithDeferredConfirm(exchange, key, false, false, message)
		return err == nil && confirm.Wait()
	}
	return publish("ev", "key") && !slices.ContainsFunc(s.queues, func(queue string) bool { return !publish("", queue) })
}

func (s *volumeScene) arrive(rounds int64) {
	for _, queue := range s.queues {
		missing := map[string]bool{}
		for round := range rounds {
			missing[fmt.Sprint("ev/", round)] = true
			missing[fmt.Sprint("/", round)] = true
		}
		until(s.t, "every confirmed message reaches "+queue, func() bool {
			for _, d := range s.home.take(queue, nil) {
				delete(missing, d.MessageId)
			}
			return len(missing) == 0
		})
	}
	s.t.Logf("%d confirmed messages reached each of %s", 2*rounds, strings.Join(s.queues, " "))
}
