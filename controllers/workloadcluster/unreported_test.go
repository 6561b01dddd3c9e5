package workloadcluster

import (
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

func TestAStoppedVHostIsNotReady(t *testing.T) {
	server := brokertest.New(t, brokertest.V4)
	reader := observe.Reader{Connector: server.Connector(), Snapshots: observe.NewSnapshots(time.Now, time.Minute)}
	r := &Reconciler{Options: reconciler.Options{Reader: reader}}
	s := healthy()
	stopped := func(vhosts ...string) func(*broker.Node) { return func(n *broker.Node) { n.StoppedVHosts = vhosts } }

	api, err := reader.Connector.Connect(server.Target(t.Name()))
	if err != nil {
		t.Fatal(err)
	}
	if err := api.PutVHost(t.Context(), "shop"); err != nil {
		t.Fatal(err)
	}

	for _, step := range []struct {
		name   string
		change func(*broker.Node)
		want   metav1.ConditionStatus
		says   string
	}{
		{"stopped since the boot", stopped("/"), metav1.ConditionFalse, `"/" in pod runtime-0`},
		{"restarted", stopped(), metav1.ConditionTrue, ""},
		{"perhaps being created", stopped("shop"), metav1.ConditionTrue, ""},
		{"still stopped", stopped("shop"), metav1.ConditionFalse, `"shop" in pod runtime-0`},
		{"not reported", func(n *broker.Node) { n.VHostsUnknown = true }, metav1.ConditionUnknown, "whether its vhosts run"},
	} {
		nodes := healthy().Broker.Nodes
		for i := range nodes {
			step.change(&nodes[i])
		}
		server.SetNodes(nodes...)

		s.Broker = brokerAt(t.Context(), reader, server.Target(t.Name()))
		if err := r.vhosts(t.Context(), &s); err != nil {
			t.Fatal(err)
		}
		s.Object.Status = ForCluster(s, noon)

		got := meta.FindStatusCondition(s.Object.Status.Conditions, v1alpha1.ConditionReady)
		if got.Status != step.want || !strings.Contains(got.Message, step.says) {
			t.Errorf("%s: Ready is %s: %s", step.name, got.Status, got.Message)
		}
	}
}

func TestQueuesHaveDefinitionsWithoutStatistics(t *testing.T) {
	server := brokertest.New(t, brokertest.V3)
	server.SetStatistics(false)
	server.AddQueue(broker.Queue{VHost: "/", Name: "orders", Type: broker.Quorum, Durable: true})
	reader := observe.Reader{Connector: server.Connector()}
	limit := broker.Policy{VHost: "/", Name: "cap", Pattern: ".*", Definition: map[string]any{"max-length": 5}}

	api, err := reader.Connector.Connect(server.Target(t.Name()))
	if err != nil {
		t.Fatal(err)
	}
	if err := api.PutOperatorPolicy(t.Context(), limit); err != nil {
		t.Fatal(err)
	}

	s := healthy(largest)
	queues, err := Queues(t.Context(), reader, &s, false)
	if err != nil || !limit.Defines(queues[0].EffectiveDefinition) {
		t.Errorf("got %+v, %v", queues, err)
	}
}

func TestLastingUnknownReplicationIsNotReady(t *testing.T) {
	s := healthy()
	s.HaveNodes = 3

	for _, step := range []struct {
		minute      int
		replication gate.Replication
		ready       bool
	}{
		{0, gate.ReplicationUnknown, true},
		{1, gate.ReplicationKnown, true},
		{2, gate.ReplicationUnknown, true},
		{3, gate.ReplicationUnknown, true},
		{4, gate.ReplicationUnknown, false},
		{5, "", false},
		{6, gate.ReplicationKnown, true},
	} {
		s.Spreading = gate.ScaleDecision{Verb: gate.ScaleWait, Why: "orders", Replication: step.replication}
		s.Object.Status = ForCluster(s, noon.Add(time.Duration(step.minute)*time.Minute))

		got := meta.FindStatusCondition(s.Object.Status.Conditions, v1alpha1.ConditionReady)
		if (got.Status == metav1.ConditionTrue) != step.ready || !strings.Contains(got.Message, "orders") {
			t.Errorf("minute %d: Ready is %s: %s", step.minute, got.Status, got.Message)
		}
	}
}
