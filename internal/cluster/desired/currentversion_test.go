package desired

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/warren-mq/warren/api/v1alpha1"
)

func TestEditsOnTheCurrentVersion(t *testing.T) {
	type spec = v1alpha1.WorkloadClusterSpec
	for fault, edit := range map[string]func(*spec){
		"":                       func(s *spec) { s.Resources.Limits.Memory = resource.MustParse("9Gi") },
		"anonymous_login_pass":   func(s *spec) { s.Config = []v1alpha1.ConfigLine{{Key: "anonymous_login_pass", Value: "none"}} },
		"unchecked config key":   func(s *spec) { s.Config[0].Value = "2" },
		"erlang.additionalFlags": func(s *spec) { s.Erlang.AdditionalFlags = []string{"+zdbbl 64000"} },
		"uncheckedPlugins":       func(s *spec) { s.UncheckedPlugins = []string{"custom"} },
		"pluginsFrom":            func(s *spec) { s.PluginsFrom[0].Image = "plugins:4" },
		"of pluginsFrom":         func(s *spec) { s.PluginsFrom = nil },
		"change of pluginsFrom":  func(s *spec) { s.Pod.Volumes[0].Secret.SecretName = "plugins-4" },
		"pod.initContainers":     func(s *spec) { s.Pod.InitContainers[0].Image = "fetch:4" },
		"pod.imagePullSecrets":   func(s *spec) { s.Pod.ImagePullSecrets = nil },
	} {
		t.Run(fault, func(t *testing.T) {
			c := read(t, "minimal")
			c.Spec.Version = "3.13.3"
			c.Spec.Image = "broker:old"
			c.Spec.Config = []v1alpha1.ConfigLine{{Key: "custom.level", Value: "1", Unchecked: true}}
			c.Spec.PluginsFrom = []v1alpha1.PluginSource{{Image: "plugins:3", Path: "/plugins"}, {Volume: "own"}}
			c.Spec.Pod.Volumes = []v1alpha1.ExtraVolume{{Name: "own", Secret: &corev1.SecretVolumeSource{SecretName: "plugins-3"}}}
			c.Spec.Pod.InitContainers = []v1alpha1.ExtraContainer{{Name: "fetch", Image: "fetch:3"}}
			c.Spec.Pod.ImagePullSecrets = []corev1.LocalObjectReference{{Name: "old"}}
			c.Status.Version = "3.13.3"
			deployed := Build(input(t, c.DeepCopy()))

			c.Spec.Version = "4.3"
			c.Spec.Image = "broker:new"
			edit(&c.Spec)
			got, faults := ResolveCurrent(c, Sources{}, set(t, deployed), stored(t, deployed))

			if text := strings.Join(faults, "; "); (text == "") != (fault == "") || !strings.Contains(text, fault) {
				t.Errorf("the faults are %q", faults)
			}
			if got.Image != "broker:old" || got.Capabilities.Version.String() != "3.13.3" {
				t.Errorf("the nodes get %s as %s", got.Image, got.Capabilities.Version)
			}
		})
	}
}

// With pause_minority, the restart of one of two nodes would stop the other.
func TestABlockedScaleOutKeepsThePartitionHandling(t *testing.T) {
	k := newKubernetes(t)
	k.c.Spec.Version = "3.13"
	k.c.Spec.Replicas = new(int32(2))
	before := k.apply(t)

	k.c.Spec.Replicas = new(int32(3))
	k.nodes = new(int32(2))
	if k.apply(t).Revision != before.Revision {
		t.Error("the nodes restart for a node that does not join")
	}

	k.nodes = nil
	if got := k.apply(t).files.value(keyPartitions); got != "pause_minority" {
		t.Errorf("three nodes get %s", got)
	}
}
