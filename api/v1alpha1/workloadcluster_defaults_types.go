package v1alpha1

// ClusterDefaults are defaults for the queues that clients declare.
type ClusterDefaults struct {
	// VHosts lists the vhosts that get the defaults. Defaults to "/". Vhosts are not created: a missing one gets the defaults once it exists.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=255
	// +listType=set
	// +optional
	VHosts []string `json:"vhosts,omitempty"`

	// QueueType is the type of queues that clients declare without a type: Quorum or Classic. Existing queues keep their type. Quorum requires
	// RabbitMQ 3.11.12 or later.
	// +optional
	QueueType DefaultQueueType `json:"queueType,omitempty"`

	// DeadLetter creates a dead-letter exchange with a catch-all queue for dead-lettered messages that match no other binding.
	// +optional
	DeadLetter *DefaultDeadLetter `json:"deadLetter,omitempty"`
}

// DefaultQueueType is the type of queues that are declared without one.
// +kubebuilder:validation:Enum=Quorum;Classic
type DefaultQueueType string

// The default queue types.
const (
	DefaultQuorum  DefaultQueueType = "Quorum"
	DefaultClassic DefaultQueueType = "Classic"
)

// DefaultDeadLetter is a dead-letter exchange and its queue. Warren creates and maintains them, and never deletes them.
//
// +kubebuilder:validation:XValidation:rule="!self.exchange.startsWith('amq.') && (!has(self.queue) || !self.queue.startsWith('amq.'))",message="exchange and queue cannot start with amq., a prefix that RabbitMQ reserves"
type DefaultDeadLetter struct {
	// Exchange is the name that queues and policies can use as their dead-letter exchange. It routes each message to the queues bound with its
	// routing key or, if there are none, through its alternate exchange to the catch-all queue.
	// +kubebuilder:default=dlx
	// +kubebuilder:validation:Pattern=`^[^\r\n]+$`
	// +kubebuilder:validation:MaxLength=240
	// +optional
	Exchange string `json:"exchange,omitempty"`

	// Queue is the name of the catch-all queue, a quorum queue. Defaults to "<workloadClass>.dead-letters".
	// +kubebuilder:validation:Pattern=`^[^\r\n]+$`
	// +kubebuilder:validation:MaxLength=255
	// +optional
	Queue string `json:"queue,omitempty"`
}
