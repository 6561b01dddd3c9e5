package snapshot

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
)

// Feeders names what can publish in a vhost from within the broker, where a connection limit does not stop it.
func (s *Site) Feeders() (all []string) {
	if !s.Readable() {
		return nil
	}

	for _, e := range s.Exchanges {
		if delayed := link.Delaying(e, s.Vhost); delayed != "" {
			all = append(all, delayed)
		}
	}

	// A link that is down has no connection, and one that is declared in a file has no parameter.
	links := slices.Concat(s.declaredByUsers(), s.connectedPlugins())
	slices.Sort(links)
	for _, name := range slices.Compact(links) {
		all = append(all, fmt.Sprintf("%s in vhost %s", name, s.Parent.Name))
	}
	return all
}

// awaitFeeders keeps the relays of a site that is fed from within. One that has been closed could get no link back.
func (b Builder) awaitFeeders(s *Site) {
	fed := s.Retired && len(s.Feeders()) > 0
	closedForGood := s.Key == Source && b.Record.Closures[s.Parent.Name].Done
	if fed && !closedForGood {
		s.Retired = false
	}
}

func ofUser(name string) bool { return ownership.OfName(name) == ownership.Application }

func (s *Site) declaredByUsers() (links []string) {
	for name := range maps.Keys(s.Shovels) {
		if ofUser(name) {
			links = append(links, "shovel "+name)
		}
	}
	for _, shovel := range s.ForeignShovels {
		if ofUser(shovel.Name) {
			links = append(links, "shovel "+shovel.Name)
		}
	}

	federates := func(p broker.Policy) bool { return ofUser(p.Name) && split.FederationKey(p.Definition) != "" }
	if !slices.ContainsFunc(s.Policies, federates) {
		return links
	}
	for name := range maps.Keys(s.Upstreams) {
		if ofUser(name) {
			links = append(links, "federation upstream "+name)
		}
	}
	return links
}

// connectedPlugins finds shovels and federation links by the names that their plugins give to connections.
func (s *Site) connectedPlugins() (links []string) {
	for _, c := range s.Connections {
		if c.VHost != s.Parent.Name || c.OfApplication() {
			continue
		}

		if name, found := strings.CutPrefix(c.Properties.Name, "Shovel "); found && ofUser(name) {
			links = append(links, "shovel "+name)
		}
		if rest, found := strings.CutPrefix(c.Properties.Name, "Federation link (upstream: "); found {
			if name, _, _ := strings.Cut(rest, ", policy: "); ofUser(name) {
				links = append(links, "federation upstream "+name)
			}
		}
	}
	return links
}
