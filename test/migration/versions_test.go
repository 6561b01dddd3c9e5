//go:build broker && (!suite || suite_versions_long)

package migration

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/test/brokers"
)

var exported = flag.String("topology", "testdata/shop/export.json",
	"definitions export of one vhost for TestVersionsOfATopology; the class of a queue is its name up to the first dot")

var allPlugins = slices.Concat(split.ShovelPlugins, split.FederationPlugins, []string{broker.EventPlugin})

func needsVersions(t *testing.T) {
	t.Helper()
	if !*long {
		t.Skip("starts brokers of every release series: make versions-long")
	}
}

func versionsLong(t *testing.T) {
	t.Helper()
	needsVersions(t)
	t.Parallel()
}

// Each release series is a source and a target at least once, and 3.13 moves to every 4.x. A split moves and rolls back beside a
// QueueMigration. Classic queues are mirrored where the source can mirror them.
func TestVersionsInPairs(t *testing.T) {
	versionsLong(t)
	for _, pair := range [][2]string{
		{"3.13.7", "4.0.5"}, {"3.13.7", "4.1.3"}, {"3.13.7", "4.2.5"}, {"3.13.7", "4.3.6"},
		{"3.10.8", "3.10.8"}, {"3.10.8", "3.12.13"}, {"3.12.13", "3.13.7"}, {"3.12.13", "4.1.3"},
		{"4.0.5", "4.1.3"}, {"4.1.3", "4.2.5"}, {"4.2.5", "4.3.6"}, {"4.3.6", "4.0.5"},
	} {
		t.Run(pair[0]+"-to-"+pair[1], func(t *testing.T) {
			t.Parallel()
			s := newTrip(t, nameOf(t), layout{source: pair[0], target: pair[1], plugins: allPlugins, sourcePlugins: allPlugins}, *shop(t))
			overlap(t, map[string]func(*testing.T){
				"split":     func(t *testing.T) { s.in(t).thereAndBack() },
				"migration": func(t *testing.T) { migrates(t, s.brokers[source], s.brokers["a"], 300, func(*move) {}) },
			})
			cleanLogs(t, slices.Collect(maps.Values(s.brokers))...)
		})
	}
}

// A topology moves from three nodes of 3.13 with ha-mode all to one cluster of 4.1 for each class, and is compared with a broker that
// Warren never touches.
func TestVersionsOfATopology(t *testing.T) {
	versionsLong(t)
	s := newTrip(t, "topology", layout{source: "3.13.7", target: "4.1.3", moreNodes: 2, plugins: allPlugins, sourcePlugins: allPlugins},
		*readExport(t, *exported))
	s.pairs[0].untouched = s.declare(newTenant(t, startNode(t, "3.13.7", "topology-untouched", nil), "topology-untouched"))
	s.thereAndBack()
	cleanLogs(t, append(slices.Collect(maps.Values(s.brokers)), s.others...)...)
}

func shop(t *testing.T) *definitions.Document { return readExport(t, "testdata/shop/export.json") }

func readExport(t *testing.T, path string) *definitions.Document {
	t.Helper()
	text, err := os.ReadFile(path)
	must(t, err)
	file, err := definitions.ParseFile(text, "")
	must(t, err)
	return &file.Document
}

// trip is a split of exported definitions, beside an untouched vhost with the same.
type trip struct {
	*relayScene
	has definitions.Document
}

func classOf(queue string) string { class, _, _ := strings.Cut(queue, "."); return class }

func newTrip(t *testing.T, name string, l layout, has definitions.Document) *trip {
	t.Helper()
	var classes []v1alpha1.SplitClass
	deadLetters := map[string]bool{}
	for _, q := range has.Queues {
		deadLetters[q.Name] = q.Arguments["x-dead-letter-exchange"] != nil
		if class := classOf(q.Name); !slices.ContainsFunc(classes, func(c v1alpha1.SplitClass) bool { return c.Name == class }) {
			classes = append(classes, v1alpha1.SplitClass{Name: class, Queues: []string{"^" + class + `\.`}, VHosts: []string{name}, Service: true})
		}
	}
	if l.target == "3.10.8" { // it rejects applications that declare a quorum queue as a classic one
		classes[0].QueueType = v1alpha1.SplitToClassic
	}
	s := &trip{relayScene: &relayScene{mesh: l.start(t, name, classes...)}, has: has}
	works := func(queue string) bool { return deadLetters[queue] }
	s.pairs = []*pair{{got: &tally{works: works}, want: &tally{works: works}, split: s.declare(newTenant(t, s.brokers[source], name)),
		untouched: s.declare(newTenant(t, s.brokers[source], name+"-untouched"))}}
	return s
}

