package relay

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/definitions"
	"github.com/warren-mq/warren/internal/split"
	"github.com/warren-mq/warren/internal/topology"
)

// world executes decisions on three clusters in memory. test/migration checks the same on real brokers.
type world struct {
	t *testing.T
	Input
	last   Decision
	closed []string
	// servicesStuck: the Services of the classes cannot be updated.
	servicesStuck bool
}

func durable(name string) broker.Queue {
	return broker.Queue{VHost: "/", Name: name, Type: broker.Classic, Durable: true, State: "running",
		Messages: new(int64), Ready: new(int64), Unacknowledged: new(int64), Consumers: new(int64)}
}

func bound(queue, key string) broker.Binding {
	return broker.Binding{VHost: "/", Source: "events", Destination: queue, RoutingKey: key}
}

func cluster(t *testing.T, key, version string) *Cluster {
	parsed, _ := broker.ParseVersion(version)
	can, err := broker.CapabilitiesOf(parsed)
	if err != nil {
		t.Fatal(err)
	}
	return &Cluster{Key: key, Name: cmp.Or(key, "old"), Shovelling: key != Source, VHosts: map[string]*VHost{"/": {Upstreams: map[string]bool{},
		Vhost: &topology.Vhost{Name: "/", Capabilities: can, AlarmsKnown: true}, Shovels: map[string]Shovel{}, Consumers: map[string][]broker.Consumer{}}}}
}

// newWorld has classes a and b, each with a queue behind one exchange, under a policy with a TTL. Neither class is allowed to move.
func newWorld(t *testing.T, service bool) *world {
	w := &world{t: t, Input: Input{Prepared: true, Now: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC), Services: map[string]v1alpha1.SplitHome{},
		Split:    &v1alpha1.ClusterSplit{ObjectMeta: metav1.ObjectMeta{Namespace: "n", Name: "s"}},
		Clusters: []*Cluster{cluster(t, Source, "3.10.8"), cluster(t, "a", "4.3.6"), cluster(t, "b", "4.3.6")}}}
	w.Split.Spec.Source.ConnectionSecretRef = &v1alpha1.LocalSecretReference{Name: "old"}
	w.Split.Spec.Migration.Quiet.Duration = time.Minute
	w.Record.Budgets = map[string]int64{Source: 1 << 30, "a": 1 << 30, "b": 1 << 30} // they stay while no disk space is reported
	old := w.on(Source)
	old.Queues, old.Bindings = []broker.Queue{durable("a.q"), durable("b.q")}, []broker.Binding{bound("a.q", "k"), bound("b.q", "k")}
	old.Exchanges = []broker.Exchange{{VHost: "/", Name: "events", Type: "topic", Durable: true}}
	old.Policies = []broker.Policy{{VHost: "/", Name: "p", Pattern: ".*", ApplyTo: broker.ApplyToQueues,
		Definition: map[string]any{"message-ttl": int64(9), "ha-mode": "all", "dead-letter-exchange": "dlx"}}}
	in := split.Input{Options: split.Options{Relays: split.RelaysAlways}, Targets: map[string]split.Target{}, Source: split.Source{Name: "old",
		Capabilities: old.Capabilities, Has: definitions.Document{Queues: old.Queues, Bindings: old.Bindings, Exchanges: old.Exchanges}}}
	for _, name := range []string{"a", "b"} {
		in.Classes = append(in.Classes, split.Class{Name: name, Patterns: []string{"^" + name}, Target: name, QueueType: broker.Quorum, Service: service})
		in.Targets[name] = split.Target{Capabilities: w.on(name).Capabilities}
		w.Split.Spec.Classes = append(w.Split.Spec.Classes, v1alpha1.SplitClass{Name: name, RollBack: true})
	}
	w.Plan = split.Make(in)
	w.settle()
	return w
}

func (w *world) cluster(key string) *Cluster {
	return w.Clusters[slices.IndexFunc(w.Clusters, func(c *Cluster) bool { return c.Key == key })]
}

func (w *world) on(key string) *VHost { return w.cluster(key).VHosts["/"] }

func (w *world) queue(key, name string) *broker.Queue {
	if at := slices.IndexFunc(w.on(key).Queues, func(q broker.Queue) bool { return q.Name == name }); at >= 0 {
		return &w.on(key).Queues[at]
	}
	return nil
}

