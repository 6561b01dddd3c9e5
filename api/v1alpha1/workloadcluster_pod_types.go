package v1alpha1

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// PodAdditions are what users add to the pods. A change of them restarts the nodes, one at a time.
//
// +kubebuilder:validation:XValidation:rule="!has(self.labels) || self.labels.all(k, !k.startsWith('rabbitmq.warren.dev/') && !(k in ['app.kubernetes.io/name', 'app.kubernetes.io/instance', 'app.kubernetes.io/component', 'app.kubernetes.io/managed-by']))",message="pod.labels has a key that is Warren's own: rabbitmq.warren.dev/*, app.kubernetes.io/name, instance, component and managed-by"
// +kubebuilder:validation:XValidation:rule="!has(self.annotations) || self.annotations.all(k, !k.startsWith('rabbitmq.warren.dev/'))",message="pod.annotations has a key that is Warren's own: rabbitmq.warren.dev/*"
// +kubebuilder:validation:XValidation:rule="!has(self.volumeMounts) || self.volumeMounts.all(m, has(self.volumes) && self.volumes.exists(v, v.name == m.name))",message="pod.volumeMounts names a volume that is not in pod.volumes"
type PodAdditions struct {
	// Labels of the pods, besides Warren's own.
	// +kubebuilder:validation:MaxProperties=32
	// +optional
	Labels map[string]string `json:"labels,omitempty"`

	// Annotations of the pods, besides Warren's own.
	// +kubebuilder:validation:MaxProperties=32
	// +optional
	Annotations map[string]string `json:"annotations,omitempty"`

	// ImagePullSecrets with which images are pulled.
	// +kubebuilder:validation:MaxItems=8
	// +listType=map
	// +listMapKey=name
	// +optional
	ImagePullSecrets []corev1.LocalObjectReference `json:"imagePullSecrets,omitempty"`

	// TerminationGracePeriod is how long a node may take to stop; 10m if unset. All but the last 2m of it, it may wait until every queue can
	// do without it. What has not ended then is killed.
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('3m') && duration(self) <= duration('168h')",message="pod.terminationGracePeriod is 3m to 168h: a node needs 2m to hand over and to shut down"
	// +optional
	TerminationGracePeriod *metav1.Duration `json:"terminationGracePeriod,omitempty"`

	// Volumes for the containers below and for RabbitMQ.
	// +kubebuilder:validation:MaxItems=16
	// +listType=map
	// +listMapKey=name
	// +optional
	Volumes []ExtraVolume `json:"volumes,omitempty"`

	// VolumeMounts of those volumes in the container that runs RabbitMQ.
	// +kubebuilder:validation:MaxItems=16
	// +listType=map
	// +listMapKey=mountPath
	// +optional
	VolumeMounts []ExtraMount `json:"volumeMounts,omitempty"`

	// InitContainers run one after the other before RabbitMQ starts.
	// +kubebuilder:validation:MaxItems=8
	// +listType=map
	// +listMapKey=name
	// +optional
	InitContainers []ExtraContainer `json:"initContainers,omitempty"`

	// Containers run beside RabbitMQ.
	// +kubebuilder:validation:MaxItems=8
	// +listType=map
	// +listMapKey=name
	// +optional
	Containers []ExtraContainer `json:"containers,omitempty"`
}

// JobMetadata are labels and annotations of Jobs and their pods. The operator's own take precedence.
//
// +kubebuilder:validation:XValidation:rule="!has(self.labels) || self.labels.all(k, !k.startsWith('rabbitmq.warren.dev/'))",message="labels with the prefix rabbitmq.warren.dev/ are the operator's own"
type JobMetadata struct {
	// Labels of the Jobs and their pods.
	// +kubebuilder:validation:MaxProperties=32
	// +optional
	Labels map[string]string `json:"labels,omitempty"`

	// Annotations of the pods, such as one that turns off the sidecar of a service mesh.
	// +kubebuilder:validation:MaxProperties=32
	// +optional
	Annotations map[string]string `json:"annotations,omitempty"`
}

// ExtraVolume is a volume of the pods. Paths of the host cannot be had: pods stay restricted.
//
// +kubebuilder:validation:XValidation:rule="[has(self.configMap), has(self.secret), has(self.emptyDir), has(self.persistentVolumeClaim), has(self.serviceAccountToken), has(self.csi)].filter(x, x).size() == 1",message="a volume is one of configMap, secret, emptyDir, persistentVolumeClaim, serviceAccountToken and csi"
type ExtraVolume struct {
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	Name string `json:"name"`
	// +optional
	ConfigMap *corev1.ConfigMapVolumeSource `json:"configMap,omitempty"`
	// +optional
	Secret *corev1.SecretVolumeSource `json:"secret,omitempty"`
	// +optional
	EmptyDir *corev1.EmptyDirVolumeSource `json:"emptyDir,omitempty"`
	// +optional
	PersistentVolumeClaim *corev1.PersistentVolumeClaimVolumeSource `json:"persistentVolumeClaim,omitempty"`
	// ServiceAccountToken is a file with a token of the pods' ServiceAccount, by which others know them.
	// +optional
	ServiceAccountToken *corev1.ServiceAccountTokenProjection `json:"serviceAccountToken,omitempty"`
	// CSI is a volume of a driver, as of one that fetches secrets.
	// +optional
	CSI *corev1.CSIVolumeSource `json:"csi,omitempty"`
}

