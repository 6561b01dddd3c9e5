//go:build broker && (!suite || suite_versions_long)

package migration

import (
	"context"
	"slices"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
)

// editScene has one consumer for each queue, so that each can change its Service.
type editScene struct {
	*relayScene
	stops map[string]context.CancelFunc
}

// The classes of a split from 3.13 to 4.1 are edited under traffic, before and after the source retires. Every stage is compared with an
// untouched vhost.
func TestVersionsOfAnEditedLayout(t *testing.T) {
	versionsLong(t)
	const moving, a, b, c = `^dead\.0$`, 0, 1, 2
	s := newEditScene(t, v1alpha1.SplitClass{Name: "a", Queues: []string{`^(work\.[02]|later|unrouted|new\.a)$`, moving}},
		v1alpha1.SplitClass{Name: "b", Queues: []string{`^(dead\.1|retry|expiring|capped)$`}, QueueType: v1alpha1.SplitToClassic},
		v1alpha1.SplitClass{Name: "c", Queues: []string{`^work\.1$`}})
	s.serve("a", "work.0", "work.2", "unrouted", "dead.0")
	s.serve("b", "dead.1", "capped")
	s.serve("c", "work.1")
	s.settles("a:Source b:Source c:Source")

	s.stage("on-the-source", []string{source, "a", "b", "c"}, func() {
		s.change(func(all []v1alpha1.SplitClass) {
			all[a].Queues, all[c].Queues = all[a].Queues[:1], append(all[c].Queues, moving)
		}, "dead.0")
		s.edit(func(o *v1alpha1.ClusterSplit) {
			for i := range o.Spec.Classes {
				o.Spec.Classes[i].RollBack = false
			}
		})
		s.follows("dead.0", source, "c", "c")
		s.awaitTrue(v1alpha1.ConditionMoved, v1alpha1.ConditionReady)
	})

	s.stage("renamed", []string{source, "a", "b", "c"}, func() {
		s.change(func(all []v1alpha1.SplitClass) { all[c].Name = "renamed" }, "work.1", "dead.0")
		s.settles("a:Target b:Target renamed:Target")
		s.serve("renamed", "work.1", "dead.0")
		s.isHome("c", "work.1")
	})

	s.edit(func(o *v1alpha1.ClusterSplit) { o.Spec.SourceRetention = &metav1.Duration{} })
	s.awaitCondition(v1alpha1.ConditionOldQueuesRemoved, metav1.ConditionFalse, v1alpha1.ReasonRemoving, "-untouched")

	s.stage("rebalanced", []string{"a", "b", "c"}, func() {
		s.change(func(all []v1alpha1.SplitClass) {
			all[a].Queues, all[c].Queues = append(all[a].Queues, moving), all[c].Queues[:1]
		}, "dead.0")
		s.follows("dead.0", "c", "a", "a")
		s.awaitTrue(v1alpha1.ConditionMoved, v1alpha1.ConditionReady)
	})
	s.stage("back", []string{"a", "b", "c"}, func() {
		s.edit(func(o *v1alpha1.ClusterSplit) { o.Spec.Classes[a].RollBack = true })
		s.follows("dead.0", "a", "renamed", "c")
		s.settles("a:Previous b:Target renamed:Target")
	})

	s.stage("removed", []string{"a", "b"}, func() {
		s.edit(func(o *v1alpha1.ClusterSplit) {
			o.Spec.Classes = o.Spec.Classes[:c]
			o.Spec.Classes[a].Queues = append(o.Spec.Classes[a].Queues, `^work\.1$`)
		})
		s.approveNaming("work.1", "dead.0")
		s.edit(func(o *v1alpha1.ClusterSplit) { o.Spec.Classes[a].RollBack = false })
		s.follows("dead.0", "c", "a", "a")
		s.follows("work.1", "c", "a", "a")
		s.awaitTrue(v1alpha1.ConditionMoved, v1alpha1.ConditionReady)
		s.deletable("c")
	})

	s.joinsAnotherApplication(b)
	s.survivesATargetThatNeverStarts()
}

// newEditScene starts a split whose classes are held on the source. The cluster named shared is no target yet.
func newEditScene(t *testing.T, classes ...v1alpha1.SplitClass) *editScene {
	t.Helper()
	for i := range classes {
		classes[i].Service, classes[i].RollBack = true, true
	}
	m := layout{source: "3.13.7", target: "4.1.3", plugins: allPlugins, sourcePlugins: allPlugins}.start(t, "edits",
		append(classes, v1alpha1.SplitClass{Name: "shared"})...)
	m.object.Spec.Classes = m.object.Spec.Classes[:len(classes)]
	s := &editScene{relayScene: &relayScene{mesh: m}, stops: map[string]context.CancelFunc{}}
	t.Cleanup(s.apps.Wait)
	s.declare("3.13.7")
	for _, p := range s.pairs {
		s.consumeUntouched(t.Context(), p)
	}
	s.apply()
	s.approve()
	return s
}

// serve restarts the consumers of queues with the Service of a class.
func (s *editScene) serve(class string, queues ...string) {
	for _, queue := range queues {
		if stop := s.stops[queue]; stop != nil {
			stop()
		}
		var ctx context.Context
		ctx, s.stops[queue] = context.WithCancel(s.t.Context())
		for _, p := range s.pairs {
			if slices.Contains(p.names(), queue) {
				s.follow(ctx, p, class, []string{queue})
			}
		}
	}
}

