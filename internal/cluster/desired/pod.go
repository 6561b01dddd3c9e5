package desired

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/nodeops"
)

const (
	// ContainerName is the container that runs RabbitMQ.
	ContainerName       = "rabbitmq"
	cookieContainerName = "erlang-cookie"

	homeFolder        = "/var/lib/rabbitmq"
	dataFolder        = homeFolder + "/mnesia"
	configFolder      = "/etc/rabbitmq/conf.d"
	pluginsFolder     = "/etc/warren"
	certificateFolder = "/etc/warren-tls"
	cookieFolder      = "/run/secrets/erlang-cookie"

	rabbitUser = int64(999) // as in the official image
)

func podTemplate(in Input) corev1.PodTemplateSpec {
	c := in.Cluster
	grace, needsToken := gracePeriod(in), in.Capabilities.PeerDiscoveryNeedsAPI
	return corev1.PodTemplateSpec{
		ObjectMeta: metav1.ObjectMeta{
			Labels:      with(c.Spec.Pod.Labels, labels(c)),
			Annotations: with(c.Spec.Pod.Annotations, map[string]string{annotationConfig: in.Configuration.Revision}),
		},
		Spec: corev1.PodSpec{
			ServiceAccountName:            accountName(c.Name),
			AutomountServiceAccountToken:  &needsToken,
			EnableServiceLinks:            new(false), // RabbitMQ would read NODE_PORT of a Service "node" as its own setting
			TerminationGracePeriodSeconds: &grace,
			PriorityClassName:             c.Spec.Scheduling.PriorityClassName,
			Affinity:                      affinity(c),
			Tolerations:                   tolerations(c.Spec.Scheduling),
			NodeSelector:                  c.Spec.Scheduling.NodeSelector,
			ImagePullSecrets:              c.Spec.Pod.ImagePullSecrets,
			TopologySpreadConstraints:     spread(c),
			SecurityContext:               podSecurity(c),
			InitContainers: slices.Concat(ownershipContainers(in), []corev1.Container{withDataCheck(in, cookieContainer(in))},
				pluginContainers(in), extraContainers(c.Spec.Pod.InitContainers)),
			Containers: append([]corev1.Container{rabbitContainer(in)}, extraContainers(c.Spec.Pod.Containers)...),
			Volumes:    append(volumes(in), extraVolumes(c.Spec.Pod.Volumes)...),
		},
	}
}

func podSecurity(c *v1alpha1.WorkloadCluster) *corev1.PodSecurityContext {
	user, nonRoot, policy := new(rabbitUser), true, corev1.FSGroupChangeOnRootMismatch
	if c.Spec.Pod.RunAs == v1alpha1.RunAsPlatform {
		user = nil
	}
	return &corev1.PodSecurityContext{
		RunAsUser:           user,
		RunAsGroup:          user,
		FSGroup:             user,
		RunAsNonRoot:        &nonRoot,
		FSGroupChangePolicy: &policy,
		SeccompProfile:      &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault},
	}
}

// secretMode is that of files from Secrets, which belong to root. An fsGroup makes them readable; a platform may instead assign only a
// user, whose group is then root.
func secretMode(c *v1alpha1.WorkloadCluster) int32 {
	if c.Spec.Pod.RunAs == v1alpha1.RunAsPlatform {
		return 0o440
	}
	return 0o400
}

func containerSecurity() *corev1.SecurityContext {
	no, yes := false, true
	return &corev1.SecurityContext{
		AllowPrivilegeEscalation: &no,
		ReadOnlyRootFilesystem:   &yes,
		Capabilities:             &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
	}
}

// cookieContainer copies the cookie: Erlang wants a file that only its own user can read, and a Secret's files belong
// to root.
func cookieContainer(in Input) corev1.Container {
	return corev1.Container{
		Name:  cookieContainerName,
		Image: in.Image,
		Command: []string{"/bin/sh", "-ec", nodeops.NodeCookie(cookieFolder+"/"+KeyErlangCookie, homeFolder+"/"+KeyErlangCookie) +
			in.distribution().writeFiles() + knowsItself(in) + in.distribution().resolves() + writeLimits(in.Tuning) + in.beforeRabbitMQ() +
			in.publicSchema()},
		Env:             append(in.distribution().resolver(), addressesVariable()),
		Resources:       resources(in),
		SecurityContext: containerSecurity(),
		VolumeMounts: []corev1.VolumeMount{
			{Name: volumeHome, MountPath: homeFolder},
			{Name: volumeCookie, MountPath: cookieFolder, ReadOnly: true},
		},
	}
}

