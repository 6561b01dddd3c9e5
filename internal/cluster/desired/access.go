package desired

import (
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// serviceAccount has the default pull secrets: Kubernetes gives them to new pods that have none, so that a change restarts no node.
func serviceAccount(in Input) *corev1.ServiceAccount {
	mount := false
	var pull []corev1.LocalObjectReference
	for _, name := range in.PullSecrets {
		pull = append(pull, corev1.LocalObjectReference{Name: name})
	}
	return &corev1.ServiceAccount{
		TypeMeta:                     metav1.TypeMeta{APIVersion: "v1", Kind: "ServiceAccount"},
		ObjectMeta:                   meta(in, accountName(in.Cluster.Name)),
		AutomountServiceAccountToken: &mount,
		ImagePullSecrets:             pull,
	}
}

// role lets the nodes of versions that discover their peers through the API server do just that.
func role(in Input) *rbacv1.Role {
	return &rbacv1.Role{
		TypeMeta:   metav1.TypeMeta{APIVersion: rbacv1.SchemeGroupVersion.String(), Kind: "Role"},
		ObjectMeta: meta(in, accountName(in.Cluster.Name)),
		Rules: []rbacv1.PolicyRule{
			{APIGroups: []string{""}, Resources: []string{"endpoints"}, Verbs: []string{"get"}, ResourceNames: []string{NodesServiceName(in.Cluster.Name)}},
			{APIGroups: []string{""}, Resources: []string{"events"}, Verbs: []string{"create"}},
		},
	}
}

func roleBinding(in Input) *rbacv1.RoleBinding {
	account := accountName(in.Cluster.Name)
	return &rbacv1.RoleBinding{
		TypeMeta:   metav1.TypeMeta{APIVersion: rbacv1.SchemeGroupVersion.String(), Kind: "RoleBinding"},
		ObjectMeta: meta(in, account),
		Subjects:   []rbacv1.Subject{{Kind: rbacv1.ServiceAccountKind, Name: account, Namespace: in.Cluster.Namespace}},
		RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "Role", Name: account},
	}
}
