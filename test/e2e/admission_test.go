//go:build e2e && (!suite || suite_e2e)

package e2e_test

import (
	"context"
	"testing"
)

// TestAnUpdateRollsOutBehindAWebhook checks that a cluster whose StatefulSet admission changes becomes Ready, and restarts for a new limit.
func TestAnUpdateRollsOutBehindAWebhook(t *testing.T) {
	if k.Kind != "local" {
		t.Skip("the API server cannot reach the test's webhook")
	}
	r := k.Rabbit("e2e-admission", "orders")
	shareMachine(t, r.Namespace)
	c := single(r.Namespace, r.Name, "4.3")
	behindMirror(t, c, "pods", "statefulsets")
	createAll(t, c)
	waitCluster(t, c.Namespace, c.Name)
	declareClassic(t, r, 10, "kept")
	patch(t, c.Namespace, c.Name, `{"resources": {"limits": {"memory": "2Gi"}}}`)
	eventually(t, patience, "the pod has the new limit and the webhook's request", func(ctx context.Context) (string, error) {
		pods, err := r.Pods(ctx)
		if len(pods) != 1 {
			return "there is no pod", err
		}
		if has := pods[0].Spec.Containers[0].Resources; has.Limits.Memory().String() != "2Gi" || has.Requests.Cpu().String() != "150m" {
			return has.String(), err
		}
		return "", err
	})
	waitCluster(t, c.Namespace, c.Name)
	wantBacklog(t, r, 10, "kept")
}
