package desired

import (
	"fmt"
	"math"
	"regexp"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// Settings that decide on the probe, by their names in rabbitmq.conf and advanced.config.
var (
	// connectionLimit: RabbitMQ's own readiness check fails at the limit, which would take a full node out of the Service.
	connectionLimit = regexp.MustCompile(`(?m)(^|\{\s*)(connection_max|max_connections)\b`)
	// listenerLimit: at the limit, every version stops accepting TCP connections.
	listenerLimit = regexp.MustCompile(`(?m)(^|\{\s*)ranch_connection_max\b`)
	// movedManagement: the kubelet would not find the readiness check where it asks for it.
	movedManagement = regexp.MustCompile(`(?m)^management\.(path_prefix|tcp\.ip = [^:0])|\{\s*path_prefix\b`)
)

// sets tells whether the configuration of the nodes has a setting. It goes by the files, since a configuration may be rolled back.
func (in Input) sets(setting *regexp.Regexp) bool {
	return in.Configuration != nil && setting.MatchString(in.Configuration.files.settings())
}

// settings are all files from which a node reads settings, as one text.
func (f files) settings() string {
	return f[keyConfig] + f[keySources] + f[keyAdvanced] + f[keySecretAdvanced]
}

// readiness asks the broker where it can answer without credentials, and else whether it listens: it does so only
// after it has joined its cluster, and stops when it is drained. A node at its connection limit stays ready.
func readiness(in Input) *corev1.Probe {
	probe := &corev1.Probe{PeriodSeconds: 3, TimeoutSeconds: 3, FailureThreshold: 3, SuccessThreshold: 1}
	amqp, port, management, scheme := "amqp", PortAMQP, "management", corev1.URISchemeHTTP
	if !in.ways().plain {
		amqp, port, management, scheme = "amqps", PortAMQPS, "management-tls", corev1.URISchemeHTTPS
	}
	switch limited := in.sets(connectionLimit); {
	case in.sets(listenerLimit) || (limited && !in.Capabilities.AcceptsWhenFull):
		probe.Exec = &corev1.ExecAction{Command: listens(port)}
	case limited || in.sets(movedManagement) || !in.Capabilities.AnonymousReadyProbe:
		probe.TCPSocket = &corev1.TCPSocketAction{Port: intstr.FromString(amqp)}
	default:
		probe.HTTPGet = &corev1.HTTPGetAction{Path: "/api/health/checks/ready-to-serve-clients", Port: intstr.FromString(management),
			Scheme: scheme}
	}
	return probe
}

// listens is a command that succeeds while a socket listens on the port (state 0A). Unlike a TCP probe it needs no room in the backlog.
func listens(port int) []string {
	return []string{"grep", "-qsE", fmt.Sprintf(":%04X 0+:0000 0A ", port), "/proc/net/tcp6", "/proc/net/tcp"}
}

// startup asks the same every second until the first yes, so that a node serves as soon as it can. It never gives up: a node that repairs its
// store must not be killed for the time that it takes.
func startup(in Input) *corev1.Probe {
	probe := readiness(in)
	probe.PeriodSeconds, probe.FailureThreshold = 1, math.MaxInt32
	return probe
}
