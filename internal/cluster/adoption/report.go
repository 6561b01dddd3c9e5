package adoption

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/cluster/tuning"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Inspection is what the report compares: the running cluster, and the objects that the spec stands for.
type Inspection struct {
	// Faults of the spec, of the login and of the broker. With any, the other fields may be empty.
	Faults []string
	// Wanted are Warren's objects, and Admin is the administrator's Secret with the login that the Secret LoginFrom has.
	Wanted    []object.Object
	Admin     *corev1.Secret
	LoginFrom string
	Tuning    tuning.Settings
	// Files are the previous configuration files by name.
	Files map[string]string
	// Budgets are the PodDisruptionBudgets that select the previous pods.
	Budgets  []string
	Overview broker.Overview
	Nodes    []broker.Node
	Flags    []broker.FeatureFlag
}

// Files of the previous configuration.
const (
	fileUser     = "userDefinedConfiguration.conf"
	fileAdvanced = "advanced.config"
	fileEnv      = "rabbitmq-env.conf"
)

// lineMost is the length limit of a line of the report, in bytes.
const lineMost = 1024

// lines is a list of the report.
type lines []string

func (l *lines) add(format string, args ...any) {
	*l = append(*l, status.Cut(fmt.Sprintf(format, args...), lineMost))
}

// addNames adds a line whose only verb takes the names, if there are any.
func (l *lines) addNames(format string, names []string) {
	if len(names) > 0 {
		l.add(format, strings.Join(names, ", "))
	}
}

// addFirst is addNames for a list that grows with the number of nodes.
func (l *lines) addFirst(format string, names []string) {
	if len(names) > 0 {
		l.add(format, status.Names(names))
	}
}

// report has names of keys, variables and Secrets, and never their values.
func (f Facts) report() *v1alpha1.AdoptionStatus {
	blockers := f.layoutBlockers()
	for _, fault := range f.Inspection.Faults {
		blockers.add("%s", fault)
	}
	if len(blockers) > 0 { // the comparisons need both sides
		return &v1alpha1.AdoptionStatus{Blockers: blockers}
	}
	return &v1alpha1.AdoptionStatus{
		Found:    f.found(),
		Changes:  slices.Concat(f.procedure(), f.podChanges(), f.brokerChanges()),
		Blockers: slices.Concat(f.healthBlockers(), f.specBlockers(), f.serviceBlockers()),
	}
}

// plan changes with the report and the spec, so that an approval covers only what was reported.
func (f Facts) plan(report *v1alpha1.AdoptionStatus) string {
	if f.Source == nil {
		return ""
	}
	spec := f.Cluster.Spec
	spec.Paused = false
	text, _ := json.Marshal([]any{f.Source.UID, report, spec}) // API types always marshal
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:6])
}

// approved tells whether the user has approved the plan, or the same plan without the current alarm thresholds. A node reports those
// only some seconds after its start, and the earlier report already had their new values.
func (f Facts) approved(plan string) bool {
	f.Inspection.Nodes = slices.Clone(f.Inspection.Nodes)
	for i := range f.Inspection.Nodes {
		f.Inspection.Nodes[i].MemoryLimit, f.Inspection.Nodes[i].DiskFreeLimit = nil, nil
	}
	approval := f.Cluster.Annotations[v1alpha1.AnnotationApproveUpdate]
	return approval == plan || approval == f.plan(f.report())
}

func (f Facts) found() (out lines) {
	out.add("RabbitMQ %s on %d nodes in StatefulSet %s, image %s", f.Inspection.Overview.RabbitMQVersion, len(f.Inspection.Nodes), f.Set.Name,
		rabbit(f.Set).Image)
	var claims []string
	for _, claim := range f.Claims {
		claims = append(claims, fmt.Sprintf("%s (%s)", claim.Name, claim.Spec.Resources.Requests.Storage()))
	}
	out.addNames("PersistentVolumeClaims %s", claims)
	service := f.service(desired.ClientServiceName(f.Cluster.Name))
	out.add("Service %s of type %s at %s", service.Name, service.Spec.Type, service.Spec.ClusterIP)
	out.add("an administrator's login in Secret %s, which Warren will use", f.Inspection.LoginFrom)
	return out
}

