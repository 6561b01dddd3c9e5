//go:build api

package controllers_test

import (
	"fmt"
	"net"
	"net/http"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/test/operator"
)

// A Warren that may list nothing is healthy and not ready, and becomes ready with its rights.
func TestWarrenIsReadyWhenItSeesItsObjects(t *testing.T) {
	t.Parallel()
	l := sharedLab(t)
	const namespace, user = "probes", "warren-without-permissions" // another test checks that no request of operator.User is forbidden
	l.namespace(t, namespace)
	free, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	must(t, free.Close())
	address := free.Addr().String()
	answers := func(path string, want int) {
		t.Helper()
		eventually(t, fmt.Sprint(path, " answers ", want), func() error {
			answer, err := http.Get("http://" + address + path)
			if err != nil {
				return err
			}
			defer answer.Body.Close()
			if answer.StatusCode != want {
				return fmt.Errorf("it answers %s", answer.Status)
			}
			return nil
		})
	}

	l.start(t, operator.Settings{
		Namespace: namespace, User: user, Rules: []rbacv1.PolicyRule{}, Arguments: []string{"--health-probe-bind-address", address},
	})
	answers("/readyz", http.StatusInternalServerError)
	answers("/healthz", http.StatusOK)

	role, err := roleOfWarren()
	must(t, err)
	must(t, l.Kube.Update(t.Context(), &rbacv1.Role{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: user}, Rules: role.Rules}))
	answers("/readyz", http.StatusOK)
}
