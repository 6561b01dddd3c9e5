//go:build api

package controllers_test

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// refusal is one write that the schema must refuse, and a word of the sentence that says why.
type refusal[T client.Object] struct {
	name string
	edit func(T)
	says string // "" means that it is accepted
}

func check(t *testing.T, says string, err error) {
	t.Helper()
	switch {
	case says == "" && err != nil:
		t.Errorf("refused: %v", err)
	case says != "" && err == nil:
		t.Errorf("accepted, want a refusal that says %q", says)
	case says != "" && !strings.Contains(err.Error(), says):
		t.Errorf("refused without saying %q: %v", says, err)
	}
}

func ptr[T any](v T) *T { return &v }

func quantity(s string) *resource.Quantity {
	q := resource.MustParse(s)
	return &q
}

func schedulersOf(s v1alpha1.SchedulersSpec) func(*v1alpha1.WorkloadCluster) {
	return func(c *v1alpha1.WorkloadCluster) { c.Spec.Erlang.Schedulers = s }
}

func TestWorkloadClusterSchema(t *testing.T) {
	t.Parallel()
	namespace := newNamespace(t)
	two := int32(2)
	for _, c := range []refusal[*v1alpha1.WorkloadCluster]{
		{"minimal", func(*v1alpha1.WorkloadCluster) {}, ""},
		{"neither version nor image", func(c *v1alpha1.WorkloadCluster) { c.Spec.Version = "" }, "set version"},
		{"image only", func(c *v1alpha1.WorkloadCluster) { c.Spec.Version, c.Spec.Image = "", "rabbitmq:4.3.6" }, ""},
		{"a maintenance window", func(c *v1alpha1.WorkloadCluster) { c.Spec.Update.Window = windowOf("0 3 * * SUN", 2*time.Hour) }, ""},
		{"a window of no length", func(c *v1alpha1.WorkloadCluster) { c.Spec.Update.Window = windowOf("0 3 * * SUN", time.Second) }, "must be at least 1m"},
		{"a window without its days", func(c *v1alpha1.WorkloadCluster) { c.Spec.Update.Window = windowOf("0 3 * *", time.Hour) }, "spec.update.window.cron"},
		{"saved definitions", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.DefinitionsBackup = v1alpha1.DefinitionsBackupSpec{BeforeChanges: v1alpha1.BackupNever, Cron: "0 2 * * *", Keep: 50}
		}, ""},
		{"more saved definitions than anybody reads", func(c *v1alpha1.WorkloadCluster) { c.Spec.DefinitionsBackup.Keep = 51 }, "definitionsBackup.keep"},
		{"definitions saved at no time", func(c *v1alpha1.WorkloadCluster) { c.Spec.DefinitionsBackup.Cron = "@daily" }, "definitionsBackup.cron"},
		{"definitions saved sometimes", func(c *v1alpha1.WorkloadCluster) { c.Spec.DefinitionsBackup.BeforeChanges = "Sometimes" }, "beforeChanges"},
		{"version is a word", func(c *v1alpha1.WorkloadCluster) { c.Spec.Version = "latest" }, "spec.version"},
		{"no workload class", func(c *v1alpha1.WorkloadCluster) { c.Spec.WorkloadClass = "" }, "workloadClass"},
		{"workload class in capitals", func(c *v1alpha1.WorkloadCluster) { c.Spec.WorkloadClass = "Runtime" }, "workloadClass"},
		{"too many replicas", func(c *v1alpha1.WorkloadCluster) { c.Spec.Replicas = new(int32(v1alpha1.MaxReplicas + 1)) }, "replicas"},
		{"negative replicas", func(c *v1alpha1.WorkloadCluster) { c.Spec.Replicas = new(int32(-1)) }, "replicas"},
		{"long name", func(c *v1alpha1.WorkloadCluster) { c.Name = strings.Repeat("a", 41) }, "at most 40 characters"},
		{"name with a dot", func(c *v1alpha1.WorkloadCluster) { c.Name = "a.b" }, "DNS label"},
		{"name that begins with a digit", func(c *v1alpha1.WorkloadCluster) { c.Name = "1a" }, "DNS label"},
		{"tiny CPU limit", func(c *v1alpha1.WorkloadCluster) { c.Spec.Resources.Limits.CPU = resource.MustParse("10m") }, "limits.cpu"},
		{"tiny memory limit", func(c *v1alpha1.WorkloadCluster) { c.Spec.Resources.Limits.Memory = resource.MustParse("64Mi") }, "limits.memory"},
		{"request over limit", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Resources.Requests = &v1alpha1.ResourceRequests{CPU: quantity("8")}
		}, "requests.cpu must not exceed limits.cpu"},
		{"memory request over limit", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Resources.Requests = &v1alpha1.ResourceRequests{Memory: quantity("64Gi")}
		}, "requests.memory must not exceed limits.memory"},
		{"request over a limit that is given up", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Resources.Requests = &v1alpha1.ResourceRequests{CPU: quantity("8")}
			c.Spec.Resources.Unlimited = []v1alpha1.LimitedResource{v1alpha1.UnlimitedCPU}
		}, ""},
		{"an administrator of another Secret", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Admin = &v1alpha1.AdminSpec{SecretRef: &v1alpha1.LocalSecretReference{Name: "vault"}}
		}, ""},
		{"an administrator of Warren's own Secret", func(c *v1alpha1.WorkloadCluster) {
			c.Name = "own"
			c.Spec.Admin = &v1alpha1.AdminSpec{SecretRef: &v1alpha1.LocalSecretReference{Name: "own-admin"}}
		}, "give your Secret another name"},
		{"rotation of another Secret's password", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Admin = &v1alpha1.AdminSpec{SecretRef: &v1alpha1.LocalSecretReference{Name: "vault"}, Rotation: "1"}
		}, "rotation cannot be set with secretRef"},
		{"ownership", func(c *v1alpha1.WorkloadCluster) { c.Spec.Storage.Ownership = v1alpha1.OwnershipInitContainer }, ""},
		{"ownership for the platform's user", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Storage.Ownership, c.Spec.Pod.RunAs = v1alpha1.OwnershipInitContainer, v1alpha1.RunAsPlatform
		}, "gives the volume to user 999"},
		{"ownership without a volume", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Storage.Ownership, c.Spec.Storage.Ephemeral = v1alpha1.OwnershipInitContainer, true
		}, "is not needed with storage.ephemeral"},
		{"limits", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Limits = &v1alpha1.LimitsSpec{Users: []v1alpha1.UserLimits{{Name: "app", MaxChannels: ptr(int32(0))}}}
		}, ""},
		{"limits that limit nothing", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Limits = &v1alpha1.LimitsSpec{VHosts: []v1alpha1.VHostLimits{{Name: "/"}}}
		}, "set maxConnections or maxQueues"},
		{"a vhost limited twice", func(c *v1alpha1.WorkloadCluster) {
			one := v1alpha1.VHostLimits{Name: "/", MaxQueues: ptr(int32(1))}
			c.Spec.Limits = &v1alpha1.LimitsSpec{VHosts: []v1alpha1.VHostLimits{one, one}}
		}, "Duplicate value"},
		{"defaults", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Defaults = &v1alpha1.ClusterDefaults{QueueType: v1alpha1.DefaultQuorum, DeadLetter: &v1alpha1.DefaultDeadLetter{Queue: "dead"}}
		}, ""},
		{"default type Stream", func(c *v1alpha1.WorkloadCluster) { c.Spec.Defaults = &v1alpha1.ClusterDefaults{QueueType: "Stream"} }, "queueType"},
		{"dead-letter exchange of the broker's own", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Defaults = &v1alpha1.ClusterDefaults{DeadLetter: &v1alpha1.DefaultDeadLetter{Exchange: "amq.direct"}}
		}, "cannot start with amq."},
		{"dead-letter queue with a line break", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Defaults = &v1alpha1.ClusterDefaults{DeadLetter: &v1alpha1.DefaultDeadLetter{Queue: "a\nb"}}
		}, "queue"},
		{"negative request", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Resources.Requests = &v1alpha1.ResourceRequests{CPU: quantity("-1")}
		}, "requests.cpu cannot be negative"},
		{"unknown unlimited resource", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Resources.Unlimited = []v1alpha1.LimitedResource{"Disk"}
		}, "unlimited"},
		{"count without Fixed", func(c *v1alpha1.WorkloadCluster) { c.Spec.Erlang.Schedulers.Count = &two }, "count is required with mode Fixed"},
		{"Fixed without count", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Erlang.Schedulers.Mode = v1alpha1.SchedulersFixed
		}, "count is required with mode Fixed"},
		{"Fixed with count", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Erlang.Schedulers = v1alpha1.SchedulersSpec{Mode: v1alpha1.SchedulersFixed, Count: &two}
		}, ""},
		{"Auto", schedulersOf(v1alpha1.SchedulersSpec{Mode: v1alpha1.SchedulersAuto}), ""},
		{"Auto in a range", schedulersOf(v1alpha1.SchedulersSpec{Mode: v1alpha1.SchedulersAuto, Min: &two, Max: &two}), ""},
		{"Auto in an empty range", schedulersOf(v1alpha1.SchedulersSpec{Mode: v1alpha1.SchedulersAuto, Min: &two, Max: ptr(int32(1))}), "min must not exceed max"},
		{"Auto with a count", schedulersOf(v1alpha1.SchedulersSpec{Mode: v1alpha1.SchedulersAuto, Count: &two}), "count is required with mode Fixed"},
		{"a range without Auto", schedulersOf(v1alpha1.SchedulersSpec{Max: &two}), "min and max require mode Auto"},
		{"Auto up to more than Erlang has", schedulersOf(v1alpha1.SchedulersSpec{Mode: v1alpha1.SchedulersAuto, Max: ptr(int32(1025))}), "schedulers.max"},
		{"Auto without a CPU limit", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Erlang.Schedulers.Mode = v1alpha1.SchedulersAuto
			c.Spec.Resources.Unlimited = []v1alpha1.LimitedResource{v1alpha1.UnlimitedCPU}
		}, "remove CPU from resources.unlimited"},
		{"unknown bind type", func(c *v1alpha1.WorkloadCluster) { c.Spec.Erlang.BindType = "db" }, "bindType"},
		{"watermark over 0.9", func(c *v1alpha1.WorkloadCluster) { c.Spec.Memory.HighWatermark = 1.5 }, "highWatermark"},
		{"pool without a value", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Scheduling.DedicatedNodes = &v1alpha1.DedicatedNodes{Label: v1alpha1.NodeLabel{Key: "pool"}}
		}, "label.value"},
	} {
		t.Run(c.name, func(t *testing.T) {
			object := newCluster(namespace, "schema", "4.3", c.edit)
			check(t, c.says, kube.Create(t.Context(), object, client.DryRunAll))
		})
	}
}

