package simulation

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/move/split/relay/vhosts"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// place is a vhost on a cluster.
type place struct{ vhost, cluster string }

// tenancy is a split with several vhosts, whose source is gone. The embedded model has the nodes, the operator and the first vhost.
type tenancy struct {
	*model
	t *testing.T
	// contents has a model for each vhost.
	contents map[string]*model
	exists   map[place]bool
	// wanted are the vhosts of the untouched broker.
	wanted map[string]bool
}

var targetNames = Clusters[1:]

func declareBus(cluster string) []Event {
	return []Event{{Cluster: cluster, Verb: DeclareExchange, Name: "bus"},
		{Cluster: cluster, Verb: DeclareQueue, Name: "a.q"}, {Cluster: cluster, Verb: Bind, Name: "bus", To: "a.q", Key: "k"},
		{Cluster: cluster, Verb: DeclareQueue, Name: "b.q"}, {Cluster: cluster, Verb: Bind, Name: "bus", To: "b.q", Key: "k"}}
}

// Whatever happens to vhosts, the split has those of the untouched broker and routes in each, or else it reports a problem.
func TestASplitFollowsItsVHosts(t *testing.T) {
	for seed := *first; seed < *first+*seeds/50; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			w := newTenancy(t)
			random := rand.New(rand.NewPCG(seed, 0))
			for range 12 {
				w.change(random)
				w.check()
			}
		})
	}
}

func newTenancy(t *testing.T) *tenancy {
	var run Run
	m := newModel(&run, "4.3.6")
	err := run.Play(m, Sequence{Topology: declareBus(Source), Events: []Event{{Cluster: Source, Verb: Retire}, {Cluster: Source, Verb: Remove}}})
	if err != nil {
		t.Fatal(err)
	}

	w := &tenancy{model: m, t: t, contents: map[string]*model{"": m, "x": newModel(&run, "4.3.6"), "y": newModel(&run, "4.3.6")},
		exists: map[place]bool{{"", "a"}: true, {"", "b"}: true}, wanted: map[string]bool{"": true}}
	w.check()
	return w
}

func (w *tenancy) change(random *rand.Rand) {
	vhost := []string{"", "x", "y"}[random.IntN(3)]
	order := random.Perm(2)
	one := place{vhost, targetNames[order[0]]}
	other := place{vhost, targetNames[order[1]]}

	switch kind := random.IntN(4); {
	case !w.wanted[vhost]:
		w.t.Logf("%q is added", one)
		w.wanted[vhost] = true
		w.create(one)
	case kind == 0:
		w.t.Logf("%q is deleted, and then %q", one, other)
		w.erase(one)
		w.degraded(random.IntN(3))
		w.erase(other)
		delete(w.wanted, vhost)
	case kind == 1:
		w.t.Logf("%q is deleted by mistake", one)
		w.erase(one)
		w.degraded(3)
		w.exists[one] = true
	case kind == 2:
		w.t.Logf("%q is deleted, and %q is lost in a restore", one, other)
		w.erase(one)
		w.erase(other)
		w.restart(w.clusters[other.cluster], false)
		w.degraded(3)
		w.create(one)
		w.create(other)
	default:
		w.t.Logf("%q stops", one)
		w.clusters[one.cluster].unreadable = true
		w.degraded(3)
		w.clusters[one.cluster].unreadable = false
	}
}

func (w *tenancy) at(p place) *cluster { return w.contents[p.vhost].clusters[p.cluster] }

func (w *tenancy) create(p place) {
	w.exists[p] = true
	for _, e := range declareBus(p.cluster) {
		w.at(p).Do(e)
	}
}

func (w *tenancy) erase(p place) {
	c := w.at(p)
	c.Broker = Broker{}
	c.policies = [2][]broker.Policy{}
	clear(c.shovels)
	delete(w.exists, p)
}

// degraded checks that the split reports a problem in each of some polls, before each of which the operator restarts.
func (w *tenancy) degraded(polls int) {
	for range polls {
		packed, err := w.in.Record.Encode()
		if err == nil {
			w.in.Record, err = relay.DecodeRecord(packed)
		}
		w.in.Memory = relay.Memory{}

		w.reconcile()
		if err != nil || len(w.last.Problems) == 0 {
			w.t.Fatalf("the split reports no problem: %v", err)
		}
	}
}

func (w *tenancy) check() {
	for range mostPolls {
		w.reconcile()
		if w.last.Settled() && len(w.last.Problems) == 0 {
			break
		}
	}
	wanted := slices.Sorted(maps.Keys(w.wanted))
	if got := w.in.Plan.VHosts(); !slices.Equal(got, wanted) || len(w.last.Problems) > 0 || len(w.exists) != 2*len(wanted) {
		w.t.Fatalf("the plan has %q and the targets %v, want %q; problems: %q", got, w.exists, wanted, w.last.Problems)
	}

	to := Address{Exchange: "bus", Key: "k"}
	for p := range w.exists {
		w.contents[p.vhost].in = w.in
		reached, _ := w.contents[p.vhost].Probe(p.cluster, []Address{to})
		if !slices.Equal(reached[to], []string{"a.q", "b.q"}) {
			w.t.Fatalf("a message on %q reaches %q", p, reached[to])
		}
	}
}

func (w *tenancy) reconcile() {
	w.in.Now = w.in.Now.Add(6 * time.Second)
	w.in.Clusters = nil
	for _, key := range w.in.Plan.Members() {
		w.in.Clusters = append(w.in.Clusters, w.readCluster(key))
	}

	w.last = relay.NextWithVHosts(w.in)
	w.in.Memory = w.last.Memory
	w.in.Record = w.last.Record
	w.in.Plan = vhosts.Amended(w.in.Plan, w.last.VHosts.Added, w.last.VHosts.Deleted)

	for _, key := range targetNames {
		for _, a := range w.last.Actions[key] {
			w.at(place{cmp.Or(a.Queue.VHost, a.Exchange.VHost, a.Binding.VHost, a.Policy.VHost), key}).send(a)
		}
		for _, vhost := range w.last.VHosts.Added {
			w.exists[place{vhost, key}] = true
		}
	}
	for _, l := range w.last.Unlink {
		w.contents[l.VHost].unlink(l)
	}
	for _, l := range w.last.Link {
		w.contents[l.VHost].link(l)
	}
}

func (w *tenancy) readCluster(key string) *relay.Cluster {
	out := w.clusters[key].read(w.in.Now)
	out.DatabaseID = key
	clear(out.VHosts)

	for p := range w.exists {
		if p.cluster != key || out.Unreadable != "" {
			continue
		}
		out.AllVHosts = append(out.AllVHosts, p.vhost)
		if slices.Contains(w.in.Plan.VHosts(), p.vhost) {
			out.VHosts[p.vhost] = inVHost(w.at(p).read(w.in.Now).VHosts[""], p.vhost)
		}
	}
	return out
}

// inVHost gives the reading of a model, which knows no vhost, the name of one.
func inVHost(v *relay.VHost, name string) *relay.VHost {
	v.Name = name
	for i := range v.Queues {
		v.Queues[i].VHost = name
	}
	for i := range v.Exchanges {
		v.Exchanges[i].VHost = name
	}
	for i := range v.Bindings {
		v.Bindings[i].VHost = name
	}
	return v
}
