package split

import (
	"cmp"
	"math/bits"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/policy"
)

// bit of a queue: of its target or, if it stays and still wants messages, of the source. Queues that applications make
// themselves go where these go.
func (q *Queue) bit() uint64 {
	switch {
	case q.Fate == Stays && slices.ContainsFunc(q.Reasons, func(r Reason) bool { return r.Code == IsStream || r.Code == NotAssigned }):
		return 1 << onSource
	case q.Fate == Stays || q.target < 0:
		return 0
	}
	return 1 << q.target
}

// all targets that get something of this vhost.
func (v *vhost) all() uint64 {
	var out uint64
	for _, q := range v.queues {
		out |= q.bit()
	}
	return out &^ (1 << onSource)
}

// place finds which targets need which exchanges, and which exchanges serve several.
func (v *vhost) place() {
	all := v.all()
	for _, q := range v.queues {
		if q.TargetType == broker.Classic {
			v.classic[q.Policy] |= q.bit()
		}
	}
	for i := range v.has.Bindings {
		b := &v.has.Bindings[i]
		at, there := v.at[b.Destination]
		if b.ToExchange || !there || b.Source == "" {
			continue
		}
		v.arrives(b)
		v.feeds[b.Source] |= v.queues[at].bit()
		if v.queues[at].shared {
			v.needed[b.Source] |= all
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
			v.needed[e.Name] = all
		}
	}
	v.upwards(v.needed)
	v.alternates()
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
	for changed := true; changed; {
		changed = false
		for i := range v.has.Bindings {
			b := &v.has.Bindings[i]
			if b.ToExchange && of[b.Source]|of[b.Destination] != of[b.Source] {
				of[b.Source] |= of[b.Destination]
				changed = true
			}
		}
	}
}

// deadEnds are the exchanges that queues name for dead letters.
func (v *vhost) deadEnds() {
	for i, q := range v.queues {
		if exchange, _, given := deadLetters(&v.has.Queues[i]); given && exchange != "" {
			v.needed[exchange] |= q.bit()
			v.dead[exchange] = true
		}
	}
}

// deadLetters is where a queue sends them; key nil is that of each message.
func deadLetters(q *broker.Queue) (exchange string, key *string, given bool) {
	settled := broker.WithArguments(q.Type, q.Arguments, q.EffectiveDefinition)
	exchange, given = settled["dead-letter-exchange"].(string)
	if k, has := settled["dead-letter-routing-key"].(string); has {
		key = &k
	}
	return exchange, key, given
}

// alternates go where the exchange goes that names them.
func (v *vhost) alternates() {
	for changed := true; changed; {
		changed = false
		for i := range v.has.Exchanges {
			e := &v.has.Exchanges[i]
			rest, given := v.router.Alternate(e)
			if !given {
				continue
			}
			v.dead[rest] = true
			if v.needed[rest]|v.needed[e.Name] != v.needed[rest] {
				v.needed[rest] |= v.needed[e.Name]
				changed = true
			}
		}
	}
}

// serve says of an exchange whether its publishers would miss queues when they publish to one cluster alone.
func (v *vhost) serve(e *broker.Exchange) {
	name := v.named(e.Name)
	if rest, given := v.router.Alternate(e); given {
		if queue := v.elsewhere(v.feeds[e.Name], rest, nil); queue != "" {
			v.find(AlternateLeaves, name+" (queue "+queue+")")
		}
	}
	if in := policy.Find(v.has.Policies, *cmp.Or(e.Policy, new(string))); in != nil && federated(in.Definition) != "" {
		v.find(FederatedExchange, name+" (policy "+in.Name+")")
	}
	if bits.OnesCount64(v.feeds[e.Name]) < 2 || v.deadOnly(e) {
		return
	}
	v.find(SharedExchange, name+" ("+strings.Join(v.clusters(v.feeds[e.Name]), ", ")+")")
}

// deadOnly: the exchange is named for dead letters, and no queue behind it sends on what dies there. Each cluster then has one of its
// own. An exchange through which messages come back to be tried again has publishers too.
func (v *vhost) deadOnly(e *broker.Exchange) bool {
	if !v.dead[e.Name] {
		return false
	}
	sure, maybe := v.router.Routes(e.Name, nil)
	return !slices.ContainsFunc(append(sure, maybe...), func(name string) bool {
		at, there := v.at[name]
		if !there {
			return false
		}
		_, _, further := deadLetters(&v.has.Queues[at])
		return further
	})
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

// elsewhere is a queue that messages surely go to from an exchange and that one of these targets will not have; "" for none.
func (v *vhost) elsewhere(targets uint64, exchange string, key *string) string {
	sure, _ := v.router.Routes(exchange, key)
	return v.missing(targets, sure)
}

// missing is the first queue that one of these targets will not have.
func (v *vhost) missing(targets uint64, names []string) string {
	for _, name := range names {
		at, there := v.at[name]
		if !there || v.queues[at].shared {
			continue
		}
		if bit := v.queues[at].bit(); bit != 0 && targets&^bit != 0 {
			return name
		}
	}
	return ""
}
