package copies_test

import (
	"slices"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

func TestBindingsFollowTheApplications(t *testing.T) {
	w, later := relaytest.New(t, false), relaytest.Bound("a.q", "later")
	has := func() (n int) {
		for _, c := range w.Clusters {
			if slices.ContainsFunc(c.VHosts["/"].Bindings, func(b broker.Binding) bool { return record.BindingID(b) == record.BindingID(later) }) {
				n++
			}
		}
		return n
	}
	w.On("b").Bindings = append(w.On("b").Bindings, later)
	if w.Settle(); has() != 3 {
		t.Errorf("%d clusters have a binding that was added to a relay", has())
	}
	w.Queue(relay.Source, "a.q").Messages = new(int64(1))
	w.Drop("b", "a.q")
	if w.Settle(); has() != 3 {
		t.Errorf("%d clusters have it after the relay of a queue with messages was deleted", has())
	}
	w.Reports("queue a.q was deleted on one cluster, and is restored there because it is in use on old")
	w.Unbind(w.On(relay.Source), later)
	if w.Step(); has() != 2 {
		t.Errorf("%d clusters have it just after it was removed at home", has())
	}
	if w.Settle(); has() != 0 {
		t.Errorf("%d clusters still have it", has())
	}
}

func TestACopyThatAnApplicationDeclaresOfADeletedQueueStaysBound(t *testing.T) {
	w := relaytest.New(t, false)
	w.Drop(relay.Source, "a.q")
	w.Pass(20 * time.Minute)
	w.On("b").Queues, w.On("b").Bindings = append(w.On("b").Queues, relaytest.Durable("a.q")), append(w.On("b").Bindings, relaytest.Bound("a.q", "k"))
	w.Settle()
	w.Expect(relaytest.Before, relaytest.LinksBefore)
	w.Binds("a.q", 3)
}

// test/simulation covers sequences of changes. These are the cases that involve messages, consumers or a lost record.

func TestAClusterThatHasLostItsDataHasRemovedNothing(t *testing.T) {
	w := relaytest.New(t, false)
	w.Move(0)
	w.Settle()
	*w.Cluster("a") = *relaytest.NewCluster(t, "a", "4.3.6")
	w.Settle()
	w.Expect(relaytest.Half, relaytest.LinksHalf)
	w.Binds("a.q", 3)
}

func TestANodeThatHasLeftItsClusterHasRemovedNothing(t *testing.T) {
	w := relaytest.New(t, false)
	w.Cluster(relay.Source).Nodes = []broker.Node{{Name: "rabbit@gone"}}
	w.Drop(relay.Source, "a.q")
	w.Pass(time.Hour)
	w.Binds("a.q", 3)
	w.Cluster(relay.Source).Nodes = nil
	w.Settle()
	w.Binds("a.q", 3)
}

// A split of an earlier release has no record either.
func TestWithoutARecord(t *testing.T) {
	w := relaytest.New(t, false)
	w.Unbind(w.On(relay.Source), relaytest.Bound("a.q", "k"))
	w.Drop(relay.Source, "b.q")
	w.Record = relay.Record{}
	w.Settle()
	w.Binds("a.q", 3)
	if w.Expect(relaytest.Before, "a.q:a>old a.q:b>old"); w.Queue("a", "b.q") != nil {
		t.Error("the empty relay of a deleted queue is left")
	}

	w.Drop(relay.Source, "a.q")
	w.Record, w.Queue("b", "a.q").Messages = relay.Record{}, new(int64(1))
	w.Settle()
	w.Binds("a.q", 3)
}

func TestARelayIsReplacedOnlyWhenItIsUnused(t *testing.T) {
	w := relaytest.New(t, false)
	w.Queue(relay.Source, "a.q").Arguments = map[string]any{"x-max-length": int64(5)}
	for n := range int64(50) {
		w.Queue("b", "a.q").Published = &n
		w.Step()
		w.Binds("a.q", 3)
	}
	if w.Expect(relaytest.Before, relaytest.LinksBefore); w.Queue("a", "a.q").Arguments["x-max-length"] == nil || len(w.Queue("b", "a.q").Arguments) > 0 {
		t.Fatalf("the relays are %+v and %+v", w.Queue("a", "a.q"), w.Queue("b", "a.q"))
	}
	w.Reports("queue a.q was declared with other arguments, and b rejects that declaration")
	if w.Settle(); len(w.Last.Problems) > 0 || w.Queue("b", "a.q").Arguments["x-max-length"] == nil {
		t.Fatalf("the relay is %+v; problems: %q", w.Queue("b", "a.q"), w.Last.Problems)
	}
	w.Binds("a.q", 3)
}

func TestAPatternThatIsAddedLaterGivesAQueueRelays(t *testing.T) {
	w := relaytest.New(t, false)
	w.Move(0, 1)
	w.Split.Spec.SourceRetention = &metav1.Duration{}
	w.Settle()
	w.On("a").Queues, w.On("a").Bindings = append(w.On("a").Queues, relaytest.Durable("other")), append(w.On("a").Bindings, relaytest.Bound("other", "k"))
	w.Shared = map[string]bool{"a": true}
	w.Settle()
	w.Reports("queue other has no relays")
	w.Plan.Relays.Added = []split.AddedPattern{{Class: "a", Pattern: "."}}
	w.Settle()
	w.Expect(relaytest.Moved, "a.q:b>a b.q:a>b other:b>a")
}

func TestASharedQueueThatExpiresOnOneClusterStaysOnTheOthers(t *testing.T) {
	w := relaytest.New(t, false)
	w.Plan.Queues[0].Relay, w.Queue(relay.Source, "a.q").EffectiveDefinition = split.SharedCopies, map[string]any{"expires": int64(9)}
	w.Settle()
	w.Drop("b", "a.q")
	w.Settle()
	w.Binds("a.q", 3)
}

func TestADeletedQueueIsRestoredForItsConsumers(t *testing.T) {
	w := relaytest.New(t, false)
	w.On(relay.Source).Consumers["a.q"] = relaytest.App
	w.Drop("b", "a.q")
	w.Settle()

	w.Binds("a.q", 3)
	w.Reports("queue a.q was deleted on one cluster, and is restored there because it is in use on old")
}

func TestTheDeletionOfARelayWaitsUntilItsHomeIsKnownToBeEmpty(t *testing.T) {
	w := relaytest.New(t, false)
	w.Queue(relay.Source, "a.q").Messages = nil
	w.Drop("b", "a.q")
	w.Pass(25 * time.Second)
	w.Binds("a.q", 2)

	w.Queue(relay.Source, "a.q").Messages = new(int64)
	w.Settle()
	w.Binds("a.q", 0)
}
