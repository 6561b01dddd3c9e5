//go:build e2e && (!suite || suite_test_smoke)

package e2e_test

import "testing"

// TestInstallRollAndMove is the end-to-end path of the gate. With the operator installed by its chart, three nodes form, a policy takes
// effect, and traffic loses nothing through a rolling update and through the move of a queue from 3.10 to those nodes.
func TestInstallRollAndMove(t *testing.T) {
	const backlog = 500
	source, target := sourceAndTarget(t, "e2e-smoke", 3)
	if err := target.Declare(t.Context(), "quorum", "jobs.rolled"); err != nil {
		t.Fatal(err)
	}
	wantPolicy(t, target, "jobs.rolled", 3)

	rolled, pods := startTraffic(t, target, "jobs.rolled"), watchPods(t, target)
	patch(t, target.Namespace, target.Name, `{"resources":{"limits":{"cpu":"2"}}}`)
	pods.begin(t)
	waitCluster(t, target.Namespace, target.Name)
	pods.oneByOne(t)
	rolled.finish(t)

	declareClassic(t, source, 0, "jobs.moved")
	declareClassic(t, source, backlog, "jobs.backlog")
	moved := startTraffic(t, source, "jobs.moved")
	live, idle := startMove(t, source, target, "jobs.moved"), startMove(t, source, target, "jobs.backlog")
	moved.follow(t, live)
	waitMoved(t, live, &live.Status.Conditions)
	waitMoved(t, idle, &idle.Status.Conditions)
	moved.finishMoved(t)
	wantPolicy(t, target, "jobs.moved", 3)
	wantBacklog(t, target, backlog, "jobs.backlog")
}
