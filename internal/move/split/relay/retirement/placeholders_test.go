package retirement_test

import (
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func (s *scene) hasPlaceholder(name string) bool {
	_, exists := s.On(relay.Source).Placeholders[name]
	return exists
}

func (s *scene) dropFromTargets(name string) {
	s.Drop("a", name)
	s.Drop("b", name)
}

func TestAQueueThatExpiresHasAPlaceholderUntilThen(t *testing.T) {
	s := newScene(t)
	for _, key := range []string{relay.Source, "a", "b"} {
		s.Queue(key, "a.q").Arguments = map[string]any{"x-expires": int64(3_600_000)}
	}
	s.expectAfter(5*time.Minute, state{rejects: true})

	s.dropFromTargets("a.q")
	s.run(time.Minute)
	if s.hasPlaceholder("a.q") || !s.hasPlaceholder("b.q") {
		t.Errorf("the placeholders are %v", s.On(relay.Source).Placeholders)
	}
}

func TestAPlaceholderStaysWhileItsQueueMayExist(t *testing.T) {
	for name, prepare := range map[string]func(*scene){
		"it belongs to another move": func(s *scene) { s.On(relay.Source).PlaceholderOwners["a.q"] = "" },
		"its home cannot be read":    func(s *scene) { s.Cluster("a").Unreadable = "timeout" },
		"the queue has moved on": func(s *scene) {
			s.On("a").Placeholders = map[string][]broker.Binding{"a.q": nil}
			s.On("a").PlaceholderOwners = map[string]string{"a.q": ""}
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t)
			s.expectAfter(5*time.Minute, state{rejects: true})

			s.dropFromTargets("a.q")
			prepare(s)
			s.expectAfter(5*time.Minute, state{rejects: true})
		})
	}
}

func TestAPlaceholderLosesTheBindingsThatItsQueueLoses(t *testing.T) {
	s := newScene(t)
	s.expectAfter(5*time.Minute, state{rejects: true})

	s.Unbind(s.On("a"), s.On(relay.Source).Placeholders["a.q"][0])
	s.expectAfter(time.Minute, state{})
	if !s.hasPlaceholder("a.q") {
		t.Error("the placeholder has gone with its binding")
	}
}

func TestOnlyARetiredClusterKeepsThePlaceholderOfADormantQueue(t *testing.T) {
	s := newScene(t)
	s.Redeclare("a.q", map[string]any{"x-expires": int64(3_600_000)})
	s.expectAfter(5*time.Minute, state{rejects: true})

	// The queue is dormant once each copy has expired. The first has returned by then, and a placeholder has displaced the last.
	s.Drop("a", "a.q")
	s.run(time.Minute)
	s.Drop("b", "a.q")
	s.On("b").Placeholders = map[string][]broker.Binding{"a.q": nil}
	s.On("b").PlaceholderOwners = map[string]string{"a.q": s.Names().Owner}
	s.run(time.Minute)

	if s.Queue("a", "a.q") == nil || s.Queue("b", "a.q") != nil {
		t.Fatal("the queue is not dormant")
	}
	if _, stays := s.On("b").Placeholders["a.q"]; stays {
		t.Error("a placeholder keeps applications from declaring the queue")
	}
	if !s.hasPlaceholder("a.q") {
		t.Error("the retired source has lost its placeholder")
	}
}
