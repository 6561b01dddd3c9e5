package desired

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestVolumesSayWhatRunsOnThem(t *testing.T) {
	c := &v1alpha1.WorkloadCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: "a"}}
	name := NodeName("ns", "a", "a-0")
	for title, test := range map[string]struct {
		node    broker.Node
		answers broker.Overview
		before  string
		want    string // "": nothing is written
	}{
		"a node says it":                         {broker.Node{Running: true, RabbitMQVersion: "4.3.6"}, broker.Overview{}, "", "4.3.6"},
		"it has another now":                     {broker.Node{Running: true, RabbitMQVersion: "4.3.6"}, broker.Overview{}, "4.2.9", "4.3.6"},
		"it is there already":                    {broker.Node{Running: true, RabbitMQVersion: "4.3.6"}, broker.Overview{}, "4.3.6", ""},
		"a node that has just started answers":   {broker.Node{Running: true}, broker.Overview{Node: name, RabbitMQVersion: "3.10.8"}, "", "3.10.8"},
		"another node answers, maybe of another": {broker.Node{Running: true}, broker.Overview{Node: "rabbit@b", RabbitMQVersion: "3.10.8"}, "3.11.28", ""},
		"a new member has not said it yet":       {broker.Node{Running: true}, broker.Overview{Node: "rabbit@b", RabbitMQVersion: "3.10.8"}, "", "3.10.8"},
		"the node does not run":                  {broker.Node{RabbitMQVersion: "4.3.6"}, broker.Overview{}, "", ""},
	} {
		claim := corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Name: ClaimName(c, 0)}}
		if test.before != "" {
			claim.Annotations = map[string]string{v1alpha1.AnnotationDataVersion: test.before}
		}
		test.node.Name = name
		got := ""
		for _, edit := range RecordVersions(c, []corev1.PersistentVolumeClaim{claim}, []broker.Node{test.node}, test.answers) {
			got = edit.After.GetAnnotations()[v1alpha1.AnnotationDataVersion]
		}
		if got != test.want {
			t.Errorf("%s: %q is written, not %q", title, got, test.want)
		}
	}
}
