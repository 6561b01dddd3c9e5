package planner

// hashAsReviewed returns the hash that the plan would have without its routine additions.
func (p *planner) hashAsReviewed() string {
	if p.in.Reviewed == nil {
		return p.plan.Hash
	}

	added := p.plan.AdditionsTo(p.in.Reviewed)
	if len(added.Queues)+len(added.Exchanges) == 0 {
		return p.plan.Hash
	}
	return hashOf(p, added)
}
