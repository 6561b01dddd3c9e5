package simulation

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/planner"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// mostPolls is how long the model may take to settle.
const mostPolls = 120

// model is a split whose brokers are models, and whose operator is the relay decider.
type model struct {
	run      *Run
	clusters map[string]*cluster
	in       relay.Input
	last     relay.Decision
	// writes are those of the last decision that have not been executed yet.
	writes []func()
	// failure is the first write that harmed an application.
	failure error
	// withoutServices: no publisher is expected on another cluster, so links start on demand.
	withoutServices bool
	// crowded: the plan has no room for the links of bound queues either.
	crowded bool
	// deploys: consumers come and go on any cluster.
	deploys bool
	// edits is nil unless the classes are edited.
	edits *edits
}

func newModel(run *Run, sourceVersion string) *model {
	m := &model{run: run, clusters: map[string]*cluster{}, in: relay.Input{Prepared: true, Now: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC),
		Split: &v1alpha1.ClusterSplit{ObjectMeta: metav1.ObjectMeta{Namespace: "n", Name: "s"}}}}
	m.in.Split.Spec.Source.ConnectionSecretRef = &v1alpha1.LocalSecretReference{Name: Source}
	for _, name := range Clusters {
		c, version := &cluster{key: name, name: name, shovels: map[string]relay.Link{}}, "4.3.6"
		if name == Source {
			c.key, version = relay.Source, sourceVersion
		}
		parsed, _ := broker.ParseVersion(version)
		c.can, _ = broker.CapabilitiesOf(parsed)
		c.booted = [2]time.Time{m.in.Now.Add(-time.Hour), m.in.Now.Add(-time.Hour)}
		m.clusters[name], m.clusters[c.key] = c, c
	}
	return m
}

func (m *model) Split() error {
	if m.edits != nil {
		return m.splitForEdits()
	}
	old := m.clusters[Source]
	has := old.read(m.in.Now).VHosts[""]
	in := split.Input{Options: split.Options{Relays: split.RelaysAlways, LeaveUnassigned: true}, Targets: map[string]split.Target{},
		Source: split.Source{Name: Source, Capabilities: old.can,
			Has: definitions.Document{Queues: has.Queues, Bindings: has.Bindings, Exchanges: has.Exchanges}}}
	for name, kind := range QueueTypes {
		in.Classes = append(in.Classes, split.Class{Name: name, Patterns: []string{"^" + name + `\.`}, Target: name, QueueType: kind,
			Service: !m.withoutServices})
		in.Targets[name] = split.Target{Capabilities: m.clusters[name].can}
	}
	slices.SortFunc(in.Classes, func(a, b split.Class) int { return cmp.Compare(a.Name, b.Name) })
	for _, c := range in.Classes {
		m.in.Split.Spec.Classes = append(m.in.Split.Spec.Classes, v1alpha1.SplitClass{Name: c.Name, RollBack: true})
	}
	if m.in.Plan = planner.Make(in); len(m.in.Plan.VHosts()) == 0 {
		return errNothingToSplit
	}
	m.in.Plan.Relays.OnDemand = m.crowded
	return nil
}

var errNothingToSplit = errors.New("the plan has no relays")

func (m *model) Do(e Event) error {
	c := m.clusters[e.Cluster]
	switch e.Verb {
	case Poll:
		m.poll()
	case Read:
		m.read()
	case Kill:
		return m.kill(e.Variant)
	case NodeDown:
		c.stop(e.Variant)
	case Restart:
		m.restart(c, e.Variant == 1)
	case LoseVolume:
		m.loseVolume(c, e.Variant)
	case Unreadable, Remove:
		c.unreadable = true
	case Connect, Disconnect:
		c.connected = e.Verb == Connect
	case CutOver, RollBack, Retire:
		Edit(m.in.Split, e)
	case Deploy:
		m.deploy(e.To, e.Variant)
	case DeclareQueue, DeleteQueue:
		if m.deploys { // one broker cancels the consumers of a queue that is deleted
			m.deploy(e.Name, 0)
		}
		c.Do(e)
	case Rearrange:
		m.rearrange(e.Variant)
	default:
		c.Do(e)
	}
	return m.failure
}

// restart takes time, and no write reaches the cluster meanwhile. If it is watched, the operator also reads it while it shuts down.
func (m *model) restart(c *cluster, watched bool) {
	if unreadable := c.unreadable; watched {
		c.shutDown(0)
		c.shutDown(1)
		m.read()
		m.writes, c.unreadable = nil, true
		m.poll()
		m.poll()
		c.unreadable = unreadable
	}
	m.writes, m.in.Now = nil, m.in.Now.Add(15*time.Second)
	c.restart(m.in.Now)
}

// kill ends the operator after some writes. Only what it has stored is left.
func (m *model) kill(after int) error {
	m.read()
	m.writes = m.writes[:min(after, len(m.writes))]
	m.write()
	packed, err := m.in.Record.Encode()
	if m.in.Memory = (relay.Memory{}); err != nil || m.in.Record.Version == 0 {
		return err
	}
	m.in.Record, err = relay.DecodeRecord(packed)
	return err
}

func (m *model) poll() {
	m.read()
	m.write()
}

func (m *model) write() {
	for _, write := range m.writes {
		write()
	}
	m.writes = nil
}

