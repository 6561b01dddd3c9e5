package relaytest

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
)

// Links are the shovels, as "queue:from>to".
func (w *World) Links() string {
	clusters := map[string]string{}
	for _, c := range w.Clusters {
		clusters[snapshot.ClusterHash(c.Key)] = c.Name
	}
	var out []string
	for _, c := range w.Clusters {
		for name, shovel := range maps.All(c.VHosts["/"].Shovels) {
			from, to, _ := w.Names().LinkEnds(name)
			if strings.HasSuffix(shovel.Queue, snapshot.OutboxSuffix) {
				shovel.Queue = "out"
			}
			out = append(out, shovel.Queue+":"+clusters[from]+">"+clusters[to])
		}
	}
	slices.Sort(out)
	return strings.Join(out, " ")
}

func (w *World) Expect(homes, links string) {
	w.t.Helper()
	var is []string
	for _, c := range w.Split.Status.Classes {
		is = append(is, string(c.Home)+"/"+string(c.Phase))
	}
	if strings.Join(is, " ") != homes || w.Links() != links {
		w.t.Fatalf("classes %+v\nlinks %s\nproblems %q", w.Split.Status.Classes, w.Links(), w.Last.Problems)
	}
}

func (w *World) Reports(text string) {
	w.t.Helper()
	all := slices.Concat(w.Last.Problems, w.Last.Warnings)
	for _, c := range w.Split.Status.Classes {
		all = append(all, c.WaitsFor)
	}
	if !strings.Contains(strings.Join(all, "\n"), text) {
		w.t.Fatalf("%q is not among %q", text, all)
	}
}

const Draining = "Target/Draining Source/Settled"

func (w *World) Misses(texts ...string) {
	w.t.Helper()
	for _, text := range texts {
		if !strings.Contains(w.Last.Missing, text) {
			w.t.Fatalf("%q is not in %q", text, w.Last.Missing)
		}
	}
}

const (
	Before, LinksBefore = "Source/Settled Source/Settled", "a.q:a>old a.q:b>old b.q:a>old b.q:b>old"
	Half, LinksHalf     = "Target/Settled Source/Settled", "a.q:b>a a.q:old>a b.q:a>old b.q:b>old"
	Moved, LinksMoved   = "Target/Settled Target/Settled", "a.q:b>a a.q:old>a b.q:a>b b.q:old>b"
)

func (w *World) HasClosed(names ...string) {
	w.t.Helper()
	if !slices.Equal(w.Closed, names) {
		w.t.Fatalf("closed %q, want %q", w.Closed, names)
	}
}

// HasFixtures checks how many exchanges with a suffix a cluster has.
func (w *World) HasFixtures(key, suffix string, want int) {
	w.t.Helper()
	all := slices.DeleteFunc(slices.Clone(w.On(key).Exchanges), func(e broker.Exchange) bool { return !strings.HasSuffix(e.Name, suffix) })
	if len(all) != want {
		w.t.Fatalf("cluster %q has %+v, want %d", key, all, want)
	}
}

// Binds checks on how many clusters a queue is bound to the exchange events.
func (w *World) Binds(queue string, want int) {
	w.t.Helper()
	n := 0
	for _, c := range w.Clusters {
		if slices.ContainsFunc(c.VHosts["/"].Bindings, func(b broker.Binding) bool { return b.Source == "events" && b.Destination == queue }) {
			n++
		}
	}
	if n != want {
		w.t.Fatalf("queue %s is bound on %d clusters instead of %d", queue, n, want)
	}
}

func (w *World) NewLinks() int { return strings.Count(w.Links(), "a.new-") }

// PoliciesOf returns the policies of Warren that match a queue on a cluster, the oldest first.
func (w *World) PoliciesOf(key, queue string) []broker.Policy {
	return slices.DeleteFunc(slices.Clone(w.On(key).Policies), func(p broker.Policy) bool {
		return ownership.OfName(p.Name) != ownership.Split || !regexp.MustCompile(p.Pattern).MatchString(queue)
	})
}

func (w *World) Limits(key, queue string) map[string]any {
	return w.PoliciesOf(key, queue)[0].Definition
}

func (w *World) LimitsAre(key, queue string, want map[string]any) {
	w.t.Helper()
	for name, value := range want {
		if got := w.Limits(key, queue); got[name] != value {
			w.t.Fatalf("%s on %q has %v, want %v", queue, key, got, want)
		}
	}
}

const Switching = "Source/Switching Source/Settled"
