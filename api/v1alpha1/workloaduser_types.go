package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// WorkloadUserSpec describes a RabbitMQ user, and the clusters that have it.
//
// +kubebuilder:validation:XValidation:rule="has(self.clusterRef) != has(self.clusterSelector)",message="set exactly one of clusterRef and clusterSelector"
// +kubebuilder:validation:XValidation:rule="has(self.username) == has(oldSelf.username) && (!has(self.username) || self.username == oldSelf.username)",message="username is immutable: create another WorkloadUser and delete this one"
// +kubebuilder:validation:XValidation:rule="!has(self.topologyOperatorSecret) || !self.topologyOperatorSecret || has(self.tags) && self.tags.exists(t, t in ['management', 'policymaker', 'monitoring', 'administrator'])",message="topologyOperatorSecret needs access to the management API: add the tag management"
// +kubebuilder:validation:XValidation:rule="!self.?topologyOperatorSecret.orValue(false) || !(self.?password.?hashSecretRef.hasValue() || self.?password.?none.orValue(false))",message="topologyOperatorSecret needs the password itself: remove password.hashSecretRef or password.none"
type WorkloadUserSpec struct {
	// ClusterRef names one WorkloadCluster. A cluster in another namespace must list this namespace in access.userNamespaces.
	// +optional
	ClusterRef *PolicyClusterReference `json:"clusterRef,omitempty"`

	// ClusterSelector selects up to 100 WorkloadClusters, which all get the same login. A cluster that no longer matches loses the user,
	// unless deletionPolicy is Retain.
	// +optional
	ClusterSelector *ClusterSelector `json:"clusterSelector,omitempty"`

	// Username in RabbitMQ. Defaults to the name of this object. Immutable.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=255
	// +kubebuilder:validation:Pattern=`^[^\x00-\x1f\x7f]*$`
	// +kubebuilder:validation:XValidation:rule="self != '.' && self != '..'",message="the management API cannot address this name"
	// +optional
	Username string `json:"username,omitempty"`

	// Password selects the source of the password. By default the operator generates one.
	// +optional
	Password UserPassword `json:"password,omitzero"`

	// Tags of the user: management, policymaker, monitoring, administrator, impersonator, or custom ones. On a cluster in another
	// namespace, administrator and impersonator are rejected, and policymaker also needs access.policyNamespaces.
	// +kubebuilder:validation:MaxItems=16
	// +listType=set
	// +optional
	Tags []UserTag `json:"tags,omitempty"`

	// VHosts that the user can access. Permissions in other vhosts are removed, unless allVHosts is set. Removing or
	// narrowing access closes the connections that had it.
	// +kubebuilder:validation:MaxItems=128
	// +listType=map
	// +listMapKey=name
	// +optional
	VHosts []UserVHost `json:"vhosts,omitempty"`

	// AllVHosts gives access to every vhost that vhosts does not list. A new vhost is covered within one poll interval.
	// +optional
	AllVHosts *UserAllVHosts `json:"allVHosts,omitempty"`

	// Limits of the user on each cluster. A limit in the WorkloadCluster's limits.users takes precedence.
	// +optional
	Limits WorkloadUserLimits `json:"limits,omitzero"`

	// TopologyOperatorSecret publishes this login as a connection Secret for the Messaging Topology Operator: NAME-topology, or one
	// Secret per cluster with clusterSelector.
	// +optional
	TopologyOperatorSecret bool `json:"topologyOperatorSecret,omitempty"`

	// Adopt takes over an existing user of this name that differs from the spec, and overwrites it. On a cluster in another namespace
	// the password must match, and the user must not be an administrator. A user that equals the spec is always adopted.
	// +optional
	Adopt bool `json:"adopt,omitempty"`

	// Paused stops writes to the brokers and the Secrets. It does not block a deletion.
	// +optional
	Paused bool `json:"paused,omitempty"`

	// DeletionPolicy Retain keeps the user and its Secrets when this object is deleted. Vhosts are never deleted.
	// +kubebuilder:default=Delete
	// +optional
	DeletionPolicy DeletionPolicy `json:"deletionPolicy,omitempty"`
}

