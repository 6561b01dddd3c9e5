package reconciler

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/move/link/rehearsal"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// Clean removes the scratch objects that this reconcile has seen, as after a crash. It sends no request if there are none.
func (s Stage) Clean(ctx context.Context) error {
	places := rehearsal.Places{}
	for cluster, vhosts := range s.Seen {
		for _, v := range vhosts {
			if len(s.Prefix.Leftovers(v)) > 0 {
				places[cluster] = append(places[cluster], v.Name)
			}
		}
	}
	return s.sweep(ctx, places)
}

// SweepOne removes all scratch objects from some vhosts of one cluster, if that has a Client.
func SweepOne(ctx context.Context, at End, prefix rehearsal.Prefix, vhosts ...string) error {
	only := Stage{Prefix: prefix, Ends: func(_, _ string) LinkEnds { return LinkEnds{Runner: at} }}
	return only.sweep(ctx, rehearsal.Places{"": vhosts})
}

// sweep removes all scratch objects from some vhosts. The links of all clusters end first, so that none fails for lack of its user or
// its queue. The objects that Clean looks for go last.
func (s Stage) sweep(ctx context.Context, places rehearsal.Places) (failures error) {
	ctx = writelog.WithReason(ctx, "the rehearsal has ended")
	failed := map[string]bool{}
	for _, remove := range []func(context.Context, observe.Broker, []string) error{s.endLinks, s.deleteUsers, s.deleteScratch} {
		for cluster, vhosts := range places {
			if api := s.Ends(cluster, cluster).Runner.Broker; api.Client != nil && !failed[cluster] {
				err := remove(ctx, api, vhosts)
				failed[cluster], failures = err != nil, errors.Join(failures, err)
			}
		}
	}
	if failures != nil {
		return fmt.Errorf("the scratch objects of a rehearsal are not removed yet: %w", failures)
	}
	return nil
}

func (s Stage) endLinks(ctx context.Context, api observe.Broker, vhosts []string) error {
	shovels, err := api.Shovels(ctx)
	for _, shovel := range shovels {
		if s.Prefix.Owns(shovel.Name) && slices.Contains(vhosts, shovel.VHost) {
			err = errors.Join(err, broker.UnlessGone(api.DeleteShovel(ctx, shovel.VHost, shovel.Name)))
		}
	}
	for _, vhost := range vhosts {
		upstreams, failure := api.Upstreams(ctx, vhost)
		err = errors.Join(err, broker.UnlessGone(failure))
		for name := range upstreams {
			if s.Prefix.Owns(name) {
				err = errors.Join(err, broker.UnlessGone(api.DeleteUpstream(ctx, vhost, name)))
			}
		}
	}
	return err
}

func (s Stage) deleteUsers(ctx context.Context, api observe.Broker, _ []string) error {
	users, err := api.Users(ctx)
	for _, user := range users {
		if s.Prefix.Owns(user.Name) {
			err = errors.Join(err, broker.UnlessGone(api.DeleteUser(ctx, user.Name)))
		}
	}
	return err
}

func (s Stage) deleteScratch(ctx context.Context, api observe.Broker, vhosts []string) error {
	for _, name := range vhosts {
		var v topology.Vhost
		var errs [4]error
		v.Exchanges, errs[0] = api.Exchanges(ctx, name)
		v.Queues, errs[1] = api.QueuesNamed(ctx, name, s.Prefix.Owns)
		v.Policies, errs[2] = api.Policies(ctx, name)
		v.OperatorPolicies, errs[3] = api.OperatorPolicies(ctx, name)
		if err := errors.Join(broker.UnlessGone(errors.Join(errs[:]...)), broker.SendAll(ctx, api.Client, s.Prefix.Leftovers(&v))); err != nil {
			return err
		}
	}
	return nil
}
