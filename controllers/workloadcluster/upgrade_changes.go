package workloadcluster

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// observeChanges finds what the changes up to a version affect. It reads only the lists that these changes need.
func observeChanges(ctx context.Context, r observe.Reader, s *state, target broker.Version) ([]gate.FoundChange, error) {
	running, err := broker.ParseVersion(s.Broker.Overview.RabbitMQVersion)
	if err != nil {
		return nil, err
	}
	api, err := r.Connect(ctx, s.Object)
	if err != nil {
		return nil, err
	}
	changes, usage := broker.ChangesBetween(running, target), gate.Usage{}
	if slices.ContainsFunc(changes, broker.Change.OfQueues) {
		if usage.Queues, err = Queues(ctx, r, s, false); err != nil {
			return nil, err
		}
	}
	if slices.ContainsFunc(changes, broker.Change.OfClients) {
		if usage.Clients, err = api.Clients(ctx, false); err != nil {
			return nil, err
		}
	}
	if slices.ContainsFunc(changes, broker.Change.OfBindings) {
		if usage.ManyWildcards, err = bindingsWithManyWildcards(ctx, api); err != nil {
			return nil, err
		}
	}
	return gate.FindChanges(changes, usage), nil
}

// prepareChanges returns a Problem until the stored status names the changes, and the quorum queues are safe from the default limit.
func (r *Reconciler) prepareChanges(ctx context.Context, s *state, changes []gate.FoundChange) *status.Problem {
	if !areNamed(s.Object.Status.Upgrade, changes) {
		return &status.Problem{Reason: v1alpha1.ReasonUpgradeWaits, Message: "the upgrade starts once status.upgrade.changes is written"}
	}
	ctx = writelog.WithReason(ctx, "RabbitMQ 4 would limit the deliveries of quorum queues")
	for _, change := range changes {
		for _, vhost := range change.Unlimited {
			api, err := r.Reader.Connect(ctx, s.Object)
			if err == nil {
				err = api.PutOperatorPolicy(ctx, gate.InterimPolicy(vhost))
			}
			if err != nil {
				return &status.Problem{Reason: v1alpha1.ReasonUpgradeWaits, Message: fmt.Sprintf(
					"the quorum queues of vhost %q would get a delivery limit, because an operator policy cannot be written: %v. %s",
					vhost, err, change.Remedy)}
			}
		}
	}
	return nil
}

// deliveryLimits lifts the interim delivery limit after an upgrade to 4.x, and removes it if that upgrade was reverted before it began.
func (r *Reconciler) deliveryLimits(ctx context.Context, s *state) error {
	c := s.Object
	running, settled := r.settledVersion(s)
	key := fmt.Sprint(c.UID, "/limits/", running.Version, "/", c.Generation)
	if !settled || !mayHaveInterimLimits(running.Version, s.Kept.From) || !r.due(key) {
		return nil
	}
	done, err := r.settleLimits(ctx, s, running)
	if !done {
		r.memory.forget(key)
	}
	return err
}

// mayHaveInterimLimits reports whether the default delivery limit came with a past upgrade of a cluster, or comes with its next one.
func mayHaveInterimLimits(running broker.Version, upgradedFrom string) bool {
	from, err := broker.ParseVersion(upgradedFrom)
	if err != nil {
		from = running
	}
	to, further := broker.NextLine(running)
	if !further {
		to = running
	}
	return slices.ContainsFunc(broker.ChangesBetween(from, to), func(c broker.Change) bool { return c.Name == broker.ChangeDeliveryLimit })
}

// settledVersion returns the version that all nodes run, and whether it is also the series of the spec and of the pod template.
func (r *Reconciler) settledVersion(s *state) (running broker.Capabilities, settled bool) {
	text, one := gate.OneVersion(s.Broker.Nodes, HaveNodes(s))
	version, err := broker.ParseVersion(text)
	if !one || err != nil || s.Broker.Err != nil || s.holds.Objects || s.StatefulSet == nil {
		return running, false
	}
	running, err = broker.CapabilitiesOf(version)
	wanted, _ := desired.Resolve(s.Object, r.ImageTemplate)
	return running, err == nil && wanted.Capabilities.Version.Line() == version.Line() &&
		s.StatefulSet.Annotations[v1alpha1.AnnotationLine] == version.Line()
}

func (r *Reconciler) settleLimits(ctx context.Context, s *state, running broker.Capabilities) (done bool, err error) {
	api, err := r.Reader.Connect(ctx, s.Object)
	if err != nil {
		return false, err
	}
	policies, err := api.AllOperatorPolicies(ctx)
	if policies = slices.DeleteFunc(policies, func(p broker.Policy) bool { return !gate.IsInterim(p) }); err != nil || len(policies) == 0 {
		return err == nil, err
	}
	write := func(p broker.Policy) error { return api.DeleteOperatorPolicy(ctx, p.VHost, p.Name) }
	if running.UnlimitedDelivery {
		if upgraded, err := r.queuesUpgraded(ctx, s); !upgraded {
			return false, err
		}
		write = func(p broker.Policy) error { return api.PutOperatorPolicy(ctx, gate.Lifted(p)) }
	}
	for _, p := range policies {
		if err := broker.UnlessGone(write(p)); err != nil {
			return false, err
		}
	}
	return true, nil
}

// queuesUpgraded has a Job check that all quorum queues run the code of 4.x. They switch to it some time after their last member can.
func (r *Reconciler) queuesUpgraded(ctx context.Context, s *state) (bool, error) {
	action, failed := desired.AwaitUpgradedQueues(s.Object), false
	if job := s.JobOf(action); job != nil {
		ended, inFailure := desired.JobEnd(job)
		if failed = inFailure; !ended.IsZero() && !failed {
			return true, nil
		}
	}
	waits, err := r.act(ctx, s, action)
	if (failed || strings.Contains(waits, cannotStart)) && r.due(string(s.Object.UID)+"/limits-failed") {
		r.Events.Eventf(s.Object, nil, corev1.EventTypeWarning, "QueuesNotUpgraded", "Upgrade", "%s",
			reconciler.Note("the operator policy "+broker.UnlimitedPolicy+" keeps its interim limit: "+waits))
	}
	return false, err
}

// kept is what a cluster keeps of its earlier series when it runs a version.
func kept(s *state, to desired.Resolved) Kept {
	from := desired.UpgradedFrom(s.Object, s.Claims, to.Capabilities.Version)
	return Kept{From: from, Config: desired.KeptConfig(s.Object, from, to)}
}
