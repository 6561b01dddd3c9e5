//go:build api

package controllers_test

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	snapshotv1 "github.com/kubernetes-csi/external-snapshotter/client/v8/apis/volumesnapshot/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apimachinery/pkg/util/yaml"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/retry"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/tuning"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
	"github.com/warren-mq/warren/test/audit"
	"github.com/warren-mq/warren/test/operator"
)

const (
	pollInterval = time.Second
	patience     = 2 * time.Minute
)

var (
	kube      client.WithWatch
	superuser *rest.Config
	brokers   = fakeNetwork{servers: map[string]*brokertest.Server{}}
	writes    = writeLog{byNamespace: map[string]*namespaceWrites{}, refused: map[string]string{}}
)

// TestMain runs the tests of this package in parallel against one real API server. They share one manager, except those that
// need their own clock. What no API server does (the StatefulSet controller, the kubelet) the tests do themselves.
func TestMain(m *testing.M) {
	code, err := run(m)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	os.Exit(code)
}

// installGuard installs what comes with the CustomResourceDefinitions and is none.
func installGuard(ctx context.Context) error {
	file, err := os.Open(filepath.Join("..", "config", "crd", "data_guard.yaml"))
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }()
	decoder := yaml.NewYAMLOrJSONDecoder(file, 4096)
	for {
		object := &unstructured.Unstructured{}
		if err := decoder.Decode(&object.Object); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		if err := kube.Create(ctx, object); err != nil {
			return err
		}
	}
}

func run(m *testing.M) (int, error) {
	flag.Parse()
	said := io.Discard
	if testing.Verbose() {
		said = os.Stderr
	}
	ctrl.SetLogger(zap.New(zap.UseDevMode(true), zap.JSONEncoder(), zap.WriteTo(io.MultiWriter(said, &operatorLog))))
	scheme := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{clientgoscheme.AddToScheme, snapshotv1.AddToScheme, v1alpha1.AddToScheme} {
		if err := add(scheme); err != nil {
			return 1, err
		}
	}
	snapshots, err := snapshotDefinitions()
	if err != nil {
		return 1, err
	}
	directories := []string{filepath.Join("..", "config", "crd"), snapshots}
	environment := &envtest.Environment{CRDDirectoryPaths: directories, ErrorIfCRDPathMissing: true}
	dir, err := os.MkdirTemp("", "warren-api-")
	if err != nil {
		return 1, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	log, err := audit.Of(environment, dir, warrenUser)
	if err != nil {
		return 1, err
	}
	environment.ControlPlane.GetAPIServer().Configure().
		Set("service-cluster-ip-range", "10.96.0.0/16"). // no garbage collector deletes the Services of finished tests
		Set("enable-priority-and-fairness", "false")
	config, err := environment.Start()
	if err != nil {
		return 1, fmt.Errorf("start the API server (KUBEBUILDER_ASSETS names its folder): %w", err)
	}
	defer func() { _ = environment.Stop() }()
	if kube, err = client.NewWithWatch(config, client.Options{Scheme: scheme}); err != nil {
		return 1, err
	}
	if err := installGuard(context.Background()); err != nil {
		return 1, err
	}
	superuser = config
	if config, err = asWarren(environment); err != nil {
		return 1, err
	}
	if managers, err = newManagerFactory(config); err != nil {
		return 1, err
	}
	stop, err := managers.start(nil, time.Now, sharedWorkers)
	if err != nil {
		return 1, err
	}
	code := m.Run()
	err = stop()
	if shared != nil {
		err = errors.Join(err, shared.Close())
	}
	if err != nil || code != 0 {
		return code, err
	}
	return code, errors.Join(superfluous(log), operatorLog.unexplained())
}

// fakeNetwork finds the fake broker of a cluster by the host names that Warren builds.
type fakeNetwork struct {
	mu      sync.Mutex
	servers map[string]*brokertest.Server // by namespace/cluster, or namespace/cluster/pod for one that stands alone
}

func (n *fakeNetwork) route(host string) *brokertest.Server {
	name, _, _ := strings.Cut(host, ":")
	parts := strings.Split(strings.TrimSuffix(name, ".svc"), ".")
	n.mu.Lock()
	defer n.mu.Unlock()
	if len(parts) == 3 { // pod.cluster-nodes.namespace
		pod := parts[0]
		parts = []string{strings.TrimSuffix(parts[1], "-nodes"), parts[2]}
		if alone := n.servers[parts[1]+"/"+parts[0]+"/"+pod]; alone != nil {
			return alone
		}
	}
	return n.servers[parts[1]+"/"+parts[0]]
}

func (n *fakeNetwork) set(namespace, cluster string, server *brokertest.Server) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.servers[namespace+"/"+cluster] = server
}

