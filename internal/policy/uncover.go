package policy

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// Removal is what becomes of the policies that one QueuePolicy has in a vhost.
type Removal struct {
	// Leaves tells by their names which policies go, and Operator names the operator policy that does; "" for none.
	Leaves   func(name string) bool
	Operator string
	// Next and NextOperator come in their place; nil for nothing. What they do is looked at where they are written, unless they come Back.
	Next, NextOperator *broker.Policy
	Back               bool
}

// Uncovered is a queue that a policy leaves, and on which others are then in force that may cost messages.
type Uncovered struct {
	Queue *broker.Queue
	// By is the policy that is in force then, or the operator policy, in words.
	By string
	// Key of its definition that costs messages, or the queue itself.
	Key string
	// Drops: whatever comes first. OverflowFirst: it is a classic queue that has to refuse publishers before a limit comes.
	Drops, OverflowFirst bool
}

// Uncovers finds what a removal would do to the queues that it takes policies from.
func Uncovers(v *topology.Vhost, r Removal) []Uncovered {
	policies, operators := r.side(v.Policies, r.Leaves, r.Next), r.side(v.OperatorPolicies, func(name string) bool { return rootName(name) == r.Operator }, r.NextOperator)
	mayCost := func(p broker.Policy) bool { return costs(p.Definition) }
	if len(policies.leaving)+len(operators.leaving) == 0 && !r.Back || !slices.ContainsFunc(policies.then, mayCost) && !slices.ContainsFunc(operators.then, mayCost) {
		return nil
	}
	var out []Uncovered
	for i := range v.Queues {
		q := &v.Queues[i]
		if ofSplit(q) {
			continue
		}
		if worst := worstOf(q, policies.candidates(v, i, q.Policy), operators.candidates(v, i, q.OperatorPolicy)); worst != nil {
			out = append(out, *worst)
		}
	}
	return out
}

// costs tells whether a definition drops messages, or queues.
func costs(definition map[string]any) bool {
	return limitsLength(definition) || slices.ContainsFunc([]string{"message-ttl", "expires", "max-age"}, func(key string) bool { return definition[key] != nil })
}

// changing is the change of one sort of policies, those of users or those of operators.
type changing struct {
	// then are the policies that there will be, the highest priority first.
	leaving, then []broker.Policy
	next          *broker.Policy
	back          bool
}

func (r Removal) side(have []broker.Policy, leaves func(name string) bool, next *broker.Policy) changing {
	out := changing{next: next, back: r.Back}
	for _, p := range have {
		if leaves(p.Name) {
			out.leaving = append(out.leaving, p)
		} else if next == nil || p.Name != next.Name {
			out.then = append(out.then, p)
		}
	}
	if next != nil {
		out.then = append(out.then, *next)
	}
	slices.SortStableFunc(out.then, func(a, b broker.Policy) int { return -cmp.Compare(a.Priority, b.Priority) })
	return out
}

// candidate is a policy that may be in force on a queue then; the zero policy for none.
type candidate struct {
	broker.Policy
	// looked: it is there already, or what it does is looked at where it is written.
	looked bool
}

// mayReach tells whether p may be in force on the queue at place i, and whether that is known.
func mayReach(v *topology.Vhost, p broker.Policy, i int) (may, known bool) {
	matches, known := v.Matches(p.Pattern).At(i)
	return (matches || !known) && topology.TakesPart(p, v.Capabilities, &v.Queues[i]), known
}

// candidates for the queue at place i of the vhost, that has the policy called now; nil when the broker did not say.
func (c changing) candidates(v *topology.Vhost, i int, now *string) []candidate {
	left := slices.ContainsFunc(c.leaving, func(p broker.Policy) bool {
		if now != nil {
			return *now == p.Name
		}
		may, _ := mayReach(v, p, i)
		return may
	})
	if !left {
		return c.staying(v, i, now)
	}
	var out []candidate
	sure := false
	for _, p := range c.then {
		if sure && p.Priority < out[len(out)-1].Priority {
			return out
		}
		if may, known := mayReach(v, p, i); may {
			out = append(out, candidate{p, c.next != nil && c.next.Name == p.Name && !c.back})
			sure = sure || known
		}
	}
	if !sure {
		out = append(out, candidate{})
	}
	return out
}

// staying is what a queue has that no policy leaves, and the next one if that stands above.
func (c changing) staying(v *topology.Vhost, i int, now *string) []candidate {
	stays := candidate{looked: true}
	if now != nil {
		if p := topology.Find(c.then, *now); p != nil {
			stays.Policy = *p
		}
	}
	if c.next != nil && (stays.Name == "" || c.next.Priority >= stays.Priority) {
		if may, _ := mayReach(v, *c.next, i); may {
			return []candidate{stays, {*c.next, !c.back}}
		}
	}
	return []candidate{stays}
}

