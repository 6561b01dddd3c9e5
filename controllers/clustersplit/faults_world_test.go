package clustersplit_test

import (
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/events"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/controllers/clustersplit"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/apply"
	"github.com/warren-mq/warren/internal/kube/stored"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/management"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

const (
	source, orders, rest = "source", "orders", "rest"
	pollInterval         = 30 * time.Second
	// shortestStep is the least time between two reconciles. Most would otherwise only wait.
	shortestStep = 16 * time.Second
)

const splitManifest = `{"metadata": {"name": "shop", "generation": 1}, "spec": {
	"source": {"connectionSecretRef": {"name": "source"}}, "maxMessageSize": "16Mi", "allowUnmirrored": true, "relays": "Always",
	"migration": {"quiet": "15s"},
	"classes": [
		{"name": "orders", "queues": ["^orders"], "queueType": "Classic", "service": true, "target": {"clusterRef": {"name": "orders"}}},
		{"name": "rest", "queues": [".*"], "queueType": "Classic", "target": {"clusterRef": {"name": "rest"}}}]}}`

// queuesOf are those of the applications, by vhost. Each is bound to the exchange events.
var queuesOf = map[string][]string{"/": {"orders.new", "mail"}, "billing": {"orders.paid"}}

// world is a source, two targets and Kubernetes, all in memory, with the real controller. It needs the clock of a synctest bubble.
type world struct {
	t         *testing.T
	namespace string
	brokers   map[string]*brokertest.Server
	// kube is for the test. The controller's calls pass the injector.
	kube       client.WithWatch
	injector   *injector
	controller *clustersplit.Reconciler
	// booted is when the node of each cluster started.
	booted map[string]time.Time
	// stage names what is happening to the split.
	stage string

	// writing makes each write to a broker and its check one step.
	writing  sync.Mutex
	promises promises
}

// schemas supply the defaults of the API server.
var schemas = sync.OnceValue(func() map[string]stored.Schema {
	all := map[string]stored.Schema{}
	for _, plural := range []string{"workloadclusters", "clustersplits"} {
		definition, err := os.ReadFile("../../config/crd/rabbitmq.warren.dev_" + plural + ".yaml")
		if err == nil {
			all[plural], err = stored.SchemaOf(definition)
		}
		if err != nil {
			panic(err)
		}
	}
	return all
})

// startBrokers has to run outside the bubble, whose clock would stop for their listeners.
func startBrokers(t *testing.T) map[string]*brokertest.Server {
	return map[string]*brokertest.Server{
		source: brokertest.New(t, brokertest.V4), orders: brokertest.New(t, brokertest.V4), rest: brokertest.New(t, brokertest.V4),
	}
}

func newWorld(t *testing.T, brokers map[string]*brokertest.Server, faults *injector) *world {
	// The fakes find the other end of a rehearsal by a name that derives from the namespace.
	w := &world{t: t, namespace: "n" + strings.ToLower(rand.Text()), brokers: brokers, injector: faults}
	w.booted = map[string]time.Time{source: time.Now(), orders: time.Now(), rest: time.Now()}
	w.promises = promises{routed: map[site]bool{}, accounts: map[site]bool{}, emptied: map[site]bool{}}

	scheme := runtime.NewScheme()
	w.must(errors.Join(corev1.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)))
	builder := fake.NewClientBuilder().WithScheme(scheme).WithStatusSubresource(&v1alpha1.ClusterSplit{})
	for name, values := range observe.PolicyIndexes {
		builder.WithIndex(&v1alpha1.QueuePolicy{}, name, func(o client.Object) []string { return values(o.(*v1alpha1.QueuePolicy)) })
	}
	w.kube = builder.Build()

	w.reportNodes()
	w.addSource()
	w.addTarget(orders)
	w.addTarget(rest)

	s := &v1alpha1.ClusterSplit{}
	w.must(schemas()["clustersplits"].Into([]byte(splitManifest), s))
	w.create(s)
	w.restartOperator()
	return w
}

func (w *world) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

func (w *world) create(o client.Object) {
	o.SetNamespace(w.namespace)
	o.SetUID(types.UID(o.GetName()))
	w.must(w.kube.Create(w.t.Context(), o))
}

func (w *world) get(name string, into client.Object) {
	w.must(w.kube.Get(w.t.Context(), client.ObjectKey{Namespace: w.namespace, Name: name}, into))
}

// admin returns a client of a broker whose calls do not pass the injector.
func (w *world) admin(name string) broker.Client {
	api, err := management.NewConnector(management.Options{Transport: direct{w.brokers[name]}}).Connect(w.brokers[name].Target(name))
	w.must(err)
	return api
}

