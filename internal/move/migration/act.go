package migration

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"
	"time"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// act is what the recorded steps need to be done.
func (p *pass) act() {
	var preparing, moving []int
	var fetching []string
	for i, step := range p.ledger {
		name := p.name(i)
		p.dropStrays(i)
		if step == Prepares {
			preparing = append(preparing, p.downstream(i).queues...)
		}
		if step.InFlight() && step != Closes {
			moving = append(moving, i)
		}
		if p.orderShovel(name, step) {
			fetching = append(fetching, name)
		}
	}
	p.replaceOutdated(fetching)
	slices.Sort(preparing)
	p.out.Prepare = append(p.carryOver(slices.Compact(preparing)), p.provisions(moving)...)
	if len(p.out.Prepare)+len(p.out.Mark)+len(p.out.Shovels) > 0 {
		p.out.LookAgain = soon
	}
}

// orderShovel adds what the shovel of a queue needs, and reports whether it has one that needs nothing.
func (p *pass) orderShovel(name string, step Step) (untouched bool) {
	shovel, there := p.in.Shovels[p.shovelOf(name)]
	fetches := (step == Flipped || step == HandsOver) && p.source[name] != nil // it would make the old queue anew
	switch {
	case fetches && p.cannotLink() != "":
		// A shovel that runs stays as it is, and the messages of other queues wait on the source.
	case fetches && p.shovels() && p.target[name] != nil: // without its queue the target would confirm and drop
		order := p.tend(name, shovel)
		if order == nil {
			return shovel.Declared
		}
		p.out.Shovels = append(p.out.Shovels, *order)
	case !fetches && there:
		p.out.Shovels = append(p.out.Shovels, ShovelOrder{Verb: DeleteShovel, Name: p.shovelOf(name), Queue: name, Why: "the source queue is empty"})
	}
	return false
}

// cannotLink returns why no shovel can be created now; "" if one can.
func (p *pass) cannotLink() string { return cmp.Or(p.in.Discloses, p.in.Trust.Missing) }

// tend says what a shovel needs; nil for nothing.
func (p *pass) tend(queue string, s Shovel) *ShovelOrder {
	heard := p.out.Heard[queue]
	put := ShovelOrder{Verb: PutShovel, Name: p.shovelOf(queue), Queue: queue, Mirrored: p.mirrored(queue)}
	failing, again := "", false
	if s.Declared {
		failing, again = p.watch(queue, s)
	}
	switch {
	case !s.Declared && p.long(queue) && p.in.Now.Sub(heard.fetched) < portion:
		return nil // there was enough for now
	case !s.Declared:
		put.Why, put.Again = "moving the messages of the source queue", !heard.fetched.IsZero()
	case unfitShovel(s, put) != "":
		put.Why = unfitShovel(s, put)
	case again && s.State == broker.ShovelTerminated:
		put.Why, put.BrokerText = "it terminated", link.Redact(s.Reason)
	case again:
		put.Why = failing
	case failing == "" && s.Most == 0 && p.tooLong(queue):
		put.Why = "its shovel must be throttled"
	default:
		return nil
	}
	if p.long(queue) {
		put.Most = p.portionOf(heard.fetched)
		p.recordFetch(queue)
	}
	return &put
}

// recordFetch notes when the shovel of a queue got its last portion.
func (p *pass) recordFetch(queue string) {
	if heard, listened := p.out.Heard[queue]; listened {
		heard.fetched = p.in.Now
		p.out.Heard[queue] = heard
	}
}

// unfitShovel returns why a declared shovel is not the one that an order would create; "" if it is.
func unfitShovel(s Shovel, put ShovelOrder) string {
	switch {
	case s.NoInlet:
		return "its shovel needs an exchange that preserves routing keys"
	case put.Mirrored && !s.FailoverSafe:
		return "its source queue has become mirrored"
	}
	return ""
}

// slowly explains a backlog whose shovel takes one message at a time; "" for any other.
func (p *pass) slowly(queue string) string {
	if p.shovels() && p.mirrored(queue) && !p.in.Target.Capabilities.ShovelsCancelOnFailover {
		return ", which move one at a time because the queue is mirrored and the target runs RabbitMQ 4.0 to 4.2.4"
	}
	return ""
}

// mirrored tells whether a mirror may become the leader of an old queue.
func (p *pass) mirrored(queue string) bool {
	old := p.source[queue]
	if old == nil || old.Type != broker.Classic || !p.in.Source.Capabilities.MirroredQueues {
		return false
	}
	policies, known := p.ranked()[0].on(old)
	return !known || link.Mirrored(old, policies.definition())
}

// Prefix of the names of the helper objects that a migration creates.
func Prefix(uid string) string {
	sum := sha256.Sum256([]byte(uid))
	return "warren-" + hex.EncodeToString(sum[:6]) + "-"
}

func (p *pass) shovelOf(queue string) string { return p.helpers.base(p.in.Object, queue) }

// short is a name for any queue name, which may be long and have any bytes.
func short(queue string) string {
	sum := sha256.Sum256([]byte(queue))
	return hex.EncodeToString(sum[:8])
}

// preparations are what the target lacks so that publishers find the queue there as on the source.
func (p *pass) preparations(i int) []broker.Action {
	spec := p.in.Object.Spec.Queues[i]
	has := p.source[spec.Name]
	if has == nil {
		return nil
	}
	var out []broker.Action
	want, _ := onTarget(has, spec.Type, p.in.Target)
	if there := p.target[spec.Name]; there == nil {
		out = append(out, broker.Action{Verb: broker.DeclareQueue, Queue: want, Absent: true, Why: "copied from " + p.in.SourceName})
	} else if p.silent(there) && p.ledger[i] != Prepares && p.at(i) > silentFor {
		out = append(out, broker.Action{Verb: broker.DeclareQueue, Queue: want, Why: "it has no leader, because its declaration was interrupted"})
	}
	source, target := p.routers()
	exchanges, bindings := p.into.leadTo(spec.Name)
	for _, name := range exchanges {
		if e := source.Exchange(name); e != nil && target.Exchange(name) == nil && !strings.HasPrefix(name, "amq.") {
			copied := *e
			copied.Policy = nil
			out = append(out, broker.Action{Verb: broker.DeclareExchange, Exchange: copied, Absent: true, Why: "copied from " + p.in.SourceName})
		}
	}
	for _, b := range bindings {
		if !p.there.has(b) {
			out = append(out, broker.Action{Verb: broker.Bind, Binding: b, Absent: true, Why: "copied from " + p.in.SourceName})
		}
	}
	return out
}

// silentFor is how long a queue that was just declared may take until its broker has counts of it.
const silentFor = 15 * time.Second

// silent tells whether a quorum queue of the target has no counts where others have: it has no leader, and nobody can publish to it.
func (p *pass) silent(q *broker.Queue) bool {
	return q != nil && q.Type == broker.Quorum && q.Messages == nil && p.in.Target.Counted
}

// unique drops what several queues need.
func unique(actions []broker.Action) (out []broker.Action) {
	type name struct{ queue, exchange, source, destination string }
	seen := map[name][]broker.Action{}
	for _, a := range actions {
		of := name{a.Queue.Name, a.Exchange.Name, a.Binding.Source, a.Binding.Destination}
		same := func(b broker.Action) bool {
			return a.Verb == b.Verb && sameBinding(a.Binding, b.Binding)
		}
		if !slices.ContainsFunc(seen[of], same) {
			out, seen[of] = append(out, a), append(seen[of], a)
		}
	}
	return out
}
