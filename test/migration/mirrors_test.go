//go:build broker && (!suite || suite_versions_long)

package migration

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/routes"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/observe"
	"github.com/warren-mq/warren/test/brokers"
)

// leadOn makes a node the leader of a mirrored queue, with mirrors that are younger by some messages, and so number them differently.
func (v *tenant) leadOn(node *brokers.Broker, queue string) {
	v.t.Helper()
	at := node.Target()
	at.Username, at.Password = v.target.Username, v.target.Password
	must(v.t, broker.UnlessGone(v.api.DeleteQueue(v.t.Context(), v.vhost, queue)))
	v.policy("alone", queue, map[string]any{"queue-master-locator": "client-local"})
	must(v.t, broker.UnlessGone(v.api.DeletePolicy(v.t.Context(), v.vhost, "ha")))
	must(v.t, connect(v.t, at).PutQueue(v.t.Context(), broker.Queue{VHost: v.vhost, Name: queue, Durable: true}))
	v.send(letters(5, "", queue, ""))
	v.take(queue, nil)
	must(v.t, v.api.DeletePolicy(v.t.Context(), v.vhost, "alone"))
	v.mirror()
	v.synchronised(queue)
}

func (v *tenant) synchronised(queue string) {
	v.t.Helper()
	until(v.t, "queue "+queue+" has two synchronised mirrors", func() bool {
		q, err := v.api.Queue(v.t.Context(), v.vhost, queue)
		return err == nil && len(q.SynchronisedMirrors) == 2
	})
}

// A mirror takes over while a shovel waits for confirms. Those arrive late, and the shovel ends before any later message is confirmed.
// A plain shovel loses messages to its late acknowledgements. The shovel of a mirrored queue does not, whether or not its broker lets it
// be cancelled.
func TestVersionsOfAShovelWhenAMirrorTakesOver(t *testing.T) {
	needsVersions(t)
	if !*measure { // rates are measured before the parallel tests start
		t.Parallel()
	}
	const early, backlog = 100, 120
	first := startNode(t, "3.13.7", "takeover-0", split.ShovelPlugins)
	leader := startNode(t, "3.13.7", "takeover-1", nil, "--join", first.Name)
	startNode(t, "3.13.7", "takeover-2", nil, "--join", first.Name)
	rejecting := startNode(t, "4.1.3", "takeover-target", split.ShovelPlugins)
	if *measure {
		compareRates(t, first, rejecting)
	}
	for i, c := range []struct {
		target   *brokers.Broker
		mirrored bool
	}{{rejecting, false}, {rejecting, true}, {now, true}} {
		name := fmt.Sprint("takeover-", i)
		from, to := newTenant(t, first, name), newTenant(t, c.target, name)
		from.leadOn(leader, "q")
		all := letters(backlog, "", "q", "")
		from.send(all[:early])
		for _, queue := range []string{"q", "never"} {
			to.queue(queue, nil)
			to.signal(queue, "suspend")
		}
		l := to.link(from, link.Link{Queue: "q", Mirrored: c.mirrored})
		delivered := func(onLeader bool, n int64) bool { // a listing has current counts, and a single queue those of the statistics
			if c.mirrored && c.target == rejecting {
				n = 1
			}
			all, err := from.api.Queues(t.Context(), name)
			return err == nil && strings.HasPrefix(all[0].Node, leader.Name) == onLeader && *cmp.Or(all[0].Unacknowledged, new(int64)) == n
		}
		until(t, "the shovel waits for confirms", func() bool { return delivered(true, early) })
		sleep(t.Context(), time.Second) // no broker reports that the shovel has published them
		_, inlet := l.Inlet()
		must(t, to.api.PutBinding(t.Context(), broker.Binding{VHost: name, Source: inlet.Source, Destination: "never"}))
		must(t, to.api.DeleteBinding(t.Context(), inlet))
		must(t, leader.Kill())
		until(t, "a mirror has taken over", func() bool { return delivered(false, early) })
		from.send(all[early:])
		until(t, "the shovel has the later messages", func() bool { return delivered(false, backlog) })
		to.signal("q", "resume")
		until(t, "the destination has the early messages", func() bool { return to.ready("q") > 0 })
		sleep(t.Context(), 3*time.Second) // a late acknowledgement that has no effect leaves no trace
		must(t, to.api.DeleteShovel(t.Context(), name, l.Name))
		to.signal("never", "resume")
		must(t, to.api.DeleteQueue(t.Context(), name, "never"))
		to.link(from, l)
		until(t, "the source is empty", func() bool {
			all, err := from.api.Queues(t.Context(), name)
			return err == nil && link.Empty(&all[0])
		})
		arrived := map[string]bool{}
		for _, d := range to.take("q", nil) {
			arrived[d.MessageId] = true
		}
		t.Logf("RabbitMQ %s, mirrored %t: %d of %d messages arrived", c.target.Version, c.mirrored, len(arrived), backlog)
		if (len(arrived) == backlog) != c.mirrored {
			t.Errorf("RabbitMQ %s, mirrored %t: %d of %d messages arrived", c.target.Version, c.mirrored, len(arrived), backlog)
		}
		restart(t, leader)
	}
}

