package workloadcluster

import (
	"context"
	"errors"

	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// events makes nodes that have started with another vhost for their events use the private one, without a restart. It also gives the
// administrator access to that vhost, which no user creates.
func (r *Reconciler) events(ctx context.Context, s *state) error {
	if !s.Configuration.HasPrivateEvents(s.Object) || s.holds.Spec || silent(s.Broker) != "" {
		return nil
	}

	// Only the start of a node can undo this step.
	key := "events/" + string(s.Object.UID)
	for i := range s.Pods {
		key += "/" + startOf(&s.Pods[i])
	}
	if r.memory.has(r.Reader.Snapshots, key) {
		return nil
	}

	api, err := r.connect(s)
	if err != nil {
		return err
	}
	outlets, err := api.EventOutlets(ctx)
	if err != nil {
		return err
	}

	// An administrator of another authentication backend is not among the broker's users. The events have to move all the same.
	user := s.Identity.Login().Username
	permissions, err := api.PermissionsOf(ctx, user)
	if broker.UnlessGone(err) != nil {
		return err
	}

	switch next := gate.NextEvents(s.Broker.Nodes, outlets, permissions); next.Verb {
	case gate.EventsMove:
		return r.moveEvents(ctx, s, next.Nodes)
	case gate.EventsPermit:
		return broker.UnlessGone(api.PermitAll(ctx, user, broker.PrivateEventVHost))
	case gate.EventsPrivate:
		r.memory.note(r.Reader.Snapshots, key)
	case gate.EventsWait:
	}
	return nil
}

// moveEvents fails while its Job does, because applications can read the events until it succeeds.
func (r *Reconciler) moveEvents(ctx context.Context, s *state, nodes []string) error {
	action := desired.MoveEvents(nodes)
	progress, err := r.act(ctx, s, action)

	job := s.JobOf(action)
	if err != nil || job == nil {
		return err
	}
	if _, failed := desired.JobEnd(job); failed {
		return errors.New("cannot move the events to vhost " + broker.PrivateEventVHost + ": " + progress)
	}
	return nil
}
