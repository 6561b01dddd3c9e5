package copies

import (
	"slices"

	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
)

// copyKey is one object on one site.
type copyKey struct {
	site  *snapshot.Site
	entry *record.Entry
}

// willHave reports whether a site has an object once the writes so far are done.
func (g *graph) willHave(s *snapshot.Site, entry *record.Entry) bool {
	if created, written := g.written[copyKey{s, entry}]; written {
		return created
	}
	return entry.Copies[s.Key].Shape != "" && !entry.Copies[s.Key].Missing
}

func (g *graph) lacks(s *snapshot.Site, entry *record.Entry) bool {
	return entry.Wanted() && !g.willHave(s, entry)
}

// announce records a write, so that the next reading does not take its outcome for an application's wish.
func (g *graph) announce(s *snapshot.Site, entry *record.Entry, creates bool) {
	entry.Copies[s.Key] = record.Copy{Shape: entry.Copies[s.Key].Shape, Written: true}
	g.written[copyKey{s, entry}] = creates
}

func (g *graph) announceCreation(s *snapshot.Site, entry *record.Entry) { g.announce(s, entry, true) }

// announceDeletion announces that of a queue or an exchange, and of its bindings.
func (g *graph) announceDeletion(s *snapshot.Site, entry *record.Entry) {
	g.announce(s, entry, false)
	for _, b := range g.attached[entry] {
		if g.willHave(s, b.Entry) {
			g.announceUnbinding(s, b)
		}
	}
}

// announceUnbinding announces the deletion of a binding, and of the auto-delete exchange that goes with its last one.
func (g *graph) announceUnbinding(s *snapshot.Site, b *binding) {
	g.announce(s, b.Entry, false)

	source := g.exchanges[b.Source]
	listed := s.Exchange(b.Source)
	if source == nil || listed == nil || !listed.AutoDelete {
		return
	}

	stillBound := slices.ContainsFunc(source.bindings, func(other *binding) bool { return g.willHave(s, other.Entry) })
	if !stillBound && g.willHave(s, source.Entry) {
		g.announceDeletion(s, source.Entry)
	}
}