// in returns the trip for a subtest.
func (s *trip) in(t *testing.T) *trip {
	m, p := *s.mesh, *s.pairs[0]
	p.split, p.untouched = new(*p.split), new(*p.untouched)
	m.t, p.split.t, p.untouched.t = t, t, t
	return &trip{relayScene: &relayScene{mesh: &m, pairs: []*pair{&p}}, has: s.has}
}

// mirror gives all classic queues of a vhost mirrors, if its broker has them.
func (v *tenant) mirror() {
	if v.at.Version < "4" {
		must(v.t, v.api.PutPolicy(v.t.Context(), broker.Policy{VHost: v.vhost, Name: "ha", Pattern: ".*", ApplyTo: broker.ApplyToQueues,
			Definition: map[string]any{"ha-mode": "all", "ha-sync-mode": "automatic"}}))
	}
}

func (s *trip) declare(v *tenant) *tenant {
	must(v.t, v.api.PermitAll(v.t.Context(), v.at.Username, v.vhost))
	v.mirror()
	v.exchange("notices", "fanout", nil)
	for _, e := range s.has.Exchanges {
		v.exchange(e.Name, e.Type, e.Arguments)
	}
	for _, q := range s.has.Queues {
		q.VHost = v.vhost
		must(v.t, v.api.PutQueue(v.t.Context(), q))
	}
	for _, b := range s.has.Bindings {
		b.VHost = v.vhost
		must(v.t, v.api.PutBinding(v.t.Context(), b))
	}
	return v
}

// publish sends n messages for each binding on each cluster, and the same to the untouched vhost.
func (s *trip) publish(stage string, n int, clusters ...string) (sent int) {
	p := s.pairs[0]
	for _, cluster := range clusters {
		var all []letter
		for i, b := range s.has.Bindings {
			key := strings.NewReplacer("#", "some.thing", "*", "one").Replace(b.RoutingKey)
			for j := range n {
				all = append(all, letter{b.Source, key, amqp.Publishing{MessageId: fmt.Sprint(stage, "-", cluster, "-", i, "-", j)}})
			}
		}
		s.on(cluster, p.split).send(all)
		p.untouched.send(all)
		sent += len(all)
	}
	return sent
}

// consume starts an application for each queue with this parity, in both vhosts. The others collect a backlog.
func (s *trip) consume(parity int) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var apps sync.WaitGroup
	p, namespace := s.pairs[0], s.object.Namespace
	for i, q := range s.has.Queues {
		if i%2 != parity {
			continue
		}
		untouched := fmt.Sprintf("amqp://%s:%s@%s/%[1]s", p.untouched.vhost, p.untouched.target.Password, p.untouched.target.Hosts)
		apps.Go(func() { application(ctx, p.want, func() string { return untouched }, []string{q.Name}) })
		apps.Go(func() {
			application(ctx, p.got, func() string {
				return s.address(cmp.Or(s.resolve(ctx, namespace, classOf(q.Name)), source), p.split)
			}, []string{q.Name})
		})
	}
	stop = func() { cancel(); apps.Wait() }
	s.t.Cleanup(stop)
	return stop
}

