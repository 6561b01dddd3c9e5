package v1alpha1

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// WorkloadClusterSpec says what one RabbitMQ cluster for one workload class should be.
//
// +kubebuilder:validation:XValidation:rule="has(self.version) || has(self.image)",message="set version, as \"4.3\", or image"
// +kubebuilder:validation:XValidation:rule="self.workloadClass == oldSelf.workloadClass",message="workloadClass cannot change: clients find the cluster by it"
// +kubebuilder:validation:XValidation:rule="(has(self.tls) && has(self.tls.internode) && self.tls.internode) == (has(oldSelf.tls) && has(oldSelf.tls.internode) && oldSelf.tls.internode)",message="tls.internode cannot change, and tls stays with it: nodes with and without it do not understand one another; create a second WorkloadCluster and move the queues"
// +kubebuilder:validation:XValidation:rule="!has(self.replicas) || self.replicas > 0 || !has(self.storage) || !has(self.storage.ephemeral) || !self.storage.ephemeral",message="with storage.ephemeral nothing is left of nodes that stop: delete the WorkloadCluster instead of setting replicas to 0"
// +kubebuilder:validation:XValidation:rule="!has(self.advancedConfig) || !has(self.advancedConfigFrom)",message="set one of advancedConfig and advancedConfigFrom: a node reads one advanced.config"
// +kubebuilder:validation:XValidation:rule="!has(self.erlang) || !has(self.erlang.schedulers) || !has(self.erlang.schedulers.mode) || self.erlang.schedulers.mode != 'Auto' || !has(self.resources) || !has(self.resources.unlimited) || !('CPU' in self.resources.unlimited)",message="erlang.schedulers.mode Auto begins at the CPU limit, and there is none: take CPU out of resources.unlimited, or set mode Fixed"
type WorkloadClusterSpec struct {
	// WorkloadClass names the class of work that this cluster serves, as "runtime" or "worker". It is a label of
	// everything the cluster consists of. It cannot change.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=40
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	WorkloadClass string `json:"workloadClass"`

	// Replicas is the number of RabbitMQ nodes. Odd numbers keep a majority when one node is lost. With 0 all nodes are stopped for a
	// while: volumes and Secrets stay, and the cluster comes back as it was.
	// +kubebuilder:default=3
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=9
	// +optional
	Replicas *int32 `json:"replicas,omitempty"`

	// ScaleIn says how nodes leave when replicas becomes smaller.
	// +kubebuilder:default={}
	// +optional
	ScaleIn ScaleInSpec `json:"scaleIn,omitzero"`

	// ScaleOut says what becomes of queues when nodes join.
	// +kubebuilder:default={}
	// +optional
	ScaleOut ScaleOutSpec `json:"scaleOut,omitzero"`

	// Version of RabbitMQ: a line ("4.3") or an exact version ("4.3.6"), 3.10 to 4.3. Needed unless the image's tag
	// says it. A running cluster is upgraded by the steps that RabbitMQ allows; there is no way back to an older line.
	// +kubebuilder:validation:Pattern=`^[0-9]{1,2}\.[0-9]{1,2}(\.[0-9]{1,3})?$`
	// +kubebuilder:validation:MaxLength=10
	// +optional
	Version string `json:"version,omitempty"`

	// Image overrides the image that the version stands for. If its tag does not begin with a version, set version too.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=512
	// +optional
	Image string `json:"image,omitempty"`

	// Resources of each node. Requests follow limits.
	// +kubebuilder:default={}
	// +optional
	Resources ClusterResources `json:"resources,omitzero"`

	// Storage of each node.
	// +kubebuilder:default={}
	// +optional
	Storage StorageSpec `json:"storage,omitzero"`

	// Scheduling says on which Kubernetes nodes the RabbitMQ nodes run.
	// +kubebuilder:default={}
	// +optional
	Scheduling SchedulingSpec `json:"scheduling,omitzero"`

	// Inherit has the objects of the cluster carry labels and annotations of the WorkloadCluster. Pods and volumes do not: a change of it
	// restarts nothing.
	// +optional
	Inherit InheritSpec `json:"inherit,omitzero"`

	// Pod adds to the pods: metadata, volumes, containers.
	// +optional
	Pod PodAdditions `json:"pod,omitzero"`

	// Jobs that run RabbitMQ's command line tools get pod.labels and pod.annotations; this adds to them or overrides them. A change
	// restarts no pod.
	// +optional
	Jobs JobMetadata `json:"jobs,omitzero"`

	// Service for clients.
	// +kubebuilder:default={}
	// +optional
	Service ClientServiceSpec `json:"service,omitzero"`

	// Network says how the nodes are reached, and by whom.
	// +kubebuilder:default={}
	// +optional
	Network NetworkSpec `json:"network,omitzero"`

	// Erlang tunes the virtual machine.
	// +kubebuilder:default={}
	// +optional
	Erlang ErlangSpec `json:"erlang,omitzero"`

	// Memory tunes the memory alarm.
	// +kubebuilder:default={}
	// +optional
	Memory MemorySpec `json:"memory,omitzero"`

	// Disk tunes the disk alarm.
	// +optional
	Disk DiskSpec `json:"disk,omitzero"`

	// Connections limits what clients may take of each node. Without it all is as RabbitMQ has it.
	// +optional
	Connections *ConnectionsSpec `json:"connections,omitempty"`

	// TLS of the nodes. Adding it is one rolling update, during which clients without it go on.
	// +optional
	TLS *TLSSpec `json:"tls,omitempty"`

	// Admin is the administrator of the broker. Without it Warren makes one with a random password.
	// +optional
	Admin *AdminSpec `json:"admin,omitempty"`

	// Limits of vhosts and users, over all nodes.
	// +optional
	Limits *LimitsSpec `json:"limits,omitempty"`

	// Update says when the nodes restart for what nobody changed in the spec.
	// +kubebuilder:default={}
	// +optional
	Update UpdateSpec `json:"update,omitzero"`
	// Defaults are what clients find from the first day: the type of queues, and a way for dead messages.
	// +optional
	Defaults *ClusterDefaults `json:"defaults,omitempty"`

	// Plugins that the nodes have besides those that Warren needs. Running nodes enable further ones; one that is taken out restarts them,
	// one at a time.
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:Pattern=`^[a-z][a-z0-9_]*$`
	// +kubebuilder:validation:items:MaxLength=100
	// +listType=set
	// +optional
	Plugins []string `json:"plugins,omitempty"`

	// UncheckedPlugins are further ones that do not come with RabbitMQ, as rabbitmq_delayed_message_exchange: your image has to have them.
	// A node that does not run one ends the rolling update at that node.
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:Pattern=`^[a-z][a-z0-9_]*$`
	// +kubebuilder:validation:items:MaxLength=100
	// +listType=set
	// +optional
	UncheckedPlugins []string `json:"uncheckedPlugins,omitempty"`

	// Config are further lines of rabbitmq.conf. Keys that the version does not know, that Warren sets itself, or that belong
	// to a plugin that is not enabled are refused before any node restarts.
	// +kubebuilder:validation:MaxItems=256
	// +listType=map
	// +listMapKey=key
	// +optional
	Config []ConfigLine `json:"config,omitempty"`

	// ConfigFrom are Secrets and ConfigMaps with further lines of rabbitmq.conf, checked as those of config are. What stands in a Secret
	// stays in Secrets. They are looked at once a poll; a change restarts the nodes, one at a time.
	// +kubebuilder:validation:MaxItems=16
	// +listType=atomic
	// +optional
	ConfigFrom []ConfigSource `json:"configFrom,omitempty"`

	// AdvancedConfig is RabbitMQ's advanced.config: Erlang terms, for what rabbitmq.conf has no key for. Its syntax is checked, and
	// settings that Warren sets itself, and passwords, are refused, before any node restarts.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=65536
	// +optional
	AdvancedConfig string `json:"advancedConfig,omitempty"`

	// AdvancedConfigFrom is a Secret or a ConfigMap with advanced.config, instead of advancedConfig and checked as that is: the entry
	// "advanced.config" or, without one, the only entry. In a Secret it may have passwords. It is looked at as configFrom is.
	// +optional
	AdvancedConfigFrom *Source `json:"advancedConfigFrom,omitempty"`

	// Env are variables of the environment of RabbitMQ. Those that Warren sets, and those that win over what it sets, are refused.
	// +kubebuilder:validation:MaxItems=64
	// +listType=map
	// +listMapKey=name
	// +optional
	Env []EnvironmentLine `json:"env,omitempty"`

	// EnvFrom are Secrets and ConfigMaps with further variables, one in each entry, checked as those of env are. In a Secret they may be
	// secret. They are looked at as configFrom is.
	// +kubebuilder:validation:MaxItems=16
	// +listType=atomic
	// +optional
	EnvFrom []Source `json:"envFrom,omitempty"`

	// DefinitionsFrom is an export of a broker's definitions that is kept true: what of it is missing or was changed is put back, as far
	// as that loses nothing. Queues and exchanges that exist are never changed, and nothing is ever deleted.
	// +optional
	DefinitionsFrom *DefinitionsSource `json:"definitionsFrom,omitempty"`

	// DefinitionsBackup says when the broker's definitions are saved: vhosts, users with hashes of their passwords, permissions, policies,
	// exchanges, queues and bindings, without messages. Each is a Secret that definitionsFrom reads as it is.
	// +kubebuilder:default={}
	// +optional
	DefinitionsBackup DefinitionsBackupSpec `json:"definitionsBackup,omitzero"`

	// Access grants other namespaces the use of this cluster.
	// +optional
	Access AccessSpec `json:"access,omitzero"`

	// PolicyNamespaces is deprecated: use access. It grants both access.policyNamespaces and access.migrationNamespaces, so a namespace
	// that it lists can take the messages of any queue. "*" means all.
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=63
	// +listType=set
	// +optional
	PolicyNamespaces []string `json:"policyNamespaces,omitempty"`

	// Paused stops Warren from changing anything of this cluster; it still reports. Deletion still works.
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
// +kubebuilder:validation:XValidation:rule="!has(self.requests) || !has(self.requests.cpu) || (has(self.unlimited) && 'CPU' in self.unlimited) || quantity(self.requests.cpu).compareTo(quantity(self.limits.cpu)) <= 0",message="requests.cpu is more than limits.cpu"
// +kubebuilder:validation:XValidation:rule="!has(self.requests) || !has(self.requests.memory) || (has(self.unlimited) && 'Memory' in self.unlimited) || quantity(self.requests.memory).compareTo(quantity(self.limits.memory)) <= 0",message="requests.memory is more than limits.memory"
type ClusterResources struct {
	// Limits of each node: always set, unless unlimited says otherwise.
	// +kubebuilder:default={}
	// +optional
	Limits ResourceLimits `json:"limits,omitzero"`

	// Requests default to the limits.
	// +optional
	Requests *ResourceRequests `json:"requests,omitempty"`

	// Unlimited opts out of the limit of CPU or Memory. Without a CPU limit Erlang starts one scheduler for each CPU of
	// the host; without a memory limit the memory alarm follows the host's memory. Both are warned about.
	// +listType=set
	// +kubebuilder:validation:MaxItems=2
	// +optional
	Unlimited []LimitedResource `json:"unlimited,omitempty"`
}

// LimitedResource is a resource whose limit can be given up.
// +kubebuilder:validation:Enum=CPU;Memory
type LimitedResource string

// The resources whose limit can be given up.
const (
	UnlimitedCPU    LimitedResource = "CPU"
	UnlimitedMemory LimitedResource = "Memory"
)

// ResourceLimits are the limits of each node.
//
// +kubebuilder:validation:XValidation:rule="!has(self.cpu) || quantity(self.cpu).compareTo(quantity('50m')) >= 0",message="limits.cpu is less than 50m: RabbitMQ does not start"
// +kubebuilder:validation:XValidation:rule="!has(self.memory) || quantity(self.memory).compareTo(quantity('256Mi')) >= 0",message="limits.memory is less than 256Mi: RabbitMQ does not start"
type ResourceLimits struct {
	// CPU of each node. Erlang gets as many schedulers as it has whole CPUs, unless erlang.schedulers says otherwise.
	// +kubebuilder:default="2"
	// +optional
	CPU resource.Quantity `json:"cpu,omitzero"`

	// Memory of each node; the memory alarm follows it.
	// +kubebuilder:default="4Gi"
	// +optional
	Memory resource.Quantity `json:"memory,omitzero"`
}

// ResourceRequests are the requests of each node where they differ from its limits.
//
// +kubebuilder:validation:XValidation:rule="!has(self.cpu) || quantity(self.cpu).compareTo(quantity('0')) >= 0",message="requests.cpu is negative"
// +kubebuilder:validation:XValidation:rule="!has(self.memory) || quantity(self.memory).compareTo(quantity('0')) >= 0",message="requests.memory is negative"
type ResourceRequests struct {
	// +optional
	CPU *resource.Quantity `json:"cpu,omitempty"`
	// +optional
	Memory *resource.Quantity `json:"memory,omitempty"`
}

// StorageSpec is the volume of each node.
//
// +kubebuilder:validation:XValidation:rule="!has(oldSelf.size) || has(self.size) && quantity(self.size).compareTo(quantity(oldSelf.size)) >= 0",message="storage.size cannot shrink: volumes only grow; create a second WorkloadCluster and move the queues"
// +kubebuilder:validation:XValidation:rule="!has(oldSelf.className) || has(self.className) && self.className == oldSelf.className",message="storage.className cannot change: volumes keep their class; create a second WorkloadCluster and move the queues"
// +kubebuilder:validation:XValidation:rule="(has(self.ephemeral) && self.ephemeral) == (has(oldSelf.ephemeral) && oldSelf.ephemeral)",message="storage.ephemeral cannot change: nodes keep the kind of storage that they were made with; create a second WorkloadCluster and move the queues"
// +kubebuilder:validation:XValidation:rule="!has(self.ephemeral) || !self.ephemeral || !has(oldSelf.size) || has(self.size) && quantity(self.size).compareTo(quantity(oldSelf.size)) == 0",message="storage.size cannot change with storage.ephemeral: every node would lose its data for it; create a second WorkloadCluster and move the queues"
// +kubebuilder:validation:XValidation:rule="!has(self.ephemeral) || !self.ephemeral || !has(self.className)",message="storage.className is for volumes, and with storage.ephemeral there are none: remove one of the two"
type StorageSpec struct {
	// Ephemeral keeps the data of each node in its pod, on the disk of the host. They go with the pod, whenever it is replaced, and the node
	// gets back only what other nodes have. It is for clusters that may lose everything, and cannot change. Several nodes need RabbitMQ 4.3.
	// +optional
	Ephemeral bool `json:"ephemeral,omitempty"`

	// Size of each node's volume. It may grow, if the volumes' class lets them: no pod restarts for it.
	// +kubebuilder:default="10Gi"
	// +optional
	Size resource.Quantity `json:"size,omitzero"`

	// ClassName of the volumes; the cluster's default class if unset. Afterwards it may only be set to what the volumes have.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +optional
	ClassName string `json:"className,omitempty"`

	// DeletionPolicy says what happens to the volumes, and to the Secrets without which they are of no use, when the
	// WorkloadCluster is deleted.
	// +kubebuilder:default=Retain
	// +optional
	DeletionPolicy DeletionPolicy `json:"deletionPolicy,omitempty"`
}

// DeletionPolicy says what becomes of data when its owner is deleted.
// +kubebuilder:validation:Enum=Retain;Delete
type DeletionPolicy string

// The deletion policies.
const (
	RetainOnDelete DeletionPolicy = "Retain"
	DeleteOnDelete DeletionPolicy = "Delete"
)

// SchedulingSpec says on which Kubernetes nodes the RabbitMQ nodes run.
type SchedulingSpec struct {
	// DedicatedNodes puts the RabbitMQ nodes on a pool of Kubernetes nodes that carry a label, and lets them onto
	// nodes that have a taint of the same key and value.
	// +optional
	DedicatedNodes *DedicatedNodes `json:"dedicatedNodes,omitempty"`

	// HostAntiAffinity keeps two nodes of this cluster off the same Kubernetes node.
	// +kubebuilder:default=Preferred
	// +optional
	HostAntiAffinity PlacementMode `json:"hostAntiAffinity,omitempty"`

	// SpreadAcross are the topology keys over which the nodes are spread evenly, as far as the scheduler can.
	// +kubebuilder:default={"topology.kubernetes.io/zone"}
	// +listType=set
	// +kubebuilder:validation:MaxItems=4
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=317
	// +optional
	SpreadAcross []string `json:"spreadAcross,omitempty"`

	// PriorityClassName of the pods.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	PriorityClassName string `json:"priorityClassName,omitempty"`

	// Tolerations besides that of the dedicated pool's taint.
	// +kubebuilder:validation:MaxItems=16
	// +listType=atomic
	// +optional
	Tolerations []corev1.Toleration `json:"tolerations,omitempty"`

	// NodeSelector that Kubernetes nodes must match, whatever the pool.
	// +kubebuilder:validation:MaxProperties=16
	// +optional
	NodeSelector map[string]string `json:"nodeSelector,omitempty"`

	// Affinity besides that to the dedicated pool and away from one another.
	// +optional
	Affinity *corev1.Affinity `json:"affinity,omitempty"`

	// NodesOnDemand is for a node pool that an autoscaler grows from zero: a rolling update evicts a pod although no Kubernetes node
	// matches yet. If none appears, that pod stays Pending and the others keep running. A change restarts no pod.
	// +optional
	NodesOnDemand bool `json:"nodesOnDemand,omitempty"`
}

// DedicatedNodes is a pool of Kubernetes nodes.
type DedicatedNodes struct {
	// Mode: Preferred lets the scheduler go elsewhere when the pool is full or absent, Required leaves pods Pending.
	// +kubebuilder:default=Preferred
	// +optional
	Mode PlacementMode `json:"mode,omitempty"`

	// Label that the pool's nodes carry.
	Label NodeLabel `json:"label"`
}

// PlacementMode says how strict a placement rule is.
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
	// Schedulers says how many scheduler threads run Erlang code.
	// +kubebuilder:default={}
	// +optional
	Schedulers SchedulersSpec `json:"schedulers,omitzero"`

	// BindType says how schedulers are bound to CPUs. Binding counts from the host's first CPU, so it helps only a pod
	// that owns its CPUs, and hurts pods that share a host.
	// +kubebuilder:default=Unbound
	// +optional
	BindType BindType `json:"bindType,omitempty"`

	// InetConfig is the configuration of Erlang's own name resolver: terms as {lookup, [file, dns]}. after the lines that Warren writes. It is checked before
	// any node restarts. Most clusters need none: names are looked up as Kubernetes has its pods do.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=8192
	// +optional
	InetConfig string `json:"inetConfig,omitempty"`

	// Watchdog is Erlang code inside each node. It restarts a node whose boot hangs, and closes the client connections of one that is cut
	// off from the majority. Disabled runs RabbitMQ without it; Enabled if unset. A change restarts the pods, one at a time.
	// +optional
	Watchdog WatchdogMode `json:"watchdog,omitempty"`
}

