package subscribers_test

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

func listen(w *relaytest.World, e broker.Exchange, key string) {
	w.DeclareExchange("a", e)
	w.Declare("a", "listener").Exclusive = true
	w.Bind("a", e.Name, "listener", key)
}

func TestWhichExchangesForwardReplies(t *testing.T) {
	const sieve = "map[alternate-exchange:warren-"
	direct := broker.Exchange{Name: "rpc", Type: "direct"}
	relaytest.Run(t, []relaytest.Case{
		{Name: "one for replies alone", Want: sieve, Not: "warning", Do: func(w *relaytest.World) { listen(w, direct, "listener") }},
		{Name: "one that also serves a queue", Want: "get only messages that are published there", Not: sieve, Do: func(w *relaytest.World) {
			listen(w, direct, "listener")
			w.Bind("a", "rpc", "a.q", "k")
		}},
		{Name: "the same with a generated key", Want: "no longer returns a mandatory message", Do: func(w *relaytest.World) {
			listen(w, direct, strings.TrimPrefix(callersKey, "reply."))
			w.Bind("a", "rpc", "a.q", "k")
		}},
		{Name: "that of Celery, before it exists", Want: sieve, Do: func(w *relaytest.World) {
			w.DeclareExchange("a", broker.Exchange{Name: "celery.pidbox", Type: "fanout"})
		}},
		{Name: "one with an alternate exchange", Want: "can be lost: it has an alternate exchange", Not: sieve, Do: func(w *relaytest.World) {
			listen(w, direct, "listener")
			w.On("b").Policies = append(w.On("b").Policies, broker.Policy{Name: "mine", Pattern: "rpc", ApplyTo: broker.ApplyToExchanges,
				Definition: map[string]any{"alternate-exchange": "events"}})
		}},
		{Name: "an alternate exchange", Want: "can be lost: it gets messages from another exchange", Not: sieve, Do: func(w *relaytest.World) {
			listen(w, direct, "listener")
			w.DeclareExchange("a", broker.Exchange{Name: "first", Type: "topic", Arguments: map[string]any{"alternate-exchange": "rpc"}})
		}},
		{Name: "one with a policy of a user", Want: "through exchange rpc can be lost", Not: sieve, Do: func(w *relaytest.World) {
			listen(w, direct, "listener")
			w.On("b").Policies = append(w.On("b").Policies, broker.Policy{Name: "mine", Pattern: "rpc", ApplyTo: broker.ApplyToExchanges,
				Definition: map[string]any{"federation-upstream": "elsewhere"}})
		}},
		{Name: "while a cluster is down", Want: "-reply:a>old", Not: "-reply:a>b", Do: func(w *relaytest.World) {
			listen(w, direct, "listener")
			w.Cluster("b").Unreadable = "down"
		}},
	})
}

func TestThePathOfRepliesEndsWithTheRelays(t *testing.T) {
	relaytest.Run(t, []relaytest.Case{
		{Name: "on a retired source", Want: "DeletePolicy ^warren-", Not: "-reply:old>", Do: func(w *relaytest.World) {
			w.Split.Spec.SourceRetention = &metav1.Duration{}
		}},
		{Name: "with the split", Not: "links:", Do: (*relaytest.World).Leave},
	}, func(w *relaytest.World) {
		w.Split.Spec.ReplyExchanges = []string{"events"}
		w.MoveAll()
	})
}
