// Package reconciler holds what the controllers share: options, requeue rules, predicates, events and the mapping of errors.
package reconciler

import (
	"time"

	"k8s.io/client-go/tools/events"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/apply"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// Options are what every reconciler is given.
type Options struct {
	Reader    observe.Reader
	Writer    apply.Writer
	Connector broker.Connector
	Events    events.EventRecorder
	// Now is the clock.
	Now func() time.Time
	// PollInterval between two looks at a broker, which sends no events of its own.
	PollInterval time.Duration
	// Concurrency is how many objects of a Kind are reconciled at once.
	Concurrency int
	// ImageTemplate is the image that a version stands for, with {version} in it.
	ImageTemplate string
	// PullSecrets are for the images of clusters that name none themselves.
	PullSecrets []string
	// Build tells one build of Warren from another: what only another build changes in pods may wait for approval.
	Build string
	// Manager is what Warren knows of its own pod.
	Manager desired.Manager
	// Wrap is middleware around each reconciler; it may be nil.
	Wrap func(reconcile.Reconciler) reconcile.Reconciler
}

// ControllerOptions bound how many objects are worked on at once, and how long one waits that failed: what was in the way
// may be gone long before the quarter of an hour that is the usual end of the back-off.
func (o Options) ControllerOptions() controller.Options {
	return controller.Options{
		MaxConcurrentReconciles: o.Concurrency,
		RateLimiter:             workqueue.NewTypedItemExponentialFailureRateLimiter[reconcile.Request](CacheDelay, max(o.PollInterval, UnreadyInterval)),
	}
}

// Wrapped applies Wrap, if it is set, the wait for the cache, and the requeue priority. kind is an empty object of the Kind.
func (o Options) Wrapped(r reconcile.Reconciler, kind client.Object) reconcile.Reconciler {
	if o.Wrap != nil {
		r = o.Wrap(r)
	}
	return queued{afterOwnWrites{options: o, inner: r, kind: kind}}
}
