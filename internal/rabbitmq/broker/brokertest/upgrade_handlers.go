package brokertest

import (
	"net/http"
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// flagsOf are some of the feature flags of a new broker: all that are stable are enabled.
func flagsOf(mirrors bool) []broker.FeatureFlag {
	if mirrors {
		return []broker.FeatureFlag{{Name: "quorum_queue", Enabled: true, Stability: "stable"}, {Name: "user_limits", Enabled: true, Stability: "stable"}}
	}
	return []broker.FeatureFlag{{Name: "khepri_db", Enabled: true, Stability: "required"}, {Name: "track_qq_members_uids", Enabled: true, Stability: "stable"}}
}

// SetFeatureFlags replaces what the broker says of its feature flags.
func (s *Server) SetFeatureFlags(flags ...broker.FeatureFlag) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.flags = flags
}

// SetDeprecated names the deprecated features that are in use.
func (s *Server) SetDeprecated(features ...string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.deprecated = features
}

func (s *Server) listFlags(exchange) (reply, *refusal) {
	replies := []map[string]any{}
	for _, flag := range s.flags {
		state := "disabled"
		if flag.Enabled {
			state = "enabled"
		}
		replies = append(replies, map[string]any{"name": flag.Name, "state": state, "stability": flag.Stability, "provided_by": "rabbit"})
	}
	return reply{http.StatusOK, replies}, nil
}

// enableFlag is PUT /api/feature-flags/{name}/enable.
func (s *Server) enableFlag(r exchange) (reply, *refusal) {
	if _, refused := readObject(r); refused != nil {
		return reply{}, refused
	}
	i := slices.IndexFunc(s.flags, func(f broker.FeatureFlag) bool { return f.Name == r.names[0] })
	if i < 0 {
		return reply{}, &refusal{http.StatusBadRequest, "bad_request", "unsupported"}
	}
	s.flags[i].Enabled = true
	return reply{status: http.StatusNoContent}, nil
}

// listDeprecated is GET /api/deprecated-features/used, which 3.10 does not have.
func (s *Server) listDeprecated(exchange) (reply, *refusal) {
	if !s.caps.DeprecatedFeatures {
		return reply{}, notFound
	}
	replies := []map[string]any{}
	for _, name := range s.deprecated {
		replies = append(replies, map[string]any{"name": name, "deprecation_phase": "permitted_by_default", "provided_by": "rabbit"})
	}
	return reply{http.StatusOK, replies}, nil
}
