package workloadcluster

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// defaults brings the broker to spec.defaults unless held.
func (r *Reconciler) defaults(ctx context.Context, s *state) error {
	if s.Object.Spec.Defaults == nil || !s.Broker.Asked || s.Broker.Err != nil {
		return nil
	}
	plan, err := r.tryDefaults(ctx, s)
	out := &Defaults{Written: len(plan.Actions), Waits: plan.Waits, Warnings: plan.Warnings}
	switch {
	case err != nil:
		out.Problem = reconciler.WriteProblem(err)
	case len(plan.Refusals) > 0:
		out.Problem = &status.Problem{Reason: plan.Refusals[0].Reason, Message: plan.Refusals[0].Message}
	case s.holds.Spec && len(plan.Actions) > 0:
		out.Problem = &status.Problem{Reason: v1alpha1.ReasonNotInForce, Message: gate.OnHold(s.holds.Cause) + "; " + plan.Actions[0].Why}
	}
	s.Defaults = out
	return nil
}

func (r *Reconciler) tryDefaults(ctx context.Context, s *state) (policy.DefaultsPlan, error) {
	c := s.Object
	api, err := r.Reader.Connect(ctx, c)
	if err != nil {
		return policy.DefaultsPlan{}, err
	}
	var plan policy.DefaultsPlan
	for _, vhost := range policy.DefaultVHosts(c) {
		seen, err := observeDefaults(ctx, r.Reader, c, api, s.Broker, vhost)
		if err != nil {
			return policy.DefaultsPlan{}, err
		}
		plan.Add(policy.PlanDefaults(c, seen))
	}
	if s.holds.Spec {
		return plan, nil
	}
	for _, action := range slices.Clone(plan.Actions) {
		err := broker.Send(writelog.WithReason(ctx, action.Why), api, action)
		if err != nil && policy.Optional(action) {
			plan.Warnings = append(plan.Warnings, policy.Skipped(action, err))
			plan.Actions = slices.DeleteFunc(plan.Actions, policy.Optional)
			continue
		}
		if err != nil {
			return plan, err
		}
		r.Events.Eventf(c, nil, corev1.EventTypeNormal, "DefaultsWritten", string(action.Verb), "%s", reconciler.Note(fmt.Sprintf("%s: %s", broker.Subject(action), action.Why)))
	}
	return plan, nil
}

// AllRun tells whether all nodes run in one cluster.
func AllRun(c *v1alpha1.WorkloadCluster, answered Broker) bool {
	return len(answered.Nodes) >= int(c.Spec.Nodes()) && !slices.ContainsFunc(answered.Nodes, func(n broker.Node) bool { return !n.Running })
}

// observeDefaults asks the broker for what spec.defaults is about in a vhost, and for no more.
func observeDefaults(ctx context.Context, r observe.Reader, c *v1alpha1.WorkloadCluster, api broker.Client, answered Broker, vhost string) (policy.DefaultsSeen, error) {
	out := policy.DefaultsSeen{
		Complete: AllRun(c, answered),
		Vhost:    topology.Vhost{Name: vhost},
	}
	version, err := broker.ParseVersion(answered.Overview.RabbitMQVersion)
	if err == nil {
		out.Vhost.Capabilities, err = broker.CapabilitiesOf(version)
	}
	if err != nil {
		return out, err
	}
	if out.QueueType, err = api.DefaultQueueType(ctx, vhost); err != nil {
		if out.Absent = broker.IsNotFound(err); out.Absent {
			err = nil
		}
		return out, err
	}
	wanted := policy.DefaultTypeOf(c)
	if changes := wanted != "" && wanted != out.QueueType; changes || wanted == broker.Quorum {
		// A change depends on the queues that exist now.
		age := r.Snapshots.Poll()
		if changes {
			age = 0
		}
		if out.Queues, err = defaultQueues(ctx, r, c, vhost, age); err != nil {
			return out, err
		}
	}
	dead := policy.DefaultDeadLettersOf(c, vhost)
	if dead == nil || !out.Complete {
		return out, nil
	}
	out.Vhost, err = observeDeadLetters(ctx, api, out.Vhost, dead.Queue.Name)
	return out, err
}

// observeDeadLetters adds to a vhost what the plan of its default dead-letter queue depends on.
func observeDeadLetters(ctx context.Context, api broker.Client, vhost topology.Vhost, name string) (topology.Vhost, error) {
	queue, err := api.Queue(ctx, vhost.Name, name)
	switch {
	case err == nil:
		vhost.Queues = []broker.Queue{queue}
	case !broker.IsNotFound(err):
		return vhost, err
	}

	if vhost.Exchanges, err = api.Exchanges(ctx, vhost.Name); err != nil {
		return vhost, err
	}
	if vhost.Bindings, err = api.Bindings(ctx, vhost.Name); err != nil {
		return vhost, err
	}

	// Policies matter only where one has to remove the default delivery limit.
	if vhost.Capabilities.DefaultDeliveryLimit == nil {
		return vhost, nil
	}
	if vhost.Policies, err = api.Policies(ctx, vhost.Name); err != nil {
		return vhost, err
	}
	vhost.OperatorPolicies, err = api.OperatorPolicies(ctx, vhost.Name)
	return vhost, err
}

// defaultQueues are the queues of the vhost, from a listing that QueuePolicies share.
func defaultQueues(ctx context.Context, r observe.Reader, c *v1alpha1.WorkloadCluster, vhost string, age time.Duration) ([]broker.Queue, error) {
	b, err := r.Open(ctx, c.Namespace, target.Target{Cluster: c}, false)
	if err != nil {
		return nil, err
	}
	v, err := b.Vhost(ctx, vhost, observe.Parts{}, r.Snapshots.Now().Add(-age))
	if err != nil {
		return nil, err
	}
	return v.Queues, nil
}
