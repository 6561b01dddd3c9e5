//go:build broker && (!suite || suite_versions_long)

package migration

import (
	"fmt"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// policyScene is a split from 3.13 to 4.1 and 4.3 whose queues have QueuePolicies.
type policyScene struct {
	*mesh
	vhost *tenant
}

func TestVersionsOfQueuePoliciesInASplit(t *testing.T) {
	versionsLong(t)
	brokers := layout{source: "3.13.7", target: "4.1.3", targets: map[string]string{"b": "4.3.6"}, plugins: allPlugins, sourcePlugins: allPlugins}
	s := &policyScene{mesh: brokers.start(t, "queuepolicies",
		v1alpha1.SplitClass{Name: "a", Queues: []string{`^a\.`, `^moving$`}},
		v1alpha1.SplitClass{Name: "b", Queues: []string{`^b\.`}, QueueType: v1alpha1.SplitToClassic})}
	s.vhost = newTenant(t, s.brokers[source], "shop")
	must(t, s.vhost.api.PermitAll(t.Context(), s.brokers[source].Username, "shop"))
	s.vhost.exchange("events", "direct", nil)
	for _, name := range []string{"a.work", "b.work", "a.late", "b.late"} {
		s.vhost.queue(name, nil, "events", name)
	}
	must(t, s.vhost.api.PutQueue(t.Context(), broker.Queue{VHost: "shop", Name: "moving", Type: broker.Quorum, Durable: true}))
	must(t, s.vhost.api.PutBinding(t.Context(), broker.Binding{VHost: "shop", Source: "events", Destination: "moving", RoutingKey: "moving"}))

	// The plan omits queue-version for the quorum queues of class a.
	work := s.create("work", v1alpha1.QueuePolicySpec{Pattern: `\.work$`, DeadLetter: &v1alpha1.DeadLetterSpec{Exchange: "failed", Queue: "a.failed"}})
	stored := s.create("stored", v1alpha1.QueuePolicySpec{Pattern: `^a\.late$`, QueueVersion: new(int32(2)),
		Limits: &v1alpha1.QueueLimits{MaxLength: new(int64(500))}})
	mirrored := s.create("mirrored", v1alpha1.QueuePolicySpec{Pattern: `^b\.mirrored`, Limits: &v1alpha1.QueueLimits{MaxLength: new(int64(500))},
		Replication: v1alpha1.ReplicationSpec{Mode: v1alpha1.HATwo}, QuorumDecision: &v1alpha1.QuorumDecision{By: "2999-01-01"}})
	all := []*v1alpha1.QueuePolicy{work, stored, mirrored}
	s.readyOn(1, all...)
	s.apply()
	s.approve()
	s.awaitTrue(v1alpha1.ConditionMoved, v1alpha1.ConditionReady)

	s.limit(1000, all, source, "a", "b")
	if work.Status.InForce != "2/2" || stored.Status.InForce != "1/1" {
		t.Errorf("the policies are in effect on %s and %s queues", work.Status.InForce, stored.Status.InForce)
	}
	s.deadLetters("b", "b.work", "a", "a.failed")

	// A new policy has a dead-letter queue on each cluster.
	late := s.create("late", v1alpha1.QueuePolicySpec{Pattern: `^b\.late$`, DeadLetter: &v1alpha1.DeadLetterSpec{Exchange: "late", Queue: "too-late"}})
	s.readyOn(3, late)
	s.deadLetters("b", "b.late", "b", "too-late")

	s.catchesOnce()
	s.movesWithDeadLetters()
	s.deadLetters("b", "b.late", "b", "too-late")

	s.edit(func(o *v1alpha1.ClusterSplit) { o.Spec.SourceRetention = &metav1.Duration{} })
	s.awaitTrue(v1alpha1.ConditionOldQueuesRemoved)
	must(t, lab.Kube.Delete(t.Context(), &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: s.object.Namespace, Name: source}}))
	s.limit(2000, all, "a", "b")
	s.deadLetters("b", "b.work", "a", "a.failed")

	must(t, lab.Kube.Delete(t.Context(), work))
	until(t, "the policy is deleted on both targets", func() bool { return s.definition("a", "work") == nil && s.definition("b", "work") == nil })
	s.awaitTrue(v1alpha1.ConditionReady)
}

// create applies a QueuePolicy, by default for the source.
func (s *policyScene) create(name string, spec v1alpha1.QueuePolicySpec) *v1alpha1.QueuePolicy {
	spec.VHost = s.vhost.vhost
	if spec.ClusterRef == nil {
		spec.ConnectionSecretRef = &v1alpha1.LocalSecretReference{Name: source}
	}
	p := &v1alpha1.QueuePolicy{ObjectMeta: metav1.ObjectMeta{Namespace: s.object.Namespace, Name: name}, Spec: spec}
	must(s.t, lab.Kube.Create(s.t.Context(), p))
	return p
}

