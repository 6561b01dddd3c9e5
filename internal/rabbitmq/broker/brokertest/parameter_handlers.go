package brokertest

import (
	"encoding/json"
	"maps"
	"net/http"
	"net/url"
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func (s *Server) parameterReply(name string) map[string]any {
	return map[string]any{"name": name, "value": s.parameters[name]}
}

func (s *Server) listParameters(exchange) (reply, *refusal) {
	replies := make([]map[string]any, 0, len(s.parameters))
	for _, name := range slices.Sorted(maps.Keys(s.parameters)) {
		replies = append(replies, s.parameterReply(name))
	}
	return reply{http.StatusOK, replies}, nil
}

// AddShovel declares one without HTTP.
func (s *Server) AddShovel(shovel broker.Shovel) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.shovels = append(s.shovels, shovel)
}

// RunShovels brings what is in queues of from to queues of this server, by the shovels that it has. Their declaration moves nothing by itself.
func (s *Server) RunShovels(from *Server) {
	s.mu.Lock()
	shovels := slices.Clone(s.shovels)
	s.mu.Unlock()
	for _, shovel := range shovels {
		if into := s.destination(shovel); s.change(shovel.VHost, into, 0) {
			n := from.Ready(shovel.VHost, shovel.Source.Queue)
			from.change(shovel.VHost, shovel.Source.Queue, -n)
			s.change(shovel.VHost, into, n)
		}
	}
}

// destination is the queue that a shovel delivers to, directly or through an exchange; "" for none.
func (s *Server) destination(shovel broker.Shovel) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	if v := s.vhosts[shovel.VHost]; v != nil && shovel.Destination.Exchange != "" {
		for _, q := range v.route(shovel.Destination.Exchange, shovel.Destination.Key) {
			return q.name
		}
	}
	return shovel.Destination.Queue
}

// change how many messages a queue holds; it tells whether the queue exists.
func (s *Server) change(vhost, name string, by int64) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	v := s.vhosts[vhost]
	if v == nil || v.queues[name] == nil {
		return false
	}
	v.queues[name].ready += by
	return true
}

// listShovels is GET /api/parameters/shovel; of other components there are none.
func (s *Server) listShovels(r exchange) (reply, *refusal) {
	rows := []map[string]any{}
	for _, shovel := range s.shovels {
		if len(r.names) == 1 && r.names[0] != "shovel" {
			break
		}
		rows = append(rows, map[string]any{"vhost": shovel.VHost, "component": "shovel", "name": shovel.Name, "value": map[string]any{
			"src-uri": uriOf(shovel.Remote, vhostOfEnd(shovel, shovel.SourceVHosts)), "dest-uri": broker.Within(vhostOfEnd(shovel, shovel.DestinationVHosts)),
			"src-queue": shovel.Source.Queue, "src-exchange": shovel.Source.Exchange, "dest-queue": shovel.Destination.Queue, "dest-exchange": shovel.Destination.Exchange,
			"src-delete-after": deleteAfter(shovel), "src-consumer-args": map[string]bool{broker.CancelOnFailover: shovel.FailoverSafe},
		}})
	}
	return reply{http.StatusOK, rows}, nil
}

// putShovel is PUT /api/parameters/shovel/VHOST/NAME. It runs at once, and moves nothing.
func (s *Server) putShovel(r exchange) (reply, *refusal) {
	var body struct {
		Value map[string]any `json:"value"`
	}
	if err := json.NewDecoder(r.Body).Decode(&body); err != nil || r.names[0] != "shovel" || body.Value["src-uri"] == nil {
		return reply{}, badRequest("Validation failed")
	}
	if _, refused := s.vhostOf(r.names[1]); refused != nil {
		return reply{}, refused
	}
	if refused := s.checkShovel(body.Value); refused != nil {
		return reply{}, refused
	}
	wanted := broker.ShovelOf(r.names[1], r.names[2], body.Value)
	if at := s.shovel(r); at >= 0 {
		s.shovels[at] = wanted
		return reply{status: http.StatusNoContent}, nil
	}
	s.shovels = append(s.shovels, wanted)
	return reply{status: http.StatusCreated}, nil
}

// uriOf returns a URI with a password that shows a connection.
func uriOf(remote broker.Remote, vhost string) string {
	if !remote.Connects {
		return broker.Within(vhost)
	}
	scheme := "amqp"
	if remote.TLS {
		scheme = "amqps"
	}
	return scheme + "://user:secret@peer/" + url.PathEscape(vhost) + "?" + broker.GenerationOption + "=" + remote.Generation
}

// vhostOfEnd returns the first vhost of a shovel's end, or else the shovel's own.
func vhostOfEnd(shovel broker.Shovel, named []string) string {
	if len(named) == 0 {
		return shovel.VHost
	}
	return named[0]
}

func deleteAfter(s broker.Shovel) any {
	if s.Most > 0 {
		return s.Most
	}
	return "never"
}

func (s *Server) shovel(r exchange) int {
	return slices.IndexFunc(s.shovels, func(one broker.Shovel) bool { return one.VHost == r.names[1] && one.Name == r.names[2] })
}

func (s *Server) deleteShovel(r exchange) (reply, *refusal) {
	at := s.shovel(r)
	if at < 0 {
		return reply{}, notFound
	}
	s.shovels = slices.Delete(s.shovels, at, at+1)
	return reply{status: http.StatusNoContent}, nil
}

// runningShovels is GET /api/shovels/VHOST.
func (s *Server) runningShovels(r exchange) (reply, *refusal) {
	rows := []map[string]any{}
	for _, shovel := range s.shovels {
		if len(r.names) == 0 || r.names[0] == shovel.VHost {
			rows = append(rows, map[string]any{"vhost": shovel.VHost, "name": shovel.Name, "state": "running"})
		}
	}
	return reply{http.StatusOK, rows}, nil
}
