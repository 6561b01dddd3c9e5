package workloadcluster

import (
	"context"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// peer is a cluster that the nodes connect to, as an object in a namespace names it.
type peer struct {
	namespace string
	ref       v1alpha1.SplitSource
}

func isCluster(c *v1alpha1.WorkloadCluster, namespace string, ref v1alpha1.SplitSource) bool {
	return target.From(namespace, ref, []*v1alpha1.WorkloadCluster{c}).Cluster != nil
}

// relayPeers are the other clusters of the splits that have relays on c, or are about to rehearse them.
func relayPeers(ctx context.Context, r observe.Reader, c *v1alpha1.WorkloadCluster) (out []peer, err error) {
	if !r.Kinds.Has("ClusterSplit") {
		return nil, nil
	}
	var list v1alpha1.ClusterSplitList
	if err := r.Cached.List(ctx, &list, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list ClusterSplits: %w", err)
	}
	for i := range list.Items {
		s := &list.Items[i]
		if len(s.Status.Classes) == 0 && meta.FindStatusCondition(s.Status.Conditions, v1alpha1.ConditionRelaysHealthy) == nil {
			continue
		}
		var all []peer
		for _, cluster := range split.Clusters(s) {
			all = append(all, peer{s.Namespace, cluster})
		}
		if own := func(p peer) bool { return isCluster(c, p.namespace, p.ref) }; slices.ContainsFunc(all, own) {
			out = append(out, slices.DeleteFunc(all, own)...)
		}
	}
	return out, nil
}

// keptAuthorityBytes is the size up to which the ConfigMap keeps the CA certificates of former peers. It holds at most 1 MiB.
const keptAuthorityBytes = 512 << 10

// authoritiesOf returns the CA certificates of the peers. One that cannot be read stays as the ConfigMap has it.
func authoritiesOf(ctx context.Context, r observe.Reader, peers []peer, has *corev1.ConfigMap) (map[string]string, error) {
	out := map[string]string{}
	for _, p := range peers {
		clusters, err := r.Clusters(ctx, nil)
		if err != nil {
			return nil, err
		}
		from := target.From(p.namespace, p.ref, clusters)
		key := desired.AuthorityKey(p.namespace, from.Key)
		text, err := sourceCA(ctx, r, p.namespace, from)
		if err != nil && has != nil {
			text = has.Data[key]
		}
		if text != "" {
			out[key] = text
		}
	}
	if has != nil {
		keepFormerPeers(out, has.Data)
	}
	return out, nil
}

// keepFormerPeers adds the distributed certificates that no object asks for any more. The links of a deleted split keep running, and
// read their file whenever they reconnect. Only a link that names a file trusts it.
func keepFormerPeers(wanted, distributed map[string]string) {
	size := 0
	for _, text := range wanted {
		size += len(text)
	}
	for _, key := range slices.Sorted(maps.Keys(distributed)) {
		text := distributed[key]
		if wanted[key] == "" && size+len(text) <= keptAuthorityBytes {
			wanted[key] = text
			size += len(text)
		}
	}
}