// writeLog remembers every write that the reconcilers send, whether it changes anything or not.
type writeLog struct {
	mu          sync.Mutex
	byNamespace map[string]*namespaceWrites
	refused     map[string]string // by namespace
}

// refuse lets no write of a verb to a kind in a namespace through any more, as if Warren were gone before it.
func (l *writeLog) refuse(verb, kind, namespace string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.refused[namespace] = verb + " " + kind
}

// allow ends refuse.
func (l *writeLog) allow(namespace string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.refused, namespace)
}

func (l *writeLog) mayApply(object interface{ GetNamespace() string }) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	kind, ok := object.(interface{ GetKind() string })
	if ok && l.refused[object.GetNamespace()] == "apply "+kind.GetKind() {
		return errors.New("the test lets this write not through")
	}
	return nil
}

// may is mayApply for writes of another verb: "patch" changes single fields.
func (l *writeLog) may(verb string, object client.Object) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	_, secret := object.(*corev1.Secret)
	if refused := l.refused[object.GetNamespace()]; refused == verb+" anything" || secret && refused == verb+" Secret" {
		return errors.New("the test lets this write not through")
	}
	return nil
}

// namespaceWrites are the writes to one namespace.
type namespaceWrites struct {
	inFlight sync.RWMutex // shared by writes until they are logged
	sent     []string     // guarded by writeLog.mu
}

func (l *writeLog) in(namespace string) *namespaceWrites {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.byNamespace[namespace] == nil {
		l.byNamespace[namespace] = &namespaceWrites{}
	}
	return l.byNamespace[namespace]
}

// send does a write unless the test has refused it, and logs it either way. A conflict is not logged: it repeats an earlier write
// that the informer has not delivered yet, which on a loaded machine can take longer than a poll.
func (l *writeLog) send(verb string, object interface{ GetNamespace() string }, err error, write func() error) error {
	log := l.in(object.GetNamespace())
	log.inFlight.RLock()
	defer log.inFlight.RUnlock()
	if err == nil {
		err = write()
	}
	if !apierrors.IsConflict(err) {
		l.mu.Lock()
		defer l.mu.Unlock()
		log.sent = append(log.sent, fmt.Sprintf("%s %T", verb, object))
	}
	return err
}

// of lists the writes to a namespace. It waits for those in flight, whose effect the caller may have seen already.
func (l *writeLog) of(namespace string) []string {
	log := l.in(namespace)
	log.inFlight.Lock()
	defer log.inFlight.Unlock()
	return slices.Clone(log.sent)
}

func (l *writeLog) watch(c client.WithWatch) client.Client {
	return interceptor.NewClient(c, interceptor.Funcs{
		Apply: func(ctx context.Context, c client.WithWatch, object runtime.ApplyConfiguration, options ...client.ApplyOption) error {
			named := object.(interface{ GetNamespace() string })
			return l.send("apply", named, l.mayApply(named), func() error { return c.Apply(ctx, object, options...) })
		},
		Create: func(ctx context.Context, c client.WithWatch, object client.Object, options ...client.CreateOption) error {
			return l.send("create", object, l.may("create", object), func() error { return c.Create(ctx, object, options...) })
		},
		Patch: func(ctx context.Context, c client.WithWatch, object client.Object, patch client.Patch, options ...client.PatchOption) error {
			return l.send("patch", object, l.may("patch", object), func() error { return c.Patch(ctx, object, patch, options...) })
		},
		Delete: func(ctx context.Context, c client.WithWatch, object client.Object, options ...client.DeleteOption) error {
			return l.send("delete", object, nil, func() error { return c.Delete(ctx, object, options...) })
		},
		SubResourcePatch: func(ctx context.Context, c client.Client, name string, object client.Object, patch client.Patch, options ...client.SubResourcePatchOption) error {
			return l.send("patch "+name, object, l.may("patch", object), func() error {
				return c.SubResource(name).Patch(ctx, object, patch, options...)
			})
		},
	})
}

func createNamespace(t *testing.T) string {
	t.Helper()
	namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "test-"}}
	must(t, kube.Create(t.Context(), namespace))
	reconciles.follow(t, namespace.Name)
	return namespace.Name
}