// move publishes a backlog, and changes the home of all classes under traffic. Then it compares with the untouched vhost.
func (s *trip) move(stage string, home v1alpha1.SplitHome, change func()) {
	s.t.Helper()
	sent, clusters := s.publish(stage+"-backlog", 100, source), []string{source}
	if home == v1alpha1.HomeSource {
		clusters = slices.Sorted(maps.Keys(s.brokers))
	}
	ctx, cancel := context.WithCancel(context.Background())
	var publishing sync.WaitGroup
	publishing.Go(func() {
		for round := 0; sleep(ctx, time.Second); round++ {
			sent += s.publish(fmt.Sprint(stage, "-", round), 1, clusters...)
		}
	})
	var homes []string
	for _, c := range s.object.Spec.Classes {
		homes = append(homes, c.Name+":"+string(home))
	}
	func() {
		defer publishing.Wait()
		defer cancel()
		change()
		s.settles(strings.Join(homes, " "))
	}()
	defer s.consume(1)()
	s.compare(stage, func(got, want int) bool { return got >= want && want > 0 })
	duplicates, want := 0, s.pairs[0].want.of(stage)
	for message, n := range s.pairs[0].got.of(stage) {
		duplicates += n - want[message]
	}
	s.t.Logf("%s: %d messages were confirmed, and %d deliveries came twice", stage, sent, duplicates)
	s.t.Logf("settled: %d messages were confirmed", s.publish("settled-"+stage, 10, slices.Sorted(maps.Keys(s.brokers))...))
	s.compare("settled-"+stage, func(got, want int) bool { return got == want })
}

// there applies the split, and moves all classes.
func (s *trip) there(meanwhile func()) {
	s.consume(0)
	s.move("move", v1alpha1.HomeTarget, func() {
		s.apply()
		s.approve()
		meanwhile()
	})
	s.awaitTrue(v1alpha1.ConditionReady)
	s.redeclare()
}

// redeclare declares each queue on its target as its applications did on the source.
func (s *trip) redeclare() {
	for _, q := range s.has.Queues {
		arguments := amqp.Table{}
		if maps.Copy(arguments, q.Arguments); cmp.Or(q.Type, broker.Classic) != broker.Classic {
			arguments["x-queue-type"] = string(q.Type)
		}
		channel, done := s.on(classOf(q.Name), s.pairs[0].split).channel()
		if _, err := channel.QueueDeclare(q.Name, q.Durable, q.AutoDelete, false, false, arguments); err != nil {
			s.t.Errorf("the target rejects the declaration of %s: %v", q.Name, err)
		}
		done()
	}
}

func (s *trip) back() {
	s.move("rollback", v1alpha1.HomeSource, func() {
		s.edit(func(o *v1alpha1.ClusterSplit) {
			for i := range o.Spec.Classes {
				o.Spec.Classes[i].RollBack = true
			}
		})
	})
	s.noScratch()
}

func (s *trip) thereAndBack() {
	channel, done := s.pairs[0].split.channel() // a subscriber, so that federation is rehearsed too
	defer done()
	q, err := channel.QueueDeclare("", false, true, true, false, nil)
	must(s.t, err)
	must(s.t, channel.QueueBind(q.Name, "", "notices", false, nil))
	s.there(func() {})
	s.subscribers()

	// The rollback would wait for a subscriber that is still in the operator's readings, which no status shows.
	sleep(s.t.Context(), 2*s.settings.Poll)
	s.back()
}

// migrates moves a mirrored classic queue and a quorum queue, each with a backlog, by a QueueMigration with shovels.
func migrates(t *testing.T, old, now *brokers.Broker, backlog int, meanwhile func(*move)) {
	from, to := newTenant(t, old, nameOf(t)), newTenant(t, now, nameOf(t))
	from.mirror()
	from.exchange("ev", "topic", nil)
	from.queue("classic", nil, "ev", "order.*")
	from.queue("quorum", map[string]any{"x-queue-type": "quorum"}, "ev", "order.*")
	if old.Version >= "4" {
		from.policy("unlimited", "quorum", map[string]any{"delivery-limit": -1})
	}
	from.send(letters(backlog, "ev", "order.created", ""))
	m := newMove(from, to, "classic", "quorum")
	m.apply()
	meanwhile(m)
	m.finishes()
	to.gets("classic", backlog, "order.created")
	to.gets("quorum", backlog, "order.created")
}

// cleanLogs fails if the log of a broker has a password or a crash report.
func cleanLogs(t *testing.T, all ...*brokers.Broker) {
	t.Helper()
	for _, b := range all {
		log, err := os.ReadFile(filepath.Join(b.Dir, "log"))
		must(t, err)
		for _, found := range brokers.Incidents(string(log), b.Password) {
			t.Errorf("the log of %s has %s", b.Name, found)
		}
	}
}
