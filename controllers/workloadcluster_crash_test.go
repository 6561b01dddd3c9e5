package controllers_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/managedfields"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/controllers/workloadcluster"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/tuning"
	"github.com/warren-mq/warren/internal/kube/apply"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/management"
	"github.com/warren-mq/warren/internal/reconciler/observe"
	"github.com/warren-mq/warren/test/golden"
	"github.com/warren-mq/warren/test/operator"
)

// operated is Warren with one WorkloadCluster, and what Kubernetes and RabbitMQ make of it: they take a step after each pass, sooner or later.
type operated struct {
	life
	chance *rand.Rand
	server *brokertest.Server
	api    broker.Client // of somebody else
	warren *workloadcluster.Reconciler
	key    client.ObjectKey
	// informers have what there was a while ago.
	informers client.Client
	// members of the RabbitMQ cluster, by the volume that each has its data on.
	members map[string]types.UID
	// forgotten are volumes of former members, left are pods whose node has left its cluster while it ran.
	forgotten, left map[types.UID]bool
	uids            int
	fault           error
}

// ofKubelet holds a pod until its node has stopped.
const ofKubelet = "test/kubelet"

func newOperated(t *testing.T, seed uint64, edit func(*v1alpha1.WorkloadClusterSpec)) *operated {
	t.Helper()
	o := &operated{
		chance: rand.New(rand.NewPCG(seed, 11)), server: brokertest.New(t, brokertest.V4), key: client.ObjectKey{Namespace: "apps", Name: "runtime"},
		members: map[string]types.UID{}, forgotten: map[types.UID]bool{}, left: map[types.UID]bool{},
	}
	scheme := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{clientgoscheme.AddToScheme, v1alpha1.AddToScheme} {
		if err := add(scheme); err != nil {
			t.Fatal(err)
		}
	}
	o.life = newLife(t, func(builder *fake.ClientBuilder) {
		indexed(builder.WithScheme(scheme).WithStatusSubresource(&v1alpha1.WorkloadCluster{}))
	})
	c := &v1alpha1.WorkloadCluster{}
	golden.Stored(t, []byte("apiVersion: rabbitmq.warren.dev/v1alpha1\nkind: WorkloadCluster\nspec: {workloadClass: runtime, version: '4.3'}\n"),
		filepath.Join("..", "config", "crd", "rabbitmq.warren.dev_workloadclusters.yaml"), c)
	c.Namespace, c.Name, c.UID, c.Generation = o.key.Namespace, o.key.Name, "cluster", 1
	edit(&c.Spec)
	o.must(o.kube.Create(t.Context(), c))
	o.must(o.kube.Create(t.Context(), &admissionv1.ValidatingAdmissionPolicyBinding{ObjectMeta: metav1.ObjectMeta{Name: "kept-data.rabbitmq.warren.dev"}}))
	var err error
	o.api, err = o.server.Connector().Connect(o.server.Target("somebody"))
	o.must(err)
	o.sync()
	o.begin()
	return o
}

func indexed(builder *fake.ClientBuilder) {
	builder.WithTypeConverters(managedfields.NewDeducedTypeConverter())
	builder.WithIndex(&policyv1.PodDisruptionBudget{}, observe.IndexForeign, observe.IsForeign)
	for _, kind := range observe.KindsOfClusters() {
		builder.WithIndex(kind, observe.IndexCluster, observe.ClusterOf)
	}
	for name, values := range observe.PolicyIndexes {
		builder.WithIndex(&v1alpha1.QueuePolicy{}, name, func(o client.Object) []string { return values(o.(*v1alpha1.QueuePolicy)) })
	}
	for _, field := range []string{"involvedObject.uid", "reason"} { // nobody says anything here
		builder.WithIndex(&corev1.Event{}, field, func(client.Object) []string { return nil })
	}
}

func (o *operated) must(err error) {
	o.t.Helper()
	if err != nil {
		o.t.Fatalf("%v\n%s", err, strings.Join(o.story, "\n"))
	}
}

// sync brings the informers up to date.
func (o *operated) sync() {
	builder := fake.NewClientBuilder().WithScheme(o.kube.Scheme()).WithRESTMapper(o.kube.RESTMapper())
	indexed(builder)
	for _, object := range o.all(append(observe.KindsOfClusters(), &v1alpha1.WorkloadCluster{}, &v1alpha1.QueueMigration{})...) {
		builder.WithObjects(object)
	}
	o.informers = builder.Build()
}

// all objects of some kinds.
func (o *operated) all(kinds ...client.Object) (out []client.Object) {
	for _, kind := range kinds {
		gvk, err := apiutil.GVKForObject(kind, o.kube.Scheme())
		o.must(err)
		list, err := o.kube.Scheme().New(schema.GroupVersionKind{Group: gvk.Group, Version: gvk.Version, Kind: gvk.Kind + "List"})
		o.must(err)
		o.must(o.kube.List(o.t.Context(), list.(client.ObjectList)))
		o.must(meta.EachListItem(list, func(item runtime.Object) error {
			out = append(out, item.(client.Object))
			return nil
		}))
	}
	return out
}

