package clustersplit

import (
	"context"
	"errors"
	"fmt"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/execution"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/reconciler"
)

// revoke removes the links and users of a split from all its clusters if one of them no longer grants the split's namespace. They
// would keep taking messages without the operator. Messages stay in their relays.
func (r *Reconciler) revoke(ctx context.Context, s *v1alpha1.ClusterSplit, plan *split.Plan) (revoked string, failures error) {
	clusters, err := r.Reader.Clusters(ctx, nil)
	if err != nil || !r.hasLinks(s) {
		return "", err
	}
	keys, retiring := plan.Members(), relay.Retiring(s, plan, r.Now())
	all, denied := make([]target.Target, len(keys)), make([]bool, len(keys))
	for i, key := range keys {
		end := execution.EndOf(s, key)
		if all[i] = target.From(s.Namespace, end, clusters); all[i].Reason != v1alpha1.ReasonClusterNotFound {
			continue
		}
		own := target.From(split.RefOfKey(all[i].Key).Namespace, end, clusters)
		if own.Cluster != nil && !retiring[key] { // the others do without one that retires
			revoked = all[i].Message
		}
		all[i], denied[i] = own, true
	}
	for i, at := range all {
		if at.Reason == "" && (revoked != "" || denied[i]) {
			failures = errors.Join(failures, r.removeAccess(writelog.WithReason(ctx, "the grant was revoked"), s, plan, at))
		}
	}
	return revoked, failures
}

// hasLinks reports whether a split has relays, or a running rehearsal.
func (r *Reconciler) hasLinks(s *v1alpha1.ClusterSplit) bool {
	return len(s.Status.Classes) > 0 || r.relays.Get(s.UID).rehearsing()
}

func (r *Reconciler) removeAccess(ctx context.Context, s *v1alpha1.ClusterSplit, plan *split.Plan, at target.Target) error {
	b, err := r.Reader.Open(ctx, s.Namespace, at, false)
	if err != nil {
		return err
	}
	ours := func(_, name string) bool { return relay.LeavesCluster(s, name) } // a relay still needs its outbox
	end := reconciler.End{Broker: b}
	if err := errors.Join(reconciler.RevokeLinks(ctx, end, ours), reconciler.SweepOne(ctx, end, relay.Scratch(s), plan.VHosts()...)); err != nil {
		return fmt.Errorf("the cleanup is not complete: %w", err)
	}
	if err := openAll(ctx, b, relay.Owner(s)); err != nil {
		return err
	}
	return revokeRetries(ctx, b.Client, relay.Owner(s))
}
