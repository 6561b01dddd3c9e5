package queuemigration

import (
	"context"
	"time"

	"github.com/warren-mq/warren/internal/move/link/encryption"
	"github.com/warren-mq/warren/internal/move/link/rehearsal"
	"github.com/warren-mq/warren/internal/move/migration"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
	"github.com/warren-mq/warren/internal/reconciler"
)

// stage returns where a migration rehearses.
func (r *Reconciler) stage(source, target reconciler.End, in migration.Input) reconciler.Stage {
	ends := map[string]reconciler.End{migration.SourceKey: source, migration.TargetKey: target}
	return reconciler.Stage{
		Prefix: migration.Scratch(in.Object), Now: r.Now,
		Seen: map[string][]*topology.Vhost{migration.SourceKey: {in.Source}, migration.TargetKey: {in.Target}},
		Ends: func(runner, peer string) reconciler.LinkEnds {
			return reconciler.LinkEnds{Runner: ends[runner], Peer: ends[peer], Can: in.Target.Capabilities, Trust: in.Trust,
				Discloses: in.Discloses}
		},
	}
}

// rehearse begins or continues the rehearsal of a migration or its trial of TLS, and has the next reconcile follow soon. A migration that
// is being deleted only removes its scratch objects.
func (r *Reconciler) rehearse(ctx context.Context, d *migration.Decision, source, target reconciler.End, in migration.Input) error {
	if !in.Object.DeletionTimestamp.IsZero() {
		in.Rehearsal = &rehearsal.State{}
	}
	pair := migration.EncryptionSample(in)
	pair.Needed = migration.NeedsShovels(in, *d)
	tls := r.encryption.Get(in.Object.UID)

	active, err := r.stage(source, target, in).Play(ctx, in.Rehearsal, d.Rehearse, &tls, []encryption.Sample{pair})
	r.encryption.Set(in.Object.UID, tls)

	if why := tls.Trust(pair, r.Now()).Unencrypted; why != "" && in.Trust.Unencrypted == "" {
		r.reportUnencrypted(in, why)
	}
	if r.rehearsed.Set(in.Object.UID, *in.Rehearsal); active {
		d.LookAgain = time.Second
		r.wrote.Set(in.Object.UID, r.Now())
	}
	return err
}
