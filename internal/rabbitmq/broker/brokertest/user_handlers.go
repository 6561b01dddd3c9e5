package brokertest

import (
	"encoding/json"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// account is a user. One without a known password lets anybody in who names it, unless SetCredentials was called.
type account struct {
	tags     []string
	password *string
	limits   map[string]int
	// permitted are vhosts in which the user may do all.
	permitted map[string]bool
}

func newAccount(tags ...string) *account {
	return &account{tags: tags, limits: map[string]int{}, permitted: map[string]bool{}}
}

func firstUsers() map[string]*account {
	return map[string]*account{"guest": newAccount("administrator")}
}

// SetCredentials makes the server refuse all others with 401, up to those that a user is given by the API.
func (s *Server) SetCredentials(username, password string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.username, s.password = username, password
	for _, other := range s.users {
		other.password = nil
	}
	if s.users[username] == nil {
		s.users[username] = newAccount()
	}
	s.users[username].tags, s.users[username].password = []string{"administrator"}, &password
}

// Accepts tells whether the credentials are those of an administrator.
func (s *Server) Accepts(username, password string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.refuses(username, password) == ""
}

// refuses says why the management API is not open to the credentials, or "".
func (s *Server) refuses(username, password string) string {
	user, strict := s.users[username], s.username != ""
	known := user != nil && user.password != nil
	manages := func(tag string) bool {
		return slices.Contains([]string{"administrator", "monitoring", "policymaker", "management"}, tag)
	}
	switch {
	case strict && !known, known && *user.password != password:
		if s.mirrors {
			return "Login failed"
		}
		return "Not_Authorized"
	case known && !slices.ContainsFunc(user.tags, manages):
		return "Not management user"
	}
	return ""
}

// words are the tags of a list with commas between them, as requests have it.
func words(text string) []string {
	if text == "" {
		return nil
	}
	return strings.Split(text, ",")
}

func (s *Server) userReply(name string) map[string]any {
	user := map[string]any{"name": name, "password_hash": "", "tags": list(s.users[name].tags), "limits": s.users[name].limits}
	maps.Copy(user, s.imported.hashes[name])
	return user
}

func (s *Server) getWhoAmI(r exchange) (reply, *refusal) {
	username, _, _ := r.BasicAuth()
	tags := []string{"administrator"}
	if user := s.users[username]; user != nil {
		tags = list(user.tags)
	}
	return reply{http.StatusOK, map[string]any{"name": username, "tags": tags}}, nil
}

func (s *Server) listUsers(exchange) (reply, *refusal) {
	replies := make([]map[string]any, 0, len(s.users))
	for _, name := range slices.Sorted(maps.Keys(s.users)) {
		replies = append(replies, s.userReply(name))
	}
	return reply{http.StatusOK, replies}, nil
}

func (s *Server) getUser(r exchange) (reply, *refusal) {
	if s.users[r.names[0]] == nil {
		return reply{}, notFound
	}
	return reply{http.StatusOK, s.userReply(r.names[0])}, nil
}

// protects returns the refusal of a write to a protected user; nil for any other.
func (s *Server) protects(name string) *refusal {
	if user := s.users[name]; user != nil && s.caps.ProtectsUsers && slices.Contains(user.tags, broker.ProtectedTag) {
		return badRequest("Protected users cannot be modified via the HTTP API")
	}
	return nil
}

func (s *Server) putUser(r exchange) (reply, *refusal) {
	if refused := s.protects(r.names[0]); refused != nil {
		return reply{}, refused
	}
	var body struct {
		Tags, Password *string
		Hash           string `json:"password_hash"`
		Hashing        string `json:"hashing_algorithm"`
	}
	if err := json.NewDecoder(r.Body).Decode(&body); err != nil || body.Tags == nil {
		return reply{}, badRequest("key_missing")
	}
	status := http.StatusNoContent
	if s.users[r.names[0]] == nil {
		status, s.users[r.names[0]] = http.StatusCreated, newAccount()
	}
	user := s.users[r.names[0]]
	user.tags, user.password = words(*body.Tags), body.Password
	delete(s.imported.hashes, r.names[0])
	if body.Password != nil {
		s.imported.hashes[r.names[0]] = map[string]any{"password_hash": hashOf("salt", *body.Password)}
	} else if body.Hash != "" {
		s.imported.hashes[r.names[0]] = map[string]any{"password_hash": body.Hash, "hashing_algorithm": body.Hashing}
	}
	return reply{status: status}, nil
}

func (s *Server) deleteUser(r exchange) (reply, *refusal) {
	if s.users[r.names[0]] == nil {
		return reply{}, notFound
	}
	if refused := s.protects(r.names[0]); refused != nil {
		return reply{}, refused
	}
	delete(s.users, r.names[0])
	delete(s.imported.hashes, r.names[0])
	s.dropPermissions("user", r.names[0])
	return reply{status: http.StatusNoContent}, nil
}

// MayEnter tells whether a user was permitted to do all in a vhost.
func (s *Server) MayEnter(user, vhost string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.imported.permissions[user+"\x00"+vhost] != nil
}
