package desired

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
)

func adopt(c *v1alpha1.WorkloadCluster) {
	c.Spec.Adopt = &v1alpha1.AdoptSpec{From: v1alpha1.AdoptRabbitmqCluster}
}

func TestAnAdoptedClusterKeepsItsNames(t *testing.T) {
	c := read(t, "delete-volumes", adopt)
	for _, adopting := range []bool{false, true} {
		if adopting {
			c.Finalizers = []string{v1alpha1.FinalizerAdoption}
		}
		s := set(t, Build(input(t, c)))
		pod := s.Spec.Template
		if s.Name != c.Name+"-server" || s.Spec.VolumeClaimTemplates[0].Name != "persistence" || pod.Labels[labelName] != c.Name {
			t.Errorf("StatefulSet %s, claim template %s, pod labels %v", s.Name, s.Spec.VolumeClaimTemplates[0].Name, pod.Labels)
		}
		for _, container := range append(pod.Spec.InitContainers, pod.Spec.Containers...) {
			for _, m := range container.VolumeMounts {
				if m.MountPath == dataFolder && m.Name != "persistence" {
					t.Errorf("%s mounts %s", container.Name, m.Name)
				}
			}
		}
		if kept := len(s.OwnerReferences) == 0 && retention(s) == "Retain"; kept != adopting {
			t.Errorf("adopting is %t: owners %v, retention %s", adopting, s.OwnerReferences, retention(s))
		}
		if job := ActionJob(c, s, Action{}); job.Spec.Template.Labels[labelName] == c.Name {
			t.Error("Services that select the pods by name would select a Job's pod too")
		}
	}
}

func TestKeptVolumesOfAnAdoptedClusterNeedAdopt(t *testing.T) {
	c := read(t, "minimal", adopt)
	claims := []corev1.PersistentVolumeClaim{{ObjectMeta: metav1.ObjectMeta{Name: ClaimName(c, 0)}}}
	if faults := PlanVolumes(c, nil, claims, nil).Faults; len(faults) > 0 {
		t.Errorf("with adopt: %v", faults)
	}
	c.Spec.Adopt = nil
	if faults := PlanVolumes(c, nil, claims, nil).Faults; len(faults) != 1 || !strings.Contains(faults[0], "with spec.adopt") {
		t.Errorf("without adopt: %v", faults)
	}
}
