package desired

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	apilabels "k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// caller is somebody who wants to reach a node.
type caller struct {
	namespace string
	labels    map[string]string
	address   string // of one who is no pod
}

// warren is the manager that the tests know of.
var warren = Manager{Namespace: "warren-system", Labels: map[string]string{"app.kubernetes.io/name": "warren"},
	Prometheus: Pods{Namespace: "observability", Labels: map[string]string{"app": "prometheus"}}}

func selects(t *testing.T, s *metav1.LabelSelector, set map[string]string) bool {
	t.Helper()
	selector, err := metav1.LabelSelectorAsSelector(s)
	if err != nil {
		t.Fatal(err)
	}
	return selector.Matches(apilabels.Set(set))
}

// admits is what a network does that enforces the policy: one rule that fits both the caller and the port is enough.
func admits(t *testing.T, p *networkingv1.NetworkPolicy, from caller, port int32) bool {
	t.Helper()
	return slices.ContainsFunc(p.Spec.Ingress, func(rule networkingv1.NetworkPolicyIngressRule) bool {
		onPort := len(rule.Ports) == 0 || slices.ContainsFunc(rule.Ports, func(r networkingv1.NetworkPolicyPort) bool {
			return *r.Protocol == corev1.ProtocolTCP && r.Port.IntVal == port
		})
		return onPort && (len(rule.From) == 0 || slices.ContainsFunc(rule.From, func(peer networkingv1.NetworkPolicyPeer) bool {
			if peer.IPBlock != nil {
				return from.address != "" && within(t, peer.IPBlock, from.address)
			}
			if from.address != "" {
				return false
			}
			inNamespace := from.namespace == p.Namespace
			if peer.NamespaceSelector != nil {
				inNamespace = selects(t, peer.NamespaceSelector, map[string]string{corev1.LabelMetadataName: from.namespace})
			}
			return inNamespace && (peer.PodSelector == nil || selects(t, peer.PodSelector, from.labels))
		}))
	})
}

func within(t *testing.T, block *networkingv1.IPBlock, address string) bool {
	t.Helper()
	inside := func(cidr string) bool { return netip.MustParsePrefix(cidr).Contains(netip.MustParseAddr(address)) }
	return inside(block.CIDR) && !slices.ContainsFunc(block.Except, inside)
}

