//go:build api

package controllers_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
)

func deadLetters(exchange, queue string) func(*v1alpha1.QueuePolicy) {
	return func(p *v1alpha1.QueuePolicy) {
		p.Spec.DeadLetter = &v1alpha1.DeadLetterSpec{Exchange: exchange, Queue: queue}
	}
}

// ways are the exchanges, queues and bindings of a broker that were made for dead messages, in a line.
func ways(t *testing.T, server *brokertest.Server) string {
	t.Helper()
	var out []string
	for _, e := range server.Exchanges("/") {
		out = append(out, e.Name)
	}
	queues, err := admin(t, server).Queues(t.Context(), "/", broker.WithoutCounts)
	must(t, err)
	for _, q := range queues {
		if strings.HasPrefix(q.Name, "dead") {
			out = append(out, q.Name)
		}
	}
	for _, b := range server.Bindings("/") {
		out = append(out, b.Source+">"+b.Destination)
	}
	return strings.Join(out, " ")
}

func waysAre(t *testing.T, server *brokertest.Server, want string) {
	t.Helper()
	eventually(t, "what was made for dead messages is "+want, func() error {
		if got := ways(t, server); got != want {
			return fmt.Errorf("it is %q", got)
		}
		return nil
	})
}

func recorded(p *v1alpha1.QueuePolicy) string {
	var out []string
	for _, o := range p.Status.Clusters[0].Owned.DeadLetters {
		out = append(out, o.Exchange+">"+o.Queue)
		if o.Stays != "" {
			out = append(out, "("+o.Stays+")")
		}
	}
	return strings.Join(out, " ")
}

// C13: what was made for dead messages goes when deadLetter changes or is taken out, but for what holds messages or is used.
func TestDeadLettersOfBeforeGo(t *testing.T) {
	t.Parallel()
	namespace, now := newNamespaceWithClock(t)
	c := newCluster(namespace, "runtime", "4.3")
	server := startCluster(t, c, brokertest.V4)
	api := admin(t, server)
	declare(t, api, "/", "orders.1", broker.Quorum)
	p := newPolicy(c, "orders", quorum, deadLetters("dlx.a", "dead.a"))
	must(t, kube.Create(t.Context(), p))
	readyPolicy(t, p)
	waysAre(t, server, "dlx.a dlx.a.to.dead.a dead.a dlx.a>dead.a dlx.a.to.dead.a>dead.a")
	server.Publish("/", "dead.a", 3)

	edit(t, p, func() { deadLetters("dlx.b", "dead.b")(p) })
	holds := `dlx.a>dead.a (the dead-letter queue "dead.a" is kept, because it holds messages; the dead-letter exchange "dlx.a" is kept, because "dead.a" is bound to it) dlx.b>dead.b`
	recordIs(t, p, holds)
	readyPolicy(t, p)
	now.advance(time.Minute)
	eventually(t, "an event says what stays", func() error { return hasEvent(t, c.Namespace, p.Name, "DeadLettersKept", "TidyDeadLetters") })
	throughout(t, "messages stay", func() error {
		if got := server.Ready("/", "dead.a"); got != 3 {
			return fmt.Errorf("%d messages", got)
		}
		return nil
	})
	must(t, get(t, p.Namespace, p.Name, p))
	if warnings := p.Status.Clusters[0].Warnings; !slices.ContainsFunc(warnings, func(w string) bool { return strings.Contains(w, "dead.a") }) {
		t.Errorf("warnings %q", warnings)
	}

	must(t, api.DeleteQueue(t.Context(), "/", "dead.a")) // somebody has looked at them
	now.advance(time.Minute)
	waysAre(t, server, "dlx.b dlx.b.to.dead.b dead.b dlx.b>dead.b dlx.b.to.dead.b>dead.b")
	recordIs(t, p, "dlx.b>dead.b")

	server.AddQueue(broker.Queue{VHost: "/", Name: "dead.theirs", Durable: true})
	edit(t, p, func() { deadLetters("dlx.b", "dead.theirs")(p) })
	recordIs(t, p, "dlx.b>dead.b dlx.b>dead.theirs")
	now.advance(time.Minute)
	waysAre(t, server, "dlx.b dlx.b.to.dead.theirs dead.theirs dlx.b>dead.theirs dlx.b.to.dead.theirs>dead.theirs")
	edit(t, p, func() { p.Spec.DeadLetter = nil })
	recordIs(t, p, "dlx.b>dead.theirs")
	now.advance(time.Minute)
	waysAre(t, server, "dead.theirs")
	recordIs(t, p, "")
}

func recordIs(t *testing.T, p *v1alpha1.QueuePolicy, want string) {
	t.Helper()
	eventually(t, "the record is "+want, func() error {
		must(t, get(t, p.Namespace, p.Name, p))
		if len(p.Status.Clusters) == 0 || p.Status.Clusters[0].Owned == nil {
			return fmt.Errorf("there is none: %+v", p.Status)
		}
		if got := recorded(p); got != want {
			return fmt.Errorf("it is %q", got)
		}
		return nil
	})
}

// A deletion takes along what is left of before, but for messages.
func TestDeletionTakesDeadLettersOfBefore(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3")
	server := startCluster(t, c, brokertest.V4)
	p := newPolicy(c, "orders", quorum, deadLetters("dlx", "dead.a"))
	must(t, kube.Create(t.Context(), p))
	readyPolicy(t, p)
	server.Publish("/", "dead.a", 1)
	edit(t, p, func() { deadLetters("dlx", "dead.b")(p) })
	waysAre(t, server, "dlx dlx.to.dead.a dlx.to.dead.b dead.a dead.b dlx>dead.a dlx.to.dead.a>dead.a dlx>dead.b dlx.to.dead.b>dead.b")
	edit(t, p, func() { deadLetters("dlx.c", "dead.c")(p) })
	waysAre(t, server, "dlx dlx.c dlx.c.to.dead.c dlx.to.dead.a dlx.to.dead.b dead.a dead.b dead.c "+
		"dlx>dead.a dlx.to.dead.a>dead.a dlx>dead.b dlx.to.dead.b>dead.b dlx.c>dead.c dlx.c.to.dead.c>dead.c")
	must(t, kube.Delete(t.Context(), p))
	gonePolicy(t, p)
	waysAre(t, server, "dlx dead.a dlx>dead.a")
	if got := server.Ready("/", "dead.a"); got != 1 {
		t.Errorf("%d messages", got)
	}
}
