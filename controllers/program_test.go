//go:build api

package controllers_test

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/discovery"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/stored"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
	"github.com/warren-mq/warren/internal/reconciler/observe"
	"github.com/warren-mq/warren/test/audit"
	"github.com/warren-mq/warren/test/operator"
)

// samples of all Kinds, and the plural by which their definitions are called.
var samples = map[string]struct{ plural, file string }{
	"WorkloadCluster": {"workloadclusters", "workloadcluster-minimal.yaml"},
	"QueuePolicy":     {"queuepolicies", "queuepolicy-quorum.yaml"},
	"QueueMigration":  {"queuemigrations", "queuemigration.yaml"},
	"ClusterSplit":    {"clustersplits", "clustersplit.yaml"},
	"Benchmark":       {"benchmarks", "benchmark.yaml"},
	"WorkloadUser":    {"workloadusers", "workloaduser.yaml"},
	"WorkloadBackup":  {"workloadbackups", "workloadbackup.yaml"},
}

// lab has Warren's own program and an API server of its own.
type lab struct{ *operator.Lab }

var (
	// shared is started by the first test that needs it. TestMain closes it.
	shared     *operator.Lab
	openShared = sync.OnceValue(func() (err error) {
		shared, err = operator.NewLab()
		return err
	})
	// definitionsInUse guards the CustomResourceDefinitions of the shared lab.
	definitionsInUse sync.RWMutex
)

// sharedLab is for a test that stays in namespaces of its own.
func sharedLab(t *testing.T) lab {
	t.Helper()
	return lockedLab(t, definitionsInUse.RLocker())
}

// exclusiveLab is for a test that changes CustomResourceDefinitions: no other test uses the lab meanwhile.
func exclusiveLab(t *testing.T) lab {
	t.Helper()
	return lockedLab(t, &definitionsInUse)
}

func lockedLab(t *testing.T, lock sync.Locker) lab {
	t.Helper()
	must(t, openShared())
	lock.Lock()
	t.Cleanup(lock.Unlock)
	return lab{shared}
}

// start the program for a new namespace.
func (l lab) start(t *testing.T, s operator.Settings) *operator.Operator {
	t.Helper()
	s.Poll = pollInterval
	program, err := l.StartWith(s)
	must(t, err)
	t.Cleanup(func() {
		program.Stop()
		if t.Failed() {
			t.Logf("the program in namespace %s says\n%s", s.Namespace, program.LogEnd())
		}
	})
	return program
}

func (l lab) namespace(t *testing.T, name string) {
	t.Helper()
	must(t, l.Kube.Create(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}}))
}

func manifest(t *testing.T, path ...string) *unstructured.Unstructured {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(append([]string{"..", "config"}, path...)...))
	must(t, err)
	object := &unstructured.Unstructured{}
	must(t, yaml.Unmarshal(text, &object.Object))
	return object
}

func definition(t *testing.T, kind string) *unstructured.Unstructured {
	t.Helper()
	return manifest(t, "crd", "rabbitmq.warren.dev_"+samples[kind].plural+".yaml")
}

// serves tells whether the API server has a Kind.
func (l lab) serves(t *testing.T, kind string) bool {
	t.Helper()
	api, err := discovery.NewDiscoveryClientForConfig(l.Config)
	must(t, err)
	served, err := observe.Served(t.Context(), api)
	must(t, err)
	return served[kind]
}

// undefine removes a definition with all objects.
func (l lab) undefine(t *testing.T, kind string) {
	t.Helper()
	must(t, l.Kube.Delete(t.Context(), definition(t, kind)))
	eventually(t, "the API server does not have the Kind "+kind, func() error {
		objects := &unstructured.UnstructuredList{Object: map[string]any{"apiVersion": v1alpha1.GroupVersion.String(), "kind": kind}}
		if err := l.Kube.List(t.Context(), objects); err == nil { // nobody takes the finalizers off any more
			for i := range objects.Items {
				objects.Items[i].SetFinalizers(nil)
				_ = l.Kube.Update(t.Context(), &objects.Items[i])
			}
		}
		now := definition(t, kind)
		if err := l.Kube.Get(t.Context(), client.ObjectKeyFromObject(now), now); !apierrors.IsNotFound(err) {
			return errors.Join(errors.New("its definition is there"), err)
		}
		if l.serves(t, kind) {
			return errors.New("it is served")
		}
		return nil
	})
}

