package workloadcluster

import (
	"context"
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/numbers"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// observeResources reads what Kubernetes has of c.
func observeResources(ctx context.Context, r observe.Reader, c *v1alpha1.WorkloadCluster) (*state, error) {
	var err error
	out := &state{Object: c, Live: map[object.Key]object.Object{}, Absent: map[object.Key]bool{}, Volumes: c.Status.NodeVolumes}
	for _, list := range []client.ObjectList{
		&appsv1.StatefulSetList{}, &corev1.ServiceList{}, &corev1.ConfigMapList{}, &corev1.SecretList{},
		&corev1.ServiceAccountList{}, &policyv1.PodDisruptionBudgetList{}, &networkingv1.NetworkPolicyList{}, &rbacv1.RoleList{}, &rbacv1.RoleBindingList{},
	} {
		if err := r.Live(ctx, list, out.Live, observe.OfCluster(c)...); err != nil {
			return nil, err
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
	if err := r.ListOf(ctx, c, &pods, client.MatchingLabels(desired.SelectorLabels(c.Name))); err != nil {
		return nil, err
	}
	out.Pods = pods.Items
	slices.SortFunc(out.Pods, func(a, b corev1.Pod) int { return numbers.CompareNames(a.Name, b.Name) })
	var claims corev1.PersistentVolumeClaimList
	if err := r.ListOf(ctx, c, &claims, client.MatchingLabels(desired.SelectorLabels(c.Name))); err != nil {
		return nil, err
	}
	out.Claims = claims.Items
	slices.SortFunc(out.Claims, func(a, b corev1.PersistentVolumeClaim) int { return numbers.CompareNames(a.Name, b.Name) })
	var jobs batchv1.JobList
	if err := r.ListOf(ctx, c, &jobs, client.MatchingLabels(desired.ActionLabels(c.Name))); err != nil {
		return nil, err
	}
	out.Jobs = jobs.Items
	if out.Budgets, err = otherBudgets(ctx, r, c, out.Pods); err != nil {
		return nil, err
	}
	out.StatefulSet, _ = out.Live[object.Key{Kind: "StatefulSet", Name: desired.StatefulSetName(c)}].(*appsv1.StatefulSet)
	out.Identity, err = identity(ctx, r, out)
	return out, err
}

// otherBudgets are the disruption budgets that somebody else made for the pods of a cluster.
func otherBudgets(ctx context.Context, r observe.Reader, c *v1alpha1.WorkloadCluster, pods []corev1.Pod) (names []string, err error) {
	if len(pods) == 0 {
		return nil, nil
	}
	var budgets policyv1.PodDisruptionBudgetList
	if err := r.Cached.List(ctx, &budgets, client.InNamespace(c.Namespace), client.MatchingFields{observe.IndexForeign: "true"}); err != nil {
		return nil, fmt.Errorf("list PodDisruptionBudgets: %w", err)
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

// identity asks the API server for what the informers do not have: a pass may come before they have what the last one
// made, and Secrets that are taken for absent would be made anew under the nodes that use them.
func identity(ctx context.Context, r observe.Reader, s *state) (desired.Identity, error) {
	c := s.Object
	var out desired.Identity
	for name, into := range map[string]**corev1.Secret{
		desired.CookieSecretName(c.Name): &out.Cookie,
		desired.AdminSecretName(c.Name):  &out.Admin,
	} {
		key := object.Key{Kind: "Secret", Name: name}
		if *into, _ = s.Live[key].(*corev1.Secret); *into != nil {
			continue
		}
		var secret corev1.Secret
		found, err := r.Get(ctx, c.Namespace, name, &secret)
		if err != nil {
			return desired.Identity{}, err
		}
		if found {
			secret.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("Secret"))
			*into, s.Live[key] = &secret, &secret
		}
		s.Absent[key] = !found
	}
	var err error
	if out.Source, err = adminSource(ctx, r, c); err != nil {
		return desired.Identity{}, err
	}
	out.CookieHolder = gate.CookieHolder(s.Pods)
	out.HasNodes, out.Leaving, err = dependents(ctx, r, s)
	return out, err
}

// adminSource reads the Secret that somebody else keeps for the administrator. No informer has it.
func adminSource(ctx context.Context, r observe.Reader, c *v1alpha1.WorkloadCluster) (*desired.AdminSource, error) {
	if c.Spec.Admin == nil || c.Spec.Admin.SecretRef == nil {
		return nil, nil
	}
	var secret corev1.Secret
	name := c.Spec.Admin.SecretRef.Name
	found, err := r.Get(ctx, c.Namespace, name, &secret)
	if err != nil || !found {
		return desired.SourceOf(name, nil), err
	}
	return desired.SourceOf(name, &secret), nil
}

// dependents tells whether volumes or a StatefulSet of the cluster exist, and whether they are those of an earlier
// cluster that Kubernetes is about to delete. It asks the API server when the informers have no StatefulSet, since new
// secrets for old volumes would lock everybody out.
func dependents(ctx context.Context, r observe.Reader, s *state) (exist, leaving bool, err error) {
	c := s.Object
	set := s.StatefulSet
	if set == nil {
		set = &appsv1.StatefulSet{}
		name := desired.StatefulSetName(c)
		found, err := r.Get(ctx, c.Namespace, name, set)
		if err != nil {
			return false, false, err
		}
		s.Absent[object.Key{Kind: "StatefulSet", Name: name}] = !found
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
		return false, false, fmt.Errorf("list PersistentVolumeClaims: %w", err)
	}
	stays := func(claim corev1.PersistentVolumeClaim) bool { // a StatefulSet that is gone takes its claims along
		return claim.DeletionTimestamp.IsZero() && !slices.ContainsFunc(claim.OwnerReferences,
			func(o metav1.OwnerReference) bool {
				return o.Kind == "StatefulSet" && o.Name == desired.StatefulSetName(c)
			})
	}
	return len(claims.Items) > 0, len(claims.Items) > 0 && !slices.ContainsFunc(claims.Items, stays), nil
}
