package queuemigration

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/move/migration"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/reconciler"
)

// tellEvery is how often publishers are asked while they pause.
const tellEvery = 30 * time.Millisecond

// handOver tries once to have publishers go to the target, and says how long they paused for it.
func (r *Reconciler) handOver(ctx context.Context, m *v1alpha1.QueueMigration, h migration.HandOver, source, target reconciler.End) time.Duration {
	ctx = writelog.WithReason(ctx, "handing publishers over to the target")
	began := r.Now()
	within, cancel := context.WithTimeout(ctx, h.Within)
	defer cancel()
	err := keepOut(within, h.Out, source)
	deed, missed, pause := migration.Tell, migration.Tell, len(h.Out) > 0 // pause: somebody was asked to hold
	for deed != migration.Done && err == nil {
		var well bool
		if well, err = r.do(within, m, deed, h, h.Within-r.Now().Sub(began), source, target); err == nil && !well {
			missed, pause = deed, pause || deed == migration.Tell
			err = cmp.Or(wait(within, tellEvery), err)
		}
		deed = deed.Next(well)
	}
	why, paused := "", r.Now().Sub(began)
	switch {
	case deed == migration.Done:
	case within.Err() != nil:
		why, paused = missed.Missed(), h.Within
	default:
		why, paused = err.Error(), h.Within // they hear nothing more, and wait for the rest of the time
	}
	if !pause {
		paused = 0
	}
	if deed == migration.Done {
		r.tellKeptOut(m, h.Out)
	}
	r.tryEnded(m, h, why, fmt.Sprintf("after a pause of %s", paused.Round(time.Millisecond)))
	return paused
}

// tryEnded notes the end of a handover: why is empty when publishers have gone to the target.
func (r *Reconciler) tryEnded(m *v1alpha1.QueueMigration, h migration.HandOver, why, after string) {
	queues := make([]string, len(h.Shovels))
	for i, o := range h.Shovels {
		queues[i] = o.Queue
	}
	names := strings.Join(queues, ", ")
	if why == "" {
		r.Events.Eventf(m, nil, corev1.EventTypeNormal, "PublishersHandedOver", "HandOver", "%s", reconciler.Note(fmt.Sprintf("publishers of %s "+
			"switched to the target %s", names, after)))
	} else {
		r.Events.Eventf(m, nil, corev1.EventTypeWarning, "HandoverPutOff", "HandOver", "%s", reconciler.Note(fmt.Sprintf("handover postponed: "+
			"publishers of %s resumed on the source %s: %s", names, after, why)))
	}
	r.wrote.Set(m.UID, r.Now())
	if why != "" {
		r.tried.Set(h.Marker, migration.Tried{At: r.Now(), Why: why})
	}
}

// do one deed of a handover, and say whether it went well. left is for how much longer publishers may be asked to hold.
func (r *Reconciler) do(ctx context.Context, m *v1alpha1.QueueMigration, deed migration.Deed, h migration.HandOver, left time.Duration, source, target reconciler.End) (well bool, err error) {
	old := source.Client
	if deed == migration.Stop { // somebody may have come in while the limit was on its way
		if err := keepOut(ctx, h.Out, source); err != nil {
			return false, err
		}
	}
	switch deed {
	case migration.Tell:
		heard, err := old.Tell(ctx, m.Spec.VHost, h.Marker, fmt.Sprint(left.Milliseconds()))
		return !heard, err
	case migration.Close:
		err = source.Client.DeleteUnusedExchange(ctx, m.Spec.VHost, h.Marker)
		if broker.KindOf(err) == broker.Invalid { // somebody has come
			return false, nil
		}
		return err == nil, err
	case migration.Look:
		holds, err := old.Depths(ctx, m.Spec.VHost)
		for _, o := range h.Shovels {
			if n, known := holds[o.Queue]; !known || n > 0 {
				return false, err
			}
		}
		return err == nil, err
	}
	for _, o := range h.Shovels {
		if deed == migration.Stop {
			err = broker.UnlessGone(target.DeleteShovel(ctx, m.Spec.VHost, o.Name)) // its user and inlet are deleted after the pause
		} else if nothing, asked := old.HoldsNothing(ctx, m.Spec.VHost, o.Queue); asked != nil || !nothing {
			return false, asked
		}
		if err != nil {
			return false, err
		}
	}
	return true, nil
}

// fence keeps users out of the source, or lets them in, as was decided.
func (r *Reconciler) fence(ctx context.Context, m *v1alpha1.QueueMigration, d migration.Decision, source reconciler.End) error {
	ctx = writelog.WithReason(ctx, "spec.fencedUsers")
	if err := keepOut(ctx, d.KeepOut, source); err != nil {
		return err
	}
	r.tellKeptOut(m, d.KeepOut)
	return letIn(ctx, d.LetIn, source)
}

func (r *Reconciler) tellKeptOut(m *v1alpha1.QueueMigration, users []string) {
	if len(users) > 0 {
		r.Events.Eventf(m, nil, corev1.EventTypeNormal, "UsersKeptOut", "Disconnect", "%s", reconciler.Note(fmt.Sprintf(
			"publishers switched to the target, and users %s can no longer connect to the source: restart their applications with the new address", strings.Join(users, ", "))))
	}
}

// keepOut closes the connections of users, and lets them make no other.
func keepOut(ctx context.Context, users []string, of reconciler.End) error {
	for _, user := range users {
		if err := of.Client.PutLimit(ctx, outside(user)); err != nil {
			return err
		}
	}
	for _, user := range users {
		if err := of.Client.Disconnect(ctx, user); err != nil {
			return err
		}
	}
	return nil
}

// letIn users who were kept out.
func letIn(ctx context.Context, users []string, of reconciler.End) error {
	for _, user := range users {
		if err := of.Client.DeleteLimit(ctx, outside(user)); err != nil {
			return err
		}
	}
	return nil
}

func outside(user string) broker.Limit {
	return broker.Limit{OfUser: true, Of: user, Name: broker.MaxConnections}
}

// longestPause records a pause of a migration, and returns its longest one.
func (r *Reconciler) longestPause(m *v1alpha1.QueueMigration, paused time.Duration) time.Duration {
	r.paused.Set(m.UID, max(r.paused.Get(m.UID), paused))
	return r.paused.Get(m.UID)
}
