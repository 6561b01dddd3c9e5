package links_test

import (
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

// retired returns a split whose source has no links any more, and the inlet through which it delivered to a.q.
func retired(t *testing.T) (w *relaytest.World, inlet string) {
	t.Helper()
	w = relaytest.New(t, false)
	w.Move(0, 1)
	w.Settle()

	w.Split.Spec.SourceRetention = &metav1.Duration{}
	w.Settle()
	w.Expect(relaytest.Moved, "a.q:b>a b.q:a>b")
	return w, w.Names().Link("a.q", relay.Source, "a") + link.InletSuffix
}

func TestAnInletOutlivesItsLinkUntilTheRelaysAreRemoved(t *testing.T) {
	w, inlet := retired(t)
	w.Restart()
	w.Step()

	bound := slices.ContainsFunc(w.On("a").Bindings, func(b broker.Binding) bool { return b.Source == inlet && b.Destination == "a.q" })
	if !bound || w.Last.Left > 0 || len(w.Last.Unlink)+len(w.Last.Actions) > 0 {
		t.Fatalf("the inlet is bound: %t; the decision is %+v", bound, w.Last)
	}
	w.HasFixtures("a", link.InletSuffix, 2)

	w.Leave()
	w.Settle()
	for _, c := range w.Clusters {
		w.HasFixtures(c.Key, link.InletSuffix, 0)
	}
}

func TestAKeptInletIsRemovedWhenItsQueueMoves(t *testing.T) {
	w, _ := retired(t)
	w.Split.Spec.SourceRetention = nil
	w.Settle()
	w.Expect(relaytest.Moved, relaytest.LinksMoved)

	w.Split.Spec.Classes[0].RollBack = true
	w.Settle()
	w.HasFixtures("a", link.InletSuffix, 0)
}

func TestAKeptInletStaysWhileItsBindingIsHidden(t *testing.T) {
	w, inlet := retired(t)
	w.On("a").Capabilities.HidesBindings = true
	w.Cluster("a").Nodes = append(w.Cluster("a").Nodes, broker.Node{Name: "stopped"})
	w.On("a").Bindings = slices.DeleteFunc(w.On("a").Bindings, func(b broker.Binding) bool { return b.Source == inlet })

	w.Step()
	w.HasFixtures("a", link.InletSuffix, 2)
}
