//go:build e2e && (!suite || suite_faults_cluster)

package e2e_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/cluster"
)

// TestNothingRestartsBeforeItMay goes through all that holds a change, under traffic: a pause, a pod without a place, and an update of another Warren that waits
// for approval, or for its window. Then the cluster is deleted while Warren is away, and comes back on claims that have lost their labels, as restored ones have.
func TestNothingRestartsBeforeItMay(t *testing.T) {
	if !*long {
		t.Skip("takes minutes, and stops Warren: make faults-cluster")
	}
	const namespace, messages = "e2e-held", 50
	ownNamespace(t, namespace)
	explainFailure(t, namespace)
	kubectlIn(t, namespace, "create", "configmap", "lines", "--from-literal=heartbeat=50")
	c := single(namespace, "held", "4.3")
	c.Spec.Replicas, c.Spec.Storage.DeletionPolicy = new(int32(3)), v1alpha1.RetainOnDelete
	c.Spec.ConfigFrom = []v1alpha1.ConfigSource{{ConfigMapRef: &v1alpha1.LocalReference{Name: "lines"}}}
	create := func() {
		if err := k.Client.Create(t.Context(), c.DeepCopy()); err != nil {
			t.Fatal(err)
		}
		waitCluster(t, namespace, c.Name)
	}
	create()
	rabbit := k.Rabbit(namespace, c.Name)
	if err := rabbit.Declare(t.Context(), "quorum", "kept", "live"); err != nil {
		t.Fatal(err)
	}
	publish(t, rabbit, "kept", messages)
	flow := startTraffic(t, rabbit, "live")

	pausedAndWithoutPlace(t, rabbit, flow)
	t.Logf("paused, and a pod without a place: longest time without a confirm %.1f s", flow.LongestPause().Seconds())
	heldUntil(t, rabbit, flow, "40", func() {
		update := kubectlIn(t, namespace, "get", "wlc/"+c.Name, "-o", "jsonpath={.status.pendingUpdate}")
		kubectlIn(t, namespace, "annotate", "wlc/"+c.Name, v1alpha1.AnnotationApproveUpdate+"="+update)
	})
	t.Logf("an update that was approved: longest time without a confirm %.1f s", flow.LongestPause().Seconds())
	heldUntil(t, rabbit, flow, "30", func() {
		opens := time.Now().UTC().Add(time.Minute)
		patch(t, namespace, c.Name, `{"update":{"window":{"cron":"%d %d * * *","duration":"1h"}}}`, opens.Minute(), opens.Hour())
	})
	t.Logf("an update in its window: longest time without a confirm %.1f s", flow.LongestPause().Seconds())

	withoutWarren(t, func() {
		deleteCluster(t, c)
		noPods(t, 3*time.Minute, namespace)
		for i := range 3 {
			kubectlIn(t, namespace, "patch", fmt.Sprint("pvc/data-held-", i), "--type", "merge", "-p", `{"metadata":{"labels":null}}`)
		}
	})
	create()
	waitSays(t, rabbit, v1alpha1.ConditionVolumesReady, "True", "3 volumes")
	flow.finish(t)
	if got := consume(t, rabbit, "kept", messages); got != messages {
		t.Errorf("%d of %d messages are there", got, messages)
	}
}

// pausedAndWithoutPlace: more memory than any host has changes nothing in a pause, and takes one pod after it, until the spec is corrected.
func pausedAndWithoutPlace(t *testing.T, r *cluster.Rabbit, flow *traffic) {
	const memory = `"resources":{"limits":{"memory":%q},"requests":{"memory":%q}}`
	pods := watchPods(t, r)
	noPodStops(t, r, func() {
		patch(t, r.Namespace, r.Name, `{"paused":true,`+memory+`}`, "64Ti", "64Ti")
		waitSays(t, r, v1alpha1.ConditionReconciled, "", v1alpha1.ReasonPaused)
	})
	patch(t, r.Namespace, r.Name, `{"paused":false}`)
	waitSays(t, r, v1alpha1.ConditionSchedulable, "False "+v1alpha1.ReasonUnschedulable, "Insufficient memory")
	flow.flows(t)
	patch(t, r.Namespace, r.Name, `{`+memory+`}`, "1Gi", "256Mi")
	waitCluster(t, r.Namespace, r.Name)
	if fewest, replaced := pods.seen(); fewest < 2 || len(slices.Compact(replaced)) != 1 {
		t.Errorf("%d of 3 nodes were ready at some time, and %v were replaced", fewest, replaced)
	}
}

// heldUntil: Warren finds a StatefulSet that another build has made of the same spec with another heartbeat. A new password does not let the update go, release does.
func heldUntil(t *testing.T, r *cluster.Rabbit, flow *traffic, heartbeat string, release func()) {
	noPodStops(t, r, func() {
		withoutWarren(t, func() {
			set := "statefulset/" + r.Name
			rendering := kubectlIn(t, r.Namespace, "get", set, "-o", fmt.Sprintf("go-template={{index .metadata.annotations %q}}", v1alpha1.AnnotationRendering))
			kubectlIn(t, r.Namespace, "annotate", set, "--overwrite", v1alpha1.AnnotationRendering+"=before-"+rendering)
			kubectlIn(t, r.Namespace, "patch", "configmap/lines", "-p", fmt.Sprintf(`{"data":{"heartbeat":%q}}`, heartbeat))
			flow.flows(t)
		})
		patch(t, r.Namespace, r.Name, `{"admin":{"rotation":%q}}`, heartbeat)
		waitSays(t, r, v1alpha1.ConditionCredentialsInForce, "True", "")
		waitSays(t, r, v1alpha1.ConditionUpdatePending, "True "+v1alpha1.ReasonWaitingForApproval, "")
	})
	pods := watchPods(t, r)
	release()
	pods.begin(t)
	waitCluster(t, r.Namespace, r.Name)
	pods.oneByOne(t)
}

// noPodStops fails when a pod stops while something is done, or in the passes that follow it.
func noPodStops(t *testing.T, r *cluster.Rabbit, do func()) {
	t.Helper()
	pods := watchPods(t, r)
	all := len(uids(t, r))
	do()
	time.Sleep(10 * time.Second)
	if fewest, replaced := pods.seen(); fewest < all || len(replaced) > 0 {
		t.Fatalf("%d of %d nodes were ready at some time, and %v were replaced", fewest, all, replaced)
	}
}
