package brokertest

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Hosting is what a provider, or the network around a broker, does differently.
type Hosting struct {
	LocksOperatorPolicies bool
	// AddsToPolicies are keys that every policy gets, unless it applies to quorum queues only.
	AddsToPolicies map[string]any
	// CannotConnect: the broker's shovels reach no other broker.
	CannotConnect bool
}

// SetHosting replaces the Hosting.
func (s *Server) SetHosting(hosting Hosting) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.hosting = hosting
}

// Pretend makes the server report another version, and reject what that version rejects of shovels and messages. All other answers stay
// in its dialect.
func (s *Server) Pretend(version string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.overview.RabbitMQVersion = version
}

// between reports whether the reported version is in a range, with both its ends. Each is major, minor and patch.
func (s *Server) between(first, last []int) bool {
	v, _ := broker.ParseVersion(s.overview.RabbitMQVersion)
	is := []int{v.Major, v.Minor, v.Patch}
	return slices.Compare(first, is) <= 0 && slices.Compare(is, last) <= 0
}

// crashesOnMissing counts a get from a missing queue, or a publish to a missing exchange, if the version crashes after its answer.
func (s *Server) crashesOnMissing() bool {
	crashes := s.between([]int{3, 13, 2}, []int{4, 0, 7})
	if crashes {
		s.leaks++
	}
	return crashes
}

// Leaks counts the requests that a real broker would have logged with their password.
func (s *Server) Leaks() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.leaks
}

// checkShovel rejects the consumer arguments that the version does not know. From 4.2.5, a broker passes them all on.
func (s *Server) checkShovel(definition map[string]any) *refusal {
	arguments, _ := definition["src-consumer-args"].(map[string]any)
	for _, key := range slices.Sorted(maps.Keys(arguments)) {
		known := key == "x-priority" || key == "x-stream-offset" || (key == broker.CancelOnFailover && s.between(nil, []int{3, 99}))
		if !known && s.between(nil, []int{4, 2, 4}) {
			return s.invalid(fmt.Sprintf("Unrecognised terms [{<<%q>>,%v}] in src-consumer-args", key, arguments[key]))
		}
	}
	return nil
}

// running has the servers that are not closed as keys, so that a shovel can find its other end.
var running sync.Map

// runRehearsals moves the messages that the shovels of rehearsals have for this server. Tests cannot call RunShovels for those, since
// they come and go within a reconcile. A scratch queue's name is unique among all servers.
func (s *Server) runRehearsals() {
	var servers []*Server
	running.Range(func(server, _ any) bool { servers = append(servers, server.(*Server)); return true })
	for _, runner := range servers {
		runner.mu.Lock()
		shovels, cut := slices.Clone(runner.shovels), runner.hosting.CannotConnect
		runner.mu.Unlock()
		for _, shovel := range shovels {
			if !strings.Contains(shovel.Name, "-rehearsal-") || s.destination(shovel) == "" {
				continue
			}
			for _, from := range servers {
				if n := from.Ready(shovel.VHost, shovel.Source.Queue); n > 0 && (!cut || from == s) {
					from.change(shovel.VHost, shovel.Source.Queue, -n)
					s.change(shovel.VHost, s.destination(shovel), n)
				}
			}
		}
	}
}
