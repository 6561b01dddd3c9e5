// Package observe has the reads that Kinds share: broker connections, the snapshot cache, indexes and installed Kinds.
package observe

import (
	"context"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/kube/stored"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Reader reads Kubernetes and brokers.
type Reader struct {
	// Cached reads from the informers, which hold only what Warren made.
	Cached client.Reader
	// Direct reads from the API server: it is asked about what the informers do not have before that is taken as absent.
	Direct    client.Reader
	Connector broker.Connector
	// Namespaced says that Warren works in some namespaces only, where it can have no informer of namespaces.
	Namespaced bool
	// Snapshots are what brokers said, shared by the passes over QueuePolicies.
	Snapshots *Snapshots
	// Logs are the last lines of a container that has ended; nil answers none.
	Logs func(ctx context.Context, namespace, pod, container string) (string, error)
	// ClusterSchema is that of WorkloadClusters, for those that templates describe.
	ClusterSchema stored.Schema
	// Kinds whose objects can be read; nil is all.
	Kinds *Kinds
}

// Get asks the API server for one object.
func (r Reader) Get(ctx context.Context, namespace, name string, into client.Object) (found bool, err error) {
	err = r.Direct.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, into)
	if client.IgnoreNotFound(err) != nil {
		return false, fmt.Errorf("get %T %s: %w", into, name, err)
	}
	return err == nil, nil
}

// Live adds to into what the informers have of a list.
func (r Reader) Live(ctx context.Context, list client.ObjectList, into map[object.Key]object.Object, options ...client.ListOption) error {
	if err := r.Cached.List(ctx, list, options...); err != nil {
		return fmt.Errorf("list %T: %w", list, err)
	}
	gvk, err := apiutil.GVKForObject(list, scheme)
	if err != nil {
		return err
	}
	gvk.Kind = strings.TrimSuffix(gvk.Kind, "List")
	return eachItem(list, func(o object.Object) {
		o.GetObjectKind().SetGroupVersionKind(gvk)
		into[object.KeyOf(o)] = o
	})
}

// ListOf lists what the informers have of a cluster.
func (r Reader) ListOf(ctx context.Context, c *v1alpha1.WorkloadCluster, list client.ObjectList, selector client.MatchingLabels) error {
	if err := r.Cached.List(ctx, list, append([]client.ListOption{selector}, OfCluster(c)...)...); err != nil {
		return fmt.Errorf("list %T: %w", list, err)
	}
	return nil
}

// OfCluster selects the objects of a cluster from the informers.
func OfCluster(c *v1alpha1.WorkloadCluster) []client.ListOption {
	return []client.ListOption{client.InNamespace(c.Namespace), client.MatchingFields{IndexCluster: c.Name}}
}

// Unseen adds to live those wanted objects that exist although the informers do not have them: somebody else's, or ours
// with a label taken off, or just created. The API server is not asked again for those that it said are absent.
func (r Reader) Unseen(ctx context.Context, namespace string, wanted []object.Object, live map[object.Key]object.Object, absent map[object.Key]bool) error {
	for _, obj := range wanted {
		key := object.KeyOf(obj)
		if live[key] != nil || absent[key] {
			continue
		}
		gvk := obj.GetObjectKind().GroupVersionKind()
		empty, err := scheme.New(gvk)
		if err != nil {
			return err
		}
		there := empty.(client.Object)
		found, err := r.Get(ctx, namespace, key.Name, there)
		if err != nil {
			return err
		}
		if found {
			there.GetObjectKind().SetGroupVersionKind(gvk)
			live[key] = there
		}
	}
	return nil
}

// scheme names the kinds of the objects that a cluster consists of: an informer's objects do not carry theirs.
var scheme = clientgoscheme.Scheme

// eachItem hands out a list's items, which are copies of the informer's own.
func eachItem(list client.ObjectList, f func(object.Object)) error {
	return meta.EachListItem(list, func(o runtime.Object) error {
		f(o.(object.Object))
		return nil
	})
}
