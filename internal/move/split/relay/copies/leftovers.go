package copies

import (
	"maps"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// warnOfLeftovers names the catch-all bindings that no spec asks for, where they duplicate dead letters. One stays behind when
// defaults.deadLetter is removed or renamed. Warren does not unbind it, because an application may have made the same binding.
func warnOfLeftovers(v *snapshot.VHost, out *effects.List) {
	type leftover struct{ exchange, queue string }
	clusters := map[leftover]map[string]bool{}

	for _, s := range v.Observed() {
		for exchange, bindings := range catchAllsOn(s) {
			for _, b := range bindings {
				specified := v.AnySite(func(owner *snapshot.Site) bool { return catchesFor(owner, b) })
				duplicates := slices.ContainsFunc(bindings, func(other broker.Binding) bool { return other.Destination != b.Destination })
				if specified || !duplicates {
					continue
				}

				key := leftover{exchange, b.Destination}
				if clusters[key] == nil {
					clusters[key] = map[string]bool{}
				}
				clusters[key][s.Name] = true
			}
		}
	}

	for key, names := range clusters {
		out.Warn("queue %s gets a second copy of the dead letters of %s, because it is bound to exchange %q beside another queue: "+
			"if it is left from an earlier defaults.deadLetter, unbind it", v.Describe(key.queue),
			strings.Join(slices.Sorted(maps.Keys(names)), ", "), key.exchange)
	}
}

// catchAllsOn returns the bindings through which durable queues get all remaining dead letters of a site, by exchange.
func catchAllsOn(s *snapshot.Site) map[string][]broker.Binding {
	found := map[string][]broker.Binding{}
	for _, b := range s.BindingsByID() {
		if !policy.BindsAll(b) || !collectsDeadLetters(s, b.Source) {
			continue
		}
		if q := s.Queue(b.Destination); q != nil && q.Durable && snapshot.OfApplication(b) {
			found[b.Source] = append(found[b.Source], b)
		}
	}
	return found
}

// collectsDeadLetters reports whether an exchange was created for a defaults.deadLetter, or whether one names it.
func collectsDeadLetters(s *snapshot.Site, exchange string) bool {
	if name, isRest := strings.CutSuffix(exchange, policy.RestSuffix); isRest {
		first := s.Exchange(name)
		return first != nil && first.Arguments[topology.AlternateExchange] == exchange
	}

	return s.Parent.AnySite(func(owner *snapshot.Site) bool {
		defaults := owner.DefaultDeadLetters[s.Parent.Name]
		return defaults != nil && defaults.Exchange.Name == exchange
	})
}
