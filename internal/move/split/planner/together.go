package planner

import (
	"fmt"
	"slices"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// MostTogether is how many queues one QueueMigration takes, and mostNames how long their names may be in all. So many may have publishers in common.
const (
	MostTogether = 2000
	mostNames    = 200_000
)

// together numbers the queues for the target number i that have publishers in common.
func (v *vhost) together(i int) {
	var names []string
	var queues []*split.Queue
	for _, q := range v.queues {
		if q.TargetIndex == i && q.Fate == split.Moves {
			names, queues = append(names, q.Name), append(queues, q)
		}
	}
	if len(queues) < 2 {
		return
	}
	number := 0
	for _, group := range definitions.Together(names, append(v.fenced(queues), v.joining()...)) {
		if len(group.Queues) == 1 {
			continue
		}
		number++
		size := 0
		for _, at := range group.Queues {
			queues[at].Together = number
			size += len(queues[at].Name)
		}
		if len(group.Queues) > MostTogether || size > mostNames {
			v.find(split.TooManyTogether, fmt.Sprintf("%s (%d queues)", group.Exchanges[0], len(group.Queues)))
			for _, at := range group.Queues {
				v.blockLater(queues[at], split.Reason{Code: split.TooManyTogether, Detail: group.Exchanges[0]})
			}
		}
	}
}

// fenced joins the queues of each class whose publishers are kept out of the source: by their users, as if these were exchanges.
func (v *vhost) fenced(queues []*split.Queue) (out []broker.Binding) {
	for _, class := range v.in.Classes {
		for _, q := range queues {
			if class.Fenced && q.Class == class.Name {
				out = append(out, broker.Binding{Source: "fencedUsers of class " + class.Name, Destination: q.Name})
			}
		}
	}
	return out
}

// fencedInSeveral finds classes with fencedUsers and queues in several vhosts.
func (p *planner) fencedInSeveral() {
	for _, class := range p.in.Classes {
		in := 0
		for _, v := range p.vhosts {
			if slices.ContainsFunc(v.queues, func(q *split.Queue) bool { return q.Class == class.Name && q.Fate == split.Moves }) {
				in++
			}
		}
		if class.Fenced && in > 1 {
			p.find(split.FencedInSeveral, fmt.Sprintf("%s (%d vhosts)", class.Name, in))
		}
	}
}

// joining are the bindings of exchanges that have publishers other than brokers with dead letters.
func (v *vhost) joining() []broker.Binding {
	if v.joins == nil {
		dead := map[string]bool{}
		for i := range v.has.Exchanges {
			dead[v.has.Exchanges[i].Name] = v.deadOnly(v.has.Exchanges[i].Name)
		}
		v.joins = slices.DeleteFunc(slices.Clone(v.has.Bindings), func(b broker.Binding) bool { return dead[b.Source] })
	}
	return v.joins
}
