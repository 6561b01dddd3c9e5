package benchmark

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/bench"
	"github.com/warren-mq/warren/internal/bench/job"
	"github.com/warren-mq/warren/internal/bench/plan"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// IndexBenchmarkCluster is the name of the informer index of Benchmarks by their cluster's name.
const IndexBenchmarkCluster = "spec.clusterRef.name"

// observed is what Kubernetes has of one Benchmark and its cluster.
type observed struct {
	// Cluster is nil when there is none that lives.
	Cluster  *v1alpha1.WorkloadCluster
	Policies []v1alpha1.QueuePolicy
	// Claim of spec.history.volumeClaimRef; nil when there is none, or none is named.
	Claim *corev1.PersistentVolumeClaim
	// Unheard says why the channel of spec.notify could not be told; "" if it could, or there is none.
	Unheard string
	// Job and pods of the active run.
	Job  *batchv1.Job
	Pods []corev1.Pod
	// Refused is why the API server rejects a pod of that Job; "" if it does not.
	Refused string
	// Live objects of all its runs, without the data of ConfigMaps.
	Live map[object.Key]object.Object
}

// observeRun reads what Kubernetes has of b.
func observeRun(ctx context.Context, r observe.Reader, b *v1alpha1.Benchmark) (observed, error) {
	out := observed{Live: map[object.Key]object.Object{}}
	var cluster v1alpha1.WorkloadCluster
	err := r.Cached.Get(ctx, client.ObjectKey{Namespace: b.Namespace, Name: b.Spec.ClusterRef.Name}, &cluster)
	if client.IgnoreNotFound(err) != nil {
		return out, err
	}
	if err == nil && cluster.DeletionTimestamp.IsZero() {
		out.Cluster = &cluster
	}
	if out.Policies, err = policiesFor(ctx, r, out.Cluster); err != nil {
		return out, err
	}
	for _, list := range []client.ObjectList{
		&batchv1.JobList{}, &corev1.ConfigMapList{}, &corev1.ServiceAccountList{}, &rbacv1.RoleList{}, &rbacv1.RoleBindingList{},
	} {
		if err := r.Live(ctx, list, out.Live, client.InNamespace(b.Namespace), client.MatchingLabels{v1alpha1.LabelBenchmark: b.Name}); err != nil {
			return out, err
		}
	}
	if b.Spec.Notify != nil {
		switch _, err := Secret(ctx, r, b.Namespace, b.Spec.Notify.WebhookSecretRef); {
		case errors.Is(err, errAbsent):
			out.Unheard = err.Error()
		case err != nil:
			return out, err
		}
	}
	if out.Claim, err = claim(ctx, r, b); err != nil || b.Status.Active == nil {
		return out, err
	}
	return out, run(ctx, r, b, &out)
}

// policiesFor a cluster are the QueuePolicies that are for it. Without their definition there are none, and a run too many may follow.
func policiesFor(ctx context.Context, r observe.Reader, c *v1alpha1.WorkloadCluster) (out []v1alpha1.QueuePolicy, err error) {
	if c == nil || !r.Kinds.Has("QueuePolicy") {
		return nil, nil
	}
	all, err := r.PoliciesOf(ctx, c)
	for _, p := range all {
		if policy.IsFor(p, c) {
			out = append(out, *p)
		}
	}
	return out, err
}

// claim that the spec names; nil when there is none. It is somebody's, and no informer has it.
func claim(ctx context.Context, r observe.Reader, b *v1alpha1.Benchmark) (*corev1.PersistentVolumeClaim, error) {
	ref := b.Spec.History.VolumeClaimRef
	if ref == nil {
		return nil, nil
	}
	var claims corev1.PersistentVolumeClaimList
	err := r.Direct.List(ctx, &claims, client.InNamespace(b.Namespace), client.MatchingFields{"metadata.name": ref.Name})
	if err != nil {
		return nil, fmt.Errorf("list PersistentVolumeClaims: %w", err)
	}
	for i := range claims.Items {
		if claims.Items[i].Name == ref.Name {
			return &claims.Items[i], nil
		}
	}
	return nil, nil
}