// UserPassword is the source of a password.
//
// +kubebuilder:validation:XValidation:rule="!(has(self.secretRef) && has(self.rotation))",message="rotation applies to a generated password: with secretRef, change that Secret instead"
// +kubebuilder:validation:XValidation:rule="!has(self.hashSecretRef) || !(has(self.secretRef) || has(self.rotation))",message="hashSecretRef cannot be combined with secretRef or rotation: remove one of them"
// +kubebuilder:validation:XValidation:rule="!self.?none.orValue(false) || !(has(self.secretRef) || has(self.hashSecretRef) || has(self.rotation))",message="none cannot be combined with secretRef, hashSecretRef or rotation: remove one of them"
type UserPassword struct {
	// SecretRef names a Secret in this namespace that holds the password, of at most 1024 bytes. A change is applied within one poll
	// interval. If you remove the field, the current password is kept.
	// +optional
	SecretRef *PasswordReference `json:"secretRef,omitempty"`

	// HashSecretRef names a Secret in this namespace that holds RabbitMQ's salted hash of the password, in base64 as in a definitions
	// export: SHA-256, SHA-512 or MD5. The published Secrets then have no password.
	// +optional
	HashSecretRef *PasswordHashReference `json:"hashSecretRef,omitempty"`

	// None creates a user without a password, for clients that log in with a certificate.
	// +optional
	None bool `json:"none,omitempty"`

	// Rotation generates a new password whenever it is set to a new value, such as a date. Open connections are not affected.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	// +optional
	Rotation string `json:"rotation,omitempty"`
}

// PasswordReference names a key of a Secret.
type PasswordReference struct {
	// Name of the Secret.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`

	// Key that holds the password.
	// +kubebuilder:default=password
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +optional
	Key string `json:"key,omitempty"`
}

// PasswordHashReference names a key of a Secret.
type PasswordHashReference struct {
	// Name of the Secret.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`

	// Key that holds the hash.
	// +kubebuilder:default=passwordHash
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +optional
	Key string `json:"key,omitempty"`
}

// UserTag is a RabbitMQ user tag: printable ASCII without spaces, commas, quotes and backslashes.
// +kubebuilder:validation:MaxLength=128
// +kubebuilder:validation:Pattern=`^[\x21\x23-\x2b\x2d-\x5b\x5d-\x7e]+$`
// +kubebuilder:validation:XValidation:rule="!self.startsWith('warren-')",message="tags that begin with warren- are reserved for the operator"
type UserTag string

// The tags that RabbitMQ itself interprets.
const (
	TagManagement    UserTag = "management"
	TagPolicymaker   UserTag = "policymaker"
	TagMonitoring    UserTag = "monitoring"
	TagAdministrator UserTag = "administrator"
	TagImpersonator  UserTag = "impersonator"
)

// UserVHost is a user's access to one vhost.
type UserVHost struct {
	// Name of the vhost, such as "/".
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=255
	// +kubebuilder:validation:Pattern=`^[^\x00-\x1f\x7f]*$`
	// +kubebuilder:validation:XValidation:rule="self != '.' && self != '..'",message="the management API cannot address this name"
	Name string `json:"name"`

	// Create creates the vhost if it does not exist. Otherwise a missing vhost is reported.
	// +optional
	Create bool `json:"create,omitempty"`

	// Permissions are regular expressions on the names of queues and exchanges. They are not anchored; an empty one grants nothing.
	Permissions UserPermissions `json:"permissions"`

	// TopicPermissions restrict routing keys on topic exchanges. An exchange that is not listed is unrestricted.
	// +kubebuilder:validation:MaxItems=32
	// +listType=map
	// +listMapKey=exchange
	// +optional
	TopicPermissions []UserTopicPermission `json:"topicPermissions,omitempty"`
}

