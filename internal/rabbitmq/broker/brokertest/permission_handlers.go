package brokertest

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
)

func (s *Server) listPermissions(exchange) (reply, *refusal) {
	return reply{http.StatusOK, sorted(s.imported.permissions)}, nil
}

// permissionsOf is GET /api/users/NAME/permissions.
func (s *Server) permissionsOf(r exchange) (reply, *refusal) {
	if s.users[r.names[0]] == nil {
		return reply{}, notFound
	}
	others := func(row map[string]any) bool { return row["user"] != r.names[0] }
	return reply{http.StatusOK, slices.DeleteFunc(sorted(s.imported.permissions), others)}, nil
}

func (s *Server) listTopicPermissions(exchange) (reply, *refusal) {
	return reply{http.StatusOK, sorted(s.imported.topics)}, nil
}

// readPermission reads the body of a PUT to …/{vhost}/{user}, which needs the expressions.
func (s *Server) readPermission(r exchange, expressions ...string) (map[string]any, *refusal) {
	if s.vhosts[r.names[0]] == nil || s.users[r.names[1]] == nil {
		return nil, badRequest("vhost_or_user_not_found")
	}
	permission := map[string]any{}
	if err := json.NewDecoder(r.Body).Decode(&permission); err != nil {
		return nil, badRequest("not_json")
	}
	for _, key := range expressions {
		if permission[key] == nil {
			return nil, badRequest("key_missing")
		}
		if _, err := regexp.Compile(fmt.Sprint(permission[key])); err != nil {
			return nil, badRequest("invalid_regexp")
		}
	}
	permission["vhost"], permission["user"] = r.names[0], r.names[1]
	return permission, nil
}

func (s *Server) putPermission(r exchange) (reply, *refusal) {
	permission, refused := s.readPermission(r, "configure", "write", "read")
	if refused != nil {
		return reply{}, refused
	}
	s.imported.permissions[keyed(permission, "user", "vhost")] = permission
	s.users[r.names[1]].permitted[r.names[0]] = true
	return reply{status: http.StatusCreated}, nil
}

func (s *Server) putTopicPermission(r exchange) (reply, *refusal) {
	permission, refused := s.readPermission(r, "write", "read")
	if refused != nil {
		return reply{}, refused
	}
	name := fmt.Sprint(permission["exchange"])
	if _, exists := s.vhosts[r.names[0]].exchanges[name]; !exists && !s.mirrors {
		return reply{}, badRequest("no_such_exchange: " + name)
	}
	s.imported.topics[keyed(permission, "user", "vhost", "exchange")] = permission
	return reply{status: http.StatusCreated}, nil
}

func (s *Server) deletePermission(r exchange) (reply, *refusal) {
	key := r.names[1] + "\x00" + r.names[0]
	if s.imported.permissions[key] == nil {
		return reply{}, notFound
	}
	delete(s.imported.permissions, key)
	delete(s.users[r.names[1]].permitted, r.names[0])
	return reply{status: http.StatusNoContent}, nil
}

// deleteTopicPermission succeeds if the user has any topic permission in the vhost.
func (s *Server) deleteTopicPermission(r exchange) (reply, *refusal) {
	for _, permission := range s.imported.topics {
		if permission["vhost"] == r.names[0] && permission["user"] == r.names[1] {
			delete(s.imported.topics, r.names[1]+"\x00"+r.names[0]+"\x00"+r.names[2])
			return reply{status: http.StatusNoContent}, nil
		}
	}
	return reply{}, notFound
}

// dropPermissions removes the permissions and topic permissions of a "user" or a "vhost".
func (s *Server) dropPermissions(field, name string) {
	for _, permissions := range []map[string]map[string]any{s.imported.permissions, s.imported.topics} {
		maps.DeleteFunc(permissions, func(_ string, permission map[string]any) bool { return permission[field] == name })
	}
}
