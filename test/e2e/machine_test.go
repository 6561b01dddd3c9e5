//go:build e2e

package e2e_test

import (
	"context"
	"os"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// shareMachine runs a test in parallel with others, in a namespace whose pods end with it.
func shareMachine(t *testing.T, namespace string) {
	t.Helper()
	t.Parallel()
	t.Cleanup(func() {
		if os.Getenv("KEEP") == "1" {
			return
		}
		// The namespace is being deleted by now, so no pod is recreated.
		err := k.Client.DeleteAllOf(context.Background(), &corev1.Pod{}, client.InNamespace(namespace), client.GracePeriodSeconds(0))
		if err != nil {
			t.Error(err)
		}
	})
	ownNamespace(t, namespace)
	explainFailure(t, namespace)
}
