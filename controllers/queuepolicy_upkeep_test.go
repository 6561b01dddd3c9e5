package controllers_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
)

// successor is another QueuePolicy that wants the same policy as p, with little more than a queue version in it.
func (m *mortal) successor(p *v1alpha1.QueuePolicy, edit ...func(*v1alpha1.QueuePolicySpec)) *v1alpha1.QueuePolicy {
	m.t.Helper()
	next := p.DeepCopy()
	next.ObjectMeta = metav1.ObjectMeta{Namespace: "apps", Name: "next", UID: "2", Generation: 1, CreationTimestamp: metav1.NewTime(m.time)}
	next.Status = v1alpha1.QueuePolicyStatus{}
	next.Spec.PolicyName = p.BrokerPolicyName()
	next.Spec.Rollout, next.Spec.Limits, next.Spec.HardLimits, next.Spec.DeadLetter = nil, nil, nil, nil
	for _, f := range edit {
		f(&next.Spec)
	}
	if err := m.kube.Create(m.t.Context(), next); err != nil {
		m.t.Fatal(err)
	}
	return next
}

// E4: who takes a policy over takes over all that came with it: what is left of a rollout, hard limits, and what was made for dead letters.
func TestNothingIsLeftOfAFormerOwner(t *testing.T) {
	length := int64(1000)
	for name, c := range map[string]struct {
		spec func(*v1alpha1.QueuePolicySpec)
		when func(*mortal, *v1alpha1.QueuePolicy) bool
	}{
		"a batch in its first step": {func(s *v1alpha1.QueuePolicySpec) {
			s.Limits = &v1alpha1.QueueLimits{MaxLength: &length}
			s.Rollout = &v1alpha1.RolloutSpec{BatchSize: 1, Soak: &metav1.Duration{Duration: time.Second}}
		}, func(m *mortal, _ *v1alpha1.QueuePolicy) bool { return len(m.server.Policies("/")) == 1 }},
		"hard limits": {func(s *v1alpha1.QueuePolicySpec) { s.HardLimits = &v1alpha1.HardLimits{MaxLength: &length} },
			func(m *mortal, _ *v1alpha1.QueuePolicy) bool { return len(m.server.OperatorPolicies("/")) == 1 }},
		"dead letters": {func(s *v1alpha1.QueuePolicySpec) {
			s.DeadLetter = &v1alpha1.DeadLetterSpec{Exchange: "dlx", Queue: "dead"}
		},
			func(m *mortal, p *v1alpha1.QueuePolicy) bool { return m.read(p).Status.InForce == "3/3" }},
	} {
		for death := range 4 {
			t.Run(fmt.Sprintf("%s, Warren dies %d", name, death), func(t *testing.T) {
				m := newMortal(t, brokertest.V4)
				for _, queue := range []string{"orders.1", "orders.2", "orders.3"} {
					m.server.AddQueue(broker.Queue{VHost: "/", Name: queue, Durable: true})
				}
				p := m.mine(c.spec)
				m.until(p, name, func() bool { return c.when(m, p) })
				next := m.successor(p)
				m.pass(next)
				m.delete(p)
				left := 2 * death // 0: not at all
				m.dies = func() bool { left--; return left == 0 }
				for range 50 {
					m.pass(next)
					m.pass(p)
				}
				policies, operators, exchanges := m.server.Policies("/"), m.server.OperatorPolicies("/"), m.server.Exchanges("/")
				if len(policies) != 1 || policies[0].Name != "mine" || len(operators)+len(exchanges) > 0 || m.read(p).Name != "" {
					t.Errorf("left are %v, operator policies %v, exchanges %v\n%s", policies, operators, exchanges, strings.Join(m.story, "\n"))
				}
				if is := m.read(next).Status; is.InForce != "3/3" || is.Rollout != "" {
					t.Errorf("the next owner's policy is in force on %s: %+v", is.InForce, is)
				}
			})
		}
	}
}

