package desired

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// Pods selects pods in one namespace; all of them if it has no labels.
type Pods struct {
	Namespace string
	Labels    map[string]string
}

// peers returns the selection for a NetworkPolicy rule; none if its namespace is not known.
func (p Pods) peers() []networkingv1.NetworkPolicyPeer {
	if p.Namespace == "" {
		return nil
	}
	return []networkingv1.NetworkPolicyPeer{{
		NamespaceSelector: NamespaceSelector(p.Namespace),
		PodSelector:       &metav1.LabelSelector{MatchLabels: p.Labels},
	}}
}

// NamespaceSelector selects the namespace with a name.
func NamespaceSelector(name string) *metav1.LabelSelector {
	return &metav1.LabelSelector{MatchLabels: map[string]string{corev1.LabelMetadataName: name}}
}

// defaultScrapers are the peers that monitoring.allow Namespace admits: the cluster's namespace, and the operator's Prometheus.
func defaultScrapers(own Manager) []networkingv1.NetworkPolicyPeer {
	ownNamespace := networkingv1.NetworkPolicyPeer{PodSelector: &metav1.LabelSelector{}}
	return append(own.Prometheus.peers(), ownNamespace)
}

// linkRule admits the nodes of other clusters to AMQP, for their shovels and federation links. There must be at least one, because a rule
// without peers admits everyone.
func linkRule(linked []types.NamespacedName) networkingv1.NetworkPolicyIngressRule {
	linked = slices.SortedFunc(slices.Values(linked), func(a, b types.NamespacedName) int { return cmp.Compare(a.String(), b.String()) })

	rule := networkingv1.NetworkPolicyIngressRule{Ports: []networkingv1.NetworkPolicyPort{
		policyPort(corev1.ProtocolTCP, PortAMQPS), policyPort(corev1.ProtocolTCP, PortAMQP),
	}}
	for _, cluster := range slices.Compact(linked) {
		nodes := Pods{Namespace: cluster.Namespace, Labels: SelectorLabels(cluster.Name)}
		rule.From = append(rule.From, nodes.peers()...)
	}
	return rule
}
