package brokertest

import (
	"net"
	"net/http"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// getQuorumCritical answers for the node whose name the request was sent to, or else for the one that answers for all.
func (s *Server) getQuorumCritical(r exchange) (reply, *refusal) {
	asked := s.overview.Node
	host, _, _ := net.SplitHostPort(r.Host)
	for _, node := range s.runningNodes() {
		if strings.HasPrefix(host, strings.TrimPrefix(node, "rabbit@")+".") {
			asked = node
		}
	}
	var queues []map[string]any
	for name, v := range s.vhosts {
		for _, q := range v.queues {
			if q.kind != broker.Classic && s.needs(q, asked) {
				queues = append(queues, map[string]any{"name": q.name, "virtual_host": name, "type": q.kind})
			}
		}
	}
	if len(queues) == 0 {
		return reply{http.StatusOK, map[string]any{"status": "ok"}}, nil
	}
	return reply{http.StatusServiceUnavailable, map[string]any{
		"status": "failed", "reason": "There are quorum queues that would lose their quorum if the target node is shut down", "queues": queues,
	}}, nil
}

// needs tells whether a queue loses its majority with a node. One that is alone has nothing to lose by it, as the broker says.
func (s *Server) needs(q *queue, node string) bool {
	running := s.runningNodes()
	if len(running) < 2 && len(s.nodes) < 2 || !slices.Contains(q.members, node) {
		return false
	}
	online := 0
	for _, member := range q.members {
		if slices.Contains(running, member) {
			online++
		}
	}
	return online-1 <= len(q.members)/2
}
