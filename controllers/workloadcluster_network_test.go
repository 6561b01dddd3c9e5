//go:build api

package controllers_test

import (
	"fmt"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
)

func listed(from ...v1alpha1.NetworkPeer) v1alpha1.NetworkAccess {
	return v1alpha1.NetworkAccess{Allow: v1alpha1.AllowListed, From: from}
}

func TestWorkloadClusterNetworkSchema(t *testing.T) {
	t.Parallel()
	namespace := newNamespace(t)
	all := &metav1.LabelSelector{}
	range10 := &v1alpha1.NetworkAddresses{CIDR: "10.0.0.0/8", Except: []string{"10.1.0.0/16"}}
	for _, c := range []refusal[*v1alpha1.WorkloadCluster]{
		{"who may reach what", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Network.Policy = v1alpha1.NetworkPolicySpec{
				Clients: listed(v1alpha1.NetworkPeer{NamespaceSelector: all}, v1alpha1.NetworkPeer{IPBlock: range10}), Management: listed(), FurtherPorts: []int32{8443},
			}
		}, ""},
		{"from without allow", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Network.Policy.Clients = v1alpha1.NetworkAccess{From: []v1alpha1.NetworkPeer{{PodSelector: all}}}
		}, "from requires allow: Listed"},
		{"another scraper", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Network.Policy.Monitoring.From = []v1alpha1.NetworkPeer{{IPBlock: range10}}
		}, ""},
		{"a scraper beside everyone", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Network.Policy.Monitoring = v1alpha1.MonitoringAccess{Allow: v1alpha1.AllowEveryone, From: []v1alpha1.NetworkPeer{{IPBlock: range10}}}
		}, "from requires allow: Listed or Namespace"},
		{"clients of the namespace", func(c *v1alpha1.WorkloadCluster) { c.Spec.Network.Policy.Clients.Allow = v1alpha1.AllowNamespace }, "clients.allow"},
		{"a peer that is nobody", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Network.Policy.Clients = listed(v1alpha1.NetworkPeer{})
		}, "set either ipBlock"},
		{"a peer that is two", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Network.Policy.Clients = listed(v1alpha1.NetworkPeer{PodSelector: all, IPBlock: range10})
		}, "set either ipBlock"},
		{"no range", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Network.Policy.Clients = listed(v1alpha1.NetworkPeer{IPBlock: &v1alpha1.NetworkAddresses{CIDR: "10.0.0.1"}})
		}, "cidr"},
		{"no port", func(c *v1alpha1.WorkloadCluster) { c.Spec.Network.Policy.FurtherPorts = []int32{0} }, "furtherPorts"},
		{"both families", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Network.IPFamilies = []corev1.IPFamily{corev1.IPv6Protocol, corev1.IPv4Protocol}
			c.Spec.Network.IPFamilyPolicy = corev1.IPFamilyPolicyRequireDualStack
		}, ""},
		{"a family twice", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Network.IPFamilies = []corev1.IPFamily{corev1.IPv6Protocol, corev1.IPv6Protocol}
		}, "lists a family twice"},
		{"a family that is none", func(c *v1alpha1.WorkloadCluster) { c.Spec.Network.IPFamilies = []corev1.IPFamily{"IPX"} }, "ipFamilies"},
		{"no nodes", func(c *v1alpha1.WorkloadCluster) { c.Spec.Replicas = new(int32(0)) }, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			check(t, c.says, kube.Create(t.Context(), newCluster(namespace, "schema", "4.3", c.edit), client.DryRunAll))
		})
	}
}

