// Package adoption decides how a WorkloadCluster takes over a running cluster of the RabbitMQ Cluster Operator, and how it returns one.
// It is pure. Each step follows from the objects as they are, and never from the status, so any step may be interrupted or repeated.
package adoption

import (
	"encoding/json"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// SourceKind is the Kind of the RabbitMQ Cluster Operator.
var SourceKind = schema.GroupVersionKind{Group: "rabbitmq.com", Version: "v1beta1", Kind: string(v1alpha1.AdoptRabbitmqCluster)}

// Names that the RabbitMQ Cluster Operator uses.
const (
	labelPause      = "rabbitmq.com/pauseReconciliation"
	labelName       = "app.kubernetes.io/name"
	sourceFinalizer = "deletion.finalizers.rabbitmqclusters.rabbitmq.com"
)

// DefaultUserSecretName holds the login of a RabbitmqCluster's default user.
func DefaultUserSecretName(cluster string) string { return cluster + "-default-user" }

// ConfigMapName holds the configuration files of a RabbitmqCluster.
func ConfigMapName(cluster string) string { return cluster + "-server-conf" }

// Facts are the objects of a cluster as the API server has them; nil if absent.
type Facts struct {
	Cluster *v1alpha1.WorkloadCluster
	// Image and Version that its spec resolves to; zero if the spec is invalid.
	Image   string
	Version broker.Version

	// Source is the RabbitmqCluster.
	Source *metav1.PartialObjectMetadata
	// Set is the StatefulSet, of either operator. Pods and Claims have the names that it gives.
	Set    *appsv1.StatefulSet
	Pods   []corev1.Pod
	Claims []corev1.PersistentVolumeClaim
	// Services are all of the namespace.
	Services                   []corev1.Service
	Cookie, DefaultUser, Admin *corev1.Secret
	Policy                     *networkingv1.NetworkPolicy
	// CachedPods is how many pods the informers have. The new StatefulSet is sized by them.
	CachedPods int

	// Inspection is needed while PreviousSet is true.
	Inspection Inspection
}

// PreviousSet tells whether the StatefulSet is still that of the previous operator.
func (f Facts) PreviousSet() bool { return f.Set != nil && !f.labelled(f.Set) }

// labelled tells whether an object has the labels by which Warren finds it.
func (f Facts) labelled(o metav1.Object) bool {
	labels := o.GetLabels()
	return labels[v1alpha1.LabelCluster] == f.Cluster.Name && labels[object.LabelManagedBy] == object.ManagedBy
}

// previousPods counts the pods that Warren has yet to restart.
func (f Facts) previousPods() (n int) {
	for _, pod := range f.Pods {
		if desired.RevisionOf(pod) == "" {
			n++
		}
	}
	return n
}

func (f Facts) sourceStays() bool { return f.Source != nil && f.Source.DeletionTimestamp.IsZero() }

func (f Facts) paused() bool { return f.Source != nil && f.Source.Labels[labelPause] == "true" }

// service is nil if it does not exist.
func (f Facts) service(name string) *corev1.Service {
	if i := slices.IndexFunc(f.Services, func(s corev1.Service) bool { return s.Name == name }); i >= 0 {
		return &f.Services[i]
	}
	return nil
}

func (f Facts) serviceNames() []string {
	return []string{desired.NodesServiceName(f.Cluster.Name), desired.ClientServiceName(f.Cluster.Name)}
}

// record is what it takes to return a cluster. It is an annotation of the RabbitmqCluster, written together with the pause.
type record struct {
	// Paused: the user had paused it before.
	Paused  bool           `json:"paused,omitempty"`
	Version broker.Version `json:"version"`
	// Set is recreated as it was. The previous operator would drop the annotations of its pod template, and so restart the pods.
	Set appsv1.StatefulSet `json:"statefulSet"`
}

// record is nil if there is no valid one.
func (f Facts) record() *record {
	var out record
	if f.Source == nil || json.Unmarshal([]byte(f.Source.Annotations[v1alpha1.AnnotationAdoption]), &out) != nil ||
		out.Set.Spec.Replicas == nil {
		return nil
	}
	return &out
}

// Login is the existing administrator as whom Warren works, and the Secret that has it. named is that of spec.admin.secretRef, or nil.
func (f Facts) Login(named *desired.AdminSource) (login desired.Login, from, fault string) {
	if login := (desired.Identity{Admin: f.Admin}).Login(); login.Password != "" && f.labelled(f.Admin) {
		return login, f.Admin.Name, ""
	}
	if named != nil {
		return named.Login, f.Cluster.Spec.Admin.SecretRef.Name, named.Fault
	}
	from = DefaultUserSecretName(f.Cluster.Name)
	source := desired.SourceOf(from, f.DefaultUser)
	if source.Fault != "" {
		fault = "Secret " + from + " has no usable username and password: name the Secret of an existing administrator in admin.secretRef"
	}
	return source.Login, from, fault
}

// Additional are the wanted objects that are created, as opposed to those that are taken over.
func (f Facts) Additional(wanted []object.Object) []object.Object {
	return slices.DeleteFunc(slices.Clone(wanted), func(o object.Object) bool {
		key := object.KeyOf(o)
		return key.Kind == "StatefulSet" || key.Kind == "Service" && slices.Contains(f.serviceNames(), key.Name) ||
			key == object.Key{Kind: "Secret", Name: desired.CookieSecretName(f.Cluster.Name)}
	})
}
