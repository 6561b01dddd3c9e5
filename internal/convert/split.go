package convert

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// unknownNamespace stands in addresses if neither the input nor the options have a namespace.
const unknownNamespace = "NAMESPACE"

// split moves all queues to the new cluster, with their types. Relays forward what applications publish on the other cluster.
func (c *conversion) split() *v1alpha1.ClusterSplit {
	c.checkNeighbours()
	c.enableRelays()
	c.keepTransientQueues()
	c.keepLargeMessages()
	c.remark(Changed, "address", "clients connect to the Service %s instead of %s. The new cluster has the plugins for the move, "+
		"a PodDisruptionBudget and a NetworkPolicy, and prefers to spread its pods over Kubernetes nodes", c.cluster.Name, c.old.service)
	out := &v1alpha1.ClusterSplit{
		TypeMeta:   typeMeta("ClusterSplit"),
		ObjectMeta: metav1.ObjectMeta{Name: c.cluster.Name, Namespace: c.cluster.Namespace},
		Spec: v1alpha1.ClusterSplitSpec{
			Source: v1alpha1.SplitSource{ConnectionSecretRef: &v1alpha1.LocalSecretReference{Name: c.sourceSecret()}},
			Classes: []v1alpha1.SplitClass{{
				Name: c.spec.WorkloadClass, Queues: []string{".*"}, QueueType: v1alpha1.SplitToClassic,
				Target: v1alpha1.SplitTarget{ClusterRef: &v1alpha1.PolicyClusterReference{Name: c.cluster.Name}},
			}},
		},
	}
	c.remark(Action, "ClusterSplit "+out.Name, "no queue moves until you set its spec.approvedPlan to status.plan.hash. When its condition "+
		"Moved is True and no application connects to the old cluster, set spec.sourceRetention. Keep the old cluster until the condition "+
		"OldQueuesRemoved is True: removing it may delete its volumes")
	return out
}

// enableRelays gives the new cluster the plugins of a split with relays, and names those that the old one lacks.
func (c *conversion) enableRelays() {
	// So far, the new cluster has the plugins of the old one.
	onBoth := func(plugin string) bool { return slices.Contains(c.spec.Plugins, plugin) }
	if lacking := slices.DeleteFunc(split.LinkPlugins(), onBoth); len(lacking) > 0 {
		c.remark(Action, "plugins of the old cluster", "enable %s there before you approve the ClusterSplit. It needs them for queues with a "+
			"TTL, an expiry or a delivery limit in their arguments, and for temporary subscribers. rabbitmq-plugins enable on each node "+
			"needs no restart", strings.Join(lacking, ", "))
	}

	// Events contain the passwords of links, so they go to a vhost that only Warren reads. Events that applications use stay where they are.
	placesEvents := slices.ContainsFunc(c.spec.Config, func(l v1alpha1.ConfigLine) bool { return l.Key == broker.KeyEventVHost })
	if !onBoth(broker.EventPlugin) && !placesEvents {
		c.spec.Config = append(c.spec.Config, v1alpha1.ConfigLine{Key: broker.KeyEventVHost, Value: broker.PrivateEventVHost})
	}

	for _, plugin := range split.RelayPlugins() {
		c.enable(plugin)
	}
}

func (c *conversion) sourceSecret() string {
	if c.old.namespace == "" {
		c.remark(Action, "namespace", "the input has none: replace %s in the addresses, or pass --namespace", unknownNamespace)
	}
	host := desired.ClientHost(cmp.Or(c.old.namespace, unknownNamespace), c.old.service)
	scheme, management, amqp := "http", c.old.managementPort, c.old.amqpPort
	if c.old.tlsOnly {
		scheme, management, amqp = "https", fmt.Sprint(desired.PortManagementTLS), fmt.Sprint(desired.PortAMQPS)
		c.store("source", "ca.crt", c.old.ca)
	}
	c.store("source", "managementUri", origin{literal: fmt.Sprintf("%s://%s:%s%s", scheme, host, management, c.old.pathPrefix)})
	if amqp != fmt.Sprint(desired.PortAMQP) {
		c.store("source", "hosts", origin{literal: host + ":" + amqp})
	}
	c.store("source", "username", c.old.user)
	return c.store("source", "password", c.old.password)
}

// checkNeighbours blocks a new cluster that the old one's objects would take for their own.
func (c *conversion) checkNeighbours() {
	switch {
	case c.cluster.Namespace != c.old.namespace:
		c.remark(Action, "namespace "+c.cluster.Namespace, "copy the existing Secrets and ConfigMaps that the manifests reference to it")
	case c.cluster.Name == c.old.service:
		c.remark(Blocker, "name", "both clusters would claim the same Services and volumes: choose another --name, or a --target-namespace")
	case labels.SelectorFromSet(c.old.selector).Matches(labels.Set(c.newLabels())):
		c.remark(Blocker, "labels", "the old Services select %s, which the new pods have too, so clients of the old cluster would reach "+
			"the new one: create it in another namespace, with --target-namespace", labels.Set(c.old.selector))
	}
}

// keepTransientQueues permits what the old version did by default and the new one does not.
func (c *conversion) keepTransientQueues() {
	key := broker.PermitKey("transient_nonexcl_queues")
	if c.old.version == nil || c.can.TransientQueues ||
		slices.ContainsFunc(c.spec.Config, func(l v1alpha1.ConfigLine) bool { return l.Key == key }) {
		return
	}
	if old, err := broker.CapabilitiesOf(*c.old.version); err == nil && old.TransientQueues {
		c.spec.Config = append(c.spec.Config, v1alpha1.ConfigLine{Key: key, Value: "true"})
		c.remark(Changed, key, "added, so that clients can still declare queues that are not durable")
	}
}

// keepLargeMessages gives the new cluster the default max_message_size of the old version, if that is higher than its own.
func (c *conversion) keepLargeMessages() {
	const key = "max_message_size"
	if c.old.version == nil || slices.ContainsFunc(c.spec.Config, func(l v1alpha1.ConfigLine) bool { return l.Key == key }) {
		return
	}
	if old, err := broker.CapabilitiesOf(*c.old.version); err == nil && old.MaxMessageSize > c.can.MaxMessageSize {
		c.spec.Config = append(c.spec.Config, v1alpha1.ConfigLine{Key: key, Value: fmt.Sprint(old.MaxMessageSize)})
		c.remark(Changed, key, "added, so that the new cluster accepts every message that the old one does")
	}
}
