package policies_test

import (
	"cmp"
	"testing"

	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

func TestRelaysNeedNoOperatorPolicyUnlessOneLimitsThem(t *testing.T) {
	w := relaytest.New(t, true)
	old := w.On(relay.Source)
	old.Capabilities.OperatorPoliciesLocked = true
	old.OperatorPolicies = []broker.Policy{{VHost: "/", Name: "cap", Pattern: "^b", ApplyTo: broker.ApplyToQueues,
		Definition: map[string]any{"max-length": int64(5)}}}
	w.Move(0, 1)
	w.Settle()
	w.Expect("Target/Settled Source/Settled", "a.q:b>a a.q:old>a b.q:a>old b.q:b>old")
	if w.Reports("operator policy cap on old sets max-length for classic queue b.q"); len(old.OperatorPolicies) != 1 {
		t.Errorf("the operator policies are %+v", old.OperatorPolicies)
	}
}

func TestNoMessageEntersAnOutboxThatAnOperatorPolicyLimits(t *testing.T) {
	w := relaytest.New(t, true)
	old := w.On(relay.Source)
	w.On("a").Capabilities.ShovelsCancelOnFailover, w.Cluster(relay.Source).Shovelling, old.Capabilities.OperatorPoliciesLocked = false, true, true
	limit := []broker.Policy{{VHost: "/", Name: "cap", Pattern: "^warren", ApplyTo: broker.ApplyToQueues,
		Definition: map[string]any{"max-length": int64(5)}}}
	old.OperatorPolicies = limit
	w.Move(0)
	w.Settle()
	w.Expect("Source/Settled Source/Settled", "a.q:a>old a.q:b>old b.q:a>old b.q:b>old")
	w.Reports("operator policy cap on old sets max-length for quorum queue")

	old.OperatorPolicies = nil
	w.Settle()
	old.OperatorPolicies = limit // a limit that is added later stops the intake
	w.Settle()
	w.Expect("Target/Settled Source/Settled", "a.q:b>a b.q:a>old b.q:b>old out:old>a")
}

func TestWhatLockedOperatorPoliciesPrevent(t *testing.T) {
	lock := func(key, name string) func(*relaytest.World) {
		return func(w *relaytest.World) {
			w.On(key).Capabilities.OperatorPoliciesLocked = true
			w.On(key).OperatorPolicies = []broker.Policy{{Name: cmp.Or(name, w.Names().Policy("earlier")), Pattern: "^a", ApplyTo: broker.ApplyToQueues,
				Definition: map[string]any{"max-length": int64(5)}}}
		}
	}
	relaytest.Run(t, []relaytest.Case{
		{Name: "lifting the limit of a relay", Want: "problem: operator policy cap on b sets max-length", Do: lock("b", "cap")},
		{Name: "deleting Warren's own", Want: "on old overrides yours", Do: lock(relay.Source, "")},
	})
}

func TestClassesShareNoPolicy(t *testing.T) {
	w := relaytest.New(t, false)
	if name := *w.Queue("a", "a.q").OperatorPolicy; name == *w.Queue("a", "b.q").OperatorPolicy {
		t.Errorf("the cutover of either class would replace %s", name)
	}
}
