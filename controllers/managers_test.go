//go:build api

package controllers_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/config"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/warren-mq/warren/controllers"
	"github.com/warren-mq/warren/controllers/benchmark"
	"github.com/warren-mq/warren/controllers/clustersplit"
	"github.com/warren-mq/warren/controllers/queuemigration"
	"github.com/warren-mq/warren/controllers/queuepolicy"
	"github.com/warren-mq/warren/controllers/workloadbackup"
	"github.com/warren-mq/warren/controllers/workloadcluster"
	"github.com/warren-mq/warren/controllers/workloaduser"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/apply"
	"github.com/warren-mq/warren/internal/kube/stored"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/management"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

const (
	// sharedWorkers is the number of workers for each Kind in the shared manager, ownWorkers that in the manager of one test.
	sharedWorkers, ownWorkers = 16, 4
	// callTimeout is long enough that a fake broker does not look unreachable on a loaded machine.
	callTimeout = 10 * time.Second
)

var managers *managerFactory

// newNamespaceWithClock is newNamespace for a test that moves time. The namespace has a manager of its own, which sees no other
// namespace and stops with the test.
func newNamespaceWithClock(t *testing.T) (string, *clock) {
	t.Helper()
	namespace, now := createNamespace(t), &clock{}
	managers.reserved.Store(namespace, true)
	stop, err := managers.start([]string{namespace}, now.get, ownWorkers)
	must(t, err)
	t.Cleanup(func() { must(t, stop()) })
	return namespace, now
}

// clock is the time that the reconcilers of one namespace see: the real one, moved by what the test adds.
type clock struct{ ahead atomic.Int64 }

func (c *clock) get() time.Time { return time.Now().Add(time.Duration(c.ahead.Load())) }

func (c *clock) advance(d time.Duration) { c.ahead.Add(int64(d)) }

// awaitInformer waits until the shared manager's informer has an object, or no longer has it. Each Kind has its own informer, so the
// operator may otherwise see a later change of another Kind first.
func awaitInformer(t *testing.T, object client.Object, present bool) {
	t.Helper()
	eventually(t, "the informer is up to date on "+object.GetName(), func() error {
		err := managers.sharedCache.Get(t.Context(), client.ObjectKeyFromObject(object), object.DeepCopyObject().(client.Object))
		if client.IgnoreNotFound(err) == nil && (err == nil) != present {
			return fmt.Errorf("present is %t, want %t", !present, present)
		}
		return client.IgnoreNotFound(err)
	})
}

// managerFactory starts managers. All of them have the operator's permissions, log their writes and report to metricsOfTest.
type managerFactory struct {
	config        *rest.Config
	writer        client.Client
	logs          func(ctx context.Context, namespace, pod, container string) (string, error)
	clusterSchema stored.Schema
	clusters      *workloadcluster.Metrics
	policies      *queuepolicy.Metrics
	benchmarks    *benchmark.Metrics
	// reserved holds the namespaces that have their own manager. The shared one skips them.
	reserved sync.Map
	// sharedCache is that of the shared manager.
	sharedCache client.Reader
}

func newManagerFactory(config *rest.Config) (*managerFactory, error) {
	writer, err := client.NewWithWatch(config, client.Options{Scheme: kube.Scheme()})
	if err != nil {
		return nil, err
	}
	definition, err := os.ReadFile(filepath.Join("..", "config", "crd", "rabbitmq.warren.dev_workloadclusters.yaml"))
	if err != nil {
		return nil, err
	}
	f := &managerFactory{config: config, writer: writes.watch(writer)}
	var errs [5]error
	f.logs, errs[0] = observe.LogsFrom(config)
	f.clusterSchema, errs[1] = stored.SchemaOf(definition)
	f.clusters, errs[2] = workloadcluster.NewMetrics(metricsOfTest)
	f.policies, errs[3] = queuepolicy.NewMetrics(metricsOfTest)
	f.benchmarks, errs[4] = benchmark.NewMetrics(metricsOfTest)
	return f, errors.Join(errs[:]...)
}

// start runs all controllers for some namespaces; with none, for all that are not reserved.
func (f *managerFactory) start(namespaces []string, now func() time.Time, workers int) (stop func() error, err error) {
	manager, err := ctrl.NewManager(f.config, ctrl.Options{
		Scheme: kube.Scheme(), Cache: controllers.CacheOptions(namespaces), Metrics: metricsserver.Options{BindAddress: "0"},
		Controller: config.Controller{SkipNameValidation: new(true)},
	})
	if err != nil {
		return nil, err
	}
	options := f.options(manager, now, workers)
	if len(namespaces) == 0 {
		f.sharedCache = manager.GetCache()
		options.Wrap = func(r reconcile.Reconciler) reconcile.Reconciler { return f.skipReserved(reconciles.record(r)) }
	}
	for _, r := range []interface{ SetupWithManager(ctrl.Manager) error }{
		&workloadcluster.Reconciler{Options: options, Metrics: f.clusters, PassTimeout: time.Minute},
		&queuepolicy.Reconciler{Options: options, Metrics: f.policies},
		&workloaduser.Reconciler{Options: options},
		&workloadbackup.Reconciler{Options: options},
		&clustersplit.Reconciler{Options: options},
		&queuemigration.Reconciler{Options: options},
		&benchmark.Reconciler{Options: options, Image: "warren:test", Channel: &channel, Metrics: f.benchmarks},
	} {
		if err := r.SetupWithManager(manager); err != nil {
			return nil, err
		}
	}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- manager.Start(ctx) }()
	return func() error { cancel(); return <-ended }, nil
}

func (f *managerFactory) options(manager ctrl.Manager, now func() time.Time, workers int) reconciler.Options {
	connector := brokertest.Network(brokers.route, management.Options{CallTimeout: callTimeout})
	return reconciler.Options{
		Reader: observe.Reader{
			Cached: manager.GetClient(), Direct: manager.GetAPIReader(), Connector: connector,
			Snapshots: observe.NewSnapshots(now, pollInterval), Logs: f.logs, ClusterSchema: f.clusterSchema,
		},
		Writer:        apply.Writer{Client: f.writer, Admissions: apply.NewAdmissions(), StatusWrites: &apply.StatusWrites{}},
		Connector:     connector,
		Events:        manager.GetEventRecorder("warren"),
		Now:           now,
		PollInterval:  pollInterval,
		Concurrency:   workers,
		ImageTemplate: "rabbitmq:{version}",
		Build:         "suite",
		Manager:       desired.Manager{Namespace: "warren-system", Labels: map[string]string{"app.kubernetes.io/name": "warren"}},
		Wrap:          reconciles.record,
	}
}

func (f *managerFactory) skipReserved(r reconcile.Reconciler) reconcile.Reconciler {
	return reconcile.Func(func(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
		if _, reserved := f.reserved.Load(request.Namespace); reserved {
			return ctrl.Result{}, nil
		}
		return r.Reconcile(ctx, request)
	})
}
