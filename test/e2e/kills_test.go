//go:build e2e

package e2e_test

import (
	"sync"
	"time"
)

// warrenKills has the times at which any test killed the operator, which all tests share.
var warrenKills killLog

type killLog struct {
	mu    sync.Mutex
	times []time.Time
}

func (l *killLog) record() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.times = append(l.times, time.Now())
}

func (l *killLog) between(from, until time.Time) (kills int) {
	l.mu.Lock()
	defer l.mu.Unlock()

	for _, at := range l.times {
		if at.After(from) && at.Before(until) {
			kills++
		}
	}
	return kills
}
