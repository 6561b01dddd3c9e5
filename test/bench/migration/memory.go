package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/migration"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
	"github.com/warren-mq/warren/test/bench/figures"
)

const (
	// mostQueues of a QueueMigration, and mostAtOnce of them.
	mostQueues, mostAtOnce = 500, 50
	// mostMemory is what the program may take for as many QueuePolicies, too, in MiB.
	mostMemory = 256
)

// memory of the program while very many queues of one vhost are in migrations, until each of these has moved as many as it may at once.
func (l *lab) memory(ctx context.Context) error {
	const namespace, vhost = "bench-migration-many", "/"
	old, err := brokertest.Start(brokertest.V3)
	if err != nil {
		return err
	}
	defer old.Close()
	now, err := brokertest.Start(brokertest.V4)
	if err != nil {
		return err
	}
	defer now.Close()
	if err := errors.Join(l.Connect(ctx, namespace, oldSecret, old.Target("many-old")), l.Secret(ctx, namespace, newSecret, now.Target("many-new"))); err != nil {
		return err
	}
	none := int64(0)
	var all []*v1alpha1.QueueMigration
	for begin := 0; begin < l.many; begin += mostQueues {
		var queues []string
		for i := begin; i < min(begin+mostQueues, l.many); i++ {
			queues = append(queues, fmt.Sprintf("team-%03d.queue-%05d", i%100, i))
			old.AddQueue(broker.Queue{VHost: vhost, Name: queues[len(queues)-1], Durable: true, Ready: &none, Consumers: &none})
		}
		m := migrationOf(fmt.Sprintf("many-%03d", len(all)), vhost, queues...)
		m.Namespace, m.Spec.MaxInFlight = namespace, new(int32(mostAtOnce))
		if err := l.Kube.Create(ctx, m); err != nil {
			return err
		}
		all = append(all, m)
	}
	o, err := l.Start(namespace, l.poll)
	if err != nil {
		return err
	}
	defer o.Stop()
	moved := 0
	for _, m := range all {
		wanted := min(mostAtOnce, len(m.Spec.Queues))
		err := l.until(ctx, m, "its first queues have moved", func(error) bool { return strings.Count(m.Status.Ledger, string(migration.Moved)) >= wanted })
		if err != nil {
			return fmt.Errorf("%w\n%s", err, o.LogEnd())
		}
		moved += wanted
	}
	l.report.Add(fmt.Sprintf("memory with %d queues in migrations", l.many), o.PeakMemory(), "MiB", figures.AtMost(mostMemory), fmt.Sprintf(
		"resident, the whole program, at the most until %d had moved, after %.0f s; %d QueueMigrations, one vhost, fake brokers", moved, time.Since(o.Began()).Seconds(), len(all)))
	return nil
}
