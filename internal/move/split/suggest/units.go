package suggest

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/move/flow"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// unit is groups of queues that have to be on one cluster.
type unit struct {
	groups  []*group
	queues  []*queue
	rate    float64
	reasons []string
}

// rates are the messages per second that each queue receives.
type rates map[flow.Queue]float64

func (q *queue) key() flow.Queue { return flow.Queue{VHost: q.VHost, Name: q.Name} }

// ratesOf leaves out the streams, which stay on the source.
func ratesOf(model *flow.Model, queues []*queue) rates {
	all := rates{}
	for _, f := range model.Flows {
		for _, c := range f.Copies {
			all[c.Queue] += c.Messages
		}
	}

	for _, q := range queues {
		if q.Type == broker.Stream {
			delete(all, q.key())
		}
	}
	return all
}

func (r rates) of(queues []*queue) (sum float64) {
	for _, q := range queues {
		sum += r[q.key()]
	}
	return sum
}

func (r rates) busiest(groups []*group) *group {
	return slices.MaxFunc(groups, func(a, b *group) int { return cmp.Compare(r.of(a.queues), r.of(b.queues)) })
}

// refine divides each group with more than a rate by the next word of its names, if several of its queues are busy.
func (r rates) refine(groups []*group, most float64) (refined []*group) {
	for _, g := range groups {
		busy := slices.DeleteFunc(slices.Clone(g.queues), func(q *queue) bool { return r[q.key()] == 0 })
		if len(busy) > 1 && r.of(busy) > most {
			refined = append(refined, r.refine(byNextWord(g.queues, len(g.prefix)), most)...)
		} else {
			refined = append(refined, g)
		}
	}
	return refined
}

const companionWords = `(?:retry|retries|delay|delayed|wait|error|errors|failed|skipped|dead|dlq|dq|xq|reply|replies|response|responses)`

// companionName captures orders in orders.retry.30s, orders_error and dlq.orders. Many frameworks publish to such queues themselves, so
// only the name connects them with their queue.
var companionName = regexp.MustCompile(`(?i)^(?:(.+?)[-._:]` + companionWords + `(?:[-._:0-9].*)?|` + companionWords + `[-._:](.+))$`)

// companions ties each queue with such a name to the first other queue whose name starts with the captured words.
// The queues are sorted by vhost and name.
func companions(queues []*queue) (ties []fanOut) {
	ordinary := slices.DeleteFunc(slices.Clone(queues), func(q *queue) bool { return companionName.MatchString(q.Name) })
	for _, q := range queues {
		match := companionName.FindStringSubmatch(q.Name)
		if match == nil {
			continue
		}

		stem := match[1] + match[2]
		at, _ := slices.BinarySearchFunc(ordinary, stem, func(other *queue, stem string) int {
			return cmp.Or(cmp.Compare(other.VHost, q.VHost), cmp.Compare(other.Name, stem))
		})
		if at < len(ordinary) && ordinary[at].VHost == q.VHost && strings.HasPrefix(ordinary[at].Name, stem) {
			ties = append(ties, fanOut{to: []*queue{q, ordinary[at]}})
		}
	}
	return ties
}

// tiesOf merges the groups that must not be separated whatever their load. It also returns the dead-letter queues of several groups,
// which tie nothing.
func tiesOf(t *graph, groups []*group) (_ *partition, collectors map[*queue]bool) {
	p := clientsTogether(t, groups)
	for _, f := range companions(t.queues) {
		p.merge(link{groupsOf(f.to), "the names of retry, error or reply queues"}, len(t.queues))
	}

	collectors = map[*queue]bool{}
	origin := origins(t, groups)
	for _, f := range t.deadLetters {
		delays := slices.ContainsFunc(f.from, func(q *queue) bool { return q.expires && !q.consumed() })
		var tied []*queue
		for _, q := range f.to {
			_, private := origin[q]
			if private || delays || q.deadLetters != nil {
				tied = append(tied, q)
			} else {
				collectors[q] = true
			}
		}
		if len(tied) > 0 {
			p.merge(link{groupsOf(slices.Concat(f.from, tied)), "dead-lettering"}, len(t.queues))
		}
	}
	return p, collectors
}

func (q *queue) consumed() bool { return q.Consumers != nil && *q.Consumers > 0 }

// auxiliaryName matches a queue for the errors or delays of a whole system.
var auxiliaryName = regexp.MustCompile(`(?i)^` + companionWords + `$`)

// auxiliary reports whether a queue only delays messages, or holds those that have failed.
func (q *queue) auxiliary() bool {
	delays := q.expires && q.deadLetters != nil && !q.consumed()
	return delays || companionName.MatchString(q.Name) || auxiliaryName.MatchString(q.Name)
}

// busyUnits returns the units that could be a class by themselves, the busiest first.
func busyUnits(p *partition, collectors map[*queue]bool, load rates) (units []unit) {
	byRoot := make([]unit, len(p.groups))
	for i, g := range p.groups {
		u := &byRoot[p.root(i)]
		u.groups = append(u.groups, g)
		u.queues = append(u.queues, g.queues...)
	}

	for root, u := range byRoot {
		u.rate = load.of(u.queues)
		u.reasons = p.reasons[root]
		works := slices.ContainsFunc(u.queues, func(q *queue) bool { return !collectors[q] && !q.auxiliary() })
		if works && u.rate > 0 {
			units = append(units, u)
		}
	}

	slices.SortStableFunc(units, func(a, b unit) int { return cmp.Compare(b.rate, a.rate) })
	return units
}

// companionsApart divides a group such as retry.orders and retry.mail, which would otherwise tie the queues of both together.
func companionsApart(groups []*group) (apart []*group) {
	for _, g := range groups {
		if auxiliaryName.MatchString(g.prefix) {
			apart = append(apart, groupBy(g.queues, func(q *queue) string { return q.Name })...)
		} else {
			apart = append(apart, g)
		}
	}
	return apart
}