func (f Facts) procedure() (out lines) {
	c := f.Cluster
	out.add("the volumes, Services and Secrets stop belonging to RabbitmqCluster %s, which is paused and loses its finalizer", c.Name)
	if n := c.Spec.Nodes(); n < 3 {
		out.add("each pod restarts once; with replicas %d, clients wait until it is back", n)
	} else {
		out.add("each pod restarts once, one at a time; its clients reconnect, and its unreplicated queues wait until it is back")
	}
	if desired.TakesData(c) {
		out.add("afterwards the volumes are deleted with the WorkloadCluster, because storage.deletionPolicy is Delete")
	}
	if c.Spec.Network.Policy.Mode != v1alpha1.NetworkPolicyNone {
		out.add("a NetworkPolicy admits what spec.network.policy specifies, in addition to what your own policies admit")
		if c.Spec.Network.Policy.Monitoring.Allow != v1alpha1.AllowEveryone {
			out.add("it closes the Prometheus port to scrapers in other namespaces, unless network.policy.monitoring admits them")
		}
	}
	if c.Name == "rabbitmq" {
		out.add("the Services stop selecting other pods with the label %s=rabbitmq, such as those of other WorkloadClusters", labelName)
	}
	return out
}

// podChanges compares the pod templates. The previous operator's own containers, mounts and variables are left out.
func (f Facts) podChanges() (out lines) {
	set := wanted[*appsv1.StatefulSet](f, f.Set.Name)
	was, will := rabbit(f.Set), rabbit(set)
	if was.Image != will.Image {
		out.add("the image becomes %s", will.Image)
	}
	for _, name := range []corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory} {
		out.amount(string(name)+" limit", was.Resources.Limits[name], will.Resources.Limits[name])
		out.amount(string(name)+" request", was.Resources.Requests[name], will.Resources.Requests[name])
	}
	before, after := f.Set.Spec.Template, set.Spec.Template
	if group := fsGroup(after.Spec); group != "" && group != fsGroup(before.Spec) {
		out.add("the files of each volume get the group %s at its restart, which takes longer with many files", group)
	}
	containers := func(pod corev1.PodSpec) []string {
		return each(slices.Concat(pod.InitContainers, pod.Containers), func(c corev1.Container) string { return c.Name })
	}
	out.addNames("containers that the new pods do not have: %s", without(containers(before.Spec), containers(after.Spec), "setup-container"))
	mounts := func(c corev1.Container) []string {
		return each(c.VolumeMounts, func(m corev1.VolumeMount) string { return m.Name })
	}
	out.addNames("volumes that RabbitMQ no longer mounts under these names: %s", without(mounts(was), mounts(will),
		"rabbitmq-erlang-cookie", "rabbitmq-plugins", "rabbitmq-confd", "pod-info", "server-conf", "rabbitmq-tls"))
	variables := func(c corev1.Container) []string { return each(c.Env, func(v corev1.EnvVar) string { return v.Name }) }
	out.addNames("environment variables that are no longer set: %s", without(variables(was), variables(will),
		"MY_POD_NAME", "MY_POD_NAMESPACE", "K8S_SERVICE_NAME", "K8S_HOSTNAME_SUFFIX"))
	out.addNames("pod fields that are removed or changed: %s", differing(podFields(before.Spec), podFields(after.Spec)))
	out.addNames("pod labels that are removed or changed: %s", differing(before.Labels, after.Labels))
	out.addNames("pod annotations that are removed or changed: %s", without(differing(before.Annotations, after.Annotations), nil,
		"rabbitmq.com/lastRestartAt", "kubectl.kubernetes.io/restartedAt"))
	return out
}

// podFields are those that are set, of the fields that users of the previous operator choose.
func podFields(pod corev1.PodSpec) map[string]string {
	out := map[string]string{}
	for name, value := range map[string]any{
		"affinity": pod.Affinity, "nodeSelector": pod.NodeSelector, "tolerations": pod.Tolerations, "priorityClassName": pod.PriorityClassName,
		"imagePullSecrets": pod.ImagePullSecrets, "serviceAccountName": pod.ServiceAccountName,
		"terminationGracePeriodSeconds": pod.TerminationGracePeriodSeconds,
	} {
		if text, _ := json.Marshal(value); string(text) != "null" && string(text) != `""` { // API types always marshal
			out[name] = string(text)
		}
	}
	return out
}

func fsGroup(pod corev1.PodSpec) string {
	if pod.SecurityContext == nil || pod.SecurityContext.FSGroup == nil {
		return ""
	}
	return fmt.Sprint(*pod.SecurityContext.FSGroup)
}

