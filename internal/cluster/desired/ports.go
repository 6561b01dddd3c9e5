package desired

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// Ports of a RabbitMQ node.
const (
	PortAMQP          = 5672
	PortAMQPS         = 5671
	PortManagement    = 15672
	PortManagementTLS = 15671
	PortPrometheus    = 15692
	PortPrometheusTLS = 15691
	portEpmd          = 4369
	portDistribution  = 25672
)

// audience is who a port is for.
type audience int

const (
	forNodes audience = iota
	forClients
	forManagement
	forMonitoring
)

// listener is a port that a node listens on. Services, probes and the NetworkPolicy are made of this one table.
type listener struct {
	// name in Services: at most 15 letters.
	name     string
	port     int32
	audience audience
	// plugins any of which opens it; none for what every node has.
	plugins []string
	// tls: it is there only when the nodes have a certificate.
	tls bool
	// http begins the keys of rabbitmq.conf for its address: it takes IPv4 alone unless it is told otherwise, as no other does.
	http string
}

var (
	withMQTT   = []string{"rabbitmq_mqtt", "rabbitmq_web_mqtt", "rabbitmq_web_mqtt_examples"}
	withSTOMP  = []string{"rabbitmq_stomp", "rabbitmq_web_stomp", "rabbitmq_web_stomp_examples"}
	withStream = []string{"rabbitmq_stream", "rabbitmq_stream_management"}
)

// listeners are all ports that RabbitMQ has by default. The plugin lists follow what depends on what.
var listeners = []listener{
	{name: "epmd", port: portEpmd, audience: forNodes},
	{name: "distribution", port: portDistribution, audience: forNodes},
	{name: "amqp", port: PortAMQP, audience: forClients},
	{name: "amqps", port: PortAMQPS, audience: forClients, tls: true},
	{name: "management", port: PortManagement, audience: forManagement, http: "management"},
	{name: "management-tls", port: PortManagementTLS, audience: forManagement, tls: true, http: "management"},
	{name: "prometheus", port: PortPrometheus, audience: forMonitoring, http: "prometheus"},
	{name: "prometheus-tls", port: PortPrometheusTLS, audience: forMonitoring, tls: true, http: "prometheus"},
	{name: "mqtt", port: 1883, audience: forClients, plugins: withMQTT},
	{name: "mqtts", port: 8883, audience: forClients, plugins: withMQTT, tls: true},
	{name: "web-mqtt", port: 15675, audience: forClients, plugins: withMQTT[1:], http: "web_mqtt"},
	{name: "web-mqtt-tls", port: 15676, audience: forClients, plugins: withMQTT[1:], tls: true, http: "web_mqtt"},
	{name: "stomp", port: 61613, audience: forClients, plugins: withSTOMP},
	{name: "stomps", port: 61614, audience: forClients, plugins: withSTOMP, tls: true},
	{name: "web-stomp", port: 15674, audience: forClients, plugins: withSTOMP[1:], http: "web_stomp"},
	{name: "web-stomp-tls", port: 15673, audience: forClients, plugins: withSTOMP[1:], tls: true, http: "web_stomp"},
	{name: "stream", port: 5552, audience: forClients, plugins: withStream},
	{name: "stream-tls", port: 5551, audience: forClients, plugins: withStream, tls: true},
}

// protocol that it speaks, as RabbitMQ begins the keys of its own settings, with - for _.
func (l listener) protocol() string {
	name, cut := strings.CutSuffix(l.name, "-tls")
	if l.tls && !cut { // mqtts
		return strings.TrimSuffix(name, "s")
	}
	return name
}

// listenerKey is a key of rabbitmq.conf whose value is a port, or an address with one.
var listenerKey = regexp.MustCompile(`\.listeners\.(tcp|ssl)\.|\.(tcp|ssl)\.(port|listener)$`)

// ports are those that lines open for other hosts, each with the key of its line; "none" opens nothing.
func (f files) ports(yield func(key string, number int32) bool) {
	for line := range strings.Lines(f[keyConfig] + f[keySources]) {
		key, value, _ := strings.Cut(strings.TrimSpace(line), " = ")
		own := strings.HasPrefix(value, "127.") || strings.HasPrefix(value, "::1") || strings.HasPrefix(value, "localhost")
		number, err := strconv.ParseUint(value[strings.LastIndex(value, ":")+1:], 10, 16)
		if err == nil && number > 0 && !own && listenerKey.MatchString(key) && !yield(key, int32(number)) {
			return
		}
	}
}

// target is where the nodes listen for others: lines of their configuration may have moved it.
func (f files) target(l listener) int32 {
	begin, way := strings.ReplaceAll(l.protocol(), "-", "_")+".", map[bool]string{true: ".ssl.", false: ".tcp."}[l.tls]
	var open []int32
	for key, number := range f.ports {
		if strings.HasPrefix(key, begin) && strings.Contains(key, way) {
			open = append(open, number)
		}
	}
	if len(open) == 0 || slices.Contains(open, l.port) {
		return l.port
	}
	return open[0]
}

// openTo are the listeners of nodes with these plugins and these ways in, for any of the audiences.
func openTo(spec v1alpha1.WorkloadClusterSpec, has ways, audiences ...audience) []listener {
	enabled := plugins(spec)
	return slices.DeleteFunc(slices.Clone(listeners), func(l listener) bool {
		opened := len(l.plugins) == 0 || slices.ContainsFunc(l.plugins, func(p string) bool { return slices.Contains(enabled, p) })
		return !opened || !has.through(l) || !slices.Contains(audiences, l.audience)
	})
}

// servicePorts have no appProtocol: by it Azure's load balancers ask HTTP ports for "/", which the ports for WebSockets do not serve.
func servicePorts(has files, from []listener) []corev1.ServicePort {
	var out []corev1.ServicePort
	for _, l := range from {
		out = append(out, corev1.ServicePort{Name: l.name, Port: l.port, TargetPort: intstr.FromInt32(has.target(l)), Protocol: corev1.ProtocolTCP})
	}
	return out
}
