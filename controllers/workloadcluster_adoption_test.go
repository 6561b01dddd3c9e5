//go:build api

package controllers_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/events"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/controllers/workloadcluster"
	"github.com/warren-mq/warren/internal/cluster/adoption/adoptiontest"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/apply"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/management"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// adoptable is a RabbitmqCluster named rabbitmq, whose selector matches the pods of every WorkloadCluster.
type adoptable struct {
	adoptiontest.Cluster
	t      *testing.T
	source *unstructured.Unstructured
	c      *v1alpha1.WorkloadCluster
	warren client.WithWatch
}

func adopting(namespace string) *v1alpha1.WorkloadCluster {
	return newCluster(namespace, "rabbitmq", "4.3", func(c *v1alpha1.WorkloadCluster) {
		c.Spec.Adopt, c.Spec.Storage.Size = &v1alpha1.AdoptSpec{From: v1alpha1.AdoptRabbitmqCluster}, resource.MustParse("1Gi")
	})
}

// run starts the objects of the previous operator, and a broker.
func (a *adoptable) run() {
	t, c := a.t, a.c
	must(t, client.IgnoreAlreadyExists(kube.Create(t.Context(), objectsIn(t, adoptiontest.Definition)[0])))
	a.source = objectsIn(t, fmt.Sprintf(`{apiVersion: rabbitmq.com/v1beta1, kind: RabbitmqCluster,
		metadata: {name: %s, namespace: %s, finalizers: [%s]}}`, c.Name, c.Namespace, adoptiontest.Finalizer))[0]
	eventually(t, "the API server has the Kind", func() error { return kube.Create(t.Context(), a.source) })
	a.Cluster = adoptiontest.Of(a.source, "rabbitmq:4.3")
	for _, o := range a.Objects() {
		must(t, kube.Create(t.Context(), o))
	}
	server := brokertest.New(t, brokertest.V4)
	api, err := server.Connector().Connect(server.Target("test"))
	must(t, err)
	must(t, api.PutUser(t.Context(), broker.User{Name: adoptiontest.Username, Password: adoptiontest.Password, Tags: []string{broker.Administrator}}))
	var nodes []broker.Node
	for i := range 3 {
		pod, claim := podOf(a.Set, desired.PodAt(c, i)), a.Set.Spec.VolumeClaimTemplates[0].DeepCopy()
		claim.Name = desired.ClaimOfPod(c, pod.Name)
		must(t, kube.Create(t.Context(), claim))
		createPod(t, pod)
		nodes = append(nodes, brokertest.Node(desired.NodeName(c.Namespace, c.Name, pod.Name)))
	}
	server.SetNodes(nodes...)
	brokers.set(c.Namespace, c.Name, server)
	createPod(t, podOf(a.Set, "neighbour-0"))
}

// reconcile is an operator that starts with no memory, and is killed after its first write.
func (a *adoptable) reconcile() {
	writes := 0
	once := func(write func() error) error {
		if writes++; writes > 1 {
			return errors.New("killed")
		}
		return write()
	}
	dying := interceptor.NewClient(a.warren, interceptor.Funcs{
		Apply: func(ctx context.Context, c client.WithWatch, o runtime.ApplyConfiguration, with ...client.ApplyOption) error {
			return once(func() error { return c.Apply(ctx, o, with...) })
		},
		Patch: func(ctx context.Context, c client.WithWatch, o client.Object, p client.Patch, with ...client.PatchOption) error {
			return once(func() error { return c.Patch(ctx, o, p, with...) })
		},
		Create: func(ctx context.Context, c client.WithWatch, o client.Object, with ...client.CreateOption) error {
			return once(func() error { return c.Create(ctx, o, with...) })
		},
		Delete: func(ctx context.Context, c client.WithWatch, o client.Object, with ...client.DeleteOption) error {
			return once(func() error { return c.Delete(ctx, o, with...) })
		},
		SubResourcePatch: func(ctx context.Context, c client.Client, name string, o client.Object, p client.Patch, with ...client.SubResourcePatchOption) error {
			return once(func() error { return c.SubResource(name).Patch(ctx, o, p, with...) })
		},
	})
	connector := brokertest.Network(brokers.route, management.Options{CallTimeout: callTimeout})
	r := &workloadcluster.Reconciler{PassTimeout: time.Minute, Options: reconciler.Options{
		Reader: observe.Reader{
			Cached: managers.sharedCache, Direct: a.warren, Connector: connector, Snapshots: observe.NewSnapshots(time.Now, pollInterval),
		},
		Writer: apply.Writer{Client: dying}, Connector: connector, Events: &events.FakeRecorder{}, Now: time.Now, PollInterval: pollInterval,
		ImageTemplate: "rabbitmq:{version}", Build: "suite",
	}}
	if _, err := r.Reconcile(a.t.Context(), ctrl.Request{NamespacedName: client.ObjectKeyFromObject(a.c)}); err != nil && writes < 2 {
		a.t.Log(err)
	}
}

