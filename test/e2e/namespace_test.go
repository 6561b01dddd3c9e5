//go:build e2e && (!suite || suite_e2e)

package e2e_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/cluster"
)

// TestANamespaceIsDeletedWithItsMigration: the connection Secrets go with the namespace, and the deletion neither waits for them nor
// leaves a user or a shovel on the brokers outside.
func TestANamespaceIsDeletedWithItsMigration(t *testing.T) {
	t.Parallel()
	const namespace, backlog = "e2e-tenant", 50
	source, target := sourceAndTarget(t, "e2e-tenant-brokers", 1)
	declareClassic(t, source, backlog, "jobs.tenant")
	makeNamespace(t, namespace)
	explainFailure(t, namespace)
	connection := func(r *cluster.Rabbit) v1alpha1.SplitSource {
		user, password, err := r.Admin(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		createAll(t, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: r.Name}, StringData: map[string]string{
			"managementUri": fmt.Sprintf("http://%s.%s.svc:15672", r.Name, r.Namespace), "username": user, "password": password,
		}})
		return v1alpha1.SplitSource{ConnectionSecretRef: &v1alpha1.LocalSecretReference{Name: r.Name}}
	}
	m := newMove(namespace, connection(source), connection(target), "jobs.tenant")
	createAll(t, m)
	waitMoved(t, m, &m.Status.Conditions)

	kubectlIn(t, namespace, "delete", "namespace", namespace, "--timeout=5m")
	for _, r := range []*cluster.Rabbit{source, target} {
		for _, kind := range []string{"users", "parameters/shovel", "exchanges", "queues"} {
			eventually(t, time.Minute, r.Name+" has none of the migration's "+kind, func(ctx context.Context) (string, error) {
				var objects []struct{ Name string }
				err := r.Call(ctx, http.MethodGet, kind, nil, &objects)
				for _, object := range objects {
					if strings.HasPrefix(object.Name, "warren-") {
						return object.Name + " is left", err
					}
				}
				return "", err
			})
		}
	}
	wantBacklog(t, target, backlog, "jobs.tenant")
}
