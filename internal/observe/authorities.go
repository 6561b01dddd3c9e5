package observe

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/desired"
	"github.com/warren-mq/warren/internal/migration"
	"github.com/warren-mq/warren/internal/object"
	"github.com/warren-mq/warren/internal/policy"
)

// Authorities are those of clusters from which the nodes of c fetch queues by TLS, by the names of their files. What cannot be read now stays as it
// is, since queues may be on their way.
func (r Reader) Authorities(ctx context.Context, c *v1alpha1.WorkloadCluster, live map[object.Key]object.Object) (map[string]string, error) {
	has, _ := live[object.Key{Kind: "ConfigMap", Name: desired.AuthoritiesName(c.Name)}].(*corev1.ConfigMap)
	if !r.Kinds.Has("QueueMigration") {
		if has == nil {
			return nil, nil
		}
		return has.Data, nil
	}
	var list v1alpha1.QueueMigrationList
	if err := r.Cached.List(ctx, &list, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list QueueMigrations: %w", err)
	}
	out := map[string]string{}
	for i := range list.Items {
		m := &list.Items[i]
		if m.Spec.Strategy != v1alpha1.StrategyShovel || m.Spec.InPlace() || policy.From(m.Namespace, m.Spec.Target, []*v1alpha1.WorkloadCluster{c}).Cluster == nil {
			continue
		}
		clusters, err := r.Clusters(ctx, nil)
		if err != nil {
			return nil, err
		}
		from := policy.From(m.Namespace, m.Spec.Source, clusters)
		key := desired.AuthorityKey(m.Namespace, from.Key)
		text, err := r.authority(ctx, m.Namespace, from)
		if err != nil && has != nil {
			text = has.Data[key]
		}
		if text != "" {
			out[key] = text
		}
	}
	return out, nil
}

// authority of a cluster that takes TLS only; "" for any other.
func (r Reader) authority(ctx context.Context, namespace string, at policy.Target) (string, error) {
	if at.Cluster == nil && at.Secret == "" {
		return "", fmt.Errorf("no cluster: %s", at.Message)
	}
	b, err := r.Open(ctx, namespace, at, false)
	if err != nil || !b.where(at, namespace).TLS {
		return "", err
	}
	return b.shared.target.CABundle, nil
}

// trust is by what the target's nodes check a source that takes TLS only.
func (r Reader) trust(ctx context.Context, m *v1alpha1.QueueMigration, source, target End) (out migration.Trust, err error) {
	if !source.Where.TLS || m.Spec.Strategy != v1alpha1.StrategyShovel {
		return out, nil
	}
	from, to := source.Where.Name, target.Where.Name
	if target.at.Cluster == nil {
		if out.File = target.shared.target.AuthoritiesFile; out.File == "" {
			out.Missing = fmt.Sprintf("%s takes TLS only, and the nodes of %s, which Warren does not run, have to check it: put its authority into a file on each of them, "+
				"and name the file in authoritiesFile of Secret %s; or use strategy Drain", from, to, target.at.Secret)
		}
		return out, nil
	}
	key, authority := desired.AuthorityKey(m.Namespace, source.at.Key), source.shared.target.CABundle
	out.File = desired.AuthorityFile(key)
	var has corev1.ConfigMap
	c := target.at.Cluster
	if err := r.Cached.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: desired.AuthoritiesName(c.Name)}, &has); client.IgnoreNotFound(err) != nil {
		return out, fmt.Errorf("get ConfigMap %s: %w", desired.AuthoritiesName(c.Name), err)
	}
	var pods corev1.PodList
	if err := r.listOf(ctx, c, &pods, client.MatchingLabels(desired.SelectorLabels(c.Name))); err != nil {
		return out, err
	}
	for _, pod := range pods.Items {
		if !desired.HasAuthorities(pod) {
			out.Missing = fmt.Sprintf("%s takes TLS only, and node %s was made before Warren could tell it whom to trust: it has to be replaced (condition UpdatePending of %s)", from, pod.Name, c.Name)
		}
	}
	switch {
	case authority == "":
		out.Missing = fmt.Sprintf("%s takes TLS only, and Secret %s has no ca.crt by which the nodes of %s could check it", from, source.at.Secret, to)
	case has.Data[key] != authority:
		out.Missing = fmt.Sprintf("%s takes TLS only, and the nodes of %s do not have its authority yet, which Warren brings there", from, to)
	}
	return out, nil
}
