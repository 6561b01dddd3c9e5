package workloadcluster

import (
	"maps"
	"sync"
	"time"

	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// memory is what reconciles remember of clusters, by UID. Losing it costs only additional reads. The zero value is ready for use.
type memory struct {
	mu    sync.Mutex
	swept time.Time
	// critical nodes.
	critical map[string]*observe.Cell[quorumChecks]
	// looked says when something was last done that is not done in every poll, by cluster UID and what it is.
	looked map[string]time.Time
	// worked is how busy nodes were.
	worked map[string]*worked
}

// lock locks the memory and returns the time. Once a poll it drops the entries that are no longer used.
func (m *memory) lock(s *observe.Snapshots) time.Time {
	m.mu.Lock()
	if m.looked == nil {
		m.critical, m.looked, m.worked = map[string]*observe.Cell[quorumChecks]{}, map[string]time.Time{}, map[string]*worked{}
	}
	now := s.Now()
	if now.Sub(m.swept) >= s.Poll() {
		m.swept = now
		oldest := now.Add(-observe.EvictAfter * s.Poll())
		observe.Forget(m.critical, oldest)
		maps.DeleteFunc(m.looked, func(_ string, at time.Time) bool { return now.Sub(at) >= lookEvery*s.Poll() })
		maps.DeleteFunc(m.worked, func(_ string, w *worked) bool { return w.at.Before(oldest) })
	}
	return now
}

// criticalOf returns the shared answer of a cluster's quorum checks.
func (m *memory) criticalOf(s *observe.Snapshots, uid string) *observe.Cell[quorumChecks] {
	m.lock(s)
	defer m.mu.Unlock()
	if m.critical[uid] == nil {
		m.critical[uid] = &observe.Cell[quorumChecks]{}
	}
	return m.critical[uid]
}

// has reports whether a key was noted within the last lookEvery polls.
func (m *memory) has(s *observe.Snapshots, key string) bool {
	now := m.lock(s)
	defer m.mu.Unlock()
	at, noted := m.looked[key]
	return noted && now.Sub(at) < lookEvery*s.Poll()
}

func (m *memory) note(s *observe.Snapshots, key string) {
	now := m.lock(s)
	defer m.mu.Unlock()
	m.looked[key] = now
}

func (m *memory) forget(key string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.looked, key)
}
