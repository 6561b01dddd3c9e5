package workloadcluster

import (
	"context"
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// permissions gives the administrator access to the vhosts in which it has none, if the nodes import definitions at boot. The user who
// creates a vhost gets access to it, but no user creates those. Permissions that the definitions give the administrator stay.
func (r *Reconciler) permissions(ctx context.Context, s *state) error {
	if !s.Configuration.ImportsAtBoot() || s.holds.Objects || silent(s.Broker) != "" {
		return nil
	}
	key := "permissions/" + string(s.Object.UID)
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
	if err := permitEverywhere(ctx, api, s.Identity.Login().Username); err != nil {
		return err
	}
	r.memory.note(r.Reader.Snapshots, key)
	return nil
}

func permitEverywhere(ctx context.Context, api broker.Client, user string) error {
	vhosts, err := api.VHosts(ctx)
	if err != nil {
		return err
	}
	logins, err := api.Logins(ctx)
	if err != nil {
		return err
	}
	login, internal := logins[user]
	for _, vhost := range vhosts {
		if internal && !slices.ContainsFunc(login.Permissions, func(p broker.Permission) bool { return p.VHost == vhost }) {
			if err := broker.UnlessGone(api.PermitAll(ctx, user, vhost)); err != nil {
				return err
			}
		}
	}
	return nil
}
