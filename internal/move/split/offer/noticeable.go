package offer

import (
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

const (
	keyConsumerTimeout = "consumer_timeout"
	keyChannels        = "channel_max"
	keyQueueType       = "default_queue_type"

	defaultChannels = 2047
	mostChannels    = 65535
)

// effect is what another value of a setting does to a client.
type effect int

const (
	// behaviour: any other value can break it.
	behaviour effect = iota
	// limit: a lower value can break it.
	limit
	// mild: it adapts, or another check of the plan finds the clients that do not.
	mild
)

// rule describes a setting that clients can notice.
type rule struct {
	// key stands for all keys below it if it ends in a dot.
	key    string
	effect effect
	// usual is the default; "" if there is none, or if it depends on the version.
	usual string
	// family is the protocol whose clients notice it; "" for all.
	family string
}

// noticeable are the settings that a target gets from the source, and that are compared. The plan has its own checks for
// max_message_size and for the limits of nodes and vhosts. Settings that grant access are never copied.
var noticeable = []rule{
	{keyConsumerTimeout, limit, "1800000", ""},
	{keyChannels, limit, "2047", ""},
	{"consumer_max_per_channel", limit, "infinity", ""},
	{"channel_tx_message_max", limit, "", ""},
	{"message_interceptors.", behaviour, "", ""},
	{"consumer_disconnected_timeout", mild, "", ""},
	{"heartbeat", mild, "60", ""},
	{"frame_max", mild, "131072", ""},
	{"initial_frame_max", limit, "", ""},
	{"handshake_timeout", mild, "10000", ""},
	{keyQueueType, mild, "classic", ""},
	{"deprecated_features.permit.", mild, "", ""},
	{"quorum_queue.property_equivalence.", mild, "", ""},
	{"management.path_prefix", mild, "", ""},
	{"management.http.max_body_size", mild, "", ""},

	{"session_max_per_connection", limit, "", broker.ProtocolAMQP10},
	{"link_max_per_session", limit, "", broker.ProtocolAMQP10},
	{"amqp1_0.default_vhost", behaviour, "/", broker.ProtocolAMQP10},
	{"amqp1_0.convert_amqp091_headers_to_app_props", behaviour, "false", broker.ProtocolAMQP10},
	{"amqp1_0.convert_app_props_to_amqp091_headers", behaviour, "false", broker.ProtocolAMQP10},

	{"mqtt.vhost", behaviour, "/", "MQTT"},
	{"mqtt.exchange", behaviour, "amq.topic", "MQTT"},
	{"mqtt.sparkplug", behaviour, "false", "MQTT"},
	{"mqtt.disconnect_on_unauthorized", behaviour, "", "MQTT"},
	{"mqtt.retained_message_store", behaviour, "", "MQTT"},
	{"mqtt.message_interceptors.", behaviour, "", "MQTT"},
	{"mqtt.max_session_expiry_interval_seconds", behaviour, "86400", "MQTT"},
	{"mqtt.subscription_ttl", behaviour, "86400000", "MQTT"},
	{broker.KeyMQTTMailboxLimit, limit, "200", "MQTT"},
	{"mqtt.max_packet_size_unauthenticated", limit, "65536", "MQTT"},
	{broker.KeyMQTTPacketSize, mild, "", "MQTT"},
	{"mqtt.durable_queue_type", mild, "classic", "MQTT"},
	{"mqtt.prefetch", mild, "10", "MQTT"},
	{"mqtt.topic_alias_maximum", mild, "", "MQTT"},
	{"web_mqtt.ws_path", behaviour, "/ws", "Web MQTT"},
	{"web_mqtt.ws_opts.", mild, "", "Web MQTT"},

	{"stomp.default_vhost", behaviour, "/", "STOMP"},
	{"stomp.default_topic_exchange", behaviour, "amq.topic", "STOMP"},
	{"stomp.default_nack_requeue", behaviour, "true", "STOMP"},
	{"stomp.max_frame_size", limit, "", "STOMP"},
	{"web_stomp.ws_path", behaviour, "/ws", "Web STOMP"},
	{"web_stomp.ws_frame", behaviour, "text", "Web STOMP"},
	{"web_stomp.ws_opts.", mild, "", "Web STOMP"},
}

// accessKeys begin the keys that decide who can connect, and that no connection shows the use of. The plan names those that a target lacks.
var accessKeys = []string{
	"default_vhost", "proxy_protocol", "ssl_options.versions.", "ssl_options.ciphers.", "ssl_options.depth", "ssl_cert_login_san_",
	"trust_store.", "amqp1_0.default_user", "mqtt.allow_anonymous", "mqtt.default_user", "mqtt.ssl_cert_", "stomp.default_user",
	"stomp.implicit_connect", "web_stomp.use_http_auth", "management.oauth_", "management.cors.", "http_dispatch.",
}

func ruleFor(key string) (rule, bool) {
	at := slices.IndexFunc(noticeable, func(r rule) bool {
		return key == r.key || (strings.HasSuffix(r.key, ".") && strings.HasPrefix(key, r.key))
	})
	if at < 0 {
		return rule{}, false
	}
	return noticeable[at], true
}

func (r rule) concerns(c Client) bool {
	return strings.HasSuffix(c.Family, r.family) && (r.key != keyConsumerTimeout || c.Consumes)
}