// Who reaches which ports: the whole table for the default, and for a cluster that lists who may.
func TestWhoReachesTheNodes(t *testing.T) {
	const amqp, management, prometheus, epmd, distribution, replication, mqtt, exporter = 5672, 15672, 15692, 4369, 25672, 6000, 1883, 9419
	all := []int32{amqp, management, prometheus, epmd, distribution, replication, mqtt, exporter}
	callers := map[string]caller{
		"a node of the cluster":    {namespace: "messaging", labels: map[string]string{v1alpha1.LabelCluster: "runtime", labelComponent: component}},
		"a Job of the cluster":     {namespace: "messaging", labels: map[string]string{v1alpha1.LabelCluster: "runtime", labelComponent: componentAction}},
		"a node of another":        {namespace: "messaging", labels: map[string]string{v1alpha1.LabelCluster: "worker", labelComponent: component}},
		"one of the same name":     {namespace: "elsewhere", labels: map[string]string{v1alpha1.LabelCluster: "runtime", labelComponent: component}},
		"a Benchmark":              {namespace: "messaging", labels: map[string]string{v1alpha1.LabelBenchmark: "baseline"}},
		"Warren":                   {namespace: "warren-system", labels: map[string]string{"app.kubernetes.io/name": "warren"}},
		"one that looks like it":   {namespace: "elsewhere", labels: map[string]string{"app.kubernetes.io/name": "warren"}},
		"an application":           {namespace: "shop", labels: map[string]string{"app": "orders"}},
		"Prometheus":               {namespace: "monitoring", labels: map[string]string{"app": "prometheus"}},
		"the chart's Prometheus":   {namespace: "observability", labels: map[string]string{"app": "prometheus"}},
		"a pod beside that":        {namespace: "observability", labels: map[string]string{"app": "grafana"}},
		"an office outside":        {address: "10.1.2.3"},
		"a guest in the office":    {address: "10.1.9.9"},
		"somebody on the internet": {address: "2001:db8::1"},
	}
	spec := func(c *v1alpha1.WorkloadCluster) {
		c.Spec.Plugins = []string{"rabbitmq_mqtt"}
		c.Spec.Pod.Containers = []v1alpha1.ExtraContainer{{Name: "exporter", Image: "exporter:2", Ports: []corev1.ContainerPort{{ContainerPort: exporter}}}}
	}
	listed := func(c *v1alpha1.WorkloadCluster) {
		spec(c)
		namespace := func(name string) *metav1.LabelSelector {
			return &metav1.LabelSelector{MatchLabels: map[string]string{corev1.LabelMetadataName: name}}
		}
		c.Spec.Network.Policy.Clients = v1alpha1.NetworkAccess{Allow: v1alpha1.AllowListed, From: []v1alpha1.NetworkPeer{
			{NamespaceSelector: namespace("shop"), PodSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"app": "orders"}}},
			{IPBlock: &v1alpha1.NetworkAddresses{CIDR: "10.0.0.0/8", Except: []string{"10.1.9.0/24"}}},
		}}
		c.Spec.Network.Policy.Management = v1alpha1.NetworkAccess{Allow: v1alpha1.AllowListed}
		c.Spec.Network.Policy.Monitoring = v1alpha1.MonitoringAccess{Allow: v1alpha1.AllowListed, From: []v1alpha1.NetworkPeer{{NamespaceSelector: namespace("monitoring")}}}
	}
	everyone, nobody := []int32{amqp, management, prometheus, mqtt, exporter}, []int32{exporter}
	for name, c := range map[string]struct {
		edit func(*v1alpha1.WorkloadCluster)
		want map[string][]int32
		rest []int32
	}{
		"default": {spec, map[string][]int32{
			"a node of the cluster": all, "a Job of the cluster": all,
			"a node of another": everyone, "a Benchmark": everyone, "Warren": everyone, "the chart's Prometheus": everyone,
		}, []int32{amqp, management, mqtt, exporter}},
		"open metrics": {func(c *v1alpha1.WorkloadCluster) {
			spec(c)
			c.Spec.Network.Policy.Monitoring.Allow = v1alpha1.AllowEveryone
		}, map[string][]int32{"a node of the cluster": all, "a Job of the cluster": all}, everyone},
		"listed": {listed, map[string][]int32{
			"a node of the cluster": all, "a Job of the cluster": all,
			"a Benchmark":       {amqp, management, prometheus, mqtt, exporter},
			"Warren":            {management, prometheus, exporter},
			"an application":    {amqp, mqtt, exporter},
			"an office outside": {amqp, mqtt, exporter},
			"Prometheus":        {prometheus, exporter},
		}, nobody},
	} {
		policy := networkPolicyOf(t, c.edit)
		for who, from := range callers {
			want, found := c.want[who]
			if !found {
				want = c.rest
			}
			for _, port := range all {
				if got := admits(t, policy, from, port); got != slices.Contains(want, port) {
					t.Errorf("%s: %s reaches port %d: %t", name, who, port, got)
				}
			}
		}
	}
}

func TestLinksReachOnlyAMQP(t *testing.T) {
	in := input(t, read(t, "minimal", func(c *v1alpha1.WorkloadCluster) {
		c.Spec.Network.Policy.Clients.Allow = v1alpha1.AllowListed
		c.Spec.Network.Policy.Management.Allow = v1alpha1.AllowListed
	}))
	in.Linked = []types.NamespacedName{{Namespace: "shop", Name: "orders"}}
	policy := find[*networkingv1.NetworkPolicy](t, Build(in), in.Cluster.Name)

	for _, port := range []int32{PortAMQP, PortAMQPS, PortManagement, PortPrometheus, portDistribution} {
		isAMQP := port == PortAMQP || port == PortAMQPS
		if got := admits(t, policy, caller{namespace: "shop", labels: SelectorLabels("orders")}, port); got != isAMQP {
			t.Errorf("the linked cluster reaches port %d: %t", port, got)
		}
		if admits(t, policy, caller{namespace: "elsewhere", labels: SelectorLabels("orders")}, port) {
			t.Errorf("a cluster of the same name in another namespace reaches port %d", port)
		}
	}
}

func networkPolicyOf(t *testing.T, edit func(*v1alpha1.WorkloadCluster)) *networkingv1.NetworkPolicy {
	t.Helper()
	in := input(t, read(t, "minimal", edit))
	in.Manager = warren
	return find[*networkingv1.NetworkPolicy](t, Build(in), in.Cluster.Name)
}

