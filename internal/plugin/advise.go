package plugin

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strconv"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/advise/run"
	"github.com/warren-mq/warren/internal/advise/sample"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

func (s session) adviseCommand() *cobra.Command {
	var flags run.Flags
	command := s.onCluster(cobra.Command{
		Use:   "advise CLUSTER",
		Short: "Find what slows a cluster down, and how to fix it",
		Long: `Find what slows a cluster down or puts its messages at risk.
It reads the administrator's Secret, and reaches the nodes by port forwarding.

` + run.Help,
		Example: `  kubectl warren advise runtime
  kubectl warren advise runtime --sample 2m --html advice.html`,
	}, func(command *cobra.Command, a access, c *v1alpha1.WorkloadCluster) error {
		ctx, closeForwards := context.WithCancel(command.Context())
		defer closeForwards()
		sampler, err := s.reach(ctx, a, c)
		if err != nil {
			return err
		}
		return flags.Run(command, sampler, sample.TargetOf(c))
	})
	flags.Add(command)
	return command
}

// reach connects to a cluster as its administrator, by port forwards that end with the context.
func (s session) reach(ctx context.Context, a access, c *v1alpha1.WorkloadCluster) (sample.Sampler, error) {
	var admin corev1.Secret
	if err := a.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: desired.AdminSecretName(c.Name)}, &admin); err != nil {
		return sample.Sampler{}, fmt.Errorf("read the administrator's credentials: %w", err)
	}
	pods, err := a.pods(ctx, c)
	if err != nil {
		return sample.Sampler{}, err
	}
	return s.sampler(c, &admin, pods, func(pod corev1.Pod, port uint16) (string, error) {
		open, err := a.forward(ctx, pod, 0, port)
		return fmt.Sprintf("localhost:%d", open.port), err
	})
}

// forwarder returns a local address that leads to a port of a pod.
type forwarder func(pod corev1.Pod, port uint16) (string, error)

// sampler reads the management API of one ready pod, and the Prometheus endpoints of all. Certificates are verified against the names
// that the nodes have in Kubernetes.
func (s session) sampler(c *v1alpha1.WorkloadCluster, admin *corev1.Secret, pods []corev1.Pod, forward forwarder) (sample.Sampler, error) {
	out := sample.Sampler{Now: s.Now, Wait: sample.Sleep}
	if pods = slices.DeleteFunc(slices.Clone(pods), func(pod corev1.Pod) bool { return !gate.HasReadyCondition(pod) }); len(pods) == 0 {
		return out, fmt.Errorf("no node of %s is ready: check %s", c.Name, call("status", c))
	}
	target, err := observe.Target(c, admin)
	if err != nil {
		return out, err
	}
	management, err := url.Parse(target.URL)
	if err != nil {
		return out, err
	}
	t := tunnel{forward: forward, pods: map[string]corev1.Pod{management.Hostname(): pods[0]}, roots: x509.NewCertPool()}
	port := desired.PortPrometheus
	if t.roots.AppendCertsFromPEM([]byte(target.CABundle)) {
		port = desired.PortPrometheusTLS
	}
	for _, pod := range pods {
		host := desired.NodeHost(c.Namespace, c.Name, pod.Name)
		t.pods[host], out.Prometheus = pod, append(out.Prometheus, fmt.Sprintf("http://%s:%d", host, port))
	}
	connector := s.Connector(t.dial)
	out.Scraper = connector
	out.API, err = connector.Connect(target)
	return out, err
}

// tunnel connects to pods by their host names.
type tunnel struct {
	forward forwarder
	pods    map[string]corev1.Pod
	roots   *x509.CertPool
}

// dial opens a port forward for each connection, because a forward does not survive a reset connection. It adds TLS on the Prometheus
// port, since a Connector verifies those endpoints against the system's CAs.
func (t tunnel) dial(ctx context.Context, network, address string) (net.Conn, error) {
	host, portText, err := net.SplitHostPort(address)
	port, portErr := strconv.ParseUint(portText, 10, 16)
	pod, known := t.pods[host]
	if err != nil || portErr != nil || !known {
		return nil, fmt.Errorf("%s is not an address of this cluster", address)
	}
	local, err := t.forward(pod, uint16(port))
	if err != nil {
		return nil, err
	}
	connection, err := (&net.Dialer{}).DialContext(ctx, network, local)
	if err != nil || port != desired.PortPrometheusTLS {
		return connection, err
	}
	return tls.Client(connection, &tls.Config{RootCAs: t.roots, ServerName: host, MinVersion: tls.VersionTLS12}), nil
}
