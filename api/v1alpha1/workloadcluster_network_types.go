package v1alpha1

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// NetworkSpec configures network access to the RabbitMQ nodes.
type NetworkSpec struct {
	// IPFamilies of the cluster's Services, primary family first. Defaults to those of the Kubernetes cluster. With only IPv6, the RabbitMQ
	// nodes also communicate with each other over IPv6.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=2
	// +kubebuilder:validation:items:Enum=IPv4;IPv6
	// +kubebuilder:validation:XValidation:rule="size(self) == 1 || self[0] != self[1]",message="network.ipFamilies lists a family twice"
	// +listType=atomic
	// +optional
	IPFamilies []corev1.IPFamily `json:"ipFamilies,omitempty"`

	// IPFamilyPolicy of the Services, with the same meaning as in a Service.
	// +kubebuilder:validation:Enum=SingleStack;PreferDualStack;RequireDualStack
	// +optional
	IPFamilyPolicy corev1.IPFamilyPolicy `json:"ipFamilyPolicy,omitempty"`

	// Policy specifies who can connect to the RabbitMQ nodes. Inter-node ports are closed to all other peers. A change restarts no pod.
	// +kubebuilder:default={}
	// +optional
	Policy NetworkPolicySpec `json:"policy,omitzero"`
}

// NetworkPolicySpec specifies who can connect to which ports. It takes effect only if the network plugin of the Kubernetes cluster
// enforces NetworkPolicies. A change restarts no pod.
type NetworkPolicySpec struct {
	// Mode is Enforce to create a NetworkPolicy, or None to create none.
	// +kubebuilder:default=Enforce
	// +optional
	Mode NetworkPolicyMode `json:"mode,omitempty"`

	// Clients controls access to AMQP and to plugin protocols such as MQTT, STOMP and streams. The shovels and federation links of
	// ClusterSplits and QueueMigrations between WorkloadClusters always have access.
	// +kubebuilder:default={}
	// +optional
	Clients NetworkAccess `json:"clients,omitzero"`

	// Management controls access to the management API and UI. The operator always has access.
	// +kubebuilder:default={}
	// +optional
	Management NetworkAccess `json:"management,omitzero"`

	// Monitoring controls access to the Prometheus endpoint, which shows the names of vhosts and queues without a login. The operator always has access.
	// +kubebuilder:default={}
	// +optional
	Monitoring MonitoringAccess `json:"monitoring,omitzero"`

	// FurtherPorts lists additional ports that are open to everyone, such as those opened by advancedConfig or by plugins in a custom image.
	// Ports of containers in pod.containers need not be listed.
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:Minimum=1
	// +kubebuilder:validation:items:Maximum=65535
	// +listType=set
	// +optional
	FurtherPorts []int32 `json:"furtherPorts,omitempty"`
}

// NetworkPolicyMode specifies whether a NetworkPolicy is created.
// +kubebuilder:validation:Enum=Enforce;None
type NetworkPolicyMode string

// The modes of the NetworkPolicy.
const (
	NetworkPolicyEnforce NetworkPolicyMode = "Enforce"
	NetworkPolicyNone    NetworkPolicyMode = "None"
)

// NetworkAccess specifies who can connect to a group of ports.
//
// +kubebuilder:validation:XValidation:rule="!has(self.from) || has(self.allow) && self.allow == 'Listed'",message="from requires allow: Listed"
type NetworkAccess struct {
	// Allow is Everyone, or Listed to allow only the peers in from.
	// +kubebuilder:validation:Enum=Everyone;Listed
	// +kubebuilder:default=Everyone
	// +optional
	Allow NetworkAudience `json:"allow,omitempty"`

	// From lists the peers allowed to connect. If empty, only the operator and Benchmark pods can connect.
	// +kubebuilder:validation:MaxItems=32
	// +listType=atomic
	// +optional
	From []NetworkPeer `json:"from,omitempty"`
}

// MonitoringAccess specifies who can connect to the Prometheus endpoint.
//
// +kubebuilder:validation:XValidation:rule="!has(self.from) || has(self.allow) && self.allow != 'Everyone'",message="from requires allow: Listed or Namespace"
type MonitoringAccess struct {
	// Allow is Namespace, Listed or Everyone. Namespace allows the pods of the cluster's namespace, the Prometheus that the operator is
	// configured with (metrics.prometheus in the chart), and the peers in from. Listed allows only the peers in from.
	// +kubebuilder:validation:Enum=Everyone;Listed;Namespace
	// +kubebuilder:default=Namespace
	// +optional
	Allow NetworkAudience `json:"allow,omitempty"`

	// From lists the peers allowed to connect, besides the operator and Benchmark pods.
	// +kubebuilder:validation:MaxItems=32
	// +listType=atomic
	// +optional
	From []NetworkPeer `json:"from,omitempty"`
}

// NetworkAudience specifies who can connect to a port.
type NetworkAudience string

// The audiences.
const (
	AllowEveryone NetworkAudience = "Everyone"
	AllowListed   NetworkAudience = "Listed"
	// AllowNamespace is only for the Prometheus endpoint.
	AllowNamespace NetworkAudience = "Namespace"
)

// NetworkPeer selects pods or IP addresses, as in a Kubernetes NetworkPolicy.
//
// +kubebuilder:validation:XValidation:rule="has(self.ipBlock) != (has(self.podSelector) || has(self.namespaceSelector))",message="set either ipBlock, or one or both of podSelector and namespaceSelector"
type NetworkPeer struct {
	// PodSelector selects pods, in the cluster's namespace unless namespaceSelector is set. {} selects all pods.
	// +optional
	PodSelector *metav1.LabelSelector `json:"podSelector,omitempty"`

	// NamespaceSelector selects the namespaces of the pods. {} selects all namespaces.
	// +optional
	NamespaceSelector *metav1.LabelSelector `json:"namespaceSelector,omitempty"`

	// IPBlock selects IP addresses outside the Kubernetes cluster.
	// +optional
	IPBlock *NetworkAddresses `json:"ipBlock,omitempty"`
}

// NetworkAddresses is an IP address range.
type NetworkAddresses struct {
	// CIDR is the allowed range, such as 10.0.0.0/8 or fd00::/8.
	// +kubebuilder:validation:MaxLength=50
	// +kubebuilder:validation:Format=cidr
	CIDR string `json:"cidr"`

	// Except lists ranges within cidr that are not allowed.
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MaxLength=50
	// +kubebuilder:validation:items:Format=cidr
	// +listType=set
	// +optional
	Except []string `json:"except,omitempty"`
}
