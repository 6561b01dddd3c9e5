package convert

import (
	"cmp"
	"strings"

	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func (c *conversion) cloudPirates(v, global *node) {
	c.cloudPiratesImage(v.get("image"), global.get("imageRegistry"))
	c.resources(v.get("resources"), size{})
	c.chartStorage(v.get("persistence"), v.get("persistence.storageClass"))
	c.spec.Pod.InitContainers = c.containers(v.get("customScripts.initContainers").list(), "spec.pod.initContainers")
	c.downloadPlugins(v.get("installPlugins"))
	c.plugins(v.get("additionalPlugins"))
	c.ports = v.get("extraPorts").list()
	c.cloudPiratesIngress(v.get("ingress"))
	c.cloudPiratesRoute(v.get("gatewayAPI.httpRoute"))
	c.note(Redundant, v.get("managementPlugin"), "Warren always enables this plugin")
	if c.spec.Nodes() > 1 && !v.get("peerDiscoveryK8sPlugin.enabled").on(false) {
		c.remark(Action, "peer discovery", "it was off, so the old pods may be separate brokers: a ClusterSplit moves the queues of one")
	}
	if auth := v.get("auth"); c.enabled(auth, true) {
		c.carry("spec.admin.secretRef", auth.get("enabled"))
		c.chartLogin(auth, "admin", auth.get("existingSecret"), auth.get("existingPasswordKey"), "password")
	} else {
		c.old.user = c.username(guest, nil)
	}
	c.oldPort(&c.old.amqpPort, v.get("service.amqpPort"))
	c.oldPort(&c.old.managementPort, v.get("service.managementPort"))
	c.standardPorts(v, desired.PortPrometheus, "metrics.port")
	c.cloudPiratesDefinitions(v.get("definitions"))

	config := v.get("config")
	c.chartWatermark(config.get("memoryHighWatermark"))
	if balancing := v.get("queueBalancing"); c.enabled(balancing, false) {
		c.carry("spec.config", balancing.get("enabled"))
		c.setting("queue_leader_locator", balancing.get("queueLeaderLocator"))
		c.cloudPiratesMembership(balancing.get("quorumQueues.continuousMembershipReconciliation"))
	}
	c.setting("log.console", config.get("logging.console.enabled"))
	c.setting("log.console.level", config.get("logging.level"))
	if file := config.get("logging.file"); c.enabled(file, false) {
		c.note(NotCarried, file, "Warren logs to the console only")
	}
	c.readConf(config.get("extraConfiguration"))
	c.advancedConfig(config.get("advancedConfiguration"))
}

func (c *conversion) cloudPiratesImage(image, globalRegistry *node) {
	registry, repository, tag := c.winner(globalRegistry, image.get("registry")), image.get("repository"), first(image.get("tag"))
	version := cmp.Or(tag.text(), c.options.AppVersion)
	c.chooseVersion(versionOf(version), tag, broker.NewestLine)
	if first(registry, repository, tag) != nil {
		name := strings.TrimPrefix(registry.text()+"/"+cmp.Or(repository.text(), "rabbitmq"), "/")
		c.keepImage(name+":"+cmp.Or(version, c.spec.Version+"-management"), registry, repository, tag)
	}
}

func (c *conversion) cloudPiratesMembership(block *node) {
	const prefix = "quorum_queue.continuous_membership_reconciliation."
	if c.enabled(block, false) {
		c.note(Redundant, block.get("enabled"), repeatsWarren)
		c.setting(prefix+"target_group_size", block.get("targetGroupSize"))
		c.setting(prefix+"interval", block.get("interval"))
		c.setting(prefix+"trigger_interval", block.get("triggerInterval"))
	}
}

func (c *conversion) cloudPiratesDefinitions(block *node) {
	if !c.enabled(block, false) {
		return
	}
	const to, key = "spec.definitionsFrom", "defs.json"
	c.carry(to, block.get("enabled"), block.get("existingConfigMapKey"), block.get("existingSecretKey"))
	c.note(Redundant, block.get("autoReload"), "Warren applies changed definitions itself")
	inline := Redundant
	switch existing := c.winner(block.get("existingConfigMap"), block.get("existingSecret")); {
	case c.templated(existing):
		c.definitionsFrom(origin{manual: "the definitions that the chart loads"}, false)
		c.carry(to, existing)
	case existing != nil:
		kind := strings.ToLower(strings.TrimPrefix(existing.key, "existing"))
		c.definitionsFrom(origin{kind: kind, name: c.name(existing, to)}, true)
	default:
		inline = Carried
		c.definitionsFrom(origin{kind: "configmap", name: c.old.service + "-definitions", key: key}, false)
	}
	for _, list := range []string{"bindings", "global_parameters", "parameters", "policies", "queues", "exchanges", "topic_permissions",
		"users", "vhosts", "permissions"} {
		c.note(inline, first(block.get(list)), "%s", map[Outcome]string{Carried: to, Redundant: overridden}[inline])
	}
}