// newNamespace makes a namespace of the test's own. What the test leaves in it is gone afterwards: Warren would go on to ask its brokers, which do not answer any
// more, and have less and less time for the tests that follow.
func newNamespace(t *testing.T) string {
	t.Helper()
	namespace := createNamespace(t)
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), patience)
		defer cancel()
		for _, list := range []client.ObjectList{
			&v1alpha1.WorkloadUserList{}, &v1alpha1.WorkloadBackupList{},
			&v1alpha1.ClusterSplitList{}, &v1alpha1.QueueMigrationList{}, &v1alpha1.QueuePolicyList{}, &v1alpha1.BenchmarkList{}, &v1alpha1.WorkloadClusterList{},
		} {
			must(t, kube.List(ctx, list, client.InNamespace(namespace)))
			must(t, meta.EachListItem(list, func(item runtime.Object) error {
				object := item.(client.Object)
				orphan := client.PropagationPolicy(metav1.DeletePropagationOrphan) // the data guard admits this in any state
				if err := client.IgnoreNotFound(kube.Delete(ctx, object, orphan)); err != nil {
					return err
				}
				return client.IgnoreNotFound(kube.Patch(ctx, object, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`))))
			}))
		}
	})
	return namespace
}

// newCluster is a WorkloadCluster as small as it can be written, changed by edit.
func newCluster(namespace, name, version string, edit ...func(*v1alpha1.WorkloadCluster)) *v1alpha1.WorkloadCluster {
	c := &v1alpha1.WorkloadCluster{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name},
		Spec:       v1alpha1.WorkloadClusterSpec{WorkloadClass: "runtime", Version: version},
	}
	for _, f := range edit {
		f(c)
	}
	return c
}

// startCluster creates a WorkloadCluster with a fake broker behind it and plays the StatefulSet controller and the
// kubelet until the cluster is ready.
func startCluster(t *testing.T, c *v1alpha1.WorkloadCluster, version string) *brokertest.Server {
	t.Helper()
	must(t, kube.Create(t.Context(), c))
	server := brokertest.New(t, version)
	brokers.set(c.Namespace, c.Name, server)
	playKubelet(t, c, server)
	eventually(t, "the cluster is ready", func() error {
		if err := ready(t, c); err != nil {
			return err
		}
		if good := c.Status.Configuration; !c.Spec.Paused && (good == nil || good.LastGood == "") { // the StatefulSet's status is the last that informers see
			return errors.New("the configuration is not known to be good yet")
		}
		return nil
	})
	return server
}

// playKubelet makes the pods of a cluster, ready, and the broker's nodes that would run in them, as tuned.
func playKubelet(t *testing.T, c *v1alpha1.WorkloadCluster, server *brokertest.Server) {
	t.Helper()
	set := &appsv1.StatefulSet{}
	eventually(t, "the StatefulSet exists", func() error { return get(t, c.Namespace, c.Name, set) })
	must(t, get(t, c.Namespace, c.Name, c))
	var pods []string
	for i := range c.Spec.Nodes() {
		pods = append(pods, desired.PodName(c.Name, int(i)))
	}
	server.SetNodes(nodesOf(c, pods)...) // first: the operator asks the broker as soon as a pod is ready
	if schedulers := tuning.Decide(c.Spec).Schedulers; schedulers != nil {
		n := int(*schedulers)
		server.SetRuntime(broker.Runtime{Schedulers: &n, SchedulersOnline: &n})
	}
	for _, name := range pods {
		createPod(t, podOf(set, name))
	}
	editStatus(t, set, func() {
		set.Status = appsv1.StatefulSetStatus{
			ObservedGeneration: set.Generation, Replicas: c.Spec.Nodes(), ReadyReplicas: c.Spec.Nodes(),
			UpdatedReplicas: c.Spec.Nodes(), CurrentRevision: firstRevision, UpdateRevision: firstRevision,
		}
	})
}

// setSeen plays the StatefulSet's controller, which has carried out what the StatefulSet says.
func setSeen(t *testing.T, c *v1alpha1.WorkloadCluster) {
	t.Helper()
	set := &appsv1.StatefulSet{}
	must(t, get(t, c.Namespace, c.Name, set))
	if set.Status.ObservedGeneration < set.Generation {
		set.Status.ObservedGeneration = set.Generation
		if err := kube.Status().Update(t.Context(), set); !apierrors.IsConflict(err) {
			must(t, err)
		}
	}
}

// firstRevision of every StatefulSet's template.
const firstRevision = "one"

func createPod(t *testing.T, pod *corev1.Pod) {
	t.Helper()
	status := pod.Status
	must(t, kube.Create(t.Context(), pod))
	pod.Status, pod.ResourceVersion = status, "" // unconditional: the operator may have annotated the pod already
	must(t, kube.Status().Update(t.Context(), pod))
}

func podOf(set *appsv1.StatefulSet, name string) *corev1.Pod {
	return operator.PodOf(set, name, firstRevision)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func get(t *testing.T, namespace, name string, into client.Object) error {
	t.Helper()
	return kube.Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: name}, into)
}

// onConflict retries a write for longer than the operator's longest burst of writes to one object.
var onConflict = wait.Backoff{Steps: 30, Duration: 20 * time.Millisecond, Jitter: 1}

// edit changes an object as a person would who tries again when somebody else was faster.
func edit(t *testing.T, object client.Object, change func()) {
	t.Helper()
	update(t, object, change, func() error { return kube.Update(t.Context(), object) })
}

// editStatus is edit for the status subresource.
func editStatus(t *testing.T, object client.Object, change func()) {
	t.Helper()
	update(t, object, change, func() error { return kube.Status().Update(t.Context(), object) })
}

func update(t *testing.T, object client.Object, change func(), write func() error) {
	t.Helper()
	must(t, retry.RetryOnConflict(onConflict, func() error {
		if err := get(t, object.GetNamespace(), object.GetName(), object); err != nil {
			return err
		}
		change()
		return write()
	}))
}

// checkInterval is the pause between two checks. Most checks ask the API server, and the suite is bound by the CPU.
const checkInterval = 200 * time.Millisecond

// eventually repeats a check until it holds.
func eventually(t *testing.T, what string, check func() error) {
	t.Helper()
	deadline := time.Now().Add(patience)
	for err := check(); err != nil; err = check() {
		if time.Now().After(deadline) {
			t.Fatalf("not within %s: %s: %v", patience, what, err)
		}
		time.Sleep(checkInterval)
	}
}

// watchFor is eventually for a state that passes by itself, which polling can miss. It watches the only object of a Kind in a namespace
// from now on; the function that it returns waits until some version of it has passed a check.
func watchFor[T client.Object](t *testing.T, namespace string, kind client.ObjectList) func(what string, check func(T) error) {
	t.Helper()
	versions, err := kube.Watch(t.Context(), kind, client.InNamespace(namespace))
	must(t, err)
	t.Cleanup(versions.Stop)
	return func(what string, check func(T) error) {
		t.Helper()
		last, timeout := errors.New("no version of the object"), time.After(patience)
		for last != nil {
			select {
			case event := <-versions.ResultChan():
				object, ok := event.Object.(T)
				if !ok {
					t.Fatalf("%s: the watch ended: %v", what, event.Object)
				}
				last = check(object)
			case <-timeout:
				t.Fatalf("not within %s: %s: %v", patience, what, last)
			}
		}
	}
}

// throughout repeats a check and wants it to hold each time: for four polls, and on a loaded machine until the objects of the test
// have been reconciled as often as on an idle one.
func throughout(t *testing.T, what string, check func() error) {
	t.Helper()
	const span = 4 * pollInterval
	began, lagging := time.Now(), reconciles.lagging(t, span)
	for {
		behind, elapsed := lagging(), time.Since(began)
		if err := check(); err != nil {
			t.Fatalf("%s: %v", what, err)
		}
		if elapsed >= span && len(behind) == 0 {
			return
		}
		if elapsed > patience {
			t.Fatalf("%s: not reconciled often enough within %s: %v", what, patience, behind)
		}
		time.Sleep(checkInterval)
	}
}

// conditionIs checks one condition.
func conditionIs(conditions []metav1.Condition, condition string, status metav1.ConditionStatus, reason string) error {
	for _, c := range conditions {
		if c.Type != condition {
			continue
		}
		if c.Status == status && c.Reason == reason {
			return nil
		}
		return fmt.Errorf("condition %s is %s, %s: %s", c.Type, c.Status, c.Reason, c.Message)
	}
	return fmt.Errorf("condition %s is absent", condition)
}

func ready(t *testing.T, c *v1alpha1.WorkloadCluster) error {
	if err := get(t, c.Namespace, c.Name, c); err != nil {
		return err
	}
	return conditionIs(c.Status.Conditions, v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady)
}

// eachObject calls f with every item of a list.
func eachObject(list client.ObjectList, f func(client.Object)) error {
	return meta.EachListItem(list, func(o runtime.Object) error {
		f(o.(client.Object))
		return nil
	})
}

// nodesOf are running broker nodes in the named pods, as tuned.
func nodesOf(c *v1alpha1.WorkloadCluster, pods []string) []broker.Node {
	settings := tuning.Decide(c.Spec)
	var out []broker.Node
	for _, pod := range pods {
		node := brokertest.Node(desired.NodeName(c.Namespace, c.Name, pod))
		node.MemoryLimit, node.DiskFreeLimit = settings.MemoryHighWatermark, settings.DiskFreeLimit
		out = append(out, node)
	}
	return out
}
