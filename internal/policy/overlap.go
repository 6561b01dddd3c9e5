package policy

import (
	"fmt"
	"slices"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// Contender is another QueuePolicy of the same vhost of the same cluster.
type Contender struct {
	Claim
	// Policy, and operator policy, that it asks for; nil for none.
	Policy, Operator *broker.Policy
	// wrote tells whether the cluster once had all that it asks for.
	wrote func() bool
}

// ContenderOf reads what a QueuePolicy asks for.
func ContenderOf(p *v1alpha1.QueuePolicy, clusterUID string, c broker.Capabilities) Contender {
	claim := ClaimOf(p, clusterUID)
	out := Contender{Claim: claim, wrote: func() bool { return claim.Has != nil && claim.Has.Owned.Written == Digest(p) }}
	if p.Spec.HardLimits != nil { // then there may be no policy
		want, err := Render(p, c)
		if err != nil {
			return out // nothing of it is written
		}
		out.Operator = want.Operator
		if len(want.Policy.Definition) == 0 {
			return out
		}
	}
	out.Policy = &broker.Policy{Name: p.BrokerPolicyName(), Pattern: patternOf(p), Priority: int(p.Spec.Priority), ApplyTo: targets[p.Spec.ApplyTo]}
	return out
}

// Overlap says that another policy of equal priority matches a queue too, so that nobody can tell which of both is in force.
type Overlap struct {
	// Other in words, and Queue that both match.
	Other, Queue string
	// First: the other one was there first, and this one is not applied.
	First bool
}

// Message for a condition.
func (o Overlap) Message() string {
	way := "give one of them another priority, or make their patterns disjoint"
	if o.First {
		return fmt.Sprintf("%s has the same priority and also matches queue %q, so it is undefined which one RabbitMQ applies: this one, the newer, is "+
			"not applied; %s", o.Other, o.Queue, way)
	}
	return fmt.Sprintf("%s has the same priority and also matches queue %q, so it is undefined which one RabbitMQ applies: %s", o.Other, o.Queue, way)
}

// Contest is between a policy that is wanted and all others of the vhost.
type Contest struct {
	Mine Claim
	// Again: the broker once had all that is wanted, so that no other is the first on its queues.
	Again      bool
	Contenders []Contender
	// RolledOut tells whether some QueuePolicy of the vhost is for the policy of that name.
	RolledOut func(name string) bool
}

// Overlap looks for a live queue that want and another policy of the same priority both surely match: a policy of the broker, or one that
// another QueuePolicy is about to write. So it does among operator policies, of which the broker has one in force on a queue, too.
func (c Contest) Overlap(want Rendered, v *topology.Vhost) *Overlap {
	var policies, operators *Overlap
	if len(want.Policy.Definition) > 0 {
		policies = c.among("policy", want.Policy, v.Policies, v, func(other Contender) *broker.Policy { return other.Policy })
	}
	if want.Operator != nil {
		operators = c.among("operator policy", *want.Operator, v.OperatorPolicies, v, func(other Contender) *broker.Policy { return other.Operator })
	}
	if policies == nil || operators != nil && operators.First && !policies.First {
		return operators
	}
	return policies
}

// among the policies of one sort. One that was there first speaks before one that was not.
func (c Contest) among(kind string, want broker.Policy, have []broker.Policy, v *topology.Vhost, of func(Contender) *broker.Policy) *Overlap {
	byName := c.others(want.Name, of)
	search := overlapSearch{want: want, v: v, rolledOut: c.RolledOut}
	if stored := topology.Find(have, want.Name); c.Again {
		search.stood = &want
	} else if c.Mine.Owns && stored != nil && stored.Priority == want.Priority {
		search.stood = stored
	}
	for _, other := range have {
		title := fmt.Sprintf("%s %q, which no QueuePolicy manages,", kind, other.Name)
		if contender, ours := byName[other.Name]; ours && contender.Owns {
			title = "QueuePolicy " + contender.title()
		}
		search.consider(title, other, func() bool { return true })
	}
	for _, other := range sortedContenders(byName) {
		if p := of(other); !other.Owns || topology.Find(have, p.Name) == nil {
			search.consider("QueuePolicy "+other.title(), *p, func() bool { return other.before(c.Mine) || other.Owns && other.wrote() })
		}
	}
	return search.found
}

// others that want a policy of one sort, by its name.
func (c Contest) others(than string, of func(Contender) *broker.Policy) map[string]Contender {
	byName := map[string]Contender{}
	for _, other := range c.Contenders {
		if p := of(other); !other.Deleting && p != nil && p.Name != than {
			byName[p.Name] = other
		}
	}
	return byName
}

// before is the order of claims that own nothing.
func (c Claim) before(other Claim) bool {
	return c.Created.Before(other.Created) || c.Created.Equal(other.Created) && c.title() < other.title()
}

type overlapSearch struct {
	want broker.Policy
	// stood is what the broker has of ours at this priority, or had before somebody removed it; nil for nothing.
	stood     *broker.Policy
	v         *topology.Vhost
	rolledOut func(name string) bool
	found     *Overlap
}

// consider another policy. before tells whether it is first on queues where ours never stood.
func (s *overlapSearch) consider(title string, other broker.Policy, before func() bool) {
	if s.found != nil && s.found.First || other.Priority != s.want.Priority || other.Name == s.want.Name || s.temporary(other) {
		return
	}
	if queue, isNew := s.common(other); queue != "" {
		if first := isNew && before(); first || s.found == nil {
			s.found = &Overlap{Other: title, Queue: queue, First: first}
		}
	}
}

func sortedContenders(byName map[string]Contender) []Contender {
	out := make([]Contender, 0, len(byName))
	for _, c := range byName {
		out = append(out, c)
	}
	slices.SortFunc(out, func(a, b Contender) int { return strings.Compare(a.title(), b.title()) })
	return out
}

// temporary tells whether a policy is one of a rollout of a QueuePolicy that is there: it stands above its final priority for a
// time, on exact names. What only has such a name is a policy as others are.
func (s *overlapSearch) temporary(p broker.Policy) bool {
	name, _, _, _, ok := ReadTemporaryName(p.Name)
	if !ok || name != s.want.Name && !s.rolledOut(name) {
		return false
	}
	_, exact := topology.ExactNames(p.Pattern)
	return exact
}

// common is the first queue that ours and another policy surely apply to, or "". One that is new to ours speaks before others.
func (s *overlapSearch) common(other broker.Policy) (queue string, isNew bool) {
	c := s.v.Capabilities
	everywhere := s.stood != nil && s.stood.Pattern == s.want.Pattern && s.stood.ApplyTo == s.want.ApplyTo
	s.v.Matches(s.want.Pattern).Both(s.v.Matches(other.Pattern), func(i int) bool {
		q := &s.v.Queues[i]
		if ofSplit(q) || !topology.TakesPart(s.want, c, q) || !topology.TakesPart(other, c, q) {
			return true
		}
		isNew = s.stood == nil
		if s.stood != nil && !everywhere {
			matches, known := s.v.Matches(s.stood.Pattern).At(i)
			isNew = !known || !matches || !topology.TakesPart(*s.stood, c, q)
		}
		if isNew || queue == "" {
			queue = q.Name
		}
		return !isNew && !everywhere
	})
	return queue, isNew
}
