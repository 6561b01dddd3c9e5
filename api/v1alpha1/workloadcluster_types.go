package v1alpha1

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

const (
	// MaxReplicas is the largest number of nodes that a WorkloadCluster can have.
	MaxReplicas = 32
	// AdvisedMaxReplicas is the number of nodes above which a split into several clusters is advised.
	AdvisedMaxReplicas = 9
)

// WorkloadClusterSpec is the desired state of a RabbitMQ cluster for one workload class.
//
// +kubebuilder:validation:XValidation:rule="has(self.version) || has(self.image)",message="set version, such as \"4.3\", or image"
// +kubebuilder:validation:XValidation:rule="self.workloadClass == oldSelf.workloadClass",message="workloadClass is immutable, because clients use it to find the cluster"
// +kubebuilder:validation:XValidation:rule="(has(self.tls) && has(self.tls.internode) && self.tls.internode) == (has(oldSelf.tls) && has(oldSelf.tls.internode) && oldSelf.tls.internode)",message="tls.internode is immutable, and tls cannot be removed while it is set, because nodes with and without inter-node TLS cannot communicate; create a second WorkloadCluster and move the queues"
// +kubebuilder:validation:XValidation:rule="!has(self.replicas) || self.replicas > 0 || !has(self.storage) || !has(self.storage.ephemeral) || !self.storage.ephemeral",message="replicas cannot be 0 with storage.ephemeral, because stopped nodes lose all data: delete the WorkloadCluster instead"
// +kubebuilder:validation:XValidation:rule="!has(self.advancedConfig) || !has(self.advancedConfigFrom)",message="set only one of advancedConfig and advancedConfigFrom: a node reads one advanced.config"
// +kubebuilder:validation:XValidation:rule="!has(self.erlang) || !has(self.erlang.schedulers) || !has(self.erlang.schedulers.mode) || self.erlang.schedulers.mode != 'Auto' || !has(self.resources) || !has(self.resources.unlimited) || !('CPU' in self.resources.unlimited)",message="erlang.schedulers.mode Auto requires a CPU limit: remove CPU from resources.unlimited, or set mode Fixed"
// +kubebuilder:validation:XValidation:rule="has(self.adopt) == has(oldSelf.adopt)",message="adopt cannot be added or removed: the names of pods and volumes depend on it; to abandon an adoption, delete the WorkloadCluster"
// +kubebuilder:validation:XValidation:rule="!has(self.adopt) || !has(self.storage) || !has(self.storage.ephemeral) || !self.storage.ephemeral",message="adopt needs volumes: remove storage.ephemeral"
// +kubebuilder:validation:XValidation:rule="self.?storage.?ownership.orValue('FSGroup') != 'InitContainer' || self.?pod.?runAs.orValue('Default') != 'Platform'",message="storage.ownership InitContainer gives the volume to user 999, which pod.runAs Platform does not use: remove one of them"
type WorkloadClusterSpec struct {
	// WorkloadClass names the workload class that this cluster serves, such as "runtime" or "worker". It is set as a label on all of the
	// cluster's objects. Immutable.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=40
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	WorkloadClass string `json:"workloadClass"`

	// Adopt takes over the running cluster of the same name in place, with one rolling restart. Nothing changes until you approve
	// status.adoption. It cannot be added or removed later.
	// +optional
	Adopt *AdoptSpec `json:"adopt,omitempty"`

	// Replicas is the number of RabbitMQ nodes. Use an odd number to keep a majority when one node is lost. 0 stops all nodes: volumes and
	// Secrets are kept, and the cluster resumes with its data when you scale it up again. Above 9 nodes, consider a ClusterSplit instead.
	// +kubebuilder:default=3
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=32
	// +optional
	Replicas *int32 `json:"replicas,omitempty"`

	// ScaleIn specifies how nodes are removed when replicas is decreased.
	// +kubebuilder:default={}
	// +optional
	ScaleIn ScaleInSpec `json:"scaleIn,omitzero"`

	// ScaleOut specifies what happens to queues when nodes are added.
	// +kubebuilder:default={}
	// +optional
	ScaleOut ScaleOutSpec `json:"scaleOut,omitzero"`

	// Version of RabbitMQ, from 3.10 to 4.3: a release series ("4.3") or an exact version ("4.3.6"). Required unless the image tag contains
	// it. A change upgrades the cluster with a rolling update, along the upgrade paths that RabbitMQ supports. Downgrading to an older release
	// series is not possible.
	// +kubebuilder:validation:Pattern=`^[0-9]{1,2}\.[0-9]{1,2}(\.[0-9]{1,3})?$`
	// +kubebuilder:validation:MaxLength=10
	// +optional
	Version string `json:"version,omitempty"`

	// Image overrides the default image for the version. If its tag does not start with a version, also set version. A change restarts the
	// pods, one at a time.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=512
	// +optional
	Image string `json:"image,omitempty"`

	// Resources of each RabbitMQ node. Requests default to the limits. A change restarts the pods, one at a time.
	// +kubebuilder:default={}
	// +optional
	Resources ClusterResources `json:"resources,omitzero"`

	// Storage configures the data volume of each RabbitMQ node.
	// +kubebuilder:default={}
	// +optional
	Storage StorageSpec `json:"storage,omitzero"`

	// Scheduling specifies on which Kubernetes nodes the pods run. A change restarts the pods, one at a time, except for nodesOnDemand.
	// +kubebuilder:default={}
	// +optional
	Scheduling SchedulingSpec `json:"scheduling,omitzero"`

	// Inherit copies labels and annotations from the WorkloadCluster to its objects, except pods and volumes. A change restarts no pod.
	// +optional
	Inherit InheritSpec `json:"inherit,omitzero"`

	// Pod adds metadata, volumes and containers to the pods. A change restarts them, one at a time.
	// +optional
	Pod PodAdditions `json:"pod,omitzero"`

	// Jobs that run RabbitMQ's command line tools get pod.labels and pod.annotations; this adds to them or overrides them. A change
	// restarts no pod.
	// +optional
	Jobs JobMetadata `json:"jobs,omitzero"`

	// Service configures the Service for clients. A change restarts no pod.
	// +kubebuilder:default={}
	// +optional
	Service ClientServiceSpec `json:"service,omitzero"`

	// Network configures IP families and the NetworkPolicy.
	// +kubebuilder:default={}
	// +optional
	Network NetworkSpec `json:"network,omitzero"`

	// ManagementUI creates an Ingress or an HTTPRoute for the management UI. A change restarts no pod.
	// +optional
	ManagementUI *ManagementUISpec `json:"managementUI,omitempty"`

	// Erlang tunes the Erlang virtual machine.
	// +kubebuilder:default={}
	// +optional
	Erlang ErlangSpec `json:"erlang,omitzero"`

	// Memory tunes the memory alarm. A change restarts the pods, one at a time.
	// +kubebuilder:default={}
	// +optional
	Memory MemorySpec `json:"memory,omitzero"`

	// Disk tunes the disk alarm. A change restarts the pods, one at a time.
	// +optional
	Disk DiskSpec `json:"disk,omitzero"`

	// Connections limits client connections and channels on each node. If unset, RabbitMQ's defaults apply. A change restarts the pods, one at
	// a time.
	// +optional
	Connections *ConnectionsSpec `json:"connections,omitempty"`

	// TLS configures TLS listeners. Adding it causes one rolling update, during which plaintext clients can still connect.
	// +optional
	TLS *TLSSpec `json:"tls,omitempty"`

	// Admin configures the broker administrator. If unset, Warren creates one with a random password.
	// +optional
	Admin *AdminSpec `json:"admin,omitempty"`

	// Limits sets cluster-wide limits for vhosts and users. A change restarts no pod.
	// +optional
	Limits *LimitsSpec `json:"limits,omitempty"`

	// Update controls updates that no change of the spec caused: restarts after an operator upgrade, and feature flags.
	// +kubebuilder:default={}
	// +optional
	Update UpdateSpec `json:"update,omitzero"`
	// Defaults sets the default queue type and a catch-all dead-letter queue. A change restarts no pod.
	// +optional
	Defaults *ClusterDefaults `json:"defaults,omitempty"`

	// Plugins lists plugins to enable in addition to those that Warren requires. Added plugins are enabled on the running nodes. Removing one
	// restarts the pods, one at a time.
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:Pattern=`^[a-z][a-z0-9_]*$`
	// +kubebuilder:validation:items:MaxLength=100
	// +listType=set
	// +optional
	Plugins []string `json:"plugins,omitempty"`

	// UncheckedPlugins lists additional plugins that do not ship with RabbitMQ, such as rabbitmq_delayed_message_exchange. Your image must
	// contain them. The rolling update stops at the first node that does not run one of them.
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:Pattern=`^[a-z][a-z0-9_]*$`
	// +kubebuilder:validation:items:MaxLength=100
	// +listType=set
	// +optional
	UncheckedPlugins []string `json:"uncheckedPlugins,omitempty"`

	// PluginsFrom lists directories with the files of community plugins, which uncheckedPlugins enables. A change restarts the pods.
	// +kubebuilder:validation:MaxItems=8
	// +listType=atomic
	// +optional
	PluginsFrom []PluginSource `json:"pluginsFrom,omitempty"`

	// Config lists additional lines of rabbitmq.conf. Keys that the version does not know, that Warren sets itself, or that belong to a
	// disabled plugin are rejected before any pod restarts. A line that only repeats Warren's own value is accepted. A change restarts the
	// pods, one at a time.
	// +kubebuilder:validation:MaxItems=256
	// +listType=map
	// +listMapKey=key
	// +optional
	Config []ConfigLine `json:"config,omitempty"`

	// ConfigFrom lists Secrets and ConfigMaps with additional lines of rabbitmq.conf, validated like config. Values from a Secret are only
	// ever copied to other Secrets. The sources are read once per poll interval (30s by default). A change restarts the pods, one at a time.
	// +kubebuilder:validation:MaxItems=16
	// +listType=atomic
	// +optional
	ConfigFrom []ConfigSource `json:"configFrom,omitempty"`

	// AdvancedConfig is the content of advanced.config: Erlang terms for settings that rabbitmq.conf has no key for. Syntax errors, settings
	// that Warren sets itself, and passwords are rejected before any pod restarts. A change restarts the pods, one at a time.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=65536
	// +optional
	AdvancedConfig string `json:"advancedConfig,omitempty"`

	// AdvancedConfigFrom reads advanced.config from a Secret or a ConfigMap: the entry "advanced.config", or else the only entry. It replaces
	// advancedConfig and is validated like it, except that a Secret may contain passwords. It is read once per poll interval, and a change
	// restarts the pods, one at a time.
	// +optional
	AdvancedConfigFrom *Source `json:"advancedConfigFrom,omitempty"`

	// Env lists environment variables for RabbitMQ. Variables that Warren sets, or that override its settings, are rejected. A change restarts
	// the pods, one at a time.
	// +kubebuilder:validation:MaxItems=64
	// +listType=map
	// +listMapKey=name
	// +optional
	Env []EnvironmentLine `json:"env,omitempty"`

	// EnvFrom lists Secrets and ConfigMaps with additional environment variables, one per entry. They are validated like env, except that a
	// Secret may contain sensitive values. They are read once per poll interval, and a change restarts the pods, one at a time.
	// +kubebuilder:validation:MaxItems=16
	// +listType=atomic
	// +optional
	EnvFrom []Source `json:"envFrom,omitempty"`

	// DefinitionsFrom names a definitions export to keep applied: Warren restores missing or modified objects where that loses nothing.
	// Existing queues and exchanges are never modified, and nothing is ever deleted. A change restarts no pod.
	// +optional
	DefinitionsFrom *DefinitionsSource `json:"definitionsFrom,omitempty"`

	// DefinitionsBackup specifies when the broker's definitions are backed up: vhosts, users with password hashes, permissions, policies,
	// exchanges, queues and bindings, but no messages. Each backup is a Secret that definitionsFrom can read directly.
	// +kubebuilder:default={}
	// +optional
	DefinitionsBackup DefinitionsBackupSpec `json:"definitionsBackup,omitzero"`

	// Access grants other namespaces access to this cluster. A change restarts no pod.
	// +optional
	Access AccessSpec `json:"access,omitzero"`

	// PolicyNamespaces cannot be set: use access. The operator moves stored values to access.policyNamespaces and
	// access.migrationNamespaces.
	// +kubebuilder:validation:XValidation:rule="size(self) == 0",message="spec.policyNamespaces was removed: list the namespaces in spec.access.policyNamespaces, and those that move queues also in spec.access.migrationNamespaces"
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=63
	// +listType=set
	// +optional
	PolicyNamespaces []string `json:"policyNamespaces,omitempty"`

	// Paused stops Warren from changing this cluster. The status is still updated, and deletion still works.
	// +optional
	Paused bool `json:"paused,omitempty"`
}