func (s *policyScene) readyOn(clusters int, policies ...*v1alpha1.QueuePolicy) {
	s.t.Helper()
	for _, p := range policies {
		logged := ""
		await(s.t, p, fmt.Sprintf("%s is ready on %d clusters", p.Name, clusters), func() bool {
			ready := meta.FindStatusCondition(p.Status.Conditions, v1alpha1.ConditionReady)
			if ready == nil || ready.ObservedGeneration != p.Generation {
				return false
			}
			if ready.Message != logged {
				logged = ready.Message
				s.t.Logf("%s %s on %s: %s", time.Now().Format(time.TimeOnly), p.Name, p.Status.Where, logged)
			}
			return ready.Status == metav1.ConditionTrue && len(p.Status.Clusters) == clusters
		})
	}
}

func (s *policyScene) definition(cluster, name string) map[string]any {
	policies, err := admin(s.t, s.brokers[cluster]).Policies(s.t.Context(), s.vhost.vhost)
	must(s.t, err)
	for _, p := range policies {
		if p.Name == name {
			return p.Definition
		}
	}
	return nil
}

// limit edits policies, and expects the change on these clusters.
func (s *policyScene) limit(length int64, policies []*v1alpha1.QueuePolicy, clusters ...string) {
	s.t.Helper()
	for _, p := range policies {
		before := p.DeepCopy()
		p.Spec.Limits = &v1alpha1.QueueLimits{MaxLength: &length}
		must(s.t, lab.Kube.Patch(s.t.Context(), p, client.MergeFrom(before)))
	}
	s.readyOn(len(clusters), policies...)

	for _, p := range policies {
		for _, cluster := range clusters {
			if got := s.definition(cluster, p.Name); got["max-length"] != length {
				s.t.Fatalf("policy %s on %s is %v", p.Name, cluster, got)
			}
		}
	}
}

// deadLetters rejects ten messages at the home of a queue, and expects them in a dead-letter queue.
func (s *policyScene) deadLetters(home, queue, deadHome, deadQueue string) {
	s.t.Helper()
	at := s.on(home, s.vhost)
	at.send(letters(10, "events", queue, ""))
	until(s.t, "the messages are in "+queue, func() bool { return at.ready(queue) == 10 })
	at.take(queue, every)
	s.on(deadHome, s.vhost).gets(deadQueue, 10, queue)
}

// movesWithDeadLetters gives a queue to class b, although its QueuePolicy names only the target a.
func (s *policyScene) movesWithDeadLetters() {
	p := s.create("moving", v1alpha1.QueuePolicySpec{ClusterRef: &v1alpha1.PolicyClusterReference{Name: "a"}, Pattern: `^moving$`,
		DeadLetter: &v1alpha1.DeadLetterSpec{Exchange: "rejected", Queue: "rejected"}})
	s.readyOn(1, p)
	s.deadLetters("a", "moving", "a", "rejected")

	s.edit(func(o *v1alpha1.ClusterSplit) {
		o.Spec.Classes[0].Queues = []string{`^a\.`}
		o.Spec.Classes[1].Queues = []string{`^b\.`, `^moving$`}
	})
	s.approve()
	s.await("class b has moved again", func(now *v1alpha1.ClusterSplitStatus) bool {
		b := now.Classes[1]
		return b.Move > 0 && b.Home == v1alpha1.HomeTarget && b.Phase == v1alpha1.CutoverSettled
	})
	s.deadLetters("b", "moving", "b", "rejected")
	s.readyOn(2, p)
}

// catchesOnce gives both targets defaults.deadLetter, with queues that their classes match.
func (s *policyScene) catchesOnce() {
	for _, name := range []string{"a", "b"} {
		c := &v1alpha1.WorkloadCluster{ObjectMeta: metav1.ObjectMeta{Namespace: s.object.Namespace, Name: name}}
		patch := client.RawPatch("application/merge-patch+json", []byte(`{"spec": {"defaults": {"vhosts": ["shop"], "deadLetter": {}}}}`))
		must(s.t, lab.Kube.Patch(s.t.Context(), c, patch))
	}

	// Releases up to 67c5cd02 have bound each relay too.
	for cluster, relay := range map[string]string{"a": "b.dead-letters", "b": "a.dead-letters"} {
		api := admin(s.t, s.brokers[cluster])
		binding := broker.Binding{VHost: s.vhost.vhost, Source: "dlx.unrouted", Destination: relay}
		until(s.t, cluster+" has the relay of "+relay, func() bool { return api.PutBinding(s.t.Context(), binding) == nil })
	}

	for cluster, home := range map[string]string{source: "a", "a": "a", "b": "b"} {
		until(s.t, cluster+" has one catch-all binding", func() bool {
			bindings, err := admin(s.t, s.brokers[cluster]).Bindings(s.t.Context(), s.vhost.vhost)
			must(s.t, err)
			bindings = slices.DeleteFunc(bindings, func(b broker.Binding) bool { return b.Source != "dlx.unrouted" })
			return len(bindings) == 1 && bindings[0].Destination == home+".dead-letters"
		})

		// A second copy would show by its routing key in a later round, or at the end.
		s.on(cluster, s.vhost).send(letters(10, "dlx", cluster, ""))
		s.on(home, s.vhost).gets(home+".dead-letters", 10, cluster)
	}
	for _, home := range []string{"a", "b"} {
		if n := s.on(home, s.vhost).ready(home + ".dead-letters"); n > 0 {
			s.t.Errorf("%d dead letters arrived on %s too", n, home)
		}
	}
}
