package links

import "github.com/warren-mq/warren/internal/move/link"

// noteOutdated remembers a declared link for ReplaceOutdated, if it is outdated and a new one can be created.
func (r *Result) noteOutdated(o observation) {
	r.declared++
	runner, peer := o.subject.Ends()
	provenTLS := o.vhost.Site(runner).ProvenTLS[peer]
	if link.Outdated(o.Shovel.Remote, provenTLS) != "" && o.possible() {
		r.outdated = append(r.outdated, o.subject)
	}
}

// ReplaceOutdated creates some of the outdated links again. The others keep running until their turn.
func (r *Result) ReplaceOutdated() {
	replacing := 0
	for _, health := range r.Memory.Health {
		if health.Replacing() {
			replacing++
		}
	}

	count := min(link.Replaceable(r.declared, replacing), len(r.outdated))
	for _, l := range r.outdated[:count] {
		health := r.Memory.Health[l.Name]
		health.Replaced(r.snap.Now)
		r.Memory.Health[l.Name] = health
		r.Create = append(r.Create, l)
	}
}
