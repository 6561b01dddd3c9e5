package execution

import (
	"crypto/sha256"
	"crypto/x509"
	"fmt"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/shell"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay"
)

// NextEnds returns the keys of the clusters between which classes are switching to their targets, or may begin to.
func NextEnds(s *v1alpha1.ClusterSplit, plan *split.Plan, mayBegin bool) (origins, targets map[string]bool) {
	origins = map[string]bool{}
	targets = map[string]bool{}

	for _, class := range plan.Relays.Classes {
		recorded := relay.Recorded(s, class.Name)
		if recorded == nil || recorded.Home == v1alpha1.HomeTarget || relay.Wanted(s, *recorded) != v1alpha1.HomeTarget {
			continue
		}
		if !mayBegin && recorded.Phase != v1alpha1.CutoverSwitching {
			continue
		}

		targets[class.Target] = true
		for _, key := range plan.Relays.MoveOf(class.Name).Origins {
			origins[key] = true
		}
	}
	return origins, targets
}

// Unapplied returns why the nodes of a target may not yet offer what its spec and its certificate's Secret do; "" if they do.
func Unapplied(c *v1alpha1.WorkloadCluster, chain []*x509.Certificate) string {
	config := c.Status.Configuration
	rolling := config != nil && config.LastGood != "" && config.LastGood != config.Revision
	if rolling && c.Status.PendingUpdate != "" {
		approve := shell.Command("kubectl", "warren", "approve", "-n", c.Namespace, c.Name)
		return "its nodes get the current configuration only with their pending update; approve that rolling restart with: " + approve
	}
	if c.Status.ObservedGeneration != c.Generation || rolling {
		return "its nodes do not all run the current configuration yet; see the status of the WorkloadCluster"
	}

	served := c.Status.TLS
	if served == nil || len(chain) == 0 {
		return ""
	}
	if !served.InForce || served.Fingerprint != fmt.Sprintf("%x", sha256.Sum256(chain[0].Raw)) {
		return "its nodes do not all serve the current certificate yet; see the TLSReady condition of the WorkloadCluster"
	}
	return ""
}
