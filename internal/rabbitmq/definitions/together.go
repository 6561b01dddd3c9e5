package definitions

import (
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Group of queues that go together when they move: a publisher to an exchange publishes to all queues behind it, on one cluster or on the other.
type Group struct {
	// Queues by their places among the names that were asked for.
	Queues []int
	// Exchanges that lead to them, sorted.
	Exchanges []string
	// Others are queues behind these exchanges that nobody asked for.
	Others []string
}

// Together are the groups of the queues with these names in one vhost, in the order of their first queues.
func Together(names []string, bindings []broker.Binding) []Group {
	type node struct {
		exchange bool
		name     string
	}
	parent := map[node]node{}
	var root func(node) node
	root = func(n node) node {
		up, known := parent[n]
		if !known || up == n {
			parent[n] = n
			return n
		}
		top := root(up)
		parent[n] = top
		return top
	}
	for _, b := range bindings {
		if b.Source != "" {
			parent[root(node{true, b.Source})] = root(node{b.ToExchange, b.Destination})
		}
	}
	place := map[string]int{}
	for i, name := range names {
		place[name] = i
		root(node{name: name})
	}
	found := map[node]*Group{}
	var out []*Group
	for i, name := range names {
		top := root(node{name: name})
		if found[top] == nil {
			found[top] = &Group{}
			out = append(out, found[top])
		}
		found[top].Queues = append(found[top].Queues, i)
	}
	for n := range parent {
		g := found[root(n)]
		_, ours := place[n.name]
		switch {
		case g == nil:
		case n.exchange:
			g.Exchanges = append(g.Exchanges, n.name)
		case !ours:
			g.Others = append(g.Others, n.name)
		}
	}
	all := make([]Group, 0, len(out))
	for _, g := range out {
		slices.Sort(g.Exchanges)
		slices.Sort(g.Others)
		all = append(all, *g)
	}
	return all
}
