//go:build api

package controllers_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
)

var (
	configMapKind = corev1.SchemeGroupVersion.WithKind("ConfigMap")
	splitKinds    = []schema.GroupVersionKind{
		configMapKind, v1alpha1.GroupVersion.WithKind("ClusterSplit"), v1alpha1.GroupVersion.WithKind("QueueMigration"),
	}
	clusterKinds = []schema.GroupVersionKind{
		configMapKind, corev1.SchemeGroupVersion.WithKind("Secret"), corev1.SchemeGroupVersion.WithKind("Service"),
		corev1.SchemeGroupVersion.WithKind("ServiceAccount"), appsv1.SchemeGroupVersion.WithKind("StatefulSet"),
		{Group: "policy", Version: "v1", Kind: "PodDisruptionBudget"}, {Group: "networking.k8s.io", Version: "v1", Kind: "NetworkPolicy"},
		v1alpha1.GroupVersion.WithKind("WorkloadCluster"),
	}
)

// restorable is a namespace with its own manager, which is stopped during a restore.
type restorable struct {
	t         *testing.T
	namespace string
	stop      func() error
	// staleOwners keeps the owner references of the backup. Velero drops them.
	staleOwners bool
}

func newRestorable(t *testing.T) *restorable {
	t.Helper()
	r := &restorable{t: t, namespace: createNamespace(t)}
	managers.reserved.Store(r.namespace, true)
	r.start()
	t.Cleanup(func() { must(t, r.stop()) })
	return r
}

func (r *restorable) start() {
	r.t.Helper()
	stop, err := managers.start([]string{r.namespace}, time.Now, ownWorkers)
	must(r.t, err)
	r.stop = stop
}

func (r *restorable) list(kinds []schema.GroupVersionKind) (out []unstructured.Unstructured) {
	r.t.Helper()
	for i, kind := range kinds {
		if slices.Index(kinds, kind) == i {
			var list unstructured.UnstructuredList
			list.SetGroupVersionKind(kind.GroupVersion().WithKind(kind.Kind + "List"))
			must(r.t, kube.List(r.t.Context(), &list, client.InNamespace(r.namespace)))
			out = append(out, list.Items...)
		}
	}
	return out
}