func (w *world) drop(key, queue string) {
	v := w.on(key)
	v.Queues = slices.DeleteFunc(v.Queues, func(q broker.Queue) bool { return q.Name == queue })
	for _, b := range slices.Clone(v.Bindings) {
		if b.Destination == queue {
			w.unbind(v, b)
		}
	}
}

func (w *world) unbind(v *VHost, gone broker.Binding) {
	v.Bindings = slices.DeleteFunc(v.Bindings, func(b broker.Binding) bool { return bindingID(b) == bindingID(gone) })
	v.Exchanges = slices.DeleteFunc(v.Exchanges, func(e broker.Exchange) bool { return e.AutoDelete && e.Name == gone.Source })
}

func (w *world) send(key string, a broker.Action) {
	v := w.on(key)
	without := func(all []broker.Policy) []broker.Policy {
		return slices.DeleteFunc(all, func(p broker.Policy) bool { return p.Name == a.Policy.Name })
	}
	switch a.Verb {
	case broker.PutPolicy:
		a.Policy.ApplyTo = cmp.Or(a.Policy.ApplyTo, broker.ApplyToAll) // as a broker reports it
		v.Policies = append(without(v.Policies), a.Policy)
	case broker.PutOperatorPolicy:
		v.OperatorPolicies = append(without(v.OperatorPolicies), a.Policy)
	case broker.DeletePolicy:
		v.Policies = without(v.Policies)
	case broker.DeleteOperatorPolicy:
		v.OperatorPolicies = without(v.OperatorPolicies)
	case broker.DeclareQueue:
		if w.queue(key, a.Queue.Name) != nil {
			return
		}
		q := durable(a.Queue.Name)
		q.Type, q.Arguments = a.Queue.Type, a.Queue.Arguments
		v.Queues = append(v.Queues, q)
	case broker.DeleteQueue:
		if *w.queue(key, a.Queue.Name).Messages > 0 {
			w.t.Fatalf("queue %s is deleted with its messages", a.Queue.Name)
		}
		for name, shovel := range v.Shovels {
			if shovel.Queue == a.Queue.Name && strings.HasSuffix(shovel.Queue, outboxSuffix) && !LeavesCluster(w.Split, name) {
				w.t.Fatalf("an outbox is deleted under shovel %s", name)
			}
		}
		w.drop(key, a.Queue.Name)
	case broker.DropQueue:
		w.drop(key, a.Queue.Name)
	case broker.DeclareExchange:
		v.Exchanges = append(v.Exchanges, a.Exchange)
	case broker.DeleteExchange, broker.DropExchange:
		v.Exchanges = slices.DeleteFunc(v.Exchanges, func(e broker.Exchange) bool { return e.Name == a.Exchange.Name })
		v.Bindings = slices.DeleteFunc(v.Bindings, func(b broker.Binding) bool {
			return b.Source == a.Exchange.Name || (b.ToExchange && b.Destination == a.Exchange.Name)
		})
	case broker.Bind:
		v.Bindings = append(v.Bindings, a.Binding)
	case broker.BindExclusive:
		v.Bindings = append(v.Bindings, a.Bindings...)
	case broker.Unbind:
		w.unbind(v, a.Binding)
	}
}

// step is one reconcile, five seconds after the last.
func (w *world) step() {
	w.Now = w.Now.Add(5 * time.Second)
	in := w.Input
	in.Clusters = nil
	for _, c := range w.Clusters {
		seen := *c
		if w.match(c.VHosts["/"]); c.Unreadable != "" {
			seen.VHosts = nil
		}
		in.Clusters = append(in.Clusters, &seen)
	}
	for _, c := range Current(w.Split, w.Plan).Status.Classes {
		if !w.servicesStuck {
			w.Services[c.Name] = Announced(c)
		}
	}
	w.last = Next(in)
	if w.Memory, w.Record = w.last.Memory, w.last.Record; w.last.Classes != nil {
		w.Split.Status.Classes = w.last.Classes
	}
	for _, c := range w.Clusters {
		for _, a := range slices.Concat(w.last.Actions[c.Key], w.last.Subscriptions[c.Key]) {
			w.send(c.Key, a)
		}
	}
	w.relink()
	for _, names := range w.last.Close {
		w.closed = append(w.closed, names...)
	}
}

