package desired

import (
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// ResolveCurrent resolves a spec whose version is blocked for the version that the StatefulSet has. It returns the reasons why a node of
// that version might not start with the rest of the spec; with any, nothing may be built.
func ResolveCurrent(
	c *v1alpha1.WorkloadCluster, sources Sources, set *appsv1.StatefulSet, live map[object.Key]object.Object,
) (Resolved, []string) {
	if taken(c, set) != "" || !set.DeletionTimestamp.IsZero() {
		return Resolved{}, []string{"the StatefulSet is being replaced"}
	}

	current := withVersionOf(c, set)
	resolved, faults := Resolve(current, "")
	if len(faults) > 0 {
		return resolved, faults
	}
	resolved.Sourced, faults = sources.Read(current.Spec, resolved.Capabilities)
	if len(faults) > 0 {
		return resolved, faults
	}

	// The remaining settings cannot be validated against a version, so they are safe only if the nodes already have them.
	in := Input{Cluster: current, Capabilities: resolved.Capabilities, Sourced: resolved.Sourced, Configuration: &Configuration{}}
	store := storedConfig(c, set, live)
	deployed, _ := store.files(store.current)
	for _, field := range slices.Concat(uncheckedConfigEdits(in, deployed), softwareEdits(in, set.Spec.Template.Spec)) {
		faults = append(faults, "the change of "+field+" may be meant for the new version")
	}
	return resolved, faults
}

// withVersionOf returns the cluster with the image and version of its StatefulSet.
func withVersionOf(c *v1alpha1.WorkloadCluster, set *appsv1.StatefulSet) *v1alpha1.WorkloadCluster {
	current := c.DeepCopy()
	current.Spec.Image, _ = PinnedImage(set)
	current.Spec.Version = set.Annotations[v1alpha1.AnnotationLine]

	// The probes depend on the patch release, which a tag need not name.
	running, err := broker.ParseVersion(c.Status.Version)
	if err == nil && running.Line() == current.Spec.Version && patchOf(imageTag(current.Spec.Image)) < 0 {
		current.Spec.Version = running.String()
	}
	return current
}

// uncheckedConfigEdits names the changed fields whose content only a booting node can validate.
func uncheckedConfigEdits(in Input, deployed files) []string {
	var fields []string
	wanted := filesOf(in)
	for _, file := range []struct{ key, field string }{
		{keyAdvanced, "advancedConfig"}, {keySecretAdvanced, "advancedConfigFrom"},
		{keyEnv, "env"}, {keySecretEnv, "envFrom"}, {keyFlags, "erlang.additionalFlags"},
	} {
		if wanted[file.key] != deployed[file.key] {
			fields = append(fields, file.field)
		}
	}

	for _, line := range effectiveConfig(in.Cluster) {
		if line.Unchecked && wanted.value(line.Key) != deployed.value(line.Key) {
			fields = append(fields, "the unchecked config key "+line.Key)
		}
	}

	spec := in.Cluster.Spec
	hasUncheckedSource := slices.ContainsFunc(spec.ConfigFrom, func(source v1alpha1.ConfigSource) bool { return source.Unchecked })
	if hasUncheckedSource && wanted[keySources] != deployed[keySources] {
		fields = append(fields, "an unchecked configFrom")
	}

	added := func(plugin string) bool { return !slices.Contains(pluginsIn(deployed[keyPlugins]), plugin) }
	if slices.ContainsFunc(spec.UncheckedPlugins, added) {
		fields = append(fields, "uncheckedPlugins")
	}
	return fields
}

// softwareEdits names the changed fields that decide which code a node loads, or whether its image can be pulled.
func softwareEdits(in Input, deployed corev1.PodSpec) []string {
	var fields []string
	pod := in.Cluster.Spec.Pod
	if !hasContainers(deployed, pluginContainers(in)) || !hasPluginVolumes(deployed, in.Cluster.Spec) || !hasPluginPath(deployed, in) {
		fields = append(fields, "pluginsFrom")
	}
	if !hasContainers(deployed, extraContainers(pod.InitContainers)) {
		fields = append(fields, "pod.initContainers")
	}

	removed := func(secret corev1.LocalObjectReference) bool { return !slices.Contains(pod.ImagePullSecrets, secret) }
	if slices.ContainsFunc(deployed.ImagePullSecrets, removed) {
		fields = append(fields, "pod.imagePullSecrets")
	}
	return fields
}

// hasContainers reports whether a pod already runs these init containers, whatever their resources.
func hasContainers(deployed corev1.PodSpec, wanted []corev1.Container) bool {
	for _, container := range wanted {
		program := corev1.Container{Name: container.Name, Image: container.Image, Command: container.Command, Args: container.Args, Env: container.Env}
		if !containsDefaulted(deployed.InitContainers, program) {
			return false
		}
	}
	return true
}

func hasPluginVolumes(deployed corev1.PodSpec, spec v1alpha1.WorkloadClusterSpec) bool {
	for _, volume := range extraVolumes(spec.Pod.Volumes) {
		holdsPlugins := slices.ContainsFunc(spec.PluginsFrom, func(source v1alpha1.PluginSource) bool { return source.Volume == volume.Name })
		if holdsPlugins && !containsDefaulted(deployed.Volumes, volume) {
			return false
		}
	}
	return true
}

// hasPluginPath reports whether a pod already loads plugins from exactly the directories of pluginsFrom.
func hasPluginPath(deployed corev1.PodSpec, in Input) bool {
	directories := func(variables []corev1.EnvVar) string {
		for _, variable := range variables {
			if variable.Name == "RABBITMQ_PLUGINS_DIR" {
				return strings.TrimSuffix(variable.Value, ":"+schemaFolder)
			}
		}
		return imagePlugins
	}

	return slices.ContainsFunc(deployed.Containers, func(container corev1.Container) bool {
		return container.Name == ContainerName && directories(container.Env) == directories(pluginPath(in))
	})
}

// containsDefaulted ignores the fields that wanted leaves unset, because the API server fills some in.
func containsDefaulted[T corev1.Container | corev1.Volume](stored []T, wanted T) bool {
	return slices.ContainsFunc(stored, func(one T) bool { return equality.Semantic.DeepDerivative(wanted, one) })
}
