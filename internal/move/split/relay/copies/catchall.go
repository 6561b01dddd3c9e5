package copies

import (
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// A catch-all binding leads the remaining dead letters of an exchange to the queue of a cluster's spec.defaults.deadLetter. Each cluster
// has only one for an exchange, because each further one would deliver every dead letter again.

// catchesFor reports whether a binding is the catch-all binding that the spec of a site asks for.
func catchesFor(s *snapshot.Site, b broker.Binding) bool {
	defaults := s.DefaultDeadLetters[s.Parent.Name]
	return defaults != nil && defaults.Catches(b)
}

// supersededOn reports whether a binding is a catch-all binding in whose place a site uses another one, and whether it has that already.
func (g *graph) supersededOn(s *snapshot.Site, b *binding) (superseded, inPlace bool) {
	catchAll := g.vhost.AnySite(func(owner *snapshot.Site) bool { return catchesFor(owner, b.Binding) })
	if !catchAll || catchesFor(s, b.Binding) {
		return false, false
	}

	// The site's own queue need not belong to a class, so the graph may lack its binding.
	for _, own := range s.BindingsByID() {
		if own.Source == b.Source && catchesFor(s, own) {
			return true, true
		}
	}

	shared := g.sharedCatchAll(b.Source)
	if shared == nil || shared == b {
		return false, false
	}
	return true, s.HasBinding(shared.id)
}

// sharedCatchAll returns the catch-all binding for the sites without their own; nil for none. The source comes last, because it retires.
func (g *graph) sharedCatchAll(exchange string) *binding {
	var ofSource *binding
	for _, owner := range g.vhost.Sites {
		for _, b := range g.bindings {
			if b.Source != exchange || !b.Wanted() || !catchesFor(owner, b.Binding) {
				continue
			}
			if owner.Key != snapshot.Source {
				return b
			}
			ofSource = b
		}
	}
	return ofSource
}

// dropSuperseded removes a second catch-all binding. Its queue stays, so that the link delivers what the relay holds.
func (g *graph) dropSuperseded(b *binding, s *snapshot.Site, out *effects.List) {
	if b.Removed() || !s.HasBinding(b.id) {
		return
	}
	if _, inPlace := g.supersededOn(s, b); inPlace {
		out.Write(s, broker.Action{Verb: broker.Unbind, Binding: b.Binding, Why: "another queue of defaults.deadLetter gets these dead letters"})
		g.announceUnbinding(s, b)
	}
}
