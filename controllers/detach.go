package controllers

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/apply"
)

// heldKinds are those whose objects wait for Warren when they are deleted.
var heldKinds = []struct {
	list            client.ObjectList
	name, finalizer string
	// behind is what the deletion of one leaves when Warren is not there.
	behind string
}{
	{&v1alpha1.ClusterSplitList{}, "ClusterSplit", v1alpha1.FinalizerClusterSplit, "whatever its QueueMigrations leave behind"},
	{&v1alpha1.QueueMigrationList{}, "QueueMigration", v1alpha1.FinalizerQueueMigration, "running shovels and their users"},
	{&v1alpha1.BenchmarkList{}, "Benchmark", v1alpha1.FinalizerBenchmark, "the vhost and the user of its run"},
	{&v1alpha1.QueuePolicyList{}, "QueuePolicy", v1alpha1.FinalizerQueuePolicy, "its policies in the brokers"},
	{&v1alpha1.WorkloadClusterList{}, "WorkloadCluster", v1alpha1.FinalizerAdoption, "a paused RabbitmqCluster and a half-adopted cluster"},
	{&v1alpha1.WorkloadUserList{}, "WorkloadUser", v1alpha1.FinalizerWorkloadUser, "its user in the brokers"},
	{&v1alpha1.WorkloadClusterList{}, "WorkloadCluster", v1alpha1.FinalizerPods, "pods without a StatefulSet"},
	{&v1alpha1.WorkloadClusterList{}, "WorkloadCluster", v1alpha1.FinalizerWorkloadCluster, "the volumes and Secrets that storage.deletionPolicy retains"},
}

// Detach takes Warren's finalizers off the objects of these namespaces, or of all, so that nothing waits for a Warren that is gone. One that
// comes back puts them on again. It says what it did, and goes on after an error.
func Detach(ctx context.Context, api client.Client, namespaces []string, out io.Writer) error {
	if len(namespaces) == 0 {
		namespaces = []string{""}
	}
	var failures []error
	for _, kind := range heldKinds {
		for _, namespace := range namespaces {
			list := kind.list.DeepCopyObject().(client.ObjectList)
			err := api.List(ctx, list, client.InNamespace(namespace))
			if meta.IsNoMatchError(err) {
				continue // the definition is gone, and its objects with it
			}
			if err != nil {
				failures = append(failures, fmt.Errorf("list %ss: %w", kind.name, err))
				continue
			}
			failures = append(failures, meta.EachListItem(list, func(item runtime.Object) error {
				object := item.(client.Object)
				if !slices.Contains(object.GetFinalizers(), kind.finalizer) && !mayNotGo(object, kind.finalizer) {
					return nil
				}
				what := fmt.Sprintf("%s %s", kind.name, client.ObjectKeyFromObject(object))
				if err := detach(ctx, api, object, kind.finalizer); err != nil {
					failures = append(failures, fmt.Errorf("%s: %w", what, err))
					return nil
				}
				fmt.Fprintf(out, "%s is detached from Warren; deleting it without the operator leaves %s\n", what, kind.behind)
				return nil
			}))
		}
	}
	return errors.Join(failures...)
}

// mayNotGo tells whether the API server refuses to delete a WorkloadCluster until Warren has let go of its data.
func mayNotGo(object client.Object, finalizer string) bool {
	c, ok := object.(*v1alpha1.WorkloadCluster)
	return ok && finalizer == v1alpha1.FinalizerWorkloadCluster && c.Status.OwnsData && !desired.TakesData(c)
}

// detach one object. A WorkloadCluster stays as it is while its volumes would go against its spec: its last words on them are
// carried out by Warren alone.
func detach(ctx context.Context, api client.Client, object client.Object, finalizer string) error {
	if mayNotGo(object, finalizer) {
		return errors.New("its volumes would be deleted with it, although storage.deletionPolicy is now Retain: let the operator reconcile it once more")
	}
	return apply.Writer{Client: api}.RemoveFinalizer(ctx, object, finalizer)
}
