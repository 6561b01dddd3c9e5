package controllers_test

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// change the spec as a person does.
func (m *mortal) change(p *v1alpha1.QueuePolicy, f func(*v1alpha1.QueuePolicySpec)) {
	m.t.Helper()
	p = m.read(p)
	f(&p.Spec)
	p.Generation++
	if err := m.kube.Update(m.t.Context(), p); err != nil {
		m.t.Fatal(err)
	}
}

// beside is another QueuePolicy for the broker of m, newer than p.
func (m *mortal) beside(p *v1alpha1.QueuePolicy, name string, f func(*v1alpha1.QueuePolicySpec)) *v1alpha1.QueuePolicy {
	m.t.Helper()
	other := &v1alpha1.QueuePolicy{
		ObjectMeta: metav1.ObjectMeta{Namespace: "apps", Name: name, Generation: 1, CreationTimestamp: metav1.NewTime(m.time.Add(time.Minute))}, Spec: *p.Spec.DeepCopy(),
	}
	f(&other.Spec)
	if err := m.kube.Create(m.t.Context(), other); err != nil {
		m.t.Fatal(err)
	}
	return other
}

// has tells whether the broker has a policy called name with this key.
func (m *mortal) has(name, key string) bool {
	p := topology.Find(m.server.Policies("/"), name)
	return p != nil && p.Definition[key] != nil
}

func maxLength(n int64) func(*v1alpha1.QueuePolicySpec) {
	return func(spec *v1alpha1.QueuePolicySpec) { spec.Limits = &v1alpha1.QueueLimits{MaxLength: &n} }
}

// E1: what somebody took away returns, also where a first write would be refused by now, and costs no message.
func TestDriftIsRepairedWithoutNewConsent(t *testing.T) {
	theirs := func(priority int, definition map[string]any) broker.Policy {
		return broker.Policy{VHost: "/", Name: "theirs", Pattern: ".*", Priority: priority, ApplyTo: broker.ApplyToQueues, Definition: definition}
	}
	for _, c := range []struct {
		name  string
		drift func(m *mortal)
	}{
		{"messages came above the limit", func(m *mortal) { m.server.RemovePolicy("/", "mine"); m.server.Publish("/", "orders.1", 500) }},
		{"a full queue whose consumers hold messages", func(m *mortal) {
			m.server.SetCounts("/", "orders.1", 100, 20, 1)
			edited := m.server.Policies("/")[0]
			edited.Definition = map[string]any{"max-length": int64(1000), "overflow": "reject-publish"}
			m.server.SetPolicy(edited)
		}},
		{"a policy below gives other keys", func(m *mortal) {
			m.server.SetPolicy(theirs(0, map[string]any{"message-ttl": int64(86_400_000)}))
			m.server.RemovePolicy("/", "mine")
		}},
		{"another one has the same priority", func(m *mortal) {
			m.server.SetPolicy(theirs(1, map[string]any{"queue-version": int64(2)}))
			m.server.RemovePolicy("/", "mine")
			m.server.Publish("/", "orders.1", 500)
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			m := newMortal(t, brokertest.V4)
			m.server.AddQueue(broker.Queue{VHost: "/", Name: "orders.1", Durable: true})
			p := m.mine(maxLength(100), func(spec *v1alpha1.QueuePolicySpec) { spec.Priority, spec.AcceptMaskedKeys = 1, false })
			m.until(p, "the policy is in force", func() bool { return m.read(p).Status.InForce == "1/1" })
			whole := m.server.Policies("/")[0]
			c.drift(m)
			m.until(p, "it is put back", func() bool { return policy.Same(whole, topology.Find(m.server.Policies("/"), "mine")) })
			if n := m.server.Dropped("/", "orders.1"); n > 0 {
				t.Errorf("%d messages were dropped", n)
			}
		})
	}
}