// worstOf all that may be in force on a queue then.
func worstOf(q *broker.Queue, policies, operators []candidate) (worst *Uncovered) {
	for _, p := range policies {
		for _, operator := range operators {
			if p.looked && operator.looked {
				continue
			}
			found := costOf(q, p.Policy, operator.Policy)
			if found == nil {
				continue
			}
			overflowFirst := found.OverflowFirst || worst != nil && worst.OverflowFirst
			if worst == nil || found.Drops && !worst.Drops {
				worst = found
			}
			worst.OverflowFirst = overflowFirst
		}
	}
	return worst
}

// costOf these policies, when a queue has them: messages that it might lose.
func costOf(q *broker.Queue, p, operator broker.Policy) *Uncovered {
	definition := broker.MergeOperator(p.Definition, operator.Definition)
	o := outlook{queue: q, then: broker.WithArguments(q.Type, q.Arguments, definition)}
	if q.EffectiveDefinition != nil {
		o.now = broker.WithArguments(q.Type, q.Arguments, q.EffectiveDefinition)
	}
	out := &Uncovered{Queue: q, Key: o.expires(definition)}
	out.Drops = out.Key != ""
	for _, key := range lengthKeys {
		limit, tighter := o.tighter(key)
		depth := depthOf(q, key)
		switch {
		case !tighter:
		case drops(o) && (depth == nil || *depth > limit):
			out.Key, out.Drops = cmp.Or(out.Key, key), true
		case !drops(o) && (q.Type == broker.Classic || q.Type == "") && (depth == nil || *depth > 0):
			out.Key, out.OverflowFirst = cmp.Or(out.Key, key), true
		}
	}
	if out.Key == "" {
		return nil
	}
	out.By = saying(out.Key, definition[out.Key], p, operator)
	return out
}

// saying is who says the value of a key, in words.
func saying(key string, value any, p, operator broker.Policy) string {
	switch {
	case value == nil:
		return "the queue's own arguments"
	case broker.EqualValues(value, p.Definition[key]):
		return fmt.Sprintf("policy %q", p.Name)
	}
	return fmt.Sprintf("operator policy %q", operator.Name)
}

// expires names the key of a definition by which a queue would lose messages with time, or go itself, sooner than now; "" for none.
func (o outlook) expires(definition map[string]any) string {
	sooner := func(key string) bool {
		then, given := definition[key]
		now, already := o.now[key]
		return given && (!already || key == "max-age" && !broker.EqualValues(then, now) || lowerOf(then, now))
	}
	_, kept := o.then["dead-letter-exchange"]
	_, wasKept := o.now["dead-letter-exchange"]
	empty := o.queue.Messages != nil && *o.queue.Messages == 0
	switch {
	case sooner("expires"):
		return "expires"
	case !kept && !empty && (sooner("message-ttl") || wasKept && definition["message-ttl"] != nil):
		return "message-ttl"
	case !empty && sooner("max-age"):
		return "max-age"
	}
	return ""
}

// LossByLeaving says which messages a policy would cost that is taken off their queues; nil for none, and when that is accepted.
func LossByLeaving(p *v1alpha1.QueuePolicy, uncovered []Uncovered) *status.Problem {
	if p.Spec.AcceptDataLoss {
		return nil
	}
	by, examples, n := []string{}, []string(nil), 0
	for _, u := range uncovered {
		if !u.Drops {
			continue
		}
		n, examples = n+1, addExample(examples, u.Queue.Name)
		if name := fmt.Sprintf("%s of %s", u.Key, u.By); !slices.Contains(by, name) {
			by = append(by, name)
		}
	}
	if n == 0 {
		return nil
	}
	slices.Sort(by)
	return &status.Problem{Reason: v1alpha1.ReasonNeedsAcceptDataLoss, Message: fmt.Sprintf("%s would fall under other settings, which may drop "+
		"existing messages or delete the queue: %s; drain them, change that policy, or set acceptDataLoss: true", queuesOf(n, examples), strings.Join(by[:min(len(by), 3)], ", "))}
}

// OthersLimit tells whether policies that are not ours cost messages, so that leaving a queue has to be looked at with its counts.
func OthersLimit(p *v1alpha1.QueuePolicy, v *topology.Vhost) bool {
	ours := func(o broker.Policy) bool { return OfPolicy(p.BrokerPolicyName(), o.Name) }
	limits := func(o broker.Policy) bool { return !ours(o) && costs(o.Definition) }
	return (slices.ContainsFunc(v.Policies, ours) || slices.ContainsFunc(v.OperatorPolicies, ours)) &&
		(slices.ContainsFunc(v.Policies, limits) || slices.ContainsFunc(v.OperatorPolicies, func(o broker.Policy) bool { return costs(o.Definition) }))
}

// NeedsToWrite is NeedsOf, and what has to be read since the policy may leave queues.
func NeedsToWrite(p *v1alpha1.QueuePolicy, want Rendered, v *topology.Vhost) topology.Needs {
	out := NeedsOf(want)
	if OthersLimit(p, v) || changesOwnOverflow(want, v) {
		out.Counts, out.Bytes = true, true
	}
	return out
}

// OfPolicy tells whether name is that of the policy called policyName, or of a temporary one of its rollouts.
func OfPolicy(policyName, name string) bool {
	of, _, _, _, temporary := ReadTemporaryName(name)
	return name == policyName || temporary && of == policyName
}
