package observe

import (
	"context"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Is reports whether the nodes are those of a WorkloadCluster. Their names tell that, whichever address a connection Secret has.
func (f ClusterFacts) Is(c *v1alpha1.WorkloadCluster) bool {
	first := desired.NodeAt(c, 0)
	return slices.ContainsFunc(f.Nodes, func(n broker.Node) bool { return n.Name == first })
}

// Behind returns the WorkloadCluster that one end of a split or a migration leads to, also through a connection Secret; nil if Warren does
// not run that broker. The error is a Problem if a Secret leads to a cluster whose links are held after a restore.
func (r Reader) Behind(ctx context.Context, t target.Target, facts ClusterFacts) (*v1alpha1.WorkloadCluster, error) {
	if t.Secret == "" {
		return t.Cluster, nil
	}
	clusters, err := r.Clusters(ctx, nil)
	i := slices.IndexFunc(clusters, facts.Is)
	if i < 0 {
		return nil, err
	}
	return clusters[i], target.HeldBehind(t.Secret, clusters[i])
}