// begin is a new process, that remembers nothing.
func (o *operated) begin() {
	connector := brokertest.Network(func(string) *brokertest.Server { return o.server }, management.Options{OnRequest: func(method, _ string) {
		if method != http.MethodGet {
			o.boundary()
		}
	}})
	options := o.options(connector)
	options.Reader.Cached, options.Writer = o.informers, apply.Writer{Client: interceptor.NewClient(o.kube, interceptor.Funcs{
		Apply: func(ctx context.Context, c client.WithWatch, object runtime.ApplyConfiguration, with ...client.ApplyOption) error {
			defer o.boundary()()
			return o.counted(func() error { return c.Apply(ctx, object, with...) })
		},
		Patch: func(ctx context.Context, c client.WithWatch, object client.Object, patch client.Patch, with ...client.PatchOption) error {
			defer o.boundary()()
			return o.counted(func() error { return c.Patch(ctx, object, patch, with...) })
		},
		Delete: func(ctx context.Context, _ client.WithWatch, object client.Object, with ...client.DeleteOption) error {
			defer o.boundary()()
			return o.remove(ctx, object, with...)
		},
		SubResourcePatch: func(ctx context.Context, c client.Client, name string, object client.Object, patch client.Patch, with ...client.SubResourcePatchOption) error {
			defer o.boundary()()
			if err := ctx.Err(); err != nil {
				return err
			}
			return c.SubResource(name).Patch(ctx, object, patch, with...)
		},
		SubResourceCreate: func(ctx context.Context, _ client.Client, _ string, object, _ client.Object, _ ...client.SubResourceCreateOption) error {
			defer o.boundary()()
			return o.evict(ctx, object)
		},
	})}
	options.ImageTemplate, options.Build = "rabbitmq:{version}", "test"
	o.warren = &workloadcluster.Reconciler{Options: options, PassTimeout: time.Minute}
}

// counted has a StatefulSet's generation grow with its spec.
func (o *operated) counted(write func() error) error {
	before := o.set()
	if err := write(); err != nil {
		return err
	}
	after := o.set()
	if before == nil || after == nil || equality.Semantic.DeepEqual(before.Spec, after.Spec) {
		return nil
	}
	if !equality.Semantic.DeepEqual(before.Spec.VolumeClaimTemplates[0].Spec, after.Spec.VolumeClaimTemplates[0].Spec) {
		after.Spec = before.Spec
		o.must(o.kube.Update(o.t.Context(), after))
		return apierrors.NewInvalid(appsv1.SchemeGroupVersion.WithKind("StatefulSet").GroupKind(), after.Name, nil)
	}
	after.Generation++
	o.must(o.kube.Update(o.t.Context(), after))
	return nil
}

// remove an object as the API server does: only the one that is meant, and a StatefulSet without its pods when that is asked for.
func (o *operated) remove(ctx context.Context, object client.Object, with ...client.DeleteOption) error {
	there := object.DeepCopyObject().(client.Object)
	if err := o.kube.Get(ctx, client.ObjectKeyFromObject(object), there); err != nil {
		return err
	}
	options := client.DeleteOptions{}
	options.ApplyOptions(with)
	if p := options.Preconditions; p != nil && (p.UID != nil && *p.UID != there.GetUID() || p.ResourceVersion != nil && *p.ResourceVersion != there.GetResourceVersion()) {
		return apierrors.NewConflict(schema.GroupResource{}, object.GetName(), errors.New("it is another one"))
	}
	if p := options.PropagationPolicy; p != nil && *p == metav1.DeletePropagationOrphan {
		there.SetFinalizers([]string{metav1.FinalizerOrphanDependents})
		o.must(o.kube.Update(ctx, there))
	}
	o.tell("delete %T %s", object, object.GetName())
	return o.kube.Delete(ctx, there)
}

// evict a pod, if none is away.
func (o *operated) evict(ctx context.Context, pod client.Object) error {
	for _, other := range o.all(&corev1.Pod{}) {
		if !isReady(other.(*corev1.Pod)) && other.GetName() != pod.GetName() {
			return apierrors.NewTooManyRequests("another one is away", 1)
		}
	}
	return o.remove(ctx, pod)
}

func isReady(pod *corev1.Pod) bool {
	return pod.DeletionTimestamp.IsZero() && slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue
	})
}

func (o *operated) set() *appsv1.StatefulSet {
	set := &appsv1.StatefulSet{}
	err := o.kube.Get(o.t.Context(), o.key, set)
	if apierrors.IsNotFound(err) {
		return nil
	}
	o.must(err)
	return set
}

func (o *operated) read() *v1alpha1.WorkloadCluster {
	c := &v1alpha1.WorkloadCluster{}
	o.must(client.IgnoreNotFound(o.kube.Get(o.t.Context(), o.key, c)))
	return c
}

// ask changes the spec, as a person does.
func (o *operated) ask(what string, change func(*v1alpha1.WorkloadClusterSpec)) {
	c := o.read()
	change(&c.Spec)
	c.Generation++
	o.must(o.kube.Update(o.t.Context(), c))
	o.tell("somebody asks for %s", what)
}

// pass once, and let the others take their steps.
func (o *operated) pass() {
	if o.chance.IntN(4) > 0 {
		o.sync()
	}
	o.warren.Reader.Cached = o.informers
	o.reconcile(o.warren, &v1alpha1.WorkloadCluster{ObjectMeta: metav1.ObjectMeta{Namespace: o.key.Namespace, Name: o.key.Name}}, o.begin)
	for _, object := range o.all(observe.KindsOfClusters()...) {
		if object.GetUID() == "" {
			object.SetUID(o.uid())
			o.must(o.kube.Update(o.t.Context(), object))
		}
	}
	for _, step := range []func(){o.letGo, o.controlPods, o.runPods, o.runJobs} {
		if o.chance.IntN(3) > 0 {
			step()
		}
	}
	o.answer()
}