// E4: one broker by two addresses is one broker: of two QueuePolicies for one policy of it, one writes. When that goes, the other takes over.
func TestOneBrokerByTwoAddresses(t *testing.T) {
	bySecret := func(name string) func(*v1alpha1.QueuePolicySpec) {
		return func(s *v1alpha1.QueuePolicySpec) {
			s.ClusterRef, s.ConnectionSecretRef = nil, &v1alpha1.LocalSecretReference{Name: name}
		}
	}
	byCluster := func(s *v1alpha1.QueuePolicySpec) {
		s.ClusterRef, s.ConnectionSecretRef = &v1alpha1.PolicyClusterReference{Name: "runtime"}, nil
	}
	for name, by := range map[string][2]func(*v1alpha1.QueuePolicySpec){
		"two Secrets":              {bySecret("rabbit"), bySecret("alias")},
		"a cluster, then a Secret": {byCluster, bySecret("alias")},
		"a Secret, then a cluster": {bySecret("alias"), byCluster},
	} {
		t.Run(name, func(t *testing.T) {
			m := newMortal(t, brokertest.V4)
			m.server.AddQueue(broker.Queue{VHost: "/", Name: "orders.1", Durable: true})
			replicas := int32(3)
			for _, object := range []client.Object{
				&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "apps", Name: "alias"}, Data: map[string][]byte{
					"managementUri": []byte("http://rabbit.apps.svc:15672"), "username": []byte("warren"), "password": []byte("secret"),
				}},
				&v1alpha1.WorkloadCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "apps", Name: "runtime", UID: "runtime"}, Spec: v1alpha1.WorkloadClusterSpec{Replicas: &replicas}},
				&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "apps", Name: desired.AdminSecretName("runtime")}, Data: map[string][]byte{
					desired.KeyAdminUser: []byte("warren"), desired.KeyAdminPassword: []byte("secret"),
				}},
			} {
				if err := m.kube.Create(t.Context(), object); err != nil {
					t.Fatal(err)
				}
			}
			p := m.mine(by[0])
			m.until(p, "the first is in force", func() bool { return m.read(p).Status.InForce == "1/1" })
			m.oneWrites(p, m.successor(p, by[1]))
		})
	}
}

// oneWrites: p owns the policy, and next does not until p is gone, whatever it wants.
func (m *mortal) oneWrites(p, next *v1alpha1.QueuePolicy) {
	t := m.t
	t.Helper()
	for range 5 {
		m.pass(next)
	}
	next = m.read(next)
	next.Spec.Priority, next.Generation = 5, 2
	if err := m.kube.Update(t.Context(), next); err != nil {
		t.Fatal(err)
	}
	before := m.writes
	for range 20 {
		m.pass(next)
		m.pass(p)
	}
	if m.writes > before {
		t.Errorf("both write:\n%s", strings.Join(m.story, "\n"))
	}
	if c := meta.FindStatusCondition(m.read(next).Status.Conditions, v1alpha1.ConditionConflict); c == nil || c.Reason != v1alpha1.ReasonOtherQueuePolicy {
		t.Errorf("the second says %+v", c)
	}
	m.delete(p)
	for range 10 {
		m.pass(next)
		m.pass(p)
		if len(m.server.Policies("/")) != 1 {
			t.Fatalf("there is a moment without the policy:\n%s", strings.Join(m.story, "\n"))
		}
	}
	if has := m.server.Policies("/")[0]; has.Priority != 5 || m.read(p).Name != "" {
		t.Errorf("the second has not taken over: %+v, %+v", has, m.read(next).Status)
	}
}