func (w *world) relink() {
	for _, l := range slices.Concat(w.last.Unlink, w.last.Link) {
		runner, _ := l.Ends()
		_, binding := l.Inlet()
		if w.cluster(runner).Unreadable == "" {
			delete(w.on(runner).Shovels, l.Name)
			delete(w.on(runner).Upstreams, l.Name)
		}
		delete(w.on(l.From).Consumers, "federation: "+l.Name)
		w.unbind(w.on(l.To), binding)
	}
	for _, l := range w.last.Link {
		runner, _ := l.Ends()
		if l.Federation {
			w.on(runner).Upstreams[l.Name], w.on(l.From).Consumers["federation: "+l.Name] = true, []broker.Consumer{{User: l.Name}}
			continue
		}
		if w.on(runner).Shovels[l.Name] = running(l); l.Queue == "" {
			continue
		}
		if relay := w.queue(l.From, l.Shovel().Queue); (!relay.IsRelay() && l.From != l.To) || w.queue(l.To, l.Shovel().Into) == nil {
			w.t.Fatalf("link %+v has no home, or a relay without its policy", l)
		}
		inlet, binding := l.Inlet()
		w.on(l.To).Exchanges, w.on(l.To).Bindings = append(w.on(l.To).Exchanges, inlet), append(w.on(l.To).Bindings, binding)
	}
}

func running(l Link) Shovel {
	return Shovel{Queue: l.Shovel().Queue, Most: l.Most, FailoverSafe: l.Mirrored, State: broker.ShovelRunning}
}

// match applies the policies, as a broker does.
func (w *world) match(v *VHost) {
	for i := range v.Queues {
		q := &v.Queues[i]
		name := func(all []broker.Policy) *string {
			found, _ := topology.Rank(all, v.Capabilities).OnQueue(q)
			return &cmp.Or(found, &broker.Policy{}).Name
		}
		q.Policy, q.OperatorPolicy = new(*name(v.Policies)), new(*name(v.OperatorPolicies))
	}
}

func (w *world) pass(d time.Duration) {
	for end := w.Now.Add(d); w.Now.Before(end); {
		w.step()
	}
}

// settle runs for long enough for any cutover, and expects no more writes then.
func (w *world) settle() {
	w.t.Helper()
	if w.pass(5 * time.Minute); w.last.Writes() {
		w.t.Fatalf("it still writes: %+v", w.last)
	}
}

// links are the shovels, as "queue:from>to".
func (w *world) links() string {
	v := &vhost{pass: &pass{owner: Owner(w.Split)}}
	for _, c := range w.Clusters {
		v.sites = append(v.sites, &site{Cluster: c})
	}
	var out []string
	for _, c := range w.Clusters {
		for name, shovel := range maps.All(c.VHosts["/"].Shovels) {
			l, _ := v.parse(name)
			if strings.HasSuffix(shovel.Queue, outboxSuffix) {
				shovel.Queue = "out"
			}
			out = append(out, shovel.Queue+":"+cmp.Or(l.From, "old")+">"+cmp.Or(l.To, "old"))
		}
	}
	slices.Sort(out)
	return strings.Join(out, " ")
}

func (w *world) expect(homes, links string) {
	w.t.Helper()
	var is []string
	for _, c := range w.Split.Status.Classes {
		is = append(is, string(c.Home)+"/"+string(c.Phase))
	}
	if strings.Join(is, " ") != homes || w.links() != links {
		w.t.Fatalf("classes %+v\nlinks %s\nproblems %q", w.Split.Status.Classes, w.links(), w.last.Problems)
	}
}

func (w *world) move(classes ...int) {
	for _, i := range classes {
		w.Split.Spec.Classes[i].RollBack = false
	}
}

func (w *world) reports(text string) {
	w.t.Helper()
	all := slices.Concat(w.last.Problems, w.last.Warnings)
	for _, c := range w.Split.Status.Classes {
		all = append(all, c.WaitsFor)
	}
	if !strings.Contains(strings.Join(all, "\n"), text) {
		w.t.Fatalf("%q is not among %q", text, all)
	}
}
