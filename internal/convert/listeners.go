package convert

import (
	"fmt"
	"net/netip"
	"regexp"
	"strconv"
	"strings"

	"github.com/warren-mq/warren/internal/cluster/desired"
)

var (
	pluginListener = regexp.MustCompile(`^(mqtt|stomp|stream)\.listeners\.(tcp|ssl)\.|^web_(mqtt|stomp)\.(tcp\.|ssl\.)?(port|listener)$`)
	tlsListener    = regexp.MustCompile(`(^|\.)listeners\.ssl\.|\.ssl\.(port|listener)$`)
	interfaceKey   = regexp.MustCompile(`^(management|prometheus|web_mqtt|web_stomp)\.(tcp|ssl)\.ip$|^distribution\.listener\.interface$`)
	nodePortKey    = regexp.MustCompile(`^(distribution\.listener|stream\.replication)\.port_range\.`)
)

// applyListener handles a line with a port or an address of the old nodes, and reports whether it was one.
func (c *conversion) applyListener(l line) bool {
	switch {
	case tlsListener.MatchString(l.key) && c.spec.TLS == nil:
		c.note(NotCarried, l.from, "the input has no certificate, so the new cluster has no TLS listeners: set spec.tls for them")
	case portKey.MatchString(l.key):
		c.ownListener(l)
	case pluginListener.MatchString(l.key):
		c.pluginListener(l)
	case interfaceKey.MatchString(l.key) && machineAddress(l.plain()):
		c.note(Changed, l.from, "the new pods do not have this address, and listen on all interfaces")
	case nodePortKey.MatchString(l.key) && l.plain() == "25672":
		c.note(Redundant, l.from, repeatsWarren)
	case nodePortKey.MatchString(l.key):
		c.note(Changed, l.from, "the new nodes reach each other on RabbitMQ's default ports, which Warren's NetworkPolicy opens")
	case strings.HasPrefix(l.key, "stream.advertised_") && c.spec.Adopt == nil:
		c.note(NotCarried, l.from, "it would send stream clients to the old cluster: add it to spec.config with the address of the new one")
	default:
		return false
	}
	return true
}

// machineAddress reports whether an address is that of one machine or pod.
func machineAddress(text string) bool {
	address, err := netip.ParseAddr(strings.Trim(text, "[]"))
	return err == nil && !address.IsLoopback() && !address.IsUnspecified()
}

func splitListener(value string) (address, port string) {
	i := strings.LastIndex(value, ":")
	return value[:max(i, 0)], value[i+1:]
}

// ownListener accounts for a listener of AMQP, the management API or Prometheus.
func (c *conversion) ownListener(l line) {
	ports := map[string][2]int32{
		"listeners":  {desired.PortAMQP, desired.PortAMQPS},
		"management": {desired.PortManagement, desired.PortManagementTLS},
		"prometheus": {desired.PortPrometheus, desired.PortPrometheusTLS},
	}[l.key[:strings.Index(l.key, ".")]]
	now := ports[0]
	if tlsListener.MatchString(l.key) {
		now = ports[1]
	}
	address, port := splitListener(l.plain())
	if port == fmt.Sprint(now) && desired.ClientPorts(*c.spec)[now] != "" && (address == "" || address == "0.0.0.0" || address == "::") {
		c.note(Redundant, l.from, repeatsWarren)
		return
	}
	c.movePort(port, now)
	c.note(Changed, l.from, ownPorts+", on all interfaces")
}

// pluginListener carries a listener of a plugin. Warren opens the standard TLS ports itself, and a node does not start with one twice.
func (c *conversion) pluginListener(l line) {
	c.enableOwner(l)
	address, port := splitListener(l.plain())
	number, _ := strconv.ParseUint(port, 10, 16) // 0 is no port of Warren's
	if tlsListener.MatchString(l.key) && desired.ClientPorts(*c.spec)[int32(number)] != "" {
		c.note(Redundant, l.from, "Warren opens this port, on all interfaces")
		return
	}
	if machineAddress(address) {
		l.value = port
		c.note(Changed, l.from, "the new pods do not have this address, and listen on all interfaces")
	}
	c.keepLine(l)
}
