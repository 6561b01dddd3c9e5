//go:build e2e

package e2e_test

import (
	"context"
	"fmt"

	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/test/cluster"
)

// metricsToken returns a token of a ServiceAccount that is bound to the chart's role for scrapers, as the manual describes.
func metricsToken(ctx context.Context) (string, error) {
	const name = "e2e-metrics-reader"
	account := &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: cluster.Namespace, Name: name}}
	binding := &rbacv1.ClusterRoleBinding{
		ObjectMeta: metav1.ObjectMeta{Name: name},
		RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: cluster.Namespace + "-" + cluster.Release + "-metrics-reader"},
		Subjects:   []rbacv1.Subject{{Kind: rbacv1.ServiceAccountKind, Namespace: cluster.Namespace, Name: name}},
	}
	for _, object := range []client.Object{binding, account} {
		if err := k.Client.Create(ctx, object); client.IgnoreAlreadyExists(err) != nil {
			return "", fmt.Errorf("create the reader of metrics: %w", err)
		}
	}

	request := &authenticationv1.TokenRequest{}
	err := k.Client.SubResource("token").Create(ctx, account, request)
	return request.Status.Token, err
}
