package suggest

import "slices"

// origins returns the only group that dead-letters to each queue, for the queues that have just one.
func origins(t *graph, groups []*group) map[*queue]int {
	number(groups)
	senders, out := map[*queue][]int{}, map[*queue]int{}
	for _, f := range t.deadLetters {
		from := groupsOf(f.from)
		from = from[:min(len(from), 2)] // two are as good as many
		for _, q := range f.to {
			senders[q] = append(senders[q], from...)
		}
	}
	for q, from := range senders {
		if from = distinct(from); len(from) == 1 {
			out[q] = from[0]
		}
	}
	return out
}

// number tells each queue its group.
func number(groups []*group) {
	for i, g := range groups {
		for _, q := range g.queues {
			q.group = i
		}
	}
}

// apartFromTheirOrigins divides a group that has only the dead-letter queues of several others, so that each can join its own.
func apartFromTheirOrigins(t *graph, groups []*group) (out []*group) {
	origin := origins(t, groups)
	for _, g := range groups {
		if len(g.origins(origin)) > 1 && !slices.ContainsFunc(g.queues, func(q *queue) bool { return q.active }) {
			out = append(out, groupBy(g.queues, func(q *queue) string { return q.Name })...)
		} else {
			out = append(out, g)
		}
	}
	return out
}

// origins are the groups that dead-letter to a group; nil unless each of its queues has exactly one.
func (g *group) origins(origin map[*queue]int) (all []int) {
	for _, q := range g.queues {
		from, has := origin[q]
		if !has {
			return nil
		}
		all = append(all, from)
	}
	return distinct(all)
}