func (l *lines) amount(name string, was, will resource.Quantity) {
	text := func(q resource.Quantity) string {
		if q.IsZero() {
			return "none"
		}
		return q.String()
	}
	if was.Cmp(will) != 0 {
		l.add("the %s changes from %s to %s", name, text(was), text(will))
	}
}

func (l *lines) threshold(name string, was, will *int64) {
	switch {
	case will == nil:
	case was == nil:
		l.add("the %s becomes %d MiB", name, *will>>20)
	case *was>>20 != *will>>20:
		l.add("the %s changes from %d MiB to %d MiB", name, *was>>20, *will>>20)
	}
}

func (f Facts) brokerChanges() (out lines) {
	in, spec := f.Inspection, f.Cluster.Spec
	var node broker.Node
	if len(in.Nodes) > 0 {
		node = slices.MinFunc(in.Nodes, func(a, b broker.Node) int { return strings.Compare(a.Name, b.Name) })
	}
	out.threshold("memory alarm threshold", node.MemoryLimit, in.Tuning.MemoryHighWatermark)
	out.threshold("free disk space limit", node.DiskFreeLimit, in.Tuning.DiskFreeLimit)
	if n := in.Tuning.Schedulers; n != nil {
		out.add("the number of Erlang schedulers is set to %d", *n)
	}
	keys := differing(settings(in.Files[fileUser]), f.wantedSettings())
	out.addNames("keys of additionalConfig that are removed or get another value: %s",
		without(keys, nil, "total_memory_available_override_value")) // the previous operator adds it, for the memory alarm
	if was := strings.TrimSpace(in.Files[fileAdvanced]); was != "" && was != strings.TrimSpace(spec.AdvancedConfig) {
		out.add("advancedConfig is replaced by spec.advancedConfig or spec.advancedConfigFrom, if set")
	}
	if strings.TrimSpace(in.Files[fileEnv]) != "" {
		out.add("envConfig no longer applies: use spec.env")
	}
	if spec.Update.FeatureFlags != v1alpha1.FeatureFlagsKeep {
		out.addNames("feature flags that are enabled for good afterwards, unless update.featureFlags is Keep: %s",
			slices.Sorted(slices.Values(gate.Disabled(in.Flags))))
	}
	return out
}

// wantedSettings are the lines of all files of rabbitmq.conf that the new pods read.
func (f Facts) wantedSettings() map[string]string {
	out := map[string]string{}
	read := func(name, text string) {
		if strings.HasSuffix(name, ".conf") {
			maps.Copy(out, settings(text))
		}
	}
	for _, o := range f.Inspection.Wanted {
		switch o := o.(type) {
		case *corev1.ConfigMap:
			for name, text := range o.Data {
				read(name, text)
			}
		case *corev1.Secret:
			for name, text := range o.Data {
				read(name, string(text))
			}
		}
	}
	return out
}

var configKey = regexp.MustCompile(`^\w[\w.$-]*$`)

// settings reads a rabbitmq.conf.
func settings(text string) map[string]string {
	out := map[string]string{}
	for line := range strings.Lines(text) {
		if key, value, found := strings.Cut(line, "="); found && configKey.MatchString(strings.TrimSpace(key)) {
			out[strings.TrimSpace(key)] = strings.Trim(strings.TrimSpace(value), `'"`)
		}
	}
	return out
}

// wanted is Warren's object of a type and name. Build makes every one that is asked for.
func wanted[T object.Object](f Facts, name string) (found T) {
	for _, o := range f.Inspection.Wanted {
		if typed, ok := o.(T); ok && o.GetName() == name {
			return typed
		}
	}
	return found
}

// rabbit is the container of RabbitMQ, which both operators name alike.
func rabbit(set *appsv1.StatefulSet) corev1.Container {
	for _, c := range set.Spec.Template.Spec.Containers {
		if c.Name == desired.ContainerName {
			return c
		}
	}
	return corev1.Container{}
}

func each[T any](items []T, name func(T) string) (names []string) {
	for _, item := range items {
		names = append(names, name(item))
	}
	return names
}

// without are the names of was that neither will nor known has, sorted.
func without(was, will []string, known ...string) []string {
	return slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(was))), func(name string) bool {
		return slices.Contains(will, name) || slices.Contains(known, name)
	})
}

// differing are the keys of was for which will has no value or another, sorted.
func differing(was, will map[string]string) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(was)), func(key string) bool {
		value, found := will[key]
		return found && value == was[key]
	})
}
