package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// ConfigurationStatus is which configuration the nodes have: what they read only when they start.
type ConfigurationStatus struct {
	// Revision that the nodes have or are to have, as in the annotation rabbitmq.warren.dev/config of the pods.
	Revision string `json:"revision"`
	// LastGood is the last revision with which every node became ready.
	// +optional
	LastGood string `json:"lastGood,omitempty"`
	// TakenBack is a revision with which the first node did not come up: the nodes have LastGood until the spec says something else.
	// +optional
	TakenBack *TakenBackConfiguration `json:"takenBack,omitempty"`
	// RestartsFor is the list of plugins that running nodes could not enable: they restart for it.
	// +optional
	RestartsFor string `json:"restartsFor,omitempty"`
}

// TakenBackConfiguration is a configuration with which a node did not come up.
type TakenBackConfiguration struct {
	// Revision that was taken back.
	Revision string `json:"revision"`
	// Image that the node had. It may have been the fault, so with another one the revision is tried again.
	// +optional
	Image string `json:"image,omitempty"`
	// Generation of the spec that it came of.
	Generation int64 `json:"generation"`
	// Pod of the node.
	Pod string `json:"pod"`
	// Reason it did not come up, in the node's own words if it said some.
	Reason string `json:"reason"`
	// Time when it was taken back.
	Time metav1.Time `json:"time"`
}

// Is tells whether it is this revision that was taken back, with this image; false for nil.
func (b *TakenBackConfiguration) Is(revision, image string) bool {
	return b != nil && b.Revision == revision && (b.Image == "" || b.Image == image)
}

// EnvironmentLine is one variable of the environment of RabbitMQ.
type EnvironmentLine struct {
	// Name, as "RABBITMQ_MAX_NUMBER_OF_PROCESSES".
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[A-Za-z_][A-Za-z0-9_]*$`
	Name string `json:"name"`

	// Value, taken as it is. Everybody who may read the cluster sees it: no passwords, which envFrom takes.
	// +kubebuilder:validation:MaxLength=4096
	// +optional
	Value string `json:"value,omitempty"`
}