// E1: a broker that was emptied gets all policies back, in whatever order they come.
func TestAnEmptiedBrokerGetsAllPoliciesBack(t *testing.T) {
	m := newMortal(t, brokertest.V4)
	m.server.AddQueue(broker.Queue{VHost: "/", Name: "orders.1", Durable: true})
	high := m.mine(func(spec *v1alpha1.QueuePolicySpec) { spec.Priority, spec.AcceptMaskedKeys = 10, false })
	m.until(high, "the higher one is in force", func() bool { return m.read(high).Status.InForce == "1/1" })
	low := m.beside(high, "low", func(spec *v1alpha1.QueuePolicySpec) { spec.Pattern, spec.Priority = ".*", 0; maxLength(1000)(spec) })
	m.until(low, "the lower one is there", func() bool { return m.has("low", "max-length") })
	for range 3 {
		m.pass(high)
		m.pass(low)
	}
	m.server.RemovePolicy("/", "mine")
	m.server.RemovePolicy("/", "low")
	m.until(low, "the lower one is back", func() bool { return m.has("low", "max-length") })
	m.until(high, "the higher one is back", func() bool { return m.has("mine", "queue-version") })
}

// C4: a policy that somebody adds at our priority is not the first on the queues that have ours, and holds up no edit.
func TestALaterPolicyOfEqualPriorityHoldsUpNoEdit(t *testing.T) {
	m := newMortal(t, brokertest.V4)
	m.server.AddQueue(broker.Queue{VHost: "/", Name: "orders.1", Durable: true})
	p := m.mine()
	m.until(p, "the policy is in force", func() bool { return m.read(p).Status.InForce == "1/1" })
	m.server.SetPolicy(broker.Policy{VHost: "/", Name: "theirs", Pattern: ".*", ApplyTo: broker.ApplyToQueues, Definition: map[string]any{"queue-version": int64(2)}})
	m.change(p, maxLength(100))
	m.until(p, "the edit arrives", func() bool { return m.has("mine", "max-length") })
}

// A limit that drops the oldest messages does not return while that would cost some that came meanwhile. All else does.
func TestARepairDropsNothing(t *testing.T) {
	m := newMortal(t, brokertest.V4)
	m.server.AddQueue(broker.Queue{VHost: "/", Name: "orders.1", Durable: true})
	p := m.mine(maxLength(100), func(spec *v1alpha1.QueuePolicySpec) {
		spec.Limits.Overflow, spec.AcceptDataLoss = v1alpha1.DropHead, true
	})
	m.until(p, "the policy is in force", func() bool { return m.read(p).Status.InForce == "1/1" })
	m.change(p, func(spec *v1alpha1.QueuePolicySpec) { spec.AcceptDataLoss = false })
	m.until(p, "that is seen", func() bool { return m.read(p).Status.ObservedGeneration == 2 })
	m.server.RemovePolicy("/", "mine")
	m.server.Publish("/", "orders.1", 500)
	m.until(p, "all but the limit is back", func() bool { return m.has("mine", "queue-version") })
	for range 10 {
		m.pass(p)
	}
	if m.has("mine", "max-length") || m.server.Ready("/", "orders.1") != 500 {
		t.Errorf("%d of 500 messages are left, policies %v", m.server.Ready("/", "orders.1"), m.server.Policies("/"))
	}
	if c := m.read(p).Status.Clusters[0]; c.Reason != v1alpha1.ReasonNeedsAcceptDataLoss || !strings.Contains(c.Message, "1 queue (orders.1)") {
		t.Errorf("nobody is told what waits: %s %s", c.Reason, c.Message)
	}
	m.server.SetCounts("/", "orders.1", 100, 20, 1)
	m.until(p, "the limit follows when the queue is drained", func() bool { return m.has("mine", "max-length") })
}