// restore replaces all objects of some kinds by copies with a new UID and no status. No finalizer runs, and the brokers keep their state.
func (r *restorable) restore(kinds ...schema.GroupVersionKind) {
	t, stop := r.t, r.stop
	t.Helper()
	r.stop = func() error { return nil }
	must(t, stop())
	for _, saved := range r.list(kinds) {
		must(t, kube.Delete(t.Context(), saved.DeepCopy(), client.PropagationPolicy(metav1.DeletePropagationOrphan)))
		release := client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`))
		must(t, client.IgnoreNotFound(kube.Patch(t.Context(), saved.DeepCopy(), release)))
		fields := slices.DeleteFunc(saved.GetManagedFields(), func(e metav1.ManagedFieldsEntry) bool { return e.Subresource != "" })
		for _, field := range []string{"uid", "resourceVersion", "creationTimestamp", "generation", "managedFields"} {
			unstructured.RemoveNestedField(saved.Object, "metadata", field)
		}
		unstructured.RemoveNestedField(saved.Object, "status")
		if saved.GetKind() == "Job" { // the API server derives these from the UID
			unstructured.RemoveNestedField(saved.Object, "spec", "selector")
			for _, label := range []string{"controller-uid", batchv1.ControllerUidLabel} {
				unstructured.RemoveNestedField(saved.Object, "spec", "template", "metadata", "labels", label)
			}
		}
		if !r.staleOwners {
			saved.SetOwnerReferences(nil)
		}
		must(t, kube.Create(t.Context(), &saved))
		text, err := json.Marshal(fields) // Velero restores these with a patch
		must(t, err)
		patch := fmt.Appendf(nil, `{"metadata":{"managedFields":%s}}`, text)
		must(t, kube.Patch(t.Context(), &saved, client.RawPatch(types.MergePatchType, patch)))
	}
	r.start()
}

// restoreCluster also restores the cluster with its objects, and starts new pods.
func (r *restorable) restoreCluster(c *v1alpha1.WorkloadCluster, server *brokertest.Server, more ...schema.GroupVersionKind) {
	t := r.t
	t.Helper()
	r.restore(slices.Concat(clusterKinds, more)...)
	must(t, kube.DeleteAllOf(t.Context(), &corev1.Pod{}, client.InNamespace(r.namespace), client.GracePeriodSeconds(0)))
	*c = v1alpha1.WorkloadCluster{ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace, Name: c.Name}}
	playKubelet(t, c, server)
	eventually(t, "the restored cluster is ready", func() error {
		setSeen(t, c)
		return ready(t, c)
	})
}

// collectGarbage plays the garbage collector for the objects of a split: it deletes those whose owner no longer exists.
func (r *restorable) collectGarbage() {
	r.t.Helper()
	objects, exists := r.list(splitKinds), map[types.UID]bool{}
	for _, o := range objects {
		exists[o.GetUID()] = true
	}
	for _, o := range objects {
		owner := metav1.GetControllerOf(&o)
		if owner == nil || exists[owner.UID] || owner.Kind == "WorkloadCluster" {
			continue
		}
		if err := kube.Delete(r.t.Context(), &o, client.Preconditions{UID: new(o.GetUID())}); client.IgnoreNotFound(err) != nil {
			r.t.Log(err) // replaced meanwhile
		}
	}
}

// splitResumes waits until the restored split controls a migration with this ledger. The routes must not be written meanwhile.
func (r *restorable) splitResumes(s *v1alpha1.ClusterSplit, ledger string, routes *corev1.ConfigMap) {
	t := r.t
	t.Helper()
	unchanged := func() error {
		var now corev1.ConfigMap
		must(t, get(t, r.namespace, routes.Name, &now))
		if !reflect.DeepEqual(now.Data, routes.Data) || !reflect.DeepEqual(now.BinaryData, routes.BinaryData) {
			return fmt.Errorf("the routes were %s and are %s", routes.BinaryData, now.BinaryData)
		}
		return nil
	}
	eventually(t, "the split resumes at "+ledger, func() error {
		must(t, unchanged())
		r.collectGarbage()
		*s = v1alpha1.ClusterSplit{ObjectMeta: metav1.ObjectMeta{Namespace: s.Namespace, Name: s.Name}}
		var m v1alpha1.QueueMigration
		var part corev1.ConfigMap
		name := s.Name + "-runtime-1"
		must(t, get(t, s.Namespace, s.Name, s))
		if err := errors.Join(get(t, s.Namespace, name, &m), get(t, s.Namespace, name+"-routes", &part)); err != nil {
			return err
		}
		owned := metav1.IsControlledBy(&m, s) && metav1.IsControlledBy(&part, &m)
		if !owned || m.Status.Ledger != ledger || m.Spec.Cancel || s.Status.Plan == nil {
			return fmt.Errorf("owned: %t, migrations: %s, status: %+v", owned, migrationsOf(t, s), s.Status)
		}
		return nil
	})
	throughout(t, "the routes stay", unchanged)
}

// beginSplit leaves one queue watching for its consumers and one flipped.
func (r *restorable) beginSplit(old *brokertest.Server) *v1alpha1.ClusterSplit {
	t := r.t
	t.Helper()
	must(t, kube.Create(t.Context(), connectionSecret(r.namespace, "outside."+r.namespace+".svc:15671", "secret")))
	old.AddQueue(broker.Queue{VHost: "/", Name: "runtime.busy", Durable: true, Ready: new(int64(5)), Consumers: new(int64(1))})
	old.AddQueue(broker.Queue{VHost: "/", Name: "runtime.idle", Durable: true, Ready: new(int64(0)), Consumers: new(int64(0))})
	s := newSplit(r.namespace, func(s *v1alpha1.ClusterSplit) {
		s.Spec.Classes = s.Spec.Classes[:1]
		s.Spec.Migration.Quiet.Duration = time.Hour
	})
	must(t, kube.Create(t.Context(), s))
	splitIs(t, s, v1alpha1.ConditionExecutable, metav1.ConditionTrue, v1alpha1.ReasonAsExpected, "")
	edit(t, s, func() { s.Spec.ApprovedPlan = s.Status.Plan.Hash })
	return s
}

// routesAt waits until the routes of the split have these phases for its two queues.
func routesAt(t *testing.T, s *v1alpha1.ClusterSplit, busy, idle string) *corev1.ConfigMap {
	t.Helper()
	var routes corev1.ConfigMap
	eventually(t, "the routes are "+busy+" and "+idle, func() error {
		routes = corev1.ConfigMap{}
		if err := get(t, s.Namespace, s.Name+"-routes", &routes); err != nil {
			return err
		}
		var file struct {
			Classes, Queues map[string]struct{ Phase string }
		}
		must(t, json.Unmarshal(routes.BinaryData["routes.json"], &file))
		for queue, want := range map[string]string{"runtime.busy": busy, "runtime.idle": idle} {
			if phase := file.Queues[queue].Phase; phase != want && (phase != "" || file.Classes["runtime"].Phase != want) {
				return fmt.Errorf("%s; migrations: %s", routes.BinaryData["routes.json"], migrationsOf(t, s))
			}
		}
		return nil
	})
	return &routes
}

func TestRestoredSplitResumes(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"no owners", "stale owners", "with its target"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRestorable(t)
			r.staleOwners = name == "stale owners"
			old, c := outside(t, r.namespace, "outside", brokertest.V3), newCluster(r.namespace, "runtime", "4.3")
			target := startCluster(t, c, brokertest.V4)
			s := r.beginSplit(old)
			routes := routesAt(t, s, "Watching", "Flipped")
			if name == "with its target" {
				r.restoreCluster(c, target, splitKinds...)
				r.splitResumes(s, "WF", routes)
				splitIs(t, s, v1alpha1.ConditionMoved, metav1.ConditionFalse, v1alpha1.ReasonPlanStale, "was recreated")
				edit(t, s, func() { s.Spec.ApprovedPlan = s.Status.Plan.Hash })
			} else {
				r.restore(splitKinds...)
				r.splitResumes(s, "WF", routes)
			}

			target.SetCounts("/", "runtime.busy", 0, 0, 1)
			old.SetCounts("/", "runtime.busy", 0, 0, 0)
			edit(t, s, func() { s.Spec.Migration.Quiet.Duration = 15 * time.Second })
			routes = routesAt(t, s, "Settled", "Settled")
			told(t, s, "RMQ_RUNTIME_HOSTS=runtime."+r.namespace+".svc:5672")
			r.restore(splitKinds...)
			r.splitResumes(s, "MM", routes)
			splitIs(t, s, v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "all queues of the plan are on their targets")
		})
	}
}

func TestRestoredPolicyInARollout(t *testing.T) {
	t.Parallel()
	begin := func(t *testing.T, synchronised bool) (*restorable, *brokertest.Server, *v1alpha1.QueuePolicy) {
		r := newRestorable(t)
		c := newCluster(r.namespace, "legacy", "3.10")
		server := startCluster(t, c, brokertest.V3)
		for i := range 6 {
			server.AddQueue(broker.Queue{VHost: "/", Name: fmt.Sprint("orders.", i), Durable: true})
		}
		server.SetSynchronised(synchronised)
		p := newPolicy(c, "mirrors", haTwo, inBatches(3, 0))
		must(t, kube.Create(t.Context(), p))
		return r, server, p
	}
	restore := func(r *restorable, server *brokertest.Server, p *v1alpha1.QueuePolicy) []broker.Policy {
		eventually(r.t, "the first batch is written", func() error {
			if len(temporaryPolicies(server)) == 0 {
				return errors.New("no temporary policy")
			}
			return nil
		})
		before := server.Policies("/")
		r.restore(v1alpha1.GroupVersion.WithKind("QueuePolicy"))
		p.Status = v1alpha1.QueuePolicyStatus{}
		return before
	}
	stays := func(t *testing.T, server *brokertest.Server, before []broker.Policy) {
		throughout(t, "the policies stay", func() error {
			if now := server.Policies("/"); !reflect.DeepEqual(now, before) {
				return fmt.Errorf("they were %+v and are %+v", before, now)
			}
			return nil
		})
	}
	t.Run("the first rollout resumes", func(t *testing.T) {
		t.Parallel()
		r, server, p := begin(t, false)
		before := restore(r, server, p)
		policyIs(t, p, v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonSynchronising)
		stays(t, server, before)
		server.SetSynchronised(true)
		doneEverywhere(t, server, p, 6)
	})
	t.Run("the rollout of a change stops", func(t *testing.T) {
		t.Parallel()
		r, server, p := begin(t, true)
		doneEverywhere(t, server, p, 6)
		server.SetSynchronised(false)
		edit(t, p, func() { p.Spec.Replication.Mode = v1alpha1.HAThree })
		before := restore(r, server, p)
		policyIs(t, p, v1alpha1.ConditionConflict, metav1.ConditionTrue, v1alpha1.ReasonForeignPolicy)
		stays(t, server, before)
		server.SetSynchronised(true)
		edit(t, p, func() { haTwo(p) }) // the documented way out: adopt the broker's policy, then change it
		readyPolicy(t, p)
		edit(t, p, func() { p.Spec.Replication.Mode = v1alpha1.HAThree })
		doneEverywhere(t, server, p, 6)
	})
}

func TestRestoredBenchmarkCleansUpItsRun(t *testing.T) {
	t.Parallel()
	r := newRestorable(t)
	c := newCluster(r.namespace, "runtime", "4.3")
	server := startCluster(t, c, brokertest.V4)
	b := newBenchmark(c, "restored")
	must(t, kube.Create(t.Context(), b))
	g := generator{t: t, b: b, server: server, perSecond: 1000}
	g.begun(1)
	interrupted := b.Status.Active.ID
	r.restore(configMapKind, batchv1.SchemeGroupVersion.WithKind("Job"), v1alpha1.GroupVersion.WithKind("Benchmark"))
	b.Status = v1alpha1.BenchmarkStatus{}
	g.begun(1)
	if b.Status.Active.ID == interrupted {
		t.Fatal("the new run has the ID of the interrupted one")
	}
	nothingLeft(t, b, server, interrupted)
}

func TestRestoredClusterKeepsItsSecretsAndTemplate(t *testing.T) {
	t.Parallel()
	r := newRestorable(t)
	c := newCluster(r.namespace, "runtime", "4.3", func(c *v1alpha1.WorkloadCluster) {
		c.Spec.Limits = &v1alpha1.LimitsSpec{VHosts: []v1alpha1.VHostLimits{{Name: "/", MaxConnections: new(int32(100))}}}
	})
	server := startCluster(t, c, brokertest.V4)
	type state struct {
		admin, cookie map[string][]byte
		template      corev1.PodTemplateSpec
		lastGood      string
	}
	read := func() (out state) {
		eventually(t, "the cluster has its StatefulSet, limit and configuration", func() error {
			setSeen(t, c)
			var login, cookie corev1.Secret
			var set appsv1.StatefulSet
			must(t, errors.Join(get(t, c.Namespace, "runtime-admin", &login), get(t, c.Namespace, "runtime-erlang-cookie", &cookie),
				get(t, c.Namespace, c.Name, &set), get(t, c.Namespace, c.Name, c)))
			limit, good := limitOf(t, admin(t, server), "/"), c.Status.Configuration
			if !metav1.IsControlledBy(&set, c) || limit == nil || *limit != 100 || good == nil || good.LastGood == "" {
				return fmt.Errorf("owners: %v, limit: %v, configuration: %+v", set.OwnerReferences, limit, good)
			}
			out = state{login.Data, cookie.Data, set.Spec.Template, good.LastGood}
			return nil
		})
		return out
	}
	before := read()
	r.restoreCluster(c, server)
	if !reflect.DeepEqual(before, read()) {
		t.Error("a Secret, the pod template or the last good configuration has changed")
	}
}
