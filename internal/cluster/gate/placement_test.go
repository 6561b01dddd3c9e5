package gate

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func host(name string, labels map[string]string, taints ...corev1.Taint) *corev1.Node {
	return &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: labels}, Spec: corev1.NodeSpec{Taints: taints}}
}

func require(key, value string) *corev1.NodeSelector {
	return &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{{MatchExpressions: []corev1.NodeSelectorRequirement{
		{Key: key, Operator: corev1.NodeSelectorOpIn, Values: []string{value}},
	}}}}
}

func TestFits(t *testing.T) {
	heavy := map[string]string{"workload": "heavy", "zone": "a"}
	taint := corev1.Taint{Key: "pool", Value: "x", Effect: corev1.TaintEffectNoSchedule}
	wanted := corev1.PodSpec{Affinity: &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{RequiredDuringSchedulingIgnoredDuringExecution: require("workload", "heavy")}}}
	tolerant := *wanted.DeepCopy()
	tolerant.Tolerations = []corev1.Toleration{{Key: "pool", Operator: corev1.TolerationOpEqual, Value: "x"}}
	apart := *wanted.DeepCopy()
	apart.Affinity.PodAntiAffinity = &corev1.PodAntiAffinity{RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{
		{TopologyKey: corev1.LabelHostname, LabelSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"cluster": "runtime"}}},
	}}
	for _, c := range []struct {
		name     string
		template corev1.PodSpec
		volume   *corev1.NodeSelector
		others   []string
		host     *corev1.Node
		want     bool
	}{
		{"the label", wanted, nil, nil, host("h", heavy), true},
		{"no label", wanted, nil, nil, host("h", nil), false},
		{"a selector besides", corev1.PodSpec{NodeSelector: map[string]string{"zone": "b"}}, nil, nil, host("h", heavy), false},
		{"a taint", wanted, nil, nil, host("h", heavy, taint), false},
		{"one that it tolerates", tolerant, nil, nil, host("h", heavy, taint), true},
		{"another value of it", tolerant, nil, nil, host("h", heavy, corev1.Taint{Key: "pool", Value: "y", Effect: corev1.TaintEffectNoExecute}), false},
		{"a taint that only advises", wanted, nil, nil, host("h", heavy, corev1.Taint{Key: "pool", Effect: corev1.TaintEffectPreferNoSchedule}), true},
		{"its volume is there", wanted, require("zone", "a"), nil, host("h", heavy), true},
		{"its volume is in another zone", wanted, require("zone", "b"), nil, host("h", heavy), false},
		{"another node is there", apart, nil, []string{"h"}, host("h", heavy), false},
		{"and may be", wanted, nil, []string{"h"}, host("h", heavy), true},
		{"another node is elsewhere", apart, nil, []string{"g"}, host("h", heavy), true},
	} {
		t.Run(c.name, func(t *testing.T) {
			pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Labels: map[string]string{"cluster": "runtime"}}}
			if got := (Relocation{Pod: pod, Template: c.template, Volume: c.volume, Others: c.others}).Fits(c.host); got != c.want {
				t.Errorf("fits: %v", got)
			}
		})
	}
}

func TestOnlyOtherPlacesAreAskedFor(t *testing.T) {
	template := corev1.PodSpec{NodeSelector: map[string]string{"a": "b"}, Tolerations: []corev1.Toleration{{Key: "pool"}}}
	pod := &corev1.Pod{Spec: *template.DeepCopy()}
	pod.Spec.Tolerations = append(pod.Spec.Tolerations, corev1.Toleration{Key: corev1.TaintNodeNotReady, Operator: corev1.TolerationOpExists})
	if (Relocation{Pod: pod, Template: template}).AsksForOthers() {
		t.Error("what Kubernetes adds to a pod is taken for another place")
	}
	for name, change := range map[string]func(*corev1.PodSpec){
		"selector":   func(s *corev1.PodSpec) { s.NodeSelector = map[string]string{"a": "c"} },
		"toleration": func(s *corev1.PodSpec) { s.Tolerations = nil },
		"affinity":   func(s *corev1.PodSpec) { s.Affinity = &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{}} },
	} {
		changed := *template.DeepCopy()
		if change(&changed); !(Relocation{Pod: pod, Template: changed}).AsksForOthers() {
			t.Errorf("another %s is not noticed", name)
		}
	}
}
