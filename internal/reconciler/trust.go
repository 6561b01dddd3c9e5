package reconciler

import (
	"context"
	"fmt"
	"net"
	"net/url"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/move/link/encryption"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// TLSOffer returns how the nodes of runner could connect to peer with TLS. namespace is that of the object that connects them.
func TLSOffer(ctx context.Context, r observe.Reader, namespace string, peer, runner End) (encryption.Offer, error) {
	hosts, err := tlsHosts(ctx, peer, runner)
	if err != nil || hosts == nil {
		return encryption.Offer{}, err
	}
	out := encryption.Offer{Hosts: hosts, Required: peer.Where.TLS}
	serves := peer.Where.Name + " offers TLS"
	if out.Required {
		serves = peer.Where.Name + " requires TLS"
	}

	c := runner.At.Cluster
	if c == nil {
		out.File = runner.Target().AuthoritiesFile
		if out.File == "" {
			out.Lacking = fmt.Sprintf("%s, and the nodes of %s, which Warren does not manage, cannot verify its certificate: put its CA "+
				"certificate in a file on each node and set authoritiesFile in Secret %s", serves, runner.Where.Name, runner.At.Secret)
		}
		return out, nil
	}

	key := desired.AuthorityKey(namespace, peer.At.Key)
	out.File = desired.AuthorityFile(key)
	out.Mounted = true

	var distributed corev1.ConfigMap
	name := desired.AuthoritiesName(c.Name)
	if err := r.Cached.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: name}, &distributed); client.IgnoreNotFound(err) != nil {
		return out, fmt.Errorf("get ConfigMap %s: %w", name, err)
	}
	var pods corev1.PodList
	if err := r.ListOf(ctx, c, &pods, client.MatchingLabels(desired.SelectorLabels(c.Name))); err != nil {
		return out, err
	}
	for _, pod := range pods.Items {
		if !desired.HasAuthorities(pod) {
			out.Lacking = fmt.Sprintf("%s, and pod %s was created without the mount for its CA certificate: the pod must be recreated "+
				"(see the UpdatePending condition of %s)", serves, pod.Name, c.Name)
		}
	}

	switch authority := peer.Target().CABundle; {
	case authority == "" && peer.At.Cluster != nil:
		out.Pending = serves + ", and not all its nodes serve it yet"
	case authority == "":
		out.Lacking = fmt.Sprintf("%s, and Secret %s has no ca.crt, so the nodes of %s cannot verify its certificate: add ca.crt to the Secret",
			serves, peer.At.Secret, runner.Where.Name)
	case distributed.Data[key] != authority:
		out.Pending = fmt.Sprintf("%s, and the nodes of %s do not have its CA certificate yet; Warren is distributing it", serves, runner.Where.Name)
	}
	return out, nil
}

// tlsHosts returns the addresses at which a cluster serves AMQP with TLS; nil for none.
func tlsHosts(ctx context.Context, peer, runner End) ([]string, error) {
	if peer.Where.TLS {
		return peer.Where.Hosts, nil
	}

	// A WorkloadCluster publishes its CA certificate once all its nodes serve TLS.
	hasCA := peer.Target().CABundle != ""
	if peer.At.Cluster != nil {
		if !peer.Where.AlsoTLS || !hasCA {
			return nil, nil
		}
		return withPort(peer.Where.Hosts, desired.PortAMQPS), nil
	}

	facts, _, err := peer.Facts(ctx)
	verifiable := hasCA || runner.Target().AuthoritiesFile != ""
	switch {
	case err != nil:
		return nil, err
	case facts.TLSPort == nil && verifiable: // the listeners are unknown, so a trial has to show it
		return withPort(peer.Where.Hosts, desired.PortAMQPS), nil
	case facts.TLSPort == nil || *facts.TLSPort == 0:
		return nil, nil
	}
	return withPort(peer.Where.Hosts, *facts.TLSPort), nil
}

func withPort(hosts []string, port int) (out []string) {
	for _, host := range hosts {
		address := url.URL{Host: strings.TrimSpace(host)}
		out = append(out, net.JoinHostPort(address.Hostname(), strconv.Itoa(port)))
	}
	return out
}