func TestIPFamiliesStay(t *testing.T) {
	t.Parallel()
	v4, v6 := corev1.IPv4Protocol, corev1.IPv6Protocol
	namespace := newNamespace(t)
	for i, c := range []struct {
		name    string
		was, is []corev1.IPFamily
		says    string
	}{
		{"first said", nil, []corev1.IPFamily{v4}, ""},
		{"a second one", []corev1.IPFamily{v4}, []corev1.IPFamily{v4, v6}, ""},
		{"another first one", []corev1.IPFamily{v4}, []corev1.IPFamily{v6}, "the first entry of network.ipFamilies is immutable"},
		{"IPv6 is not alone any more", []corev1.IPFamily{v6}, []corev1.IPFamily{v6, v4}, "with IPv6 first"},
	} {
		t.Run(c.name, func(t *testing.T) {
			object := newCluster(namespace, fmt.Sprintf("families-%d", i), "4.3", func(k *v1alpha1.WorkloadCluster) {
				k.Spec.Paused, k.Spec.Network.IPFamilies = true, c.was
			})
			must(t, kube.Create(t.Context(), object))
			before := object.DeepCopy()
			object.Spec.Network.IPFamilies = c.is
			check(t, c.says, kube.Patch(t.Context(), object, client.MergeFrom(before), client.DryRunAll))
		})
	}
}

// The NetworkPolicy is there from the first day, follows the spec without a restart, and goes on request.
func TestNetworkPolicyFollowsTheSpec(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3")
	startCluster(t, c, brokertest.V4)
	policy, set := &networkingv1.NetworkPolicy{}, &appsv1.StatefulSet{}
	must(t, get(t, c.Namespace, c.Name, policy))
	must(t, get(t, c.Namespace, c.Name, set))
	if n := len(policy.Spec.Ingress); n != 3 {
		t.Errorf("%d rules: %+v", n, policy.Spec.Ingress)
	}
	if allow := c.Spec.Network.Policy.Monitoring.Allow; allow != v1alpha1.AllowNamespace {
		t.Errorf("monitoring.allow is %s by default", allow)
	}
	generation := set.Generation
	edit(t, c, func() { c.Spec.Network.Policy.Management = listed() })
	eventually(t, "there is a rule for management", func() error {
		must(t, get(t, c.Namespace, c.Name, policy))
		if len(policy.Spec.Ingress) != 4 {
			return fmt.Errorf("%+v", policy.Spec.Ingress)
		}
		return nil
	})
	edit(t, c, func() { c.Spec.Network.Policy.Mode = v1alpha1.NetworkPolicyNone })
	eventually(t, "it is gone", func() error {
		if err := get(t, c.Namespace, c.Name, policy); !apierrors.IsNotFound(err) {
			return fmt.Errorf("want not found, got %v", err)
		}
		return nil
	})
	must(t, get(t, c.Namespace, c.Name, set))
	if set.Generation != generation {
		t.Error("the StatefulSet was written")
	}
}

// What the spec says of the load balancer is what Kubernetes has, and a port of the hosts is kept when it is no more asked for.
func TestTheServiceOfALoadBalancer(t *testing.T) {
	t.Parallel()
	const port = 30072 // in the static band, from which the Services of other tests get no port
	c := newCluster(newNamespace(t), "runtime", "4.3", balanced, func(c *v1alpha1.WorkloadCluster) {
		c.Spec.Service.NodePorts = []v1alpha1.NodePort{{Name: "amqp", NodePort: port}}
	})
	must(t, kube.Create(t.Context(), c))
	is := func(policy corev1.ServiceExternalTrafficPolicy) func() error {
		return func() error {
			service := &corev1.Service{}
			if err := get(t, c.Namespace, c.Name, service); err != nil {
				return err
			}
			s := service.Spec
			if s.ExternalTrafficPolicy != policy || *s.LoadBalancerClass != "example.com/internal" || !slices.Equal(s.LoadBalancerSourceRanges, []string{"10.0.0.0/8"}) || s.Ports[0].NodePort != port {
				return fmt.Errorf("%+v", s)
			}
			return nil
		}
	}
	eventually(t, "the Service is as the spec says", is(corev1.ServiceExternalTrafficPolicyLocal))
	edit(t, c, func() { c.Spec.Service.NodePorts, c.Spec.Service.ExternalTrafficPolicy = nil, "" })
	eventually(t, "the port is kept", is(corev1.ServiceExternalTrafficPolicyCluster))
}