func (o *operated) uid() types.UID {
	o.uids++
	return types.UID(fmt.Sprint("uid-", o.uids))
}

// letGo is the garbage collector, with a StatefulSet that is deleted without what it owns.
func (o *operated) letGo() {
	set := o.set()
	if set == nil || set.DeletionTimestamp.IsZero() {
		return
	}
	for _, object := range o.all(&corev1.Pod{}, &corev1.PersistentVolumeClaim{}) {
		object.SetOwnerReferences(slices.DeleteFunc(object.GetOwnerReferences(), func(r metav1.OwnerReference) bool { return r.UID == set.UID }))
		o.must(o.kube.Update(o.t.Context(), object))
	}
	set.Finalizers = nil
	o.must(o.kube.Update(o.t.Context(), set))
	o.tell("the StatefulSet is gone, its pods stay")
}

// controlPods is the StatefulSet's controller.
func (o *operated) controlPods() {
	set, ctx := o.set(), o.t.Context()
	if set == nil || !set.DeletionTimestamp.IsZero() {
		return
	}
	text, err := json.Marshal(set.Spec.Template)
	o.must(err)
	hash := fnv.New32a()
	_, _ = hash.Write(text)
	revision := fmt.Sprint(hash.Sum32())
	pods := map[string]*corev1.Pod{}
	for _, object := range o.all(&corev1.Pod{}) {
		if metav1.GetControllerOf(object) == nil {
			object.SetOwnerReferences([]metav1.OwnerReference{*metav1.NewControllerRef(set, appsv1.SchemeGroupVersion.WithKind("StatefulSet"))})
			o.must(o.kube.Update(ctx, object))
		}
		pods[object.GetName()] = object.(*corev1.Pod)
	}
	defer o.ownVolumes(set)
	for i := range 9 {
		name := desired.PodName(o.key.Name, i)
		switch pod := pods[name]; {
		case i < int(*set.Spec.Replicas) && pod == nil:
			o.claim(set, name)
			made := operator.PodOf(set, name, revision)
			made.UID, made.Finalizers, made.Status = o.uid(), []string{ofKubelet}, corev1.PodStatus{Phase: corev1.PodPending}
			o.must(o.kube.Create(ctx, made))
		case i >= int(*set.Spec.Replicas) && pod != nil && pod.DeletionTimestamp.IsZero():
			o.tell("%s is to stop", name)
			o.must(o.kube.Delete(ctx, pod))
		}
	}
	status := appsv1.StatefulSetStatus{ObservedGeneration: set.Generation, Replicas: *set.Spec.Replicas, UpdateRevision: revision, CurrentRevision: revision}
	if !equality.Semantic.DeepEqual(set.Status, status) {
		set.Status = status
		o.must(o.kube.Status().Update(ctx, set))
	}
}

// ownVolumes has the volumes of pods go with the StatefulSet if it says so, and no others.
func (o *operated) ownVolumes(set *appsv1.StatefulSet) {
	for _, pod := range o.all(&corev1.Pod{}) {
		claim := o.claim(nil, pod.GetName())
		claim.OwnerReferences = slices.DeleteFunc(claim.OwnerReferences, func(r metav1.OwnerReference) bool { return r.UID == set.UID })
		if set.Spec.PersistentVolumeClaimRetentionPolicy.WhenDeleted == appsv1.DeletePersistentVolumeClaimRetentionPolicyType {
			claim.OwnerReferences = append(claim.OwnerReferences, *metav1.NewControllerRef(set, appsv1.SchemeGroupVersion.WithKind("StatefulSet")))
		}
		o.must(o.kube.Update(o.t.Context(), claim))
	}
}

// claim of a pod, made if there is none and the StatefulSet is given.
func (o *operated) claim(set *appsv1.StatefulSet, pod string) *corev1.PersistentVolumeClaim {
	claim := &corev1.PersistentVolumeClaim{}
	err := o.kube.Get(o.t.Context(), client.ObjectKey{Namespace: o.key.Namespace, Name: desired.ClaimOfPod(&v1alpha1.WorkloadCluster{}, pod)}, claim)
	if err == nil || set == nil {
		return claim
	}
	template := set.Spec.VolumeClaimTemplates[0]
	claim.ObjectMeta = metav1.ObjectMeta{Namespace: o.key.Namespace, Name: desired.ClaimOfPod(&v1alpha1.WorkloadCluster{}, pod), Labels: template.Labels, UID: o.uid()}
	claim.Spec = *template.Spec.DeepCopy()
	claim.Status = corev1.PersistentVolumeClaimStatus{Phase: corev1.ClaimBound, Capacity: claim.Spec.Resources.Requests}
	o.must(o.kube.Create(o.t.Context(), claim))
	o.must(o.kube.Status().Update(o.t.Context(), claim))
	return claim
}

