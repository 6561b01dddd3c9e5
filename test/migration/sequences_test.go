//go:build broker

package migration

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/brokers"
	"github.com/warren-mq/warren/test/simulation"
)

var sequenceSeeds = flag.String("seeds", "", "seeds of the simulation to run on real brokers, with commas between them")

func playSequences(t *testing.T, seeds string) {
	for pair := range slices.Chunk(strings.Split(seeds, ","), 2) {
		tests := map[string]func(*testing.T){}
		for _, text := range pair {
			tests[text] = func(t *testing.T) {
				seed, err := strconv.ParseUint(text, 10, 64)
				must(t, err)
				s, w := simulation.Generate(seed), newRealSplit(t, seed)
				if err := w.run.Play(w, s); err != nil {
					t.Fatalf("%v\nthe sequence:\n%s", err, s)
				}
				must(t, w.checkModel())
			}
		}
		overlap(t, tests)
	}
}

// realSplit is the world of a sequence. Each cluster has one node, so the loss of a node is a crash of the cluster.
type realSplit struct {
	*mesh
	run       simulation.Run
	apps      map[string]*tenant
	untouched *tenant
	// unreadable are the clusters on which the operator's user has lost its tags.
	unreadable map[string]bool
	// publisher is the channel of the silent publisher, and disconnect closes its connection; nil if it has none.
	publisher  *amqp.Channel
	disconnect func()
	probes     int
}

func newRealSplit(t *testing.T, seed uint64) *realSplit {
	name, version := fmt.Sprint("sequence-", seed), simulation.SourceVersion(seed)
	var classes []v1alpha1.SplitClass
	for _, class := range simulation.Clusters[1:] {
		kind := map[broker.QueueType]v1alpha1.SplitQueueType{broker.Quorum: v1alpha1.SplitToQuorum, broker.Classic: v1alpha1.SplitToClassic}
		classes = append(classes, v1alpha1.SplitClass{Name: class, VHosts: []string{name}, Queues: []string{"^" + class + `\.`},
			Service: true, RollBack: true, QueueType: kind[simulation.QueueTypes[class]]})
	}
	w := &realSplit{mesh: newMeshWith(t, name, version, split.LinkPlugins(), classes...), unreadable: map[string]bool{},
		untouched: newTenant(t, old, name)}
	w.apps = map[string]*tenant{source: newTenant(t, w.brokers[source], name)}
	must(t, w.apps[source].api.PermitAll(t.Context(), w.brokers[source].Username, name))
	return w
}

func (w *realSplit) Split() error {
	w.apply()
	w.approve()
	w.awaitTrue(v1alpha1.ConditionRelaysHealthy)
	for _, cluster := range simulation.Clusters[1:] {
		w.apps[cluster] = newTenant(w.t, w.brokers[cluster], w.object.Namespace) // the copy of its user is no administrator
	}
	return nil
}

func (w *realSplit) Do(e simulation.Event) error {
	w.t.Logf("%s %s", time.Now().Format(time.TimeOnly), e)
	switch e.Verb {
	case simulation.Poll, simulation.Read:
		sleep(w.t.Context(), time.Duration(e.Variant)*time.Second)
	case simulation.Kill:
		w.operator.Kill()
		w.program.start()
	case simulation.NodeDown, simulation.Restart:
		return w.restart(e)
	case simulation.Unreadable, simulation.Remove:
		return w.admit(e.Cluster, false)
	case simulation.Connect:
		w.connect(true)
	case simulation.Disconnect: // The publisher stops on purpose, so a cutover that has counted it must not wait for it.
		w.connect(false)
		w.edit(func(s *v1alpha1.ClusterSplit) {
			metav1.SetMetaDataAnnotation(&s.ObjectMeta, v1alpha1.AnnotationAcceptMissing, w.apps[source].target.Username)
		})
	case simulation.CutOver, simulation.RollBack, simulation.Retire:
		w.edit(func(s *v1alpha1.ClusterSplit) { simulation.Edit(s, e) })
	default:
		return errors.Join(w.apps[e.Cluster].do(e), w.untouched.do(e))
	}
	return nil
}