// run adds the Job and the pods of the active run. A Job that the informers do not have may just have been made.
func run(ctx context.Context, r observe.Reader, b *v1alpha1.Benchmark, out *observed) error {
	name := job.RunName(b.Name, b.Status.Active.ID)
	out.Job, _ = out.Live[object.Key{Kind: "Job", Name: name}].(*batchv1.Job)
	if out.Job == nil && b.Status.Active.Step != v1alpha1.RunStarting {
		var there batchv1.Job
		found, err := r.Get(ctx, b.Namespace, name, &there)
		if err != nil {
			return err
		}
		if found && there.Labels[v1alpha1.LabelRun] == b.Status.Active.ID {
			there.SetGroupVersionKind(batchv1.SchemeGroupVersion.WithKind("Job"))
			out.Job = &there
		}
	}
	var pods corev1.PodList
	err := r.Cached.List(ctx, &pods, client.InNamespace(b.Namespace), client.MatchingLabels{v1alpha1.LabelRun: b.Status.Active.ID})
	if err != nil {
		return fmt.Errorf("list pods: %w", err)
	}
	out.Pods = pods.Items
	if out.Job != nil {
		out.Refused, err = r.JobRefused(ctx, out.Job)
	}
	return err
}

// Busy is another Benchmark that has a run on the same cluster; "" for none. The API server is asked and not the
// informers, since two Benchmarks may want to start at once.
func Busy(ctx context.Context, r observe.Reader, b *v1alpha1.Benchmark) (string, error) {
	var all v1alpha1.BenchmarkList
	if err := r.Direct.List(ctx, &all, client.InNamespace(b.Namespace)); err != nil {
		return "", fmt.Errorf("list Benchmarks: %w", err)
	}
	for _, other := range all.Items {
		if other.Name != b.Name && other.Spec.ClusterRef == b.Spec.ClusterRef && other.Status.Active != nil {
			return other.Name, nil
		}
	}
	return "", nil
}

// Hosts are the machines on which the nodes of a cluster run, one for each; none where Warren may not see them, or one is not there.
func Hosts(ctx context.Context, r observe.Reader, c *v1alpha1.WorkloadCluster) ([]corev1.Node, error) {
	var out []corev1.Node
	for _, node := range c.Status.Nodes {
		if r.Namespaced || node.HostNode == "" {
			return nil, nil
		}
		var found corev1.NodeList
		err := r.Direct.List(ctx, &found, client.MatchingFields{"metadata.name": node.HostNode})
		if apierrors.IsForbidden(err) || err == nil && len(found.Items) != 1 {
			return nil, nil
		}
		if err != nil {
			return nil, fmt.Errorf("list nodes: %w", err)
		}
		out = append(out, found.Items[0])
	}
	return out, nil
}

// RunPlan is what was recorded when the active run was launched. One that somebody made anew, and that cannot be read, is found and
// empty.
func RunPlan(ctx context.Context, r observe.Reader, b *v1alpha1.Benchmark) (p job.Plan, found bool, err error) {
	var made corev1.ConfigMap
	found, err = r.Get(ctx, b.Namespace, job.PlanName(job.RunName(b.Name, b.Status.Active.ID)), &made)
	if err != nil || !found {
		return job.Plan{}, false, err
	}
	if p, err = job.DecodePlan([]byte(made.Data[job.KeyPlan])); err != nil || p.RunID != b.Status.Active.ID {
		return job.Plan{}, true, nil
	}
	return p, true, nil
}

// HandedBack is what the pods of a run wrote.
type HandedBack struct {
	// Plan of the run; nil when there is none.
	Plan *job.Plan
	// Endings of the pods, by number.
	Endings map[int]job.Ending
	// Measured by scenario, as job.DecodeMeasured reads it: all of them unpacked are more than the manager may have of memory.
	Measured []corev1.ConfigMap
}

