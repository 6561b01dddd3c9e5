package reconciler

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// Trust returns how the nodes of target verify a source that requires TLS. namespace is that of the object that connects them.
func Trust(ctx context.Context, r observe.Reader, namespace string, source, target End) (out link.Trust, err error) {
	if !source.Where.TLS {
		return out, nil
	}
	from, to := source.Where.Name, target.Where.Name
	if target.At.Cluster == nil {
		if out.File = target.Target().AuthoritiesFile; out.File == "" {
			out.Missing = fmt.Sprintf("%s requires TLS, and the nodes of %s, which Warren does not manage, cannot verify its certificate: put its CA "+
				"certificate in a file on each node and set authoritiesFile in Secret %s, or use strategy Drain", from, to, target.At.Secret)
		}
		return out, nil
	}
	key, authority := desired.AuthorityKey(namespace, source.At.Key), source.Target().CABundle
	out.File = desired.AuthorityFile(key)
	var has corev1.ConfigMap
	c := target.At.Cluster
	if err := r.Cached.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: desired.AuthoritiesName(c.Name)}, &has); client.IgnoreNotFound(err) != nil {
		return out, fmt.Errorf("get ConfigMap %s: %w", desired.AuthoritiesName(c.Name), err)
	}
	var pods corev1.PodList
	if err := r.ListOf(ctx, c, &pods, client.MatchingLabels(desired.SelectorLabels(c.Name))); err != nil {
		return out, err
	}
	for _, pod := range pods.Items {
		if !desired.HasAuthorities(pod) {
			out.Missing = fmt.Sprintf("%s requires TLS, and pod %s was created without the mount for its CA certificate: the pod must be recreated "+
				"(see the UpdatePending condition of %s)", from, pod.Name, c.Name)
		}
	}
	switch {
	case authority == "":
		out.Missing = fmt.Sprintf("%s requires TLS, and Secret %s has no ca.crt, so the nodes of %s cannot verify its certificate: add ca.crt to the Secret", from, source.At.Secret, to)
	case has.Data[key] != authority:
		out.Missing = fmt.Sprintf("%s requires TLS, and the nodes of %s do not have its CA certificate yet; Warren is distributing it", from, to)
	}
	return out, nil
}