// What a user moved to another port, or added, is reached as before there was a NetworkPolicy.
func TestPortsOfTheConfigurationAreOpen(t *testing.T) {
	policy := networkPolicyOf(t, func(c *v1alpha1.WorkloadCluster) {
		c.Spec.Plugins = []string{"rabbitmq_mqtt", "rabbitmq_web_stomp"}
		c.Spec.Config = []v1alpha1.ConfigLine{
			{Key: "mqtt.listeners.tcp.default", Value: "0.0.0.0:1884"}, {Key: "web_stomp.tcp.port", Value: "15699"}, {Key: "stomp.listeners.ssl", Value: "none"},
			{Key: "channel_max", Value: "4000"},
		}
		c.Spec.Network.Policy.FurtherPorts = []int32{8443}
	})
	for port, want := range map[int32]bool{1884: true, 15699: true, 8443: true, 4000: false, 8444: false} {
		if got := admits(t, policy, caller{address: "2001:db8::1"}, port); got != want {
			t.Errorf("port %d is open: %t", port, got)
		}
	}
}

// The Service leads to the port that the nodes have, wherever its line came from, so that one has to be open.
func TestAPortOfASourceIsOpen(t *testing.T) {
	in := input(t, read(t, "minimal", func(c *v1alpha1.WorkloadCluster) { c.Spec.Plugins = []string{"rabbitmq_mqtt"} }))
	in.Lines = []broker.ConfigLine{{Key: "mqtt.listeners.tcp.default", Value: "1884"}}
	if !admits(t, find[*networkingv1.NetworkPolicy](t, Build(in), in.Cluster.Name), caller{address: "2001:db8::1"}, 1884) {
		t.Error("port 1884 is closed")
	}
}

func TestNoNetworkPolicyOnRequest(t *testing.T) {
	for _, o := range build(t, "minimal", func(c *v1alpha1.WorkloadCluster) { c.Spec.Network.Policy.Mode = v1alpha1.NetworkPolicyNone }) {
		if _, is := o.(*networkingv1.NetworkPolicy); is {
			t.Error("there is one all the same")
		}
	}
}

func TestNetworkFaults(t *testing.T) {
	list := func(peers ...v1alpha1.NetworkPeer) v1alpha1.NetworkAccess {
		return v1alpha1.NetworkAccess{Allow: v1alpha1.AllowListed, From: peers}
	}
	block := func(cidr string, except ...string) v1alpha1.NetworkPeer {
		return v1alpha1.NetworkPeer{IPBlock: &v1alpha1.NetworkAddresses{CIDR: cidr, Except: except}}
	}
	for _, c := range []struct {
		name   string
		policy v1alpha1.NetworkPolicySpec
		own    Manager
		says   string
	}{
		{"nothing said", v1alpha1.NetworkPolicySpec{}, Manager{}, ""},
		{"clients need no Warren", v1alpha1.NetworkPolicySpec{Clients: list()}, Manager{}, ""},
		{"Warren would be shut out", v1alpha1.NetworkPolicySpec{Management: list()}, Manager{}, "network.policy.management: the operator cannot identify its own pods"},
		{"Warren is known", v1alpha1.NetworkPolicySpec{Management: list(), Monitoring: v1alpha1.MonitoringAccess(list())}, warren, ""},
		{"an operator that does not exist", v1alpha1.NetworkPolicySpec{Clients: list(v1alpha1.NetworkPeer{PodSelector: &metav1.LabelSelector{
			MatchExpressions: []metav1.LabelSelectorRequirement{{Key: "app", Operator: "Is"}},
		}})}, warren, "network.policy.clients.from"},
		{"no range", v1alpha1.NetworkPolicySpec{Clients: list(block("10.0.0.1"))}, warren, "is not a CIDR"},
		{"except is elsewhere", v1alpha1.NetworkPolicySpec{Clients: list(block("10.0.0.0/8", "11.0.0.0/9"))}, warren, `"11.0.0.0/9" is not a CIDR within 10.0.0.0/8`},
		{"except is all", v1alpha1.NetworkPolicySpec{Clients: list(block("10.0.0.0/8", "10.0.0.0/8"))}, warren, "is not a CIDR within"},
		{"except is inside", v1alpha1.NetworkPolicySpec{Clients: list(block("fd00::/8", "fd00:1::/32"))}, warren, ""},
		{"none is made", v1alpha1.NetworkPolicySpec{Mode: v1alpha1.NetworkPolicyNone, Management: list()}, Manager{}, ""},
	} {
		got := NetworkFaults(read(t, "minimal", func(k *v1alpha1.WorkloadCluster) { k.Spec.Network.Policy = c.policy }), c.own)
		if text := fmt.Sprint(got); (c.says == "") != (len(got) == 0) || !strings.Contains(text, c.says) {
			t.Errorf("%s: %v, wanted %q", c.name, got, c.says)
		}
	}
}
