//go:build e2e && (!suite || suite_test_upgrade)

package e2e_test

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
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
	wantNewPasswords := notePasswords(t, target)
	patch(t, target.Namespace, target.Name, `{"policyNamespaces": ["team"]}`)

	upgrade()
	for _, object := range stored {
		wantDecodes(t, object)
	}
	wantNewPasswords()
	flow.flows(t)
	flow.follow(t, running)
	kubectlIn(t, split.Namespace, "patch", "csplit", split.Name, "--type", "merge", "-p", `{"spec":{"paused":false}}`)
	waitMoved(t, running, &running.Status.Conditions)
	waitMoved(t, split, &split.Status.Conditions)
	wantHash(t, split, hash)
	wantStep(t, finished, migration.Moved)
	guarded.wantRepaired(t)
	wantMigratedAccess(t, target, "team")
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

// wantMigratedAccess waits until the namespace that spec.policyNamespaces listed has both grants in spec.access.
func wantMigratedAccess(t *testing.T, r *cluster.Rabbit, namespace string) {
	t.Helper()
	eventually(t, patience, r.Name+" has its grants in spec.access", func(ctx context.Context) (string, error) {
		var c v1alpha1.WorkloadCluster
		err := k.Client.Get(ctx, client.ObjectKey{Namespace: r.Namespace, Name: r.Name}, &c)
		granted := c.GrantsPolicies(namespace) && c.GrantsMigrations(namespace)
		if !granted || len(c.Spec.PolicyNamespaces) > 0 {
			return fmt.Sprintf("it has %+v and %q", c.Spec.Access, c.Spec.PolicyNamespaces), err
		}
		return "", err
	})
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