func (w *realSplit) restart(e simulation.Event) error {
	b, stop := w.brokers[e.Cluster], (*brokers.Broker).Kill
	if e.Verb == simulation.Restart {
		stop = func(b *brokers.Broker) error { _, err := b.Run("rabbitmqctl", "stop_app"); return err }
	}
	if err := errors.Join(stop(b), b.Restart()); err != nil {
		return err
	}
	w.introduce(b)
	w.connect(w.disconnect != nil)
	until(w.t, "the queues of "+e.Cluster+" run", func() bool {
		queues, err := w.apps[e.Cluster].api.Queues(w.t.Context(), w.object.Namespace, broker.WithoutCounts)
		return err == nil && !slices.ContainsFunc(queues, func(q broker.Queue) bool { return q.State != "running" })
	})
	return nil
}

func (w *realSplit) admit(cluster string, readable bool) error {
	user := broker.User{Name: w.brokers[cluster].Username, Password: w.brokers[cluster].Password, Tags: []string{"none"}}
	if w.unreadable[cluster] = !readable; readable {
		user.Tags = []string{broker.Administrator}
	}
	return w.apps[cluster].api.PutUser(w.t.Context(), user)
}

func (w *realSplit) connect(connected bool) {
	if w.disconnect != nil {
		w.disconnect()
	}
	if w.disconnect = nil; connected {
		if w.run.Retired { // The user opens the source again.
			limit := broker.Limit{Of: w.apps[source].vhost, Name: broker.MaxConnections}
			must(w.t, broker.UnlessGone(w.apps[source].api.DeleteLimit(w.t.Context(), limit)))
		}
		w.publisher, w.disconnect = w.apps[source].channel()
	}
}

// do performs the event of an application.
func (v *tenant) do(e simulation.Event) error {
	ctx, conflicts := v.t.Context(), v.topology().Conflicts(e)
	exchange, queue, binding := e.Exchange(), e.Queue(), e.Binding()
	exchange.VHost, queue.VHost, binding.VHost = v.vhost, v.vhost, v.vhost
	var err error
	switch {
	case e.Verb == simulation.DeleteExchange || (e.Verb == simulation.DeclareExchange && conflicts):
		err = v.api.DropExchange(ctx, v.vhost, e.Name)
	case e.Verb == simulation.DeleteQueue || (e.Verb == simulation.DeclareQueue && conflicts):
		err = v.api.DeleteQueue(ctx, v.vhost, e.Name)
	}
	switch e.Verb {
	case simulation.DeclareExchange:
		return errors.Join(err, v.api.PutExchange(ctx, exchange))
	case simulation.DeclareQueue:
		return errors.Join(err, v.api.PutQueue(ctx, queue))
	case simulation.Bind:
		return v.api.PutBinding(ctx, binding)
	case simulation.Unbind:
		return v.api.DeleteBinding(ctx, binding)
	}
	return err
}

func (v *tenant) topology() *simulation.Broker {
	v.t.Helper()
	var has simulation.Broker
	var failures [3]error
	has.Exchanges, failures[0] = v.api.Exchanges(v.t.Context(), v.vhost)
	has.Queues, failures[1] = v.api.Queues(v.t.Context(), v.vhost, broker.WithoutCounts)
	has.Bindings, failures[2] = v.api.Bindings(v.t.Context(), v.vhost)
	must(v.t, errors.Join(failures[:]...))
	return &has
}

func (w *realSplit) Topology(cluster string) *simulation.Broker { return w.apps[cluster].topology() }

func (w *realSplit) Settle() (err error) {
	for cluster, unreadable := range maps.Clone(w.unreadable) {
		if unreadable && (cluster != source || !w.run.Removed) {
			must(w.t, w.admit(cluster, true))
		}
	}
	// A retirement is the longest step: both cutovers run in turn before the source's queues are removed.
	began := time.Now()
	for time.Since(began) < patience && sleep(w.t.Context(), time.Second) {
		if w.disconnect != nil && w.publisher.IsClosed() { // A cutover has closed the connection, and waits for the publisher to return.
			w.connect(true)
		}
		if err = w.unsettled(began); err == nil {
			w.t.Logf("%s settled", time.Now().Format(time.TimeOnly))
			break
		}
	}
	return err
}

