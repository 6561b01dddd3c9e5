package retirement_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/internal/move/closure"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

const ownLimit = 500

// scene is a split whose source is about to retire.
type scene struct {
	*relaytest.World
	t      *testing.T
	source *relay.Cluster
	// hosted: the source rejects every limit.
	hosted bool
	// dropped are the queues that were deleted without a check by the broker.
	dropped []string
}

func newScene(t *testing.T) *scene {
	w := relaytest.New(t, false)
	w.MoveAll()
	w.Split.Spec.SourceRetention = &metav1.Duration{}

	s := &scene{World: w, t: t, source: w.Cluster(relay.Source)}
	s.source.Admission.Limits = map[string]*int{"/": new(ownLimit)}
	s.Queue(relay.Source, "b.q").Type = broker.Quorum
	return s
}

func (s *scene) run(d time.Duration) {
	for end := s.Now.Add(d); s.Now.Before(end); {
		s.Step()
		if len(s.Last.Retirement.Close) > 0 && !s.hosted {
			s.source.Admission.Limits["/"] = new(0)
		}
		if len(s.Last.Retirement.Open) > 0 {
			s.source.Admission.Limits["/"] = s.Record.Closures["/"].Previous
		}
		for _, action := range s.Last.Actions[relay.Source] {
			if action.Verb == broker.DropQueue || action.Verb == broker.OverwriteQueue {
				s.dropped = append(s.dropped, action.Queue.Name)
			}
		}
	}
}

type state struct {
	limit           int
	relays, rejects bool
}

func (s *scene) expectAfter(d time.Duration, want state) {
	s.t.Helper()
	s.run(d)

	got := state{
		limit:   *s.source.Admission.Limits["/"],
		relays:  s.Queue(relay.Source, "a.q") != nil,
		rejects: len(s.On(relay.Source).Placeholders["a.q"]) > 0,
	}
	if got != want {
		s.t.Fatalf("got %+v, want %+v; pending %q, problems %q", got, want, s.Last.Pending, s.Last.Problems)
	}
}

func (s *scene) connect() {
	s.source.Connections = []broker.Connection{{Name: "job", User: "app", VHost: "/"}}
}

func TestTheSourceClosesBeforeItLosesItsRelays(t *testing.T) {
	s := newScene(t)
	s.expectAfter(time.Second, state{relays: true})
	s.expectAfter(snapshot.StatisticsLag, state{relays: true})

	s.Restart()
	s.expectAfter(time.Second, state{relays: true})
	if len(s.Last.Link) > 0 {
		t.Errorf("the closed vhost gets the links %v", s.Last.Link)
	}

	s.expectAfter(5*time.Minute, state{rejects: true})
	if len(s.On(relay.Source).Placeholders["b.q"]) == 0 {
		t.Error("the quorum relay has left no placeholder")
	}
	if !slices.Equal(s.dropped, []string{"b.q"}) || !s.Last.Settled() {
		t.Errorf("%q are deleted without a poll, and %q is pending", s.dropped, s.Last.Pending)
	}
}

func TestACrashBeforeTheLimitIsSetDoesNotCountAsARefusal(t *testing.T) {
	s := newScene(t)
	s.Step()
	s.Restart()
	s.Now = s.Now.Add(time.Hour)

	for range 100 {
		s.run(time.Second)
		if s.source.Admission.Refuses("/") {
			break
		}
	}
	s.expectAfter(snapshot.StatisticsLag, state{relays: true})
}

func TestTheSourceOpensWhenItIsNeeded(t *testing.T) {
	for name, need := range map[string]func(*scene){
		"a client that is listed late":   (*scene).connect,
		"a message that is counted late": func(s *scene) { s.Queue(relay.Source, "a.q").Messages = new(int64(1)) },
		"a rollback after the retirement": func(s *scene) {
			s.expectAfter(time.Minute, state{rejects: true})
			s.Restart()
			s.Split.Spec.Classes[0].RollBack = true
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t)
			s.expectAfter(snapshot.StatisticsLag, state{relays: true})

			need(s)
			s.expectAfter(30*time.Second, state{limit: ownLimit, relays: true})
			if s.Record.Closures != nil || !strings.Contains(s.Links(), "b.q:old>b") {
				t.Errorf("the closures are %v, and the links %s", s.Record.Closures, s.Links())
			}
		})
	}
}

func TestASourceThatStaysOpenRejectsLateMessages(t *testing.T) {
	for name, prepare := range map[string]func(*scene){
		"it rejects the limit":    func(s *scene) { s.hosted = true },
		"its spec sets the limit": func(s *scene) { s.source.Admission.Pinned = map[string]bool{"/": true} },
		"an application has a queue": func(s *scene) {
			s.On(relay.Source).Queues = append(s.On(relay.Source).Queues, relaytest.Durable("other"))
		},
		"another split uses it": func(s *scene) {
			marker, _ := snapshot.Names{Owner: "warren-0123456789ab-", VHost: "/"}.Markers("n/old")
			s.DeclareExchange(relay.Source, marker)
		},
		"an earlier release has retired it": func(s *scene) {
			s.Settle()
			s.Record.Closures = nil
			clear(s.On(relay.Source).Placeholders)
		},
		"a user has opened and reused it": func(s *scene) {
			s.expectAfter(time.Minute, state{rejects: true})
			s.dropped = nil
			s.source.Admission.Limits["/"] = new(ownLimit)
			s.connect()
			s.run(time.Minute)
			s.source.Connections = nil
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t)
			prepare(s)

			s.expectAfter(5*time.Minute, state{limit: ownLimit, rejects: true})
			if len(s.dropped) > 0 {
				t.Errorf("%q are deleted without a poll", s.dropped)
			}
		})
	}
}

