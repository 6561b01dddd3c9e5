package clustersplit

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// readVolumes notes which nodes of a member are losing their data. Kubernetes shows that before RabbitMQ deletes their queues.
func (r *Reconciler) readVolumes(ctx context.Context, m *member) error {
	c := m.At.Cluster
	if c == nil {
		return nil
	}

	own := client.MatchingLabels(desired.SelectorLabels(c.Name))
	var claims corev1.PersistentVolumeClaimList
	if err := r.Reader.Cached.List(ctx, &claims, client.InNamespace(c.Namespace), own); err != nil {
		return fmt.Errorf("list PersistentVolumeClaims: %w", err)
	}
	var pods corev1.PodList
	if err := r.Reader.Cached.List(ctx, &pods, client.InNamespace(c.Namespace), own); err != nil {
		return fmt.Errorf("list pods: %w", err)
	}

	m.seen.Managed = true
	m.seen.Doomed, m.seen.Refilling = losingData(c, claims.Items, pods.Items)
	return checkJoined(c, m.seen.Nodes, m.seen.Refilling)
}

// losingData names the nodes that will not return with their data, and those whose volume is a new one.
func losingData(c *v1alpha1.WorkloadCluster, claims []corev1.PersistentVolumeClaim, pods []corev1.Pod) (doomed, refilling []string) {
	volumes := map[string]client.Object{}
	for i := range claims {
		volumes[claims[i].Name] = &claims[i]
	}

	staying := map[string]bool{}
	for i := range pods {
		pod := &pods[i]
		staying[desired.NodeName(c.Namespace, c.Name, pod.Name)] = pod.DeletionTimestamp.IsZero()
		if c.Spec.Storage.Ephemeral {
			volumes[desired.ClaimOfPod(c, pod.Name)] = pod
		}
	}

	for _, recorded := range c.Status.NodeVolumes {
		node := desired.NodeName(c.Namespace, c.Name, recorded.Name)
		volume := volumes[desired.ClaimOfPod(c, recorded.Name)]
		switch {
		case volume != nil && volume.GetDeletionTimestamp() != nil:
			doomed = append(doomed, node)
		case volume == nil || recorded.RefillingSince != nil || string(volume.GetUID()) != recorded.UID:
			refilling = append(refilling, node)
		}
	}

	// A scale-in stops a node before it forgets it.
	if desired.ShrinksTo(c) != 0 {
		if leaving := c.Status.Scaling.Node; leaving != "" && !staying[leaving] {
			doomed = append(doomed, leaving)
		}
	}
	return doomed, refilling
}

// checkJoined rejects the reading of an empty node that answers behind the cluster's Service before it has joined the others. It would
// get relays, and a node with queues is never made to join.
func checkJoined(c *v1alpha1.WorkloadCluster, nodes []broker.Node, refilling []string) error {
	if len(nodes) == 1 && c.Spec.Nodes() > 1 && slices.Contains(refilling, nodes[0].Name) {
		return fmt.Errorf("node %s has lost its data, and has yet to join the other nodes", nodes[0].Name)
	}
	return nil
}

// subscribe declares the queue of events, but not on a node that has yet to join the others, for the reason given at checkJoined.
func subscribe(ctx context.Context, api broker.Client, vhost, queue string, clustered bool) error {
	if clustered {
		nodes, err := api.Nodes(ctx)
		if err != nil {
			return err
		}
		if len(nodes) == 1 {
			return fmt.Errorf("node %s lists none of the other nodes", nodes[0].Name)
		}
	}
	return broker.SendAll(ctx, api, broker.SubscribeToDeclarations(vhost, queue))
}

// deletionBegins lets through an object that is being deleted or is gone.
var deletionBegins = predicate.Funcs{
	CreateFunc: func(event.CreateEvent) bool { return false },
	UpdateFunc: func(e event.UpdateEvent) bool {
		return e.ObjectOld.GetDeletionTimestamp() == nil && e.ObjectNew.GetDeletionTimestamp() != nil
	},
}

// splitsOfNode are those with relays on the cluster of a pod or a claim. Unlike splitsOf it causes no new plan, which would delay a hold.
func (r *Reconciler) splitsOfNode(ctx context.Context, part client.Object) (out []reconcile.Request) {
	var list v1alpha1.ClusterSplitList
	if err := r.Reader.Cached.List(ctx, &list, client.UnsafeDisableDeepCopy); err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "cannot list the ClusterSplits of a stopping node; they are reconciled at the next poll interval")
		return nil
	}

	key := target.ClusterKey(part.GetNamespace(), part.GetLabels()[v1alpha1.LabelCluster])
	for i := range list.Items {
		if s := &list.Items[i]; len(s.Status.Classes) > 0 && split.Names(s, key) {
			out = append(out, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(s)})
		}
	}
	return out
}
