// Package observe reads Kubernetes and brokers once for each pass, into the input of the pure packages.
package observe

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/desired"
	"github.com/warren-mq/warren/internal/object"
	"github.com/warren-mq/warren/internal/status"
	"github.com/warren-mq/warren/internal/stored"
	"github.com/warren-mq/warren/internal/tuning"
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

// Cluster is what Kubernetes has of one WorkloadCluster.
type Cluster struct {
	StatefulSet *appsv1.StatefulSet
	Pods        []corev1.Pod // sorted by name
	Identity    desired.Identity
	Claims      []corev1.PersistentVolumeClaim // of the nodes' volumes, sorted by name
	Jobs        []batchv1.Job                  // of actions
	Budgets     []string                       // disruption budgets of others that select the pods too
	Backups     []*corev1.Secret               // of definitions, sorted by name and so by time, without what they hold
	// Live objects that carry the cluster's label, but for backups.
	Live map[object.Key]object.Object
	// Absent are those that the API server itself does not have.
	Absent map[object.Key]bool

	// through is the pod whose management API lists the queues; "" is the client Service.
	through string
}

// Cluster reads what Kubernetes has of c.
func (r Reader) Cluster(ctx context.Context, c *v1alpha1.WorkloadCluster) (Cluster, error) {
	var err error
	out := Cluster{Live: map[object.Key]object.Object{}, Absent: map[object.Key]bool{}}
	for _, list := range []client.ObjectList{
		&appsv1.StatefulSetList{}, &corev1.ServiceList{}, &corev1.ConfigMapList{}, &corev1.SecretList{},
		&corev1.ServiceAccountList{}, &policyv1.PodDisruptionBudgetList{}, &networkingv1.NetworkPolicyList{}, &rbacv1.RoleList{}, &rbacv1.RoleBindingList{},
	} {
		if err := r.live(ctx, list, out.Live, ofCluster(c)...); err != nil {
			return Cluster{}, err
		}
	}
	for key, obj := range out.Live {
		if secret, ok := obj.(*corev1.Secret); ok && desired.IsBackup(secret) {
			out.Backups = append(out.Backups, secret)
			delete(out.Live, key)
		}
	}
	slices.SortFunc(out.Backups, func(a, b *corev1.Secret) int { return strings.Compare(a.Name, b.Name) })
	var pods corev1.PodList
	if err := r.listOf(ctx, c, &pods, client.MatchingLabels(desired.SelectorLabels(c.Name))); err != nil {
		return Cluster{}, err
	}
	out.Pods = pods.Items
	slices.SortFunc(out.Pods, func(a, b corev1.Pod) int { return strings.Compare(a.Name, b.Name) })
	var claims corev1.PersistentVolumeClaimList
	if err := r.listOf(ctx, c, &claims, client.MatchingLabels(desired.SelectorLabels(c.Name))); err != nil {
		return Cluster{}, err
	}
	out.Claims = claims.Items
	slices.SortFunc(out.Claims, func(a, b corev1.PersistentVolumeClaim) int { return strings.Compare(a.Name, b.Name) })
	var jobs batchv1.JobList
	if err := r.listOf(ctx, c, &jobs, client.MatchingLabels(desired.ActionLabels(c.Name))); err != nil {
		return Cluster{}, err
	}
	out.Jobs = jobs.Items
	if out.Budgets, err = r.otherBudgets(ctx, c, out.Pods); err != nil {
		return Cluster{}, err
	}
	out.StatefulSet, _ = out.Live[object.Key{Kind: "StatefulSet", Name: desired.StatefulSetName(c.Name)}].(*appsv1.StatefulSet)
	out.Identity, err = r.identity(ctx, c, &out)
	return out, err
}

// listOf lists what the informers have of a cluster.
func (r Reader) listOf(ctx context.Context, c *v1alpha1.WorkloadCluster, list client.ObjectList, selector client.MatchingLabels) error {
	if err := r.Cached.List(ctx, list, append([]client.ListOption{selector}, ofCluster(c)...)...); err != nil {
		return fmt.Errorf("list %T: %w", list, err)
	}
	return nil
}

