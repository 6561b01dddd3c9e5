package backup

import (
	"cmp"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/split"
)

// Moves is the part that a cluster has in splits and migrations.
type Moves struct {
	// Named is true if a ClusterSplit or a QueueMigration names the cluster, or has a connection Secret, which may lead to it. Nobody can
	// tell where a Secret leads while the cluster is being restored.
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
		ends := []v1alpha1.SplitSource{s.Spec.Source}
		for _, class := range s.Spec.Classes {
			ends = append(ends, v1alpha1.SplitSource{ClusterRef: new(split.RefOf(class))})
		}
		moving := slices.ContainsFunc(s.Status.Classes, func(c v1alpha1.SplitClassStatus) bool { return c.Phase != v1alpha1.CutoverSettled })
		out = append(out, move{"ClusterSplit", s.Namespace, s.Name, ends, moving})
	}
	for i := range migrations {
		m := &migrations[i]
		ends := []v1alpha1.SplitSource{m.Spec.Source, m.Spec.Target}
		out = append(out, move{"QueueMigration", m.Namespace, m.Name, ends, m.Status.InFlightCount > 0})
	}
	return out
}

// MovesOf finds the splits and migrations of a cluster. leadsHere reports whether a connection Secret leads to it. The cutovers of a
// namespace without a grant do not count, or any namespace could block the cluster's backups.
func MovesOf(c *v1alpha1.WorkloadCluster, splits []v1alpha1.ClusterSplit, migrations []v1alpha1.QueueMigration,
	leadsHere func(namespace, secret string) bool,
) (out Moves) {
	var cutovers []string
	for _, m := range movesIn(splits, migrations) {
		granted := c.GrantsMigrations(m.namespace)
		for _, end := range m.ends {
			ref, secret := end.ClusterRef, end.ConnectionSecretRef
			named := granted && ref != nil &&
				policy.ClusterKey(cmp.Or(ref.Namespace, m.namespace), ref.Name) == policy.ClusterKey(c.Namespace, c.Name)
			out.Named = out.Named || named || secret != nil
			if m.moving && (named || (granted && secret != nil && leadsHere(m.namespace, secret.Name))) {
				cutovers = append(cutovers, m.kind+" "+m.namespace+"/"+m.name)
			}
		}
	}
	if len(cutovers) > 0 {
		out.Cutover = slices.Min(cutovers)
	}
	return out
}
