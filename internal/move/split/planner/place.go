package planner

import (
	"maps"
	"math/bits"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// bitOf of a queue: of its target or, if it stays and still wants messages, of the source. Queues that applications make
// themselves go where these go.
func bitOf(q *split.Queue) uint64 {
	switch {
	case q.Fate == split.Stays && slices.ContainsFunc(q.Reasons, func(r split.Reason) bool { return r.Code == split.IsStream || r.Code == split.NotAssigned }):
		return 1 << onSource
	case q.Fate == split.Stays || q.TargetIndex < 0:
		return 0
	}
	return 1 << q.TargetIndex
}

// place finds which targets need which exchanges, and which exchanges serve several.
func (v *vhost) place() {
	for _, q := range v.queues {
		v.all |= bitOf(q) &^ (1 << onSource)
		if q.TargetType == broker.Classic {
			v.classic[q.Policy] |= bitOf(q)
		}
	}
	v.claim()
	for i := range v.has.Bindings {
		b := &v.has.Bindings[i]
		at, there := v.at[b.Destination]
		if b.ToExchange || !there || b.Source == "" {
			continue
		}
		v.arrives(b)
		v.feeds[b.Source] |= bitOf(v.queues[at])
		if v.queues[at].Shared {
			v.needed[b.Source] |= v.all
		}
	}
	v.upwards(v.feeds)
	for name, fed := range v.feeds {
		v.needed[name] |= fed
	}
	v.deadEnds()
	for i := range v.has.Exchanges {
		// Applications may bind queues of their own, which no plan knows, to an exchange without any other.
		if e := &v.has.Exchanges[i]; v.needed[e.Name] == 0 && !strings.HasPrefix(e.Name, "amq.") && e.Name != "" {
			v.needed[e.Name] = v.all
		}
	}
	v.upwards(v.needed)
	v.alternates()
	v.explain()
	if v.plan.Relays != nil {
		v.relays()
		v.serveRelayed()
		return
	}
	for i := range v.has.Exchanges {
		v.serve(&v.has.Exchanges[i])
	}
}

// arrives notes by which routing keys messages come to a queue.
func (v *vhost) arrives(b *broker.Binding) {
	kind := ""
	if e := v.router.Exchange(b.Source); e != nil {
		kind = e.Type
	}
	if kind == "direct" || kind == "topic" && !strings.ContainsAny(b.RoutingKey, "*#") {
		v.keys[b.Destination] = append(v.keys[b.Destination], b.RoutingKey)
		return
	}
	v.anyKey[b.Destination] = true
	if kind == "topic" {
		v.pattern[b.Destination] = b.RoutingKey
	}
}

// upwards gives each exchange what those have that it sends to.
func (v *vhost) upwards(of map[string]uint64) {
	sources := map[string][]string{}
	for i := range v.has.Bindings {
		if b := &v.has.Bindings[i]; b.ToExchange {
			sources[b.Destination] = append(sources[b.Destination], b.Source)
		}
	}
	propagate(of, sources)
}

// propagate adds the bits of each exchange to those of its heirs, and so on. It visits an exchange again only if that has gained a bit.
func propagate(of map[string]uint64, heirs map[string][]string) {
	for pending := slices.Collect(maps.Keys(heirs)); len(pending) > 0; pending = pending[1:] {
		name := pending[0]
		for _, heir := range heirs[name] {
			if of[name]&^of[heir] != 0 {
				of[heir] |= of[name]
				pending = append(pending, heir)
			}
		}
	}
}

// deadEnds are the exchanges that queues name for dead letters.
func (v *vhost) deadEnds() {
	for i, q := range v.queues {
		if exchange, _, given := split.DeadLetterRoute(&v.has.Queues[i]); given && exchange != "" {
			v.needed[exchange] |= bitOf(q)
			v.dead[exchange] = true
		}
	}
}

// alternates go where the exchange goes that names them.
func (v *vhost) alternates() {
	alternateOf := map[string][]string{}
	for i := range v.has.Exchanges {
		e := &v.has.Exchanges[i]
		if rest, given := v.router.Alternate(e); given {
			v.dead[rest] = true
			alternateOf[e.Name] = []string{rest}
		}
	}
	propagate(v.needed, alternateOf)
}

// serve says of an exchange whether its publishers would miss queues when they publish to one cluster alone.
func (v *vhost) serve(e *broker.Exchange) {
	name := v.named(e.Name)
	if rest, given := v.router.Alternate(e); given && rest != "" {
		if queue := missing(v.feeds[e.Name], v.reachOf(rest, nil).sure); queue != "" {
			v.find(split.AlternateLeaves, name+" (queue "+queue+")")
			v.blockBehind(e.Name, everywhere, split.Reason{Code: split.AlternateLeaves, Detail: "exchange " + e.Name})
		}
	}
	v.subscribers(e)
	if in := v.policiesToday.Named(e.Policy); in != nil && split.FederationKey(in.Definition) != "" {
		v.find(split.FederatedExchange, name+" (policy "+in.Name+")")
	}
	if !v.severalClusters(e.Name) {
		return
	}
	name += " (" + strings.Join(v.clusters(v.feeds[e.Name]), ", ") + ")"
	switch {
	case !v.deadOnly(e.Name):
		v.find(split.SharedExchange, name)
		v.blockBehind(e.Name, everywhere, split.Reason{Code: split.SharedExchange, Detail: "exchange " + e.Name})
	case v.delayed[e.Name] || v.unexplained(e.Name):
		v.find(split.AssumedDeadLettersOnly, name)
	}
}

func (v *vhost) severalClusters(exchange string) bool { return bits.OnesCount64(v.feeds[exchange]) > 1 }

// subscribers warns of queues that applications declare on their own cluster, behind an exchange whose publishers go to another one.
func (v *vhost) subscribers(e *broker.Exchange) {
	publishers := v.feeds[e.Name]
	for _, q := range v.subscribersOf(e.Name) {
		if q.TargetIndex < 0 || strings.HasPrefix(q.Name, "amq.") {
			continue // the name does not tell whose it is
		}
		bit := uint64(1) << q.TargetIndex
		if publishers == 0 {
			publishers = bit
		}
		if publishers&^bit != 0 {
			v.note(q, split.SubscriberElsewhere, "exchange "+e.Name)
		}
	}
}

// subscribersOf an exchange are the exclusive, auto-delete and server-named queues that are bound to it.
func (v *vhost) subscribersOf(exchange string) (out []*split.Queue) {
	seen := map[*split.Queue]bool{}
	for _, fan := range v.router.Fans(exchange) {
		for _, q := range v.queuesNamed(fan.Queues) {
			if q.Fate == split.Stays && bitOf(q) == 0 && !seen[q] {
				out, seen[q] = append(out, q), true
			}
		}
	}
	return out
}

// clusters by their bits.
func (v *vhost) clusters(set uint64) []string {
	var out []string
	for i := range v.plan.Targets {
		if set&(1<<i) != 0 {
			out = append(out, v.plan.Targets[i].Name)
		}
	}
	if set&(1<<onSource) != 0 {
		out = append(out, "the source")
	}
	return out
}
