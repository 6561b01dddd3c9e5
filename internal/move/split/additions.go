package split

import (
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// additions are the queues and exchanges that a reviewed plan lacks, and that need no review of their own.
type additions struct{ queues, exchanges map[Object]bool }

// RoutineAdditions returns the queues that a reviewed plan lacks, and that need no review of their own: a class matches them, they
// raise no finding, and they use only the vhosts and policies of that plan. Their exchanges are in that plan, or are routine too.
func (p *Plan) RoutineAdditions(reviewed *Plan) map[Object]bool {
	return p.additionsTo(reviewed).queues
}

func (p *Plan) additionsTo(reviewed *Plan) additions {
	r := reviewOf(reviewed)
	added := additions{queues: map[Object]bool{}, exchanges: map[Object]bool{}}
	for i := range p.Queues {
		if q := &p.Queues[i]; r.covers(q) {
			added.queues[Object{q.VHost, q.Name}] = true
		}
	}

	var fromNewExchanges []Binding
	for _, target := range p.Targets {
		isNew := map[Object]bool{}
		for _, exchange := range target.Exchanges {
			isNew[exchange.Object] = !r.exchanges[exchange.Object]

			// Only relays copy every exchange to every cluster, whether the approved plan lists it or not.
			copied := p.Relays != nil && r.vhosts[exchange.VHost]
			if isNew[exchange.Object] && copied && !exchange.needsReview {
				added.exchanges[exchange.Object] = true
			}
		}

		for _, b := range target.Bindings {
			if isNew[Object{b.VHost, b.Source}] {
				fromNewExchanges = append(fromNewExchanges, b)
			}
		}
	}

	added.requireBothEnds(fromNewExchanges)
	return added
}

// requireBothEnds removes additions until each of the bindings has one at both ends, or at neither.
func (a additions) requireBothEnds(bindings []Binding) {
	for changed := true; changed; {
		changed = false
		for _, b := range bindings {
			if source := (Object{b.VHost, b.Source}); a.exchanges[source] != a.hasDestination(b) {
				delete(a.exchanges, source)
				delete(a.ofDestinationKind(b), Object{b.VHost, b.Destination})
				changed = true
			}
		}
	}
}

func (a additions) hasDestination(b Binding) bool {
	return a.ofDestinationKind(b)[Object{b.VHost, b.Destination}]
}

func (a additions) ofDestinationKind(b Binding) map[Object]bool {
	if b.ToExchange {
		return a.exchanges
	}
	return a.queues
}

// exchangesToReview returns the exchanges that may raise a finding, or that route in a way that the plan's bindings do not show.
func (p *planner) exchangesToReview() map[Object]bool {
	toReview := map[Object]bool{}
	for _, v := range p.vhosts {
		for i := range v.has.Exchanges {
			e := &v.has.Exchanges[i]
			_, hasAlternate := v.router.Alternate(e)
			isFederated := e.Policy != nil && federated(definitionOf(topology.Find(v.has.Policies, *e.Policy))) != ""
			toReview[Object{e.VHost, e.Name}] = hasAlternate || isFederated || !slices.Contains(StandardTypes, e.Type)
		}

		// No target gets the bindings of a temporary queue.
		for _, b := range v.has.Bindings {
			if at, exists := v.at[b.Destination]; exists && !b.ToExchange && v.queues[at].bit() == 0 {
				toReview[Object{b.VHost, b.Source}] = true
			}
		}
	}
	return toReview
}
