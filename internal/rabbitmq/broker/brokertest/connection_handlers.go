package brokertest

import (
	"fmt"
	"maps"
	"net/http"
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Clients play the connections of a user to a vhost: closed is called when the API ends them, whatever the vhost.
func (s *Server) Clients(user, vhost string, closed func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.clients[user] = clients{vhost, closed}
}

// SetConnections replaces the connections that are listed beside those of Clients.
func (s *Server) SetConnections(connections []broker.Connection) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.connections = connections
}

type clients struct {
	vhost  string
	closed func()
}

// listConnections is GET /api/connections, whole or in one page.
func (s *Server) listConnections(r exchange) (reply, *refusal) {
	items := []map[string]any{}
	for _, user := range slices.Sorted(maps.Keys(s.clients)) {
		items = append(items, map[string]any{"name": user + " 1", "user": user, "vhost": s.clients[user].vhost, "state": "running"})
	}
	for _, c := range s.connections {
		items = append(items, map[string]any{"name": c.Name, "node": c.Node, "protocol": c.Protocol, "state": "running"})
	}
	if !r.URL.Query().Has("page") {
		return reply{http.StatusOK, items}, nil
	}
	return reply{http.StatusOK, map[string]any{"items": items, "page": 1, "page_count": 1, "total_count": len(items)}}, nil
}

// listUserConnections is GET /api/connections/username/{user}.
func (s *Server) listUserConnections(r exchange) (reply, *refusal) {
	items := []map[string]string{}
	if of, has := s.clients[r.names[1]]; has {
		items = append(items, map[string]string{"name": r.names[1] + " 1", "user": r.names[1], "vhost": of.vhost})
	}
	return reply{http.StatusOK, items}, nil
}

// disconnect is DELETE /api/connections/username/{user}. It is a success for users who have none, and for those who do not exist.
func (s *Server) disconnect(r exchange) (reply, *refusal) {
	if of, has := s.clients[r.names[1]]; has {
		of.closed()
	}
	return reply{status: http.StatusNoContent}, nil
}

// closeConnection is DELETE /api/connections/{name}. The first consumers of all queues share a connection, and so on.
func (s *Server) closeConnection(r exchange) (reply, *refusal) {
	found := false
	for _, v := range s.vhosts {
		for _, q := range v.queues {
			for i := range q.consumers {
				if connectionOf(i) == r.names[0] {
					q.ready, q.unacknowledged, q.consumers, found = q.ready+q.unacknowledged, 0, q.consumers-1, true
				}
			}
		}
	}
	if !found {
		return reply{}, notFound
	}
	return reply{status: http.StatusNoContent}, nil
}

// connectionOf is the name of the connection of a queue's consumer number i.
func connectionOf(i int64) string { return fmt.Sprintf("10.0.0.1:%d -> 10.0.0.2:5672", 50001+i) }

// listPermitted is GET /api/vhosts/{vhost}/permissions.
func (s *Server) listPermitted(r exchange) (reply, *refusal) {
	if s.vhosts[r.names[0]] == nil {
		return reply{}, notFound
	}
	rows := []map[string]any{}
	for _, name := range slices.Sorted(maps.Keys(s.users)) {
		if s.users[name].permitted[r.names[0]] {
			rows = append(rows, map[string]any{"user": name, "vhost": r.names[0], "configure": ".*", "write": ".*", "read": ".*"})
		}
	}
	return reply{http.StatusOK, rows}, nil
}

// listChannels is GET /api/vhosts/{vhost}/channels. The clients of this server have none.
func (s *Server) listChannels(r exchange) (reply, *refusal) {
	if s.vhosts[r.names[0]] == nil {
		return reply{}, notFound
	}
	return reply{http.StatusOK, []map[string]any{}}, nil
}
