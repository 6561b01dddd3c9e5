package follow

import (
	"cmp"
	"fmt"
	"slices"
)

// writePolicies decides the policies and operator policies of a target.
func (d *decider) writePolicies(entries []*entry, target *reading) {
	lost := map[string][]*entry{}
	due := map[string][]*entry{}
	for _, e := range entries {
		state := e.Copies[target.Key]
		switch {
		case !e.IsPolicy() || !target.canHave(e.Key):
		case state.Lost:
			lost[e.VHost] = append(lost[e.VHost], e)
		case state.follows() && d.hasOriginal(e.Key) && d.mayFollow(e, target):
			due[e.VHost] = append(due[e.VHost], e)
			target.busy[e.Key] = true
		}
	}

	unconfirmed := func(e *entry) bool { return !d.confirmed(e) }
	for _, vhost := range d.in.VHosts {
		switch changes := due[vhost]; {
		case len(lost[vhost]) > 0:
			d.restorePolicies(lost[vhost], target)
		case len(changes) == 0:
		case target.VHosts[vhost].Unfinished || slices.ContainsFunc(changes, unconfirmed):
			d.awaitFollowing(changes[0], target)
		default:
			d.followPolicies(vhost, changes, target)
		}
	}
}

// restorePolicies begins with the highest priority, so that no queue gets a policy that it did not have.
func (d *decider) restorePolicies(lost []*entry, target *reading) {
	priority := func(e *entry) int { return e.Copies[target.Key].Had.Content().Priority }
	slices.SortStableFunc(lost, func(a, b *entry) int { return cmp.Compare(priority(b), priority(a)) })

	for _, e := range lost {
		d.awaitRestoring(e, target)
		d.out.Writes[target.Key] = append(d.out.Writes[target.Key], Write{Key: e.Key, Value: e.Copies[target.Key].Had, Why: whyRestored})
	}
}

// followPolicies finds an order in which each change is harmless, since the order on the source is unknown. It reports the others.
func (d *decider) followPolicies(vhost string, changes []*entry, target *reading) {
	guard := newGuard(d.source.VHosts[vhost], target.VHosts[vhost])

	for {
		var deferred []*entry
		var problems []string
		for _, e := range changes {
			wanted, harm := d.mapped(e, target)
			if harm == "" {
				harm = guard.harm(e.Key, wanted)
			}
			if harm != "" {
				deferred = append(deferred, e)
				problems = append(problems, fmt.Sprintf("%s has changed on the source, and not on %s, where %s: "+
					"correct it on the source, change it on %[2]s yourself", e.Key, target.Name, harm))
				continue
			}

			guard.apply(e.Key, wanted)
			d.awaitFollowing(e, target)
			d.follow(e, target, wanted)
		}

		if len(deferred) == len(changes) {
			d.reportDeferred(deferred, problems)
			return
		}
		changes = deferred
	}
}

func (d *decider) reportDeferred(deferred []*entry, problems []string) {
	for i, e := range deferred {
		if !slices.Contains(d.in.Accepted, waiver(e.Key)) {
			d.out.Problems = append(d.out.Problems, problems[i]+", or add "+waiver(e.Key)+" to spec.acceptedDifferences")
		}
	}
}
