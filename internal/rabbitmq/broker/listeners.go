package broker

import "strings"

// protocolOfPort names the standard ports of plugins, for a broker without statistics, which reports no protocols.
var protocolOfPort = map[string]string{
	"1883": "MQTT", "8883": "MQTT", "61613": "STOMP", "61614": "STOMP", "5552": "stream", "5551": "stream",
	"15675": "Web MQTT", "15676": "Web MQTT", "15674": "Web STOMP", "15673": "Web STOMP",
}

// BusiestListeners returns, by node, the number that connection_max limits: the connections of its busiest listener. The limit applies to
// each listener separately, and not to all of them.
func (c Capabilities) BusiestListeners(connections []Connection) map[string]int64 {
	type listener struct{ node, port string }
	sockets := map[listener]map[string]bool{}
	busiest := map[string]int64{}

	for _, connection := range connections {
		// The name is "PEER:PORT -> HOST:PORT". RabbitMQ 3 lists each session of AMQP 1.0, with its number in parentheses.
		socket, _, _ := strings.Cut(connection.Name, " (")
		port := socket[strings.LastIndex(socket, ":")+1:]
		hasSocket := strings.Contains(socket, " -> ") // unlike a shovel's connection to its own node
		if !hasSocket || !c.limitsListener(connection.Protocol, port) {
			continue
		}

		at := listener{connection.Node, port}
		if sockets[at] == nil {
			sockets[at] = map[string]bool{}
		}
		sockets[at][socket] = true
		busiest[at.node] = max(busiest[at.node], int64(len(sockets[at])))
	}
	return busiest
}

// limitsListener reports whether connection_max applies to a listener. protocol is "" if the broker does not report it.
func (c Capabilities) limitsListener(protocol, port string) bool {
	if protocol == "" {
		protocol = protocolOfPort[port]
	}

	switch {
	case strings.HasPrefix(protocol, "Web "):
		return false
	case protocol == "", strings.HasPrefix(protocol, "AMQP"):
		return true
	}
	// The versions that stop accepting sockets at the limit do so for MQTT, STOMP and streams too.
	return !c.AcceptsWhenFull
}
