//go:build e2e

package e2e_test

import (
	"context"
	"fmt"
	"maps"
	"strings"
	"sync"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/hack/progress"
	"github.com/warren-mq/warren/internal/move/migration"
	"github.com/warren-mq/warren/test/cluster"
)

// TestUpgradeOfWarren upgrades chart and image from the released commit to the checkout. Its scenarios run at the same time, each in its
// own namespace. A scenario calls upgrade when the released operator has done its part, and continues when Warren has been upgraded.
func TestUpgradeOfWarren(t *testing.T) {
	if k.Released == "" {
		t.Skip("needs a Kubernetes with the released operator: make test-upgrade")
	}
	scenarios := map[string]func(t *testing.T, upgrade func()){"Migrations": upgradeUnderMigrations}
	if !strings.HasPrefix(k.Released, "a881408") { // that release has no relays, WorkloadUsers or adoption
		scenarios["SettledSplit"], scenarios["CutoverOfAnAdoptedCluster"] = upgradeUnderSettledSplit, upgradeUnderCutover
	}
	if !strings.HasPrefix(k.Released, "a881408") && !strings.HasPrefix(k.Released, "c15f4b1") { // they block queues with x-expires
		scenarios["DrainingClass"], scenarios["RetiredSource"] = upgradeUnderDraining, upgradeAfterRetirement
	}
	var preparing, running sync.WaitGroup
	install := sync.OnceValue(func() error {
		preparing.Wait()
		return replaceWarren(t.Context())
	})
	preparing.Add(len(scenarios))
	for name, scenario := range scenarios {
		running.Go(func() {
			prepared := sync.OnceFunc(preparing.Done)
			defer prepared() // a scenario that fails or is not selected does not block the others
			t.Run(name, func(t *testing.T) {
				scenario(t, func() {
					progress.Say("%s is ready for the upgrade", name)
					prepared()
					if err := install(); err != nil {
						t.Fatal(err)
					}
				})
			})
		})
	}
	running.Wait()
}

// replaceWarren installs the checkout, and waits until no pod of the released operator is left.
func replaceWarren(ctx context.Context) error {
	released, err := warrenPods(ctx)
	if err == nil {
		err = k.Install(ctx)
	}
	for _, pod := range released {
		if err == nil {
			_, err = k.Kubectl(ctx, "wait", "--for=delete", "pod/"+pod.Name, "--namespace", pod.Namespace, "--timeout=3m")
		}
	}
	return err
}

// upgradeUnderMigrations has clusters, policies, a finished and a running migration, and an approved split without relays.
func upgradeUnderMigrations(t *testing.T, upgrade func()) {
	const backlog = 500
	source, target := sourceAndTarget(t, "e2e-released", 1)
	declareClassic(t, source, backlog, "jobs.kept", "jobs.finished", "planned.one")
	declareClassic(t, source, 0, "jobs.running")
	guarded := applyReleasedPolicy(t, target)

	// The publisher stays on the source, so this migration cannot finish: its shovel carries the messages during the upgrade.
	flow := &traffic{cluster.NewTraffic("jobs.running")}
	flow.Route(t.Context(), source, target)
	running, finished := startMove(t, source, target, "jobs.running"), startMove(t, source, target, "jobs.finished")
	waitMoved(t, finished, &finished.Status.Conditions)
	flow.flows(t)
	split := approvedSplit(t, source, target)
	hash, pods := split.Spec.ApprovedPlan, brokerPods(t, source, target)
	wantStep(t, running, migration.Flipped)
	stored := storedObjects(t, source.Namespace, "wlc,qpol,qmig,csplit", 8) // two clusters, three policies, two migrations and a split

	upgrade()
	for _, object := range stored {
		wantDecodes(t, object)
	}
	flow.flows(t)
	flow.follow(t, running)
	kubectlIn(t, split.Namespace, "patch", "csplit", split.Name, "--type", "merge", "-p", `{"spec":{"paused":false}}`)
	waitMoved(t, running, &running.Status.Conditions)
	waitMoved(t, split, &split.Status.Conditions)
	wantHash(t, split, hash)
	wantStep(t, finished, migration.Moved)
	guarded.wantRepaired(t)
	wantSamePods(t, pods, source, target)

	for _, r := range []*cluster.Rabbit{source, target} {
		approvePendingUpdate(t, r)
		waitPolicy(t, r.Namespace, r.Name)
	}
	flow.finishMoved(t)
	wantPolicy(t, target, "jobs.running", 1)
	wantBacklog(t, source, backlog, "jobs.kept")
	wantBacklog(t, target, backlog, "jobs.finished", "planned.one")
}

// approvedSplit creates a paused ClusterSplit of the queues planned.*, and approves its plan.
func approvedSplit(t *testing.T, source, target *cluster.Rabbit) *v1alpha1.ClusterSplit {
	t.Helper()
	split := &v1alpha1.ClusterSplit{ObjectMeta: metav1.ObjectMeta{Namespace: source.Namespace, Name: "planned"}}
	split.Spec = v1alpha1.ClusterSplitSpec{
		Source: endAt(source), UnassignedQueues: "Leave", Paused: true,
		Classes: []v1alpha1.SplitClass{{
			Name: "planned", Queues: []string{`^planned\.`}, Target: v1alpha1.SplitTarget{ClusterRef: endAt(target).ClusterRef},
		}},
	}
	split.Spec.Migration.Strategy, split.Spec.Migration.Quiet = "Shovel", shortestQuiet
	split.Spec.MaxMessageSize = new(quantity("16Mi")) // 4e9bd59c blocks the plan without it, and earlier releases drop the field
	createAll(t, split)
	approvePlan(t, split)
	return split
}

