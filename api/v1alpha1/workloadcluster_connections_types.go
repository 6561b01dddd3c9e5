package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// ConnectionsSpec limits client connections and channels on each RabbitMQ node, and tunes it for connection storms.
//
// +kubebuilder:validation:XValidation:rule="!has(self.handshakeTimeout) || duration(self.handshakeTimeout) >= duration('1s') && duration(self.handshakeTimeout) <= duration('5m')",message="handshakeTimeout must be between 1s and 5m"
type ConnectionsSpec struct {
	// MaxPerNode is the maximum number of connections on each AMQP listener of a node, with and without TLS. Additional connections are
	// rejected. If unset, only memory limits them.
	// +kubebuilder:validation:Minimum=1
	// +optional
	MaxPerNode *int32 `json:"maxPerNode,omitempty"`

	// MaxChannels is the maximum number of channels per connection. 2047 is RabbitMQ's default; clients should need less than a tenth of that.
	// +kubebuilder:default=2047
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	// +optional
	MaxChannels int32 `json:"maxChannels,omitempty"`

	// MaxChannelsPerNode is the maximum number of channels per node, across all connections. Requires RabbitMQ 3.12.13 or later.
	// +kubebuilder:validation:Minimum=1
	// +optional
	MaxChannelsPerNode *int32 `json:"maxChannelsPerNode,omitempty"`

	// ListenBacklog is the number of connections that can wait to be accepted. When all clients reconnect at once, those beyond it are dropped
	// and must retry. RabbitMQ's default is 128. The kernel caps it at net.core.somaxconn.
	// +kubebuilder:default=4096
	// +kubebuilder:validation:Minimum=16
	// +kubebuilder:validation:Maximum=65535
	// +optional
	ListenBacklog int32 `json:"listenBacklog,omitempty"`

	// HandshakeTimeout is how long a connection may take to open. With RabbitMQ's default of 10s, a node that is busy with thousands of
	// connections drops clients, which then retry.
	// +kubebuilder:default="30s"
	// +optional
	HandshakeTimeout metav1.Duration `json:"handshakeTimeout,omitzero"`
}
