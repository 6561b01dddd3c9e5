//go:build broker && (!suite || suite_policy_long)

package policy_test

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/bench/figures"
)

// bereft is mirrored queues whose leaders' node dies.
type bereft struct {
	name string
	// promote is ha-promote-on-failure: whether a mirror that lacks messages may take over.
	promote string
	// late: the queues were filled before they had mirrors.
	late bool
	goal string
}

// bereaveMirrors shows what RabbitMQ itself does with mirrored queues when the node of their leaders hangs and dies under load, without
// Warren. It is the measure for proveMirrors: there a message that is lost counts against Warren, so nothing may be lost there that RabbitMQ
// loses by itself. Where the mirrors have all messages, it must lose none. Where they lack older ones, it loses either those, or what the
// mirrors had confirmed and the leader had not written yet.
func bereaveMirrors(t *testing.T, c *cluster) {
	const vhost, perKind, backlog = "bereaved", 10, 20
	must(t, c.api.PutVHost(t.Context(), vhost))
	kinds := []bereft{
		{"full", "when-synced", false, "0"},
		{"late", "when-synced", true, figures.NoGoal},
		{"always", "always", true, figures.NoGoal},
	}
	last := len(c.nodes) - 1
	ledgers, queues := map[string]*ledger{}, map[string][]string{}
	for _, kind := range kinds {
		mirror := func() {
			must(t, c.api.PutPolicy(t.Context(), broker.Policy{
				VHost: vhost, Name: kind.name, Pattern: "^" + kind.name, ApplyTo: broker.ApplyToQueues, Definition: map[string]any{"ha-mode": "all", keepsAll: kind.promote},
			}))
		}
		if !kind.late {
			mirror()
		}
		for i := range perKind {
			queues[kind.name] = append(queues[kind.name], fmt.Sprintf("%s.%d", kind.name, i))
		}
		declare(t, c.amqp(last, vhost), "classic", queues[kind.name]...)
		ledgers[kind.name] = newLedger()
		filler := kind.publisher(c, vhost, ledgers[kind.name], queues[kind.name])
		filler.most = backlog * perKind
		filler.run(t.Context())
		if kind.late {
			mirror()
		}
	}
	c.awaitMirrors(t, vhost, len(kinds)*perKind)

	publishing, stop := context.WithCancel(t.Context())
	defer stop()
	var busy sync.WaitGroup
	for _, kind := range kinds {
		p := kind.publisher(c, vhost, ledgers[kind.name], queues[kind.name])
		busy.Go(func() { p.run(publishing) })
	}
	time.Sleep(3 * time.Second) // of load on three nodes
	must(t, c.mortal().Pause()) // mirrors go on with what they have from it
	time.Sleep(2 * time.Second) // in which they get ahead of it
	must(t, c.mortal().Kill())
	time.Sleep(3 * time.Second) // of load on those that are left
	stop()
	must(t, revive(c.mortal()))
	busy.Wait()
	for _, kind := range kinds {
		l := ledgers[kind.name]
		eventually(t, 2*time.Minute, func() error { return l.collect(c.amqp(0, vhost), queues[kind.name]) }) // a leader that has just come back needs a moment
		confirmed, refused, _, _ := l.counts()
		lost := len(l.left())
		found.add(t, "mirrors without Warren, leaders' node dies, "+kind.title()+": confirmed messages lost", float64(lost), "messages", kind.goal, kind.goal == figures.NoGoal || lost == 0 && confirmed > backlog*perKind,
			fmt.Sprintf("%d confirmed, %d refused; %d of those lost were there before the mirrors", confirmed, refused, l.early(backlog*perKind)))
	}
}

func (k bereft) title() string {
	if k.late {
		return "mirrors lack older messages, promoted " + k.promote
	}
	return "mirrors have all"
}

func (k bereft) publisher(c *cluster, vhost string, l *ledger, queues []string) publisher {
	return publisher{ledger: l, address: func(int) string { return c.amqp(0, vhost) }, queues: queues, window: 200, body: body(messageBytes)}
}

// awaitMirrors waits until so many queues have one on each other node.
func (c *cluster) awaitMirrors(t *testing.T, vhost string, queues int) {
	t.Helper()
	eventually(t, time.Minute, func() error {
		var all []seen
		if err := c.ask(t.Context(), 0, "/queues/"+vhost+"?disable_stats=true", &all); err != nil {
			return err
		}
		mirrored := slices.DeleteFunc(all, func(q seen) bool { return len(q.Mirrors) < len(c.nodes)-1 })
		if len(mirrored) < queues {
			return fmt.Errorf("%d of %d queues have their mirrors", len(mirrored), queues)
		}
		return nil
	})
}
