package planner

import "github.com/warren-mq/warren/internal/move/split"

// budgets adds the budget of each cluster to a plan with relays.
func (p *planner) budgets() {
	source := split.Target{Capabilities: p.in.Source.Capabilities}
	split.Room(&source, p.in.Source.Nodes)
	if !p.fromTarget() && (p.in.Layout == nil || p.in.Source.Live) {
		p.budget("", p.plan.Source, source)
	}
	for _, t := range p.plan.Targets {
		p.budget(t.Key, t.Name, p.in.Targets[t.Key])
	}
}

// budget assumes that all messages of the other classes are published on a cluster, and that none leaves it.
func (p *planner) budget(key, name string, t split.Target) {
	out, bytes := split.Budget{Cluster: name}, p.in.Options.Budgets[key]
	defer func() { p.plan.Relays.Budgets = append(p.plan.Relays.Budgets, out) }()
	if bytes == 0 {
		if bytes = t.DefaultBudget(0); bytes == 0 {
			return
		}
	}
	cost, growth := t.Cost(bytes), 0.0
	out.Bytes, out.Messages = &bytes, new(bytes/cost)
	for i, class := range p.in.Classes {
		sum, size := &p.plan.Classes[i], cost
		if class.Target == key {
			continue
		}
		if sum.Rate == nil {
			return
		}
		if sum.Bytes != nil && sum.Messages != nil && *sum.Messages > 0 {
			size = max(cost, *sum.Bytes / *sum.Messages)
		}
		growth += *sum.Rate * float64(size)
	}
	out.Seconds = split.Lasts(bytes, 0, growth)
}
