package brokertest

import "net/http"

// postAction is POST /api/queues/{vhost}/{queue}/actions. Mirrors are as the test says, whatever is asked.
func (s *Server) postAction(r exchange) (reply, *refusal) {
	v, refused := s.vhostOf(r.names[0])
	if refused != nil {
		return reply{}, refused
	}
	body, refused := readObject(r)
	switch {
	case refused != nil:
		return reply{}, refused
	case v.queues[r.names[1]] == nil:
		return reply{}, notFound
	case body["action"] != "sync" && body["action"] != "cancel_sync":
		return reply{}, badRequest("unknown_action")
	}
	return reply{status: http.StatusNoContent}, nil
}
