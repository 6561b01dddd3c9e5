package queuemigration

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/move/closure"
	"github.com/warren-mq/warren/internal/move/migration"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/closing"
)

const (
	// countsLate is how late quorum queues say what they hold, with room to spare. It follows their tick, not the statistics.
	countsLate = 7 * time.Second
	// mustOpen is how long a vhost is tried to be opened again before the next pass goes on with that.
	mustOpen = time.Minute
	// asQuorum is how often queues are declared as quorum queues. Then they become classic ones again: applications wait.
	asQuorum = 20
)

// replacing is one round under way.
type replacing struct {
	*Reconciler
	m     *v1alpha1.QueueMigration
	round migration.Replacement
	api   broker.Client
	vhost closing.VHost
	can   broker.Capabilities
	// disconnected is when connections were closed, and removed the queues that were deleted then.
	disconnected time.Time
	removed      []string
	restore      int // tries
	missed       string
	// before is the limit of connections that the vhost had, when claimed.
	before  *int
	claimed bool
}

// replace queues by quorum queues of the same names, and say for how long nobody was connected. It goes on when Warren is told to end, since the vhost is closed.
func (r *Reconciler) replace(ctx context.Context, m *v1alpha1.QueueMigration, round migration.Replacement, at reconciler.End, can broker.Capabilities) (time.Duration, error) {
	ctx = writelog.WithReason(ctx, "converting queues to quorum queues")
	do := &replacing{Reconciler: r, m: m, round: round, api: at.Client, vhost: closing.VHost{Broker: at.Broker, Name: m.Spec.VHost}, can: can}
	stage := migration.Claim
	if len(round.Queues) == 0 {
		stage = migration.Restore
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), round.Within+round.ConnectionsListedAfter()+mustOpen)
	defer cancel()
	var opened time.Time
	var err error
	for stage != migration.Over {
		var well bool
		if well, err = do.stage(ctx, stage); err != nil {
			do.missed = err.Error()
		}
		late := !do.disconnected.IsZero() && r.Now().Sub(do.disconnected) > round.Within
		next := stage.Next(well && err == nil, late)
		if stage == migration.Open && next > stage {
			opened = r.Now()
		}
		if next == stage && wait(ctx, tellEvery) != nil {
			return 0, fmt.Errorf("vhost %s is closed to connections and cannot be reopened yet: %w", m.Spec.VHost, errors.Join(err, ctx.Err()))
		}
		stage = next
	}
	paused := time.Duration(0)
	if !do.disconnected.IsZero() && !opened.IsZero() {
		paused = opened.Sub(do.disconnected)
	}
	do.tell(paused)
	return paused, nil
}

// tell how the round ended.
func (do *replacing) tell(paused time.Duration) {
	closed := fmt.Sprintf("vhost %s was closed for %s", do.m.Spec.VHost, paused.Round(time.Millisecond))
	names := strings.Join(slices.Sorted(maps.Keys(do.round.Queues)), ", ")
	tried := migration.Tried{At: do.Now()}
	switch {
	case len(do.round.Queues) == 0:
		do.Events.Eventf(do.m, nil, corev1.EventTypeWarning, "VHostOpened", "Replace", "%s", reconciler.Note(fmt.Sprintf(
			"reopened vhost %s, which was left closed because the operator stopped while it replaced queues", do.m.Spec.VHost)))
	case len(do.removed) > 0:
		if len(do.removed) < len(do.round.Queues) {
			tried.Why = do.missed
		}
		do.Events.Eventf(do.m, nil, corev1.EventTypeNormal, "QueuesReplaced", "Replace", "%s", reconciler.Note(fmt.Sprintf("%s: %s are quorum queues now", closed, strings.Join(do.removed, ", "))))
	default:
		tried.Why = do.missed
		do.Events.Eventf(do.m, nil, corev1.EventTypeWarning, "ReplacementPutOff", "Replace", "%s", reconciler.Note(fmt.Sprintf("%s, and the conversion "+
			"of %s is postponed: %s", closed, names, do.missed)))
	}
	do.wrote.Set(do.m.UID, do.Now())
	do.tried.Set(migration.RoundOf(do.m), tried)
}

// stage does one, and says whether it went well.
func (do *replacing) stage(ctx context.Context, s migration.Stage) (well bool, err error) {
	switch s {
	case migration.Claim:
		do.before, err = do.vhost.Claim(ctx, do.round.Owner)
		do.claimed = err == nil
	case migration.Shut:
		err = do.vhost.Close(ctx, do.round.Owner)
		if err == nil && do.round.Strangers {
			err = wait(ctx, do.round.ConnectionsListedAfter()) // so that the list has all who are connected
		}
	case migration.Disconnect:
		do.disconnected = do.Now()
		err = do.disconnect(ctx)
	case migration.Empty:
		return do.empty(ctx)
	case migration.Still:
		return do.still(ctx)
	case migration.Divert:
		err = do.divert(ctx)
	case migration.Remove:
		return do.remove(ctx)
	case migration.Restore:
		err = do.restoreQueues(ctx)
	case migration.Open:
		err = do.open(ctx)
	}
	return err == nil, err
}

