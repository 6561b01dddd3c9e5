package split

// Additions are the queues and exchanges that a reviewed plan lacks, and that need no review of their own.
type Additions struct{ Queues, Exchanges map[Object]bool }

// RoutineAdditions returns the queues that a reviewed plan lacks, and that need no review of their own: a class matches them, they
// raise no finding, and they use only the vhosts and policies of that plan. Their exchanges are in that plan, or are routine too.
func (p *Plan) RoutineAdditions(reviewed *Plan) map[Object]bool {
	return p.AdditionsTo(reviewed).Queues
}

// AdditionsTo returns the routine additions to a reviewed plan.
func (p *Plan) AdditionsTo(reviewed *Plan) Additions {
	r := reviewOf(reviewed)
	added := Additions{Queues: map[Object]bool{}, Exchanges: map[Object]bool{}}
	for i := range p.Queues {
		if q := &p.Queues[i]; r.covers(q) {
			added.Queues[q.Object()] = true
		}
	}

	var fromNewExchanges []Binding
	for _, target := range p.Targets {
		isNew := map[Object]bool{}
		for _, exchange := range target.Exchanges {
			isNew[exchange.Object] = !r.exchanges[exchange.Object]

			// Only relays copy every exchange to every cluster, whether the approved plan lists it or not.
			copied := p.Relays != nil && r.vhosts[exchange.VHost]
			if isNew[exchange.Object] && copied && !exchange.NeedsReview {
				added.Exchanges[exchange.Object] = true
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
func (a Additions) requireBothEnds(bindings []Binding) {
	for changed := true; changed; {
		changed = false
		for _, b := range bindings {
			if source := (Object{b.VHost, b.Source}); a.Exchanges[source] != a.HasDestination(b) {
				delete(a.Exchanges, source)
				delete(a.ofDestinationKind(b), Object{b.VHost, b.Destination})
				changed = true
			}
		}
	}
}

// HasDestination reports whether the destination of a binding is an addition.
func (a Additions) HasDestination(b Binding) bool {
	return a.ofDestinationKind(b)[Object{b.VHost, b.Destination}]
}

func (a Additions) ofDestinationKind(b Binding) map[Object]bool {
	if b.ToExchange {
		return a.Exchanges
	}
	return a.Queues
}