// UserAllVHosts is a user's access to all vhosts, present and future.
type UserAllVHosts struct {
	// Permissions in each vhost. Empty ones let a user with the tag monitoring list the vhost's objects, without access to messages.
	// +optional
	Permissions UserPermissions `json:"permissions,omitzero"`
}

// UserPermissions are a user's permissions in a vhost.
type UserPermissions struct {
	// Configure matches what the user can declare and delete.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Configure string `json:"configure,omitempty"`

	// Write matches the exchanges that the user can publish to, and the destinations of its bindings.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Write string `json:"write,omitempty"`

	// Read matches the queues that the user can consume from and purge, and the sources of its bindings.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Read string `json:"read,omitempty"`
}

// UserTopicPermission restricts routing keys on one topic exchange.
type UserTopicPermission struct {
	// Exchange is the name of the topic exchange. RabbitMQ 4.3 requires that it exists; until then the permissions in this vhost are
	// not applied.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=255
	// +kubebuilder:validation:XValidation:rule="self != '.' && self != '..'",message="the management API cannot address this name"
	Exchange string `json:"exchange"`

	// CreateExchange declares a durable topic exchange without arguments if the broker requires it and it is missing. It is never deleted.
	// +optional
	CreateExchange bool `json:"createExchange,omitempty"`

	// Write is a regular expression on the routing keys that the user can publish with.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Write string `json:"write,omitempty"`

	// Read is a regular expression on the routing keys that the user can bind with.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Read string `json:"read,omitempty"`
}

// WorkloadUserLimits are a user's limits on one cluster. An unset limit is removed from the broker.
type WorkloadUserLimits struct {
	// MaxConnections that can be open at once. A limit of 0 on the broker, as fencedUsers sets it, is never lifted.
	// +kubebuilder:validation:Minimum=1
	// +optional
	MaxConnections *int32 `json:"maxConnections,omitempty"`

	// MaxChannels that can be open at once, over all connections.
	// +kubebuilder:validation:Minimum=0
	// +optional
	MaxChannels *int32 `json:"maxChannels,omitempty"`
}

// WorkloadUserStatus is the observed state of a WorkloadUser.
type WorkloadUserStatus struct {
	// ObservedGeneration is the generation of the spec that this status describes.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// Conditions of the user. Ready summarises the others.
	// +listType=map
	// +listMapKey=type
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`

	// Username in RabbitMQ.
	// +optional
	Username string `json:"username,omitempty"`

	// Binding names the Secret with the login, for service bindings. With clusterRef it also has the cluster's address.
	// +optional
	Binding *LocalSecretReference `json:"binding,omitempty"`

	// Where is the name of the cluster, or the number of clusters.
	// +optional
	Where string `json:"where,omitempty"`

	// Clusters lists the selected clusters, and those from which the user still has to be removed.
	// +listType=map
	// +listMapKey=cluster
	// +optional
	Clusters []ClusterUserStatus `json:"clusters,omitempty"`

	// Revocations lists the connections that still have to be closed. They are recorded before the access is revoked.
	// +listType=map
	// +listMapKey=cluster
	// +optional
	Revocations []UserRevocation `json:"revocations,omitempty"`
}

// UserRevocation selects the user's connections on one cluster.
type UserRevocation struct {
	// Cluster is the namespace/name of the WorkloadCluster.
	Cluster string `json:"cluster"`

	// VHosts of the connections; "*" stands for all.
	// +kubebuilder:validation:MaxItems=32
	// +listType=atomic
	VHosts []string `json:"vhosts"`
}

// ClusterUserStatus is the state of the user on one cluster.
type ClusterUserStatus struct {
	// Cluster is the namespace/name of the WorkloadCluster.
	Cluster string `json:"cluster"`

	// OwnedIn is the UID of the WorkloadCluster, if this object owns the user there. It is recorded before the first write.
	// +optional
	OwnedIn string `json:"ownedIn,omitempty"`

	// Copied is true if a ClusterSplit copied the user to this cluster from the one of clusterRef. The object manages it here too.
	// +optional
	Copied bool `json:"copied,omitempty"`

	// Reason is Ready, or why the cluster does not have the user as specified.
	// +optional
	Reason string `json:"reason,omitempty"`

	// Message explains the reason.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Message string `json:"message,omitempty"`
}

// WorkloadUser is an application's login on one or more WorkloadClusters.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:shortName=wlu,categories=warren
// +kubebuilder:validation:XValidation:rule="size(self.metadata.name) <= 63",message="the name has at most 63 characters: put a longer name into spec.username"
// +kubebuilder:validation:XValidation:rule="!(has(self.spec.username) ? self.spec.username : self.metadata.name).matches('^warren(-|$)')",message="the usernames warren and warren-* are reserved for the operator: set another spec.username"
// +kubebuilder:printcolumn:name="Cluster",type=string,JSONPath=`.status.where`
// +kubebuilder:printcolumn:name="Username",type=string,JSONPath=`.status.username`
// +kubebuilder:printcolumn:name="Secret",type=string,JSONPath=`.status.binding.name`
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`
// +kubebuilder:printcolumn:name="Reason",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].reason`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
type WorkloadUser struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec WorkloadUserSpec `json:"spec"`
	// +optional
	Status WorkloadUserStatus `json:"status,omitempty"`
}

