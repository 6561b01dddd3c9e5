package convert

import (
	"cmp"
	"regexp"

	corev1 "k8s.io/api/core/v1"
)

// addressAnnotation claims a DNS name, an IP address or a load balancer, which two Services cannot share.
var addressAnnotation = regexp.MustCompile(`(?i)external-dns|load-?balancer-?(ips?|ipv[46]|name|id)$|/ips$|eip-allocations|` +
	`private-ipv4-addresses|dns-label-name|pip-name|hostname$`)

func (c *conversion) serviceMetadata(n *node) {
	c.stringMap(&c.spec.Service.Labels, n.get("labels"), "spec.service.labels", ownLabel)
	c.stringMap(&c.spec.Service.Annotations, n.get("annotations"), "spec.service.annotations", func(key string) string {
		if addressAnnotation.MatchString(key) {
			return "the old Service holds this name or address: add it to spec.service.annotations when the queues have moved"
		}
		return ownLabel(key)
	})
}

// service carries the fields that a ServiceSpec and the charts have in common. Later nodes override earlier ones.
func (c *conversion) service(specs ...*node) {
	field := func(key string) (out *node) {
		for _, spec := range specs {
			if n := spec.field(key); n.set() {
				c.note(Redundant, out, overridden)
				out = n
			}
		}
		return out
	}
	s := &c.spec.Service
	s.Type = corev1.ServiceType(c.name(field("type"), "spec.service.type"))
	c.spec.Network.IPFamilyPolicy = corev1.IPFamilyPolicy(c.name(field("ipFamilyPolicy"), "spec.network.ipFamilyPolicy"))
	c.spec.Network.IPFamilies = decodeList[corev1.IPFamily](c, field("ipFamilies"), "spec.network.ipFamilies")
	kind := cmp.Or(s.Type, corev1.ServiceTypeClusterIP)
	const unused = "it has no effect on this type of Service"
	if policy := field("externalTrafficPolicy"); kind == corev1.ServiceTypeClusterIP {
		c.note(Redundant, policy, unused)
	} else {
		s.ExternalTrafficPolicy = corev1.ServiceExternalTrafficPolicy(c.name(policy, "spec.service.externalTrafficPolicy"))
	}
	if class, ranges := field("loadBalancerClass"), field("loadBalancerSourceRanges"); kind != corev1.ServiceTypeLoadBalancer {
		c.note(Redundant, class, unused)
		c.note(Redundant, ranges, unused)
	} else {
		s.LoadBalancerClass = c.name(class, "spec.service.loadBalancerClass")
		s.LoadBalancerSourceRanges = decodeList[string](c, ranges, "spec.service.loadBalancerSourceRanges")
	}
}

const overridden = "another field overrides it"

// winner is the first of the nodes that is set. It accounts for the others.
func (c *conversion) winner(nodes ...*node) *node {
	out := first(nodes...)
	for _, n := range nodes {
		if n != out && n.set() {
			c.note(Redundant, n, overridden)
		}
	}
	return out
}