func (m *model) read() {
	m.write()
	m.in.Now, m.in.Clusters = m.in.Now.Add(6*time.Second), nil
	if m.edits != nil {
		m.plan()
	}
	for _, key := range m.in.Plan.Members() {
		m.in.Clusters = append(m.in.Clusters, m.clusters[key].read(m.in.Now))
		m.in.Clusters[len(m.in.Clusters)-1].Former = slices.Contains(m.in.Plan.Relays.Former, key)
	}
	m.in.Services = map[string]v1alpha1.SplitHome{}
	for _, c := range relay.Current(m.in.Split, m.in.Plan).Status.Classes {
		m.in.Services[c.Name] = relay.Announced(c)
	}
	m.last = relay.Next(m.in)
	if m.in.Memory, m.in.Record = m.last.Memory, m.last.Record; m.last.Classes != nil {
		m.in.Split.Status.Classes = m.last.Classes
	}
	for _, key := range m.in.Plan.Members() {
		c := m.clusters[key]
		for _, a := range slices.Concat(m.last.Actions[c.key], m.last.Subscriptions[c.key]) {
			m.writes = append(m.writes, func() { m.send(c, a) })
		}
	}
	for _, l := range m.last.Unlink {
		m.writes = append(m.writes, func() { m.unlink(l) })
	}
	for _, l := range m.last.Link {
		m.writes = append(m.writes, func() { m.link(l) })
	}
}

// send fails the run if a write removes a binding that applications have not touched: messages would be lost even if it came back.
func (m *model) send(c *cluster, a broker.Action) {
	before := slices.Clone(c.Bindings)
	c.send(a)
	m.in.Record.NoteDone(c.key, a)
	for _, b := range before {
		deadEnd := b.ToExchange && c.exchange(b.Destination) == nil && autoDelete(b.Destination)
		if !deadEnd && !slices.ContainsFunc(c.Bindings, same(b)) && m.run.Stable(b) && slices.Contains(m.run.Members(), c.name) {
			m.failure = cmp.Or(m.failure, fmt.Errorf("%s of %s on %q removed %s", a.Verb, broker.Subject(a), c.key, describeBinding(b)))
		}
	}
}

func (m *model) unlink(l relay.Link) {
	runner, _ := l.Ends()
	inlet, binding := l.Inlet()
	if c := m.clusters[runner]; !c.unreadable {
		delete(c.shovels, l.Name)
	}

	switch home := m.clusters[l.To]; {
	case home.unreadable:
	case l.KeepInlet:
		home.send(broker.Action{Verb: broker.Bind, Binding: l.Shovel().RetryBinding()})
		home.send(broker.Action{Verb: broker.Unbind, Binding: binding})
	default:
		home.remove(inlet.Name)
	}
}

func (m *model) link(l relay.Link) {
	runner, _ := l.Ends()
	inlet, binding := l.Inlet()
	home := m.clusters[l.To]
	delete(m.clusters[runner].shovels, l.Name)
	m.checkDirections(l)
	home.send(broker.Action{Verb: broker.DeclareExchange, Exchange: inlet})
	if home.send(broker.Action{Verb: broker.Bind, Binding: binding}); slices.ContainsFunc(home.Bindings, same(binding)) {
		m.clusters[runner].shovels[l.Name] = l
	}
}

func (m *model) Topology(name string) *Broker {
	if c := m.clusters[name]; !slices.Contains(c.down[:], true) {
		return &c.Broker
	}
	return nil
}

func (m *model) Settle() (err error) {
	for _, c := range m.clusters {
		c.start(m.in.Now)
		c.unreadable = c.name == Source && m.run.Removed
	}
	for range mostPolls {
		moved := Moved(m.in.Split)
		m.leavePreviousHomes()
		if m.poll(); m.failure != nil {
			return m.failure
		}
		if m.last.Settled() && m.run.Confirmed(m.last.Record) && len(m.problems()) == 0 && moved && m.in.Obstacle == "" &&
			(m.last.Left == 0 || m.run.Removed) && m.run.Compare(m) == nil {
			return nil
		}
	}
	return errors.Join(m.run.Compare(m), fmt.Errorf("the split does not settle: it waits for %q, and %q, with problems %q and classes %+v",
		m.last.Pending, m.in.Obstacle, m.last.Problems, m.last.Classes))
}

// problems leaves out the consumers that their messages cannot follow, which the probes check.
func (m *model) problems() []string {
	return slices.DeleteFunc(slices.Clone(m.last.Problems), func(p string) bool { return strings.Contains(p, "it is a classic queue on") })
}

func (m *model) Probe(name string, all []Address) (map[Address][]string, error) {
	m.demandLinks(name)

	out := map[Address][]string{}
	for _, to := range all {
		for _, queue := range m.clusters[name].Route(to.Exchange, to.Key) {
			out[to] = append(out[to], m.follow(name, queue, len(Clusters))...)
		}
	}
	return out, nil
}

// demandLinks has a message for every queue arrive on a cluster, and gives the operator one poll to start their links.
func (m *model) demandLinks(name string) {
	if !m.withoutServices && !m.crowded {
		return
	}

	c := m.clusters[name]
	for _, q := range c.Queues {
		c.content(q.Name).published++
	}
	m.poll()
}

// follow passes a message on through the link of a relay. It has arrived if it stays on the home of its queue.
func (m *model) follow(name, queue string, hops int) []string {
	for _, runner := range m.in.Plan.Members() {
		for _, l := range m.clusters[runner].shovels {
			inlet, _ := l.Inlet()
			if m.clusters[l.From] == m.clusters[name] && l.Queue == queue && hops > 0 &&
				slices.Equal(m.clusters[l.To].Route(inlet.Name, ""), []string{queue}) {
				return m.follow(m.clusters[l.To].name, queue, hops-1)
			}
		}
	}
	if !slices.Contains(m.outlets(queue), name) {
		return []string{queue + " stranded on " + name}
	}
	return []string{queue}
}
