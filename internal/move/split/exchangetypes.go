package split

import (
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// StandardTypes of exchanges exist in every RabbitMQ.
var StandardTypes = []string{"direct", "fanout", "headers", "topic"}

// PluginOf are the types of exchanges that come with a plugin.
var PluginOf = map[string]string{
	broker.DelayedType:        "rabbitmq_delayed_message_exchange",
	"x-consistent-hash":       "rabbitmq_consistent_hash_exchange",
	"x-modulus-hash":          "rabbitmq_sharding",
	"x-random":                "rabbitmq_random_exchange",
	"x-recent-history":        "rabbitmq_recent_history_exchange",
	"x-jms-topic":             "rabbitmq_jms_topic_exchange",
	"x-lvc":                   "rabbitmq_lvc_exchange",
	"x-message-deduplication": "rabbitmq_message_deduplication",
}

// PluginOfPolicy returns the plugin without which a broker rejects a policy definition; "" for none.
func PluginOfPolicy(definition map[string]any) string {
	switch {
	case FederationKey(definition) != "":
		return "rabbitmq_federation"
	case definition["shards-per-node"] != nil:
		return "rabbitmq_sharding"
	}
	return ""
}

// PluginsFor returns the plugins that these exchanges and policies need.
func PluginsFor(exchanges []broker.Exchange, policies []broker.Policy) (plugins []string) {
	for _, p := range policies {
		if name := PluginOfPolicy(p.Definition); name != "" {
			plugins = append(plugins, name)
		}
	}
	for _, e := range exchanges {
		if name := PluginOf[e.Type]; name != "" {
			plugins = append(plugins, name)
		}
	}
	slices.Sort(plugins)
	return slices.Compact(plugins)
}