func (l lab) define(t *testing.T, definition *unstructured.Unstructured, kind string) {
	t.Helper()
	must(t, l.Kube.Create(t.Context(), definition))
	eventually(t, "the API server has the Kind "+kind, func() error {
		if !l.serves(t, kind) {
			return errors.New("it is not served")
		}
		return nil
	})
}

// create the sample of a Kind.
func (l lab) create(t *testing.T, namespace, kind string) {
	t.Helper()
	object := manifest(t, "samples", samples[kind].file)
	object.SetNamespace(namespace)
	eventually(t, "there is a "+kind, func() error { return client.IgnoreAlreadyExists(l.Kube.Create(t.Context(), object)) })
}

// lookedAfter tells whether the sample of a Kind has a status.
func (l lab) lookedAfter(t *testing.T, namespace, kind string) error {
	object := manifest(t, "samples", samples[kind].file)
	object.SetNamespace(namespace)
	if err := l.Kube.Get(t.Context(), client.ObjectKeyFromObject(object), object); err != nil {
		return err
	}
	if conditions, _, _ := unstructured.NestedSlice(object.Object, "status", "conditions"); len(conditions) == 0 {
		return fmt.Errorf("%s %s has no status", kind, object.GetName())
	}
	return nil
}

// TestAMissingDefinitionStopsNobodyElse: while one CustomResourceDefinition is missing, Warren looks after the objects of the other Kinds, says
// what is missing, and looks after the rest as soon as it is there (E8).
func TestAMissingDefinitionStopsNobodyElse(t *testing.T) {
	t.Parallel()
	l := exclusiveLab(t)
	for missing, waiting := range map[string][]string{
		"WorkloadCluster": {"WorkloadCluster", "QueuePolicy", "QueueMigration", "ClusterSplit", "Benchmark", "WorkloadUser", "WorkloadBackup"},
		"QueuePolicy":     {"QueuePolicy", "ClusterSplit"},
		"QueueMigration":  {"QueueMigration", "ClusterSplit"},
		"ClusterSplit":    {"ClusterSplit"},
		"Benchmark":       {"Benchmark"},
		"WorkloadUser":    {"WorkloadUser"},
		"WorkloadBackup":  {"WorkloadBackup"},
	} {
		t.Run(missing, func(t *testing.T) {
			namespace := "without-" + samples[missing].plural
			l.namespace(t, namespace)
			l.undefine(t, missing)
			program := l.start(t, operator.Settings{Namespace: namespace})
			for kind := range samples {
				if kind != missing {
					l.create(t, namespace, kind)
				}
			}
			watched := func(want int) error {
				n, err := program.Sum(t.Context(), "warren_kind_watched", nil)
				if err != nil || int(n) != want {
					return fmt.Errorf("%v Kinds are watched, wanted %d: %w", n, want, err)
				}
				return nil
			}
			eventually(t, "the other Kinds are looked after", func() error {
				for kind := range samples {
					if slices.Contains(waiting, kind) {
						continue
					}
					if err := l.lookedAfter(t, namespace, kind); err != nil {
						return err
					}
				}
				return watched(len(samples) - len(waiting))
			})
			if name := samples[missing].plural + ".rabbitmq.warren.dev"; strings.Count(program.Log(), name) != len(waiting) {
				t.Errorf("the log does not say once for each Kind that waits that %s is missing:\n%s", name, program.LogEnd())
			}
			l.define(t, definition(t, missing), missing)
			l.create(t, namespace, missing)
			eventually(t, "all Kinds are looked after", func() error {
				for kind := range samples {
					if err := l.lookedAfter(t, namespace, kind); err != nil {
						return err
					}
				}
				return watched(len(samples))
			})
			if strings.Contains(program.Log(), "older than the operator") {
				t.Errorf("the definitions are those of this version:\n%s", program.LogEnd())
			}
		})
	}
}