// Nodes is the number of RabbitMQ nodes that the spec wants.
func (s WorkloadClusterSpec) Nodes() int32 {
	if s.Replicas == nil {
		return 0
	}
	return *s.Replicas
}

// AllPlugins are those that the spec names, in whichever list.
func (s WorkloadClusterSpec) AllPlugins() []string {
	return append(append([]string(nil), s.Plugins...), s.UncheckedPlugins...)
}

// Stopped tells whether the spec wants all nodes to be stopped.
func (s WorkloadClusterSpec) Stopped() bool { return s.Replicas != nil && *s.Replicas == 0 }

// ClusterResources are the resources of each RabbitMQ node.
//
// +kubebuilder:validation:XValidation:rule="!has(self.requests) || !has(self.requests.cpu) || (has(self.unlimited) && 'CPU' in self.unlimited) || quantity(self.requests.cpu).compareTo(quantity(self.limits.cpu)) <= 0",message="requests.cpu must not exceed limits.cpu"
// +kubebuilder:validation:XValidation:rule="!has(self.requests) || !has(self.requests.memory) || (has(self.unlimited) && 'Memory' in self.unlimited) || quantity(self.requests.memory).compareTo(quantity(self.limits.memory)) <= 0",message="requests.memory must not exceed limits.memory"
type ClusterResources struct {
	// Limits of each node. They always apply, except for resources listed in unlimited.
	// +kubebuilder:default={}
	// +optional
	Limits ResourceLimits `json:"limits,omitzero"`

	// Requests default to the limits.
	// +optional
	Requests *ResourceRequests `json:"requests,omitempty"`

	// Unlimited removes the CPU or Memory limit. Without a CPU limit, Erlang starts one scheduler per CPU of the Kubernetes node. Without a
	// memory limit, the memory alarm is based on the memory of the Kubernetes node. Warren warns about both.
	// +listType=set
	// +kubebuilder:validation:MaxItems=2
	// +optional
	Unlimited []LimitedResource `json:"unlimited,omitempty"`
}

