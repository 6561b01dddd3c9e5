package observe

import (
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
)

// KindsOfClusters are those of which clusters have objects. They carry the cluster's label, are watched, and are found by IndexCluster.
func KindsOfClusters() []client.Object {
	return []client.Object{
		&appsv1.StatefulSet{}, &batchv1.Job{}, &corev1.Service{}, &corev1.ConfigMap{}, &corev1.Secret{}, &corev1.ServiceAccount{},
		&corev1.Pod{}, &corev1.PersistentVolumeClaim{}, &policyv1.PodDisruptionBudget{}, &networkingv1.NetworkPolicy{}, &rbacv1.Role{}, &rbacv1.RoleBinding{},
	}
}

// IndexCluster is the index of an informer by the cluster that an object belongs to: without it, each pass over one of a thousand
// clusters would look at the objects of all.
const IndexCluster = "cluster"

// IndexForeign is the index of disruption budgets that Warren did not make.
const IndexForeign = "foreign"

// IsForeign makes the values of IndexForeign.
func IsForeign(obj client.Object) []string {
	if obj.GetLabels()[object.LabelManagedBy] == object.ManagedBy {
		return nil
	}
	return []string{"true"}
}

// ClusterOf makes the values of IndexCluster.
func ClusterOf(object client.Object) []string {
	if name := object.GetLabels()[v1alpha1.LabelCluster]; name != "" {
		return []string{name}
	}
	return nil
}