// restart returns when a node has booted. It listens earlier, and would miss a vhost that is created in between.
func restart(t *testing.T, node *brokers.Broker) {
	t.Helper()
	must(t, node.Restart())
	_, err := node.Run("rabbitmqctl", "await_startup")
	must(t, err)
}

// link creates or restarts a link that runs in this vhost, as the operator would.
func (v *tenant) link(from *tenant, l link.Link) link.Link {
	v.t.Helper()
	can, err := observe.Alone(v.api, time.Now).Capabilities(v.t.Context())
	must(v.t, err)
	ends := reconciler.LinkEnds{Can: can, Runner: reconciler.End{Broker: observe.Broker{Client: v.api}},
		Peer: reconciler.End{Broker: observe.Broker{Client: from.api}, Where: routes.Where{Hosts: []string{from.target.Hosts}}}}
	l.VHost, l.Name = v.vhost, "warren-"+v.vhost+"-"+l.Queue
	must(v.t, ends.Create(v.t.Context(), l))
	return l
}

// compareRates logs how fast the backlog of a mirrored queue reaches a quorum queue in each way, in three rounds.
func compareRates(t *testing.T, old, rejecting *brokers.Broker) {
	quorum := map[string]any{"x-queue-type": "quorum"}
	rate := func(name string, backlog int, connect func(from, to *tenant)) float64 {
		from, to := newTenant(t, old, name), newTenant(t, rejecting, name)
		defer func() {
			must(t, errors.Join(to.api.DeleteVHost(t.Context(), name), from.api.DeleteVHost(t.Context(), name)))
		}()
		from.mirror()
		from.queue("q", nil)
		from.queue("outbox", quorum)
		to.queue("q", quorum)
		from.send(letters(backlog, "", "q", ""))
		began := time.Now()
		connect(from, to)
		until(t, "the backlog has moved", func() bool { return to.ready("q") >= backlog })
		return float64(backlog) / time.Since(began).Seconds()
	}
	for round := range 3 {
		plain := rate(fmt.Sprint("plain-", round), 20_000, func(from, to *tenant) { to.link(from, link.Link{Queue: "q"}) })
		outbox := rate(fmt.Sprint("outbox-", round), 20_000, func(from, to *tenant) {
			to.link(from, link.Link{Queue: "outbox", Into: "q"})
			from.link(from, link.Link{Queue: "q", Into: "outbox", Direction: link.Local, Mirrored: true})
		})
		singly := rate(fmt.Sprint("singly-", round), 2000, func(from, to *tenant) { to.link(from, link.Link{Queue: "q", Mirrored: true}) })
		t.Logf("a plain shovel moves %.0f messages per second; an outbox reaches %.2f of that, and one message at a time %.3f",
			plain, outbox/plain, singly/plain)
	}
}

