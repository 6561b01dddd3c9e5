package writes_test

import (
	"context"
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/reconciler/writes"
)

var errDown = errors.New("down")

// script is a list whose writes note when they begin.
type script struct {
	writes.List
	began time.Time

	mu     sync.Mutex
	second map[string]int
}

// add adds a write that takes a second.
func (s *script) add(name string, err error) *writes.Write {
	return s.Add(func(context.Context) error {
		s.mu.Lock()
		s.second[name] = int(time.Since(s.began).Seconds())
		s.mu.Unlock()

		time.Sleep(time.Second)
		return err
	})
}

func TestWhenAWriteBegins(t *testing.T) {
	const never = -1
	rejected, missing := &broker.Error{Kind: broker.Invalid}, &broker.Error{Kind: broker.NotFound}

	for name, c := range map[string]struct {
		build   func(s *script) *writes.Write
		second  int
		failure error
	}{
		"beside another": {func(s *script) *writes.Write { s.add("a", errDown); return s.add("x", nil) }, 0, errDown},
		"after a write that it needs": {func(s *script) *writes.Write {
			return s.add("x", nil).Needs(s.add("a", nil), s.add("b", nil).After(s.add("c", nil)), nil)
		}, 2, nil},
		"after one that has failed":      {func(s *script) *writes.Write { return s.add("x", nil).After(s.add("a", errDown), nil) }, 1, errDown},
		"if it needs one that fails":     {func(s *script) *writes.Write { return s.add("x", nil).Needs(s.add("a", nil), s.add("b", errDown)) }, never, errDown},
		"if it needs an unknown reading": {func(s *script) *writes.Write { return s.add("x", nil).Needs(s.Known(errDown)) }, never, errDown},
		"if it needs an empty join":      {func(s *script) *writes.Write { return s.add("x", nil).Needs(s.Join()) }, 0, nil},
		"if it needs a join that fails":  {func(s *script) *writes.Write { return s.add("x", nil).Needs(s.Join(s.add("a", errDown))) }, never, errDown},
		"after a join that fails":        {func(s *script) *writes.Write { return s.add("x", nil).After(s.Join(s.add("a", errDown))) }, 1, errDown},
		"if it needs one that is late": {func(s *script) *writes.Write {
			return s.add("x", nil).Needs(s.add("b", nil).After(s.add("a", nil)).Within(time.Second - 1))
		}, never, nil},
		"at the end of its budget": {func(s *script) *writes.Write { return s.add("x", nil).After(s.add("a", nil)).Within(time.Second) }, 1, nil},
		"if one of its brokers has failed": {func(s *script) *writes.Write {
			return s.add("x", nil).To("new", "old").After(s.add("a", errDown).To("other", "old"))
		}, never, errDown},
		"if another broker has failed": {func(s *script) *writes.Write { return s.add("x", nil).To("new").After(s.add("a", errDown).To("old")) }, 1, errDown},
		"if its broker has answered":   {func(s *script) *writes.Write { return s.add("x", nil).To("old").After(s.add("a", nil).To("old")) }, 1, nil},
		"if its broker has rejected objects": {func(s *script) *writes.Write {
			return s.add("x", nil).To("old").After(s.add("a", rejected).To("old"), s.add("b", missing).To("old"))
		}, 1, rejected},
		"as the eighth": {func(s *script) *writes.Write { return nth(s, 8) }, 0, nil},
		"as the ninth":  {func(s *script) *writes.Write { return nth(s, 9) }, 1, nil},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := &script{began: time.Now(), second: map[string]int{"x": never}}
				x := c.build(s)

				if err := s.Run(t.Context(), time.Now); err != c.failure {
					t.Errorf("the failure is %v", err)
				}
				if s.second["x"] != c.second || x.Succeeded() != (c.second != never) {
					t.Errorf("the writes began at %v, and x has succeeded: %t", s.second, x.Succeeded())
				}
			})
		})
	}
}

func nth(s *script, n int) *writes.Write {
	for range n - 1 {
		s.add("earlier", nil)
	}
	return s.add("x", nil)
}

func TestAPanicIsAFailure(t *testing.T) {
	var list writes.List
	panicked := list.Add(func(context.Context) error { panic("a bug") })

	if err := list.Run(t.Context(), time.Now); err == nil || panicked.Succeeded() {
		t.Errorf("the failure is %v", err)
	}
}