// runPods is the kubelet, and RabbitMQ in the pods.
func (o *operated) runPods() {
	ctx := o.t.Context()
	for _, object := range o.all(&corev1.Pod{}) {
		pod, node := object.(*corev1.Pod), desired.NodeName(o.key.Namespace, o.key.Name, object.GetName())
		switch {
		case o.chance.IntN(3) == 0:
		case !pod.DeletionTimestamp.IsZero():
			pod.Finalizers = nil
			o.must(o.kube.Update(ctx, pod))
			o.tell("%s has stopped", pod.Name)
		case !isReady(pod) && !o.left[pod.UID]:
			volume := o.claim(nil, pod.Name).UID
			if o.forgotten[volume] && o.fault == nil {
				o.fault = fmt.Errorf("%s starts with the data of a node that the others have forgotten", pod.Name)
			}
			o.members[node] = volume
			pod.Status = operator.PodOf(madeOf(pod), pod.Name, "").Status
			pod.Status.Conditions[0].LastTransitionTime = metav1.NewTime(o.time)
			o.must(o.kube.Status().Update(ctx, pod))
			o.tell("%s runs", pod.Name)
		}
	}
	for _, object := range o.all(&corev1.PersistentVolumeClaim{}) {
		if claim := object.(*corev1.PersistentVolumeClaim); !equality.Semantic.DeepEqual(claim.Status.Capacity, claim.Spec.Resources.Requests) {
			claim.Status.Capacity = claim.Spec.Resources.Requests
			o.must(o.kube.Status().Update(ctx, claim))
		}
	}
}

// madeOf is a StatefulSet with the template that a pod was made of.
func madeOf(pod *corev1.Pod) *appsv1.StatefulSet {
	set := &appsv1.StatefulSet{}
	set.Spec.Template = corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: pod.Labels}, Spec: pod.Spec}
	return set
}

// running are the pods whose nodes are there, by node.
func (o *operated) running() map[string]bool {
	out := map[string]bool{}
	for _, object := range o.all(&corev1.Pod{}) {
		pod := object.(*corev1.Pod)
		out[desired.NodeName(o.key.Namespace, o.key.Name, pod.Name)] = isReady(pod) && !o.left[pod.UID]
	}
	return out
}

// answer is what the broker says of its nodes.
func (o *operated) answer() {
	spec, config := o.read().Spec, &corev1.ConfigMap{}
	o.must(client.IgnoreNotFound(o.kube.Get(o.t.Context(), client.ObjectKey{Namespace: o.key.Namespace, Name: desired.ConfigMapName(o.key.Name)}, config)))
	if size, err := resource.ParseQuantity(config.Annotations[v1alpha1.AnnotationVolumeSize]); err == nil {
		spec.Storage.Size = size // that the volumes had before they grew
	}
	settings, running := tuning.Decide(spec), o.running()
	var nodes []broker.Node
	for name := range o.members {
		node := brokertest.Node(name)
		node.Running, node.MemoryLimit, node.DiskFreeLimit = running[name], settings.MemoryHighWatermark, settings.DiskFreeLimit
		nodes = append(nodes, node)
	}
	slices.SortFunc(nodes, func(a, b broker.Node) int { return strings.Compare(a.Name, b.Name) })
	o.server.SetNodes(nodes...)
	if settings.Schedulers != nil {
		n := int(*settings.Schedulers)
		o.server.SetRuntime(broker.Runtime{Schedulers: &n, SchedulersOnline: &n})
	}
}

// runJobs has the nodes do what Jobs tell them.
func (o *operated) runJobs() {
	for _, object := range o.all(&batchv1.Job{}) {
		job := object.(*batchv1.Job)
		if ended, _ := desired.JobEnd(job); !ended.IsZero() {
			continue
		}
		script := job.Spec.Template.Spec.Containers[0].Command[2]
		end := batchv1.JobComplete
		playMembersJob(o.server, job)
		for node := range o.members {
			forget := strings.Contains(script, "'forget_cluster_node' '"+node+"'")
			leave := strings.Contains(job.Name, "-leave-") && strings.Contains(script, "' '"+node+"' '")
			switch {
			case forget && o.running()[node]:
				end = batchv1.JobFailed
			case forget || leave && o.running()[node]:
				o.goes(node, leave)
			}
		}
		job.Status.Conditions = []batchv1.JobCondition{{Type: end, Status: corev1.ConditionTrue, LastTransitionTime: metav1.NewTime(o.time)}}
		o.must(o.kube.Status().Update(o.t.Context(), job))
		o.tell("%s: %s", job.Name, end)
	}
}

// goes: a node is a member no more, and what it had is lost.
func (o *operated) goes(node string, clean bool) {
	queues, err := o.api.Queues(o.t.Context(), "/")
	o.must(err)
	for i := range queues {
		q := &queues[i]
		switch {
		case q.Type == broker.Quorum && slices.Contains(q.Members, node) && len(q.Members) > 1:
			o.server.SetMember("/", q.Name, node, false)
		case q.Type == broker.Classic && q.Node == node && clean:
			return
		case q.Type == broker.Classic && q.Node == node || slices.Contains(q.Members, node):
			o.fault = fmt.Errorf("queue %s is lost with %s", q.Name, node)
		}
	}
	if !clean {
		o.forgotten[o.members[node]] = true
	}
	for _, object := range o.all(&corev1.Pod{}) {
		if desired.NodeName(o.key.Namespace, o.key.Name, object.GetName()) == node {
			pod := object.(*corev1.Pod)
			pod.Status.Conditions, o.left[pod.UID] = nil, true
			o.must(o.kube.Status().Update(o.t.Context(), pod))
		}
	}
	delete(o.members, node)
	o.tell("%s is a member no more", node)
}

