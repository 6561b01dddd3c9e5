package workloadcluster

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/adoption"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/tuning"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// observeAdoption asks the API server for everything: the informers have only what carries Warren's labels.
func (r *Reconciler) observeAdoption(ctx context.Context, c *v1alpha1.WorkloadCluster) (adoption.Facts, error) {
	resolved, _ := desired.Resolve(c, r.ImageTemplate) // the inspection or the step objects reports its faults
	f := adoption.Facts{Cluster: c, Image: resolved.Image, Version: resolved.Capabilities.Version}
	var (
		pods     corev1.PodList
		claims   corev1.PersistentVolumeClaimList
		services corev1.ServiceList
		errs     [9]error
	)
	set, here := desired.StatefulSetName(c), client.InNamespace(c.Namespace)
	f.Source, errs[0] = readSource(ctx, r.Reader, c)
	f.Set, errs[1] = optional[appsv1.StatefulSet](ctx, r.Reader, c, set)
	f.Policy, errs[2] = optional[networkingv1.NetworkPolicy](ctx, r.Reader, c, c.Name)
	f.Cookie, errs[3] = secret(ctx, r.Reader, c.Namespace, desired.CookieSecretName(c.Name))
	f.Admin, errs[4] = secret(ctx, r.Reader, c.Namespace, desired.AdminSecretName(c.Name))
	f.DefaultUser, errs[5] = secret(ctx, r.Reader, c.Namespace, adoption.DefaultUserSecretName(c.Name))
	errs[6] = r.Reader.Direct.List(ctx, &pods, here, client.MatchingLabels{"app.kubernetes.io/name": c.Name})
	errs[7] = r.Reader.Direct.List(ctx, &claims, here)
	errs[8] = r.Reader.Direct.List(ctx, &services, here)
	f.Pods = slices.DeleteFunc(pods.Items, func(pod corev1.Pod) bool { return !numbered(pod.Name, set) })
	f.Claims = slices.DeleteFunc(claims.Items, func(claim corev1.PersistentVolumeClaim) bool {
		return !numbered(claim.Name, desired.ClaimOfPod(c, set))
	})
	f.Services = services.Items
	return f, errors.Join(errs[:]...)
}

// numbered tells whether a name is a prefix and an ordinal.
func numbered(name, prefix string) bool {
	ordinal, found := strings.CutPrefix(name, prefix+"-")
	_, err := strconv.ParseUint(ordinal, 10, 31)
	return found && err == nil
}

// optional reads an object of the cluster's namespace; nil if there is none.
func optional[T any, P interface {
	*T
	client.Object
}](ctx context.Context, r observe.Reader, c *v1alpha1.WorkloadCluster, name string) (P, error) {
	out := P(new(T))
	if found, err := r.Get(ctx, c.Namespace, name, out); !found {
		return nil, err
	}
	return out, nil
}

// readSource reads the metadata of the RabbitmqCluster; nil if it or its CustomResourceDefinition does not exist.
func readSource(ctx context.Context, r observe.Reader, c *v1alpha1.WorkloadCluster) (*metav1.PartialObjectMetadata, error) {
	source := &metav1.PartialObjectMetadata{}
	source.SetGroupVersionKind(adoption.SourceKind)
	found, err := r.Get(ctx, c.Namespace, c.Name, source)
	if meta.IsNoMatchError(err) {
		return nil, nil
	}
	if !found {
		return nil, err
	}
	return source, nil
}

// inspect builds Warren's objects without applying them, and logs in to the broker as Warren will.
func (r *Reconciler) inspect(ctx context.Context, s *state, f adoption.Facts) (out adoption.Inspection, err error) {
	view := *s
	view.Object, view.Live, view.Absent = s.Object.DeepCopy(), maps.Clone(s.Live), nil
	c := view.Object
	c.Spec.Paused = false // or its sources would not be read
	files, err := optional[corev1.ConfigMap](ctx, r.Reader, c, adoption.ConfigMapName(c.Name))
	if err != nil {
		return out, err
	}
	if files != nil {
		out.Files = files.Data
	}
	if out.Budgets, err = otherBudgets(ctx, r.Reader, c, []corev1.Pod{{ObjectMeta: f.Set.Spec.Template.ObjectMeta}}); err != nil {
		return out, err
	}
	resolved, problem, err := r.resolve(ctx, &view, desired.PlanVolumes(c, nil, f.Claims, nil))
	if problem != nil {
		out.Faults = append(out.Faults, problem.Message)
	}
	login, from, fault := f.Login(s.Identity.Source)
	if fault != "" {
		out.Faults = append(out.Faults, fault)
	}
	if len(out.Faults) > 0 || err != nil {
		return out, err
	}
	out.LoginFrom, out.Tuning = from, tuning.Decide(c.Spec)
	in := desired.Input{
		Cluster: c, Capabilities: resolved.Capabilities, Image: resolved.Image, Sourced: resolved.Sourced, Tuning: out.Tuning,
		Secrets: desired.Secrets{Admin: login}, Manager: r.Manager, TLS: view.TLS,
	}
	in.Configuration = new(desired.PlanConfiguration(in, nil, nil, nil))
	out.Wanted, out.Admin = desired.Build(in), desired.FirstAdmin(in, FreshSecrets().Admin)
	if out.Faults, err = r.takenNames(ctx, &view, f.Additional(out.Wanted)); err != nil {
		return out, err
	}
	view.Identity.Admin = out.Admin
	if err := r.inspectBroker(ctx, &view, &out); err != nil {
		out.Faults = append(out.Faults, fmt.Sprintf("cannot read the broker with the login of Secret %s: %v; check that the pods run, that "+
			"your NetworkPolicies admit the operator, and that admin.secretRef and tls fit the running cluster", from, err))
		return out, nil
	}
	s.Broker = Broker{Asked: true, Overview: out.Overview, Nodes: out.Nodes}
	return out, nil
}

// takenNames reports the objects of others that have names which Warren needs.
func (r *Reconciler) takenNames(ctx context.Context, s *state, wanted []object.Object) ([]string, error) {
	if err := r.Reader.Unseen(ctx, s.Object.Namespace, wanted, s.Live, nil); err != nil {
		return nil, err
	}
	plan, err := desired.PlanObjects(s.Object, wanted, s.Live, nil)
	var faults []string
	for _, taken := range plan.Taken {
		faults = append(faults, taken+": delete or rename it")
	}
	for _, leaving := range plan.Leaving {
		faults = append(faults, leaving+" belongs to an earlier WorkloadCluster: wait until it is deleted")
	}
	return faults, err
}

// inspectBroker asks the first node itself. The Service of a RabbitmqCluster named rabbitmq may lead to another cluster.
func (r *Reconciler) inspectBroker(ctx context.Context, s *state, into *adoption.Inspection) error {
	target, err := nodeTarget(s, desired.PodAt(s.Object, 0))
	if err != nil {
		return err
	}
	api, err := r.Connector.Connect(target)
	if err != nil {
		return err
	}
	defer r.Connector.Forget(target.Key)
	me, err := api.WhoAmI(ctx)
	if err != nil {
		return err
	}
	if !slices.Contains(me.Tags, broker.Administrator) {
		return errors.New("the user does not have the tag administrator")
	}
	var errs [3]error
	into.Overview, errs[0] = api.Overview(ctx)
	into.Nodes, errs[1] = api.Nodes(ctx)
	into.Flags, errs[2] = api.FeatureFlags(ctx)
	return errors.Join(errs[:]...)
}