// TestAnOldDefinitionIsNamed: the API server drops fields that its CustomResourceDefinition does not have, and says nothing. Warren does (E8).
func TestAnOldDefinitionIsNamed(t *testing.T) {
	t.Parallel()
	l := exclusiveLab(t)
	l.undefine(t, "QueuePolicy")
	defer func() {
		l.undefine(t, "QueuePolicy")
		l.define(t, definition(t, "QueuePolicy"), "QueuePolicy")
	}()
	old := definition(t, "QueuePolicy")
	versions, _, err := unstructured.NestedSlice(old.Object, "spec", "versions")
	must(t, err)
	unstructured.RemoveNestedField(versions[0].(map[string]any), "schema", "openAPIV3Schema", "properties", "status", "properties", "rollout")
	must(t, unstructured.SetNestedSlice(old.Object, versions, "spec", "versions"))
	l.define(t, old, "QueuePolicy")
	text, err := yaml.Marshal(definition(t, "QueuePolicy").Object)
	must(t, err)
	schema, err := stored.SchemaOf(text)
	must(t, err)
	api, err := discovery.NewDiscoveryClientForConfig(l.Config)
	must(t, err)
	eventually(t, "the API server publishes the definition", func() error {
		dropped, err := observe.Dropped(t.Context(), api, map[string]stored.Schema{"QueuePolicy": schema})
		if err == nil && !slices.Equal(dropped["QueuePolicy"], []string{"status.rollout"}) {
			err = fmt.Errorf("dropped are %v", dropped)
		}
		return err
	})
	l.namespace(t, "old")
	program := l.start(t, operator.Settings{Namespace: "old"})
	eventually(t, "the log names the field", func() error {
		if log := program.Log(); !strings.Contains(log, "older than the operator") || !strings.Contains(log, "status.rollout") {
			return errors.New("it does not")
		}
		return nil
	})
}

// TestAWarrenForOneNamespaceNeedsARoleAlone: with --namespaces Warren asks for nothing that a Role in these namespaces cannot give, and leaves the others alone.
func TestAWarrenForOneNamespaceNeedsARoleAlone(t *testing.T) {
	t.Parallel()
	l := sharedLab(t)
	role, err := roleOfWarren()
	must(t, err)
	l.namespace(t, "ours")
	l.namespace(t, "theirs")
	l.create(t, "theirs", "WorkloadCluster")
	player, err := l.Play(t.Context(), "ours")
	must(t, err)
	log, err := l.Audit.Now()
	must(t, err)
	program := l.start(t, operator.Settings{Namespace: "ours", Rules: role.Rules})
	for kind := range samples {
		l.create(t, "ours", kind)
	}
	eventually(t, "all Kinds are looked after", func() error {
		for kind := range samples {
			if err := l.lookedAfter(t, "ours", kind); err != nil {
				return err
			}
		}
		var pods corev1.PodList
		if err := l.Kube.List(t.Context(), &pods, client.InNamespace("ours")); err != nil || len(pods.Items) != 3 {
			return fmt.Errorf("there are %d pods: %w", len(pods.Items), err)
		}
		return nil
	})
	stopping := &corev1.Pod{}
	must(t, l.Kube.Get(t.Context(), client.ObjectKey{Namespace: "ours", Name: "runtime-0"}, stopping))
	stopping.Finalizers = []string{"rabbitmq.warren.dev/held-by-a-test"}
	must(t, l.Kube.Update(t.Context(), stopping))
	must(t, l.Kube.Delete(t.Context(), stopping)) // has Warren ask whether the namespace goes
	asked := func(r audit.Request) bool { return r.Resource == "namespaces" && r.Name == "ours" && r.Code == 200 }
	eventually(t, "Warren has asked for its namespace", func() error {
		requests, err := log.Requests(operator.User)
		if err == nil && !slices.ContainsFunc(requests, asked) {
			err = fmt.Errorf("not among %d requests", len(requests))
		}
		return err
	})
	program.Stop()
	must(t, player.Stop())
	requests, err := log.Requests(operator.User)
	must(t, err)
	for _, request := range requests {
		if request.Code == 403 {
			t.Errorf("Warren may not %s", request)
		}
	}
	var theirs v1alpha1.WorkloadCluster
	must(t, l.Kube.Get(t.Context(), client.ObjectKey{Namespace: "theirs", Name: "runtime"}, &theirs))
	if len(theirs.Finalizers) > 0 || len(theirs.Status.Conditions) > 0 {
		t.Errorf("Warren looks after another namespace: %v, %v", theirs.Finalizers, theirs.Status.Conditions)
	}
}