// until it holds, passes are made.
func (o *operated) until(what string, missing func() string) error {
	for range 400 {
		if missing() == "" && o.fault == nil {
			return nil
		}
		if o.fault != nil {
			return o.fault
		}
		o.pass()
	}
	return fmt.Errorf("%s does not come true: %s", what, missing())
}

// well says what is not as the spec says.
func (o *operated) well() string {
	c := o.read()
	ready := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionReady)
	switch {
	case ready == nil || ready.ObservedGeneration != c.Generation:
		return "no status yet"
	case ready.Status != metav1.ConditionTrue && ready.Reason != v1alpha1.ReasonStopped:
		return ready.Reason + ": " + ready.Message
	case len(o.members) != int(c.Spec.Nodes()) && !c.Spec.Stopped():
		return fmt.Sprintf("%d members", len(o.members))
	case slices.Contains(c.Finalizers, v1alpha1.FinalizerPods):
		return "it is held"
	}
	return ""
}

// says is what is missing until a condition has a text.
func (o *operated) says(name, text string) func() string {
	return func() string {
		if is := meta.FindStatusCondition(o.read().Status.Conditions, name); is == nil || !strings.Contains(is.Message, text) {
			return fmt.Sprintf("%s is %+v", name, is)
		}
		return ""
	}
}

// leaves says what a deleted cluster leaves behind. What belongs to it, or to its StatefulSet, goes with it.
func (o *operated) leaves() string {
	if o.read().Name != "" {
		return "the cluster is there"
	}
	set := o.set()
	for _, pod := range o.all(&corev1.Pod{}) {
		owner := metav1.GetControllerOf(pod)
		if owner == nil || owner.Kind == "StatefulSet" && (set == nil || !set.DeletionTimestamp.IsZero()) {
			return pod.GetName() + " runs on"
		}
	}
	return ""
}

// Whatever was asked of a cluster before somebody deletes it, and whether Warren runs or not: its data go or stay as its spec says. Only what Warren never
// got to know may stay although it was to go.
func TestDataGoOrStayAsTheSpecSays(t *testing.T) {
	t.Parallel()
	var refused, alone int
	for seed := *firstSeed; seed < *firstSeed+max(1, *seeds); seed++ {
		o := newOperated(t, seed, func(*v1alpha1.WorkloadClusterSpec) {})
		o.dies = func() bool { return o.chance.IntN(60) == 0 }
		for range 1 + o.chance.IntN(6) {
			switch policy := []v1alpha1.DeletionPolicy{v1alpha1.RetainOnDelete, v1alpha1.DeleteOnDelete}[o.chance.IntN(2)]; o.chance.IntN(4) {
			case 0:
				o.change()
			case 1: // with a manifest that has none of Warren's finalizers
				c := o.read()
				if c.Spec.Storage.DeletionPolicy = policy; c.Status.OwnsData {
					c.Finalizers = nil
				}
				c.Generation++
				o.must(o.kube.Update(t.Context(), c))
				o.tell("somebody replaces it: %s", policy)
			default:
				o.ask(string(policy), func(spec *v1alpha1.WorkloadClusterSpec) { spec.Storage.DeletionPolicy = policy })
			}
			for range o.chance.IntN(25) {
				o.pass()
			}
		}
		if seed%4 == 0 {
			o.retainAtTheLastMoment()
		}
		c := o.read()
		keep, owns := c.Spec.Storage.DeletionPolicy == v1alpha1.RetainOnDelete, c.Status.OwnsData
		if keep && owns { // the API server refuses it, which TestDataThatAreToStay has it do
			refused++
			o.must(o.until("data that stay", func() string {
				return strings.Repeat("not yet", len(o.read().Finalizers)) + strings.TrimPrefix(fmt.Sprint(o.read().Status.OwnsData), "false")
			}))
			c = o.read()
		}
		knows := keep || owns || len(c.Finalizers) > 0
		if len(c.Finalizers) == 0 {
			alone++
		}
		o.delete(c)
		o.tell("somebody deletes it")
		o.must(o.until("the deletion", func() string { return o.read().Name }))
		goes := []types.UID{c.UID}
		if set := o.set(); set != nil && metav1.IsControlledBy(set, c) {
			goes = append(goes, set.UID)
		}
		for _, object := range o.all(&corev1.PersistentVolumeClaim{}, &corev1.Secret{}) {
			gone := slices.ContainsFunc(object.GetOwnerReferences(), func(r metav1.OwnerReference) bool { return slices.Contains(goes, r.UID) })
			if knows && gone == keep {
				t.Errorf("seed %d: %T %s: goes %v, and is to stay %v\n%s", seed, object, object.GetName(), gone, keep, strings.Join(o.story, "\n"))
			}
		}
		if t.Failed() {
			break
		}
	}
	if *seeds > 10 && (refused == 0 || alone == 0) {
		t.Errorf("%d deletions were refused, and %d did not need Warren", refused, alone)
	}
}

// retainAtTheLastMoment leaves a cluster that owns its data and is to keep it. Random edits seldom end there.
func (o *operated) retainAtTheLastMoment() {
	o.ask("Delete, without a pause", func(spec *v1alpha1.WorkloadClusterSpec) {
		spec.Storage.DeletionPolicy, spec.Paused = v1alpha1.DeleteOnDelete, false
	})
	o.must(o.until("data that go", func() string {
		if !o.read().Status.OwnsData {
			return "the cluster does not own them"
		}
		return ""
	}))
	o.ask("Retain", func(spec *v1alpha1.WorkloadClusterSpec) { spec.Storage.DeletionPolicy = v1alpha1.RetainOnDelete })
}

