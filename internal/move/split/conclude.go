package split

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// conclude sums up, checks the targets' sizes and says whether the plan can be executed.
func (p *planner) conclude() {
	plan := p.plan
	plan.Queues = slices.Grow(plan.Queues, len(p.in.Source.Has.Queues))
	for _, v := range p.vhosts {
		for _, q := range v.queues {
			if held := v.held[q]; len(held) > 0 {
				q.Fate, q.Reasons = Blocked, append(q.Reasons, held...)
			}
			plan.Queues = append(plan.Queues, *q)
		}
	}
	p.totals()
	p.capacity()
	p.messageSizes()
	p.versionChanges()
	p.globalPrefetchLimits()
	p.limits()
	p.delays()
	for i := range plan.Queues {
		if q := &plan.Queues[i]; q.Fate == Blocked && q.TargetType != "" {
			plan.Targets[q.target].Queues-- // its capacity is checked with them
		}
	}
	if plan.Relays != nil {
		p.concludeRelays()
	}
	p.applications()
	p.load()
	p.protocols()
	p.compareOffers()
	p.abilities()
	p.judgeEvents()
	p.judgeAccess()
	p.exportFindings()
	if !plan.Live {
		p.find(FromExport, plan.Source)
	}
	p.summarize(hashOf(p, additions{}))
	plan.asReviewed = p.hashAsReviewed()
}

func (p *planner) summarize(hash string) {
	plan := p.plan
	plan.Findings = nil
	for _, f := range p.found {
		plan.Findings = append(plan.Findings, *f)
	}
	slices.SortFunc(plan.Findings, compareFindings)
	plan.Executable = !slices.ContainsFunc(plan.Findings, func(f Finding) bool { return f.Weight == Blocks })
	plan.As(hash)
}

// revisionOf a plan covers its hash, the queues that were added under that hash, and its blockers.
func revisionOf(plan *Plan) string {
	sum := sha256.New()
	fmt.Fprintln(sum, plan.Hash)
	for _, f := range plan.Findings {
		if f.Weight == Blocks {
			fmt.Fprintln(sum, f.Code)
		}
	}
	for i := range plan.Queues {
		if q := &plan.Queues[i]; q.Fate == Blocked || q.Added {
			fmt.Fprintf(sum, "%q %q", q.VHost, q.Name)
			for _, r := range q.Reasons {
				fmt.Fprint(sum, " ", r.Code)
			}
			fmt.Fprintln(sum)
		}
	}
	return hex.EncodeToString(sum.Sum(nil)[:4])
}

// totals of each class in its order, of what has no class, and of all.
func (p *planner) totals() {
	delete(p.found, MatchesNothing)
	p.plan.Classes = nil
	sums := make([]sum, len(p.in.Classes)+1)
	place := map[string]int{}
	for i, class := range p.in.Classes {
		sums[i].Totals = Totals{Class: class.Name, Target: p.plan.Targets[p.bits[class.Target]].Name}
		place[class.Name] = i
	}
	all := sum{}
	for i := range p.plan.Queues {
		q := &p.plan.Queues[i]
		at, has := place[q.Class]
		if !has {
			at = len(p.in.Classes)
		}
		sums[at].add(q)
		all.add(q)
	}
	for i, class := range p.in.Classes {
		if sums[i].Queues == 0 && (p.in.Layout == nil || !p.in.Layout.Sourceless) {
			p.find(MatchesNothing, class.Name)
		}
		if p.plan.Relays == nil && sums[i].Move+sums[i].Blocked > 0 {
			p.find(OnlyOnTheirTarget, class.Name)
		}
		sums[i].finish(p.in.Options)
		if now := sums[i].Rate; now == nil || class.SeenRate != nil && *class.SeenRate > *now {
			sums[i].Rate = class.SeenRate
		}
		sums[i].Rate = cmp.Or(class.PeakRate, sums[i].Rate)
	}
	if last := &sums[len(p.in.Classes)]; last.Queues > 0 {
		last.finish(p.in.Options)
	} else {
		sums = sums[:len(p.in.Classes)]
	}
	for i := range sums {
		p.plan.Classes = append(p.plan.Classes, sums[i].Totals)
	}
	all.finish(p.in.Options)
	p.plan.Totals = all.Totals
}