func TestWorkloadClusterAdditions(t *testing.T) {
	t.Parallel()
	namespace := newNamespace(t)
	sidecar := v1alpha1.ExtraContainer{Name: "exporter", Image: "exporter:2"}
	empty := &corev1.EmptyDirVolumeSource{}
	for _, c := range []refusal[*v1alpha1.WorkloadCluster]{
		{"labels of the user", func(c *v1alpha1.WorkloadCluster) { c.Spec.Pod.Labels = map[string]string{"team": "payments"} }, ""},
		{"labels to inherit", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Inherit = v1alpha1.InheritSpec{Labels: []string{"team", "example.com/kubernetes.io"}, Annotations: []string{"example.com/owner"}}
		}, ""},
		{"a mark of Kubernetes", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Inherit.Labels = []string{"app.kubernetes.io/instance"}
		}, "inherit cannot list a key of Kubernetes"},
		{"a mark of a GitOps tool", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Inherit.Annotations = []string{"argocd.argoproj.io/tracking-id"}
		}, "inherit cannot list a key of Kubernetes"},
		{"no volumes", func(c *v1alpha1.WorkloadCluster) { c.Spec.Storage.Ephemeral = true }, ""},
		{"a class of no volumes", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Storage.Ephemeral, c.Spec.Storage.ClassName = true, "fast"
		}, "storage.className cannot be set with storage.ephemeral"},
		{"stopped without volumes", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Storage.Ephemeral, c.Spec.Replicas = true, new(int32(0))
		}, "stopped nodes lose all data"},
		{"Warren's label on pods", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Pod.Labels = map[string]string{v1alpha1.LabelCluster: "other"}
		}, "pod.labels has a key reserved by Warren"},
		{"managed-by on pods", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Pod.Labels = map[string]string{"app.kubernetes.io/managed-by": "helm"}
		}, "pod.labels has a key reserved by Warren"},
		{"Warren's annotation on pods", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Pod.Annotations = map[string]string{v1alpha1.AnnotationApplied: "x"}
		}, "pod.annotations has a key reserved by Warren"},
		{"Warren's label on the Service", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Service.Labels = map[string]string{"app.kubernetes.io/name": "x"}
		}, "service.labels has a key reserved by Warren"},
		{"Warren's annotation on the Service", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Service.Annotations = map[string]string{v1alpha1.AnnotationApplied: "x"}
		}, "service.annotations has a key reserved by Warren"},
		{"external name", func(c *v1alpha1.WorkloadCluster) { c.Spec.Service.Type = corev1.ServiceTypeExternalName }, "service.type"},
		{"a load balancer", balanced, ""},
		{"a load balancer's class without one", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Service.LoadBalancerClass = "example.com/internal"
		}, "require type LoadBalancer"},
		{"source ranges that are none", func(c *v1alpha1.WorkloadCluster) {
			balanced(c)
			c.Spec.Service.LoadBalancerSourceRanges = []string{"10.0.0.0"}
		}, "loadBalancerSourceRanges"},
		{"a node port of a Service without", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Service.NodePorts = []v1alpha1.NodePort{{Name: "amqp", NodePort: 30672}}
		}, "require type LoadBalancer or NodePort"},
		{"a node port for two", func(c *v1alpha1.WorkloadCluster) {
			balanced(c)
			c.Spec.Service.NodePorts = []v1alpha1.NodePort{{Name: "amqp", NodePort: 30672}, {Name: "management", NodePort: 30672}}
		}, "lists a nodePort twice"},
		{"node ports", func(c *v1alpha1.WorkloadCluster) { c.Spec.Service.Type = corev1.ServiceTypeNodePort }, ""},
		{"a longer stop", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Pod.TerminationGracePeriod = &metav1.Duration{Duration: time.Hour}
		}, ""},
		{"no time to stop", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Pod.TerminationGracePeriod = &metav1.Duration{Duration: time.Minute}
		}, "pod.terminationGracePeriod must be between 3m and 168h"},
		{"sidecar", func(c *v1alpha1.WorkloadCluster) { c.Spec.Pod.Containers = []v1alpha1.ExtraContainer{sidecar} }, ""},
		{"sidecar named as the broker", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Pod.Containers = []v1alpha1.ExtraContainer{{Name: "rabbitmq", Image: "x"}}
		}, "are reserved by Warren"},
		{"volume of no kind", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Pod.Volumes = []v1alpha1.ExtraVolume{{Name: "x"}}
		}, "set exactly one of configMap"},
		{"volume of two kinds", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Pod.Volumes = []v1alpha1.ExtraVolume{{Name: "x", EmptyDir: empty, Secret: &corev1.SecretVolumeSource{SecretName: "x"}}}
		}, "set exactly one of configMap"},
		{"mount of nothing", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Pod.VolumeMounts = []v1alpha1.ExtraMount{{Name: "x", MountPath: "/x"}}
		}, "names a volume that is not in pod.volumes"},
		{"mount of a volume", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Pod.Volumes = []v1alpha1.ExtraVolume{{Name: "x", EmptyDir: empty}}
			c.Spec.Pod.VolumeMounts = []v1alpha1.ExtraMount{{Name: "x", MountPath: "/x"}}
		}, ""},
		{"mount without a path", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Pod.Volumes = []v1alpha1.ExtraVolume{{Name: "x", EmptyDir: empty}}
			c.Spec.Pod.VolumeMounts = []v1alpha1.ExtraMount{{Name: "x", MountPath: "x"}}
		}, "mountPath"},
	} {
		t.Run(c.name, func(t *testing.T) {
			check(t, c.says, kube.Create(t.Context(), newCluster(namespace, "additions", "4.3", c.edit), client.DryRunAll))
		})
	}
}

