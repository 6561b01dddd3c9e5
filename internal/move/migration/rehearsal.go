package migration

import (
	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/link/rehearsal"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// The keys of a migration's clusters in a rehearsal. A conversion in place has only the first.
const (
	SourceKey = "source"
	TargetKey = "target"
)

// Scratch is the prefix of the objects with which a migration rehearses.
func Scratch(m *v1alpha1.QueueMigration) rehearsal.Prefix {
	return rehearsal.PrefixOf("QueueMigration", m.Namespace, m.Name)
}

// unrehearsed returns why no queue may begin before its shovel has been tried, and begins the rehearsal when that is due.
func (p *pass) unrehearsed() string {
	const subject = "the shovels"
	verdict := p.in.Rehearsal.Judge(subject, p.in.Now)
	if !p.shovels() || verdict.WaitsFor == "" {
		return ""
	}
	if p.out.RehearsalFailure = verdict.Failure; verdict.Due {
		p.out.Rehearse = &rehearsal.Script{Subject: subject}
		for i, step := range p.ledger {
			if old := p.source[p.name(i)]; step == Waits && old != nil && old.Type != broker.Stream {
				p.out.Rehearse.Add(p.trial(old, p.in.Object.Spec.Queues[i].Type))
			}
		}
	}
	return "waiting for " + verdict.WaitsFor
}

func (p *pass) trial(old *broker.Queue, becomes v1alpha1.SplitQueueType) rehearsal.Trial {
	m, kind := p.in.Object, old.Type
	if becomes == v1alpha1.SplitToQuorum || m.Spec.InPlace() {
		kind = broker.Quorum
	}
	from := rehearsal.Plain(SourceKey, p.in.SourceName, old.Type, p.in.Source.Capabilities)
	to := rehearsal.Plain(TargetKey, p.in.TargetName, kind, p.in.Target.Capabilities)
	if m.Spec.InPlace() {
		to.Cluster = SourceKey
	}
	return Scratch(m).Trial(from, to, ShovelOrder{Mirrored: p.mirrored(old.Name)}.Link(m), false)
}
