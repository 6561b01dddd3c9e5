package clustersplit

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/controllers/internal/importer"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/execution"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/move/split/relay/vhosts"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/writes"
)

// listVHosts reads which vhosts a member has. The ID of its database is read afterwards, so that it explains a listing that lacks some.
func (m *member) listVHosts(ctx context.Context, retiring map[string]bool) ([]string, error) {
	names, err := vhostsOfApplications(ctx, m.Client)
	m.seen.AllVHosts = names
	if err != nil || !retiring[relay.Source] || retiring[m.seen.Key] {
		return names, err
	}

	parameters, err := m.GlobalParameters(ctx)
	m.seen.DatabaseID, _ = parameters["internal_cluster_id"].(string)
	return names, err
}

// sharedClusters returns the keys of the members that others use too: another split, or another namespace.
func (r *Reconciler) sharedClusters(ctx context.Context, s *v1alpha1.ClusterSplit, all members) (map[string]bool, error) {
	byKey := map[string]*v1alpha1.WorkloadCluster{}
	for _, m := range all {
		byKey[m.seen.Key] = m.At.Cluster
	}
	return r.sharedAmong(ctx, s, byKey)
}

// sharedHomes is sharedClusters for the clusters that a plan has read.
func (r *Reconciler) sharedHomes(ctx context.Context, s *v1alpha1.ClusterSplit, l *split.Layout, clusters []*v1alpha1.WorkloadCluster,
) (map[string]bool, error) {
	byKey := map[string]*v1alpha1.WorkloadCluster{}
	for key := range l.Homes {
		byKey[key] = target.Named(s.Namespace, split.RefOfKey(key), clusters).Cluster
	}
	return r.sharedAmong(ctx, s, byKey)
}

func (r *Reconciler) sharedAmong(ctx context.Context, s *v1alpha1.ClusterSplit, byKey map[string]*v1alpha1.WorkloadCluster,
) (map[string]bool, error) {
	var list v1alpha1.ClusterSplitList
	if err := r.Reader.Cached.List(ctx, &list, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list ClusterSplits: %w", err)
	}

	shared := map[string]bool{}
	for key, c := range byKey {
		shared[key] = vhosts.Shared(s, c, list.Items)
	}
	return shared, nil
}

// amendVHosts returns the write that brings the approved plan in line with the vhosts that users have added and deleted. It needs those to the
// clusters, so the next reconcile repeats whatever fails.
func (r *Reconciler) amendVHosts(w *relayWrites, approved *execution.Course, after *writes.Write) *writes.Write {
	s, change := w.split, w.decision.VHosts
	plan := vhosts.Amended(approved.Plan, change.Added, change.Deleted)
	if plan == approved.Plan {
		return w.Join()
	}

	amendment := w.Add(func(ctx context.Context) error {
		if err := r.storeApproved(ctx, s, plan); err != nil {
			return err
		}
		approved.Plan = plan

		r.Events.Eventf(s, nil, corev1.EventTypeNormal, "VHostsChanged", "Amend", "%s",
			reconciler.Note(fmt.Sprintf("the vhosts of the split have changed: %q added, %q deleted", change.Added, change.Deleted)))
		return nil
	})

	for _, c := range change.Members {
		m := w.members.at(c.Key)
		added := w.Add(func(ctx context.Context) error { return m.addVHosts(ctx, s, change.Added) })
		dropped := w.Add(func(ctx context.Context) error { return m.dropLinkUsers(ctx, s, change.Deleted) })
		amendment.Needs(added.After(after), dropped.After(after))
	}
	return amendment
}

// addVHosts creates the vhosts that a member lacks, and prepares all of them for relays.
func (m *member) addVHosts(ctx context.Context, s *v1alpha1.ClusterSplit, names []string) error {
	if len(names) == 0 {
		return nil
	}
	ctx = writelog.WithReason(ctx, "a vhost has joined the split")
	me, err := m.WhoAmI(ctx)
	if err != nil {
		return err
	}

	added := importer.Importer{Cluster: m.At.Cluster, API: m.Client}
	for _, name := range names {
		if !slices.Contains(m.seen.AllVHosts, name) {
			if err := m.PutVHost(ctx, name); err != nil {
				return err
			}
		}
		if err := m.PermitAll(ctx, me.Name, name); err != nil {
			return err
		}
		added.Want.VHosts = append(added.Want.VHosts, definitions.VHost{Name: name})
	}
	return configureVHosts(ctx, &added, nil, split.Converts(s.Spec))
}

// dropLinkUsers deletes the users of the links in deleted vhosts. The broker has removed only their permissions.
func (m *member) dropLinkUsers(ctx context.Context, s *v1alpha1.ClusterSplit, deleted []string) error {
	if len(deleted) == 0 {
		return nil
	}
	ctx = writelog.WithReason(ctx, "the vhost of its link was deleted")
	logins, err := m.Logins(ctx)
	if err != nil {
		return err
	}

	for name, login := range logins {
		if !strings.HasPrefix(name, relay.Owner(s)) || len(login.Permissions) > 0 {
			continue
		}
		if err := broker.UnlessGone(m.DeleteUser(ctx, name)); err != nil {
			return err
		}
	}
	return nil
}