func balanced(c *v1alpha1.WorkloadCluster) {
	c.Spec.Service = v1alpha1.ClientServiceSpec{
		Type: corev1.ServiceTypeLoadBalancer, LoadBalancerClass: "example.com/internal", LoadBalancerSourceRanges: []string{"10.0.0.0/8"},
		ExternalTrafficPolicy: corev1.ServiceExternalTrafficPolicyLocal,
	}
}

func TestWorkloadClusterTransitions(t *testing.T) {
	t.Parallel()
	namespace := newNamespace(t)
	made := newCluster(namespace, "transitions", "4.2.5", func(c *v1alpha1.WorkloadCluster) {
		balanced(c)
		c.Spec.Storage.ClassName = "slow"
		c.Spec.Paused = true
	})
	must(t, kube.Create(t.Context(), made))
	for _, c := range []refusal[*v1alpha1.WorkloadCluster]{
		{"same", func(*v1alpha1.WorkloadCluster) {}, ""},
		{"patch of the same line", func(c *v1alpha1.WorkloadCluster) { c.Spec.Version = "4.2.9" }, ""},
		{"another line, which is judged when the broker is seen", func(c *v1alpha1.WorkloadCluster) { c.Spec.Version = "4.3" }, ""},
		{"scale out", func(c *v1alpha1.WorkloadCluster) { c.Spec.Replicas = new(int32(5)) }, ""},
		{"scale in", func(c *v1alpha1.WorkloadCluster) { c.Spec.Replicas = new(int32(1)) }, ""},
		{"another class of work", func(c *v1alpha1.WorkloadCluster) { c.Spec.WorkloadClass = "worker" }, "workloadClass is immutable"},
		{"shrink without volumes", func(c *v1alpha1.WorkloadCluster) { c.Spec.Storage.Size = resource.MustParse("1Gi") }, ""},
		{"growth", func(c *v1alpha1.WorkloadCluster) { c.Spec.Storage.Size = resource.MustParse("20Gi") }, ""},
		{"same size in other words", func(c *v1alpha1.WorkloadCluster) { c.Spec.Storage.Size = resource.MustParse("10240Mi") }, ""},
		{"another storage class without volumes", func(c *v1alpha1.WorkloadCluster) { c.Spec.Storage.ClassName = "fast" }, ""},
		{"storage class taken away", func(c *v1alpha1.WorkloadCluster) { c.Spec.Storage.ClassName = "" }, ""},
		{"no volumes", func(c *v1alpha1.WorkloadCluster) { c.Spec.Storage.Ephemeral = true }, "storage.ephemeral is immutable"},
		{"CPU limit", func(c *v1alpha1.WorkloadCluster) { c.Spec.Resources.Limits.CPU = resource.MustParse("16") }, ""},
		{"another load balancer's class", func(c *v1alpha1.WorkloadCluster) { c.Spec.Service.LoadBalancerClass = "other" }, "service.loadBalancerClass is immutable"},
		{"no load balancer", func(c *v1alpha1.WorkloadCluster) { c.Spec.Service = v1alpha1.ClientServiceSpec{} }, ""},
		{"TLS", withTLS, ""},
		{"TLS between nodes", func(c *v1alpha1.WorkloadCluster) { withTLS(c); c.Spec.TLS.Internode = true }, "tls.internode is immutable"},
	} {
		t.Run(c.name, func(t *testing.T) {
			must(t, get(t, namespace, made.Name, made))
			edited := made.DeepCopy()
			c.edit(edited)
			check(t, c.says, kube.Patch(t.Context(), edited, client.MergeFrom(made), client.DryRunAll))
		})
	}
}

