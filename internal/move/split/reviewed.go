package split

import "slices"

// A source on which applications keep declaring queues would outdate every plan before it is approved. So a plan keeps the hash of the
// one that a user may have reviewed, as long as it would have that hash without its routine additions.

// classNotes follow from the settings of a class and its target. They are no news if the reviewed plan has them for that class.
var classNotes = []Code{BecomesQuorum, DeliveryLimit, LosesMirrors}

type classNote struct {
	class string
	code  Code
}

// review is what a reviewed plan has shown.
type review struct {
	queues, exchanges, policies map[Object]bool
	vhosts                      map[string]bool
	notes                       map[classNote]bool
}

func reviewOf(plan *Plan) review {
	r := review{queues: map[Object]bool{}, exchanges: map[Object]bool{}, policies: map[Object]bool{}, vhosts: map[string]bool{},
		notes: map[classNote]bool{}}

	for i := range plan.Queues {
		q := &plan.Queues[i]
		if q.Added {
			continue
		}
		r.queues[q.Object()] = true
		r.vhosts[q.VHost] = r.vhosts[q.VHost] || q.Fate != Stays
		for _, reason := range q.Reasons {
			r.notes[classNote{q.Class, reason.Code}] = true
		}
	}

	for _, target := range plan.Targets {
		for _, exchange := range target.Exchanges {
			r.exchanges[exchange.Object] = !exchange.Added
		}
		for _, policy := range target.Policies {
			r.policies[policy.Object] = true
		}
	}
	return r
}

// covers reports whether a queue is new, and simply moves with its class.
func (r review) covers(q *Queue) bool {
	isNew := r.vhosts[q.VHost] && !r.queues[q.Object()]
	onEveryCluster := q.Shared || q.Relay == LocalCopies
	if !isNew || q.Fate != Moves || onEveryCluster {
		return false
	}

	// An edit reports no finding for a queue that it leaves where it is.
	if q.Unchanged {
		return true
	}

	for _, policy := range []string{q.Policy, q.OperatorPolicy} {
		if policy != "" && !r.policies[Object{q.VHost, policy}] {
			return false
		}
	}
	return !slices.ContainsFunc(q.Reasons, func(reason Reason) bool {
		return !slices.Contains(classNotes, reason.Code) || !r.notes[classNote{q.Class, reason.Code}]
	})
}

// KeepHash gives a plan the hash of the Reviewed plan of its input, if it differs only by routine additions. reviewed may be nil.
func (p *Plan) KeepHash(reviewed *Plan) {
	if reviewed == nil || p.HashAsReviewed != reviewed.Hash || p.Hash == reviewed.Hash {
		return
	}

	// This plan may replace the stored one, and then has to show which queues and exchanges the hash covers.
	covered := reviewOf(reviewed)
	for i := range p.Queues {
		q := &p.Queues[i]
		q.Added = q.Fate == Moves && !covered.queues[q.Object()]
	}
	for _, target := range p.Targets {
		for i := range target.Exchanges {
			exchange := &target.Exchanges[i]
			exchange.Added = !covered.exchanges[exchange.Object]
		}
	}
	p.As(reviewed.Hash)
}