// mostReconciles is twice what the longest stage of an adoption needs at one write for each reconcile.
const mostReconciles = 60

// until reconciles until a check holds. It plays the garbage collector, and the controller of the previous StatefulSet. The reconciles
// run one after another, so on a busy machine they can take longer than the suite's patience.
func (a *adoptable) until(what string, check func() error) {
	a.t.Helper()
	for count, began := 1, time.Now(); ; count++ {
		a.reconcile()
		set := &appsv1.StatefulSet{}
		switch err := get(a.t, a.c.Namespace, desired.StatefulSetName(a.c), set); {
		case err != nil:
		case !set.DeletionTimestamp.IsZero():
			must(a.t, kube.Patch(a.t.Context(), set, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`))))
		case set.Status.ObservedGeneration == 0 && metav1.IsControlledBy(set, a.source):
			editStatus(a.t, set, func() {
				set.Status = appsv1.StatefulSetStatus{ObservedGeneration: set.Generation, Replicas: 3, UpdatedReplicas: 3}
			})
		}
		err := check()
		if err == nil {
			a.t.Logf("%s: after %d reconciles in %s", what, count, time.Since(began).Round(time.Second))
			return
		}
		if count >= mostReconciles && time.Since(began) > patience {
			a.t.Fatalf("not after %d reconciles: %s: %v", count, what, err)
		}
		time.Sleep(checkInterval) // the reconciler reads informers, which have to see the last write
	}
}

func (a *adoptable) untilAdoptedIs(status metav1.ConditionStatus, reason string) {
	a.t.Helper()
	a.until("Adopted is "+reason, func() error {
		must(a.t, get(a.t, a.c.Namespace, a.c.Name, a.c))
		return conditionIs(a.c.Status.Conditions, v1alpha1.ConditionAdopted, status, reason)
	})
}

// approve reads the report, approves it, and reconciles until Warren's StatefulSet is there.
func (a *adoptable) approve() *appsv1.StatefulSet {
	t, c, set := a.t, a.c, &appsv1.StatefulSet{}
	before := a.snapshot()
	a.untilAdoptedIs(metav1.ConditionFalse, v1alpha1.ReasonWaitingForApproval)
	if now := a.snapshot(); !maps.Equal(now, before) || len(c.Finalizers) > 0 || len(c.Status.Adoption.Changes) == 0 {
		t.Fatalf("before the approval: %v, was %v; finalizers %v, report %+v", now, before, c.Finalizers, c.Status.Adoption)
	}
	edit(t, c, func() { c.Annotations = map[string]string{v1alpha1.AnnotationApproveUpdate: c.Status.PendingUpdate} })
	a.until("Warren has its StatefulSet", func() error {
		if err := get(t, c.Namespace, a.Set.Name, set); err != nil || set.Labels[v1alpha1.LabelCluster] == "" {
			return fmt.Errorf("not yet: %v", err)
		}
		return nil
	})
	return set
}

// snapshot has the UID, labels and selector of each object that is taken over, and whether the RabbitmqCluster owns it.
func (a *adoptable) snapshot() map[string]string {
	out := map[string]string{}
	for _, list := range []client.ObjectList{&corev1.PodList{}, &corev1.PersistentVolumeClaimList{}, &corev1.ServiceList{}, &corev1.SecretList{}} {
		must(a.t, kube.List(a.t.Context(), list, client.InNamespace(a.c.Namespace)))
		must(a.t, eachObject(list, func(o client.Object) {
			text := fmt.Sprint(o.GetUID(), o.GetLabels())
			if _, claim := o.(*corev1.PersistentVolumeClaim); !claim {
				text += fmt.Sprint(" owned: ", metav1.IsControlledBy(o, a.source))
			}
			if s, ok := o.(*corev1.Service); ok {
				text += fmt.Sprint(s.Spec.Selector, s.Spec.ClusterIP)
			}
			out[o.GetName()] = text
		}))
	}
	return out
}

// collectGarbage deletes what belonged to a deleted WorkloadCluster.
func (a *adoptable) collectGarbage() {
	kinds := []client.Object{&corev1.ConfigMap{}, &corev1.ServiceAccount{}, &policyv1.PodDisruptionBudget{}, &networkingv1.NetworkPolicy{}}
	for _, kind := range kinds {
		must(a.t, kube.DeleteAllOf(a.t.Context(), kind, client.InNamespace(a.c.Namespace), client.MatchingLabels{v1alpha1.LabelCluster: a.c.Name}))
	}
}

func TestAdoptionSurvivesKillsAbandonmentAndRestore(t *testing.T) {
	t.Parallel()
	namespace := newNamespace(t)
	managers.reserved.Store(namespace, true)
	eventually(t, "the shared manager runs", func() error { return managers.sharedCache.List(t.Context(), &v1alpha1.WorkloadClusterList{}) })
	warren, err := client.NewWithWatch(managers.config, client.Options{Scheme: kube.Scheme()})
	must(t, err)
	a := &adoptable{t: t, c: adopting(namespace), warren: warren}
	recreate := func() {
		a.c = adopting(namespace)
		must(t, kube.Create(t.Context(), a.c))
	}
	recreate()
	a.untilAdoptedIs(metav1.ConditionFalse, v1alpha1.ReasonAdoptionBlocked) // there is not even the Kind
	a.run()
	before := a.snapshot()

	a.approve()
	must(t, kube.Delete(t.Context(), a.c))
	a.until("the adoption is abandoned", func() error {
		if err := get(t, namespace, a.c.Name, a.c); !apierrors.IsNotFound(err) {
			return fmt.Errorf("the WorkloadCluster is still there: %v", err)
		}
		return nil
	})
	restored := &appsv1.StatefulSet{}
	must(t, errors.Join(get(t, namespace, a.Set.Name, restored), get(t, namespace, a.c.Name, a.source)))
	if now := a.snapshot(); !maps.Equal(now, before) || len(a.source.GetLabels())+len(a.source.GetAnnotations()) > 0 {
		t.Fatalf("after abandoning: %v\nwas %v\nRabbitmqCluster: %v", now, before, a.source)
	}
	if !metav1.IsControlledBy(restored, a.source) || !equality.Semantic.DeepEqual(restored.Spec, a.Set.Spec) {
		t.Fatalf("the StatefulSet is %v\nand was %v", restored, a.Set)
	}
	a.collectGarbage()

	recreate()
	set := a.approve()
	edit(t, a.c, func() { a.c.Finalizers = nil })
	must(t, kube.Delete(t.Context(), a.c))
	recreate() // from Git: without status, finalizer or approval
	a.untilAdoptedIs(metav1.ConditionFalse, v1alpha1.ReasonAdopting)
	a.collectGarbage()
	for i := range 3 {
		pod := podOf(set, desired.PodAt(a.c, i))
		must(t, kube.Delete(t.Context(), pod.DeepCopy(), client.GracePeriodSeconds(0)))
		createPod(t, pod)
	}
	a.untilAdoptedIs(metav1.ConditionTrue, v1alpha1.ReasonSafeToDelete)
	a.checkAdopted(before)

	must(t, kube.Delete(t.Context(), a.source))
	a.untilAdoptedIs(metav1.ConditionTrue, v1alpha1.ReasonAsExpected)
}

func (a *adoptable) checkAdopted(before map[string]string) {
	t, now := a.t, a.snapshot()
	for name, was := range before {
		uid, _, _ := strings.Cut(was, "map[")
		if strings.Contains(now[name], "owned: true") || !strings.HasPrefix(now[name], uid) && !strings.HasPrefix(name, a.Set.Name) {
			t.Errorf("%s is %s, and was %s", name, now[name], was)
		}
	}
	if now["neighbour-0"] != before["neighbour-0"] {
		t.Errorf("a pod that only matches the selector was changed: %s", now["neighbour-0"])
	}
	var service corev1.Service
	var cookie, admin corev1.Secret
	var claim corev1.PersistentVolumeClaim
	ns := a.c.Namespace
	must(t, errors.Join(get(t, ns, a.c.Name, &service), get(t, ns, a.Cookie.Name, &cookie), get(t, ns, a.c.Name+"-admin", &admin),
		get(t, ns, desired.ClaimName(a.c, 0), &claim), get(t, ns, a.c.Name, a.source)))
	if !maps.Equal(service.Spec.Selector, desired.SelectorLabels(a.c.Name)) || !metav1.IsControlledBy(&service, a.c) {
		t.Errorf("the Service selects %v, and belongs to %v", service.Spec.Selector, service.OwnerReferences)
	}
	if string(cookie.Data[desired.KeyErlangCookie]) != "cookie-of-before" || string(admin.Data["password"]) != adoptiontest.Password {
		t.Error("the cookie or the password has changed")
	}
	if metav1.IsControlledBy(&claim, a.source) || len(a.source.GetFinalizers()) > 0 {
		t.Errorf("the claim belongs to %v; the RabbitmqCluster has the finalizers %v", claim.OwnerReferences, a.source.GetFinalizers())
	}
}

func TestAdoptIsValidated(t *testing.T) {
	t.Parallel()
	namespace := newNamespace(t)
	managers.reserved.Store(namespace, true)
	rejected := func(err error, want string) {
		t.Helper()
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
	c, plain := adopting(namespace), newCluster(namespace, "plain", "4.3")
	c.Spec.Storage.Ephemeral = true
	rejected(kube.Create(t.Context(), c), "adopt needs volumes")
	c.Spec.Storage.Ephemeral = false
	must(t, errors.Join(kube.Create(t.Context(), c), kube.Create(t.Context(), plain)))
	c.Spec.Adopt, plain.Spec.Adopt = nil, c.Spec.Adopt
	rejected(kube.Update(t.Context(), c), "adopt cannot be added or removed")
	rejected(kube.Update(t.Context(), plain), "adopt cannot be added or removed")
}
