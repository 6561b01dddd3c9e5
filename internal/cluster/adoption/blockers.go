package adoption

import (
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

const (
	dataDirectory = "/var/lib/rabbitmq/mnesia"
	moveInstead   = "move the queues to a new cluster instead (warren convert, without --adopt)"
)

var (
	// movesData matches the settings by which a node keeps data where Warren's pods do not look.
	movesData = regexp.MustCompile(`(?m)^[^#%\n]*(MNESIA_(DIR|BASE)|QUORUM_DIR|STREAM_DIR|FEATURE_FLAGS_FILE|data_dir)`)
	// changesProtocol matches TLS or IPv6 between nodes.
	changesProtocol = regexp.MustCompile(`(?m)^[^#%\n]*proto_dist`)
)

// layoutBlockers are about a cluster that differs from what Warren's pods expect. No spec helps with them.
func (f Facts) layoutBlockers() (out lines) {
	c, set := f.Cluster, f.Set
	if !f.sourceStays() || !metav1.IsControlledBy(set, f.Source) {
		out.add("StatefulSet %s does not belong to a RabbitmqCluster %s, or that is being deleted: %s", set.Name, c.Name, moveInstead)
		return out
	}
	if !f.standardVolume() {
		out.add("the pods do not have exactly one PersistentVolumeClaim, named %s and mounted at %s: %s", desired.DataVolume(c), dataDirectory, moveInstead)
	}
	if set.Spec.ServiceName != desired.NodesServiceName(c.Name) || set.Spec.Selector == nil || len(set.Spec.Selector.MatchExpressions) > 0 ||
		!maps.Equal(set.Spec.Selector.MatchLabels, map[string]string{labelName: c.Name}) {
		out.add("the RabbitmqCluster overrides the selector or serviceName of its StatefulSet: %s", moveInstead)
	}
	text := f.previousSettings()
	if movesData.MatchString(text) {
		out.add("the configuration moves a data directory, which the new pods would not find: %s", moveInstead)
	}
	if changesProtocol.MatchString(text) || c.Spec.TLS != nil && c.Spec.TLS.Internode {
		out.add("inter-node TLS or IPv6 is configured, so restarted nodes may not reach the others: %s", moveInstead)
	}
	out.addNames("objects of the RabbitmqCluster are missing: %s; let its operator recreate them", f.missing())
	return out
}

func (f Facts) standardVolume() bool {
	name, templates := desired.DataVolume(f.Cluster), f.Set.Spec.VolumeClaimTemplates
	return len(templates) == 1 && templates[0].Name == name && slices.ContainsFunc(rabbit(f.Set).VolumeMounts, func(m corev1.VolumeMount) bool {
		return m.Name == name && path.Clean(m.MountPath) == dataDirectory && m.SubPath+m.SubPathExpr == ""
	})
}

// previousSettings is the text of all configuration files and variables.
func (f Facts) previousSettings() (text string) {
	for _, file := range f.Inspection.Files {
		text += file + "\n"
	}
	for _, v := range rabbit(f.Set).Env {
		text += v.Name + "=" + v.Value + "\n"
	}
	return text
}

func (f Facts) missing() (names []string) {
	for _, name := range f.serviceNames() {
		if f.service(name) == nil {
			names = append(names, "Service "+name)
		}
	}
	if f.Cookie == nil || len(f.Cookie.Data[desired.KeyErlangCookie]) == 0 {
		names = append(names, "Secret "+desired.CookieSecretName(f.Cluster.Name))
	}
	return names
}

func (f Facts) healthBlockers() (out lines) {
	c, set := f.Cluster, f.Set
	replicas := *set.Spec.Replicas
	if s := set.Status; s.ObservedGeneration < set.Generation || s.UpdatedReplicas != replicas || len(f.Pods) != int(replicas) {
		out.add("StatefulSet %s is being updated or scaled: wait until it has finished", set.Name)
	}
	out.addFirst("pods are not ready: %s; wait, or repair them", f.unready())
	var expected, running, claims []string
	for i := range int(replicas) {
		expected = append(expected, desired.NodeName(c.Namespace, c.Name, desired.PodAt(c, i)))
		claims = append(claims, desired.ClaimName(c, int32(i)))
	}
	for _, node := range f.Inspection.Nodes {
		if node.Running {
			running = append(running, node.Name)
		}
	}
	out.addFirst("no RabbitMQ node runs under these names: %s; start them, or if the nodes are named otherwise, "+moveInstead, without(expected, running))
	members := each(f.Inspection.Nodes, func(n broker.Node) string { return n.Name })
	out.addFirst("the cluster has members without a pod: %s; remove them with rabbitmqctl forget_cluster_node", without(members, expected))
	staying := slices.DeleteFunc(slices.Clone(f.Claims), func(claim corev1.PersistentVolumeClaim) bool { return !claim.DeletionTimestamp.IsZero() })
	out.addFirst("PersistentVolumeClaims are missing or being deleted: %s; a restart would lose their data, so "+moveInstead,
		without(claims, each(staying, func(claim corev1.PersistentVolumeClaim) string { return claim.Name })))
	return out
}

// running is the version of the broker.
func (f Facts) running() (broker.Version, error) {
	return broker.ParseVersion(f.Inspection.Overview.RabbitMQVersion)
}

// fixed checks what must not change until the adoption is complete, because the previous operator could not take the cluster back.
func (f Facts) fixed(previous *appsv1.StatefulSet, running broker.Version) (out lines) {
	spec := f.Cluster.Spec
	if replicas := *previous.Spec.Replicas; spec.Nodes() != replicas {
		out.add("the cluster has %d nodes: set replicas to %[1]d, and scale after the adoption", replicas)
	}
	if image := rabbit(previous).Image; f.Version.Line() != running.Line() || f.Image != image && f.Version != running {
		out.add("the cluster runs RabbitMQ %s from image %s: set version to %[1]s or keep that image, and upgrade after the adoption", running, image)
	}
	if spec.Admin != nil && spec.Admin.Rotation != "" {
		out.add("admin.rotation would change the password of an existing user: remove it until the adoption is complete")
	}
	return out
}

func (f Facts) specBlockers() (out lines) {
	c := f.Cluster
	running, err := f.running()
	if err != nil {
		out.add("the version of the broker is unknown: %v", err)
		return out
	}
	out = f.fixed(f.Set, running)
	for _, claim := range desired.ClaimsOfNodes(c, f.Claims) {
		if size := claim.Spec.Resources.Requests.Storage(); size.Cmp(c.Spec.Storage.Size) < 0 {
			out.add("the volumes have %s: recreate the WorkloadCluster with that storage.size, and expand them after the adoption", size)
			break
		}
	}
	template := f.Set.Spec.VolumeClaimTemplates[0].Spec
	if size := template.Resources.Requests.Storage(); size.Cmp(c.Spec.Storage.Size) > 0 {
		out.add("the volumes have %s: set storage.size to that", size)
	}
	if class := template.StorageClassName; class != nil && *class != "" && *class != c.Spec.Storage.ClassName {
		out.add("the volumes have the StorageClass %s: set storage.className to that", *class)
	}
	var enabled []string
	for _, node := range f.Inspection.Nodes {
		enabled = append(enabled, node.EnabledPlugins...)
	}
	out.addNames("plugins would be disabled: %s; add them to spec.plugins or spec.uncheckedPlugins, or remove them from the RabbitmqCluster",
		without(enabled, desired.Plugins(c.Spec)))
	out.addNames("PodDisruptionBudgets select the pods: %s; delete them, because Warren creates its own, and Kubernetes evicts no pod that has two",
		f.Inspection.Budgets)
	return out
}

// serviceBlockers are about addresses at which clients would no longer reach the cluster.
func (f Facts) serviceBlockers() (out lines) {
	c := f.Cluster
	was := f.service(desired.ClientServiceName(c.Name))
	will := wanted[*corev1.Service](f, was.Name)
	if was.Spec.Type != will.Spec.Type {
		out.add("Service %s has the type %s: set service.type to that", was.Name, was.Spec.Type)
	}
	if families := will.Spec.IPFamilies; len(families) > 0 && !slices.Equal(families, was.Spec.IPFamilies) {
		out.add("Service %s has the IP families %v: set network.ipFamilies to that", was.Name, was.Spec.IPFamilies)
	}
	ports := func(s *corev1.Service) []string {
		return each(s.Spec.Ports, func(p corev1.ServicePort) string { return fmt.Sprint(p.Port) })
	}
	out.addNames("ports of the Service would be closed: %s; add their plugins or spec.tls, or remove them from the RabbitmqCluster",
		without(ports(was), ports(will)))
	lost := differing(f.Set.Spec.Template.Labels, wanted[*appsv1.StatefulSet](f, f.Set.Name).Spec.Template.Labels)
	var others []string
	for _, s := range f.Services {
		selects := func(pod corev1.Pod) bool {
			return labels.SelectorFromSet(s.Spec.Selector).Matches(labels.Set(pod.Labels))
		}
		needs := func(key string) bool { _, found := s.Spec.Selector[key]; return found }
		if !slices.Contains(f.serviceNames(), s.Name) && slices.ContainsFunc(lost, needs) && slices.ContainsFunc(f.Pods, selects) {
			others = append(others, s.Name)
		}
	}
	out.addNames("Services select pod labels that the new pods do not have: %s; add those labels to spec.pod.labels", others)
	return out
}
