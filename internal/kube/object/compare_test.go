package object

import (
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
)

func TestAFingerprintCoversOnlyTheFieldsOfTheIntent(t *testing.T) {
	set := &appsv1.StatefulSet{}
	set.Name, set.Spec.VolumeClaimTemplates = "a", make([]corev1.PersistentVolumeClaim, 1)
	set.Spec.Template.Spec.Containers = []corev1.Container{{Name: "broker", Image: "a"}}
	set.Spec.Template.Spec.Tolerations = []corev1.Toleration{{Key: "a"}}
	intent, err := Intent(set)
	if err != nil {
		t.Fatal(err)
	}
	type spec = appsv1.StatefulSetSpec
	for name, c := range map[string]struct {
		change func(*spec)
		same   bool
	}{
		"the kind of a claim, which protobuf lacks": {func(s *spec) { s.VolumeClaimTemplates[0].Kind = "PersistentVolumeClaim" }, true},
		"a sidecar": {func(s *spec) {
			s.Template.Spec.Containers = append(s.Template.Spec.Containers, corev1.Container{Name: "proxy"})
		}, true},
		"another image": {func(s *spec) { s.Template.Spec.Containers[0].Image = "b" }, false},
		"no toleration": {func(s *spec) { s.Template.Spec.Tolerations = nil }, false},
	} {
		changed := set.DeepCopy()
		c.change(&changed.Spec)
		before, _ := Fingerprint(intent, set)
		if after, err := Fingerprint(intent, changed); err != nil || (after == before) != c.same {
			t.Errorf("%s: same is %t: %v", name, after == before, err)
		}
	}
}
