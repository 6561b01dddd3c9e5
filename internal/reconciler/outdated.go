package reconciler

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/resourceversion"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// afterOwnWrites postpones a reconcile until the cache has the operator's last write of the object's status. A status records the steps
// that were taken on brokers, so a decision on an older one would repeat or undo them.
type afterOwnWrites struct {
	options Options
	inner   reconcile.Reconciler
	kind    client.Object
}

// Reconcile implements reconcile.Reconciler.
func (a afterOwnWrites) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	writes := a.options.Writer.StatusWrites
	if write := writes.Last(a.kind, request.NamespacedName); write != nil {
		if lags, err := a.cacheLags(ctx, request.NamespacedName, write.Version); lags || err != nil {
			return Soon(err)
		}
		writes.Forget(write)
	}
	return a.inner.Reconcile(ctx, request)
}

// cacheLags reports whether the cached object is older than a version. An empty version stands for that of the API server.
func (a afterOwnWrites) cacheLags(ctx context.Context, name types.NamespacedName, version string) (bool, error) {
	cached, _ := a.kind.DeepCopyObject().(client.Object)
	err := a.options.Reader.Cached.Get(ctx, name, cached, client.UnsafeDisableDeepCopy)
	if apierrors.IsNotFound(err) {
		return false, nil
	}
	if err == nil && version == "" {
		version, err = a.storedVersion(ctx, name)
	}
	if err != nil {
		return false, fmt.Errorf("check that the cache has the last status: %w", err)
	}

	if version == "" { // the cache has yet to see the deletion
		return true, nil
	}
	order, err := resourceversion.CompareResourceVersion(cached.GetResourceVersion(), version)
	return order < 0, err
}

// storedVersion is empty if the object is gone. It uses list, because the operator has no permission to get its own Kinds.
func (a afterOwnWrites) storedVersion(ctx context.Context, name types.NamespacedName) (string, error) {
	kind, err := a.options.Writer.Client.GroupVersionKindFor(a.kind)
	if err != nil {
		return "", err
	}

	var list metav1.PartialObjectMetadataList
	list.SetGroupVersionKind(kind.GroupVersion().WithKind(kind.Kind + "List"))
	err = a.options.Reader.Direct.List(ctx, &list, client.InNamespace(name.Namespace), client.MatchingFields{"metadata.name": name.Name})
	if err != nil || len(list.Items) == 0 {
		return "", err
	}
	return list.Items[0].ResourceVersion, nil
}