// unsettled returns what the operator has left to do. It approves the new plan that a cutover waits for.
func (w *realSplit) unsettled(since time.Time) error {
	s := w.object
	must(w.t, lab.Kube.Get(w.t.Context(), client.ObjectKeyFromObject(s), s))
	moved := meta.FindStatusCondition(s.Status.Conditions, v1alpha1.ConditionMoved)
	if moved.Reason == v1alpha1.ReasonPlanStale && !simulation.Moved(s) && s.Spec.ApprovedPlan != s.Status.Plan.Hash {
		w.edit(func(s *v1alpha1.ClusterSplit) { s.Spec.ApprovedPlan = s.Status.Plan.Hash })
	}
	removed := !w.run.Retired || w.run.Connected || meta.IsStatusConditionTrue(s.Status.Conditions, v1alpha1.ConditionOldQueuesRemoved)
	if s.Status.ObservedGeneration != s.Generation || !simulation.Moved(s) || !removed ||
		!meta.IsStatusConditionTrue(s.Status.Conditions, v1alpha1.ConditionRelaysHealthy) {
		return cmp.Or(w.run.Compare(w), fmt.Errorf("the status is %+v", s.Status))
	}
	if err := w.run.Compare(w); err != nil {
		return err
	}
	// The status does not show whether a reading has followed the last event, so this waits for a poll interval.
	if time.Since(since) < w.settings.Poll+2*time.Second || !w.run.Confirmed(w.record()) {
		return errors.New("the operator has not confirmed its writes")
	}
	return nil
}

func (m *mesh) record() relay.Record {
	m.t.Helper()
	var stored corev1.ConfigMap
	key := client.ObjectKey{Namespace: m.object.Namespace, Name: split.PageName(m.object.Name, split.Copies, 0)}
	must(m.t, lab.Kube.Get(m.t.Context(), key, &stored))
	record, err := relay.DecodeRecord(stored.BinaryData[split.KeyCopies])
	must(m.t, err)
	return record
}

func (w *realSplit) Probe(cluster string, all []simulation.Address) (map[simulation.Address][]string, error) {
	home := func(queue string) *tenant { return w.apps[simulation.Home(w.object, queue)] }
	reached := w.probe(w.apps[cluster], cluster, all, home)

	// Federation serves a subscriber on another cluster as soon as its link runs, which a sequence does not wait for. So such a subscriber
	// may get the one copy that it gets on the untouched broker.
	for to := range reached {
		required := w.run.Untouched.Reached(cluster, to)
		for _, queue := range w.run.Untouched.Reached("", to) {
			if i := slices.Index(reached[to], queue); i >= 0 && !slices.Contains(required, queue) {
				reached[to] = slices.Delete(reached[to], i, i+1)
			}
		}
	}
	return reached, nil
}

// probe collects messages until those that are expected have arrived, and for two more rounds.
func (w *realSplit) probe(on *tenant, cluster string, all []simulation.Address, home func(string) *tenant) map[simulation.Address][]string {
	w.probes++
	sent, expected := map[string]simulation.Address{}, 0
	var letters []letter
	for i, to := range all {
		id := fmt.Sprint(w.probes, "-", i)
		letters = append(letters, letter{to.Exchange, to.Key, amqp.Publishing{MessageId: id}})
		sent[id], expected = to, expected+len(w.run.Untouched.Reached(cluster, to))
	}
	on.send(letters)
	reached := map[simulation.Address][]string{}
	for end, rounds := time.Now().Add(patience/4), 0; rounds < 3 && time.Now().Before(end) && sleep(w.t.Context(), time.Second); {
		for _, q := range w.run.Untouched.Queues {
			for _, d := range home(q.Name).poll(q.Name) {
				to := sent[d.MessageId]
				reached[to] = append(reached[to], q.Name)
				slices.Sort(reached[to])
				if slices.Contains(w.run.Untouched.Reached(cluster, to), q.Name) {
					expected--
				}
			}
		}
		if expected <= 0 {
			rounds++
		}
	}
	w.t.Logf("%d messages that were published on %q reached their queues", len(reached), cluster)
	return reached
}

// poll empties a queue without a consumer, whose end would delete an auto-delete queue.
func (v *tenant) poll(queue string) (all []amqp.Delivery) {
	channel, done := v.channel()
	defer done()
	for {
		d, found, err := channel.Get(queue, true)
		if must(v.t, err); !found {
			return all
		}
		all = append(all, d)
	}
}

// checkModel compares the model of the untouched broker with the real one.
func (w *realSplit) checkModel() error {
	model := &w.run.Untouched
	reached := w.probe(w.untouched, "", model.Addresses(), func(string) *tenant { return w.untouched })
	for _, to := range model.Addresses() {
		if want := model.Reached("", to); !slices.Equal(reached[to], want) {
			return fmt.Errorf("a message for %+v reaches %q on the untouched broker, and %q in its model", to, reached[to], want)
		}
	}
	return model.Compare("", w.untouched.topology())
}
