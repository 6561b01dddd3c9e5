// Package relaytest runs the relay decider against clusters in memory, for the tests of its parts.
package relaytest

import (
	"cmp"
	"slices"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/planner"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/move/split/relay/cutover"
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// World executes decisions on three clusters in memory. test/migration checks the same on real brokers.
type World struct {
	t *testing.T
	relay.Input
	Last   relay.Decision
	Closed []string
	// ServicesStuck: the Services of the classes cannot be updated.
	ServicesStuck bool
	// written describes the actions since New returned.
	written []string
	// loads by cluster key; nil while the traffic is not measured.
	loads map[string]*Load
}

func NewCluster(t *testing.T, key, version string) *relay.Cluster {
	parsed, _ := broker.ParseVersion(version)
	can, err := broker.CapabilitiesOf(parsed)
	if err != nil {
		t.Fatal(err)
	}
	return &relay.Cluster{Key: key, Name: cmp.Or(key, "old"), Shovelling: key != relay.Source, VHosts: map[string]*relay.VHost{"/": {Upstreams: map[string]broker.Remote{},
		Vhost: &topology.Vhost{Name: "/", Capabilities: can, AlarmsKnown: true}, Shovels: map[string]relay.Shovel{}, Consumers: map[string][]broker.Consumer{}}}}
}

// New has classes a and b, each with a queue behind one exchange, under a policy with a TTL. Neither class is allowed to move.
func New(t *testing.T, service bool) *World {
	w := &World{t: t, Input: relay.Input{Prepared: true, Now: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC), Services: map[string]v1alpha1.SplitHome{},
		Split:    &v1alpha1.ClusterSplit{ObjectMeta: metav1.ObjectMeta{Namespace: "n", Name: "s"}},
		Clusters: []*relay.Cluster{NewCluster(t, relay.Source, "3.10.8"), NewCluster(t, "a", "4.3.6"), NewCluster(t, "b", "4.3.6")}}}
	w.Split.Spec.Source.ConnectionSecretRef = &v1alpha1.LocalSecretReference{Name: "old"}
	w.Split.Spec.Migration.Quiet.Duration = time.Minute
	w.Record.Budgets = map[string]int64{relay.Source: 1 << 30, "a": 1 << 30, "b": 1 << 30} // they stay while no disk space is reported
	old := w.On(relay.Source)
	old.Queues = []broker.Queue{Durable("a.q"), Durable("b.q")}
	old.Bindings = []broker.Binding{Bound("a.q", "k"), Bound("b.q", "k")}
	old.Exchanges = []broker.Exchange{{VHost: "/", Name: "events", Type: "topic", Durable: true}}
	old.Policies = []broker.Policy{{VHost: "/", Name: "p", Pattern: ".*", ApplyTo: broker.ApplyToQueues,
		Definition: map[string]any{"message-ttl": int64(9), "ha-mode": "all", "dead-letter-exchange": "dlx"}}}
	in := split.Input{Options: split.Options{Relays: split.RelaysAlways}, Targets: map[string]split.Target{}, Source: split.Source{Name: "old",
		Capabilities: old.Capabilities, Has: definitions.Document{Queues: old.Queues, Bindings: old.Bindings, Exchanges: old.Exchanges}}}
	for _, name := range []string{"a", "b"} {
		in.Classes = append(in.Classes, split.Class{Name: name, Patterns: []string{"^" + name}, Target: name, QueueType: broker.Quorum, Service: service})
		in.Targets[name] = split.Target{Capabilities: w.On(name).Capabilities}
		w.Split.Spec.Classes = append(w.Split.Spec.Classes, v1alpha1.SplitClass{Name: name, RollBack: true})
	}
	w.Plan = planner.Make(in)
	w.Settle()
	w.written = nil
	return w
}

func (w *World) Cluster(key string) *relay.Cluster {
	return w.Clusters[slices.IndexFunc(w.Clusters, func(c *relay.Cluster) bool { return c.Key == key })]
}

func (w *World) On(key string) *relay.VHost { return w.Cluster(key).VHosts["/"] }

func (w *World) Queue(key, name string) *broker.Queue {
	if at := slices.IndexFunc(w.On(key).Queues, func(q broker.Queue) bool { return q.Name == name }); at >= 0 {
		return &w.On(key).Queues[at]
	}
	return nil
}

// Step is one reconcile, five seconds after the last.
func (w *World) Step() {
	w.Now = w.Now.Add(5 * time.Second)
	w.measure()
	in := w.read()
	for _, c := range relay.Current(w.Split, w.Plan).Status.Classes {
		if !w.ServicesStuck {
			w.Services[c.Name] = relay.Announced(c)
		}
	}
	w.Last = relay.Next(in)
	w.Memory = w.Last.Memory
	w.Record = w.Last.Record
	if w.Last.Classes != nil {
		w.Split.Status.Classes = w.Last.Classes
	}
	for _, c := range w.Clusters {
		for _, a := range slices.Concat(w.Last.Actions[c.Key], w.Last.Subscriptions[c.Key]) {
			w.written = append(w.written, describe(a)+" on "+c.Name)
			w.send(c.Key, a)
			w.Record.NoteDone(c.Key, a)
		}
	}
	w.relink()
	for _, names := range w.Last.Close {
		w.Closed = append(w.Closed, names...)
	}
}

func (w *World) Pass(d time.Duration) {
	for end := w.Now.Add(d); w.Now.Before(end); {
		w.Step()
	}
}

