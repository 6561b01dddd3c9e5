package queuemigration

import (
	"context"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/move/migration"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/reconciler"
)

// probePolls is for how many poll intervals a rejection by the target is reused. Each probe creates and deletes a quorum queue.
const probePolls = 4

// probe is how a target treated redeclarations at one time.
type probe struct {
	at     time.Time
	result broker.Redeclaration
}

// redeclaration tests how the target treats clients that declare a quorum queue as classic. The management API does not report it.
func (r *Reconciler) redeclaration(ctx context.Context, m *v1alpha1.QueueMigration, target reconciler.End) (
	*broker.Redeclaration, error,
) {
	last, known := r.probed.Lookup(m.UID)
	accepted := last.result.Classic && last.result.Untyped
	if accepted || (known && r.Now().Sub(last.at) < probePolls*r.PollInterval) {
		return &last.result, nil
	}
	result, err := target.Client.Redeclaration(writelog.WithReason(ctx, "testing how the target treats redeclarations"), m.Spec.VHost, migration.ProbeName(m))
	if err != nil {
		return nil, err
	}
	r.probed.Set(m.UID, probe{r.Now(), result})
	return &result, nil
}
