package backup

import (
	"cmp"
	"net/url"
	"slices"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/move/split"
)

// Moves is the part that a cluster has in splits and migrations.
type Moves struct {
	// Named is true if a ClusterSplit or a QueueMigration names the cluster. During a restore, one whose connection Secret may lead to
	// the cluster counts too.
	Named bool
	// Cutover names one that is moving queues from or to it; "" if none is.
	Cutover string
}

// move is a ClusterSplit or a QueueMigration.
type move struct {
	kind, namespace, name string
	ends                  []v1alpha1.SplitSource
	moving                bool
}

func movesIn(splits []v1alpha1.ClusterSplit, migrations []v1alpha1.QueueMigration) (out []move) {
	for i := range splits {
		s := &splits[i]
		moving := slices.ContainsFunc(s.Status.Classes, func(c v1alpha1.SplitClassStatus) bool { return c.Phase != v1alpha1.CutoverSettled })
		out = append(out, move{"ClusterSplit", s.Namespace, s.Name, split.Clusters(s), moving})
	}
	for i := range migrations {
		m := &migrations[i]
		ends := []v1alpha1.SplitSource{m.Spec.Source, m.Spec.Target}
		out = append(out, move{"QueueMigration", m.Namespace, m.Name, ends, m.Status.InFlightCount > 0})
	}
	return out
}

// Lead is where a connection Secret leads. It is the zero value for one that is missing or invalid.
type Lead struct {
	// URL of the management API.
	URL string
	// Answered: a broker has responded there. Here: it is the cluster.
	Answered, Here bool
}

// mayLeadTo decides for a cluster whose client Service has no endpoints, so a broker that responds is another one. A load balancer that
// does not respond could be in front of the cluster, and only a namespace with a grant gets the benefit of that doubt.
func (l Lead) mayLeadTo(c *v1alpha1.WorkloadCluster, namespace string) bool {
	address, err := url.Parse(l.URL)
	if l.Answered || l.URL == "" || err != nil {
		return l.Here
	}
	return c.GrantsMigrations(namespace) || strings.HasPrefix(address.Hostname()+".", desired.ClientServiceName(c.Name)+"."+c.Namespace+".")
}

// MovesOf finds the splits and migrations of a cluster. The cutovers of a namespace without a grant do not count, or any namespace could
// block the cluster's backups. Unless the cluster is being restored, only the Secrets of cutovers are followed.
func MovesOf(c *v1alpha1.WorkloadCluster, splits []v1alpha1.ClusterSplit, migrations []v1alpha1.QueueMigration, restoring bool,
	follow func(namespace, secret string) Lead,
) (out Moves) {
	var cutovers []string
	for _, m := range movesIn(splits, migrations) {
		granted := c.GrantsMigrations(m.namespace)
		for _, end := range m.ends {
			here := granted && m.names(end, c)
			switch secret := end.ConnectionSecretRef; {
			case secret == nil:
				out.Named = out.Named || here
			case restoring:
				out.Named = out.Named || follow(m.namespace, secret.Name).mayLeadTo(c, m.namespace)
			case granted && m.moving:
				here = follow(m.namespace, secret.Name).Here
			}
			if m.moving && here {
				cutovers = append(cutovers, m.kind+" "+m.namespace+"/"+m.name)
			}
		}
	}
	if len(cutovers) > 0 {
		out.Cutover = slices.Min(cutovers)
	}
	return out
}

func (m move) names(end v1alpha1.SplitSource, c *v1alpha1.WorkloadCluster) bool {
	ref := end.ClusterRef
	return ref != nil && target.ClusterKey(cmp.Or(ref.Namespace, m.namespace), ref.Name) == target.ClusterKey(c.Namespace, c.Name)
}
