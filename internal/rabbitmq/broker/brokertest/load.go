package brokertest

import "github.com/warren-mq/warren/internal/rabbitmq/broker"

// Load adds many bindings and policies without HTTP and without a check, and applies the policies once.
func (s *Server) Load(bindings []broker.Binding, policies, operatorPolicies []broker.Policy) {
	s.mu.Lock()
	defer s.mu.Unlock()

	for _, b := range bindings {
		s.vhosts[b.VHost].bindings = append(s.vhosts[b.VHost].bindings, b)
	}
	for _, p := range policies {
		s.vhosts[p.VHost].policies[p.Name] = p
	}
	for _, p := range operatorPolicies {
		s.vhosts[p.VHost].operator[p.Name] = p
	}
	for name := range s.vhosts {
		s.applyPolicies(name)
	}
}
