//go:build api

package controllers_test

import (
	"fmt"
	"net/http"
	"testing"

	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/test/operator"
)

// token of a new ServiceAccount.
func (l lab) token(t *testing.T, namespace, name string) string {
	t.Helper()
	account := &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}}
	must(t, l.Kube.Create(t.Context(), account))
	request := &authenticationv1.TokenRequest{}
	must(t, l.Kube.SubResource("token").Create(t.Context(), account, request))
	return request.Status.Token
}

// By default the program tells its metrics to those alone whose token may get them, by HTTPS and without a certificate of anybody.
func TestMetricsAreForThoseWhoMayReadThem(t *testing.T) {
	t.Parallel()
	l := sharedLab(t)
	const namespace = "secure-metrics"
	l.namespace(t, namespace)
	reader, other := l.token(t, namespace, "reader"), l.token(t, namespace, "other")
	role := &rbacv1.ClusterRole{ObjectMeta: metav1.ObjectMeta{Name: namespace}, Rules: []rbacv1.PolicyRule{{NonResourceURLs: []string{"/metrics"}, Verbs: []string{"get"}}}}
	must(t, l.Kube.Create(t.Context(), role))
	must(t, l.Kube.Create(t.Context(), &rbacv1.ClusterRoleBinding{
		ObjectMeta: metav1.ObjectMeta{Name: namespace}, RoleRef: rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: namespace},
		Subjects: []rbacv1.Subject{{Kind: rbacv1.ServiceAccountKind, Namespace: namespace, Name: "reader"}},
	}))
	program := l.start(t, operator.Settings{Namespace: namespace, AsInstalled: true})
	for _, c := range []struct {
		who, token string
		want       int
	}{
		{"nobody", "", http.StatusUnauthorized},
		{"somebody with a wrong token", "wrong", http.StatusInternalServerError}, // what controller-runtime answers when a token is not good
		{"another ServiceAccount", other, http.StatusForbidden},
		{"one that may", reader, http.StatusOK},
	} {
		eventually(t, fmt.Sprintf("%s gets %d", c.who, c.want), func() error {
			got, err := program.Metrics(t.Context(), c.token)
			if err == nil && got != c.want {
				err = fmt.Errorf("%d", got)
			}
			return err
		})
	}
}
