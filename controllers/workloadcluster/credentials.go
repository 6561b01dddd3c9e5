package workloadcluster

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// credentials rotates or repairs the administrator's login. After a change of its Secret the reconcile starts again.
func (r *Reconciler) credentials(ctx context.Context, s *state) (err error) {
	var outdated bool
	if s.Admin, outdated, err = r.keepAdmin(ctx, s); !outdated && err == nil {
		s.Admin.Mending, outdated, err = r.mendLogin(ctx, s)
	}
	if outdated || err != nil {
		return reconciler.Stop(reconciler.Soon(err))
	}
	return nil
}

// keepAdmin brings the broker to the administrator's credentials that the spec wants: what is to follow is written down, the broker is
// told, the login is tried, and then the new credentials take the place of the old ones, which are valid no more. Each step finds out what
// the ones before it did. written says that the Secret changed, so that what the pass has seen of it is outdated.
func (r *Reconciler) keepAdmin(ctx context.Context, s *state) (out Admin, written bool, err error) {
	c := s.Object
	identity := s.Identity
	if identity.Source != nil && identity.Source.Fault != "" {
		out.Problem = &status.Problem{Reason: v1alpha1.ReasonSecretMissing, Message: identity.Source.Fault + "; the current credentials remain valid"}
	}
	wanted, next := identity.WantedLogin(c, FreshSecrets().Admin.Password), identity.NextLogin()
	switch {
	case !identity.MayChangeAdmin(c) || next == nil && wanted == nil:
		return out, false, nil
	case c.Spec.Paused && (next == nil || broker.KindOf(s.Broker.Err) != broker.Unauthorized): // or the broker has the new ones, and who reads the Secret has to
		out.Waits = "credential rotation is on hold: spec.paused is true"
		return out, false, nil
	case next != nil && s.Broker.Asked && broker.KindOf(s.Broker.Err) != broker.Unavailable:
		return r.changeLogin(ctx, c, identity, *next)
	case !s.Broker.Asked || s.Broker.Err != nil:
		out.Waits = "credential rotation is waiting: cannot reach the broker with the current credentials"
		return out, false, nil
	}
	edit := desired.StageLogin(c, identity.Admin, *wanted)
	if err := r.Writer.Edits(ctx, []object.Edit{edit}); err != nil {
		return out, true, err
	}
	identity.Admin = edit.After.(*corev1.Secret)
	out, _, err = r.changeLogin(ctx, c, identity, *wanted)
	return out, true, err
}

// Outcomes of telling the broker that have nothing to wait for.
var (
	errUnwanted = errors.New("the requested credentials changed during the rotation")
	errLost     = errors.New("the broker accepts neither the previous nor the new credentials")
)

// changeLogin goes on with credentials that are written down to follow.
func (r *Reconciler) changeLogin(ctx context.Context, c *v1alpha1.WorkloadCluster, identity desired.Identity, next desired.Login) (out Admin, written bool, err error) {
	err = r.tellBroker(ctx, c, identity, next)
	switch {
	case errors.Is(err, errUnwanted) || errors.Is(err, errLost):
		return out, true, r.Writer.Edits(ctx, []object.Edit{desired.DropLogin(identity.Admin)})
	case err != nil:
		out.Problem = loginProblem(err)
		return out, false, nil
	}
	if err := r.Writer.Edits(ctx, []object.Edit{desired.SettleLogin(identity.Admin, next)}); err != nil {
		return out, true, err
	}
	r.Events.Eventf(c, nil, corev1.EventTypeNormal, "CredentialsChanged", "ChangeLogin", "%s",
		reconciler.Note(fmt.Sprintf("rotated the credentials of administrator %s in the broker and in Secret %s; the previous ones are no longer valid", next.Username, identity.Admin.Name)))
	return out, true, nil
}

// tellBroker ends with success when the broker accepts next as an administrator's, and the credentials of before no more.
func (r *Reconciler) tellBroker(ctx context.Context, c *v1alpha1.WorkloadCluster, identity desired.Identity, next desired.Login) error {
	accepted, err := r.accepted(ctx, c, identity, next)
	if err != nil {
		return err
	}
	if !accepted {
		if source := identity.Source; source != nil && source.Fault == "" && source.Login != next {
			return errUnwanted
		}
		if err := r.putAdmin(ctx, c, identity, next); err != nil {
			return err
		}
		if accepted, err = r.accepted(ctx, c, identity, next); err != nil {
			return err
		}
		if !accepted {
			return errors.New("the broker stored the new credentials but does not accept them yet")
		}
	}
	if former := identity.Login().Username; former != next.Username {
		return r.succeed(ctx, c, identity, next, former)
	}
	return nil
}

