package workloaduser

import (
	"cmp"
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/observe"
	"github.com/warren-mq/warren/internal/users"
)

// decisionAge is the maximum age of the users that a write is decided on.
const decisionAge = time.Second

// visit is the part of a reconcile that concerns one cluster.
type visit struct {
	*pass
	target target.Target
	admin  *corev1.Secret
	in     users.Input
	// blocker is why the broker is not contacted.
	blocker *status.Problem
	// ownedIn is the ownership to record.
	ownedIn string
}

// begin reads what Kubernetes has of a cluster.
func (p *pass) begin(ctx context.Context, target target.Target) (v *visit, err error) {
	v = &visit{pass: p, target: target}
	if target.Reason != "" {
		v.blocker = &status.Problem{Reason: target.Reason, Message: target.Message}
	}
	c := target.Cluster
	if c == nil {
		return v, nil
	}
	if p.object.Status.Owns(c) {
		v.ownedIn = string(c.UID)
	}
	if v.admin, err = p.Reader.AdminSecret(ctx, c); err != nil {
		return nil, err
	}
	v.in = users.Input{Object: p.object, Cluster: c, Rivals: p.rivals, Administrators: desired.Identity{Admin: v.admin}.Administrators()}
	v.blocker = cmp.Or(users.Rejection(v.in), v.blocker)
	if _, err := observe.Target(c, v.admin); err != nil {
		v.blocker = cmp.Or(v.blocker, reconciler.ProblemOf(err))
	}
	return v, nil
}

// run returns the cluster's entry in the status. A failure on one cluster does not affect the others.
func (v *visit) run(ctx context.Context) v1alpha1.ClusterUserStatus {
	result := v.blocker
	if !v.stored {
		result = cmp.Or(result, v.problem)
	}
	if result == nil {
		err := v.connected(ctx, func(api observe.Broker) (err error) {
			result, err = v.sync(ctx, api)
			return err
		})
		if err != nil {
			result = reconciler.ProblemOf(err)
		}
	}
	return entryOf(v.target.Key, v.ownedIn, *result)
}

// connected calls work with the broker, and again with fresh credentials if the cached ones are rejected.
func (v *visit) connected(ctx context.Context, work func(observe.Broker) error) (err error) {
	for _, fresh := range []bool{false, true} {
		var api observe.Broker
		if api, err = v.Reader.Open(ctx, v.object.Namespace, v.target, fresh); err != nil {
			return err
		}
		v.in.Administrators = append(v.in.Administrators, api.Target().Username)
		if err = work(api); broker.KindOf(err) != broker.Unauthorized {
			break
		}
	}
	return err
}

// observe reads the broker's user, and returns when that was read.
func (v *visit) observe(ctx context.Context, api observe.Broker, maxAge time.Duration) (time.Time, error) {
	logins, readAt, err := api.SharedLogins(ctx, v.object.Username(), maxAge)
	v.in.Password, v.in.Hash, v.in.Have, v.in.VHosts = v.password, v.hash, nil, logins.VHosts
	if have, exists := logins.Users[v.object.Username()]; exists {
		v.in.Have = &have
	}
	return readAt, err
}

// sync writes only when the status already records the ownership, so a crash orphans nothing.
func (v *visit) sync(ctx context.Context, api observe.Broker) (*status.Problem, error) {
	readAt, err := v.observe(ctx, api, v.PollInterval)
	if err != nil {
		return nil, err
	}
	plan := users.PlanOf(v.in)
	writes := len(plan.Actions) > 0 && !v.object.Spec.Paused && users.Conflict(v.in) == nil
	if writes || len(plan.MissingVHosts) > 0 {
		if readAt, err = v.observe(ctx, api, v.maxAge(writes)); err != nil {
			return nil, err
		}
		plan = users.PlanOf(v.in)
	}
	v.again(max(readAt.Add(v.PollInterval).Sub(v.Now()), v.PollInterval/10))
	if problem := cmp.Or(users.Rejection(v.in), users.Conflict(v.in)); problem != nil {
		v.ownedIn = ""
		return problem, nil
	}
	switch {
	case v.object.Spec.Paused && len(plan.Actions) > 0:
		return &status.Problem{Reason: v1alpha1.ReasonPaused, Message: "on hold: spec.paused is true; " + plan.Differences()}, nil
	case v.ownedIn == "":
		v.ownedIn = api.UID
		if len(plan.Actions) > 0 {
			v.recordRevocations(plan)
			v.again(reconciler.CacheDelay)
			return &status.Problem{Reason: v1alpha1.ReasonPending, Message: "the ownership is recorded before the first write"}, nil
		}
	}
	return v.applyAfterRelays(ctx, api, plan)
}

