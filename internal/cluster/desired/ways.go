package desired

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// ways into a node: ports without TLS, ports with it, or both.
type ways struct{ plain, tls bool }

// through tells whether a listener is open to these ways. TLS between nodes is another thing.
func (w ways) through(l listener) bool {
	return l.audience == forNodes || l.tls && w.tls || !l.tls && w.plain
}

// waysOf a pod that there is.
func waysOf(pod corev1.Pod) ways {
	has := func(name string) bool {
		return slices.ContainsFunc(pod.Spec.Containers, func(c corev1.Container) bool {
			return c.Name == ContainerName && slices.ContainsFunc(c.Ports, func(p corev1.ContainerPort) bool { return p.Name == name })
		})
	}
	if !has("amqps") {
		return ways{plain: true}
	}
	return ways{plain: has("amqp"), tls: true}
}

const (
	lineTLS     = "listeners.ssl.default"
	lineNoPlain = "listeners.tcp"
)

// ways that a configuration opens. What goes with them in pods and Services is told by its files and not by the spec: a configuration may be
// taken back.
func (f files) ways() ways {
	return ways{
		tls:   strings.Contains(f[keyConfig], "\n"+lineTLS+" = "),
		plain: !strings.Contains(f[keyConfig], "\n"+lineNoPlain+" = none\n"),
	}
}

func (in Input) ways() ways {
	if in.Configuration == nil {
		return ways{plain: true}
	}
	return in.Configuration.files.ways()
}