// C13: a dead-letter-exchange of the raw definition is somebody else's, so that it may go, or lead nowhere, at any time.
func TestARawDeadLetterExchangeIsWatched(t *testing.T) {
	m := newMortal(t, brokertest.V4)
	m.server.AddQueue(broker.Queue{VHost: "/", Name: "orders.1", Durable: true})
	m.server.AddQueue(broker.Queue{VHost: "/", Name: "dead", Durable: true})
	m.server.AddExchange(broker.Exchange{VHost: "/", Name: "dlx", Type: "fanout", Durable: true})
	bound := broker.Binding{VHost: "/", Source: "dlx", Destination: "dead"}
	if err := m.api.PutBinding(t.Context(), bound); err != nil {
		t.Fatal(err)
	}
	p := m.mine(func(s *v1alpha1.QueuePolicySpec) {
		s.QueueVersion, s.Definition = nil, &runtime.RawExtension{Raw: []byte(`{"dead-letter-exchange":"dlx"}`)}
	})
	warnings := func() string { return strings.Join(m.read(p).Status.Clusters[0].Warnings, "\n") }
	m.until(p, "the policy is in force", func() bool { return m.read(p).Status.InForce == "1/1" })
	if strings.Contains(warnings(), "dead-letter") {
		t.Errorf("all is well, and it says %s", warnings())
	}
	if err := m.api.DeleteBinding(t.Context(), bound); err != nil {
		t.Fatal(err)
	}
	m.until(p, "a warning of an exchange that leads nowhere", func() bool { return strings.Contains(warnings(), `nothing is bound to the dead-letter exchange "dlx"`) })
	if err := m.api.DeleteUnusedExchange(t.Context(), "/", "dlx"); err != nil {
		t.Fatal(err)
	}
	m.until(p, "a warning of an exchange that is gone", func() bool {
		return strings.Contains(warnings(), `exchange "dlx" of dead-letter-exchange does not exist`)
	})
}

// C3: whether a pattern is broken only the broker can tell. It is asked once, though nothing of the policy may be sent.
func TestABrokenPatternIsToldWithARollout(t *testing.T) {
	for pattern, c := range map[string]struct{ reason, says string }{
		"^(orders":         {v1alpha1.ReasonRefusedByServer, "should be regular expression"},
		`^orders(?!\.old)`: {v1alpha1.ReasonCannotStage, "remove spec.rollout"},
	} {
		t.Run(pattern, func(t *testing.T) {
			m := newMortal(t, brokertest.V4)
			m.server.AddQueue(broker.Queue{VHost: "/", Name: "orders.1", Durable: true})
			p := m.mine(func(s *v1alpha1.QueuePolicySpec) {
				s.Pattern, s.Rollout = pattern, &v1alpha1.RolloutSpec{BatchSize: 5, Soak: &metav1.Duration{Duration: time.Second}}
			})
			said := func() string { return m.read(p).Status.Clusters[0].Reason + " " + m.read(p).Status.Clusters[0].Message }
			m.until(p, c.says, func() bool {
				return len(m.read(p).Status.Clusters) > 0 && strings.HasPrefix(said(), c.reason) && strings.Contains(said(), c.says)
			})
			before, begun := m.writes, m.time
			for range 10 {
				m.pass(p)
			}
			if often := 1 + int(m.time.Sub(begun)/(5*mortalPoll)); m.writes-before > often || len(m.server.Policies("/")) > 0 {
				t.Errorf("%d writes, policies %v:\n%s", m.writes-before, m.server.Policies("/"), strings.Join(m.story, "\n"))
			}
			dies := true
			m.dies = func() bool {
				was := dies && m.writes > before && len(m.server.Policies("/")) > 0
				dies = dies && !was
				return was
			}
			p = m.read(p)
			p.Spec.Pattern, p.Generation = `^orders(?!\.older)`, p.Generation+1
			before = m.writes
			if err := m.kube.Update(t.Context(), p); err != nil {
				t.Fatal(err)
			}
			m.until(p, "Warren dies between its question and the end of it", func() bool { return !dies })
			m.delete(p)
			m.until(p, "the object is gone", func() bool { return m.read(p).Name == "" })
			if left := m.server.Policies("/"); len(left) > 0 {
				t.Errorf("left: %v", left)
			}
		})
	}
}
