//go:build broker && (!suite || suite_test_broker)

package migration

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// Three queues with messages in them go from 3.10 to 4.3 and become quorum queues. Applications follow the routes, but for one that knows
// nothing of them: it is started anew with other addresses, and publishes to the old cluster for a while after that. Warren is killed again
// and again. Each message that was confirmed is consumed.
func TestQueuesMoveUnderTheirApplications(t *testing.T) {
	t.Parallel()
	for _, strategy := range []v1alpha1.MigrationStrategy{v1alpha1.StrategyDrain, v1alpha1.StrategyShovel} {
		t.Run(string(strategy), func(t *testing.T) {
			t.Parallel()
			s := newScene(t, strings.ToLower(string(strategy)), func(m *v1alpha1.QueueMigration) { m.Spec.Strategy = strategy }, "jobs", "mail", "plain")
			ctx, stop := context.WithCancel(context.Background())
			defer stop()
			var apps sync.WaitGroup
			defer apps.Wait()
			defer stop()
			follows, plain := s.follower(ctx, &apps), s.plain(ctx, &apps)
			s.edit(func(m *v1alpha1.QueueMigration) { m.Spec.Paused = false })
			s.killed(ctx, &apps)
			s.await("consumers of the plain application are missing on the target", func(m *v1alpha1.QueueMigration) bool {
				return strings.Contains(m.Status.WaitsFor, fmt.Sprintf("consumers of %s", "plain")) || strings.Count(m.Status.Ledger, "W") == 1 && strings.HasSuffix(m.Status.Ledger, "W")
			})
			plain.restart()
			s.await("all queues have moved", func(m *v1alpha1.QueueMigration) bool {
				ready := meta.FindStatusCondition(m.Status.Conditions, v1alpha1.ConditionReady)
				return ready != nil && ready.Status == metav1.ConditionTrue
			})
			follows.end(t)
			plain.end(t)
			s.nothingLeft()
			t.Logf("%d messages confirmed, the longest wait for one %s", follows.count()+plain.count(), follows.longest)
		})
	}
}

// Three publishers, a consumer, and order: routes reach them one after the other, and still each of them is consumed from in its own order, over
// the seam too. What publishers wait for that is in the log.
func TestOrderIsKeptOverTheMove(t *testing.T) {
	t.Parallel()
	s := newScene(t, "strict", func(m *v1alpha1.QueueMigration) {
		m.Spec.Strategy, m.Spec.Ordering = v1alpha1.StrategyShovel, v1alpha1.OrderingStrict
	}, "jobs", "mail")
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	var apps sync.WaitGroup
	defer apps.Wait()
	defer stop()
	a := newAccount()
	for i := range 3 {
		publish(ctx, t, &apps, s.router(ctx, &apps, time.Duration(1+20*i)*time.Second), fmt.Sprint("p", i, "."), a, toBoth...)
	}
	consume(ctx, t, &apps, s.router(ctx, &apps, 5*time.Second), a, "jobs", "mail")
	s.edit(func(m *v1alpha1.QueueMigration) { m.Spec.Paused = false })
	s.killed(ctx, &apps)
	s.await("all queues have moved", func(m *v1alpha1.QueueMigration) bool { return m.Status.Ledger == "MM" })
	a.end(t)
	s.nothingLeft()
	if len(a.disorder) > 0 || s.object.Status.OutOfOrder > 0 {
		t.Errorf("%d messages came after later ones, the first is %s; Warren counts %d", len(a.disorder), a.disorder[:min(1, len(a.disorder))], s.object.Status.OutOfOrder)
	}
	t.Logf("%d messages confirmed, the longest wait for one %s, the longest pause %v", a.count(), a.longest, s.object.Status.LongestPause)
}

func newScene(t *testing.T, name string, edit func(*v1alpha1.QueueMigration), queues ...string) *scene {
	t.Helper()
	return newSceneBetween(t, end{Target: old.Target(), told: old.Target()}, end{Target: now.Target(), told: now.Target()}, name, edit, queues...)
}
