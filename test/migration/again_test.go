//go:build broker && (!suite || suite_migration_long)

package migration

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
)

// TestAQueueMovesAgainWithoutRelays: an edit of a finished split without relays is blocked, and the blocker's advice moves the queue.
func TestAQueueMovesAgainWithoutRelays(t *testing.T) {
	parallelInTurn(t)
	const queue = "jobs.render"
	m := layout{source: "3.13.7", target: "4.1.3", plugins: split.LinkPlugins()}.start(t, "again",
		v1alpha1.SplitClass{Name: "worker", Queues: []string{`^jobs\.`}}, v1alpha1.SplitClass{Name: "next", Queues: []string{`^mail$`}})
	on := func(name string) *tenant {
		return &tenant{t: t, at: m.brokers[name], vhost: "/", target: m.brokers[name].Target(), api: admin(t, m.brokers[name])}
	}
	on(source).queue(queue, nil, "amq.topic", queue)
	on(source).send(letters(10, "amq.topic", queue, ""))
	m.object.Spec.Relays = v1alpha1.RelaysNever
	m.object.Spec.Migration.Strategy = v1alpha1.StrategyShovel
	m.apply()
	m.approve()
	m.awaitTrue(v1alpha1.ConditionMoved, v1alpha1.ConditionReady)

	m.edit(func(s *v1alpha1.ClusterSplit) { s.Spec.Classes[0].Target.ClusterRef.Name = "next" })
	m.awaitCondition(v1alpha1.ConditionExecutable, metav1.ConditionFalse, v1alpha1.ReasonInTheWay, string(split.AlreadyMoved))
	second := m.object.DeepCopy()
	m.edit(func(s *v1alpha1.ClusterSplit) { s.Spec.Classes[0].Target.ClusterRef.Name = "worker" })
	m.awaitTrue(v1alpha1.ConditionReady)
	m.remove()
	must(t, lab.Kube.DeleteAllOf(t.Context(), &v1alpha1.QueueMigration{}, client.InNamespace(second.Namespace))) // as the garbage collector does

	second.Name, second.Spec.ApprovedPlan, second.Spec.Classes = "second", "", second.Spec.Classes[:1]
	second.Spec.Source = v1alpha1.SplitSource{ClusterRef: &v1alpha1.PolicyClusterReference{Name: "worker"}}
	second.Spec.Relays = v1alpha1.RelaysAuto
	second.Spec.Classes[0].Service = true
	m.object = second
	m.apply()
	m.approve()
	m.awaitTrue(v1alpha1.ConditionMoved, v1alpha1.ConditionReady)
	on("next").gets(queue, 10, queue)
}
