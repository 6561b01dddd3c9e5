package workloadcluster

import (
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/management"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// largest gives a cluster as many ready pods and running nodes as it can have.
func largest(s *state) {
	c := s.Object
	c.Spec.Replicas, s.Pods, s.Broker.Nodes = new(int32(v1alpha1.MaxReplicas)), nil, nil
	for i := range v1alpha1.MaxReplicas {
		pod := corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace, Name: desired.PodAt(c, i)}}
		pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}
		s.Pods = append(s.Pods, pod)
		s.Broker.Nodes = append(s.Broker.Nodes, brokertest.Node(desired.NodeName(c.Namespace, c.Name, pod.Name)))
	}
	s.Identity.Admin = &corev1.Secret{Data: map[string][]byte{desired.KeyAdminUser: []byte("warren"), desired.KeyAdminPassword: []byte("B")}}
}

// answerTogether holds the requests for a path until each node has one. A caller that asks the nodes in turn gets no answer.
func answerTogether(t *testing.T, path string, servers ...*brokertest.Server) {
	var arrived atomic.Int32
	all := make(chan struct{})
	release := sync.OnceFunc(func() { close(all) })
	t.Cleanup(release)
	for _, server := range servers {
		server.Observe(func(r brokertest.Request) {
			if r.Path != path {
				return
			}
			if arrived.Add(1) == v1alpha1.MaxReplicas {
				release()
			}
			<-all
		})
	}
}

// Slow nodes cost a reconcile one timeout for each question, not one for each node.
func TestAllNodesAreAskedAtOnce(t *testing.T) {
	s, server := healthy(largest), brokertest.New(t, brokertest.V4)
	reader := observe.Reader{Connector: server.Connector()}
	answerTogether(t, "/metrics", server)
	if got := Runtime(t.Context(), reader, &s); len(got) != len(s.Pods) {
		t.Errorf("metrics of %d nodes", len(got))
	}
	api, err := reader.Connector.Connect(server.Target(t.Name()))
	if err != nil {
		t.Fatal(err)
	}
	var pods []string
	for _, pod := range s.Pods {
		pods = append(pods, pod.Name)
	}
	answerTogether(t, "/api/health/checks/node-is-quorum-critical", server)
	if got, err := askNodes(t.Context(), api, s.Object, pods); len(got) != len(pods) {
		t.Errorf("quorum checks of %d nodes: %v", len(got), err)
	}
}

func TestASeparateClusterIsFoundWithOneListingForEachCluster(t *testing.T) {
	const ordinal = 10
	s, server, stray := healthy(largest), brokertest.New(t, brokertest.V4), brokertest.New(t, brokertest.V4)
	stray.SetNodes(s.Broker.Nodes[ordinal])
	s.Broker.Nodes[ordinal].Running = false
	server.SetNodes(s.Broker.Nodes...)
	server.AddQueue(broker.Queue{VHost: "/", Name: "orders", Type: broker.Quorum, Durable: true})
	answerTogether(t, "/api/nodes", server, stray)
	reader := observe.Reader{Connector: brokertest.Network(func(host string) *brokertest.Server {
		if strings.HasPrefix(host, s.Pods[ordinal].Name+".") {
			return stray
		}
		return server
	}, management.Options{})}
	reader.Snapshots = observe.NewSnapshots(time.Now, time.Minute)
	r := &Reconciler{Options: reconciler.Options{Reader: reader, Connector: reader.Connector}}

	standings := r.standings(t.Context(), &s)
	if strays := gate.Strays(standings); len(strays) != 1 || strays[0].Node != s.Broker.Nodes[ordinal].Name || strays[0].Queues != 0 {
		t.Fatalf("strays: %+v", strays)
	}
	if last := standings[len(standings)-1]; last.Queues != 1 {
		t.Errorf("%s has %d queues", last.Node, last.Queues)
	}
	listings := 0
	for _, r := range server.Requests() {
		if r.Path == "/api/vhosts" {
			listings++
		}
	}
	if listings != 1 {
		t.Errorf("the cluster was listed %d times", listings)
	}
}

func TestAMessageAboutAllNodesNamesTheFirstFive(t *testing.T) {
	for name, c := range map[string]struct {
		condition string
		fault     func(*corev1.Pod, *broker.Node)
	}{
		"down":           {v1alpha1.ConditionBrokerReachable, func(_ *corev1.Pod, n *broker.Node) { n.Running = false }},
		"alarms":         {v1alpha1.ConditionAlarmsClear, func(_ *corev1.Pod, n *broker.Node) { n.DiskAlarm = new(true) }},
		"unknown alarms": {v1alpha1.ConditionAlarmsClear, func(_ *corev1.Pod, n *broker.Node) { n.DiskAlarm = nil }},
		"unreachable Kubernetes nodes": {v1alpha1.ConditionNodesReady, func(p *corev1.Pod, _ *broker.Node) {
			p.Status.Conditions[0].Status = corev1.ConditionFalse
			p.Status.ContainerStatuses = []corev1.ContainerStatus{
				{Ready: true, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}},
			}
		}},
	} {
		s := healthy(largest)
		for i := range s.Pods {
			c.fault(&s.Pods[i], &s.Broker.Nodes[i])
		}
		message := meta.FindStatusCondition(ForCluster(s, noon).Conditions, c.condition).Message
		if !strings.Contains(message, "runtime-4") || strings.Contains(message, "runtime-5") || !strings.HasSuffix(message, "and 27 more") {
			t.Errorf("%s: %s", name, message)
		}
	}
}
