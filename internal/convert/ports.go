package convert

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
)

// applyPorts carries the additional ports of the old Service. Those that conflict with RabbitMQ's own are left for leftovers, so the
// plugins and containers must be known.
func (c *conversion) applyPorts() {
	own := desired.ClientPorts(*c.spec)
	for _, item := range c.ports {
		if name := own[portNumber(item.get("port"))]; name != "" {
			c.ownPort(item, name)
		} else {
			c.additionalPort(item)
		}
	}
	for _, item := range c.containerPorts {
		number := portNumber(item.get("containerPort"))
		targeted := func(p v1alpha1.AdditionalPort) bool { return p.TargetPort == number }
		if own[number] != "" || slices.ContainsFunc(c.spec.Service.AdditionalPorts, targeted) {
			for _, key := range []string{"name", "containerPort", "protocol"} {
				c.note(Redundant, item.get(key), "the new Service reaches this port by its number")
			}
		}
	}
	for _, scrape := range c.scrapes {
		c.scrapePort(scrape)
	}
}

// ownPort accounts for a port that the new Service has anyway.
func (c *conversion) ownPort(item *node, name string) {
	for _, key := range []string{"name", "port", "containerPort", "targetPort", "protocol"} {
		if n := item.get(key); key == "name" && n.text() != name {
			c.note(Changed, n, "the port is named %s in the new Service", name)
		} else {
			c.note(Redundant, n, "the new Service has this port")
		}
	}
}

func (c *conversion) additionalPort(item *node) {
	const maxPortName = 15
	name, number, protocol := item.get("name"), item.get("port"), item.get("protocol")
	target := first(item.get("containerPort"), item.get("targetPort"), number)
	old := cmp.Or(portNumber(target), c.namedPort(target.text()))
	port := v1alpha1.AdditionalPort{Name: shortLabel(name.text(), maxPortName), Port: portNumber(number), TargetPort: old}
	if now := c.old.moved[old]; now != 0 && !c.sidecarListens(old) {
		port.TargetPort = now
	}
	taken := func(p v1alpha1.AdditionalPort) bool { return p.Name == port.Name || p.Port == port.Port }
	if port.Port == 0 || port.TargetPort == 0 || name.text() == "" || c.hazard(item) != "" ||
		cmp.Or(protocol.text(), "TCP") != string(corev1.ProtocolTCP) ||
		desired.AdditionalPortFault(*c.spec, port) != "" || slices.ContainsFunc(c.spec.Service.AdditionalPorts, taken) {
		return
	}
	c.spec.Service.AdditionalPorts = append(c.spec.Service.AdditionalPorts, port)
	c.carry("spec.service.additionalPorts", name, number, protocol, item.get("containerPort"), item.get("targetPort"))
	if port.TargetPort != old {
		c.note(Changed, target, "the target is %d, the port of the new pods", port.TargetPort)
	}
}

// portNumber is 0 for anything else.
func portNumber(n *node) int32 {
	number, err := strconv.ParseUint(n.text(), 10, 16)
	if err != nil {
		return 0
	}
	return int32(number)
}

// podPorts are the names that the charts and the operator give to the ports of RabbitMQ's container.
var podPorts = map[string]int32{
	"amqp": desired.PortAMQP, "stats": desired.PortManagement, "mgmt": desired.PortManagement, "management": desired.PortManagement,
	"metrics": desired.PortPrometheus, "prometheus": desired.PortPrometheus,
}

// namedPort is the number of a port of the old pods; 0 if they have none of that name.
func (c *conversion) namedPort(name string) int32 {
	for _, container := range c.spec.Pod.Containers {
		for _, port := range container.Ports {
			if port.Name == name {
				return port.ContainerPort
			}
		}
	}
	for _, item := range c.containerPorts {
		if item.get("name").text() == name {
			return portNumber(item.get("containerPort"))
		}
	}
	return podPorts[name]
}

func (c *conversion) sidecarListens(number int32) bool {
	return slices.ContainsFunc(c.spec.Pod.Containers, func(container v1alpha1.ExtraContainer) bool {
		return slices.ContainsFunc(container.Ports, func(p corev1.ContainerPort) bool { return p.ContainerPort == number })
	})
}

// movePort records that a port of the old cluster has another number on the new one.
func (c *conversion) movePort(old string, now int32) {
	if number := portNumber(&node{value: old}); number != 0 && number != now {
		c.old.moved[number] = now
	}
}

// standardPorts accounts for a chart's numbers of ports that Warren fixes.
func (c *conversion) standardPorts(values *node, now int32, paths ...string) {
	for _, path := range paths {
		switch n := values.get(path); {
		case portNumber(n) == 0:
		case portNumber(n) == now:
			c.note(Redundant, n, repeatsWarren)
		default:
			c.movePort(n.text(), now)
			c.note(Changed, n, ownPorts)
		}
	}
}

const scrapeAnnotation = "prometheus.io/port"

// scrape is an annotation that tells Prometheus the port, and the field of the manifests that it goes to.
type scrape struct {
	carriedField
	into *map[string]string
}

// scrapePort points the annotation at RabbitMQ's metrics on the new pods, unless it means a sidecar.
func (c *conversion) scrapePort(s scrape) {
	if *s.into == nil {
		*s.into = map[string]string{}
	}
	old, now := portNumber(s.from), int32(desired.PortPrometheus)
	switch {
	case c.sidecarListens(old):
		now = old
	case c.spec.TLS != nil && c.spec.TLS.Required:
		now = desired.PortPrometheusTLS
		(*s.into)["prometheus.io/scheme"] = "https"
	}
	(*s.into)[scrapeAnnotation] = fmt.Sprint(now)
	if old == now {
		c.carry(s.to, s.from)
	} else {
		c.note(Changed, s.from, "it is %d, the port of the new pods", now)
	}
	c.spec.Inherit.Annotations = sortedKeys(c.cluster.Annotations)
}