// LimitedResource is a resource whose limit can be removed.
// +kubebuilder:validation:Enum=CPU;Memory
type LimitedResource string

// The resources whose limit can be given up.
const (
	UnlimitedCPU    LimitedResource = "CPU"
	UnlimitedMemory LimitedResource = "Memory"
)

// ResourceLimits are the limits of each node.
//
// +kubebuilder:validation:XValidation:rule="!has(self.cpu) || quantity(self.cpu).compareTo(quantity('50m')) >= 0",message="limits.cpu must be at least 50m, or RabbitMQ does not start"
// +kubebuilder:validation:XValidation:rule="!has(self.memory) || quantity(self.memory).compareTo(quantity('256Mi')) >= 0",message="limits.memory must be at least 256Mi, or RabbitMQ does not start"
type ResourceLimits struct {
	// CPU limit of each node. Erlang gets one scheduler per whole CPU, unless erlang.schedulers overrides that.
	// +kubebuilder:default="2"
	// +optional
	CPU resource.Quantity `json:"cpu,omitzero"`

	// Memory limit of each node. The memory alarm threshold is derived from it.
	// +kubebuilder:default="4Gi"
	// +optional
	Memory resource.Quantity `json:"memory,omitzero"`
}

// ResourceRequests are the requests of each node where they differ from its limits.
//
// +kubebuilder:validation:XValidation:rule="!has(self.cpu) || quantity(self.cpu).compareTo(quantity('0')) >= 0",message="requests.cpu cannot be negative"
// +kubebuilder:validation:XValidation:rule="!has(self.memory) || quantity(self.memory).compareTo(quantity('0')) >= 0",message="requests.memory cannot be negative"
type ResourceRequests struct {
	// CPU request of each node. Defaults to the limit.
	// +optional
	CPU *resource.Quantity `json:"cpu,omitempty"`
	// Memory request of each node. Defaults to the limit.
	// +optional
	Memory *resource.Quantity `json:"memory,omitempty"`
}

