//go:build api

package controllers_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/move/migration"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
	"github.com/warren-mq/warren/test/gitops"
)

// beginBackup starts a backup that holds its cluster until completeBackup.
func beginBackup(t *testing.T, c *v1alpha1.WorkloadCluster) *v1alpha1.WorkloadBackup {
	t.Helper()
	createSnapshotClass(t, c.Namespace)
	b := newBackup(c, "b")
	b.Spec.Timeout.Duration = 6 * time.Hour
	must(t, kube.Create(t.Context(), b))
	healthBecomes(t, b, gitops.Progressing, v1alpha1.ReasonBackingUp)
	return b
}

// holdLinks gives a cluster the status of one that was restored from backup b.
func holdLinks(t *testing.T, c *v1alpha1.WorkloadCluster) {
	t.Helper()
	editStatus(t, c, func() {
		c.Status.Restore = &v1alpha1.RestoreStatus{
			Backup: "b", TakenAt: metav1.Now(), Nodes: 3, Phase: v1alpha1.RestoreCompleted, LinksHeld: true,
		}
	})
}

func (r *relayedSplit) says(text string) {
	r.t.Helper()
	r.until("the split says "+text, func() error {
		if must(r.t, get(r.t, r.s.Namespace, r.s.Name, r.s)); !strings.Contains(fmt.Sprint(r.s.Status), text) {
			return fmt.Errorf("the status is %+v", r.s.Status)
		}
		return nil
	})
}

func TestASplitWaitsForABackupAndForARestoredCluster(t *testing.T) {
	t.Parallel()
	r := newRelayedSplit(t)
	b := beginBackup(t, r.rest)
	approve(t, r.s)
	r.has(slices.Concat(mailOnSource, runtimeOnSource)...)
	r.says("WorkloadBackup " + b.Namespace + "/b")
	r.leadsTo("outside")
	completeBackup(t, r.rest, b)
	r.has(slices.Concat(mailOnSource, runtimeOnTarget)...)

	holdLinks(t, r.rest)
	r.says("WorkloadCluster rest was restored from backup b")
	// The backup is older than the queue.
	must(t, r.apis["rest"].DeleteQueue(t.Context(), "/", "runtime.a"))
	throughout(t, "the split keeps the queue on its home", func() error {
		r.clock.advance(time.Minute)
		_, err := r.apis["runtime"].Queue(t.Context(), "/", "runtime.a")
		return err
	})
	// The source is known only by its connection Secret.
	r.servers["outside"].SetNodes(brokertest.Node(desired.NodeAt(r.rest, 0)))
	r.says("Secret outside: WorkloadCluster rest was restored from backup b")
}

// An empty cluster from the template would take the name that a restore needs.
func TestASplitDoesNotRecreateTheHomeOfAClass(t *testing.T) {
	t.Parallel()
	r := newRelayedSplit(t)
	home := &v1alpha1.WorkloadCluster{}
	must(t, get(t, r.s.Namespace, "runtime", home))
	edit(t, home, func() { home.Labels = map[string]string{v1alpha1.LabelSplit: r.s.Name} })
	edit(t, r.s, func() {
		spec := runtime.RawExtension{Raw: []byte(`{"version": "4.3"}`)}
		r.s.Spec.Classes[0].Target = v1alpha1.SplitTarget{Template: &v1alpha1.ClusterTemplate{Spec: spec}}
		r.s.Spec.Classes[1].RollBack = false
	})
	r.is(v1alpha1.ConditionExecutable, metav1.ConditionTrue, v1alpha1.ReasonAsExpected)
	r.servers["outside"].SetCounts("/", "mail", 7, 0, 0) // keeps the second class from finishing
	approve(t, r.s)
	r.says("1/2")
	must(t, kube.Delete(t.Context(), home))
	r.says("WorkloadCluster runtime, the home of its class")
	throughout(t, "the cluster stays deleted", func() error {
		r.clock.advance(time.Minute)
		return gone(t, home)
	})
}

// A migration and a backup of its source wait for each other. After a restore, deleting the migration removes its users from the source.
func TestAMigrationFromAClusterWithBackups(t *testing.T) {
	t.Parallel()
	for _, by := range []string{"clusterRef", "connectionSecretRef"} {
		t.Run(by, func(t *testing.T) {
			t.Parallel()
			c, source, m := granted(t)
			old, target := twoOutside(t, m.Namespace)
			if by == "connectionSecretRef" {
				old.SetNodes(brokertest.Node(desired.NodeAt(c, 0)))
				old.AddQueue(broker.Queue{VHost: "/", Name: "jobs", Durable: true, Ready: new(int64(0)), Consumers: new(int64(1))})
				source, m.Spec.Source = old, bySecretOf("old")
			}
			b := beginBackup(t, c)
			m.Spec.Quiet.Duration = time.Hour
			must(t, kube.Create(t.Context(), m))
			movesTo(t, m, ".", "WorkloadBackup "+b.Namespace+"/b")
			completeBackup(t, c, b)
			movesTo(t, m, "W", "consumers of")
			target.SetCounts("/", "jobs", 0, 0, 1)
			eventually(t, "the shovel has a user", func() error { return hasLinkUsers(t, source, m, 1) })

			next := newBackup(c, "next")
			createUnhealthy(t, next)
			healthBecomes(t, next, gitops.Progressing, v1alpha1.ReasonWaiting)
			must(t, get(t, next.Namespace, next.Name, next))
			if want := "the cutover of QueueMigration " + m.Namespace; !strings.Contains(fmt.Sprint(next.Status), want) {
				t.Errorf("the backup has the status %+v, want %q", next.Status, want)
			}

			holdLinks(t, c)
			healthBecomes(t, m, gitops.Failed, v1alpha1.ReasonLinksHeld)
			must(t, kube.Delete(t.Context(), m))
			eventually(t, "the migration is gone", func() error { return gone(t, m) })
			must(t, hasLinkUsers(t, source, m, 0))
		})
	}
}

func hasLinkUsers(t *testing.T, server *brokertest.Server, m *v1alpha1.QueueMigration, want int) error {
	users, err := admin(t, server).Users(t.Context())
	users = slices.DeleteFunc(users, func(u broker.User) bool { return !strings.HasPrefix(u.Name, migration.Prefix(string(m.UID))) })
	if err == nil && len(users) != want {
		return fmt.Errorf("the migration has the users %v, want %d", users, want)
	}
	return err
}