// Settle runs for long enough for any cutover, and expects no more writes then.
func (w *World) Settle() {
	w.t.Helper()
	w.Pass(5 * time.Minute)
	if w.Last.Writes() {
		w.t.Fatalf("it still writes: %+v", w.Last)
	}
}

func (w *World) Move(classes ...int) {
	for _, i := range classes {
		w.Split.Spec.Classes[i].RollBack = false
	}
}

// Restart leaves only what the operator has stored.
func (w *World) Restart() {
	packed, err := w.Record.Encode()
	w.Memory = (relay.Memory{})
	for _, c := range w.Clusters {
		c.Traffic = nil
	}
	if err == nil {
		w.Record, err = relay.DecodeRecord(packed)
	}
	if err != nil {
		w.t.Fatal(err)
	}
}

// Reclassify approves an edit that gives queues of class a to class b, after both have moved.
func (w *World) Reclassify(queues ...string) {
	for _, name := range queues {
		w.Plan.Queues = slices.DeleteFunc(w.Plan.Queues, func(q split.Queue) bool { return q.Name == name })
		w.Plan.Queues = append(w.Plan.Queues, split.Queue{VHost: "/", Name: name, Class: "b", Target: "b", Fate: split.Moves,
			Relay: split.Everywhere, From: "a", Reclassified: true})
	}
	w.Plan.Queues[slices.IndexFunc(w.Plan.Queues, func(q split.Queue) bool { return q.Name == "b.q" })].From = "b"
	w.Plan.Relays.Classes[0].Patterns = []string{"stays"}
	w.Plan.Relays.Classes[1].Patterns = append(queues, "^b")
	w.Plan.Relays.Moves = map[string]split.Move{"b": {Number: 1, From: "b", Origins: []string{"a"}}}
}

func (w *World) Leave() {
	w.Split.DeletionTimestamp = &metav1.Time{Time: w.Now}
	w.Split.Annotations = map[string]string{v1alpha1.AnnotationRemoveRelays: "true"}
	w.Settle()
}

// Spare gives a cluster one node that has memory for so many links in a step.
func (w *World) Spare(key string, links int64) *broker.Node {
	c := w.Cluster(key)
	c.Nodes = []broker.Node{{Name: "rabbit@" + c.Name, Running: true, MemoryAlarm: new(false), DiskAlarm: new(false),
		MemoryLimit: new(int64(10_000 << 20)), MemoryUsed: new(9_500<<20 - links<<20)}}
	return &c.Nodes[0]
}

// CutOver moves class a, and takes the connections that Warren closes off the source.
func (w *World) CutOver() {
	w.Move(0)
	deadline := w.Now.Add(time.Hour)
	for w.Record.Census["a"] == nil || w.Record.Census["a"].Closed.IsZero() {
		if w.Now.After(deadline) {
			w.t.Fatalf("the connections of class a are not closed: %+v", w.Split.Status.Classes)
		}

		w.Step()
		for _, name := range w.Last.Close[relay.Source] {
			w.Disconnect(relay.Source, name)
		}
	}
}

// CloseFirst moves class a until Warren has closed a connection.
func (w *World) CloseFirst() {
	w.t.Helper()
	w.Move(0)
	for range 100 {
		w.Step()
		if len(w.Closed) > 0 {
			return
		}
	}
	w.t.Fatalf("no connection is closed: %+v", w.Split.Status.Classes)
}

// MoveAll moves both classes to their targets.
func (w *World) MoveAll() {
	w.Move(0, 1)
	w.Settle()
}

// StopLink makes the shovel of a queue between two clusters report that it is still starting, if it exists.
func (w *World) StopLink(queue, from, to string) {
	name := w.Names().Link(queue, from, to)
	for _, c := range w.Clusters {
		if shovel, exists := w.On(c.Key).Shovels[name]; exists {
			shovel.State = broker.ShovelStarting
			w.On(c.Key).Shovels[name] = shovel
		}
	}
}

// Reach moves class a until it has just entered a phase.
func (w *World) Reach(phase v1alpha1.CutoverPhase) {
	w.t.Helper()
	w.Move(0)
	for range 100 {
		w.Step()
		if w.Split.Status.Classes[0].Phase == phase {
			return
		}
	}
	w.t.Fatalf("class a does not reach phase %s: %+v", phase, w.Split.Status.Classes[0])
}

// Keep runs for three minutes, and repeats a fault before each reconcile.
func (w *World) Keep(fault func(*World)) {
	for end := w.Now.Add(3 * time.Minute); w.Now.Before(end); {
		fault(w)
		w.Step()
	}
}

// Names gives the names of what the split creates.
func (w *World) Names() snapshot.Names {
	return snapshot.Names{Owner: relay.Owner(w.Split), VHost: "/"}
}

// read returns what the controller would read now.
func (w *World) read() relay.Input {
	in := w.Input
	in.Clusters = nil
	for _, c := range w.Clusters {
		seen := *c
		w.match(c.VHosts["/"])
		if c.Unreadable != "" {
			seen.VHosts = nil
		}
		in.Clusters = append(in.Clusters, &seen)
	}
	return in
}

// Snapshot returns a snapshot with the classes and their queues, for a test that calls one part by itself.
func (w *World) Snapshot() *snapshot.Snapshot {
	builder := snapshot.Read(snapshot.Input{Split: w.Split, Plan: w.Plan, Clusters: w.read().Clusters, Record: w.Record, Now: w.Now})
	builder.PlaceQueues(cutover.Resume(builder.Snapshot, cutover.Signs{}, effects.New()).Classes)
	return builder.Snapshot
}