// StorageSpec configures the data volume of each RabbitMQ node.
//
// +kubebuilder:validation:XValidation:rule="(has(self.ephemeral) && self.ephemeral) == (has(oldSelf.ephemeral) && oldSelf.ephemeral)",message="storage.ephemeral is immutable, because nodes keep the kind of storage that they were created with; create a second WorkloadCluster and move the queues"
// +kubebuilder:validation:XValidation:rule="!has(self.ephemeral) || !self.ephemeral || !has(oldSelf.size) || has(self.size) && quantity(self.size).compareTo(quantity(oldSelf.size)) == 0",message="storage.size is immutable with storage.ephemeral, because every node would lose its data; create a second WorkloadCluster and move the queues"
// +kubebuilder:validation:XValidation:rule="!has(self.ephemeral) || !self.ephemeral || !has(self.className)",message="storage.className cannot be set with storage.ephemeral, which uses no PersistentVolumeClaims: remove one of them"
// +kubebuilder:validation:XValidation:rule="self.?ownership.orValue('FSGroup') != 'InitContainer' || !self.?ephemeral.orValue(false)",message="storage.ownership InitContainer is not needed with storage.ephemeral: remove it"
// +kubebuilder:validation:XValidation:rule="!has(self.restoreFrom) || !self.?ephemeral.orValue(false)",message="storage.restoreFrom needs volumes: remove storage.ephemeral"
type StorageSpec struct {
	// Ephemeral stores the data of each RabbitMQ node in its pod, on the disk of the Kubernetes node. The data is lost whenever the pod is
	// replaced, and the node recovers only what other nodes have. Use it only for clusters that can lose everything. More than one node
	// requires RabbitMQ 4.3. Immutable.
	// +optional
	Ephemeral bool `json:"ephemeral,omitempty"`

	// Size of each node's volume. It can be increased if the StorageClass allows volume expansion, which restarts no pod. An increase
	// can be reverted until all volumes have the new size.
	// +kubebuilder:default="10Gi"
	// +optional
	Size resource.Quantity `json:"size,omitzero"`

	// ClassName is the StorageClass of the volumes. Defaults to the default StorageClass. Once a volume is bound, it can only be set to
	// the class that the volumes already have.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +optional
	ClassName string `json:"className,omitempty"`

	// DeletionPolicy specifies what happens to the PersistentVolumeClaims, and to the Secrets needed to use their data, when the
	// WorkloadCluster is deleted.
	// +kubebuilder:default=Retain
	// +optional
	DeletionPolicy DeletionPolicy `json:"deletionPolicy,omitempty"`

	// Ownership selects how a volume becomes writable for RabbitMQ. With FSGroup, the default, Kubernetes does it. InitContainer is for
	// storage that ignores fsGroup, such as NFS and hostPath: an init container runs as root and changes the owner of the files, so the
	// namespace must admit the baseline Pod Security Standard. A change restarts the pods.
	// +optional
	Ownership VolumeOwnership `json:"ownership,omitempty"`

	// RestoreFrom creates the volumes of a new cluster from a backup. The cluster needs the name, namespace, version and replicas of the
	// original, and no existing volumes. The field cannot be added later, and can be corrected only until the restore begins. Removing
	// it restarts no pod.
	// +optional
	RestoreFrom *RestoreSource `json:"restoreFrom,omitempty"`
}

// DeletionPolicy specifies what happens to data when its owner is deleted.
// +kubebuilder:validation:Enum=Retain;Delete
type DeletionPolicy string

// The deletion policies.
const (
	RetainOnDelete DeletionPolicy = "Retain"
	DeleteOnDelete DeletionPolicy = "Delete"
)

// SchedulingSpec specifies on which Kubernetes nodes the pods run.
type SchedulingSpec struct {
	// DedicatedNodes schedules the pods on a pool of Kubernetes nodes with a given label, and tolerates a taint with the same key and value.
	// +optional
	DedicatedNodes *DedicatedNodes `json:"dedicatedNodes,omitempty"`

	// HostAntiAffinity keeps two pods of this cluster off the same Kubernetes node.
	// +kubebuilder:default=Preferred
	// +optional
	HostAntiAffinity PlacementMode `json:"hostAntiAffinity,omitempty"`

	// SpreadAcross lists the topology keys across which the pods are spread evenly, on a best-effort basis.
	// +kubebuilder:default={"topology.kubernetes.io/zone"}
	// +listType=set
	// +kubebuilder:validation:MaxItems=4
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=317
	// +optional
	SpreadAcross []string `json:"spreadAcross,omitempty"`

	// RequiredSpreadAcross lists topology keys over which the pods must be spread evenly: a pod that would make the spread uneven stays
	// Pending. A change restarts the pods.
	// +listType=set
	// +kubebuilder:validation:MaxItems=4
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=317
	// +optional
	RequiredSpreadAcross []string `json:"requiredSpreadAcross,omitempty"`

	// PriorityClassName of the pods.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	PriorityClassName string `json:"priorityClassName,omitempty"`

	// Tolerations of the pods, in addition to the one for the dedicated pool's taint.
	// +kubebuilder:validation:MaxItems=16
	// +listType=atomic
	// +optional
	Tolerations []corev1.Toleration `json:"tolerations,omitempty"`

	// NodeSelector that Kubernetes nodes must match, in addition to dedicatedNodes.
	// +kubebuilder:validation:MaxProperties=16
	// +optional
	NodeSelector map[string]string `json:"nodeSelector,omitempty"`

	// Affinity of the pods, in addition to the rules from dedicatedNodes and hostAntiAffinity.
	// +optional
	Affinity *corev1.Affinity `json:"affinity,omitempty"`

	// NodesOnDemand is for a node pool that an autoscaler grows from zero: a rolling update evicts a pod although no Kubernetes node
	// matches yet. If none appears, that pod stays Pending and the others keep running. A change restarts no pod.
	// +optional
	NodesOnDemand bool `json:"nodesOnDemand,omitempty"`
}

// DedicatedNodes is a pool of Kubernetes nodes.
type DedicatedNodes struct {
	// Mode is Preferred, which schedules pods elsewhere if the pool is full or missing, or Required, which leaves them Pending.
	// +kubebuilder:default=Preferred
	// +optional
	Mode PlacementMode `json:"mode,omitempty"`

	// Label of the Kubernetes nodes in the pool.
	Label NodeLabel `json:"label"`
}

// PlacementMode specifies how strict a placement rule is.
// +kubebuilder:validation:Enum=Preferred;Required
type PlacementMode string

// The placement modes.
const (
	PlacementPreferred PlacementMode = "Preferred"
	PlacementRequired  PlacementMode = "Required"
)

// NodeLabel is a label of a Kubernetes node, and the taint of the same key and value.
type NodeLabel struct {
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=317
	Key string `json:"key"`
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	Value string `json:"value"`
}

