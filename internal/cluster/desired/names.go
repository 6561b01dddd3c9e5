package desired

import (
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
)

// Names of labels that every object has.
const (
	labelName      = "app.kubernetes.io/name"
	labelInstance  = "app.kubernetes.io/instance"
	labelComponent = "app.kubernetes.io/component"

	component = "rabbitmq"
)

// StatefulSetName is the cluster's own name, unless the cluster is adopted.
func StatefulSetName(c *v1alpha1.WorkloadCluster) string {
	if c.Spec.Adopt != nil {
		return c.Name + adoptedSuffix
	}
	return c.Name
}

// PodName is the name of a StatefulSet's pod with an index.
func PodName(statefulSet string, index int) string { return fmt.Sprintf("%s-%d", statefulSet, index) }

// PodAt is the name of a cluster's pod with an index.
func PodAt(c *v1alpha1.WorkloadCluster, index int) string { return PodName(StatefulSetName(c), index) }

// ClientServiceName is the Service through which clients connect.
func ClientServiceName(cluster string) string { return cluster }

// NodesServiceName is the headless Service that gives each node its name.
func NodesServiceName(cluster string) string { return cluster + "-nodes" }

// ConfigMapName holds rabbitmq.conf and the plugins.
func ConfigMapName(cluster string) string { return cluster + "-config" }

// ConfigSecretName holds what the nodes read of configFrom, envFrom and advancedConfigFrom.
func ConfigSecretName(cluster string) string { return cluster + "-config" }

// AdminSecretName holds the administrator's credentials.
func AdminSecretName(cluster string) string { return cluster + "-admin" }

// CookieSecretName holds the Erlang cookie.
func CookieSecretName(cluster string) string { return cluster + "-erlang-cookie" }

func accountName(cluster string) string { return cluster + "-rabbitmq" }

// ClientHost is the name of the client Service on the network.
func ClientHost(namespace, cluster string) string {
	return fmt.Sprintf("%s.%s.svc", ClientServiceName(cluster), namespace)
}

// ManagementURL is the management API behind the client Service.
func ManagementURL(namespace, cluster string, tls bool) string {
	return address("http", ClientHost(namespace, cluster), tls, PortManagement, PortManagementTLS)
}

func address(scheme, host string, tls bool, plain, secure int) string {
	if tls {
		return fmt.Sprintf("%ss://%s:%d", scheme, host, secure)
	}
	return fmt.Sprintf("%s://%s:%d", scheme, host, plain)
}

// NodeHost is the name of one node on the network, ready or not.
func NodeHost(namespace, cluster, pod string) string {
	return fmt.Sprintf("%s.%s.%s.svc", pod, NodesServiceName(cluster), namespace)
}

// PrometheusURL is the Prometheus endpoint of one node.
func PrometheusURL(namespace, cluster, pod string, tls bool) string {
	return address("http", NodeHost(namespace, cluster, pod), tls, PortPrometheus, PortPrometheusTLS)
}

// AMQPURL is where one node listens for clients.
func AMQPURL(namespace, cluster, pod string, tls bool) string {
	return address("amqp", NodeHost(namespace, cluster, pod), tls, PortAMQP, PortAMQPS)
}

// NodeName is the Erlang name of the node in a pod.
func NodeName(namespace, cluster, pod string) string {
	return "rabbit@" + peerHost(namespace, cluster, pod)
}

// peerHost is the name by which other nodes reach one. It holds no cluster domain: the resolver's search list completes it.
func peerHost(namespace, cluster, pod string) string {
	return fmt.Sprintf("%s.%s.%s", pod, NodesServiceName(cluster), namespace)
}

// SelectorLabels pick the pods of one cluster and nothing else. They never change, and no user label enters them.
func SelectorLabels(cluster string) map[string]string {
	return map[string]string{v1alpha1.LabelCluster: cluster, labelComponent: component}
}

func labels(c *v1alpha1.WorkloadCluster) map[string]string {
	return map[string]string{
		labelName:                   "rabbitmq",
		labelInstance:               c.Name,
		labelComponent:              component,
		object.LabelManagedBy:       object.ManagedBy,
		v1alpha1.LabelCluster:       c.Name,
		v1alpha1.LabelWorkloadClass: c.Spec.WorkloadClass,
	}
}

// claimLabels are fewer than other objects have, and must never change: a StatefulSet's claim templates cannot.
func claimLabels(c *v1alpha1.WorkloadCluster) map[string]string {
	out := SelectorLabels(c.Name)
	out[object.LabelManagedBy] = object.ManagedBy
	return out
}

// meta is the metadata of an object that goes with the cluster.
func meta(in Input, name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{
		Name:            name,
		Namespace:       in.Cluster.Namespace,
		Labels:          labels(in.Cluster),
		OwnerReferences: []metav1.OwnerReference{ownerReference(in.Cluster)},
	}
}

// keptMeta is the metadata of an object without which kept volumes are of no use: it goes with them.
func keptMeta(in Input, name string) metav1.ObjectMeta {
	m := meta(in, name)
	delete(m.Labels, labelInstance) // Argo CD prunes an object with this label that has no owner and is not in Git
	if keepsData(in.Cluster) {
		m.OwnerReferences = nil
	}
	return m
}

func ownerReference(c *v1alpha1.WorkloadCluster) metav1.OwnerReference {
	return *metav1.NewControllerRef(c, v1alpha1.GroupVersion.WithKind("WorkloadCluster"))
}
