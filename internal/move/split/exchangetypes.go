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

// PluginsFor returns the plugins that the types of these exchanges need.
func PluginsFor(exchanges []broker.Exchange) (plugins []string) {
	for _, e := range exchanges {
		if name := PluginOf[e.Type]; name != "" {
			plugins = append(plugins, name)
		}
	}
	slices.Sort(plugins)
	return slices.Compact(plugins)
}