// divert gives the bindings of the queues to their transit queues.
func (do *replacing) divert(ctx context.Context) error {
	bindings, err := do.api.Bindings(ctx, do.m.Spec.VHost)
	if err != nil {
		return err
	}
	return broker.SendAll(ctx, do.api, migration.Diversions(do.round.Queues, bindings))
}

func wait(ctx context.Context, long time.Duration) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(long):
		return nil
	}
}

// disconnect closes all connections to the vhost.
func (do *replacing) disconnect(ctx context.Context) error {
	users, err := do.api.Permitted(ctx, do.m.Spec.VHost)
	if err != nil {
		return err
	}
	connections, err := do.api.Connections(ctx)
	if err != nil {
		return err
	}
	for _, c := range connections {
		if c.VHost == do.m.Spec.VHost {
			users = append(users, c.User)
		}
	}
	slices.Sort(users)
	return sideBySide(slices.Compact(users), func(user string) error { return do.api.Disconnect(ctx, user) })
}

// atOnce is how many users are disconnected at the same time.
const atOnce = 8

// sideBySide does something for each of some names.
func sideBySide(names []string, each func(string) error) error {
	errs, turns := make(chan error, len(names)), make(chan struct{}, atOnce)
	for _, name := range names {
		turns <- struct{}{}
		go func() {
			defer func() { <-turns }()
			errs <- each(name)
		}()
	}
	var all []error
	for range names {
		all = append(all, <-errs)
	}
	return errors.Join(all...)
}

// empty looks whether the queues of the round hold nothing, nor what feeds them.
func (do *replacing) empty(ctx context.Context) (bool, error) {
	holds, err := do.api.Depths(ctx, do.m.Spec.VHost)
	if err != nil {
		return false, err
	}
	for _, name := range append(slices.Sorted(maps.Keys(do.round.Queues)), do.round.Feeders...) {
		if n, known := holds[name]; !known || n > 0 {
			do.missed = fmt.Sprintf("%s was not drained in time", name)
			return false, nil
		}
	}
	return !do.round.Late || do.Now().Sub(do.disconnected) > countsLate, nil
}

// still sees that nobody has opened the vhost, and ends who came in just before it was closed, and the shovels.
func (do *replacing) still(ctx context.Context) (bool, error) {
	limit, err := do.vhost.Limit(ctx)
	if err != nil {
		return false, err
	}
	if !closure.Refuses(limit) {
		do.missed = "a user or another controller reopened the vhost during the conversion"
		return false, nil
	}
	if err := do.disconnect(ctx); err != nil {
		return false, err
	}
	for _, order := range do.round.Shovels {
		if err := broker.UnlessGone(do.api.DeleteShovel(ctx, do.m.Spec.VHost, order.Name)); err != nil {
			return false, err
		}
	}
	return true, nil
}

// remove the old queues. One that the broker does not find empty and unused stays, and has another turn.
func (do *replacing) remove(ctx context.Context) (bool, error) {
	for _, name := range slices.Sorted(maps.Keys(do.round.Queues)) {
		var err error
		for range 30 { // the end of its shovel takes a moment
			if err = do.api.DeleteUnusedQueue(ctx, do.m.Spec.VHost, name); broker.KindOf(err) != broker.Invalid {
				break
			}
			_ = wait(ctx, tellEvery)
		}
		switch {
		case err == nil:
			do.removed = append(do.removed, name)
		case broker.KindOf(err) == broker.Invalid:
			do.missed = err.Error()
		default:
			return false, err
		}
	}
	return true, nil
}

// restoreQueues recreates the removed queues, and moves their bindings back.
func (do *replacing) restoreQueues(ctx context.Context) error {
	queues, err := do.api.Queues(ctx, do.m.Spec.VHost, broker.WithoutCounts)
	if err != nil {
		return err
	}
	bindings, err := do.api.Bindings(ctx, do.m.Spec.VHost)
	if err != nil {
		return err
	}
	kind := broker.Quorum
	if do.restore++; do.restore > asQuorum {
		kind, do.removed = broker.Classic, nil
	}
	actions, err := migration.Restoration(queues, bindings, do.can, kind)
	if err != nil {
		return err
	}
	return broker.SendAll(ctx, do.api, actions)
}

// open ends the closure of this round, also if a user has deleted its marker.
func (do *replacing) open(ctx context.Context) error {
	found, err := do.vhost.Open(ctx, do.round.Owner)
	if err != nil || found || !do.claimed {
		return err
	}
	return do.vhost.Restore(ctx, do.before)
}