// Whatever a person asks of a cluster, one thing before the other is done, wherever Warren dies, and however late its informers are: nothing is lost, and
// in the end the cluster is as the spec says.
func TestWhateverIsAskedOfACluster(t *testing.T) {
	t.Parallel()
	for seed := *firstSeed; seed < *firstSeed+max(1, *seeds/4); seed++ { // each takes seconds
		o := newOperated(t, seed, func(spec *v1alpha1.WorkloadClusterSpec) {
			spec.ScaleIn.Volumes, spec.ScaleIn.EmptyClassicQueues = v1alpha1.DeleteOnDelete, v1alpha1.EmptyQueuesDelete
		})
		if err := o.live(); err != nil {
			t.Errorf("seed %d: %v\n%s", seed, err, strings.Join(o.story, "\n"))
			break
		}
	}
}

func (o *operated) live() error {
	if err := o.until("the first start", o.well); err != nil {
		return err
	}
	for i := range 4 {
		o.server.AddQueue(broker.Queue{VHost: "/", Name: fmt.Sprint("orders.", i), Type: broker.Quorum, Durable: true})
	}
	o.dies = func() bool { return o.chance.IntN(60) == 0 }
	for range 20 {
		o.change()
		for range o.chance.IntN(9) {
			if o.fault == nil {
				o.pass()
			}
		}
	}
	if o.chance.IntN(3) == 0 {
		o.delete(o.read())
		o.tell("somebody deletes it")
		return o.until("the deletion", o.leaves)
	}
	o.dies = func() bool { return false }
	o.server.Unavailable(false)
	o.server.RemoveQueue("/", "mail")
	n := int32(3 + o.chance.IntN(3)) // fewer are refused, since queues have three members
	o.ask(fmt.Sprint("an end with ", n, " nodes"), func(spec *v1alpha1.WorkloadClusterSpec) { spec.Paused, spec.Replicas = false, &n })
	return o.until("the end", o.well)
}

// change something.
func (o *operated) change() {
	switch o.chance.IntN(9) {
	case 0:
		o.ask("larger volumes", func(spec *v1alpha1.WorkloadClusterSpec) { spec.Storage.Size.Add(resource.MustParse("1Gi")) })
	case 1:
		o.ask("more CPU", func(spec *v1alpha1.WorkloadClusterSpec) { spec.Resources.Limits.CPU.Add(resource.MustParse("1")) })
	case 2:
		o.ask("a pause, or its end", func(spec *v1alpha1.WorkloadClusterSpec) { spec.Paused = !spec.Paused })
	case 3:
		silent := o.chance.IntN(2) == 0
		o.server.Unavailable(silent)
		o.tell("the broker is silent: %v", silent)
	case 4: // a queue on one node, with messages that somebody takes later
		node := desired.NodeName(o.key.Namespace, o.key.Name, desired.PodName(o.key.Name, o.chance.IntN(5)))
		if o.running()[node] {
			o.server.AddQueue(broker.Queue{VHost: "/", Name: "mail", Type: broker.Classic, Durable: true, Node: node, Messages: new(int64(3)), Ready: new(int64(3))})
			o.tell("a queue with messages is on %s", node)
		}
	case 5:
		o.server.RemoveQueue("/", "mail")
	default:
		n := []int32{0, 1, 2, 3, 3, 4, 5, 5}[o.chance.IntN(8)]
		o.ask(fmt.Sprint(n, " nodes"), func(spec *v1alpha1.WorkloadClusterSpec) { spec.Replicas = &n })
	}
}

// A pause that begins while the StatefulSet is made anew does not leave the pods without one: a node that stops would not come back.
func TestAPauseLeavesNoPodsAlone(t *testing.T) {
	t.Parallel()
	o := newOperated(t, 1, func(*v1alpha1.WorkloadClusterSpec) {})
	o.must(o.until("the first start", o.well))
	o.ask("larger volumes", func(spec *v1alpha1.WorkloadClusterSpec) { spec.Storage.Size.Add(resource.MustParse("1Gi")) })
	is := func(there bool) func() string {
		return func() string {
			if (o.set() != nil) != there {
				return "not yet"
			}
			return ""
		}
	}
	o.must(o.until("it is gone", is(false)))
	o.ask("a pause", func(spec *v1alpha1.WorkloadClusterSpec) { spec.Paused = true })
	o.must(o.until("it is there again", is(true)))
	o.must(o.until("the pods belong to it", func() string {
		if slices.Contains(o.read().Finalizers, v1alpha1.FinalizerPods) {
			return "not yet"
		}
		return ""
	}))
}

