package brokertest

import (
	"encoding/json"
	"maps"
	"net/http"
	"slices"
)

// VHostLimit returns a limit of a vhost, and whether that has one.
func (s *Server) VHostLimit(vhost, name string) (value int, limited bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if v := s.vhosts[vhost]; v != nil {
		value, limited = v.limits[name]
	}
	return value, limited
}

func (s *Server) listVHostLimits(exchange) (reply, *refusal) {
	replies := []map[string]any{}
	for _, name := range slices.Sorted(maps.Keys(s.vhosts)) {
		switch v := s.vhosts[name]; {
		case len(v.limits) > 0:
			replies = append(replies, map[string]any{"vhost": name, "value": v.limits})
		case s.mirrors && v.unlimited:
			replies = append(replies, map[string]any{"vhost": name, "value": []any{}})
		}
	}
	return reply{http.StatusOK, replies}, nil
}

func (s *Server) listUserLimits(exchange) (reply, *refusal) {
	replies := []map[string]any{}
	for _, name := range slices.Sorted(maps.Keys(s.users)) {
		if limits := s.users[name].limits; len(limits) > 0 {
			replies = append(replies, map[string]any{"user": name, "value": limits})
		}
	}
	return reply{http.StatusOK, replies}, nil
}

// limitsOf are the limits that a request is about; nil when there is no such vhost or user.
func (s *Server) limitsOf(r exchange, ofUser bool) map[string]int {
	switch user, vhost := s.users[r.names[0]], s.vhosts[r.names[0]]; {
	case ofUser && user != nil:
		return user.limits
	case !ofUser && vhost != nil:
		return vhost.limits
	}
	return nil
}

func (s *Server) putLimit(ofUser bool) handler {
	return func(r exchange) (reply, *refusal) {
		limits := s.limitsOf(r, ofUser)
		switch {
		case limits == nil && ofUser:
			return reply{}, badRequest("bad_request")
		case limits == nil:
			return reply{}, notFound
		}
		var body struct{ Value *int }
		if err := json.NewDecoder(r.Body).Decode(&body); err != nil || body.Value == nil {
			return reply{}, badRequest("key_missing")
		}
		limits[r.names[1]] = *body.Value
		return reply{status: http.StatusNoContent}, nil
	}
}

func (s *Server) deleteLimit(ofUser bool) handler {
	return func(r exchange) (reply, *refusal) {
		limits := s.limitsOf(r, ofUser)
		switch {
		case limits == nil && s.mirrors:
			return reply{}, crashed
		case limits == nil:
			return reply{}, notFound
		}
		delete(limits, r.names[1])
		if !ofUser {
			s.vhosts[r.names[0]].unlimited = true
		}
		return reply{status: http.StatusNoContent}, nil
	}
}
