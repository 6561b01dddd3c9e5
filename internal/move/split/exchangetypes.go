package split

import (
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// StandardTypes of exchanges exist in every RabbitMQ.
var StandardTypes = []string{"direct", "fanout", "headers", "topic"}

const delayedType = "x-delayed-message"

// pluginOf are the types of exchanges that come with a plugin.
var pluginOf = map[string]string{
	delayedType:               "rabbitmq_delayed_message_exchange",
	"x-consistent-hash":       "rabbitmq_consistent_hash_exchange",
	"x-modulus-hash":          "rabbitmq_sharding",
	"x-random":                "rabbitmq_random_exchange",
	"x-recent-history":        "rabbitmq_recent_history_exchange",
	"x-jms-topic":             "rabbitmq_jms_topic_exchange",
	"x-lvc":                   "rabbitmq_lvc_exchange",
	"x-message-deduplication": "rabbitmq_message_deduplication",
}

// exchangeType checks that the target number i can have an exchange.
func (v *vhost) exchangeType(i int, e broker.Exchange) {
	sent := &v.plan.Targets[i]
	target := v.in.Targets[sent.Key]
	if e.Type == delayedType {
		v.find(DelayedMessages, v.named(e.Name)+" (for "+sent.Name+")")
	}
	if slices.Contains(StandardTypes, e.Type) || (e.Type == "x-local-random" && !target.Capabilities.MirroredQueues) { // built in from 4.0
		return
	}
	plugin := pluginOf[e.Type]
	needs := plugin
	if plugin == "" {
		needs = "the plugin for type " + e.Type
	}
	example := v.named(e.Name) + " (" + needs + " on " + sent.Name + ")"
	thirdParty := func(name string) bool { return target.Capabilities.PluginFault(name) != "" }
	switch {
	case plugin != "" && slices.Contains(target.Plugins, plugin):
	case target.Plugins == nil, plugin == "" && slices.ContainsFunc(target.Plugins, thirdParty):
		v.find(ExchangeTypeUnverified, example)
	default:
		v.find(ExchangeTypeMissing, example)
		v.holdBehind(e.Name, 1<<i, Reason{ExchangeTypeMissing, "exchange " + e.Name})
	}
}

// PluginsFor returns the plugins that the types of these exchanges need.
func PluginsFor(exchanges []broker.Exchange) (plugins []string) {
	for _, e := range exchanges {
		if name := pluginOf[e.Type]; name != "" {
			plugins = append(plugins, name)
		}
	}
	slices.Sort(plugins)
	return slices.Compact(plugins)
}
