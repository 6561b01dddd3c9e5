package cutover

import (
	"fmt"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/offer"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
)

// unservedClient names a client that would lack something on the target of a class. The plan has compared only those that were connected
// when it was made. A rollback returns the clients to where they have worked, and does not wait.
func (d *decider) unservedClient(c *snapshot.Class) string {
	if c.Want != v1alpha1.HomeTarget {
		return ""
	}

	for _, leaving := range d.departures(c, v1alpha1.HomeTarget) {
		from := d.snap.Cluster(leaving.old.Key)
		to := d.snap.Cluster(leaving.next.Key)
		arriving := leaving.Arriving(c.Service)
		if len(arriving) == 0 || !leaving.next.Readable() { // unfitHome reports the latter
			continue
		}

		for _, cluster := range []*snapshot.Cluster{from, to} {
			if cluster.OfferPending != "" {
				return fmt.Sprintf("the logins and settings of %s, which are compared before the switch: %s", cluster.Name, cluster.OfferPending)
			}
		}
		if from.Offer == nil || to.Offer == nil {
			continue
		}

		comparison := d.comparison(c, from.Offer, to.Offer)
		for _, u := range arriving {
			for _, gap := range comparison.Gaps(u.AsClient(leaving.old.Parent.Name)) {
				if gap.Weight != offer.Unverified {
					return fmt.Sprintf("a fix: %s on WorkloadCluster %s: %s. If it does not depend on that, add %s to spec.acceptedDifferences",
						u.Identity(), to.Name, gap.Text, gap.ID)
				}
			}
		}
	}
	return ""
}

func (d *decider) comparison(c *snapshot.Class, from, to *offer.Offer) *offer.Comparison {
	s := d.snap.Split
	comparison := &offer.Comparison{From: from, To: to, Service: c.Service, Accepted: s.Spec.AcceptedDifferences, Copied: true}

	for _, class := range s.Spec.Classes {
		comparison.Services = append(comparison.Services, split.ServiceName(s.Name, class.Name))
		if class.Name == c.Name {
			comparison.OtherLogin = class.LoginSecretRef != nil
		}
	}
	return comparison
}