func (w *world) addSource() {
	server, api := w.brokers[source], w.admin(source)
	w.must(api.PutUser(w.t.Context(), broker.User{Name: "app", Password: "secret"}))

	for vhost, queues := range queuesOf {
		w.addAccount(vhost)
		server.AddExchange(broker.Exchange{VHost: vhost, Name: "events", Type: "topic", Durable: true})
		for _, name := range queues {
			server.AddQueue(broker.Queue{VHost: vhost, Name: name, Durable: true})
			server.AddBinding(broker.Binding{VHost: vhost, Source: "events", Destination: name, RoutingKey: name})
		}
	}
	w.must(api.PutLimit(w.t.Context(), broker.Limit{Of: "/", Name: broker.MaxConnections, Value: connectionLimit}))

	w.create(&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: source}, Data: map[string][]byte{
		"managementUri": []byte("http://source." + w.namespace + ".svc:15672"), "username": []byte("guest"), "password": []byte("guest"),
	}})
}

// addAccount gives a vhost of the source the policy and the permission of the application.
func (w *world) addAccount(vhost string) {
	limit := map[string]any{"max-length": 1000, "overflow": "reject-publish"}
	w.brokers[source].SetPolicy(broker.Policy{VHost: vhost, Name: "limit", Pattern: "^orders", Definition: limit})
	w.must(w.admin(source).PermitAll(w.t.Context(), "app", vhost))
}

func (w *world) addTarget(name string) {
	c := &v1alpha1.WorkloadCluster{}
	manifest := fmt.Sprintf(`{"metadata": {"name": %q}, "spec": {"workloadClass": %[1]q, "version": "4.3", "replicas": 1}}`, name)
	w.must(schemas()["workloadclusters"].Into([]byte(manifest), c))
	c.Spec.Plugins = split.LinkPlugins()

	claim := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Name: desired.ClaimOfPod(c, name+"-0"),
		Labels: desired.SelectorLabels(name), Finalizers: []string{"kubernetes.io/pvc-protection"}}}
	w.create(claim)

	c.Status.Version = brokertest.V4
	c.Status.NodeVolumes = []v1alpha1.NodeVolume{{Name: name + "-0", UID: string(claim.UID)}}
	c.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionReady, Status: metav1.ConditionTrue}}
	w.create(c)

	w.create(&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: desired.AdminSecretName(name)},
		Data: map[string][]byte{desired.KeyAdminUser: []byte("guest"), desired.KeyAdminPassword: []byte("guest")}})
}

// reportNodes keeps the uptime of the nodes in step with the clock. They would otherwise seem to restart all the time.
func (w *world) reportNodes() {
	for name, server := range w.brokers {
		node := brokertest.Node(desired.NodeName(w.namespace, name, name+"-0"))
		*node.Uptime = time.Since(w.booted[name]).Milliseconds()
		if name != source {
			node.EnabledPlugins = append(node.EnabledPlugins, split.LinkPlugins()...)
			node.Applications = append(node.Applications, split.LinkPlugins()...)
		}
		server.SetNodes(node)
		server.ForgetRequests()
	}
}

// restartOperator forgets all that the controller has in memory.
func (w *world) restartOperator() {
	api := w.injector.intercept(w.kube)
	connector := management.NewConnector(management.Options{Transport: w})
	w.controller = &clustersplit.Reconciler{Options: reconciler.Options{
		Reader: observe.Reader{Cached: api, Direct: api, Connector: connector, Snapshots: observe.NewSnapshots(time.Now, pollInterval),
			ClusterSchema: schemas()["workloadclusters"]},
		Writer: apply.Writer{Client: api}, Events: &events.FakeRecorder{}, Now: time.Now, PollInterval: pollInterval,
	}}
}

// reconcile runs the controller once, and lets some time pass. A failure shows in the status.
func (w *world) reconcile(least time.Duration) {
	w.reportNodes()
	result, _ := w.controller.Reconcile(w.t.Context(), ctrl.Request{NamespacedName: client.ObjectKey{Namespace: w.namespace, Name: "shop"}})
	time.Sleep(max(least, result.RequeueAfter))
}

func (w *world) split() *v1alpha1.ClusterSplit {
	s := &v1alpha1.ClusterSplit{}
	w.get("shop", s)
	return s
}

func (w *world) edit(change func(*v1alpha1.ClusterSplitSpec)) {
	s := w.split()
	change(&s.Spec)
	s.Generation++
	w.must(w.kube.Update(w.t.Context(), s))
}