// otherBudgets are the disruption budgets that somebody else made for the pods of a cluster.
func (r Reader) otherBudgets(ctx context.Context, c *v1alpha1.WorkloadCluster, pods []corev1.Pod) (names []string, err error) {
	if len(pods) == 0 {
		return nil, nil
	}
	var budgets policyv1.PodDisruptionBudgetList
	if err := r.Cached.List(ctx, &budgets, client.InNamespace(c.Namespace), client.MatchingFields{IndexForeign: "true"}); err != nil {
		return nil, fmt.Errorf("list disruption budgets: %w", err)
	}
	for _, budget := range budgets.Items {
		selector, err := metav1.LabelSelectorAsSelector(budget.Spec.Selector)
		if err == nil && selector.Matches(labels.Set(pods[0].Labels)) { // the API server has refused what cannot be read
			names = append(names, budget.Name)
		}
	}
	slices.Sort(names)
	return names, nil
}

func ofCluster(c *v1alpha1.WorkloadCluster) []client.ListOption {
	return []client.ListOption{client.InNamespace(c.Namespace), client.MatchingFields{IndexCluster: c.Name}}
}

// identity asks the API server for what the informers do not have: a pass may come before they have what the last one
// made, and Secrets that are taken for absent would be made anew under the nodes that use them.
func (r Reader) identity(ctx context.Context, c *v1alpha1.WorkloadCluster, seen *Cluster) (desired.Identity, error) {
	var out desired.Identity
	for name, into := range map[string]**corev1.Secret{
		desired.CookieSecretName(c.Name): &out.Cookie,
		desired.AdminSecretName(c.Name):  &out.Admin,
	} {
		key := object.Key{Kind: "Secret", Name: name}
		if *into, _ = seen.Live[key].(*corev1.Secret); *into != nil {
			continue
		}
		var secret corev1.Secret
		found, err := r.direct(ctx, c.Namespace, name, &secret)
		if err != nil {
			return desired.Identity{}, err
		}
		if found {
			secret.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("Secret"))
			*into, seen.Live[key] = &secret, &secret
		}
		seen.Absent[key] = !found
	}
	var err error
	if out.Source, err = r.adminSource(ctx, c); err != nil {
		return desired.Identity{}, err
	}
	out.HasNodes, out.Leaving, err = r.dependents(ctx, c, seen)
	return out, err
}

// adminSource reads the Secret that somebody else keeps for the administrator. No informer has it.
func (r Reader) adminSource(ctx context.Context, c *v1alpha1.WorkloadCluster) (*desired.AdminSource, error) {
	if c.Spec.Admin == nil || c.Spec.Admin.SecretRef == nil {
		return nil, nil
	}
	var secret corev1.Secret
	name := c.Spec.Admin.SecretRef.Name
	found, err := r.direct(ctx, c.Namespace, name, &secret)
	if err != nil || !found {
		return desired.SourceOf(name, nil), err
	}
	return desired.SourceOf(name, &secret), nil
}

// direct asks the API server for one object.
func (r Reader) direct(ctx context.Context, namespace, name string, into client.Object) (found bool, err error) {
	err = r.Direct.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, into)
	if client.IgnoreNotFound(err) != nil {
		return false, fmt.Errorf("get %T %s: %w", into, name, err)
	}
	return err == nil, nil
}