// apply executes a plan once its revocations are recorded, and closes connections even if a later write of the plan fails.
func (v *visit) apply(ctx context.Context, api observe.Broker, planned users.Plan) (*status.Problem, error) {
	if v.recordRevocations(planned) {
		v.again(reconciler.CacheDelay)
		if v.drifted() { // the next reconcile recognises drift by this reason
			return &status.Problem{Reason: v1alpha1.ReasonReady}, nil
		}
		return &status.Problem{Reason: v1alpha1.ReasonPending, Message: "the revocation is recorded before it is applied"}, nil
	}
	plan, err := v.act(ctx, api, planned)
	if err = cmp.Or(err, v.closeRevoked(ctx, api, planned, plan)); err != nil {
		return nil, err
	}
	if len(plan.MissingVHosts) > 0 {
		v.again(reconciler.UnreadyInterval)
	}
	return applied(plan), nil
}

// maxAge is zero before a user is claimed: one that was created a moment ago is not this object's.
func (v *visit) maxAge(writes bool) time.Duration {
	if writes && v.ownedIn == "" {
		return 0
	}
	return decisionAge
}

// act executes a plan, and returns it with the actions that succeeded.
func (v *visit) act(ctx context.Context, api observe.Broker, plan users.Plan) (users.Plan, error) {
	actions := plan.Actions
	plan.Actions = nil
	defer func() { v.announce(plan) }()
	for _, action := range actions {
		if plan.Withholds(action) {
			continue
		}
		err := v.send(writelog.WithReason(ctx, action.Why), api, plan.User, action)
		api.WroteUser(plan.User.Name)
		switch {
		case action.Verb == broker.PutTopicPermission && broker.IsNotFound(err):
			plan.MissingExchanges = append(plan.MissingExchanges, action.Topic)
		case err != nil:
			return plan, err
		default:
			plan.Actions = append(plan.Actions, action)
		}
	}
	return plan, nil
}

// send executes one action. A write of the user itself restores the tag protected, if the spec has it.
func (v *visit) send(ctx context.Context, api broker.Client, user broker.User, action broker.LoginAction) error {
	if action.Verb == broker.PutUser || action.Verb == broker.PutUserHash {
		if err := broker.Unprotect(ctx, api, user.Name, v.in.Have); err != nil {
			return err
		}
	}
	return broker.SendLogin(ctx, api, user, action)
}

// drifted reports whether a difference arose in the broker, and not from the spec or a Secret.
func (v *visit) drifted() bool {
	last := v.object.Status
	return last.On(v.target.Key).Reason == v1alpha1.ReasonReady && last.ObservedGeneration == v.object.Generation && !v.secretsChanged
}

// announce reports writes in an event at once, because the status write may fail.
func (v *visit) announce(plan users.Plan) {
	if len(plan.Actions) == 0 {
		return
	}
	kind, reason := corev1.EventTypeNormal, "UserWritten"
	if v.drifted() && !v.in.OnlyNewVHosts(plan.Actions) {
		kind, reason = corev1.EventTypeWarning, "DriftCorrected"
	}
	v.Events.Eventf(v.object, nil, kind, reason, string(plan.Actions[0].Verb), "%s",
		reconciler.Note(fmt.Sprintf("updated user %q on %s: %s", plan.User.Name, v.target.Key, plan.Differences())))
}