// approvePlan waits until the plan of a split is executable, and approves it.
func approvePlan(t *testing.T, split *v1alpha1.ClusterSplit) {
	t.Helper()
	eventually(t, patience, "the plan is executable", func(ctx context.Context) (string, error) {
		err := k.Client.Get(ctx, client.ObjectKeyFromObject(split), split)
		if !meta.IsStatusConditionTrue(split.Status.Conditions, v1alpha1.ConditionExecutable) {
			return fmt.Sprint(split.Status.Conditions), err
		}
		return "", err
	})
	before := split.DeepCopy()
	split.Spec.ApprovedPlan = split.Status.Plan.Hash
	if err := k.Client.Patch(t.Context(), split, client.MergeFrom(before)); err != nil {
		t.Fatal(err)
	}
}

func wantHash(t *testing.T, split *v1alpha1.ClusterSplit, approved string) {
	t.Helper()
	if got := split.Status.Plan.Hash; got != approved {
		t.Errorf("the approved plan %s has the hash %s after the upgrade", approved, got)
	}
}

// wantSamePods fails if a broker has restarted since brokerPods returned before.
func wantSamePods(t *testing.T, before map[string]string, clusters ...*cluster.Rabbit) {
	t.Helper()
	if after := brokerPods(t, clusters...); len(before) < len(clusters) || !maps.Equal(before, after) {
		t.Errorf("broker pods restarted without approval: %v, then %v", before, after)
	}
}

// brokerPods maps each pod to its UID and the restart count of its broker container.
func brokerPods(t *testing.T, clusters ...*cluster.Rabbit) map[string]string {
	t.Helper()
	out := map[string]string{}
	for _, r := range clusters {
		pods, err := r.Pods(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		for _, pod := range pods {
			out[pod.Name] = fmt.Sprint(pod.UID, " ", pod.Status.ContainerStatuses[0].RestartCount)
		}
	}
	return out
}

// wantStep waits until the only queue of a migration is at a step.
func wantStep(t *testing.T, m *v1alpha1.QueueMigration, step migration.Step) {
	t.Helper()
	eventually(t, 3*time.Minute, fmt.Sprintf("%s is at step %c", m.Name, step), func(ctx context.Context) (string, error) {
		if err := k.Client.Get(ctx, client.ObjectKeyFromObject(m), m); err != nil {
			return "", err
		}
		ledger, err := migration.Ledger(m)
		if err != nil || ledger[0] != step {
			return fmt.Sprint(m.Status.Ledger, m.Status.Conditions), err
		}
		return "", nil
	})
}

// storedObjects are Warren's objects in a namespace, as the API server returns them.
func storedObjects(t *testing.T, namespace, kinds string, atLeast int) []unstructured.Unstructured {
	t.Helper()
	var list unstructured.UnstructuredList
	if err := list.UnmarshalJSON([]byte(kubectlIn(t, namespace, "get", kinds, "-o", "json"))); err != nil {
		t.Fatal(err)
	}
	if len(list.Items) < atLeast {
		t.Fatalf("%d objects, want at least %d", len(list.Items), atLeast)
	}
	return list.Items
}

// wantDecodes checks that the checkout's types know every field of an object that the released operator stored, and that the upgraded
// schema accepts the object.
func wantDecodes(t *testing.T, object unstructured.Unstructured) {
	t.Helper()
	typed, err := k.Client.Scheme().New(object.GroupVersionKind())
	if err == nil {
		err = runtime.DefaultUnstructuredConverter.FromUnstructuredWithValidation(object.Object, typed, true)
	}
	if err == nil {
		copied := object.DeepCopy()
		copied.SetName("copy")
		copied.SetResourceVersion("")
		copied.SetManagedFields(nil)
		err = k.Client.Create(t.Context(), copied, client.DryRunAll, client.FieldValidation(metav1.FieldValidationStrict))
	}
	if err != nil {
		t.Errorf("%s %s: %v", object.GetKind(), object.GetName(), err)
	}
}

// approvePendingUpdate approves the restart that the upgraded operator asks for, if it asks for one, and waits until it is done.
func approvePendingUpdate(t *testing.T, r *cluster.Rabbit) {
	t.Helper()
	waitCluster(t, r.Namespace, r.Name)
	update := kubectlIn(t, r.Namespace, "get", "wlc/"+r.Name, "-o", "jsonpath={.status.pendingUpdate}")
	t.Logf("%s: pending update %q", r.Name, update)
	if update == "" {
		return
	}
	pods := watchPods(t, r)
	kubectlIn(t, r.Namespace, "annotate", "wlc/"+r.Name, v1alpha1.AnnotationApproveUpdate+"="+update)
	pods.begin(t)
	eventually(t, patience, r.Name+" runs the approved update", func(ctx context.Context) (string, error) {
		all, err := r.Pods(ctx)
		if err != nil || len(all) != 1 || !cluster.PodReady(&all[0]) {
			return "the pod is not ready", err
		}
		return "", nil
	})
	waitCluster(t, r.Namespace, r.Name)
}