// ExtraMount is where a container sees a volume.
type ExtraMount struct {
	// Name of the volume.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	Name string `json:"name"`
	// +kubebuilder:validation:Pattern=`^/[^:]*$`
	// +kubebuilder:validation:MaxLength=512
	MountPath string `json:"mountPath"`
	// +kubebuilder:validation:MaxLength=512
	// +optional
	SubPath string `json:"subPath,omitempty"`
	// +optional
	ReadOnly bool `json:"readOnly,omitempty"`
}

// ExtraContainer is a container of the pods. Warren runs it as the restricted pod security standard asks: as the user of
// RabbitMQ, with a read-only root file system and without capabilities.
//
// +kubebuilder:validation:XValidation:rule="self.name != 'rabbitmq' && self.name != 'erlang-cookie'",message="the names rabbitmq and erlang-cookie are Warren's own containers"
type ExtraContainer struct {
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	Name string `json:"name"`
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=512
	Image string `json:"image"`
	// +kubebuilder:validation:MaxItems=64
	// +listType=atomic
	// +optional
	Command []string `json:"command,omitempty"`
	// +kubebuilder:validation:MaxItems=64
	// +listType=atomic
	// +optional
	Args []string `json:"args,omitempty"`
	// +kubebuilder:validation:MaxItems=64
	// +listType=map
	// +listMapKey=name
	// +optional
	Env []corev1.EnvVar `json:"env,omitempty"`
	// +kubebuilder:validation:MaxItems=16
	// +listType=atomic
	// +optional
	Ports []corev1.ContainerPort `json:"ports,omitempty"`
	// +optional
	Resources corev1.ResourceRequirements `json:"resources,omitzero"`
	// +kubebuilder:validation:MaxItems=16
	// +listType=map
	// +listMapKey=mountPath
	// +optional
	VolumeMounts []ExtraMount `json:"volumeMounts,omitempty"`
}

// ClientServiceSpec says how the Service for clients is published. A change of it restarts nothing.
//
// +kubebuilder:validation:XValidation:rule="!has(self.labels) || self.labels.all(k, !k.startsWith('rabbitmq.warren.dev/') && !(k in ['app.kubernetes.io/name', 'app.kubernetes.io/instance', 'app.kubernetes.io/component', 'app.kubernetes.io/managed-by']))",message="service.labels has a key that is Warren's own: rabbitmq.warren.dev/*, app.kubernetes.io/name, instance, component and managed-by"
// +kubebuilder:validation:XValidation:rule="!has(self.annotations) || self.annotations.all(k, !k.startsWith('rabbitmq.warren.dev/'))",message="service.annotations has a key that is Warren's own: rabbitmq.warren.dev/*"
// +kubebuilder:validation:XValidation:rule="!has(self.loadBalancerClass) && !has(self.loadBalancerSourceRanges) || has(self.type) && self.type == 'LoadBalancer'",message="service.loadBalancerClass and loadBalancerSourceRanges go with type LoadBalancer"
// +kubebuilder:validation:XValidation:rule="!has(self.externalTrafficPolicy) && !has(self.nodePorts) || has(self.type) && self.type != 'ClusterIP'",message="service.externalTrafficPolicy and nodePorts go with type LoadBalancer or NodePort"
// +kubebuilder:validation:XValidation:rule="!has(self.type) || !has(oldSelf.type) || self.type != 'LoadBalancer' || oldSelf.type != 'LoadBalancer' || has(self.loadBalancerClass) == has(oldSelf.loadBalancerClass) && (!has(self.loadBalancerClass) || self.loadBalancerClass == oldSelf.loadBalancerClass)",message="service.loadBalancerClass cannot change while there is a load balancer: set type to ClusterIP first, which takes the present one away"
type ClientServiceSpec struct {
	// Type of the Service.
	// +kubebuilder:validation:Enum=ClusterIP;NodePort;LoadBalancer
	// +kubebuilder:default=ClusterIP
	// +optional
	Type corev1.ServiceType `json:"type,omitempty"`

	// Labels of the Service, besides Warren's own.
	// +kubebuilder:validation:MaxProperties=32
	// +optional
	Labels map[string]string `json:"labels,omitempty"`

	// Annotations of the Service, as those that load balancers want.
	// +kubebuilder:validation:MaxProperties=32
	// +optional
	Annotations map[string]string `json:"annotations,omitempty"`

	// LoadBalancerClass says who makes the load balancer, where that is not the cloud's own.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=317
	// +optional
	LoadBalancerClass string `json:"loadBalancerClass,omitempty"`

	// LoadBalancerSourceRanges are the only addresses that a load balancer lets in, as 10.0.0.0/8, if it can tell.
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MaxLength=50
	// +kubebuilder:validation:items:Format=cidr
	// +listType=set
	// +optional
	LoadBalancerSourceRanges []string `json:"loadBalancerSourceRanges,omitempty"`

	// ExternalTrafficPolicy: Cluster lets every host pass clients on, Local only those with a RabbitMQ node, which then see the clients' own
	// addresses. Cluster if unset.
	// +kubebuilder:validation:Enum=Cluster;Local
	// +optional
	ExternalTrafficPolicy corev1.ServiceExternalTrafficPolicy `json:"externalTrafficPolicy,omitempty"`

	// NodePorts that the ports of the Service have on every host, also when the Service is made anew. Kubernetes chooses the others.
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:XValidation:rule="self.all(p, self.exists_one(q, q.nodePort == p.nodePort))",message="service.nodePorts has a nodePort twice"
	// +listType=map
	// +listMapKey=name
	// +optional
	NodePorts []NodePort `json:"nodePorts,omitempty"`
}

// NodePort is the port of every host that leads to one of a Service.
type NodePort struct {
	// Name of the Service's port, as "amqp" or "management".
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=15
	Name string `json:"name"`
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	NodePort int32 `json:"nodePort"`
}
