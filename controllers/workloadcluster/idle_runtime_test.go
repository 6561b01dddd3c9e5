package workloadcluster

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestOnlyAnIdleClusterReusesItsMetrics(t *testing.T) {
	const poll = 30 * time.Second
	began := time.Unix(0, 0)
	after := func(messages int64) *state {
		s := healthy()
		s.Object.Status.Conditions = []metav1.Condition{
			{Type: v1alpha1.ConditionReady, Status: metav1.ConditionTrue, ObservedGeneration: s.Object.Generation},
		}
		for pod := range s.Runtime {
			s.Runtime[pod] = broker.Runtime{Published: &messages, Delivered: &messages}
		}
		return &s
	}

	first := scrape{}.followedBy(after(1), began)
	idle := first.followedBy(after(1), began)
	busy := first.followedBy(after(2), began)
	if !idle.reusable(after(1), began.Add(poll), poll) {
		t.Error("the metrics of an idle cluster are read again")
	}
	if first.reusable(after(1), began, poll) || busy.reusable(after(2), began, poll) {
		t.Error("the metrics are reused without evidence that the cluster is idle")
	}
	if idle.reusable(after(1), began.Add(idlePolls*poll), poll) {
		t.Error("old metrics are reused")
	}

	for name, change := range map[string]func(*state){
		"an edit":            func(s *state) { s.Object.Generation++ },
		"a new pod":          func(s *state) { s.Pods[0].UID = "new" },
		"not Ready":          func(s *state) { s.Object.Status.Conditions = nil },
		"an alarm":           func(s *state) { s.Broker.Nodes[0].DiskAlarm = new(true) },
		"no statistics":      func(s *state) { s.Broker.Nodes[0].MemoryAlarm = nil },
		"scheduler tuning":   func(s *state) { s.Object.Spec.Erlang.Schedulers.Mode = v1alpha1.SchedulersAuto },
		"a new certificate":  func(s *state) { s.Object.Status.TLS = &v1alpha1.TLSStatus{} },
		"a connection limit": func(s *state) { s.Object.Spec.Connections = &v1alpha1.ConnectionsSpec{MaxPerNode: new(int32(9))} },
	} {
		s := after(1)
		change(s)
		if idle.reusable(s, began, poll) {
			t.Errorf("%s: the metrics are reused", name)
		}
	}
}
