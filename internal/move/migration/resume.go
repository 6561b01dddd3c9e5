package migration

import "github.com/warren-mq/warren/internal/move/routes"

// Published are the routes that applications were given before this QueueMigration had a status.
type Published struct {
	// Files are routes files, most specific first.
	Files []string
	// Source and Target are the names of the migration's clusters in them.
	Source, Target string
}

// routes returns the published route of each queue that goes from the migration's source to its target.
func (p Published) routes() map[string]routes.Route {
	out := map[string]routes.Route{}
	for _, text := range p.Files {
		f, err := routes.Parse(text)
		if err != nil {
			continue // it is rewritten, and the brokers still show how far each queue is
		}
		for name, r := range f.Queues {
			class := f.Classes[r.Class]
			if _, known := out[name]; !known && r.Old == "" && class.Cluster == p.Target && class.Old == p.Source {
				out[name] = r
			}
		}
	}
	return out
}

// resume rebuilds the ledger of a migration that has no status, as after a restore or after it was deleted and applied again.
// Starting over would send applications back to the source.
func (p *pass) resume() {
	if p.in.Object.Status.Ledger != "" {
		return
	}
	published := p.in.Published.routes()
	for i := range p.ledger {
		if name := p.name(i); p.target[name] != nil && p.in.Taken[name] == "" {
			p.ledger[i] = p.resumed(name, published[name])
		}
	}
	// Queues that share a marker are handed over together, even if only some of them had their shovel yet.
	begun := map[string]bool{}
	for i, step := range p.ledger {
		marker := published[p.name(i)].Marker
		begun[marker] = begun[marker] || step == HandsOver
	}
	for i, step := range p.ledger {
		if step == Watches && begun[published[p.name(i)].Marker] {
			p.ledger[i] = HandsOver
		}
	}
}

// resumed is the step of a queue that exists on the target, judging by the brokers and by its published route.
func (p *pass) resumed(name string, r routes.Route) Step {
	_, shovel := p.in.Shovels[p.shovelOf(name)]
	handover := p.strict() && r.Phase == routes.Handover
	switch {
	case handover && !p.hasExchange(r.Marker):
		return Closes
	case handover && shovel:
		return HandsOver
	case shovel || r.Phase == phases[Flipped]:
		return Flipped
	case p.source[name] == nil || r.Phase == routes.Settled:
		return Moved
	case handover || (r.Phase == phases[Watches] && !p.strict()):
		return Watches
	}
	return Waits
}