// stage publishes on the clusters during a change and after it.
func (s *editScene) stage(name string, clusters []string, change func()) {
	s.t.Helper()
	s.underOn("during-"+name, clusters, change)
	s.probe("after-"+name, clusters...)
}

func (s *editScene) change(edit func([]v1alpha1.SplitClass), reclassified ...string) {
	s.t.Helper()
	s.edit(func(o *v1alpha1.ClusterSplit) { edit(o.Spec.Classes) })
	s.approveNaming(reclassified...)
}

// approveNaming approves the plan once it names the consumers of the queues that change their class.
func (s *editScene) approveNaming(reclassified ...string) {
	s.t.Helper()
	for _, queue := range reclassified {
		s.await("the plan names the consumers of "+queue, func(now *v1alpha1.ClusterSplitStatus) bool {
			return slices.ContainsFunc(now.Plan.Findings, func(f v1alpha1.SplitFinding) bool {
				return f.Reason == string(split.ConsumersChangeService) && strings.Contains(strings.Join(f.Examples, " "), queue)
			})
		})
	}
	s.approve()
}

// follows checks that a queue stays on its cluster until its consumers use the Service of a class, which the status names.
func (s *editScene) follows(queue, from, class, to string) {
	s.t.Helper()
	s.await("a class waits for the consumers of "+queue, func(now *v1alpha1.ClusterSplitStatus) bool {
		return slices.ContainsFunc(now.Classes, func(c v1alpha1.SplitClassStatus) bool {
			return c.Phase == v1alpha1.CutoverSwitching && strings.Contains(c.WaitsFor, queue) &&
				strings.Contains(c.WaitsFor, s.object.Name+"-"+class)
		})
	})
	sleep(s.t.Context(), 2*s.settings.Poll)
	s.isHome(from, queue)
	s.serve(class, queue)
	s.isHome(to, queue)
}

func (s *editScene) isHome(cluster, queue string) {
	s.t.Helper()
	for _, p := range s.pairs {
		api := admin(s.t, s.brokers[cluster])
		until(s.t, queue+" is at home on "+cluster, func() bool {
			all, err := api.Queues(s.t.Context(), p.split.vhost)
			return err == nil && slices.ContainsFunc(all, func(q broker.Queue) bool { return q.Name == queue && !ownership.IsRelay(&q) })
		})
	}
}

func (s *editScene) deletable(cluster string) {
	s.t.Helper()
	s.await(cluster+" can be deleted", func(now *v1alpha1.ClusterSplitStatus) bool {
		return slices.Contains(now.Clusters, v1alpha1.SplitClusterStatus{Name: s.object.Namespace + "/" + cluster, Deletable: true})
	})
}

// joinsAnotherApplication moves a class to a cluster with a queue that another class matches. That queue keeps its messages.
func (s *editScene) joinsAnotherApplication(class int) {
	at, vhost := s.brokers["shared"], s.pairs[0].split.vhost
	other := &tenant{t: s.t, at: at, vhost: vhost, target: at.Target(), api: admin(s.t, at)}
	must(s.t, other.api.PutVHost(s.t.Context(), vhost))
	must(s.t, other.api.PermitAll(s.t.Context(), at.Username, vhost))
	other.queue("new.a", nil)
	other.send(letters(5, "", "new.a", ""))
	s.stage("joined", []string{"a"}, func() {
		s.change(func(all []v1alpha1.SplitClass) { all[class].Target.ClusterRef.Name = "shared" })
		s.awaitTrue(v1alpha1.ConditionMoved, v1alpha1.ConditionReady)
		s.isHome("shared", "dead.1")
		s.deletable("b")
	})

	// The subtest ends the other application's connection. It is the administrator's, whose login would block the next plan.
	s.t.Run("the other application has its messages", func(t *testing.T) {
		consumer := *other
		consumer.t = t
		consumer.gets("new.a", 5, "new.a")
	})

	copies, err := admin(s.t, s.brokers["a"]).Queues(s.t.Context(), vhost)
	if err != nil || slices.ContainsFunc(copies, func(q broker.Queue) bool { return q.Name == "new.a" }) {
		s.t.Errorf("the queue of the other application was copied to a: %v", err)
	}
}

// survivesATargetThatNeverStarts adds a class with such a target, and then reverts the edit.
func (s *editScene) survivesATargetThatNeverStarts() {
	before := slices.Clone(s.object.Spec.Classes)
	late := before[1]
	late.Name, late.Queues = "late", []string{`^dead\.1$`}
	late.Target = v1alpha1.SplitTarget{Template: &v1alpha1.ClusterTemplate{Spec: runtime.RawExtension{Raw: []byte(`{"version": "4.1", "replicas": 1}`)}}}
	s.stage("reverted", []string{"a", "shared"}, func() {
		s.edit(func(o *v1alpha1.ClusterSplit) { o.Spec.Classes = append([]v1alpha1.SplitClass{late}, before...) })
		s.approveNaming("dead.1")
		s.await("the new class waits for its target", func(now *v1alpha1.ClusterSplitStatus) bool { return len(now.Classes) > len(before) })
		s.edit(func(o *v1alpha1.ClusterSplit) { o.Spec.Classes = before })
		s.approve()
		s.settles("a:Target b:Target")
		s.awaitTrue(v1alpha1.ConditionReady)
	})
}
