package clustersplit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/follow"
	"github.com/warren-mq/warren/internal/move/split/offer"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/limits"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// seldomPolls are the poll intervals for which a seldomRead is used.
const seldomPolls = 2

// seldomRead is what following needs of a cluster beside the shared readings.
type seldomRead struct {
	limits   []broker.Limit
	identity string
	at       time.Time
}

// unreadAccounts describes the clusters whose users are unknown.
type unreadAccounts struct {
	warnings []string
	failure  error
}

// followedClusters returns the clusters that are in the split, without their users.
func (r *Reconciler) followedClusters(ctx context.Context, s *v1alpha1.ClusterSplit, plan *split.Plan, all members, d relay.Decision,
) ([]*follow.Cluster, error) {
	retiring := relay.Retiring(s, plan, r.Now())
	ofSource, err := r.queuePoliciesAt(ctx, s, all.at(relay.Source))
	if err != nil {
		return nil, err
	}

	var clusters []*follow.Cluster
	for _, m := range all {
		c := follow.ClusterOf(s, m.seen, d.Actions[m.seen.Key], retiring[m.seen.Key])
		if c == nil {
			continue
		}
		clusters = append(clusters, c)
		if c.VHosts == nil {
			continue
		}

		own, err := r.queuePoliciesAt(ctx, s, m)
		if err != nil {
			return nil, err
		}
		c.Managed = m.managed(s, slices.Concat(ofSource, own))
		if cluster := m.At.Cluster; cluster != nil {
			c.StandIns = offer.StandIns(cluster, s.Namespace)
			c.Foreign = cluster.Namespace != s.Namespace
		}
	}
	return clusters, nil
}

// retiredSource reads the users of a source that has left the split. It returns nil if they cannot be read, which is no failure: a
// retired source may be stopped or deleted.
func (r *Reconciler) retiredSource(ctx context.Context, s *v1alpha1.ClusterSplit, all members, inSplit []*follow.Cluster) *follow.Cluster {
	m := all.at(relay.Source)
	followed := slices.ContainsFunc(inSplit, func(c *follow.Cluster) bool { return c.Key == relay.Source })
	if followed || m.seen.Unreadable != "" {
		return nil
	}

	logins, _, err := m.SharedLogins(ctx, relay.Owner(s), r.PollInterval)
	if err != nil {
		return nil
	}

	source := follow.ClusterOf(s, m.seen, nil, false)
	source.Managed = m.managed(s, nil)
	source.Logins = logins.Users
	return source
}

func (r *Reconciler) queuePoliciesAt(ctx context.Context, s *v1alpha1.ClusterSplit, m *member) ([]*v1alpha1.QueuePolicy, error) {
	candidates, err := r.Reader.PoliciesAt(ctx, m.At)
	if errors.Is(err, observe.ErrNotServed) {
		return nil, nil
	}
	return slices.DeleteFunc(slices.Clone(candidates), func(p *v1alpha1.QueuePolicy) bool { return !policy.Aims(p, m.At, s.Namespace) }), err
}

// managed recognises the objects of a member that belong to a QueuePolicy or to its WorkloadCluster, or that no split copies.
func (m *member) managed(s *v1alpha1.ClusterSplit, queuePolicies []*v1alpha1.QueuePolicy) func(follow.Key) bool {
	byVHost := map[string][]*v1alpha1.QueuePolicy{}
	for _, p := range queuePolicies {
		byVHost[p.Spec.VHost] = append(byVHost[p.Spec.VHost], p)
	}

	administrator := m.Target().Username
	reserved := map[follow.Key]bool{}
	if m.seen.Key == relay.Source {
		administrator = offer.Withheld(m.At.Cluster, s.Namespace, administrator)
		for _, class := range s.Spec.Classes {
			for _, user := range class.FencedUsers {
				reserved[follow.Key{Kind: follow.UserLimit, User: user, Name: broker.MaxConnections}] = true
			}
		}
	} else {
		for _, limit := range limits.WantedLimits(m.At.Cluster) {
			reserved[limitKey(limit)] = true
		}
	}

	return func(key follow.Key) bool {
		if key.IsPolicy() {
			return policy.Managed(byVHost[key.VHost], key.VHost, key.Name)
		}
		return reserved[key] || (key.User != "" && key.User == administrator)
	}
}

func limitKey(limit broker.Limit) follow.Key {
	if limit.OfUser {
		return follow.Key{Kind: follow.UserLimit, User: limit.Of, Name: limit.Name}
	}
	return follow.Key{Kind: follow.VHostLimit, VHost: limit.Of, Name: limit.Name}
}

// readAccounts adds the users, the limits and the identity to the clusters that respond.
func (r *Reconciler) readAccounts(ctx context.Context, s *v1alpha1.ClusterSplit, all members, clusters []*follow.Cluster, state *following,
	maxAge time.Duration,
) (unread unreadAccounts) {
	for _, c := range clusters {
		c.Logins = nil
		if c.VHosts == nil {
			continue
		}

		m := all.at(c.Key)
		logins, _, err := m.SharedLogins(ctx, relay.Owner(s), maxAge)
		if err == nil && r.Now().Sub(state.seldom[c.Key].at).Abs() >= seldomPolls*maxAge {
			state.seldom[c.Key], err = m.readSeldom(ctx, r.Now())
		}

		switch {
		case withheld(err):
			unread.warnings = append(unread.warnings, c.Name+" does not list its users, limits or global parameters, so Warren does not "+
				"follow its users and policies: change them on every cluster")
		case err != nil:
			unread.failure = cmp.Or(unread.failure, fmt.Errorf("cannot read the users and limits of %s: %w", c.Name, err))
		default:
			c.Logins = logins.Users
			c.Limits = state.seldom[c.Key].limits
			c.Identity = state.seldom[c.Key].identity
		}
	}
	return unread
}

func (m *member) readSeldom(ctx context.Context, now time.Time) (seldomRead, error) {
	vhostLimits, err := m.VHostLimits(ctx)
	if err != nil {
		return seldomRead{}, err
	}
	parameters, err := m.GlobalParameters(ctx)
	if err != nil {
		return seldomRead{}, err
	}

	// RabbitMQ generates its ID with an empty database. A cluster that is restored from a backup keeps that, and has another UID.
	return seldomRead{limits: vhostLimits, identity: fmt.Sprint(m.UID, "/", parameters["internal_cluster_id"]), at: now}, nil
}
