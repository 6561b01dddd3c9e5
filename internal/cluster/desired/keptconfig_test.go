package desired

import (
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestUpgradedFrom(t *testing.T) {
	for _, one := range []struct{ data, recorded, status, target, want string }{
		{"4.2.5", "", "", "4.2", ""},
		{"3.13.7", "", "", "4.2", "3.13"},
		{"4.2.5", "3.13", "", "4.3", "3.13"},
		{"4.2.5", "", "3.13", "4.2", "3.13"},
		{"3.13.7", "3.13", "3.13", "3.13", ""},
	} {
		c := &v1alpha1.WorkloadCluster{ObjectMeta: metav1.ObjectMeta{Name: "a"}}
		c.Spec.Replicas, c.Status.UpgradedFrom = new(int32(1)), one.status
		claim := corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Name: ClaimName(c, 0), Annotations: map[string]string{
			v1alpha1.AnnotationDataVersion: one.data, v1alpha1.AnnotationUpgradedFrom: one.recorded,
		}}}
		target, _ := broker.ParseVersion(one.target)
		if got := UpgradedFrom(c, []corev1.PersistentVolumeClaim{claim}, target); got != one.want {
			t.Errorf("%+v: %q", one, got)
		}
	}
}

func TestKeptConfig(t *testing.T) {
	const amqp10 = "session_max_per_connection = 65535\nlink_max_per_session = 4294967295\n"
	const size = "max_message_size = 134217728\n" + amqp10
	mqtt, own := []string{"rabbitmq_mqtt"}, []v1alpha1.ConfigLine{{Key: broker.KeyMessageSize, Value: "1000"}}
	for _, one := range []struct {
		from string
		spec v1alpha1.WorkloadClusterSpec
		want string
	}{
		{"", v1alpha1.WorkloadClusterSpec{}, ""},
		{"4.0", v1alpha1.WorkloadClusterSpec{Plugins: mqtt}, ""},
		{"3.13", v1alpha1.WorkloadClusterSpec{}, size},
		{"3.13", v1alpha1.WorkloadClusterSpec{Config: own}, amqp10},
		{"3.13", v1alpha1.WorkloadClusterSpec{Plugins: mqtt}, size + "mqtt.max_packet_size_authenticated = 134217728\n"},
		{"3.13", v1alpha1.WorkloadClusterSpec{Plugins: mqtt, Config: own}, amqp10 + "mqtt.max_packet_size_authenticated = 1000\n"},
		{"3.13", v1alpha1.WorkloadClusterSpec{Plugins: mqtt, AdvancedConfig: "[{rabbit, [{max_message_size, 1}]}]."}, size},
	} {
		can, _ := broker.CapabilitiesOf(broker.Version{Major: 4, Minor: 2})
		if got := render(KeptConfig(&v1alpha1.WorkloadCluster{Spec: one.spec}, one.from, Resolved{Capabilities: can})); got != one.want {
			t.Errorf("from %q with %+v it keeps %q", one.from, one.spec, got)
		}
	}
}

func TestSlowMQTTSubscribersKeepTheirMessages(t *testing.T) {
	kept := broker.ConfigLine{Key: "mqtt.mailbox_soft_limit", Value: "0"}
	for _, series := range broker.Series()[2:] {
		version, _ := broker.ParseVersion(series)
		can, _ := broker.CapabilitiesOf(version)
		for plugin, want := range map[string]bool{"rabbitmq_mqtt": true, "rabbitmq_web_mqtt": true, "rabbitmq_stomp": false} {
			c := &v1alpha1.WorkloadCluster{Spec: v1alpha1.WorkloadClusterSpec{Plugins: []string{plugin}}}
			if got := slices.Contains(KeptConfig(c, "3.11", Resolved{Capabilities: can}), kept); got != want {
				t.Errorf("%s with %s has the line: %t", series, plugin, got)
			}
		}
	}
}

func TestALineThatAnotherBuildKeepsWaitsForApproval(t *testing.T) {
	c := read(t, "minimal", func(c *v1alpha1.WorkloadCluster) {
		c.UID, c.Generation, c.Spec.Plugins = "one", 1, []string{"rabbitmq_mqtt"}
	})
	before := input(t, c)
	before.Build, before.Kept = "one", KeptConfig(c, "3.12", Resolved{Capabilities: before.Capabilities})
	after := input(t, c)
	after.Build, after.Kept = "two", KeptConfig(c, "3.11", Resolved{Capabilities: after.Capabilities})

	update := PlanUpdate(c, Build(after), set(t, Build(before)), false, time.Time{})
	if update.Pending == "" {
		t.Errorf("the lines %v do not wait for approval", after.Kept)
	}
}
