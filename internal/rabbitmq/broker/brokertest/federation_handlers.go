package brokertest

import (
	"encoding/json"
	"maps"
	"net/http"
	"slices"
)

// upstreams is the component of the runtime parameters of federation. The fake stores them, and runs no link.
const upstreams = "federation-upstream"

// listUpstreams is GET /api/parameters/federation-upstream/VHOST.
func (s *Server) listUpstreams(r exchange) (reply, *refusal) {
	vhost := r.names[len(r.names)-1]
	v, refused := s.vhostOf(vhost)
	if refused != nil {
		return reply{}, refused
	}
	rows := []map[string]any{}
	for _, name := range slices.Sorted(maps.Keys(v.federation[upstreams])) {
		rows = append(rows, map[string]any{"vhost": vhost, "component": upstreams, "name": name, "value": v.federation[upstreams][name]})
	}
	return reply{http.StatusOK, rows}, nil
}

// putFederation is PUT /api/parameters/COMPONENT/VHOST/NAME.
func (s *Server) putFederation(r exchange) (reply, *refusal) {
	v, refused := s.vhostOf(r.names[1])
	if refused != nil {
		return reply{}, refused
	}
	var body struct {
		Value json.RawMessage `json:"value"`
	}
	if json.NewDecoder(r.Body).Decode(&body) != nil || body.Value == nil {
		return reply{}, badRequest("Validation failed")
	}
	v.federation[r.names[0]][r.names[2]] = body.Value
	return reply{status: http.StatusCreated}, nil
}

// deleteUpstream is DELETE /api/parameters/federation-upstream/VHOST/NAME.
func (s *Server) deleteUpstream(r exchange) (reply, *refusal) {
	v, refused := s.vhostOf(r.names[1])
	if refused != nil {
		return reply{}, refused
	}
	if v.federation[upstreams][r.names[2]] == nil {
		return reply{}, notFound
	}
	delete(v.federation[upstreams], r.names[2])
	return reply{status: http.StatusNoContent}, nil
}