// ErlangSpec tunes the Erlang virtual machine of each node.
type ErlangSpec struct {
	// Schedulers specifies how many scheduler threads run Erlang code.
	// +kubebuilder:default={}
	// +optional
	Schedulers SchedulersSpec `json:"schedulers,omitzero"`

	// BindType specifies how schedulers are bound to CPUs. Binding starts at the first CPU of the Kubernetes node, so it helps only a pod with
	// exclusive CPUs, and slows down pods that share a Kubernetes node. A change restarts the pods, one at a time.
	// +kubebuilder:default=Unbound
	// +optional
	BindType BindType `json:"bindType,omitempty"`

	// InetConfig configures Erlang's name resolver with terms such as "{lookup, [file, dns]}.", appended to the lines that Warren writes. Most
	// clusters do not need it: by default, names resolve as in any pod. It is validated before any pod restarts. A change restarts the pods,
	// one at a time.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=8192
	// +optional
	InetConfig string `json:"inetConfig,omitempty"`

	// Watchdog is Erlang code inside each node. It restarts a node whose boot hangs, and closes the client connections of one that is cut
	// off from the majority. Disabled runs RabbitMQ without it; Enabled if unset. A change restarts the pods, one at a time.
	// +optional
	Watchdog WatchdogMode `json:"watchdog,omitempty"`

	// AdditionalFlags of the Erlang VM, one with its value in each item: "+P 2000000" or "-kernel net_ticktime 30". Flags that the
	// operator sets are rejected. A change restarts the pods.
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:MaxLength=256
	// +kubebuilder:validation:items:Pattern=`^[-+][A-Za-z][!-~]*( [!-~]+)*$`
	// +kubebuilder:validation:XValidation:rule="self.all(f, !f.matches('^[+]S($|[^D])'))",message="the operator sets the number of schedulers: use erlang.schedulers instead of +S and +SP"
	// +kubebuilder:validation:XValidation:rule="self.all(f, !f.matches('^[+](stbt|sbt|sct)'))",message="the operator sets the binding of schedulers: use erlang.bindType instead of +stbt, +sbt and +sct"
	// +kubebuilder:validation:XValidation:rule="self.all(f, !f.startsWith('+Q'))",message="the operator sets the limit of Erlang ports: use connections.maxPerNode instead of +Q"
	// +listType=atomic
	// +optional
	AdditionalFlags []string `json:"additionalFlags,omitempty"`
}

// WatchdogMode turns the watchdog on or off.
// +kubebuilder:validation:Enum=Enabled;Disabled
type WatchdogMode string

// The modes of the watchdog.
const (
	WatchdogEnabled  WatchdogMode = "Enabled"
	WatchdogDisabled WatchdogMode = "Disabled"
)

// SchedulersSpec specifies how many schedulers run.
//
// +kubebuilder:validation:XValidation:rule="(has(self.mode) && self.mode == 'Fixed') == has(self.count)",message="count is required with mode Fixed, and not allowed with other modes"
// +kubebuilder:validation:XValidation:rule="has(self.mode) && self.mode == 'Auto' || !has(self.min) && !has(self.max)",message="min and max require mode Auto"
// +kubebuilder:validation:XValidation:rule="!has(self.min) || !has(self.max) || self.min <= self.max",message="min must not exceed max"
type SchedulersSpec struct {
	// Mode is FromCPULimit (one scheduler per whole CPU of the limit, at least 1), Fixed (count), or Auto. Auto starts with one per whole CPU
	// and tests under load, without restarts, whether another count between min and max performs better.
	// +kubebuilder:default=FromCPULimit
	// +optional
	Mode SchedulersMode `json:"mode,omitempty"`

	// Count of schedulers in mode Fixed. A change restarts the pods, one at a time.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1024
	// +optional
	Count *int32 `json:"count,omitempty"`

	// Min is the minimum count in mode Auto. Defaults to 1.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1024
	// +optional
	Min *int32 `json:"min,omitempty"`

	// Max is the maximum count in mode Auto. Defaults to twice the whole CPUs of the limit. This many threads are started, so a change
	// restarts the pods.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1024
	// +optional
	Max *int32 `json:"max,omitempty"`
}

// SchedulersMode specifies how the number of schedulers is chosen.
// +kubebuilder:validation:Enum=FromCPULimit;Fixed;Auto
type SchedulersMode string

// The scheduler modes.
const (
	SchedulersFromCPULimit SchedulersMode = "FromCPULimit"
	SchedulersFixed        SchedulersMode = "Fixed"
	SchedulersAuto         SchedulersMode = "Auto"
)

// BindType specifies how Erlang schedulers are bound to CPUs. The values are those of Erlang's +stbt flag, spelled out.
// +kubebuilder:validation:Enum=Unbound;NoSpread;ThreadSpread;ProcessorSpread;Spread;NoNodeThreadSpread;NoNodeProcessorSpread;ThreadNoNodeProcessorSpread;DefaultBind
type BindType string

// BindUnbound leaves placement to the operating system.
const BindUnbound BindType = "Unbound"

// MemorySpec tunes the memory alarm.
type MemorySpec struct {
	// HighWatermark is the fraction of the memory limit, after headroom for the runtime and the page cache, above which
	// publishers are blocked.
	// +kubebuilder:default=0.6
	// +kubebuilder:validation:Minimum=0.1
	// +kubebuilder:validation:Maximum=0.9
	// +optional
	HighWatermark float64 `json:"highWatermark,omitempty"`
}

// DiskSpec tunes the disk alarm.
type DiskSpec struct {
	// FreeLimit is the free disk space below which publishers are blocked. Defaults to a tenth of the volume, but at least 512Mi and twice the
	// Raft write-ahead log, and at most half of the volume.
	// +optional
	FreeLimit *resource.Quantity `json:"freeLimit,omitempty"`
}