func rabbitContainer(in Input) corev1.Container {
	return corev1.Container{
		Name:            ContainerName,
		Image:           in.Image,
		Env:             environment(in),
		Ports:           containerPorts(in.ways()),
		Resources:       resources(in),
		SecurityContext: containerSecurity(),
		StartupProbe:    startup(in),
		ReadinessProbe:  readiness(in),
		Lifecycle: &corev1.Lifecycle{PreStop: &corev1.LifecycleHandler{
			Exec: &corev1.ExecAction{Command: []string{"/bin/sh", "-c", stopScript(in)}},
		}},
		VolumeMounts: slices.Concat(rabbitMounts(in.Cluster, in.ways().tls), pluginMounts(in.Cluster.Spec), extraMounts(in.Cluster.Spec.Pod.VolumeMounts)),
	}
}

func rabbitMounts(c *v1alpha1.WorkloadCluster, tls bool) []corev1.VolumeMount {
	mounts := []corev1.VolumeMount{
		{Name: volumeHome, MountPath: homeFolder},
		{Name: DataVolume(c), MountPath: dataFolder},
		{Name: volumeTemporary, MountPath: "/tmp"},
		{Name: volumeConfig, MountPath: configFolder, ReadOnly: true},
		{Name: volumePlugins, MountPath: pluginsFolder, ReadOnly: true},
		{Name: volumeAuthorities, MountPath: authoritiesFolder, ReadOnly: true},
	}
	if tls {
		mounts = append(mounts, certificateMount())
	}
	return mounts
}

func environment(in Input) []corev1.EnvVar {
	c := in.Cluster
	env := []corev1.EnvVar{
		{Name: "POD_NAME", ValueFrom: &corev1.EnvVarSource{FieldRef: &corev1.ObjectFieldSelector{APIVersion: "v1", FieldPath: "metadata.name"}}},
		{Name: "HOME", Value: homeFolder},
		{Name: envResolver, Value: resolverFile},
		{Name: "RABBITMQ_NODENAME", Value: NodeName(c.Namespace, c.Name, "$(POD_NAME)")},
		{Name: "RABBITMQ_USE_LONGNAME", Value: "true"},
		{Name: "RABBITMQ_ENABLED_PLUGINS_FILE", Value: pluginsFolder + "/" + keyPlugins},
		limitsVariable,
		{Name: "RABBITMQ_LOGS", Value: "-"},
		// Versions before 4.0 open a log of upgrades besides; the image's own folder for it is read-only here.
		{Name: "RABBITMQ_LOG_BASE", Value: homeFolder + "/log"},
		// stopScript finds a node that hangs in its shutdown by this file, which RabbitMQ would remove first of all.
		{Name: "RABBITMQ_KEEP_PID_FILE_ON_EXIT", Value: "true"},
		// Later flags win over the image's own, so this variable adds and replaces nothing else.
		{Name: "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS", Value: erlangFlags(in)},
	}
	own := in.Configuration.variables(c.Name)
	// The official image sets it, which makes Erlang PID 1, and PID 1 ignores the SIGKILL of stopScript. If it is empty, the start
	// script stays PID 1.
	const systemd = "RUNNING_UNDER_SYSTEMD"
	if !slices.ContainsFunc(own, func(v corev1.EnvVar) bool { return v.Name == systemd }) {
		env = append(env, corev1.EnvVar{Name: systemd})
	}
	return slices.Concat(env, in.distribution().variables(), pluginPath(in), own)
}

func erlangFlags(in Input) string {
	var flags []string
	if n := in.Tuning.Schedulers; n != nil {
		started := *n
		if most := in.Tuning.SchedulersStarted; most != nil {
			started = *most
		}
		flags = append(flags, fmt.Sprintf("+S %d:%d", started, *n))
	}
	flags = append(flags, "+stbt "+in.Tuning.BindFlag, WatchFlag)
	if further := in.distribution().flags(); further != "" {
		flags = append(flags, further)
	}
	if own := in.Configuration.files[keyFlags]; own != "" {
		flags = append(flags, withoutReferences(own))
	}
	return strings.Join(flags, " ")
}

func containerPorts(has ways) (out []corev1.ContainerPort) {
	for _, l := range listeners {
		if len(l.plugins) == 0 && l.port != portDistribution && has.through(l) {
			out = append(out, corev1.ContainerPort{Name: l.name, ContainerPort: l.port, Protocol: corev1.ProtocolTCP})
		}
	}
	return out
}

func resources(in Input) corev1.ResourceRequirements {
	r := corev1.ResourceRequirements{Limits: corev1.ResourceList{}, Requests: corev1.ResourceList{}}
	if q := in.Tuning.CPULimit; q != nil {
		r.Limits[corev1.ResourceCPU] = *q
	}
	if q := in.Tuning.MemoryLimit; q != nil {
		r.Limits[corev1.ResourceMemory] = *q
	}
	if q := in.Tuning.CPURequest; q != nil {
		r.Requests[corev1.ResourceCPU] = *q
	}
	if q := in.Tuning.MemoryRequest; q != nil {
		r.Requests[corev1.ResourceMemory] = *q
	}
	r.Requests[corev1.ResourceEphemeralStorage] = localStorage(in.Cluster.Spec.Storage)
	return r
}