// WorkloadUserList is a list of WorkloadUsers.
//
// +kubebuilder:object:root=true
type WorkloadUserList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []WorkloadUser `json:"items"`
}

// Username is the user's name in the broker.
func (u *WorkloadUser) Username() string {
	if u.Spec.Username != "" {
		return u.Spec.Username
	}
	return u.Name
}

// On returns the entry of the cluster with this namespace/name, which is empty if there is none.
func (s *WorkloadUserStatus) On(cluster string) ClusterUserStatus {
	for _, entry := range s.Clusters {
		if entry.Cluster == cluster {
			return entry
		}
	}
	return ClusterUserStatus{}
}

// Owns reports whether the status records the user on a cluster as its own.
func (s *WorkloadUserStatus) Owns(c *WorkloadCluster) bool {
	uid := s.On(c.Namespace + "/" + c.Name).OwnedIn
	return uid != "" && uid == string(c.UID)
}

// GrantsUsers reports whether the WorkloadUsers of a namespace may use the cluster.
func (c *WorkloadCluster) GrantsUsers(namespace string) bool {
	return c.Namespace == namespace || c.Spec.Access.UserNamespaces.has(namespace)
}

// Reasons of a WorkloadUser.
const (
	// ReasonOtherWorkloadUser: another WorkloadUser owns the username.
	ReasonOtherWorkloadUser = "OtherWorkloadUser"
	// ReasonForeignUser: the broker has a different user of this name that this object did not create.
	ReasonForeignUser = "ForeignUser"
	// ReasonReservedUser: the username is that of the cluster's administrator.
	ReasonReservedUser = "ReservedUser"
	// ReasonExchangeNotFound: the broker accepts a topic permission only for an exchange that exists.
	ReasonExchangeNotFound = "ExchangeNotFound"
	// ReasonTagNotAllowed: a tag is not allowed on a cluster in another namespace.
	ReasonTagNotAllowed = "TagNotAllowed"
)

const (
	// LabelUser carries the WorkloadUser's name on its Secrets.
	LabelUser = "rabbitmq.warren.dev/user"
	// FinalizerWorkloadUser holds a WorkloadUser until the brokers no longer have the user.
	FinalizerWorkloadUser = "rabbitmq.warren.dev/user"
)
