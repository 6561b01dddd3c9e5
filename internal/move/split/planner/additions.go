package planner

import (
	"slices"

	"github.com/warren-mq/warren/internal/move/split"
)

// exchangesToReview returns the exchanges that may raise a finding, or that route in a way that the plan's bindings do not show.
func (p *planner) exchangesToReview() map[split.Object]bool {
	toReview := map[split.Object]bool{}
	for _, v := range p.vhosts {
		for i := range v.has.Exchanges {
			e := &v.has.Exchanges[i]
			_, hasAlternate := v.router.Alternate(e)
			isFederated := split.FederationKey(split.DefinitionOf(v.policiesToday.Named(e.Policy))) != ""
			toReview[split.Object{VHost: e.VHost, Name: e.Name}] = hasAlternate || isFederated || !slices.Contains(split.StandardTypes, e.Type)
		}

		// No target gets the bindings of a temporary queue.
		for _, b := range v.has.Bindings {
			if at, exists := v.at[b.Destination]; exists && !b.ToExchange && bitOf(v.queues[at]) == 0 {
				toReview[split.Object{VHost: b.VHost, Name: b.Source}] = true
			}
		}
	}
	return toReview
}