// WatchdogMode turns the watchdog on or off.
// +kubebuilder:validation:Enum=Enabled;Disabled
type WatchdogMode string

// The modes of the watchdog.
const (
	WatchdogEnabled  WatchdogMode = "Enabled"
	WatchdogDisabled WatchdogMode = "Disabled"
)

// SchedulersSpec says how many schedulers run.
//
// +kubebuilder:validation:XValidation:rule="(has(self.mode) && self.mode == 'Fixed') == has(self.count)",message="count goes with mode Fixed, and only with it"
// +kubebuilder:validation:XValidation:rule="has(self.mode) && self.mode == 'Auto' || !has(self.min) && !has(self.max)",message="min and max go with mode Auto, and only with it"
// +kubebuilder:validation:XValidation:rule="!has(self.min) || !has(self.max) || self.min <= self.max",message="min is more than max"
type SchedulersSpec struct {
	// Mode: FromCPULimit takes the whole CPUs of the limit (at least 1), Fixed takes count. Auto begins with the whole CPUs, and finds out under load,
	// without a restart, whether another number from min to max does better.
	// +kubebuilder:default=FromCPULimit
	// +optional
	Mode SchedulersMode `json:"mode,omitempty"`

	// Count of schedulers in mode Fixed.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1024
	// +optional
	Count *int32 `json:"count,omitempty"`

	// Min is the least number in mode Auto; 1 if unset.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1024
	// +optional
	Min *int32 `json:"min,omitempty"`

	// Max is the greatest number in mode Auto; twice the whole CPUs of the limit if unset. So many threads are started, so another one restarts the nodes.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1024
	// +optional
	Max *int32 `json:"max,omitempty"`
}

