package migration

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// The broker itself routes some messages onward: dead letters of a queue, and what an exchange hands to its alternate exchange.
// If the target lacks that route, it drops them silently.

// outlet is an exchange that messages leave by, with their routing key; nil for any key.
type outlet struct {
	exchange string
	key      *string
	what     string
}

// routers returns the routers of the source and the target.
func (p *pass) routers() (source, target *topology.Router) {
	if p.routing == nil {
		p.routing = &[2]*topology.Router{topology.NewRouter(*p.in.Source), topology.NewRouter(*p.in.Target)}
	}
	return p.routing[0], p.routing[1]
}

// outlets of a queue on the source.
func (p *pass) outlets(q *broker.Queue) (out []outlet) {
	router, _ := p.routers()
	bindings := p.into[end{name: q.Name}]
	if p.onTheWay("alternate", q.Name, p.withAlternate) != "" {
		_, bindings = p.into.leadTo(q.Name)
	}

	keys, seen := []*string{&q.Name}, map[string]bool{}
	for _, b := range bindings {
		e := router.Exchange(b.Source)
		if e == nil {
			continue
		}
		if !b.ToExchange {
			keys = append(keys, keyOf(e, b))
		}
		if alternate, given := router.Alternate(e); given && !seen[e.Name] {
			out = append(out, outlet{exchange: alternate, what: "unroutable messages of exchange " + e.Name})
		}
		seen[e.Name] = true
	}
	for _, variant := range p.possibly(q) {
		out = append(out, deadLetterOutlets(variant, keys)...)
	}
	return out
}

// withAlternate returns the exchange of a binding, if that has an alternate exchange.
func (p *pass) withAlternate(b broker.Binding) string {
	router, _ := p.routers()
	if e := router.Exchange(b.Source); e != nil {
		if _, given := router.Alternate(e); given {
			return e.Name
		}
	}
	return ""
}

func deadLetters(q *broker.Queue) bool { return len(deadLettering(q)) > 0 }

// deadLetterOutlets of a queue whose messages have these routing keys.
func deadLetterOutlets(q *broker.Queue, keys []*string) (out []outlet) {
	settings := deadLettering(q)
	exchange, given := settings["x-dead-letter-exchange"].(string)
	if key, fixed := settings["x-dead-letter-routing-key"].(string); fixed {
		keys = []*string{&key}
	}
	for _, key := range keys {
		if given {
			out = append(out, outlet{exchange, key, "dead-lettered messages of " + q.Name})
		}
	}
	return out
}

// keyOf is the routing key of every message that a binding matches; nil if they differ.
func keyOf(e *broker.Exchange, b broker.Binding) *string {
	if e.Type == "direct" || (e.Type == "topic" && !strings.ContainsAny(b.RoutingKey, "*#")) {
		return &b.RoutingKey
	}
	return nil
}

func reaches(r *topology.Router, o outlet) []string {
	sure, maybe := r.Routes(o.exchange, o.key)
	return append(sure, maybe...)
}

// reach is where the messages of an outlet go.
type reach struct {
	// listed are the queues of the migration among them.
	listed []int
	// missing are the queues that they reach on the source and not on the target.
	missing []string
}

// reachOf an outlet. Many queues have the same one.
func (p *pass) reachOf(o outlet) reach {
	id := [3]string{o.exchange}
	if o.key != nil {
		id[1], id[2] = "key", *o.key
	}
	out, known := p.reached[id]
	if known {
		return out
	}
	source, target := p.routers()
	there := map[string]bool{}
	for _, name := range reaches(target, o) {
		there[name] = p.target[name] != nil
	}
	for _, name := range reaches(source, o) {
		if p.source[name] == nil || p.ofApplication(name) {
			continue
		}
		if j, listed := p.index[name]; listed {
			out.listed = append(out.listed, j)
		}
		if !there[name] {
			out.missing = append(out.missing, name)
		}
	}
	p.reached[id] = out
	return out
}

// downstream is what the broker routes onward from a queue, directly or through other queues of the migration.
type downstream struct {
	// queues of the migration that the target needs, beginning with the queue itself.
	queues []int
	// open are the outlets that the target lacks, and blocker is why one of them cannot be created.
	open    []outlet
	blocker string
}

