package plugin

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/tools/portforward"
	"k8s.io/client-go/transport/spdy"
	streamhttp "k8s.io/streaming/pkg/httpstream"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/gate"
)

func (s session) manageCommand() *cobra.Command {
	port := uint16(desired.PortManagement)
	command := s.onCluster(cobra.Command{
		Use:   "manage CLUSTER",
		Short: "Forward a local port to the management UI",
		Long: `Forward a local port to the management UI of a ready node, through the API server, until you stop the command.

A cluster that requires TLS serves its own certificate, which is not valid for localhost, so the browser shows a warning.`,
		Example: `  kubectl warren manage runtime
  kubectl warren manage runtime --port 0   # any free port`,
	}, func(command *cobra.Command, a access, c *v1alpha1.WorkloadCluster) error {
		pods, err := a.pods(command.Context(), c)
		if err != nil {
			return err
		}
		i := slices.IndexFunc(pods, gate.HasReadyCondition)
		if i < 0 {
			return fmt.Errorf("no node of %s is ready: check %s", c.Name, call("status", c))
		}
		scheme, remote := managementOf(pods[i])
		way, err := a.forward(command.Context(), pods[i], port, remote)
		if err != nil {
			return fmt.Errorf("%w; if local port %d is in use, --port 0 picks a free one", err, port)
		}
		fmt.Fprintf(command.OutOrStdout(), "%s://localhost:%d is forwarded to %s until you press Ctrl-C\ncredentials: %s\n", scheme, way.port, pods[i].Name, call("credentials", c))
		return <-way.ended
	})
	command.Flags().Uint16VarP(&port, "port", "p", port, "local port; 0 picks a free one")
	return command
}

// managementOf a pod is the port of its management pages: the one without TLS while there is one, since the way to it is encrypted by Kubernetes.
func managementOf(pod corev1.Pod) (scheme string, port uint16) {
	for _, container := range pod.Spec.Containers {
		for _, p := range container.Ports {
			if container.Name == desired.ContainerName && p.ContainerPort == desired.PortManagement {
				return "http", desired.PortManagement
			}
		}
	}
	return "https", desired.PortManagementTLS
}

// way is an open way to a port of a pod.
type way struct {
	// port of this machine.
	port uint16
	// ended gets why it has ended; nil when the context did.
	ended <-chan error
}

// forward opens a way from a port of this machine, or any with 0, until the context ends.
func (a access) forward(ctx context.Context, pod corev1.Pod, local, remote uint16) (way, error) {
	dialer, err := a.dialer(pod)
	if err != nil {
		return way{}, err
	}
	isReady, ended := make(chan struct{}), make(chan error, 1)
	forwarder, err := portforward.NewOnAddressesForStreamingWithContext(ctx, dialer, []string{"localhost"}, []string{fmt.Sprintf("%d:%d", local, remote)}, isReady, io.Discard, io.Discard)
	if err != nil {
		return way{}, err
	}
	go func() {
		err := forwarder.ForwardPorts()
		if errors.Is(err, portforward.ErrLostConnectionToPod) {
			err = fmt.Errorf("the port forward to %s was closed, possibly because the node restarted: run the command again", pod.Name)
		}
		if ctx.Err() != nil {
			err = nil
		}
		ended <- err
	}()
	select {
	case err := <-ended:
		if err == nil {
			err = ctx.Err()
		}
		return way{}, fmt.Errorf("forward to port %d of %s: %w", remote, pod.Name, err)
	case <-isReady:
	}
	ports, err := forwarder.GetPorts()
	if err != nil {
		return way{}, err
	}
	return way{port: ports[0].Local, ended: ended}, nil
}

// dialer speaks to the kubelet of a pod as kubectl does: through a websocket, and the older way where a proxy or API server does not let that through.
func (a access) dialer(pod corev1.Pod) (streamhttp.Dialer, error) {
	url := a.kube.CoreV1().RESTClient().Post().Resource("pods").Namespace(pod.Namespace).Name(pod.Name).SubResource("portforward").URL()
	transport, upgrader, err := spdy.RoundTripperFor(a.config)
	if err != nil {
		return nil, err
	}
	tunnel, err := portforward.NewSPDYOverWebsocketDialerForStreaming(url, a.config)
	if err != nil {
		return nil, err
	}
	older := spdy.NewDialerForStreaming(upgrader, &http.Client{Transport: transport}, http.MethodPost, url)
	return portforward.NewFallbackDialerForStreaming(tunnel, older, func(err error) bool {
		return streamhttp.IsUpgradeFailure(err) || streamhttp.IsHTTPSProxyError(err)
	}), nil
}