func TestQueuePolicySchema(t *testing.T) {
	t.Parallel()
	namespace := newNamespace(t)
	cluster := &v1alpha1.WorkloadCluster{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "runtime"}}
	three := int32(3)
	for _, c := range []refusal[*v1alpha1.QueuePolicy]{
		{"limits only", func(*v1alpha1.QueuePolicy) {}, ""},
		{"without replication", func(p *v1alpha1.QueuePolicy) { p.Spec.Replication = v1alpha1.ReplicationSpec{} }, ""},
		{"no definition with mode None", func(p *v1alpha1.QueuePolicy) { p.Spec.Definition = nil }, "a policy cannot be empty"},
		{"definition is a list", func(p *v1alpha1.QueuePolicy) { p.Spec.Definition.Raw = []byte(`[]`) }, "definition"},
		{"mirrored without a date", func(p *v1alpha1.QueuePolicy) { haTwo(p); p.Spec.QuorumDecision = nil }, "quorumDecision"},
		{"mirrored with a date", haTwo, ""},
		{"date in words", func(p *v1alpha1.QueuePolicy) { haTwo(p); p.Spec.QuorumDecision.By = "next year" }, "quorumDecision.by"},
		{"size with HATwo", func(p *v1alpha1.QueuePolicy) { haTwo(p); p.Spec.Replication.Size = &three }, "size requires mode Quorum"},
		{"size with Quorum", func(p *v1alpha1.QueuePolicy) { quorum(p); p.Spec.Replication.Size = &three }, ""},
		{"sync with Quorum", func(p *v1alpha1.QueuePolicy) { quorum(p); p.Spec.Replication.Sync = v1alpha1.SyncManual }, "sync requires mode"},
		{"unknown mode", func(p *v1alpha1.QueuePolicy) { p.Spec.Replication.Mode = "HAAll" }, "replication.mode"},
		{"singular applyTo", func(p *v1alpha1.QueuePolicy) { p.Spec.ApplyTo = "Queue" }, "applyTo"},
		{"empty pattern", func(p *v1alpha1.QueuePolicy) { p.Spec.Pattern = "" }, "pattern"},
		{"pattern longer than the broker takes", func(p *v1alpha1.QueuePolicy) { p.Spec.Pattern = strings.Repeat("a", 1025) }, "pattern"},
		{"no cluster", func(p *v1alpha1.QueuePolicy) { p.Spec.ClusterRef.Name = "" }, "clusterRef.name"},
		{"nothing to be for", func(p *v1alpha1.QueuePolicy) { p.Spec.ClusterRef = nil }, "set exactly one of clusterRef"},
		{"two things to be for", func(p *v1alpha1.QueuePolicy) {
			p.Spec.ConnectionSecretRef = &v1alpha1.LocalSecretReference{Name: "outside"}
		}, "set exactly one of clusterRef"},
		{"a selector", selecting(v1alpha1.ClusterSelector{WorkloadClass: "runtime"}), ""},
		{"a selector of all", selecting(v1alpha1.ClusterSelector{}), "set workloadClass, matchLabels"},
		{"a selector of nothing but namespaces", selecting(v1alpha1.ClusterSelector{Namespaces: []string{"a"}}), "set workloadClass, matchLabels"},
		{"hard limits alone", func(p *v1alpha1.QueuePolicy) {
			p.Spec.Definition, p.Spec.HardLimits = nil, &v1alpha1.HardLimits{MaxLength: ptr(int64(5))}
		}, ""},
		{"limits of no dead-letter queue", func(p *v1alpha1.QueuePolicy) {
			p.Spec.DeadLetter = &v1alpha1.DeadLetterSpec{Exchange: "dlx", QueueType: v1alpha1.DeadLetterQuorum}
		}, "dead-letter queue: set queue"},
		{"a dead-letter queue", func(p *v1alpha1.QueuePolicy) {
			p.Spec.DeadLetter = &v1alpha1.DeadLetterSpec{Exchange: "dlx", Queue: "dead", QueueType: v1alpha1.DeadLetterQuorum}
		}, ""},
		{"stages above the highest priority", func(p *v1alpha1.QueuePolicy) {
			p.Spec.Priority, p.Spec.Rollout = 2147483647, &v1alpha1.RolloutSpec{}
		}, "priority below 2147483647"},
		{"a batch of none", func(p *v1alpha1.QueuePolicy) { p.Spec.Rollout = &v1alpha1.RolloutSpec{BatchSize: -1} }, "batchSize"},
		{"an unknown overflow", func(p *v1alpha1.QueuePolicy) { p.Spec.Limits = &v1alpha1.QueueLimits{Overflow: "Drop"} }, "limits.overflow"},
		{"a third queue version", func(p *v1alpha1.QueuePolicy) { p.Spec.QueueVersion = ptr(int32(3)) }, "queueVersion"},
	} {
		t.Run(c.name, func(t *testing.T) {
			check(t, c.says, kube.Create(t.Context(), newPolicy(cluster, "schema", c.edit), client.DryRunAll))
		})
	}
	made := newPolicy(cluster, "made")
	must(t, kube.Create(t.Context(), made))
	for _, c := range []refusal[*v1alpha1.QueuePolicy]{
		{"another pattern", func(p *v1alpha1.QueuePolicy) { p.Spec.Pattern = "^other" }, ""},
		{"another vhost", func(p *v1alpha1.QueuePolicy) { p.Spec.VHost = "other" }, "are immutable"},
		{"another cluster", func(p *v1alpha1.QueuePolicy) { p.Spec.ClusterRef.Name = "other" }, ""},
		{"a policy name", func(p *v1alpha1.QueuePolicy) { p.Spec.PolicyName = "other" }, "are immutable"},
	} {
		t.Run("transition: "+c.name, func(t *testing.T) {
			must(t, get(t, namespace, made.Name, made))
			edited := made.DeepCopy()
			c.edit(edited)
			check(t, c.says, kube.Patch(t.Context(), edited, client.MergeFrom(made), client.DryRunAll))
		})
	}
}

// Defaults are visible in the stored object.
func TestDefaultsAreStored(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "defaults", "4.3")
	must(t, kube.Create(t.Context(), c, client.DryRunAll))
	s := c.Spec
	for name, holds := range map[string]bool{
		"replicas":       s.Nodes() == 3,
		"limits":         s.Resources.Limits.CPU.String() == "2" && s.Resources.Limits.Memory.String() == "4Gi",
		"storage":        s.Storage.Size.String() == "10Gi" && s.Storage.DeletionPolicy == v1alpha1.RetainOnDelete,
		"schedulers":     s.Erlang.Schedulers.Mode == v1alpha1.SchedulersFromCPULimit && s.Erlang.BindType == v1alpha1.BindUnbound,
		"high watermark": s.Memory.HighWatermark == 0.6,
		"placement":      s.Scheduling.HostAntiAffinity == v1alpha1.PlacementPreferred && len(s.Scheduling.SpreadAcross) == 1,
	} {
		if !holds {
			t.Errorf("default of %s is not stored: %+v", name, s)
		}
	}
}

func windowOf(cron string, long time.Duration) *v1alpha1.MaintenanceWindow {
	return &v1alpha1.MaintenanceWindow{Cron: cron, Duration: metav1.Duration{Duration: long}}
}