// SchedulersMode says where the number of schedulers comes from.
// +kubebuilder:validation:Enum=FromCPULimit;Fixed;Auto
type SchedulersMode string

// The scheduler modes.
const (
	SchedulersFromCPULimit SchedulersMode = "FromCPULimit"
	SchedulersFixed        SchedulersMode = "Fixed"
	SchedulersAuto         SchedulersMode = "Auto"
)

// BindType says how Erlang schedulers are bound to CPUs: the values of Erlang's +stbt flag, in words.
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
	// FreeLimit is the free space below which publishers are blocked. The default is a tenth of the volume, at least
	// 512Mi and twice the Raft write-ahead log, at most half of the volume.
	// +optional
	FreeLimit *resource.Quantity `json:"freeLimit,omitempty"`
}

// ConfigLine is one line of rabbitmq.conf.
type ConfigLine struct {
	// Key, as "log.console.level".
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[^\s=#]+$`
	Key string `json:"key"`

	// Value, one line. One with a # is put in single quotes where the version has them (3.13.7), and refused where it does not:
	// there it would begin a comment. Everybody who may read the cluster sees it: no passwords.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=4096
	// +kubebuilder:validation:Pattern=`^[^\r\n]+$`
	Value string `json:"value"`

	// Unchecked takes a key that Warren does not know, as of a plugin that your image adds. A node that does not know it
	// either does not start, which ends the rolling update at that node. Keys that Warren sets are refused all the same.
	// +optional
	Unchecked bool `json:"unchecked,omitempty"`
}

// WorkloadClusterStatus is what Warren last saw.
type WorkloadClusterStatus struct {
	// ObservedGeneration is the generation of the spec that this status is about.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// Conditions; Ready is the summary.
	// +listType=map
	// +listMapKey=type
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`

	// ReadyNodes over wanted nodes, as "3/3".
	// +optional
	ReadyNodes string `json:"readyNodes,omitempty"`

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

	// Schedulers that are online on each node, as the nodes report them; "8, 4" if they differ, and "12 (auto)" in mode Auto.
	// +optional
	Schedulers string `json:"schedulers,omitempty"`

	// Memory used, of the limit of the fullest node, as "41%". It moves in steps of at least 5 points.
	// +optional
	Memory string `json:"memory,omitempty"`

	// Limits that Warren has set in the broker, as "vhost / max-connections": it removes them when the spec has them no more.
	// +listType=set
	// +optional
	Limits []string `json:"limits,omitempty"`

	// Binding names the Secret with the administrator's credentials and the address, as service bindings look it up.
	// +optional
	Binding *corev1.LocalObjectReference `json:"binding,omitempty"`

	// OwnsData: the volumes and the Secrets that they need may belong to the WorkloadCluster, so that Kubernetes deletes them with it, whether Warren runs or not. While
	// the spec says that they are to stay, the API server refuses its deletion.
	// +optional
	OwnsData bool `json:"ownsData,omitempty"`

	// Tuning lists every value that Warren chose, why, and whether the running nodes have it.
	// +listType=map
	// +listMapKey=name
	// +optional
	Tuning []TunedValue `json:"tuning,omitempty"`

	// PendingUpdate is what waits for approval: the value that the annotation rabbitmq.warren.dev/update.approve is to have for it. It is
	// absent while nothing waits.
	// +optional
	PendingUpdate string `json:"pendingUpdate,omitempty"`

	// SchedulerSearch is how far mode Auto has come with the number of schedulers; absent in other modes.
	// +optional
	SchedulerSearch *SchedulerSearch `json:"schedulerSearch,omitempty"`

	// Changes of the tuning that were tried on the running nodes, with what they were worth; the last ten, newest first.
	// +listType=atomic
	// +optional
	Changes []TuningChange `json:"changes,omitempty"`

	// Stopped is there while replicas is 0, and until the nodes are back.
	// +optional
	Stopped *StoppedStatus `json:"stopped,omitempty"`

	// Scaling is what becomes of nodes that are to leave; absent when none are.
	// +optional
	Scaling *ScalingStatus `json:"scaling,omitempty"`

	// Nodes of the cluster.
	// +listType=map
	// +listMapKey=name
	// +optional
	Nodes []NodeStatus `json:"nodes,omitempty"`

	// Definitions is what became of definitionsFrom.
	// +optional
	Definitions *DefinitionsStatus `json:"definitions,omitempty"`
	// DefinitionsBackup names the last saved definitions; absent while there are none.
	// +optional
	DefinitionsBackup *DefinitionsBackupStatus `json:"definitionsBackup,omitempty"`
	// Configuration that the nodes have, and the last good one.
	// +optional
	Configuration *ConfigurationStatus `json:"configuration,omitempty"`

	// Storage is what is known of the nodes' volumes.
	// +optional
	Storage *StorageStatus `json:"storage,omitempty"`

	// Upgrade says whether the nodes could have the next version line now; absent on the newest.
	// +optional
	Upgrade *UpgradeStatus `json:"upgrade,omitempty"`

	// DeprecatedFeaturesUsed are features of RabbitMQ in use that a later version takes away. Brokers before 3.13 do not say them.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=64
	// +optional
	DeprecatedFeaturesUsed []string `json:"deprecatedFeaturesUsed,omitempty"`

	// TLS is what is known of the nodes' certificate; absent without spec.tls.
	// +optional
	TLS *TLSStatus `json:"tls,omitempty"`
}

// TunedValue is one value that Warren chose.
type TunedValue struct {
	// Name of the value, as "schedulers".
	Name string `json:"name"`
	// Value that was chosen, with bytes as plain numbers.
	Value string `json:"value"`
	// Reason it was chosen.
	Reason string `json:"reason"`
	// Observed on the running nodes; empty if they cannot say.
	// +optional
	Observed string `json:"observed,omitempty"`
	// InForce says whether every running node has the value; Unknown while none can say.
	InForce metav1.ConditionStatus `json:"inForce"`
}

// UpgradeStatus is what the broker says of the next version line before anybody asks for it.
type UpgradeStatus struct {
	// To is the newest line that can be reached in one step.
	To string `json:"to"`
	// Possible: nothing is in the way.
	Possible bool `json:"possible"`
	// InTheWay is what has to be done first.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=10
	// +optional
	InTheWay []string `json:"inTheWay,omitempty"`
}

// SchedulerSearch is the search for the number of schedulers that does best.
type SchedulerSearch struct {
	// Count that is the best so far, and is to be online on each node.
	Count int32 `json:"count"`
	// Trying is the number that is compared with count now, by a Job that has the nodes run with the one and the other in turns.
	// +optional
	Trying *int32 `json:"trying,omitempty"`
	// Range that is searched, as "1 to 16, on a CPU limit of 8". When it changes, the search begins anew.
	Range string `json:"range"`
	// Steps are the comparisons of this search, each with its entry in changes. There are at most five.
	Steps int32 `json:"steps"`
	// EndedAt is when the search ended; absent while it goes on.
	// +optional
	EndedAt *metav1.Time `json:"endedAt,omitempty"`
	// BusyPercent of its CPU limit is what the busiest node used then. The search begins anew when it uses much more.
	// +optional
	BusyPercent int32 `json:"busyPercent,omitempty"`
	// Message says what is done, or what is waited for.
	Message string `json:"message"`
}

// TuningChange is one change of the tuning that was tried on the running nodes.
type TuningChange struct {
	// Name of the value, as in tuning.
	Name string `json:"name"`
	// From the value of before.
	From string `json:"from"`
	// To the value that was tried.
	To string `json:"to"`
	// MeasuredAt is when the comparison of the two had ended.
	MeasuredAt metav1.Time `json:"measuredAt"`
	// Verdict: Kept, or TakenBack because it was not clearly better.
	Verdict ChangeVerdict `json:"verdict"`
	// Reason for the verdict.
	Reason string `json:"reason"`
	// Before are the figures with the value of before; absent if there are none.
	// +optional
	Before *TuningFigures `json:"before,omitempty"`
	// After are the figures with the value that was tried.
	// +optional
	After *TuningFigures `json:"after,omitempty"`
}

// ChangeVerdict says what became of a change.
// +kubebuilder:validation:Enum=Kept;TakenBack
type ChangeVerdict string

// The verdicts.
const (
	ChangeKept      ChangeVerdict = "Kept"
	ChangeTakenBack ChangeVerdict = "TakenBack"
)

// TuningFigures are what all nodes together did, as medians of several short measurements.
type TuningFigures struct {
	// MessagesPerSecond that clients published and were delivered.
	MessagesPerSecond int64 `json:"messagesPerSecond"`
	// CPUPerMessage that the nodes used.
	CPUPerMessage metav1.Duration `json:"cpuPerMessage"`
	// Delay of what was due to run in a node, on average: it waited for a scheduler, or for the container's CPU quota.
	Delay metav1.Duration `json:"delay"`
	// RunQueue is how many processes waited for a scheduler, on average.
	RunQueue int32 `json:"runQueue"`
	// SleepPercent of the schedulers' time.
	SleepPercent int32 `json:"sleepPercent"`
	// ThrottledPercent of the periods in which the kernel accounts for the CPU quota.
	ThrottledPercent int32 `json:"throttledPercent"`
}

// NodeStatus is what is known of one RabbitMQ node.
type NodeStatus struct {
	// Name of its pod.
	Name string `json:"name"`
	// HostNode is the Kubernetes node.
	// +optional
	HostNode string `json:"hostNode,omitempty"`
	// Ready as the pod reports it.
	Ready bool `json:"ready"`
	// Running as the cluster's other nodes see it; absent if the broker did not say.
	// +optional
	Running *bool `json:"running,omitempty"`
	// Apart says that the node has formed a cluster of its own, and what is done about it.
	// +optional
	Apart string `json:"apart,omitempty"`
	// Schedulers that were started, and SchedulersOnline that may run; absent if the node did not say.
	// +optional
	Schedulers *int32 `json:"schedulers,omitempty"`
	// +optional
	SchedulersOnline *int32 `json:"schedulersOnline,omitempty"`
	// QuorumCritical: without this node a quorum queue, a stream or the cluster itself would lose its majority; absent if it did not say.
	// +optional
	QuorumCritical *bool `json:"quorumCritical,omitempty"`
	// Alarms in force: "memory", "disk".
	// +optional
	Alarms []string `json:"alarms,omitempty"`
}

// WorkloadCluster is one RabbitMQ cluster for one class of work.
//
// +kubebuilder:validation:XValidation:rule="!has(self.spec.admin) || !has(self.spec.admin.secretRef) || self.spec.admin.secretRef.name != self.metadata.name + '-admin'",message="admin.secretRef names the Secret that Warren itself makes: give yours another name"
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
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
// +kubebuilder:validation:XValidation:rule="size(self.metadata.name) <= 40 && self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')",message="the name must be a DNS label of at most 40 characters that begins with a letter: pods, Services and volumes are named after it"
// +kubebuilder:validation:XValidation:rule="has(oldSelf.spec.storage.className) || !has(self.spec.storage.className) || !has(self.status) || !has(self.status.storage) || !has(self.status.storage.className) || self.spec.storage.className == self.status.storage.className",message="storage.className can only be set to the class that the volumes have (status.storage.className): volumes keep their class; create a second WorkloadCluster and move the queues"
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