// A pause that begins when the broker has a new password, and the Secret not yet, keeps nobody out who reads the Secret.
func TestAPauseLeavesNoOldPassword(t *testing.T) {
	t.Parallel()
	o := newOperated(t, 1, func(*v1alpha1.WorkloadClusterSpec) {})
	o.must(o.until("the first start", o.well))
	admin := func() (username, password string) {
		secret := &corev1.Secret{}
		o.must(o.kube.Get(t.Context(), client.ObjectKey{Namespace: o.key.Namespace, Name: desired.AdminSecretName(o.key.Name)}, secret))
		return string(secret.Data[desired.KeyAdminUser]), string(secret.Data[desired.KeyAdminPassword])
	}
	username, former := admin()
	o.server.SetCredentials(username, former)
	var told atomic.Bool
	o.server.Observe(func(r brokertest.Request) {
		if r.Method == http.MethodPut && strings.HasPrefix(r.Path, "/api/users/") {
			told.Store(true)
		}
	})
	o.dies = told.Load
	o.ask("another password", func(spec *v1alpha1.WorkloadClusterSpec) { spec.Admin = &v1alpha1.AdminSpec{Rotation: "1"} })
	o.must(o.until("the broker has it", func() string {
		if !told.Load() {
			return "not yet"
		}
		return ""
	}))
	o.dies = func() bool { return false }
	o.ask("a pause", func(spec *v1alpha1.WorkloadClusterSpec) { spec.Paused = true })
	o.must(o.until("the Secret has it too", func() string {
		if _, now := admin(); now == former {
			return "not yet"
		}
		return ""
	}))
}

// Who deletes a cluster and leaves what belongs to it (kubectl delete --cascade=orphan) has nodes that can start again, although their data were to go with it.
func TestNodesThatAreLeftKeepTheirSecrets(t *testing.T) {
	t.Parallel()
	o := newOperated(t, 1, func(spec *v1alpha1.WorkloadClusterSpec) { spec.Storage.DeletionPolicy = v1alpha1.DeleteOnDelete })
	o.must(o.until("the first start", o.well))
	o.delete(o.read())
	ours := func(r metav1.OwnerReference) bool { return r.Kind == "WorkloadCluster" }
	for _, object := range o.all(observe.KindsOfClusters()...) { // as the garbage collector does
		object.SetOwnerReferences(slices.DeleteFunc(object.GetOwnerReferences(), ours))
		o.must(o.kube.Update(t.Context(), object))
	}
	o.must(o.until("the deletion", o.leaves))
	for _, object := range o.all(&corev1.Secret{}) {
		if slices.ContainsFunc(object.GetOwnerReferences(), ours) {
			t.Errorf("Secret %s goes with the cluster", object.GetName())
		}
	}
}

// Who asks for the nodes again that have just left, with volumes that were to go with them, gets new ones.
func TestNodesThatHaveJustLeftAreWantedAgain(t *testing.T) {
	t.Parallel()
	nodes := func(n int32) func(*v1alpha1.WorkloadClusterSpec) {
		return func(spec *v1alpha1.WorkloadClusterSpec) {
			spec.Replicas, spec.ScaleIn.Volumes = &n, v1alpha1.DeleteOnDelete
		}
	}
	o := newOperated(t, 1, nodes(4))
	o.must(o.until("the first start", o.well))
	o.ask("3 nodes", nodes(3))
	o.must(o.until("the fourth has left", func() string { return strings.Repeat("not yet", len(o.members)-3) }))
	o.ask("4 nodes again", nodes(4))
	o.must(o.until("there are four", o.well))
	o.ask("3 nodes", nodes(3))
	o.must(o.until("there are three", o.well))
	if claims := o.all(&corev1.PersistentVolumeClaim{}); len(claims) != 3 || o.read().Status.Scaling != nil {
		t.Errorf("%d volumes are there; status.scaling is %+v", len(claims), o.read().Status.Scaling)
	}
}

// With scaleIn.volumes Delete, a removed node's volume is also deleted if the scale-in ends before the next node is removed.
func TestAnUnfinishedScaleInDeletesTheVolumesOfRemovedNodes(t *testing.T) {
	t.Parallel()
	nodes := func(n int32) func(*v1alpha1.WorkloadClusterSpec) {
		return func(spec *v1alpha1.WorkloadClusterSpec) {
			spec.Replicas, spec.ScaleIn.Volumes = &n, v1alpha1.DeleteOnDelete
		}
	}
	for name, interrupt := range map[string]func(*operated){
		"reverted": func(o *operated) {
			o.must(o.until("the fourth node stops", func() string { return strings.Repeat("not yet", int(*o.set().Spec.Replicas)-3) }))
		},
		"refused": func(o *operated) {
			node := desired.NodeName(o.key.Namespace, o.key.Name, desired.PodName(o.key.Name, 3))
			o.server.AddQueue(broker.Queue{VHost: "/", Name: "mail", Type: broker.Classic, Durable: true, Node: node, Messages: new(int64(3))})
			o.must(o.until("the refusal", o.says(v1alpha1.ConditionNodesReady, "would lose: classic queue")))
			for range 5 {
				o.pass()
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := newOperated(t, 1, nodes(5))
			o.must(o.until("the first start", o.well))
			o.ask("3 nodes", nodes(3))
			o.must(o.until("the fifth node is removed", func() string { return strings.Repeat("not yet", len(o.members)-4) }))
			interrupt(o)
			o.ask("5 nodes again", nodes(5))
			o.must(o.until("there are five nodes", o.well))
		})
	}
}