func TestTheRelaysStayWhileTheOwnLimitIsUnknown(t *testing.T) {
	for name, prepare := range map[string]func(*scene){
		"a failed reading": func(s *scene) { s.source.Admission.Failure = "timeout" },
		"a hold":           func(s *scene) { s.DeclareExchange(relay.Source, closure.Shared(relay.Owner(s.Split), nil).Marker("/")) },
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t)
			prepare(s)
			s.expectAfter(5*time.Minute, state{limit: ownLimit, relays: true})
		})
	}
}

func TestAFormerTargetRejectsLateMessages(t *testing.T) {
	s := newScene(t)
	former := relaytest.NewCluster(t, "c", "4.3.6")
	former.Former = true
	s.Clusters = append(s.Clusters, former)

	s.expectAfter(time.Minute, state{rejects: true})
	if got := s.On("c").Placeholders; len(got) != 2 || len(got["a.q"]) > 0 {
		t.Errorf("without the exchange, the placeholders are %v", got)
	}

	s.DeclareExchange("c", broker.Exchange{Name: "events", Type: "topic"})
	s.Bind("a", "events", "a.q", "later")
	s.Settle()
	if got := s.On("c").Placeholders["a.q"]; len(got) != 2 {
		t.Errorf("the placeholder has the bindings %v", got)
	}
}

func TestTheSourceWaitsForWhatFeedsItFromWithin(t *testing.T) {
	delayed := func(count *int64, nodes int) func(*scene) {
		return func(s *scene) {
			s.On(relay.Source).RunningNodes = nodes
			s.On(relay.Source).Settled = true
			s.DeclareExchange(relay.Source, broker.Exchange{Name: "later", Type: broker.DelayedType, Durable: true, Delayed: count})
		}
	}
	connection := func(name string) func(*scene) {
		return func(s *scene) {
			c := broker.Connection{VHost: "/", User: "none", Protocol: "Direct 0-9-1"}
			c.Properties.Name = name
			s.source.Connections = []broker.Connection{c}
		}
	}
	upstream := func(s *scene) { s.On(relay.Source).Upstreams["site"] = broker.Remote{} }
	federation := func(s *scene) {
		upstream(s)
		s.On(relay.Source).Policies = append(s.On(relay.Source).Policies, broker.Policy{Name: "f", Pattern: "^events$",
			ApplyTo: broker.ApplyToExchanges, Definition: map[string]any{"federation-upstream-set": "all"}})
	}

	for name, c := range map[string]struct {
		add func(*scene)
		// named is "" if the source retires.
		named string
	}{
		"delayed messages":           {delayed(new(int64(20)), 1), "delayed messages in exchange later"},
		"no delayed message":         {delayed(new(int64), 1), ""},
		"none on one of three nodes": {delayed(new(int64), 3), "cannot be counted"},
		"no count":                   {delayed(nil, 1), "cannot be counted"},
		"a shovel":                   {func(s *scene) { s.On(relay.Source).Shovels["import"] = relay.Shovel{} }, "shovel import"},
		"a shovel of another vhost": {func(s *scene) {
			s.On(relay.Source).ForeignShovels = []broker.Shovel{{VHost: "other", Name: "import"}}
		}, "shovel import"},
		"a shovel of a file":        {connection("Shovel import"), "shovel import"},
		"a federation":              {federation, "federation upstream site"},
		"an unused upstream":        {upstream, ""},
		"a running federation link": {connection("Federation link (upstream: site, policy: f)"), "federation upstream site"},
		"an intake":                 {connection("Shovel warren-0123456789ab-0123456789abcdef-relay-0a-0a"), ""},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t)
			c.add(s)

			want := state{rejects: true}
			if c.named != "" {
				want = state{limit: ownLimit, relays: true}
			}
			s.expectAfter(5*time.Minute, want)
			if remains := strings.Join(s.Last.Remains, "; "); !strings.Contains(remains, c.named) {
				t.Errorf("the remains are %q", remains)
			}
		})
	}
}

func TestALaterShovelDoesNotOpenAClosedSource(t *testing.T) {
	s := newScene(t)
	s.expectAfter(5*time.Minute, state{rejects: true})

	s.On(relay.Source).Shovels["import"] = relay.Shovel{}
	s.expectAfter(time.Minute, state{rejects: true})
}

func TestADelayQueueRejectsMessagesOnceItsDeadLettersHaveNoRelay(t *testing.T) {
	s := newScene(t)
	s.hosted = true
	s.Plan.Queues[0].Relay = split.LocalCopies
	s.Fill(relay.Source, "a.q", 1, 1)
	s.expectAfter(5*time.Minute, state{limit: ownLimit, relays: true})

	s.Fill(relay.Source, "a.q", 0, 0)
	s.expectAfter(5*time.Minute, state{limit: ownLimit, rejects: true})

	s.connect()
	s.expectAfter(5*time.Minute, state{limit: ownLimit, relays: true})
}
