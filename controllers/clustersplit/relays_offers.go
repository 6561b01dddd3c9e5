package clustersplit

import (
	"context"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/schedule"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/execution"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// longestFix bounds the texts in the status that can name a client by its distinguished name, followed by several settings.
const longestFix = 1024

// observeOffers reads what the clusters of the next cutovers offer their clients. A split at rest reads nothing.
func (r *Reconciler) observeOffers(ctx context.Context, s *v1alpha1.ClusterSplit, plan *split.Plan, all members, obstacle string) {
	mayBegin := obstacle == "" && schedule.Outside(s.Spec.Migration.Window, r.Now()) == ""
	origins, targets := execution.NextEnds(relay.Current(s, plan), plan, mayBegin)

	for _, m := range all {
		seen := m.seen
		if seen.Unreadable != "" || (!origins[seen.Key] && !targets[seen.Key]) {
			seen.OfferPending = "they have not been read yet"
			continue
		}

		var err error
		seen.Offer, err = runningOffer(ctx, r.Reader, s.Namespace, m.End)
		if err != nil {
			seen.OfferPending = err.Error()
			continue
		}
		if targets[seen.Key] {
			seen.OfferPending = execution.Unapplied(m.At.Cluster, seen.Offer.TLS.Chain)
		}

		seen.Offer.LearnChannels(seen.Clients)
		for _, v := range seen.VHosts {
			seen.Offer.LearnTimeout(v.Queues, slices.Concat(v.Policies, v.OperatorPolicies),
				func(q *broker.Queue) []broker.Consumer { return v.Consumers[q.Name] })
		}
	}
}
