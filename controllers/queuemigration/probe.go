package queuemigration

import (
	"context"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/move/migration"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// probePolls is for how many poll intervals a rejection by the target is reused. Each probe creates and deletes a quorum queue.
const probePolls = 4

// probe is how a target treated redeclarations at one time, for one generation of the spec.
type probe struct {
	at         time.Time
	generation int64
	result     broker.Redeclaration
}

// redeclaration tests how the target treats clients that declare a quorum queue as classic. The management API does not report it.
func (r *Reconciler) redeclaration(ctx context.Context, m *v1alpha1.QueueMigration, target broker.Client) (*broker.Redeclaration, error) {
	last, known := r.probed.Lookup(m.UID)
	accepted := last.result.Classic && last.result.Untyped
	recent := known && r.Now().Sub(last.at) < probePolls*r.PollInterval

	// An approval can come long after the first test, so each generation has its own.
	if last.generation == m.Generation && (accepted || recent) {
		return &last.result, nil
	}

	ctx = writelog.WithReason(ctx, "testing how the target treats redeclarations")
	result, err := target.Redeclaration(ctx, m.Spec.VHost, migration.ProbeName(m))
	if err != nil {
		return nil, err
	}

	lacksDefaultType := result.Classic && !result.Untyped
	if lacksDefaultType && migration.SetsDefaultQueueType(m) {
		if err := setMissingDefaultType(ctx, target, m.Spec.VHost); err != nil {
			return nil, err
		}
		if result, err = target.Redeclaration(ctx, m.Spec.VHost, migration.ProbeName(m)); err != nil {
			return nil, err
		}
	}

	r.probed.Set(m.UID, probe{at: r.Now(), generation: m.Generation, result: result})
	return &result, nil
}

// setMissingDefaultType makes the relaxed checks of RabbitMQ 3 cover declarations without a type. Those create classic queues anyway.
func setMissingDefaultType(ctx context.Context, target broker.Client, vhost string) error {
	current, err := target.DefaultQueueType(ctx, vhost)
	if err != nil || current != "" {
		return err
	}

	ctx = writelog.WithReason(ctx, "without a default queue type, quorum queues reject declarations that have no type")
	return target.SetDefaultQueueType(ctx, vhost, broker.Classic)
}