// TestOneOfTwoWarrensWorks: of two replicas one leads. When it is killed, or cut off for longer than its lease, the other goes on where it was, nothing is done
// twice, and one that comes back ends without another word, but for the event that it has stopped.
func TestOneOfTwoWarrensWorks(t *testing.T) {
	t.Parallel()
	const policies = 20
	l := sharedLab(t)
	server := brokertest.New(t, brokertest.V4)
	must(t, l.Connect(t.Context(), "two", "outside", server.Target("outside")))
	start := func(user string) *operator.Operator {
		return l.start(t, operator.Settings{Namespace: "two", User: user, Arguments: []string{"--leader-elect", "--leader-election-namespace", "two"}})
	}
	leads := func(program *operator.Operator) func() error {
		return func() error {
			if n, err := program.Sum(t.Context(), "leader_election_master_status", nil); err != nil || n != 1 {
				return fmt.Errorf("its status is %v, %w", n, err)
			}
			return nil
		}
	}
	made := 0
	more := func(t *testing.T) {
		t.Helper()
		for range policies {
			made++
			p := &v1alpha1.QueuePolicy{ObjectMeta: metav1.ObjectMeta{Namespace: "two", Name: fmt.Sprintf("p%d", made)}}
			p.Spec.ConnectionSecretRef = &v1alpha1.LocalSecretReference{Name: "outside"}
			p.Spec.Pattern, p.Spec.Priority = fmt.Sprintf("^q%d$", made), int32(made)
			p.Spec.Replication.Mode = v1alpha1.ReplicationNone
			p.Spec.Limits = &v1alpha1.QueueLimits{MaxLength: new(int64(1000))}
			must(t, l.Kube.Create(t.Context(), p))
		}
	}
	done := func() error {
		var list v1alpha1.QueuePolicyList
		if err := l.Kube.List(t.Context(), &list, client.InNamespace("two")); err != nil {
			return err
		}
		for _, p := range list.Items {
			if !meta.IsStatusConditionTrue(p.Status.Conditions, v1alpha1.ConditionReady) {
				return fmt.Errorf("%s is not ready: %v", p.Name, p.Status.Conditions)
			}
		}
		return nil
	}
	once := func(t *testing.T) {
		t.Helper()
		writes := map[string]int{}
		for _, request := range server.Requests() {
			if request.Method != "GET" {
				writes[request.Method+" "+request.Path]++
			}
		}
		if len(writes) != made {
			t.Errorf("%d different writes to the broker for %d policies", len(writes), made)
		}
		for _, write := range slices.Sorted(maps.Keys(writes)) {
			if writes[write] != 1 {
				t.Errorf("%d times %s", writes[write], write)
			}
		}
	}

	first := start(operator.User)
	eventually(t, "the first leads", leads(first))
	second := start(operator.Second)
	more(t)
	first.Kill() // in the middle of it
	eventually(t, "the second leads", leads(second))
	eventually(t, "all policies are in force", done)
	once(t)

	third := start(operator.User)
	must(t, second.Freeze())
	more(t)
	eventually(t, "the third leads", leads(third))
	eventually(t, "all policies are in force", done)
	before, err := l.Audit.Now()
	must(t, err)
	must(t, second.Thaw())
	select {
	case <-second.Ended():
	case <-time.After(patience):
		t.Fatal("one that has lost its lease does not end")
	}
	once(t)
	requests, err := before.Requests(operator.Second)
	must(t, err)
	for _, request := range requests {
		// client-go says by an event of the lease that its holder has stopped, if the program lives long enough to send it.
		ofLease := request.Resource == "leases" || request.Resource == "events" && strings.HasPrefix(request.Name, "warren.rabbitmq.warren.dev.")
		if request.Writes() && request.Code < 300 && !ofLease {
			t.Errorf("without the lease it did %s", request)
		}
	}
}
