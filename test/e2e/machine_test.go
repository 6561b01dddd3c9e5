//go:build e2e

package e2e_test

import (
	"context"
	"os"
	"sync"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// machine is shared by the tests that run in parallel. A measurement of latency needs it alone.
var machine sync.RWMutex

// shareMachine runs a test in parallel with others, in a namespace whose pods end with it.
func shareMachine(t *testing.T, namespace string) {
	t.Helper()
	t.Parallel()
	machine.RLock()
	t.Cleanup(func() {
		defer machine.RUnlock()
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

// takeMachine waits for the tests that share the machine, and keeps others from starting until this one ends.
func takeMachine(t *testing.T) {
	machine.Lock()
	t.Cleanup(machine.Unlock)
}
