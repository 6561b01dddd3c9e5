package migration

import (
	"maps"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// ways are bindings by where they lead: many may come from one exchange, and few lead to one queue. Each list is sorted by source.
type ways map[end][]broker.Binding

// end of a binding: a queue or an exchange.
type end struct {
	name     string
	exchange bool
}

func endOf(b broker.Binding) end { return end{b.Destination, b.ToExchange} }

func waysOf(bindings []broker.Binding) ways {
	out := ways{}
	for _, b := range bindings {
		if !IsInlet(b.Source) {
			out[endOf(b)] = append(out[endOf(b)], b)
		}
	}
	for _, into := range out {
		slices.SortStableFunc(into, bySource)
	}
	return out
}

func bySource(a, b broker.Binding) int { return strings.Compare(a.Source, b.Source) }

func (w ways) has(b broker.Binding) bool {
	into := w[endOf(b)]
	for at, _ := slices.BinarySearchFunc(into, b, bySource); at < len(into) && into[at].Source == b.Source; at++ {
		if sameBinding(b, into[at]) {
			return true
		}
	}
	return false
}

// leadTo are the exchanges and bindings by which messages come to some queues, those nearest to publishers first.
func (w ways) leadTo(queues ...string) (exchanges []string, bindings []broker.Binding) {
	seen := map[string]bool{}
	var ends []end
	for _, queue := range queues {
		ends = append(ends, end{name: queue})
	}

	for ; len(ends) > 0; ends = ends[1:] {
		for _, b := range w[ends[0]] {
			if b.Source == "" {
				continue
			}
			bindings = append(bindings, b)
			if !seen[b.Source] {
				seen[b.Source] = true
				ends = append(ends, end{b.Source, true})
				exchanges = append(exchanges, b.Source)
			}
		}
	}
	slices.Reverse(exchanges)
	slices.Reverse(bindings)
	return exchanges, bindings
}

// search returns a function that gives the objection to some binding on the way to a queue; "" for none. All queues can be behind the
// same thousands of exchanges, so each binding is checked once, and its objection is passed on to what lies behind it.
func (w ways) search(objection func(broker.Binding) string) func(queue string) string {
	found, behind := map[end]string{}, map[string][]end{}
	var pending []end
	for _, to := range slices.SortedFunc(maps.Keys(w), compareEnds) {
		for _, b := range w[to] {
			behind[b.Source] = append(behind[b.Source], to)
			if found[to] == "" && b.Source != "" {
				found[to] = objection(b)
			}
		}
		if found[to] != "" && to.exchange {
			pending = append(pending, to)
		}
	}

	for ; len(pending) > 0; pending = pending[1:] {
		for _, to := range behind[pending[0].name] {
			if found[to] != "" {
				continue
			}
			found[to] = found[pending[0]]
			if to.exchange {
				pending = append(pending, to)
			}
		}
	}
	return func(queue string) string { return found[end{name: queue}] }
}

func compareEnds(a, b end) int { return strings.Compare(a.name, b.name) }

// onTheWay is search for the bindings of the source, and keeps its result under a name.
func (p *pass) onTheWay(name, queue string, objection func(broker.Binding) string) string {
	if p.searches == nil {
		p.searches = map[string]func(string) string{}
	}
	if p.searches[name] == nil {
		p.searches[name] = p.into.search(objection)
	}
	return p.searches[name](queue)
}

func sameBinding(a, b broker.Binding) bool {
	return a.Source == b.Source && a.Destination == b.Destination && a.ToExchange == b.ToExchange && a.RoutingKey == b.RoutingKey &&
		broker.EqualDefinitions(a.Arguments, b.Arguments)
}
