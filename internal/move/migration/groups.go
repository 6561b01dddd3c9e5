package migration

import (
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// group of queues that go together, by their places in the spec.
type group struct {
	queues []int
	// exchanges that lead to them, sorted.
	exchanges []string
	// others are queues behind these exchanges that do not go with them.
	others []string
	// late: others with the same publishers are further.
	late bool
}

func namesOf(m *v1alpha1.QueueMigration) []string {
	names := make([]string, len(m.Spec.Queues))
	for i, q := range m.Spec.Queues {
		names[i] = q.Name
	}
	return names
}

// groupsOf the queues of a migration, in the order of their first queues.
func groupsOf(m *v1alpha1.QueueMigration, bindings []broker.Binding) (out []group) {
	for _, g := range definitions.Together(namesOf(m), joining(bindings, m.Spec.DeadLetterExchanges)) {
		out = append(out, group{queues: g.Queues, exchanges: g.Exchanges, others: g.Others})
	}
	if len(m.Spec.FencedUsers) == 0 || len(out) < 2 {
		return out
	}
	var one group // who is kept out publishes to all of them, or to none
	for _, g := range out {
		one = group{queues: append(one.queues, g.queues...), exchanges: append(one.exchanges, g.exchanges...), others: append(one.others, g.others...)}
	}
	slices.Sort(one.queues)
	slices.Sort(one.exchanges)
	return []group{one}
}

// parts of a group that go on together, the last first. There are several when somebody bound queues to one exchange after some of them had gone too far to
// come back.
func (g group) parts(names []string, ledger []Step) []group {
	var out []group
	others := slices.Clone(g.others)
	for _, steps := range [][]Step{{Waits, Prepares, Watches}, {HandsOver}, {Flipped, Closes, Moved}} {
		part := group{exchanges: g.exchanges, others: slices.Clone(others)}
		for _, i := range g.queues {
			if slices.Contains(steps, ledger[i]) {
				part.queues, others = append(part.queues, i), append(others, names[i])
			}
		}
		if len(part.queues) > 0 {
			out = append(out, part)
		}
	}
	for i := range out[:len(out)-1] {
		out[i].late = true
	}
	return out
}

// joining are the bindings but for those of exchanges to which only brokers publish, when messages die.
func joining(bindings []broker.Binding, deadLetterExchanges []string) []broker.Binding {
	return slices.DeleteFunc(slices.Clone(bindings), func(b broker.Binding) bool {
		return IsInlet(b.Source) || slices.Contains(deadLetterExchanges, b.Source)
	})
}
