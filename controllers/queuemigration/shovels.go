package queuemigration

import (
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/move/migration"
	"github.com/warren-mq/warren/internal/reconciler"
)

// obey executes one order about a shovel.
func (r *Reconciler) obey(ctx context.Context, m *v1alpha1.QueueMigration, o migration.ShovelOrder,
	source, target reconciler.End, in migration.Input,
) error {
	ctx = writelog.WithReason(ctx, o.Why)
	ends := reconciler.LinkEnds{Runner: target, Peer: source, Can: in.Target.Capabilities, Trust: in.Trust, Discloses: in.Discloses}
	if o.Verb == migration.DeleteShovel {
		return ends.Remove(ctx, o.Link(m))
	}
	if err := ends.Create(ctx, o.Link(m)); err != nil || o.Again || m.Spec.InPlace() {
		return err
	}
	if why := in.Trust.Unencrypted; why != "" {
		r.reportUnencrypted(in, why)
	}
	if o.BrokerText != "" {
		o.Why += ": " + o.BrokerText
	}
	r.Events.Eventf(m, nil, corev1.EventTypeNormal, "FetchingQueue", string(o.Verb), "%s",
		reconciler.Note(fmt.Sprintf("%s starts a shovel for queue %q: %s", target.Where.Name, o.Queue, o.Why)))
	return nil
}

// reportUnencrypted warns that the shovels cannot use the TLS that the source offers.
func (r *Reconciler) reportUnencrypted(in migration.Input, why string) {
	r.Events.Eventf(in.Object, nil, corev1.EventTypeWarning, "ShovelsNotEncrypted", "Observe", "%s",
		reconciler.Note(fmt.Sprintf("the shovels of %s connect to %s without TLS, because %s", in.TargetName, in.SourceName, why)))
}

// removeAccess deletes the users and shovels of a migration on one cluster, and what its rehearsal has there.
func removeAccess(ctx context.Context, m *v1alpha1.QueueMigration, end reconciler.End, owner helperOwner) error {
	err := reconciler.RevokeLinks(ctx, end, func(vhost, name string) bool {
		_, owned := owner(name)
		return owned && (vhost == "" || vhost == m.Spec.VHost)
	})
	if m.Spec.Strategy != v1alpha1.StrategyShovel {
		return err
	}
	return errors.Join(err, reconciler.SweepOne(ctx, end, migration.Scratch(m), m.Spec.VHost))
}