// ConfigLine is one line of rabbitmq.conf.
type ConfigLine struct {
	// Key of the setting, such as "log.console.level".
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[^\s=#]+$`
	Key string `json:"key"`

	// Value of the setting, on one line. A # would start a comment, so a value that contains one is single-quoted from RabbitMQ 3.13.7 and
	// rejected for earlier versions. Anyone who can read the WorkloadCluster can see it, so put passwords in a Secret in configFrom.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=4096
	// +kubebuilder:validation:Pattern=`^[^\r\n]+$`
	Value string `json:"value"`

	// Unchecked allows a key that Warren does not know, such as one of a plugin in a custom image. If RabbitMQ does not know it either, the
	// node fails to boot and the rolling update stops there. Keys that Warren sets are still rejected.
	// +optional
	Unchecked bool `json:"unchecked,omitempty"`
}

// WorkloadClusterStatus is the observed state of a WorkloadCluster.
type WorkloadClusterStatus struct {
	// ObservedGeneration is the generation of the spec that this status is about.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// Conditions; Ready is the summary.
	// +listType=map
	// +listMapKey=type
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`

	// Restore describes the restore from which the cluster has its data. Absent if there was none, or if it has not begun.
	// +optional
	Restore *RestoreStatus `json:"restore,omitempty"`

	// SplitRecord is a copy of the annotations and the label that a ClusterSplit has set on this cluster. Warren restores them from it
	// after kubectl replace. Absent unless the cluster has been the target of a split.
	// +optional
	SplitRecord SplitRecord `json:"splitRecord,omitzero"`

	// ReadyNodes is the number of ready nodes out of the desired nodes, such as "3/3".
	// +optional
	ReadyNodes string `json:"readyNodes,omitempty"`

	// Replicas is the number of broker pods that exist, for the scale subresource.
	// +optional
	Replicas int32 `json:"replicas,omitempty"`

	// Selector is the label selector of the broker pods, for the scale subresource.
	// +optional
	Selector string `json:"selector,omitempty"`

	// Version of RabbitMQ that the cluster reports.
	// +optional
	Version string `json:"version,omitempty"`

	// Image that the nodes run.
	// +optional
	Image string `json:"image,omitempty"`

	// PinnedImage is the image, with its digest, that new pods get while the tag names no exact version. To upgrade to another patch
	// release, set spec.version to it. It is empty for an exact version, and if the container runtime reports no pullable digest.
	// +optional
	PinnedImage string `json:"pinnedImage,omitempty"`

	// Schedulers is the number of online schedulers that each node reports: "8, 4" if the nodes differ, "12 (auto)" in mode Auto.
	// +optional
	Schedulers string `json:"schedulers,omitempty"`

	// Memory is the highest memory usage of any node as a percentage of its limit, such as "41%". It changes in steps of at least 5 points.
	// +optional
	Memory string `json:"memory,omitempty"`

	// Limits lists the limits that Warren has set in the broker, such as "vhost / max-connections". Warren clears them when they are removed
	// from the spec.
	// +listType=set
	// +optional
	Limits []string `json:"limits,omitempty"`

	// Binding names the service binding Secret, with the administrator's credentials and the address.
	// +optional
	Binding *corev1.LocalObjectReference `json:"binding,omitempty"`

	// OwnsData is true if the PersistentVolumeClaims and the Secrets that they need may be owned by the WorkloadCluster, so that Kubernetes
	// deletes them with it even if the operator is not running. While it is true and the spec retains them, the API server rejects deleting
	// the WorkloadCluster.
	// +optional
	OwnsData bool `json:"ownsData,omitempty"`

	// Tuning lists every value that Warren chose, the reason, and whether the running nodes use it.
	// +listType=map
	// +listMapKey=name
	// +optional
	Tuning []TunedValue `json:"tuning,omitempty"`

	// PendingUpdate identifies an update that is waiting for approval. To approve it, set the annotation rabbitmq.warren.dev/update.approve to
	// this value. Absent if no update is pending.
	// +optional
	PendingUpdate string `json:"pendingUpdate,omitempty"`

	// Adoption reports what spec.adopt found and what it changes. It is removed when the adoption is complete.
	// +optional
	Adoption *AdoptionStatus `json:"adoption,omitempty"`

	// SchedulerSearch is the progress of the search for the best scheduler count in mode Auto. Absent in other modes.
	// +optional
	SchedulerSearch *SchedulerSearch `json:"schedulerSearch,omitempty"`

	// Changes lists the last ten changes of CPU, memory, schedulers, replicas, version and replication policy, with their measured effect,
	// newest first.
	// +listType=atomic
	// +optional
	Changes []TuningChange `json:"changes,omitempty"`

	// ChangeBaseline is the state with which the next change is compared.
	// +optional
	ChangeBaseline *ChangeBaseline `json:"changeBaseline,omitempty"`

	// Findings lists the most important problems that the cheap rules of warren advise find, which the operator runs every five minutes.
	// They do not affect Ready.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=10
	// +optional
	Findings []ClusterFinding `json:"findings,omitempty"`

	// Stopped is present while replicas is 0, and until the nodes are running again.
	// +optional
	Stopped *StoppedStatus `json:"stopped,omitempty"`

	// Scaling is the progress of adding or removing nodes. Absent if no scaling is in progress.
	// +optional
	Scaling *ScalingStatus `json:"scaling,omitempty"`

	// Nodes lists the RabbitMQ nodes.
	// +listType=map
	// +listMapKey=name
	// +optional
	Nodes []NodeStatus `json:"nodes,omitempty"`

	// NodeVolumes records the volume of each node, so that Warren notices when a node returns without its data.
	// +listType=map
	// +listMapKey=name
	// +optional
	NodeVolumes []NodeVolume `json:"nodeVolumes,omitempty"`

	// Definitions is the result of applying definitionsFrom.
	// +optional
	Definitions *DefinitionsStatus `json:"definitions,omitempty"`
	// DefinitionsBackup describes the latest definitions backup. Absent if there is none.
	// +optional
	DefinitionsBackup *DefinitionsBackupStatus `json:"definitionsBackup,omitempty"`
	// Configuration shows the current and the last good configuration revision.
	// +optional
	Configuration *ConfigurationStatus `json:"configuration,omitempty"`

	// Storage is the observed state of the data volumes.
	// +optional
	Storage *StorageStatus `json:"storage,omitempty"`

	// Upgrade shows whether the cluster can be upgraded to the next release series now. Absent on the newest series.
	// +optional
	Upgrade *UpgradeStatus `json:"upgrade,omitempty"`

	// UpgradedFrom is the oldest release series that the cluster has run, and whose behaviour Warren keeps. Absent if it was never upgraded.
	// +optional
	UpgradedFrom string `json:"upgradedFrom,omitempty"`

	// KeptConfig lists the lines that Warren adds to rabbitmq.conf to keep the defaults of that series. A key in spec.config or
	// spec.configFrom replaces its line.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=32
	// +optional
	KeptConfig []ConfigLine `json:"keptConfig,omitempty"`

	// DeprecatedFeaturesUsed lists the RabbitMQ features in use that a later version removes. Brokers before 3.13 do not report them.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=64
	// +optional
	DeprecatedFeaturesUsed []string `json:"deprecatedFeaturesUsed,omitempty"`

	// TLS is the observed state of the server certificate. Absent without spec.tls.
	// +optional
	TLS *TLSStatus `json:"tls,omitempty"`
}

// TunedValue is one value that Warren chose.
type TunedValue struct {
	// Name of the value, such as "schedulers".
	Name string `json:"name"`
	// Value that was chosen. Sizes are in bytes, without a suffix.
	Value string `json:"value"`
	// Reason for the choice.
	Reason string `json:"reason"`
	// Observed is the value on the running nodes. Empty if they cannot report it.
	// +optional
	Observed string `json:"observed,omitempty"`
	// InForce shows whether every running node uses the value. Unknown if no node can report it.
	InForce metav1.ConditionStatus `json:"inForce"`
}

// UpgradeStatus is the result of the upgrade checks for the next release series, run in advance.
type UpgradeStatus struct {
	// To is the newest release series that the cluster can upgrade to directly.
	To string `json:"to"`
	// Possible is true if nothing blocks the upgrade.
	Possible bool `json:"possible"`
	// InTheWay lists the blockers to resolve first.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=10
	// +optional
	InTheWay []string `json:"inTheWay,omitempty"`
	// Changes lists what RabbitMQ does differently up to that series. They are written before the first pod restarts.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=32
	// +optional
	Changes []UpgradeChange `json:"changes,omitempty"`
}

// UpgradeChange is a change in the behaviour of RabbitMQ that applications can notice.
type UpgradeChange struct {
	// Name of the change, such as "delivery-limit".
	Name string `json:"name"`
	// Since is the first release series with the change.
	Since string `json:"since"`
	// Message describes the change and, unless Warren keeps the previous behaviour, what to do.
	Message string `json:"message"`
	// Kept is true if Warren keeps the previous behaviour, so that no action is needed.
	// +optional
	Kept bool `json:"kept,omitempty"`
	// Affected names the first ten queues, bindings or connected clients that the change concerns.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=10
	// +optional
	Affected []string `json:"affected,omitempty"`
	// AffectedCount is their total number. Absent if the broker does not report what the change concerns.
	// +optional
	AffectedCount *int32 `json:"affectedCount,omitempty"`
}

// SchedulerSearch is the search for the best scheduler count.
type SchedulerSearch struct {
	// Count is the best count so far, and the desired number of online schedulers on each node.
	Count int32 `json:"count"`
	// Trying is the candidate that is being compared with count, by a Job that alternates the nodes between the two.
	// +optional
	Trying *int32 `json:"trying,omitempty"`
	// Range that is searched, such as "1 to 16, on a CPU limit of 8". The search restarts when it changes.
	Range string `json:"range"`
	// Steps is the number of comparisons in this search, at most five. Each has an entry in changes.
	Steps int32 `json:"steps"`
	// EndedAt is when the search ended. Absent while it is in progress.
	// +optional
	EndedAt *metav1.Time `json:"endedAt,omitempty"`
	// BusyPercent is the CPU usage of the busiest node at that time, in percent of its limit. The search restarts when usage is much higher.
	// +optional
	BusyPercent int32 `json:"busyPercent,omitempty"`
	// Message describes the current step, or what the search is waiting for.
	Message string `json:"message"`
}

// TuningChange is a change of the running nodes: one that a user made, or one that scheduler mode Auto tried.
type TuningChange struct {
	// Name of the value: cpuLimit, memoryLimit, schedulers, replicas, version or replicationPolicy.
	Name string `json:"name"`
	// From is the previous value.
	From string `json:"from"`
	// To is the new value.
	To string `json:"to"`
	// MeasuredAt is when the comparison ended; until then, when the change was recorded.
	MeasuredAt metav1.Time `json:"measuredAt"`
	// Verdict is Kept, or TakenBack if the change was rolled back because it was not clearly better. A user's change is always Kept.
	Verdict ChangeVerdict `json:"verdict"`
	// Reason for the verdict, or a summary of the effect.
	Reason string `json:"reason"`
	// Before holds the metrics with the previous value, in a comparison of mode Auto. Absent if there are none.
	// +optional
	Before *TuningFigures `json:"before,omitempty"`
	// After holds the metrics with the value that mode Auto tried.
	// +optional
	After *TuningFigures `json:"after,omitempty"`
	// Effect holds the measurements of a user's change. Absent in a comparison of mode Auto.
	// +optional
	Effect *ChangeEffect `json:"effect,omitempty"`
}

// ChangeVerdict is the outcome of a change.
// +kubebuilder:validation:Enum=Kept;TakenBack
type ChangeVerdict string

// The verdicts.
const (
	ChangeKept      ChangeVerdict = "Kept"
	ChangeTakenBack ChangeVerdict = "TakenBack"
)

// TuningFigures are metrics across all nodes, as medians of several short measurements.
type TuningFigures struct {
	// MessagesPerSecond is the rate of published and delivered messages.
	MessagesPerSecond int64 `json:"messagesPerSecond"`
	// CPUPerMessage is the CPU time that the nodes used per message.
	CPUPerMessage metav1.Duration `json:"cpuPerMessage"`
	// Delay is the average time that runnable work waited for a scheduler or for the container's CPU quota.
	Delay metav1.Duration `json:"delay"`
	// RunQueue is the average number of processes waiting for a scheduler.
	RunQueue int32 `json:"runQueue"`
	// SleepPercent is the percentage of time that the schedulers slept.
	SleepPercent int32 `json:"sleepPercent"`
	// ThrottledPercent is the percentage of CPU quota periods in which the container was throttled.
	ThrottledPercent int32 `json:"throttledPercent"`
}

// NodeStatus is the observed state of one RabbitMQ node.
type NodeStatus struct {
	// Name of the pod.
	Name string `json:"name"`
	// HostNode is the Kubernetes node that runs the pod.
	// +optional
	HostNode string `json:"hostNode,omitempty"`
	// Ready is the readiness of the pod.
	Ready bool `json:"ready"`
	// Running shows whether the other RabbitMQ nodes see this node as running. Absent if the broker did not report it.
	// +optional
	Running *bool `json:"running,omitempty"`
	// Apart is set if the node has formed a separate cluster, and describes the remedy.
	// +optional
	Apart string `json:"apart,omitempty"`
	// Schedulers is the number of schedulers that were started. Absent if the node did not report it.
	// +optional
	Schedulers *int32 `json:"schedulers,omitempty"`
	// SchedulersOnline is the number of schedulers that may run. Absent if the node did not report it.
	// +optional
	SchedulersOnline *int32 `json:"schedulersOnline,omitempty"`
	// QuorumCritical is true if a quorum queue, a stream or the cluster would lose its majority without this node. Absent if the node did not
	// report it.
	// +optional
	QuorumCritical *bool `json:"quorumCritical,omitempty"`
	// Alarms lists the active alarms: "memory", "disk".
	// +optional
	Alarms []string `json:"alarms,omitempty"`
}

// WorkloadCluster is a RabbitMQ cluster for one workload class.
//
// +kubebuilder:validation:XValidation:rule="!has(self.spec.admin) || !has(self.spec.admin.secretRef) || self.spec.admin.secretRef.name != self.metadata.name + '-admin'",message="admin.secretRef cannot name the Secret NAME-admin, which Warren creates: give your Secret another name"
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:subresource:scale:specpath=.spec.replicas,statuspath=.status.replicas,selectorpath=.status.selector
// +kubebuilder:resource:shortName=wlc,categories=warren
// +kubebuilder:printcolumn:name="Class",type=string,JSONPath=`.spec.workloadClass`
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`
// +kubebuilder:printcolumn:name="Nodes",type=string,JSONPath=`.status.readyNodes`
// +kubebuilder:printcolumn:name="Version",type=string,JSONPath=`.status.version`
// +kubebuilder:printcolumn:name="CPU",type=string,JSONPath=`.status.tuning[?(@.name=="cpuLimit")].value`
// +kubebuilder:printcolumn:name="Schedulers",type=string,JSONPath=`.status.schedulers`
// +kubebuilder:printcolumn:name="Memory",type=string,JSONPath=`.status.memory`
// +kubebuilder:printcolumn:name="Reason",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].reason`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:validation:XValidation:rule="size(self.metadata.name) <= 40 && self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')",message="the name must be a DNS label of at most 40 characters that starts with a letter, because pods, Services and volumes are named after it"
// +kubebuilder:validation:XValidation:rule="!oldSelf.?status.?storage.?size.hasValue() || self.spec.storage.size == oldSelf.spec.storage.size || !quantity(self.spec.storage.size).isLessThan(quantity(oldSelf.status.storage.size))",message="storage.size cannot be decreased below the size in effect (status.storage.size), because volumes cannot shrink; create a second WorkloadCluster and move the queues",fieldPath=".spec.storage.size"
// +kubebuilder:validation:XValidation:rule="!oldSelf.?status.?storage.?className.hasValue() || !has(self.spec.storage.className) || self.spec.storage.className == oldSelf.status.storage.className || has(oldSelf.spec.storage.className) && self.spec.storage.className == oldSelf.spec.storage.className",message="storage.className can only be set to the StorageClass that the volumes already have (status.storage.className); to change it, create a second WorkloadCluster and move the queues",fieldPath=".spec.storage.className"
// +kubebuilder:validation:XValidation:rule="!has(self.spec.storage.restoreFrom) || has(oldSelf.spec.storage.restoreFrom) && self.spec.storage.restoreFrom.name == oldSelf.spec.storage.restoreFrom.name || (oldSelf.?status.?restore.hasValue() ? self.spec.storage.restoreFrom.name == oldSelf.status.restore.backup : has(oldSelf.spec.storage.restoreFrom))",message="storage.restoreFrom cannot be added, or changed once the restore has begun, because a restore never overwrites a volume: back up the data that you need, and then recreate the WorkloadCluster without volumes",fieldPath=".spec.storage.restoreFrom"
// +kubebuilder:validation:XValidation:rule="!has(self.spec.network.ipFamilies) || !has(oldSelf.spec.network.ipFamilies) || self.spec.network.ipFamilies[0] == oldSelf.spec.network.ipFamilies[0] || oldSelf.?status.?conditions.hasValue() && oldSelf.status.conditions.exists(c, c.type == 'Reconciled' && c.status == 'False')",message="the first entry of network.ipFamilies is immutable once it is applied, as it is in a Service; create a second WorkloadCluster and move the queues",fieldPath=".spec.network"
// +kubebuilder:validation:XValidation:rule="!has(oldSelf.spec.network.ipFamilies) || oldSelf.spec.network.ipFamilies[0] == 'IPv4' || has(self.spec.network.ipFamilies) && size(self.spec.network.ipFamilies) == size(oldSelf.spec.network.ipFamilies) && has(self.spec.network.ipFamilyPolicy) == has(oldSelf.spec.network.ipFamilyPolicy) && (!has(self.spec.network.ipFamilyPolicy) || self.spec.network.ipFamilyPolicy == oldSelf.spec.network.ipFamilyPolicy) || oldSelf.?status.?conditions.hasValue() && oldSelf.status.conditions.exists(c, c.type == 'Reconciled' && c.status == 'False')",message="with IPv6 first, network.ipFamilies and ipFamilyPolicy are immutable once they are applied, because IPv6-only nodes cannot reach other nodes; create a second WorkloadCluster and move the queues",fieldPath=".spec.network"
type WorkloadCluster struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec WorkloadClusterSpec `json:"spec"`
	// +optional
	Status WorkloadClusterStatus `json:"status,omitempty"`
}

// WorkloadClusterList is a list of WorkloadClusters.
//
// +kubebuilder:object:root=true
type WorkloadClusterList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []WorkloadCluster `json:"items"`
}