// live adds to into what the informers have of a list.
func (r Reader) live(ctx context.Context, list client.ObjectList, into map[object.Key]object.Object, options ...client.ListOption) error {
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

// dependents tells whether volumes or a StatefulSet of the cluster exist, and whether they are those of an earlier
// cluster that Kubernetes is about to delete. It asks the API server when the informers have no StatefulSet, since new
// secrets for old volumes would lock everybody out.
func (r Reader) dependents(ctx context.Context, c *v1alpha1.WorkloadCluster, seen *Cluster) (exist, leaving bool, err error) {
	set := seen.StatefulSet
	if set == nil {
		set = &appsv1.StatefulSet{}
		name := desired.StatefulSetName(c.Name)
		found, err := r.direct(ctx, c.Namespace, name, set)
		if err != nil {
			return false, false, err
		}
		seen.Absent[object.Key{Kind: "StatefulSet", Name: name}] = !found
		if !found || set.Labels[v1alpha1.LabelCluster] != c.Name { // somebody else's of the same name
			set = nil
		}
	}
	if set != nil {
		owner := metav1.GetControllerOf(set)
		return true, owner != nil && owner.UID != c.UID, nil
	}
	var claims corev1.PersistentVolumeClaimList
	err = r.Direct.List(ctx, &claims, client.InNamespace(c.Namespace), client.MatchingLabels(desired.SelectorLabels(c.Name)))
	if err != nil {
		return false, false, fmt.Errorf("list volume claims: %w", err)
	}
	stays := func(claim corev1.PersistentVolumeClaim) bool { // a StatefulSet that is gone takes its claims along
		return claim.DeletionTimestamp.IsZero() && !slices.ContainsFunc(claim.OwnerReferences,
			func(o metav1.OwnerReference) bool {
				return o.Kind == "StatefulSet" && o.Name == desired.StatefulSetName(c.Name)
			})
	}
	return len(claims.Items) > 0, len(claims.Items) > 0 && !slices.ContainsFunc(claims.Items, stays), nil
}

// UnseenClaims are those that pods have got a host with, and that the informers do not have: a StatefulSet takes a claim of the right name as it is, without labels.
// Of a cluster that is being deleted, pods without a host count too.
func (r Reader) UnseenClaims(ctx context.Context, c *v1alpha1.WorkloadCluster, seen Cluster) (out []corev1.PersistentVolumeClaim, err error) {
	for _, pod := range seen.Pods {
		name := desired.ClaimOfPod(pod.Name)
		early := pod.Spec.NodeName == "" && c.DeletionTimestamp.IsZero() // the scheduler may be writing to the claim
		if c.Spec.Storage.Ephemeral || early || slices.ContainsFunc(seen.Claims, func(claim corev1.PersistentVolumeClaim) bool { return claim.Name == name }) {
			continue
		}
		var claim corev1.PersistentVolumeClaim
		found, err := r.direct(ctx, c.Namespace, name, &claim)
		if err != nil {
			return nil, err
		}
		if found {
			out = append(out, claim)
		}
	}
	return out, nil
}

// Unsettled is what becomes of a cluster's data against its spec if the cluster goes now: the changes that make it right, or else what
// Kubernetes has yet to carry out. The API server is asked, since informers may lag behind, and what is deleted does not come back.
func (r Reader) Unsettled(ctx context.Context, c *v1alpha1.WorkloadCluster) (edits []object.Edit, waits string, err error) {
	set := &appsv1.StatefulSet{}
	found, err := r.direct(ctx, c.Namespace, desired.StatefulSetName(c.Name), set)
	if err != nil {
		return nil, "", err
	}
	ours, goes := found && metav1.IsControlledBy(set, c), !c.DeletionTimestamp.IsZero()
	switch {
	case found && goes && len(set.OwnerReferences) == 0 && set.Labels[v1alpha1.LabelCluster] == c.Name:
		return nil, "", nil // the garbage collector has taken the owner off all that is to be left
	case ours && !set.DeletionTimestamp.IsZero():
		return nil, "the StatefulSet is made anew", nil
	case !ours && !goes && (desired.TakesData(c) || slices.Contains(c.Finalizers, v1alpha1.FinalizerPods)):
		return nil, "there is no StatefulSet yet", nil
	case !ours:
		set = nil
	}
	return r.unsettled(ctx, c, set)
}

func (r Reader) unsettled(ctx context.Context, c *v1alpha1.WorkloadCluster, set *appsv1.StatefulSet) (edits []object.Edit, waits string, err error) {
	secrets, err := r.secretsOfData(ctx, c)
	if err != nil {
		return nil, "", err
	}
	if edits = desired.SettleData(c, set, secrets...); len(edits) > 0 || set == nil {
		return edits, "", nil
	}
	if set.Status.ObservedGeneration < set.Generation {
		return nil, "the StatefulSet's controller has not seen its last change", nil
	}
	var claims corev1.PersistentVolumeClaimList
	if err := r.Direct.List(ctx, &claims, client.InNamespace(c.Namespace), client.MatchingLabels(desired.SelectorLabels(c.Name))); err != nil {
		return nil, "", fmt.Errorf("list volume claims: %w", err)
	}
	return desired.SettleClaims(c, set, claims.Items), "", nil
}

// guard is the binding of the policy in config/crd/data_guard.yaml.
const guard = "kept-data.rabbitmq.warren.dev"

// Guarded tells whether the API server refuses to delete clusters whose data would go against their spec. Who works in some namespaces only may not ask,
// and takes it for granted.
func (r Reader) Guarded(ctx context.Context) (bool, error) {
	binding := &metav1.PartialObjectMetadata{}
	binding.SetGroupVersionKind(admissionv1.SchemeGroupVersion.WithKind("ValidatingAdmissionPolicyBinding"))
	found, err := r.direct(ctx, "", guard, binding)
	if apierrors.IsForbidden(err) {
		return true, nil
	}
	return found, err
}

// secretsOfData are those without which a cluster's volumes are of no use, nil for one that is not there, and the backups of its definitions.
func (r Reader) secretsOfData(ctx context.Context, c *v1alpha1.WorkloadCluster) ([]*corev1.Secret, error) {
	secrets := []*corev1.Secret{{}, {}}
	for i, name := range []string{desired.CookieSecretName(c.Name), desired.AdminSecretName(c.Name)} {
		found, err := r.direct(ctx, c.Namespace, name, secrets[i])
		if err != nil {
			return nil, err
		}
		if !found {
			secrets[i] = nil
		}
	}
	backups, err := r.Backups(ctx, c)
	return append(secrets, backups...), err
}

// Ownerless are the changes after which pods and volumes that belong to nobody, while their StatefulSet is made anew, go with the cluster as its spec says;
// or else what Kubernetes has yet to carry out.
func (r Reader) Ownerless(ctx context.Context, c *v1alpha1.WorkloadCluster) (edits []object.Edit, waits string, err error) {
	set := &appsv1.StatefulSet{}
	found, err := r.direct(ctx, c.Namespace, desired.StatefulSetName(c.Name), set)
	if err != nil {
		return nil, "", err
	}
	if found && slices.Contains(set.Finalizers, metav1.FinalizerOrphanDependents) {
		return nil, "the StatefulSet has yet to let go of its pods", nil
	}
	of := []client.ListOption{client.InNamespace(c.Namespace), client.MatchingLabels(desired.SelectorLabels(c.Name))}
	var pods corev1.PodList
	if err := r.Direct.List(ctx, &pods, of...); err != nil {
		return nil, "", fmt.Errorf("list pods: %w", err)
	}
	var claims corev1.PersistentVolumeClaimList
	if !found { // a StatefulSet says what becomes of them
		if err := r.Direct.List(ctx, &claims, of...); err != nil {
			return nil, "", fmt.Errorf("list volume claims: %w", err)
		}
	}
	return desired.TakeAlong(c, pods.Items, claims.Items), "", nil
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
		found, err := r.direct(ctx, namespace, key.Name, there)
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

// Target says how to reach the cluster's management API, or an error if its credentials are not there.
func Target(c *v1alpha1.WorkloadCluster, admin *corev1.Secret) (broker.Target, error) {
	if admin == nil || len(admin.Data[desired.KeyAdminPassword]) == 0 {
		return broker.Target{}, fmt.Errorf("Secret %s with the administrator's credentials does not exist yet", desired.AdminSecretName(c.Name))
	}
	return broker.Target{
		Key:      string(c.UID),
		URL:      desired.ManagementURL(c.Namespace, c.Name, len(admin.Data[desired.KeyCA]) > 0),
		Username: string(admin.Data[desired.KeyAdminUser]),
		Password: string(admin.Data[desired.KeyAdminPassword]),
		CABundle: string(admin.Data[desired.KeyCA]),
		Hosts:    fmt.Sprintf("%s:%d", desired.ClientHost(c.Namespace, c.Name), desired.PortAMQP),
	}, nil
}

// Broker asks the management API, if there is a ready node that could answer.
func (r Reader) Broker(ctx context.Context, c *v1alpha1.WorkloadCluster, seen Cluster) status.Broker {
	target, err := Target(c, seen.Identity.Admin)
	if err != nil || !slices.ContainsFunc(seen.Pods, ready) {
		return status.Broker{}
	}
	return r.brokerAt(ctx, target)
}

func (r Reader) brokerAt(ctx context.Context, target broker.Target) status.Broker {
	out := status.Broker{Asked: true}
	api, err := r.Connector.Connect(target)
	if err != nil {
		out.Err = err
		return out
	}
	// One that does not answer is not asked again in this pass: each question to a dead cluster costs a worker its limit.
	if out.Overview, out.Err = api.Overview(ctx); out.Err == nil {
		out.Nodes, out.Err = api.Nodes(ctx)
	}
	return out
}

// Runtime asks the Prometheus endpoint of every ready node, all at once; a node that does not answer is left out, and
// all of them when the broker could not be asked.
func (r Reader) Runtime(ctx context.Context, c *v1alpha1.WorkloadCluster, seen Cluster, answered status.Broker) map[string]broker.Runtime {
	if !answered.Asked || broker.KindOf(answered.Err) == broker.Unavailable {
		return nil
	}
	authorities := string(seen.Identity.Admin.Data[desired.KeyCA])
	var (
		mu  sync.Mutex
		wg  sync.WaitGroup
		out = map[string]broker.Runtime{}
	)
	for _, pod := range seen.Pods {
		if !ready(pod) {
			continue
		}
		wg.Go(func() {
			figures, err := r.Connector.Runtime(ctx, desired.PrometheusURL(c.Namespace, c.Name, pod.Name, authorities != ""), authorities)
			if err != nil {
				return
			}
			mu.Lock()
			defer mu.Unlock()
			out[pod.Name] = figures
		})
	}
	wg.Wait()
	return out
}

// WithRuntime fills in what the management API does not say yet of a node that runs: it collects figures every 5 s, and the
// node itself has them from its start. What the API says stays.
func WithRuntime(c *v1alpha1.WorkloadCluster, pods []corev1.Pod, b status.Broker, runtime map[string]broker.Runtime) status.Broker {
	byNode := map[string]broker.Runtime{}
	for _, pod := range pods {
		byNode[desired.NodeName(c.Namespace, c.Name, pod.Name)] = runtime[pod.Name]
	}
	b.Nodes = slices.Clone(b.Nodes)
	for i := range b.Nodes {
		node := &b.Nodes[i]
		if !node.Running {
			continue
		}
		said := byNode[node.Name]
		node.MemoryUsed, node.MemoryLimit = cmp.Or(node.MemoryUsed, said.MemoryUsed), cmp.Or(node.MemoryLimit, said.MemoryLimit)
		node.DiskFreeLimit = cmp.Or(node.DiskFreeLimit, said.DiskFreeLimit)
		node.MemoryAlarm, node.DiskAlarm = cmp.Or(node.MemoryAlarm, said.MemoryAlarm), cmp.Or(node.DiskAlarm, said.DiskAlarm)
	}
	return b
}

// Tuning joins what Kubernetes and the broker say of each node's tuned values.
func Tuning(c *v1alpha1.WorkloadCluster, pods []corev1.Pod, b status.Broker, runtime map[string]broker.Runtime) []tuning.Observed {
	byName := map[string]broker.Node{}
	for _, node := range b.Nodes {
		if node.Running {
			byName[node.Name] = node
		}
	}
	out := make([]tuning.Observed, 0, len(pods))
	for _, pod := range pods {
		node := byName[desired.NodeName(c.Namespace, c.Name, pod.Name)]
		o := tuning.Observed{
			Node:                pod.Name,
			Schedulers:          runtime[pod.Name].Schedulers,
			SchedulersOnline:    runtime[pod.Name].SchedulersOnline,
			MemoryHighWatermark: node.MemoryLimit,
			DiskFreeLimit:       node.DiskFreeLimit,
			OpenFiles:           runtime[pod.Name].MaxOpenFiles,
		}
		o.CPULimit, o.MemoryLimit = containerLimits(pod)
		out = append(out, o)
	}
	return out
}

// containerLimits are the limits that the kubelet says are in force, in thousandths of a CPU and in bytes.
func containerLimits(pod corev1.Pod) (cpu, memory *int64) {
	for _, container := range pod.Status.ContainerStatuses {
		if container.Name != desired.ContainerName || container.Resources == nil {
			continue
		}
		if q, ok := container.Resources.Limits[corev1.ResourceCPU]; ok {
			n := q.MilliValue()
			cpu = &n
		}
		if q, ok := container.Resources.Limits[corev1.ResourceMemory]; ok {
			n := q.Value()
			memory = &n
		}
	}
	return cpu, memory
}

// AdminIsCurrent tells whether the administrator's Secret is still as the informers had it: they may be a moment late.
func (r Reader) AdminIsCurrent(ctx context.Context, seen Cluster) (bool, error) {
	var now corev1.Secret
	found, err := r.direct(ctx, seen.Identity.Admin.Namespace, seen.Identity.Admin.Name, &now)
	return found && now.ResourceVersion == seen.Identity.Admin.ResourceVersion, err
}

// ReadyPod is the name of a pod that is ready; "" if none is.
func ReadyPod(pods []corev1.Pod) string {
	if i := slices.IndexFunc(pods, ready); i >= 0 {
		return pods[i].Name
	}
	return ""
}

func ready(pod corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue
	})
}

// ReadyFor is how long all pods have been ready.
func ReadyFor(pods []corev1.Pod, now time.Time) time.Duration {
	var since time.Time
	for _, pod := range pods {
		i := slices.IndexFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool { return c.Type == corev1.PodReady })
		if i < 0 || pod.Status.Conditions[i].Status != corev1.ConditionTrue {
			return 0
		}
		if at := pod.Status.Conditions[i].LastTransitionTime.Time; at.After(since) {
			since = at
		}
	}
	return now.Sub(since)
}
