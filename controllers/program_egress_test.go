//go:build api

package controllers_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/operator"
)

func TestATenantCannotMakeTheOperatorConnectToLoopback(t *testing.T) {
	t.Parallel()
	var requests atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { requests.Add(1) }))
	defer server.Close()

	l := sharedLab(t)
	const namespace = "loopback"
	must(t, l.Connect(t.Context(), namespace, "broker", broker.Target{URL: server.URL, Username: "tenant", Password: "secret"}))
	policy := &v1alpha1.QueuePolicy{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "probe"}}
	policy.Spec.ConnectionSecretRef = &v1alpha1.LocalSecretReference{Name: "broker"}
	policy.Spec.Pattern = "^orders$"
	policy.Spec.Limits = &v1alpha1.QueueLimits{MaxLength: new(int64(1000))}
	must(t, l.Kube.Create(t.Context(), policy))

	l.start(t, operator.Settings{Namespace: namespace, AsInstalled: true})

	eventually(t, "the status names allowedHosts", func() error {
		must(t, l.Kube.Get(t.Context(), client.ObjectKeyFromObject(policy), policy))
		if conditions := fmt.Sprint(policy.Status.Conditions); !strings.Contains(conditions, "allowedHosts") {
			return fmt.Errorf("conditions %s", conditions)
		}
		return nil
	})
	if n := requests.Load(); n > 0 {
		t.Errorf("the listener on loopback got %d requests", n)
	}
}
