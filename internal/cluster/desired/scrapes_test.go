package desired

import (
	"os"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
)

func TestOnlyAPodWithBothPrometheusPortsIsMarked(t *testing.T) {
	for has, want := range map[ways]int{{plain: true}: 0, {tls: true}: 0, {plain: true, tls: true}: 1} {
		pod := corev1.Pod{Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: ContainerName, Ports: containerPorts(has)}}}}
		edits := MarkPlaintextMetrics([]corev1.Pod{pod})
		if len(edits) != want {
			t.Errorf("a pod with %+v gets %d edits", has, len(edits))
		}

		for _, edit := range edits {
			if again := MarkPlaintextMetrics([]corev1.Pod{*edit.After.(*corev1.Pod)}); len(again) > 0 {
				t.Error("a marked pod is edited again")
			}
		}
	}
}

func TestThePodMonitorKnowsTheTLSPortAndTheMark(t *testing.T) {
	chart, err := os.ReadFile("../../../charts/warren/templates/metrics.yaml")
	if err != nil {
		t.Fatal(err)
	}

	inPrometheus := "__meta_kubernetes_pod_label_" + strings.NewReplacer(".", "_", "/", "_", "-", "_").Replace(labelPlaintextMetrics)
	for _, want := range []string{`"prometheus-tls"`, inPrometheus} {
		if !strings.Contains(string(chart), want) {
			t.Errorf("the PodMonitor lacks %s", want)
		}
	}
}
