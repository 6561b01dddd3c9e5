package workloaduser

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/observe"
	"github.com/warren-mq/warren/internal/users"
)

// applyAfterRelays gives no new access to a vhost that has lost the relays of a split, because it would confirm and drop messages. All
// other writes proceed, so nothing delays a revocation.
func (v *visit) applyAfterRelays(ctx context.Context, api observe.Broker, plan users.Plan) (*status.Problem, error) {
	emptied, err := v.emptiedVHosts(ctx, api, plan)
	if err != nil {
		return nil, err
	}
	plan.Actions = slices.DeleteFunc(plan.Actions, func(a broker.LoginAction) bool {
		return v.admits(a) && slices.Contains(emptied, a.Permission.VHost)
	})

	result, err := v.apply(ctx, api, plan)
	if err != nil || len(emptied) == 0 {
		return result, err
	}

	v.again(reconciler.UnreadyInterval)
	return &status.Problem{Reason: v1alpha1.ReasonPending, Message: fmt.Sprintf(
		"the permissions in vhost %q wait until its relays are restored: check the status of the cluster's ClusterSplit", emptied[0])}, nil
}

// admits reports whether an action lets the user into a vhost in which it has no permissions yet.
func (v *visit) admits(a broker.LoginAction) bool {
	if a.Verb != broker.PutPermission {
		return false
	}
	inVHost := func(p broker.Permission) bool { return p.VHost == a.Permission.VHost }
	return v.in.Have == nil || !slices.ContainsFunc(v.in.Have.Permissions, inVHost)
}

// emptiedVHosts returns those of a split that a plan admits the user to, and that the split has yet to read after a loss.
func (v *visit) emptiedVHosts(ctx context.Context, api broker.Topology, plan users.Plan) (emptied []string, err error) {
	if !slices.ContainsFunc(plan.Actions, v.admits) {
		return nil, nil
	}
	markers, err := v.splitMarkers(ctx)
	if err != nil {
		return nil, err
	}

	for _, a := range plan.Actions {
		marker, relayed := markers[a.Permission.VHost]
		if !relayed || !v.admits(a) {
			continue
		}

		exchanges, err := api.Exchanges(ctx, a.Permission.VHost)
		if broker.UnlessGone(err) != nil {
			return nil, err
		}
		if !slices.ContainsFunc(exchanges, func(e broker.Exchange) bool { return e.Name == marker }) {
			emptied = append(emptied, a.Permission.VHost)
		}
	}
	return emptied, nil
}

// splitMarkers returns the marker exchange that the cluster should have in each vhost with relays.
func (v *visit) splitMarkers(ctx context.Context) (map[string]string, error) {
	// No split writes to a restored cluster until a user resumes its links.
	restore := v.target.Cluster.Status.Restore
	if !v.Reader.Kinds.Has("ClusterSplit") || (restore != nil && restore.LinksHeld) {
		return nil, nil
	}

	var splits v1alpha1.ClusterSplitList
	if err := v.Reader.Cached.List(ctx, &splits, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list ClusterSplits: %w", err)
	}

	markers := map[string]string{}
	for i := range splits.Items {
		s := &splits.Items[i]
		if !relay.IsHome(s, v.target.Key) || !v.target.Cluster.GrantsMigrations(s.Namespace) {
			continue
		}

		var page corev1.ConfigMap
		if _, err := v.Reader.Get(ctx, s.Namespace, split.PageName(s.Name, split.Copies, 0), &page); err != nil {
			return nil, err
		}
		record, _ := relay.DecodeRecord(page.BinaryData[split.KeyCopies]) // without a record, no vhost is known to have relays
		if len(record.Booted[v.target.Key]) == 0 {
			continue // the edit that names it is not approved yet
		}
		for vhost := range record.VHosts {
			markers[vhost] = relay.Marker(s, v.target.Key)
		}
	}
	return markers, nil
}