// signal suspends or resumes the process of a classic queue.
func (v *tenant) signal(queue, verb string) {
	v.t.Helper()
	const code = `{ok, Q} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"%s">>, queue, <<"%s">>)), sys:%s(amqqueue:get_pid(Q)).`
	_, err := v.at.Run("rabbitmqctl", "eval", fmt.Sprintf(code, v.vhost, queue, verb))
	must(v.t, err)
}

// The leader of a mirrored queue is killed while its backlog moves from three nodes of 3.13 to 4.1: through an outbox, and one message
// at a time from a source without the shovel plugins, where a QueueMigration follows.
func TestVersionsOfAMoveWhenAMirrorTakesOver(t *testing.T) {
	versionsLong(t)
	for name, plugins := range map[string][]string{"outbox": split.ShovelPlugins, "slowly": nil} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			backlog, note := 30_000, split.MirrorsUseOutbox
			if plugins == nil {
				backlog, note = 3000, split.MirrorsMoveSlowly
			}
			m := layout{source: "3.13.7", target: "4.1.3", moreNodes: 2, plugins: split.LinkPlugins(), sourcePlugins: plugins}.start(t, name,
				v1alpha1.SplitClass{Name: "a", Queues: []string{".*"}, VHosts: []string{name}, Service: true})
			leader, from := m.others[0], newTenant(t, m.brokers[source], name)
			must(t, from.api.PermitAll(t.Context(), from.at.Username, name))
			from.leadOn(leader, "q")
			from.send(letters(backlog, "", "q", ""))
			m.apply()
			m.approve()
			m.edit(func(s *v1alpha1.ClusterSplit) { // the census sees the connections with which this test counts messages
				s.Annotations = map[string]string{v1alpha1.AnnotationAcceptMissing: from.target.Username}
			})
			if !slices.ContainsFunc(m.object.Status.Plan.Findings, func(f v1alpha1.SplitFinding) bool { return f.Reason == string(note) }) {
				t.Errorf("the plan has no note %s: %+v", note, m.object.Status.Plan.Findings)
			}
			from.losesLeader(leader, "q", backlog)
			m.awaitTrue(v1alpha1.ConditionReady)
			m.on("a", from).getsMany("q", backlog)
			if plugins != nil {
				return
			}
			from, to := newTenant(t, m.brokers[source], "takeover-move"), newTenant(t, m.brokers["a"], "takeover-move")
			from.leadOn(leader, "q")
			from.send(letters(backlog, "", "q", ""))
			move := newMove(from, to, "q")
			move.apply()
			from.losesLeader(leader, "q", backlog)
			move.finishes()
			to.getsMany("q", backlog)
		})
	}
}

// losesLeader kills and restarts a node as soon as some of a queue's backlog has left.
func (v *tenant) losesLeader(leader *brokers.Broker, queue string, backlog int) {
	v.t.Helper()
	left := backlog
	until(v.t, "the backlog begins to move", func() bool { left = v.ready(queue); return left < backlog*9/10 })
	must(v.t, leader.Kill())
	if v.t.Logf("the leader was killed with %d of %d messages left", left, backlog); left == 0 {
		v.t.Fatal("the backlog had already moved")
	}
	restart(v.t, leader)
}

// getsMany expects n different messages in a queue.
func (v *tenant) getsMany(queue string, n int) {
	v.t.Helper()
	arrived, all := map[string]bool{}, v.ready(queue)
	channel, done := v.channel()
	defer done()
	deliveries, err := channel.Consume(queue, "", true, false, false, false, nil)
	must(v.t, err)
	for range all {
		arrived[(<-deliveries).MessageId] = true
	}
	if v.t.Logf("%d of %d messages arrived, and %d twice", len(arrived), n, all-len(arrived)); len(arrived) != n {
		v.t.Fail()
	}
}
