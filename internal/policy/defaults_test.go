package policy

import (
	"slices"
	"strings"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

func TestDefaultsAreMadeAndKept(t *testing.T) {
	rest, dlx := exchangeOf("dlx.unrouted", "fanout"), exchangeOf("dlx", "direct")
	dlx.Arguments["alternate-exchange"] = "dlx.unrouted"
	dead := broker.Queue{VHost: "/", Name: "runtime.dead-letters", Type: broker.Quorum, Durable: true}
	private := broker.Queue{VHost: "/", Name: "runtime.dead-letters", Type: broker.Quorum, Exclusive: true}
	there := topology.Vhost{Queues: []broker.Queue{dead}}
	for _, c := range []struct {
		name     string
		kind     v1alpha1.DefaultQueueType
		has      broker.QueueType
		vhost    topology.Vhost
		starting bool
		want     []string
		says     string // of a refusal, a warning or what it waits for
	}{
		{"a new cluster: the exchange comes last", "Quorum", "classic", withRouting(topology.Vhost{}), false,
			[]string{"SetDefaultQueueType", "DeclareExchange dlx.unrouted", "DeclareQueue runtime.dead-letters", `Bind dlx.unrouted -> runtime.dead-letters by ""`, "DeclareExchange dlx"}, ""},
		{"all is there", "Quorum", "quorum", withRouting(there, rest, dlx, bound("dlx.unrouted", "runtime.dead-letters", "")), false, nil, ""},
		{"nodes are still starting: the type is set, a quorum queue would have too few members", "Quorum", "classic", withRouting(topology.Vhost{}), true,
			[]string{"SetDefaultQueueType"}, "once all nodes are running"},
		{"somebody took the binding off", "", "classic", withRouting(there, rest, dlx), false, []string{`Bind dlx.unrouted -> runtime.dead-letters by ""`}, ""},
		{"somebody set it back", "Quorum", "classic", withRouting(there, rest, dlx, bound("dlx.unrouted", "runtime.dead-letters", "")), false, []string{"SetDefaultQueueType"}, ""},
		{"nothing to set, and classic anyway", "Classic", "", withRouting(there, rest, dlx, bound("dlx.unrouted", "runtime.dead-letters", "")), false, nil, ""},
		{"a vhost of 3.13 has none", "Quorum", "", withRouting(topology.Vhost{Capabilities: capabilities(t, "3.13.7")}), true,
			[]string{"SetDefaultQueueType"}, "once all nodes are running"},
		{"nothing to set", "Quorum", "", withRouting(topology.Vhost{}), true, nil, "needs RabbitMQ 3.11.12"},
		{"somebody's direct exchange", "", "", withRouting(there, exchangeOf("dlx", "direct")), false,
			[]string{`Bind dlx -> runtime.dead-letters by "runtime.dead-letters"`}, "only dead-lettered messages with the routing key"},
		{"somebody's topic exchange", "", "", withRouting(there, exchangeOf("dlx", "topic")), false, []string{`Bind dlx -> runtime.dead-letters by "#"`}, ""},
		{"somebody's fanout exchange, bound", "", "", withRouting(there, exchangeOf("dlx", "fanout"), bound("dlx", "runtime.dead-letters", "")), false, nil, ""},
		{"somebody's exclusive queue", "", "", withRouting(topology.Vhost{Queues: []broker.Queue{private}}, rest, dlx), false,
			[]string{`Bind dlx.unrouted -> runtime.dead-letters by ""`}, "exclusive to one connection"},
	} {
		cluster := &v1alpha1.WorkloadCluster{Spec: v1alpha1.WorkloadClusterSpec{WorkloadClass: "runtime", Defaults: &v1alpha1.ClusterDefaults{
			QueueType: c.kind, DeadLetter: &v1alpha1.DefaultDeadLetter{Exchange: "dlx"},
		}}}
		c.vhost.Name = "/"
		got := PlanDefaults(cluster, DefaultsSeen{QueueType: c.has, Vhost: c.vhost, Complete: !c.starting})
		if actions := actionsOf(got.Actions); !slices.Equal(actions, c.want) {
			t.Errorf("%s: %q, want %q", c.name, actions, c.want)
		}
		said := got.Waits + strings.Join(got.Warnings, " ")
		for _, r := range got.Refusals {
			said += r.Message
		}
		if !strings.Contains(said, c.says) || c.says == "" && said != "" && !(c.starting && c.says == "") {
			t.Errorf("%s: says %q, want %q", c.name, said, c.says)
		}
	}
}

// C12: the default type changes no queue that exists, and does not reach those that a client makes in its own way.
func TestClassicQueuesUnderAQuorumDefaultAreNamed(t *testing.T) {
	cluster := &v1alpha1.WorkloadCluster{Spec: v1alpha1.WorkloadClusterSpec{Defaults: &v1alpha1.ClusterDefaults{QueueType: v1alpha1.DefaultQuorum}}}
	quorum, old, older := broker.Queue{Name: "a", Type: broker.Quorum, Durable: true}, broker.Queue{Name: "c", Type: broker.Classic, Durable: true}, broker.Queue{Name: "b", Type: broker.Classic, Durable: true}
	for _, c := range []struct {
		queues []broker.Queue
		says   []string
	}{
		{[]broker.Queue{quorum, {Name: "reply", Type: broker.Classic, Exclusive: true}, {Name: "log", Type: broker.Stream, Durable: true}}, nil},
		{[]broker.Queue{quorum, old, older}, []string{"classic although the default is quorum: 2 queues (b, c)"}},
		{[]broker.Queue{old, {Name: "passing", Type: broker.Classic, Durable: true, AutoDelete: true}}, []string{"1 queue (c)", "auto-delete and transient"}},
		{[]broker.Queue{{Name: "passing", Type: broker.Classic}}, []string{"auto-delete and transient"}},
	} {
		got := PlanDefaults(cluster, DefaultsSeen{QueueType: broker.Quorum, Queues: c.queues, Vhost: topology.Vhost{Name: "/"}})
		if !slices.EqualFunc(got.Warnings, c.says, strings.Contains) || len(got.Actions)+len(got.Refusals) > 0 {
			t.Errorf("%+v: got %+v, want %q", c.queues, got, c.says)
		}
	}
}

// Each vhost has its own, none is made, and one that is not there holds up no other.
func TestDefaultsOfSeveralVHosts(t *testing.T) {
	cluster := &v1alpha1.WorkloadCluster{Spec: v1alpha1.WorkloadClusterSpec{Defaults: &v1alpha1.ClusterDefaults{
		QueueType: v1alpha1.DefaultQuorum, VHosts: []string{"orders", "later"},
	}}}
	var got DefaultsPlan
	got.Add(PlanDefaults(cluster, DefaultsSeen{Absent: true, Vhost: topology.Vhost{Name: "later"}}))
	got.Add(PlanDefaults(cluster, DefaultsSeen{QueueType: broker.Classic, Vhost: topology.Vhost{Name: "orders"}}))
	if len(got.Actions) != 1 || got.Actions[0].Queue.VHost != "orders" || len(got.Refusals) != 1 || !strings.Contains(got.Refusals[0].Message, `vhost "later" does not exist`) {
		t.Errorf("%+v", got)
	}
	if DefaultDeadLettersOf(cluster, "/") != nil {
		t.Error(`"/" has defaults although it is not listed`)
	}
}

func TestDefaultsOfNothingDoNothing(t *testing.T) {
	if got := PlanDefaults(&v1alpha1.WorkloadCluster{}, DefaultsSeen{QueueType: "classic", Complete: true}); len(got.Actions)+len(got.Refusals)+len(got.Warnings) > 0 || got.Waits != "" {
		t.Errorf("got %+v", got)
	}
}

// A QueuePolicy that goes takes nothing along that the cluster keeps.
func TestDefaultsNameWhatStays(t *testing.T) {
	cluster := &v1alpha1.WorkloadCluster{Spec: v1alpha1.WorkloadClusterSpec{WorkloadClass: "runtime", Defaults: &v1alpha1.ClusterDefaults{DeadLetter: &v1alpha1.DefaultDeadLetter{}}}}
	for _, c := range []struct {
		vhost, exchange, queue string
		want                   bool
	}{{"/", "dlx", "", true}, {"/", "other", "runtime.dead-letters", true}, {"/", "other", "other", false}, {"/a", "dlx", "runtime.dead-letters", false}} {
		if got := DefaultDeadLettersOf(cluster, c.vhost).Names(v1alpha1.OwnedDeadLetter{Exchange: c.exchange, Queue: c.queue}); got != c.want {
			t.Errorf("%+v: %v", c, got)
		}
	}
	if DefaultDeadLettersOf(&v1alpha1.WorkloadCluster{}, "/").Names(v1alpha1.OwnedDeadLetter{Exchange: "dlx"}) {
		t.Error("a cluster without defaults keeps something")
	}
}
