//go:build api

package controllers_test

import (
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
)

// A cluster runs with keys that the next release series rejects. The status names them, and the upgrade changes no pod until they are gone.
func TestKeysThatTheNextSeriesRejects(t *testing.T) {
	t.Parallel()
	const inline, sourced = "mqtt.default_user", "mqtt.default_pass"
	c := newCluster(newNamespace(t), "runtime", "3.13.7", func(c *v1alpha1.WorkloadCluster) {
		c.Spec.Plugins = []string{"rabbitmq_mqtt"}
		c.Spec.Config = []v1alpha1.ConfigLine{{Key: inline, Value: "devices"}}
		c.Spec.ConfigFrom = []v1alpha1.ConfigSource{{SecretRef: &v1alpha1.LocalReference{Name: "lines"}, Unchecked: true}}
	})
	must(t, kube.Create(t.Context(), &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace, Name: "lines"}, StringData: map[string]string{sourced: "a", "community.key": "b"},
	}))
	must(t, kube.Create(t.Context(), c))
	server := brokertest.New(t, brokertest.V4)
	runs(server, "3.13.7")
	brokers.set(c.Namespace, c.Name, server)
	playKubelet(t, c, server)
	eventually(t, "the cluster is ready", func() error { return ready(t, c) })
	aheadIs(t, c, "4.2", "config: RabbitMQ 4.2 does not support the key "+inline+". Replace it with anonymous_login_user",
		"configFrom: RabbitMQ 4.2 does not support the key "+sourced)

	before, after := &appsv1.StatefulSet{}, &appsv1.StatefulSet{}
	must(t, get(t, c.Namespace, c.Name, before))
	edit(t, c, func() { c.Spec.Version = "4.2" })
	clusterSays(t, c, v1alpha1.ConditionReconciled, metav1.ConditionFalse, v1alpha1.ReasonInvalidSpec, inline)
	edit(t, c, func() { c.Spec.Config = nil })
	clusterSays(t, c, v1alpha1.ConditionReconciled, metav1.ConditionFalse, v1alpha1.ReasonInvalidSpec, sourced)
	must(t, get(t, c.Namespace, c.Name, after))
	if after.Generation != before.Generation {
		t.Errorf("the StatefulSet changed, and has the image %s", imageOf(t, c))
	}
	edit(t, c, func() { c.Spec.Version, c.Spec.ConfigFrom = "3.13.7", nil })
	aheadIs(t, c, "4.2")
}
