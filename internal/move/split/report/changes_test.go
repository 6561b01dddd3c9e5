package report

import (
	"testing"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestTheHeadlineNamesEachChange(t *testing.T) {
	for want, edit := range map[string]func(*split.Plan){
		"It splits the cluster, keeps RabbitMQ 3.13, and keeps the queue types.":        func(*split.Plan) {},
		"It moves the queues together, keeps RabbitMQ 3.13, and keeps the queue types.": func(p *split.Plan) { p.Queues[1].Target = "a" },
		"It moves no queue.": func(p *split.Plan) { p.Queues = nil },
		"It splits the cluster, keeps RabbitMQ 3.13, and keeps the queue types. It reduces the replicas of 2 queues.": func(p *split.Plan) {
			p.Findings = []split.Finding{{Code: split.FewerReplicas, Count: 2}}
		},
		"It splits the cluster, and keeps the queue types.": func(p *split.Plan) {
			p.Targets[0].FromSeries = ""
			p.Targets[1].FromSeries = ""
		},
		"It splits the cluster, downgrades RabbitMQ 3.13 to 3.10, and keeps the queue types.": func(p *split.Plan) {
			p.Queues[0].From = "b"
			p.Targets[0].Version = "3.10"
			p.Queues[1].Unchanged = true
		},
		"It moves the queues together, upgrades RabbitMQ 3.13 to 4.3, and converts 1 queue from classic to quorum.": func(p *split.Plan) {
			p.Queues[0].From = "previous"
			p.Queues[0].TargetType = broker.Quorum
			p.Targets[0].Version = "4.3"
			p.Queues[1].Unchanged = true
		},
	} {
		plan := &split.Plan{}
		for _, key := range []string{"a", "b"} {
			plan.Targets = append(plan.Targets, split.Sent{Key: key, Version: "3.13.7", FromSeries: "3.13"})
			plan.Queues = append(plan.Queues, split.Queue{Target: key, Fate: split.Moves, Type: broker.Classic, TargetType: broker.Classic})
		}

		edit(plan)
		if got := Changes(plan); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
