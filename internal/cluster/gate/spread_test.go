package gate

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
)

func TestFitsEvenly(t *testing.T) {
	template := corev1.PodSpec{TopologySpreadConstraints: []corev1.TopologySpreadConstraint{
		{MaxSkew: 1, TopologyKey: "zone", WhenUnsatisfiable: corev1.DoNotSchedule},
		{MaxSkew: 1, TopologyKey: "rack", WhenUnsatisfiable: corev1.ScheduleAnyway},
	}}
	in := func(zone string, taints ...corev1.Taint) corev1.Node {
		return *host(zone, map[string]string{"zone": zone}, taints...)
	}
	three := []corev1.Node{in("a"), in("b"), in("c")}
	for _, c := range []struct {
		name   string
		hosts  []corev1.Node
		others []string
		volume *corev1.NodeSelector
		want   bool
	}{
		{"its own zone is empty", three, []string{"b", "c"}, require("zone", "a"), true},
		{"its volume is in a zone that has more pods than another", three, []string{"a", "b"}, require("zone", "a"), false},
		{"its volume can follow", three, []string{"a", "b"}, nil, true},
		{"the empty zone takes no pod", []corev1.Node{in("a"), in("b"), in("c", corev1.Taint{Key: "x", Effect: corev1.TaintEffectNoSchedule})},
			[]string{"a", "b"}, require("zone", "a"), true},
		{"no Kubernetes node has the key", []corev1.Node{*host("a", nil)}, nil, nil, false},
	} {
		move := Relocation{Pod: &corev1.Pod{Spec: template}, Template: template, Others: c.others, Volume: c.volume}
		if got := move.FitsEvenly(c.hosts); got != c.want || !move.AsksForOthers() {
			t.Errorf("%s: %t, want %t", c.name, got, c.want)
		}
	}
}
