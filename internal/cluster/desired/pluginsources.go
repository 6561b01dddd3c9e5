package desired

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// imagePlugins is where the official image has RabbitMQ's own plugins.
const imagePlugins = "/opt/rabbitmq/plugins"

// sourceName is the name of the init container and the volume for an image of pluginsFrom.
func sourceName(index int) string { return fmt.Sprint("plugins-from-", index) }

func sourceFolder(index int) string { return fmt.Sprint("/etc/warren-plugins/", index) }

// pluginContainers copy the plugins out of images. They have RabbitMQ's resources, which keeps the pod's QoS class.
func pluginContainers(in Input) (out []corev1.Container) {
	for i, source := range in.Cluster.Spec.PluginsFrom {
		if source.Image == "" {
			continue
		}
		out = append(out, corev1.Container{
			Name: sourceName(i), Image: source.Image,
			Command:                  []string{"cp", "-RLf", path.Clean(source.Path) + "/.", sourceFolder(i)},
			Resources:                resources(in),
			SecurityContext:          containerSecurity(),
			TerminationMessagePolicy: corev1.TerminationMessageFallbackToLogsOnError,
			VolumeMounts:             []corev1.VolumeMount{{Name: sourceName(i), MountPath: sourceFolder(i)}},
		})
	}
	return out
}

func pluginVolumes(spec v1alpha1.WorkloadClusterSpec) (out []corev1.Volume) {
	for i, source := range spec.PluginsFrom {
		if source.Image != "" {
			out = append(out, corev1.Volume{Name: sourceName(i), VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}})
		}
	}
	return out
}

func pluginMounts(spec v1alpha1.WorkloadClusterSpec) (out []corev1.VolumeMount) {
	for i, source := range spec.PluginsFrom {
		out = append(out, corev1.VolumeMount{Name: cmp.Or(source.Volume, sourceName(i)), MountPath: sourceFolder(i), ReadOnly: true})
	}
	return out
}

// pluginPath is the variable with the directories of plugins; none if the image's own is the only one.
func pluginPath(in Input) []corev1.EnvVar {
	folders := []string{imagePlugins}
	for i, source := range in.Cluster.Spec.PluginsFrom {
		folder := sourceFolder(i)
		if source.Volume != "" {
			folder = path.Join(folder, path.Clean("/"+source.Path))
		}
		folders = append(folders, folder)
	}
	if in.servesPublic() {
		folders = append(folders, schemaFolder)
	}
	if len(folders) == 1 {
		return nil
	}
	return []corev1.EnvVar{{Name: "RABBITMQ_PLUGINS_DIR", Value: strings.Join(folders, ":")}}
}

func pluginSourceFaults(spec v1alpha1.WorkloadClusterSpec) (faults []string) {
	containers := slices.Concat(spec.Pod.InitContainers, spec.Pod.Containers)
	for i, source := range spec.PluginsFrom {
		switch {
		case source.Image != "" && slices.ContainsFunc(containers, func(c v1alpha1.ExtraContainer) bool { return c.Name == sourceName(i) }):
			faults = append(faults, fmt.Sprintf("pluginsFrom: the container name %s is reserved for its init container: rename yours", sourceName(i)))
		case source.Image == "" && !slices.ContainsFunc(spec.Pod.Volumes, func(v v1alpha1.ExtraVolume) bool { return v.Name == source.Volume }):
			faults = append(faults, fmt.Sprintf("pluginsFrom: the volume %s is not in pod.volumes: add it there", source.Volume))
		}
	}
	return faults
}
