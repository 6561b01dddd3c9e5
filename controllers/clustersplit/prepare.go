package clustersplit

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/controllers/internal/importer"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/execution"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/move/split/targets"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/reconciler"
)

// prepare gives the targets of an approved plan what they need, and notes what that waits for.
func (r *Reconciler) prepare(ctx context.Context, st *state) error {
	if !st.proceeds() {
		return nil
	}
	if !st.Plan.Executable {
		if st.Execution.Left > 0 || !split.HasSource(st.Object.Spec) { // without a source, there may be no queue yet
			st.Execution.Preparing = execution.PlanBlockers
		}
		return nil
	}
	var waits []string
	for _, key := range r.engine(st.engine).Targets(st) {
		why, err := r.prepareTarget(ctx, st.Object, st.Plan, key)
		if err != nil {
			why = err.Error()
		}
		if st.ready[key] = why == ""; why != "" {
			waits = append(waits, why)
		}
	}
	st.Execution.Preparing = strings.Join(waits, "; ")
	return nil
}

// prepareTarget gives a target what its queues need, and changes nothing that it has. It answers what is still waited for; "" when all is there. Until
// then no queue begins to move there, so that a half of it serves nobody.
func (r *Reconciler) prepareTarget(ctx context.Context, s *v1alpha1.ClusterSplit, plan *split.Plan, key string) (waits string, err error) {
	ctx = writelog.WithReason(ctx, "preparing target "+key)
	clusters, err := r.Reader.Clusters(ctx, nil)
	if err != nil {
		return "", err
	}
	var c *v1alpha1.WorkloadCluster
	for _, class := range s.Spec.Classes {
		if split.KeyOf(split.RefOf(class), s.Namespace) != key {
			continue
		}
		if c = target.Named(s.Namespace, split.RefOf(class), clusters).Cluster; c == nil && class.Target.Template != nil {
			return r.make(ctx, s, class, plan, originOf(s, plan, class.Name, clusters))
		}
		break
	}
	if waits = execution.Unready(key, c); waits != "" {
		return waits, nil
	}
	i := importer.Importer{Reader: r.Reader, Cluster: c, Together: true}
	if i.API, err = r.Reader.Connect(ctx, c); err != nil {
		return "", err
	}
	sent := &plan.Targets[slices.IndexFunc(plan.Targets, func(t split.Sent) bool { return t.Key == key })]
	if i.Want, err = Wanted(ctx, r.Reader, s, c, i.API, sent); err != nil {
		return "", err
	}
	if i.Want, err = r.withoutFollowed(ctx, s, sent, i.Want); err != nil {
		return "", err
	}
	return r.fill(ctx, s, plan, sent, &i)
}

// fill gives a running target what the plan sends it. It answers what is still waited for.
func (r *Reconciler) fill(ctx context.Context, s *v1alpha1.ClusterSplit, plan *split.Plan, sent *split.Sent, i *importer.Importer) (waits string, err error) {
	claimed, err := r.claimedPolicies(ctx, i.Cluster, sent)
	if err != nil {
		return "", err
	}
	i.Want.Policies = slices.Concat(i.Want.Policies, claimed.Copied)

	// The relays record their copies, and would take these for an application's. They also write their policies before the queues, since
	// the broker matches every queue against every pattern whenever a policy changes.
	if plan.Relays != nil {
		i.Want.Queues, i.Want.Bindings = nil, nil
	}
	if len(s.Status.Classes) > 0 {
		i.Want.Queues, i.Want.Bindings, i.Want.Exchanges = nil, nil, nil
	}
	if waits, err = r.give(ctx, s, i); err != nil || waits != "" {
		return waits, err
	}

	// A QueueMigration compares the settings of each queue before it moves it. Relays rely on the plan's policies being there.
	if plan.Relays != nil && len(s.Status.Classes) == 0 {
		waits, err = awaitPolicies(ctx, i.API, i.Cluster.Name, claimed.Awaited)
		if err != nil || waits != "" {
			return waits, err
		}
	}

	limits, err := r.unfollowedLimits(ctx, s, sent)
	if err != nil {
		return "", err
	}
	return "", configureVHosts(ctx, i, limits, split.Converts(s.Spec))
}

// configureVHosts sets what an import leaves out.
func configureVHosts(ctx context.Context, i *importer.Importer, limits []broker.Limit, converts bool) error {
	wanted := split.DefaultQueueType(i.Cluster)
	if err := carryLimits(ctx, i.API, limits); err != nil || wanted == "" || !converts {
		return err
	}
	for _, v := range maybeUntyped(ctx, i) {
		kind, err := i.API.DefaultQueueType(ctx, v.Name)
		if err == nil && kind == "" {
			err = i.API.SetDefaultQueueType(ctx, v.Name, wanted)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// give a target what it lacks.
func (r *Reconciler) give(ctx context.Context, s *v1alpha1.ClusterSplit, i *importer.Importer) (waits string, err error) {
	now, err := i.Look(ctx, true)
	missing := now.Missing()
	if err != nil || missing.Len() == 0 {
		return "", err
	}
	if err := i.Send(ctx, missing, r.Now); err != nil {
		return "", err
	}
	if now, err = i.Look(ctx, true); err != nil {
		return "", err
	}
	left := now.Missing()
	r.Events.Eventf(s, nil, corev1.EventTypeNormal, "TargetPrepared", "Import", "%s", reconciler.Note(fmt.Sprintf(
		"WorkloadCluster %s: created %d of %d missing vhosts, users, permissions, exchanges, policies, queues and bindings", i.Cluster.Name, missing.Len()-left.Len(), missing.Len())))
	for _, finding := range i.Missing {
		if left.Len() > 0 && finding.Missing() {
			return fmt.Sprintf("%d objects to be created on WorkloadCluster %s; the first: %s", left.Len(), i.Cluster.Name, finding), nil
		}
	}
	return "", nil
}

// make the WorkloadCluster that a template describes. It belongs to nobody, since it will hold queues.
func (r *Reconciler) make(ctx context.Context, s *v1alpha1.ClusterSplit, class v1alpha1.SplitClass, plan *split.Plan,
	origin *v1alpha1.WorkloadCluster,
) (waits string, err error) {
	if plan.Relays != nil {
		s = relay.Current(s, plan)
	}
	if home := relay.Recorded(s, class.Name); home != nil && home.Home == v1alpha1.HomeTarget { // an empty one could not be restored
		return fmt.Sprintf("WorkloadCluster %s, the home of its class, to be restored or created again", class.Name), nil
	}
	c, err := FromTemplate(r.Reader, s, class)
	if err != nil {
		return "", err
	}
	plan.AddPlugins(c)
	plan.AcceptMessages(c)
	plan.AcceptClients(c)
	plan.CopySettings(c)
	if err := targets.RecordNeeds(c, class, plan); err != nil {
		return "", err
	}
	if err := targets.RecordTemplate(c, class, origin); err != nil {
		return "", err
	}
	if err := r.Writer.Create(ctx, c); err != nil {
		return "", err
	}
	r.Events.Eventf(s, nil, corev1.EventTypeNormal, "ClusterMade", "Create", "%s", reconciler.Note("created WorkloadCluster "+c.Name+" for class "+class.Name))
	return fmt.Sprintf("WorkloadCluster %s to be ready", c.Name), nil
}
