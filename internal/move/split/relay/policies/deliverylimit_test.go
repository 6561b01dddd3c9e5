package policies_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

func TestNoQueueGainsADeliveryLimitByMoving(t *testing.T) {
	const lifted = "map[delivery-limit:-1] on a"
	newQueue := func(w *relaytest.World) {
		w.Declare(relay.Source, "a.new")
		w.Move(0)
	}
	relaytest.Run(t, []relaytest.Case{
		{Name: "the default is lifted", Want: lifted, Do: (*relaytest.World).Step},
		{Name: "a limit of its own stays", Not: lifted, Do: func(w *relaytest.World) {
			w.On("a").Policies = append(w.On("a").Policies, broker.Policy{Name: "mine", Pattern: "new", ApplyTo: broker.ApplyToQueues,
				Definition: map[string]any{"delivery-limit": int64(5)}})
		}},
		{Name: "a classic queue has none", Not: lifted, Do: func(w *relaytest.World) { w.Declare("a", "a.new") }},
		{Name: "another operator policy applies", Want: "in operator policy mine on a", Not: lifted, Do: func(w *relaytest.World) {
			w.On("a").OperatorPolicies = append(w.On("a").OperatorPolicies, broker.Policy{Name: "mine", Pattern: "new",
				ApplyTo: broker.ApplyToQueues, Definition: map[string]any{"max-length": int64(5)}})
		}},
		{Name: "operator policies are locked", Want: "a fix: queue a.new would drop a message after 20 deliveries", Not: lifted, Do: func(w *relaytest.World) {
			w.On("a").Capabilities.OperatorPoliciesLocked = true
		}},
	}, newQueue)
}

func TestTheLiftedLimitOfALaterQueueGoesWithIt(t *testing.T) {
	isLift := func(p broker.Policy) bool {
		return strings.HasPrefix(p.Name, "warren-carried-") && strings.Contains(p.Pattern, "new")
	}
	all := []string{relay.Source, "a", "b"}

	for name, c := range map[string]struct {
		deletedOn []string
		then      func(*relaytest.World)
		stays     bool
	}{
		"the queue is deleted": {deletedOn: all},
		"the queue exists":     {stays: true},
		"a cluster is unreadable": {deletedOn: all, stays: true, then: func(w *relaytest.World) {
			w.Cluster("b").Unreadable = "no response"
		}},
		"a node is down": {deletedOn: all, stays: true, then: func(w *relaytest.World) {
			w.Cluster("a").Nodes = append(w.Cluster("a").Nodes, broker.Node{Name: "stopped"})
		}},
		"a move has written the policy": {deletedOn: all, stays: true, then: func(w *relaytest.World) {
			policies := w.On("a").OperatorPolicies
			policies[slices.IndexFunc(policies, isLift)].Name = "warren-carried-0123456789abcdef"
		}},
	} {
		t.Run(name, func(t *testing.T) {
			w := relaytest.New(t, true)
			w.MoveAll()
			w.Cluster("a").Relaxed = true
			w.Declare(relay.Source, "a.new")
			w.Settle()
			if !slices.ContainsFunc(w.On("a").OperatorPolicies, isLift) {
				t.Fatal("the limit is not lifted")
			}

			for _, cluster := range c.deletedOn {
				w.Drop(cluster, "a.new")
			}
			if c.then != nil {
				c.then(w)
			}
			w.Settle()
			if slices.ContainsFunc(w.On("a").OperatorPolicies, isLift) != c.stays {
				t.Errorf("the operator policies are %+v", w.On("a").OperatorPolicies)
			}
		})
	}
}

func TestAPolicyIsDeletedOnlyAfterItsSuccessorExists(t *testing.T) {
	relaytest.Run(t, []relaytest.Case{
		{Name: "the first reconcile", Want: "PutOperatorPolicy", Not: "DeleteOperatorPolicy", Do: func(*relaytest.World) {}},
		{Name: "the second", Want: "DeleteOperatorPolicy", Do: (*relaytest.World).Step},
	}, func(w *relaytest.World) { w.Declare(relay.Source, "a.new") })
}