type sum struct {
	Totals
	messages, bytes                 int64
	noMessages, noBytes, noConsumer bool
	consumed, published             int
	rate                            float64
}

// stays reports whether the plan leaves a queue on its cluster.
func (q *Queue) stays() bool { return q.Fate == Stays || q.Unchanged }

func (s *sum) add(q *Queue) {
	s.Queues++
	switch {
	case q.stays():
		s.Stay++
		return
	case q.Fate == Moves:
		s.Move++
	default:
		s.Blocked++
	}
	if q.Fate == Moves && q.Type != q.TargetType {
		s.Retyped++
	}
	if q.Messages == nil {
		s.noMessages = true
	} else {
		s.messages += *q.Messages
	}
	switch {
	case q.Bytes != nil:
		s.bytes += *q.Bytes
	case q.Messages == nil || *q.Messages > 0:
		s.noBytes = true
	}
	if q.Consumers == nil {
		s.noConsumer = true
	} else if *q.Consumers > 0 {
		s.consumed++
	}
	if q.PublishRate != nil && *q.PublishRate > 0 {
		s.published++
		s.rate += *q.PublishRate
	}
}

// finish says what is known of all queues. Rates are absent for queues that nothing ever came to, and for all without statistics.
func (s *sum) finish(o Options) {
	if s.Move+s.Blocked == 0 {
		return
	}
	if !s.noMessages {
		s.Messages = &s.messages
	}
	if !s.noBytes {
		s.Bytes = &s.bytes
	}
	if !s.noConsumer {
		s.Consumed, s.Published = &s.consumed, &s.published
	}
	if s.published > 0 {
		s.Rate = &s.rate
	}
	if s.Messages != nil && s.Bytes != nil && o.MessagesPerSecond > 0 && o.BytesPerSecond > 0 {
		seconds := max(float64(s.messages)/o.MessagesPerSecond, float64(s.bytes)/o.BytesPerSecond)
		s.Seconds = &seconds
	}
}

// hashOf all that decides how queues move: not what is in them, nor queues that applications make.
// It leaves out the added queues and their bindings.
func hashOf(p *planner, added additions) string {
	type queue struct {
		VHost, Name, Class, Target string
		From, To                   broker.QueueType
		Durable                    bool
		Arguments                  map[string]any
	}
	sum := sha256.New()
	write := func(what any) { _, _ = sum.Write(hashedLine(what)) }
	write([]any{p.in.Source.Identity, p.in.Source.Capabilities.Version.Line()})
	if p.plan.Relays != nil {
		write(p.plan.Relays.RelayRules)
	}
	fleeting := p.fleeting()
	for _, v := range p.vhosts {
		for i, q := range v.queues {
			if fleeting(q.VHost, q.Name) || added.queues[Object{q.VHost, q.Name}] {
				continue
			}
			if q.TargetType != "" || q.bit() != 0 || q.Fate == Blocked {
				write(queue{q.VHost, q.Name, q.Class, q.Target, q.Type, q.TargetType, v.has.Queues[i].Durable, q.Arguments})
			}
			if q.Relay != "" {
				write(q.Relay)
			}
		}
	}
	for _, t := range p.plan.Targets {
		identity := t.Identity
		if p.in.Targets[t.Key].Made { // the plan stays what it is when the cluster is made
			identity = ""
		}
		write([]any{t.Key, identity, p.in.Targets[t.Key].Capabilities.Version.Line(),
			except(t.Shared, func(q Object) bool { return fleeting(q.VHost, q.Name) }),
			except(t.Exchanges, func(e Exchange) bool { return fleeting(e.VHost, "") || added.exchanges[e.Object] }),
			except(t.Bindings, func(b Binding) bool { return fleeting(b.VHost, b.Destination) || added.hasDestination(b) })})
		for _, one := range except(t.Policies, func(one Policy) bool { return fleeting(one.VHost, "") }) {
			one.Changes = nil // words, which another version of Warren may choose otherwise
			write(one)
		}
	}
	return hex.EncodeToString(sum.Sum(nil)[:4])
}

// hashedLine is the form in which a value enters the hash.
func hashedLine(what any) []byte {
	text, err := json.Marshal(what)
	if err != nil { // an argument that JSON does not know
		text = fmt.Append(nil, what)
	}
	return append(text, '\n')
}
