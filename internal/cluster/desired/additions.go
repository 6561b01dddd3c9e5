package desired

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// with is what users add and what Warren says, which wins.
func with(theirs, own map[string]string) map[string]string {
	if len(theirs) == 0 {
		return own
	}
	out := maps.Clone(theirs)
	maps.Copy(out, own)
	return out
}

// inherit gives an object the labels and annotations of the cluster that the spec names. What it has itself wins.
func inherit(c *v1alpha1.WorkloadCluster, o metav1.Object) {
	if labels := named(c.Labels, c.Spec.Inherit.Labels); len(labels) > 0 {
		o.SetLabels(with(labels, o.GetLabels()))
	}
	if annotations := named(c.Annotations, c.Spec.Inherit.Annotations); len(annotations) > 0 {
		o.SetAnnotations(with(annotations, o.GetAnnotations()))
	}
}

func named(all map[string]string, keys []string) map[string]string {
	out := map[string]string{}
	for _, key := range keys {
		if value, found := all[key]; found {
			out[key] = value
		}
	}
	return out
}

func extraVolumes(extra []v1alpha1.ExtraVolume) []corev1.Volume {
	var out []corev1.Volume
	for _, v := range extra {
		source := corev1.VolumeSource{ConfigMap: v.ConfigMap, Secret: v.Secret, EmptyDir: v.EmptyDir, PersistentVolumeClaim: v.PersistentVolumeClaim, CSI: v.CSI}
		if v.ServiceAccountToken != nil {
			source.Projected = &corev1.ProjectedVolumeSource{Sources: []corev1.VolumeProjection{{ServiceAccountToken: v.ServiceAccountToken}}}
		}
		out = append(out, corev1.Volume{Name: v.Name, VolumeSource: source})
	}
	return out
}

func extraMounts(extra []v1alpha1.ExtraMount) []corev1.VolumeMount {
	var out []corev1.VolumeMount
	for _, m := range extra {
		out = append(out, corev1.VolumeMount{Name: m.Name, MountPath: m.MountPath, SubPath: m.SubPath, ReadOnly: m.ReadOnly})
	}
	return out
}

func extraContainers(extra []v1alpha1.ExtraContainer) []corev1.Container {
	var out []corev1.Container
	for _, e := range extra {
		out = append(out, corev1.Container{
			Name: e.Name, Image: e.Image, Command: e.Command, Args: e.Args, Env: e.Env, Ports: e.Ports,
			Resources: e.Resources, SecurityContext: sidecarSecurity(e.SecurityContext), VolumeMounts: extraMounts(e.VolumeMounts), EnvFrom: e.EnvFrom,
			StartupProbe: sidecarProbe(e.StartupProbe), LivenessProbe: sidecarProbe(e.LivenessProbe), ReadinessProbe: sidecarProbe(e.ReadinessProbe),
		})
	}
	return out
}

// podFaults says which additions to the pods collide with what Warren has there. A StatefulSet would be refused for most
// of them, but only after the objects before it were applied.
func podFaults(c *v1alpha1.WorkloadCluster) []string {
	faults := ownershipFaults(c)
	own := []string{DataVolume(c)}
	if c.Spec.TLS != nil {
		own = append(own, volumeCertificate)
	}
	for _, v := range volumes(Input{Cluster: c, Configuration: &Configuration{}}) {
		own = append(own, v.Name)
	}
	for _, v := range c.Spec.Pod.Volumes {
		if slices.Contains(own, v.Name) {
			faults = append(faults, fmt.Sprintf("pod.volumes: the name %s is reserved by Warren: rename the volume", v.Name))
		}
	}
	for _, m := range c.Spec.Pod.VolumeMounts {
		for _, o := range append(rabbitMounts(c, c.Spec.TLS != nil), pluginMounts(c.Spec)...) {
			if folder := path.Clean(m.MountPath); folder == o.MountPath || folder == "/" || strings.HasPrefix(o.MountPath, folder+"/") {
				faults = append(faults, fmt.Sprintf("pod.volumeMounts: %s would hide %s, which RabbitMQ needs: choose another directory", m.MountPath, o.MountPath))
				break
			}
		}
	}
	there := own
	for _, v := range c.Spec.Pod.Volumes {
		there = append(there, v.Name)
	}
	names := map[string]bool{}
	for _, e := range slices.Concat(c.Spec.Pod.InitContainers, c.Spec.Pod.Containers) {
		if names[e.Name] {
			faults = append(faults, fmt.Sprintf("pod.containers: the name %s is also used in pod.initContainers: rename one of them", e.Name))
		}
		names[e.Name] = true
		for _, m := range e.VolumeMounts {
			if !slices.Contains(there, m.Name) {
				faults = append(faults, fmt.Sprintf("pod.containers: %s mounts the volume %s, which is not in pod.volumes: add it there", e.Name, m.Name))
			}
		}
	}
	return faults
}