// That five nodes may become three says nothing about one, also when that is asked for while a node is on its way out.
func TestFewerNodesStillAreJudgedAnew(t *testing.T) {
	t.Parallel()
	o := newOperated(t, 1, func(spec *v1alpha1.WorkloadClusterSpec) { spec.Replicas = new(int32(5)) })
	o.must(o.until("the first start", o.well))
	o.server.AddQueue(broker.Queue{VHost: "/", Name: "orders", Type: broker.Quorum, Durable: true})
	o.ask("3 nodes", func(spec *v1alpha1.WorkloadClusterSpec) { spec.Replicas = new(int32(3)) })
	o.must(o.until("the fifth stops", func() string { return strings.Repeat("not yet", int(*o.set().Spec.Replicas)-4) }))
	o.ask("2 nodes", func(spec *v1alpha1.WorkloadClusterSpec) { spec.Replicas = new(int32(2)) })
	o.must(o.until("the refusal", o.says(v1alpha1.ConditionNodesReady, "which has 3 members and would have 2")))
}

// A dry run saves no definitions, so the run that follows it does.
func TestDefinitionsAreSavedAfterADryRun(t *testing.T) {
	t.Parallel()
	o := newOperated(t, 1, func(spec *v1alpha1.WorkloadClusterSpec) {
		spec.Replicas, spec.ScaleIn.Mode = new(int32(4)), v1alpha1.ScaleInDryRun
	})
	o.must(o.until("the first start", o.well))
	o.ask("3 nodes", func(spec *v1alpha1.WorkloadClusterSpec) { spec.Replicas = new(int32(3)) })
	o.must(o.until("the verdict", o.says(v1alpha1.ConditionNodesReady, "would lose nothing")))
	o.ask("the real thing", func(spec *v1alpha1.WorkloadClusterSpec) { spec.ScaleIn.Mode = v1alpha1.ScaleInRun })
	o.must(o.until("there are three", o.well))
	if o.read().Status.DefinitionsBackup == nil {
		t.Error("a node has left, and no definitions were saved")
	}
}

// A pass whose broker is too slow for it ends, and says so.
func TestAPassThatRunsOutOfTimeReports(t *testing.T) {
	t.Parallel()
	o := newOperated(t, 1, func(*v1alpha1.WorkloadClusterSpec) {})
	o.must(o.until("the first start", o.well))
	o.server.Slow(time.Second)
	o.warren.PassTimeout = 50 * time.Millisecond
	o.must(o.until("the reason", o.says(v1alpha1.ConditionBrokerReachable, "the request timed out")))
}

// An upgrade that is asked for when a node has stopped for ever does not keep the others from forgetting it. And its volume stays in the way of a new node
// while the broker is silent.
func TestANodeThatHasLeftHoldsUpWhatItShould(t *testing.T) {
	t.Parallel()
	o := newOperated(t, 1, func(spec *v1alpha1.WorkloadClusterSpec) { spec.Replicas, spec.Version = new(int32(4)), "4.2" })
	o.server.SetOverview(broker.Overview{ClusterName: "fake", Node: "rabbit@fake-0", RabbitMQVersion: "4.2.9", ErlangVersion: "27.3"})
	o.must(o.until("the first start", o.well))
	o.ask("3 nodes", func(spec *v1alpha1.WorkloadClusterSpec) { spec.Replicas = new(int32(3)) })
	o.must(o.until("the fourth has stopped", func() string { return strings.Repeat("not yet", len(o.all(&corev1.Pod{}))-3) }))
	o.ask("an upgrade", func(spec *v1alpha1.WorkloadClusterSpec) { spec.Version = "4.3" })
	o.must(o.until("it waits", o.says(v1alpha1.ConditionReconciled, "is not running")))
	o.must(o.until("both are done", o.well))

	o.ask("4 nodes", func(spec *v1alpha1.WorkloadClusterSpec) { spec.Replicas = new(int32(4)) })
	o.must(o.until("the volume is named", o.says(v1alpha1.ConditionReconciled, "data-runtime-3")))
	o.sync()
	o.server.Unavailable(true)
	for range 10 {
		o.pass()
	}
	if n := *o.set().Spec.Replicas; n != 3 {
		t.Errorf("%d nodes", n)
	}
}

// A queue that a migration has taken away does not come back by the definitions of its source.
func TestAQueueThatHasMovedIsNotImported(t *testing.T) {
	t.Parallel()
	o := newOperated(t, 1, func(spec *v1alpha1.WorkloadClusterSpec) {
		spec.DefinitionsFrom = &v1alpha1.DefinitionsSource{ConfigMapRef: &v1alpha1.LocalReference{Name: "old"}}
	})
	old := metav1.ObjectMeta{Namespace: o.key.Namespace, Name: "old"}
	m := &v1alpha1.QueueMigration{ObjectMeta: old}
	m.Spec.Source.ClusterRef, m.Spec.Target.ClusterRef = &v1alpha1.PolicyClusterReference{Name: o.key.Name}, &v1alpha1.PolicyClusterReference{Name: "new"}
	m.Spec.VHost, m.Spec.Queues, m.Status.Ledger = "/", []v1alpha1.MigratedQueue{{Name: "moved"}}, "M"
	o.must(o.kube.Create(t.Context(), m))
	o.must(o.kube.Create(t.Context(), &corev1.ConfigMap{ObjectMeta: old, Data: map[string]string{
		"definitions.json": `{"vhosts":[{"name":"/"}],"queues":[{"vhost":"/","name":"moved","durable":true},{"vhost":"/","name":"stays","durable":true}]}`,
	}}))
	o.must(o.until("the first start", o.well))
	if queues, err := o.api.Queues(t.Context(), "/"); err != nil || len(queues) != 1 || queues[0].Name != "stays" {
		t.Errorf("queues %+v: %v", queues, err)
	}
}
