package broker

import (
	"slices"
	"strings"
)

// The protocols that code refers to, as Wire.Family names them.
const (
	ProtocolAMQP10 = "AMQP 1.0"
	ProtocolStream = "stream"
)

// protocolPlugins are the plugins that serve clients, by protocol.
var protocolPlugins = map[string]string{
	"MQTT": "rabbitmq_mqtt", "Web MQTT": "rabbitmq_web_mqtt", "STOMP": "rabbitmq_stomp", "Web STOMP": "rabbitmq_web_stomp",
	ProtocolStream: "rabbitmq_stream", ProtocolAMQP10: "rabbitmq_amqp1_0",
}

// Family is the protocol without its revision. It is the same on every version of RabbitMQ.
func (w Wire) Family() string {
	switch {
	case strings.HasPrefix(w.Protocol, "AMQP 1"):
		return ProtocolAMQP10
	case strings.HasPrefix(w.Protocol, "AMQP 0"):
		return "AMQP 0-9-1"
	}
	return strings.TrimRight(w.Protocol, " 0123456789.-")
}

// PluginFor returns the plugin that this version needs for a family of protocols; "" for none.
func (c Capabilities) PluginFor(family string) string {
	if family == ProtocolAMQP10 && c.NativeAMQP10 {
		return ""
	}
	return protocolPlugins[family]
}

// Speaks reports whether nodes of this version with these plugins accept a family of protocols.
func (c Capabilities) Speaks(family string, plugins []string) bool {
	return c.PluginFor(family) == "" || enabled(c.PluginFor(family), plugins)
}

// Disconnects reports whether closing a connection through the management API makes its client notice. The AMQP 1.0 plugin only ends
// the session, and leaves the socket open.
func (c Capabilities) Disconnects(w Wire) bool { return c.NativeAMQP10 || w.Family() != ProtocolAMQP10 }

// ProtocolsOf returns the families of protocols that these plugins serve, sorted.
func ProtocolsOf(plugins []string) (families []string) {
	for family, plugin := range protocolPlugins {
		if enabled(plugin, plugins) {
			families = append(families, family)
		}
	}
	slices.Sort(families)
	return families
}
