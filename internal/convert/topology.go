package convert

import (
	"cmp"
	"slices"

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

const (
	usersAndVHosts = "Warren has no object for it. The ClusterSplit copies the vhosts that have queues, and the users with permissions " +
		"in them, with their passwords; declare others, and later changes, with spec.definitionsFrom"
	queuesAndExchanges = "Warren has no object for it. The ClusterSplit copies queues with their exchanges and bindings; " +
		"declare others with spec.definitionsFrom"
)

func (c *conversion) convertTopology(object *node) []Manifest {
	spec := object.get("spec")
	switch object.get("kind").text() {
	case "Policy":
		return c.policy(object)
	case "User":
		c.user(spec, object.get("status.username"))
	case "Vhost":
		c.vhost(spec)
	case "Permission", "TopicPermission":
	case "Queue", "Exchange", "Binding":
		c.note(NotCarried, object, queuesAndExchanges)
		return nil
	case "OperatorPolicy":
		c.note(NotCarried, object, "it is not converted: write a QueuePolicy with spec.hardLimits")
		return nil
	default:
		c.note(NotCarried, object, "Warren has no object for it: recreate it on the new cluster")
		return nil
	}
	c.note(NotCarried, object, usersAndVHosts)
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

func (c *conversion) user(spec, name *node) {
	for _, tag := range spec.get("tags").list() {
		if tag.text() == "administrator" {
			c.note(Changed, tag, "the ClusterSplit copies the user without the tag administrator")
		}
	}
	limits := spec.get("limits")
	if limits.set() && name.text() == "" {
		c.note(NotCarried, limits, "the user's name is only in its Secret and status: add the limits to spec.limits.users")
		return
	}
	const to = "spec.limits.users"
	user := v1alpha1.UserLimits{
		Name: name.text(), MaxConnections: c.count(limits.get("connections"), to), MaxChannels: c.count(limits.get("channels"), to),
	}
	if user.MaxConnections != nil || user.MaxChannels != nil {
		c.limits().Users = append(c.limits().Users, user)
	}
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
