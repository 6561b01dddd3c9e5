package migration

// completePlaceholders gives one to each source queue that is gone without it, as after a crash of the operator.
func (p *pass) completePlaceholders() {
	if p.in.Object.Spec.Paused {
		return
	}

	exchanges := map[string]bool{}
	for _, e := range p.in.Source.Exchanges {
		exchanges[e.Name] = e.Name != ""
	}
	hasExchange := func(name string) bool { return exchanges[name] }

	onTarget := waysOf(p.in.Target.Bindings)
	for i := range p.ledger {
		if name := p.name(i); p.source[name] == nil && p.target[name] != nil {
			p.out.Remove = append(p.out.Remove, p.in.Source.CompletePlaceholder(name, "", onTarget[end{name: name}], hasExchange)...)
		}
	}
}
