package management

import (
	"context"
	"encoding/json"
	"net"
	"net/http"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// QuorumCritical implements broker.NodeReader. One node's silence says nothing about the others, so it counts for none of them.
func (c *client) QuorumCritical(ctx context.Context, host string) (bool, error) {
	base := *c.base
	if host != "" {
		base.Host = host
		if port := c.base.Port(); port != "" {
			base.Host = net.JoinHostPort(host, port)
		}
	}
	request := call{op: "check whether the node is quorum-critical", method: http.MethodGet, path: at("health", "checks", "node-is-quorum-critical")}
	got, err := c.sendAnyway(ctx, request, request.path.onto(&base, nil))
	if err != nil {
		return false, err
	}
	var said struct {
		Status string `json:"status"`
	}
	switch err := json.Unmarshal(got.body, &said); {
	case err == nil && got.status == http.StatusOK && said.Status == "ok":
		return false, nil
	case err == nil && got.status == http.StatusServiceUnavailable && said.Status == "failed":
		return true, nil
	}
	return false, failure(request.op, got)
}

var _ broker.NodeReader = (*client)(nil)
