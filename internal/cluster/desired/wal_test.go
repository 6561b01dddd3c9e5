package desired

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestAWALSizeOfTheSpecHasTheKeyThatTheVersionReads(t *testing.T) {
	for version, key := range map[string]string{"4.2": broker.KeyRaftWALSize, "4.3": broker.KeyQuorumWALSize} {
		objects := build(t, "minimal", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Version, c.Spec.Config = version, []v1alpha1.ConfigLine{{Key: broker.KeyRaftWALSize, Value: "64000000"}}
		})
		config := find[*corev1.ConfigMap](t, objects, "runtime-config").Data[keyConfig]
		if strings.Count(config, key) != 1 || !strings.Contains(config, key+" = 64000000\n") {
			t.Errorf("RabbitMQ %s gets\n%s", version, config)
		}
	}
}
