package convert

import (
	"cmp"
	"slices"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// owns reports whether an object of the topology operator is about this cluster. One that uses a connection Secret can only be
// assigned if the input has no other cluster.
func (c *conversion) owns(object *node, only bool) bool {
	reference := object.get("spec.rabbitmqClusterReference")
	if !reference.get("name").set() {
		return only && (c.helm || c.old.service == "")
	}
	namespace := cmp.Or(reference.get("namespace").text(), object.get("metadata.namespace").text(), c.options.Namespace)
	return reference.get("name").text() == c.old.service && (namespace == c.old.namespace || namespace == "" || c.old.namespace == "")
}

const queuesAndExchanges = "Warren has no object for it. The ClusterSplit copies queues with their exchanges and bindings; " +
	"declare others with spec.definitionsFrom, or recreate the object with the Secret of a WorkloadUser's topologyOperatorSecret"

func (c *conversion) convertTopology(object *node) []Manifest {
	spec := object.get("spec")
	switch object.get("kind").text() {
	case "Policy":
		return c.policy(object)
	case "Vhost":
		c.vhost(spec)
	case "User", "Permission", "TopicPermission": // convertUsers joins them
	case "Queue", "Exchange", "Binding":
		c.note(NotCarried, object, queuesAndExchanges)
	case "OperatorPolicy":
		c.note(NotCarried, object, "it is not converted: write a QueuePolicy with spec.hardLimits")
	default:
		c.note(NotCarried, object, "Warren has no object for it: recreate it on the new cluster")
	}
	return nil
}

// count reads a limit; a negative one means none.
func (c *conversion) count(n *node, to string) *int32 {
	if limit := c.integer(n, to); limit != nil && *limit >= 0 {
		return limit
	}
	return nil
}

func (c *conversion) limits() *v1alpha1.LimitsSpec {
	c.spec.Limits = cmp.Or(c.spec.Limits, &v1alpha1.LimitsSpec{})
	return c.spec.Limits
}

func (c *conversion) vhost(spec *node) {
	const to = "spec.limits.vhosts"
	name, limits := spec.get("name").text(), spec.get("limits")
	vhost := v1alpha1.VHostLimits{
		Name: name, MaxConnections: c.count(limits.get("connections"), to), MaxQueues: c.count(limits.get("queues"), to),
	}
	if vhost.MaxConnections != nil || vhost.MaxQueues != nil {
		c.limits().VHosts = append(c.limits().VHosts, vhost)
	}
	kind := spec.get("defaultQueueType")
	wanted := map[string]v1alpha1.DefaultQueueType{"quorum": v1alpha1.DefaultQuorum, "classic": v1alpha1.DefaultClassic}[kind.text()]
	if wanted == "" || (c.spec.Defaults != nil && c.spec.Defaults.QueueType != wanted) {
		c.note(NotCarried, first(kind), "spec.defaults has one queue type, quorum or classic, for all of its vhosts")
		return
	}
	c.spec.Defaults = cmp.Or(c.spec.Defaults, &v1alpha1.ClusterDefaults{QueueType: wanted})
	if !slices.Contains(c.spec.Defaults.VHosts, name) {
		c.spec.Defaults.VHosts = append(c.spec.Defaults.VHosts, name)
	}
	c.carry("spec.defaults", kind)
}

const allowedNamespacesKey = "rabbitmq.com/topology-allowed-namespaces"

// allowedNamespaces lets the namespaces that had users and policies on the old cluster have them on the new one.
func (c *conversion) allowedNamespaces(list *node) {
	access := &c.spec.Access
	for namespace := range strings.FieldsSeq(strings.ReplaceAll(c.name(list, "spec.access"), ",", " ")) {
		access.PolicyNamespaces = appendNew(access.PolicyNamespaces, namespace)
		access.UserNamespaces = appendNew(access.UserNamespaces, namespace)
	}
}