func (p *pass) downstream(i int) (out downstream) {
	if p.source[p.name(i)] == nil {
		return out
	}
	if out.queues = []int{i}; p.planned() {
		return out // the split has created the rest
	}
	seen := map[int]bool{i: true}
	for at := 0; at < len(out.queues); at++ {
		for _, o := range p.outlets(p.source[p.name(out.queues[at])]) {
			r := p.reachOf(o)
			if len(r.missing) > 0 {
				out.open, out.blocker = append(out.open, o), cmp.Or(out.blocker, p.unreachable(o, r.missing))
			}
			for _, j := range r.listed {
				if !seen[j] && p.declarable(j) {
					out.queues, seen[j] = append(out.queues, j), true
				}
			}
		}
	}
	return out
}

// unreachable reports a missing queue that the migration will not create; "" for none.
func (p *pass) unreachable(o outlet, missing []string) string {
	for _, name := range missing {
		if j, listed := p.index[name]; !listed || !p.declarable(j) {
			return fmt.Sprintf("%s go to queue %s, and the target would drop them: add that queue to this migration, or create and "+
				"bind it on the target", o.what, name)
		}
	}
	return ""
}

// provisions are the declarations that the target lacks for some queues and for all that is downstream of them.
func (p *pass) provisions(queues []int) (out []broker.Action) {
	done := map[int]bool{}
	for _, i := range queues {
		if done[i] {
			continue
		}
		d := p.downstream(i)
		for _, j := range d.queues {
			if !done[j] {
				out, done[j] = append(out, p.preparations(j)...), true
			}
		}
		for _, o := range d.open {
			out = append(out, p.alternates(o.exchange)...)
		}
	}
	return unique(out)
}

// alternates declares an exchange and its chain of alternate exchanges. No binding leads from one to the next.
func (p *pass) alternates(name string) (out []broker.Action) {
	source, target := p.routers()
	for seen := map[string]bool{}; !seen[name] && source.Exchange(name) != nil; {
		e := *source.Exchange(name)
		seen[name] = true
		name, _ = source.Alternate(&e)
		if e.Policy = nil; target.Exchange(e.Name) == nil && !strings.HasPrefix(e.Name, "amq.") {
			out = append(out, broker.Action{Verb: broker.DeclareExchange, Exchange: e, Absent: true, Why: "copied from " + p.in.SourceName})
		}
	}
	return out
}

// declarable reports whether the target can have queue i.
func (p *pass) declarable(i int) bool {
	_, why := onTarget(p.source[p.name(i)], p.in.Object.Spec.Queues[i].Type, p.in.Target)
	return why == ""
}

// lostAlternate reports an alternate exchange that a policy sets on the source and nothing sets on the target; "" for none.
func (p *pass) lostAlternate(i int) string {
	if p.planned() {
		return ""
	}
	return p.onTheWay("lost alternate", p.name(i), p.losesAlternate)
}

func (p *pass) losesAlternate(b broker.Binding) string {
	source, target := p.routers()
	if p.withAlternate(b) == "" {
		return ""
	}

	e := source.Exchange(b.Source)
	next := *e
	if there := target.Exchange(e.Name); there != nil {
		next = *there
	} else if in, _ := p.ranked()[1].user.OnExchange(e.Name); in != nil {
		next.Policy = &in.Name
	} else {
		next.Policy = nil
	}

	was, _ := source.Alternate(e)
	if will, _ := target.Alternate(&next); will == was {
		return ""
	}
	return fmt.Sprintf("exchange %s would lose its alternate exchange %s, and the target would drop unroutable messages: "+
		"create the policy that sets it on the target", e.Name, was)
}

// feeder returns a queue that dead-letters to an old queue, and stays on the source or still holds messages there; "" for none.
func (p *pass) feeder(old string) string {
	if p.fedBy == nil {
		p.fedBy = map[string]string{}
		source, _ := p.routers()
		for name, q := range p.source {
			if (p.target[name] != nil && link.Empty(q)) || !p.may(q, deadLetters) {
				continue
			}
			for _, o := range p.outlets(q) {
				for _, to := range reaches(source, o) {
					p.fedBy[to] = max(p.fedBy[to], name)
				}
			}
		}
	}
	return p.fedBy[old]
}
