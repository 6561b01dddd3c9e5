package desired

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
)

func TestOnlyNewClustersHaveQuorumQueuesByDefault(t *testing.T) {
	type facts struct {
		*v1alpha1.WorkloadCluster
		claims []corev1.PersistentVolumeClaim
		live   map[object.Key]object.Object
	}
	withFile := func(f *facts, text string) {
		f.live[object.Key{Kind: "ConfigMap", Name: ConfigMapName(f.Name)}] = &corev1.ConfigMap{Data: map[string]string{keySizeHint: text}}
	}

	for name, c := range map[string]struct {
		edit func(*facts)
		want bool
	}{
		"new":                   {func(*facts) {}, true},
		"scaled in since":       {func(f *facts) { withFile(f, render(quorumDefaultLines)); f.Spec.Replicas = new(int32(1)) }, true},
		"its files are deleted": {func(f *facts) { f.Status.Version, f.Status.DefaultQueueType = "4.3.6", v1alpha1.DefaultQuorum }, true},
		"existing":              {func(f *facts) { withFile(f, "") }, false},
		"on retained volumes":   {func(f *facts) { f.claims = make([]corev1.PersistentVolumeClaim, 1) }, false},
		"adopted":               {func(f *facts) { f.Spec.Adopt = &v1alpha1.AdoptSpec{} }, false},
		"one node":              {func(f *facts) { f.Spec.Replicas = new(int32(1)) }, false},
		"global prefetch":       {func(f *facts) { f.Spec.Version = "4.2" }, false},
		"a target":              {func(f *facts) { f.Labels = map[string]string{v1alpha1.LabelSplit: "s"} }, false},
		"converted":             {func(f *facts) { f.Spec.Config = []v1alpha1.ConfigLine{{Key: KeyQueueType, Value: "classic"}} }, false},
	} {
		f := facts{WorkloadCluster: &v1alpha1.WorkloadCluster{}, live: map[object.Key]object.Object{}}
		f.Name, f.Spec.Version, f.Spec.Replicas = "a", "4.3", new(int32(3))
		c.edit(&f)

		resolved, _ := Resolve(f.WorkloadCluster, VersionPlaceholder)
		if got := QuorumByDefault(f.WorkloadCluster, resolved, f.claims, f.live); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}