// readHandedBack reads what the pods of the active run wrote. What is not there is left out.
func readHandedBack(ctx context.Context, r observe.Reader, b *v1alpha1.Benchmark) (HandedBack, error) {
	var out HandedBack
	p, found, err := RunPlan(ctx, r, b)
	if err != nil {
		return out, err
	}
	if !found || p.RunID == "" {
		return out, nil // nothing of the run can be told
	}
	out.Plan = &p
	var control corev1.ConfigMap
	if _, err := r.Get(ctx, b.Namespace, p.Control, &control); err != nil {
		return out, err
	}
	out.Endings = job.EndingsOf(control.Data, p.Pods)
	for _, name := range p.Measured {
		var back corev1.ConfigMap
		if _, err := r.Get(ctx, b.Namespace, name, &back); err != nil {
			return out, err
		}
		out.Measured = append(out.Measured, back)
	}
	return out, nil
}

// mostHistory is how many earlier results of a scenario are compared with.
const mostHistory = 10

// History are the newest results of a scenario that are kept, but for that of the active run, oldest first. What cannot be
// read is left out.
func History(ctx context.Context, r observe.Reader, b *v1alpha1.Benchmark, live map[object.Key]object.Object, scenario string) ([]bench.Result, error) {
	var kept []object.Object
	for key, obj := range live {
		labels := obj.GetLabels()
		mine := metav1.IsControlledBy(obj, b) // what somebody made that looks alike would decide what is a regression
		if key.Kind == "ConfigMap" && mine && labels[v1alpha1.LabelResult] == scenario && labels[v1alpha1.LabelRun] != b.Status.Active.ID {
			kept = append(kept, obj)
		}
	}
	slices.SortFunc(kept, func(a, b object.Object) int { return cmp.Compare(job.NumberOf(a), job.NumberOf(b)) })
	var out []bench.Result
	for _, object := range kept[max(0, len(kept)-mostHistory):] {
		var stored corev1.ConfigMap
		found, err := r.Get(ctx, b.Namespace, object.GetName(), &stored)
		if err != nil {
			return nil, err
		}
		if !found {
			continue
		}
		if result, err := bench.DecodeResult([]byte(stored.Data[job.KeyCompact])); err == nil {
			out = append(out, result)
		}
	}
	return out, nil
}

// Newest tells whether b is as the API server has it now. What cannot be taken back is not done on an older one.
func Newest(ctx context.Context, r observe.Reader, b *v1alpha1.Benchmark) (bool, error) {
	var now v1alpha1.Benchmark
	found, err := r.Get(ctx, b.Namespace, b.Name, &now)
	return found && now.ResourceVersion == b.ResourceVersion, err
}

var errAbsent = errors.New("does not exist")

// Secret reads a value of a Secret that is not Warren's. The error does not hold it.
func Secret(ctx context.Context, r observe.Reader, namespace string, ref v1alpha1.SecretKeyReference) (string, error) {
	var secret corev1.Secret
	found, err := r.Get(ctx, namespace, ref.Name, &secret)
	if err != nil {
		return "", err
	}
	value, has := secret.Data[ref.Key]
	if !found || !has {
		return "", fmt.Errorf("Secret %s with the key %s %w", ref.Name, ref.Key, errAbsent)
	}
	return string(value), nil
}

// Observed joins what was seen into the input of a decision.
func (s observed) Observed(image string, mayExec bool, faults []string) plan.Observed {
	return plan.Observed{
		Cluster: s.Cluster, Policies: s.Policies, Job: s.Job, Pods: s.Pods, Claim: s.Claim, Image: image, MayExec: mayExec, Faults: faults,
		Refused: s.Refused, Unheard: s.Unheard,
	}
}