// succeed gives another administrator the rights of the former one, who goes.
func (r *Reconciler) succeed(ctx context.Context, c *v1alpha1.WorkloadCluster, identity desired.Identity, next desired.Login, former string) error {
	api, err := r.accounts(c, identity, next)
	if err != nil {
		return err
	}
	vhosts, err := api.VHosts(ctx)
	if err != nil {
		return err
	}
	for _, vhost := range vhosts {
		if err := api.PermitAll(ctx, next.Username, vhost); err != nil && !broker.IsNotFound(err) {
			return err
		}
	}
	if err := api.DeleteUser(ctx, former); err != nil && !broker.IsNotFound(err) {
		return err
	}
	return nil
}

// putAdmin makes next an administrator, as the administrator of before. What else a user of that name may do, it keeps.
func (r *Reconciler) putAdmin(ctx context.Context, c *v1alpha1.WorkloadCluster, identity desired.Identity, next desired.Login) error {
	api, err := r.accounts(c, identity, identity.Login())
	if err != nil {
		return err
	}
	users, err := api.Users(ctx)
	if broker.KindOf(err) == broker.Unauthorized {
		return errLost
	}
	if err != nil {
		return err
	}
	tags := []string{broker.Administrator}
	for _, user := range users {
		if user.Name == next.Username {
			tags = slices.Compact(slices.Sorted(slices.Values(append(tags, user.Tags...))))
		}
	}
	return api.PutUser(ctx, broker.User{Name: next.Username, Password: next.Password, Tags: tags})
}

// accepted is the login check: whether the broker takes the credentials for an administrator's.
func (r *Reconciler) accepted(ctx context.Context, c *v1alpha1.WorkloadCluster, identity desired.Identity, login desired.Login) (bool, error) {
	api, err := r.accounts(c, identity, login)
	if err != nil {
		return false, err
	}
	me, err := api.WhoAmI(ctx)
	if broker.KindOf(err) == broker.Unauthorized {
		return false, nil
	}
	return err == nil && slices.Contains(me.Tags, broker.Administrator), err
}

// accounts speaks to the broker as somebody else than the Secret says, over connections of its own: those of the others stay.
func (r *Reconciler) accounts(c *v1alpha1.WorkloadCluster, identity desired.Identity, login desired.Login) (broker.Client, error) {
	target, err := observe.Target(c, identity.Admin)
	if err != nil {
		return nil, err
	}
	target.Key += "/login"
	defer r.Connector.Forget(target.Key) // calls are few and far between
	target.Username, target.Password = login.Username, login.Password
	return r.Connector.Connect(target)
}

func loginProblem(err error) *status.Problem {
	return reconciler.WriteProblem(fmt.Errorf("credential rotation failed and will be retried: %w", err))
}

// mendLogin has the nodes themselves take the credentials of the Secret when the broker refuses them: somebody changed the password
// there, or the Secret is another one than the volumes know. It says what is done; outdated, that the Secret is another one by now.
func (r *Reconciler) mendLogin(ctx context.Context, s *state) (doing string, outdated bool, err error) {
	c := s.Object
	if broker.KindOf(s.Broker.Err) != broker.Unauthorized || !s.Identity.MayChangeAdmin(c) || s.StatefulSet == nil {
		return "", false, nil
	}
	if current, err := AdminIsCurrent(ctx, r.Reader, s); err != nil || !current {
		return "", true, err
	}
	if c.Spec.Paused {
		return "resetting them in the broker is on hold: spec.paused is true", false, nil
	}
	through := desired.NodeName(c.Namespace, c.Name, ReadyPod(s.Pods))
	action := desired.SetLogin(through, s.Identity.Login().Username, s.Identity.Admin.ResourceVersion)
	for i := range s.Jobs {
		job := &s.Jobs[i]
		if ended, failed := desired.JobEnd(job); job.Name == desired.ActionName(c.Name, action) && !ended.IsZero() && !failed {
			s.Admin.ResetInVain = true
			return "Job " + job.Name + " reset them in the broker, without effect: check loopback_users and auth_backends", false, nil
		}
	}
	waits, err := r.act(ctx, s, action)
	return "resetting them through a node: " + waits, false, err
}

// FreshSecrets are new random secrets for a new cluster, of letters and digits only: they stand in configuration files
// and addresses.
func FreshSecrets() desired.Secrets {
	return desired.Secrets{ErlangCookie: rand.Text(), Admin: desired.Login{Username: desired.AdminUser, Password: rand.Text()}, Salt: rand.Text()}
}

// AdminIsCurrent tells whether the administrator's Secret is still as the informers had it: they may be a moment late.
func AdminIsCurrent(ctx context.Context, r observe.Reader, s *state) (bool, error) {
	var now corev1.Secret
	found, err := r.Get(ctx, s.Identity.Admin.Namespace, s.Identity.Admin.Name, &now)
	return found && now.ResourceVersion == s.Identity.Admin.ResourceVersion, err
}
