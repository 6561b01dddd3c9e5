package desired

import (
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/internal/cluster/nodeops"
)

// distribution is how the nodes, and RabbitMQ's command line, find and speak to one another.
type distribution struct {
	ipv6, tls bool
	// inet is the spec's own configuration of the name resolver, as the value of a variable.
	inet string
}

func (in Input) distribution() distribution {
	tls := in.Cluster.Spec.TLS
	return distribution{ipv6: in.ipv6(), tls: tls != nil && tls.Internode, inet: withoutReferences(in.Cluster.Spec.Erlang.InetConfig)}
}

// distributionOf the nodes of a template.
func distributionOf(pod corev1.PodSpec) (out distribution) {
	for _, c := range pod.Containers {
		for _, e := range c.Env {
			if c.Name == ContainerName && e.Name == envFlags {
				out = distribution{ipv6: strings.Contains(e.Value, " inet6_"), tls: strings.Contains(e.Value, peersFile)}
			}
		}
	}
	for _, c := range pod.InitContainers {
		for _, e := range c.Env {
			if c.Name == cookieContainerName && e.Name == envInet {
				out.inet = e.Value
			}
		}
	}
	return out
}

const (
	peersFile = homeFolder + "/.peers.config"
	envFlags  = "RABBITMQ_CTL_ERL_ARGS"
	envInet   = "ERLANG_INET_CONFIG"
)

// withPeers are the flags of TLS besides its protocol. A handshake takes a busy node longer than the 7 seconds that Erlang gives it, and one that fails
// looks like a node that is down.
const withPeers = " -ssl_dist_optfile " + peersFile + " -kernel net_setuptime 15"

// flags of an Erlang. The protocol has to be there once: of two neither counts.
func (d distribution) flags() string {
	switch {
	case d.ipv6 && d.tls:
		return "-proto_dist inet6_tls" + withPeers
	case d.tls:
		return "-proto_dist inet_tls" + withPeers
	case d.ipv6:
		return "-proto_dist inet6_tcp"
	}
	return ""
}

// noBusyWait is what RabbitMQ sets for a node, but neither for its commands nor for the Erlangs that help it start. A scheduler that spins gives its CPU away at each
// turn: with two busy processes for each CPU one rabbitmqctl took 19 to 27 seconds, and 3 with this.
const noBusyWait = "+sbwt none +sbwtdcpu none +sbwtdio none"

// variables by which each command runs, and speaks to the nodes. The node has flags of its own.
func (d distribution) variables() []corev1.EnvVar {
	env := []corev1.EnvVar{{Name: "ERL_AFLAGS", Value: noBusyWait}}
	if flags := d.flags(); flags != "" {
		env = append(env, corev1.EnvVar{Name: envFlags, Value: flags})
	}
	return env
}

// resolver is what resolves of the spec needs in the environment.
func (d distribution) resolver() []corev1.EnvVar {
	if d.inet == "" {
		return nil
	}
	return []corev1.EnvVar{{Name: envInet, Value: d.inet}}
}

// resolves continues a script that has written all other lines for the name resolver: the last one counts.
func (d distribution) resolves() string {
	if d.inet == "" {
		return ""
	}
	return nodeops.InetConfig(envInet, resolverFile)
}

// writeFiles continues a script that prepares the home folder. Erlang takes a certificate with a wildcard only when it is told to match names as
// HTTPS does.
func (d distribution) writeFiles() (script string) {
	script = nodeops.InetFamily(d.ipv6, resolverFile)
	if d.tls {
		const in = certificateFolder + "/"
		script += nodeops.InternodeTLS(in+keyPeers, in+corev1.TLSCertKey, in+corev1.TLSPrivateKeyKey, peersFile)
	}
	return script
}

// certificateVolume has what the nodes serve, and check one another against.
func certificateVolume(cluster string) corev1.Volume {
	groupOnly := int32(0o440)
	return corev1.Volume{Name: volumeCertificate, VolumeSource: corev1.VolumeSource{Secret: &corev1.SecretVolumeSource{
		SecretName: CertificateSecretName(cluster), DefaultMode: &groupOnly,
	}}}
}

// The whole volume: a file of it that is mounted alone would never be renewed.
func certificateMount() corev1.VolumeMount {
	return corev1.VolumeMount{Name: volumeCertificate, MountPath: certificateFolder, ReadOnly: true}
}