// Hard limits that are taken out of a spec may have kept those of somebody else from a queue that holds more.
func TestHardLimitsThatGoLeaveNoQueueToOthersThatDrop(t *testing.T) {
	m := newMortal(t, brokertest.V4)
	m.server.AddQueue(broker.Queue{VHost: "/", Name: "orders.1", Durable: true})
	m.server.SetOperatorPolicy(broker.Policy{VHost: "/", Name: "theirs", Pattern: ".*", Priority: -1, ApplyTo: broker.ApplyToQueues, Definition: map[string]any{"max-length": int64(100)}})
	length := int64(1000)
	p := m.mine(func(spec *v1alpha1.QueuePolicySpec) { spec.HardLimits = &v1alpha1.HardLimits{MaxLength: &length} })
	m.until(p, "they are there", func() bool { return len(m.server.OperatorPolicies("/")) == 2 })
	m.server.Publish("/", "orders.1", 500)
	m.change(p, func(spec *v1alpha1.QueuePolicySpec) { spec.HardLimits = nil })
	m.until(p, "the edit is refused", func() bool { return m.read(p).Status.Clusters[0].Reason == v1alpha1.ReasonNeedsAcceptDataLoss })
	for range 10 {
		m.pass(p)
	}
	if n := len(m.server.OperatorPolicies("/")); n != 2 || m.server.Ready("/", "orders.1") != 500 {
		t.Errorf("%d operator policies, %d of 500 messages", n, m.server.Ready("/", "orders.1"))
	}
	m.server.SetCounts("/", "orders.1", 80, 20, 1)
	m.until(p, "the hard limits go when the queue is drained", func() bool { return len(m.server.OperatorPolicies("/")) == 1 })
}

// C5: of operator policies, too, the one with the highest priority is in force on a queue and no other. Whose hard limits are not says so.
func TestHardLimitsThatAreNotInForceSaySo(t *testing.T) {
	hard := func(n int64) func(*v1alpha1.QueuePolicySpec) {
		return func(spec *v1alpha1.QueuePolicySpec) { spec.HardLimits = &v1alpha1.HardLimits{MaxLength: &n} }
	}
	reason := func(m *mortal, p *v1alpha1.QueuePolicy) string {
		if clusters := m.read(p).Status.Clusters; len(clusters) > 0 {
			return clusters[0].Reason
		}
		return ""
	}
	t.Run("another one stands above", func(t *testing.T) {
		m := newMortal(t, brokertest.V4)
		m.server.AddQueue(broker.Queue{VHost: "/", Name: "orders.1", Durable: true})
		m.server.SetOperatorPolicy(broker.Policy{VHost: "/", Name: "theirs", Pattern: ".*", Priority: 9, ApplyTo: broker.ApplyToQueues, Definition: map[string]any{"expires": int64(864_000_000)}})
		p := m.mine(hard(1000))
		m.until(p, "it is told", func() bool {
			return reason(m, p) == v1alpha1.ReasonMaskedByPriority && m.read(p).Status.InForce == "0/1"
		})
	})
	t.Run("two of equal priority", func(t *testing.T) {
		m := newMortal(t, brokertest.V4)
		m.server.AddQueue(broker.Queue{VHost: "/", Name: "orders.1", Durable: true})
		alone := func(spec *v1alpha1.QueuePolicySpec) { spec.QueueVersion = nil }
		p := m.mine(alone, hard(1000))
		m.until(p, "the older is in force", func() bool { return m.read(p).Status.InForce == "1/1" })
		newer := m.beside(p, "newer", hard(2000))
		m.until(newer, "the newer waits", func() bool { return reason(m, newer) == v1alpha1.ReasonEqualPriority })
		m.until(p, "the older says so", func() bool { return reason(m, p) == v1alpha1.ReasonEqualPriority })
		if n := len(m.server.OperatorPolicies("/")); n != 1 {
			t.Errorf("%d operator policies", n)
		}
		plain := m.beside(p, "plain", func(spec *v1alpha1.QueuePolicySpec) { spec.HardLimits = nil; maxLength(500)(spec) })
		m.until(plain, "a policy without hard limits is in nobody's way", func() bool { return reason(m, plain) == v1alpha1.ReasonReady })
	})
}
