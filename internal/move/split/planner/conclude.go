package planner

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// conclude sums up, checks the targets' sizes and says whether the plan can be executed.
func (p *planner) conclude() {
	plan := p.plan
	plan.Queues = slices.Grow(plan.Queues, len(p.in.Source.Has.Queues))
	for _, v := range p.vhosts {
		for _, q := range v.queues {
			if blockedLater := v.blockedLater[q]; len(blockedLater) > 0 {
				q.Fate, q.Reasons = split.Blocked, append(q.Reasons, blockedLater...)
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
		if q := &plan.Queues[i]; q.Fate == split.Blocked && q.TargetType != "" {
			plan.Targets[q.TargetIndex].Queues-- // its capacity is checked with them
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
	p.askForEvents()
	p.judgeAccess()
	p.judgeOwnedUsers()
	p.exportFindings()
	if !plan.Live {
		p.find(split.FromExport, plan.Source)
	}
	p.summarize(hashOf(p, split.Additions{}))
	plan.HashAsReviewed = p.hashAsReviewed()
}

func (p *planner) summarize(hash string) {
	plan := p.plan
	plan.Findings = nil
	for _, f := range p.found {
		plan.Findings = append(plan.Findings, *f)
	}
	slices.SortFunc(plan.Findings, compareFindings)
	plan.Executable = !slices.ContainsFunc(plan.Findings, func(f split.Finding) bool { return f.Weight == split.Blocks })
	plan.As(hash)
}

// totals of each class in its order, of what has no class, and of all.
func (p *planner) totals() {
	delete(p.found, split.MatchesNothing)
	p.plan.Classes = nil
	sums := make([]sum, len(p.in.Classes)+1)
	place := map[string]int{}
	for i, class := range p.in.Classes {
		sums[i].Totals = split.Totals{Class: class.Name, Target: p.plan.Targets[p.bits[class.Target]].Name}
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
			p.find(split.MatchesNothing, class.Name)
		}
		if p.plan.Relays == nil && sums[i].Move+sums[i].Blocked > 0 {
			p.find(split.OnlyOnTheirTarget, class.Name)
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
	split.Totals
	messages, bytes                 int64
	noMessages, noBytes, noConsumer bool
	consumed, published             int
	rate                            float64
}

// staysPut reports whether the plan leaves a queue on its cluster.
func staysPut(q *split.Queue) bool { return q.Fate == split.Stays || q.Unchanged }

func (s *sum) add(q *split.Queue) {
	s.Queues++
	switch {
	case staysPut(q):
		s.Stay++
		return
	case q.Fate == split.Moves:
		s.Move++
	default:
		s.Blocked++
	}
	if q.Fate == split.Moves && q.Type != q.TargetType {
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
func (s *sum) finish(o split.Options) {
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
func hashOf(p *planner, added split.Additions) string {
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
			if fleeting(q.VHost, q.Name) || added.Queues[q.Object()] {
				continue
			}
			if q.TargetType != "" || bitOf(q) != 0 || q.Fate == split.Blocked {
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
			except(t.Shared, func(q split.Object) bool { return fleeting(q.VHost, q.Name) }),
			except(t.Exchanges, func(e split.Exchange) bool { return fleeting(e.VHost, "") || added.Exchanges[e.Object] }),
			except(t.Bindings, func(b split.Binding) bool { return fleeting(b.VHost, b.Destination) || added.HasDestination(b) })})
		for _, one := range except(t.Policies, func(one split.Policy) bool { return fleeting(one.VHost, "") }) {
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
