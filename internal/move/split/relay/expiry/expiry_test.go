package expiry_test

import (
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/expiry"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

// test/simulation lets such queues expire in a model of the brokers. These tests cover single steps.

const lease = time.Minute

type (
	past    = expiry.Past
	change  = func(*relaytest.World)
	changes = []change
)

func holds(key string) change { return func(w *relaytest.World) { w.Fill(key, "a.q", 1, 1) } }

func receives(key string) change {
	return func(w *relaytest.World) { w.Queue(key, "a.q").Published = new(int64(9)) }
}

func expired(key string) change { return func(w *relaytest.World) { w.Drop(key, "a.q") } }

func consumed(key string) change {
	return func(w *relaytest.World) { w.On(key).Consumers["a.q"] = relaytest.App }
}

func polled(key string) change {
	return func(w *relaytest.World) { w.Queue(key, "a.q").Polled = new(int64(1)) }
}

func outbox(key string, messages int64) change {
	return func(w *relaytest.World) { w.Fill(key, w.Declare(key, w.Names().Outbox("a.q")).Name, messages, 1) }
}

func unreported(key string) change {
	return func(w *relaytest.World) {
		w.Queue(key, "a.q").Messages = nil
		w.Queue(key, "a.q").Ready = nil
	}
}

func stoppedOutbox(w *relaytest.World) { w.Declare("a", w.Names().Outbox("a.q")).State = "down" }

func shovelsAtHome(w *relaytest.World) { w.Cluster(relay.Source).Shovelling = true }

func outage(w *relaytest.World) { w.Cluster("b").Unreadable = "down" }

func inCutover(w *relaytest.World) { w.Split.Status.Classes[0].Phase = v1alpha1.CutoverSwitching }

func delays(w *relaytest.World) {
	w.Redeclare("a.q", map[string]any{"x-expires": lease.Milliseconds(), "x-message-ttl": int64(9), "x-dead-letter-exchange": "events"})
}

func expiring(w *relaytest.World) {
	w.Redeclare("a.q", map[string]any{"x-expires": lease.Milliseconds()})
}

// follow adds one reading to the past of a queue whose home is the source.
func follow(t *testing.T, before past, now changes) (*expiry.Result, *snapshot.Queue, *effects.List) {
	w := relaytest.New(t, false)
	expiring(w)
	for _, apply := range now {
		apply(w)
	}

	snap := w.Snapshot()
	q := snap.VHost("/").Queue("a.q")
	out := effects.New()
	return expiry.Track(snap, before.Memory(q, w.Now), nil, out), q, out
}

func TestTheNextStage(t *testing.T) {
	const home = relay.Source
	for _, c := range []struct {
		name   string
		before past
		now    changes
		want   string
	}{
		{"a consumer ends any test", past{Stage: "local"}, changes{consumed("b")}, "inUse"},
		{"so does a poll at home", past{Stage: "local"}, changes{polled(home)}, "inUse"},
		{"a delay queue needs no links", past{Stage: "inUse"}, changes{delays}, "local"},
		{"messages wait", past{Stage: "inUse"}, changes{holds(home)}, "bridged"},
		{"the empty home expires", past{Stage: "inUse"}, changes{expired(home)}, "local"},
		{"it expires in an outage", past{Stage: "inUse"}, changes{expired(home), outage}, "inUse"},

		{"the bridge lasts a lease", past{Stage: "bridged", For: lease / 2}, changes{holds(home)}, "bridged"},
		{"the messages are gone", past{Stage: "bridged", For: lease}, nil, "inUse"},
		{"only the home is fed", past{Stage: "bridged", For: lease, Fed: "old"}, changes{holds(home)}, "local"},
		{"a relay is fed", past{Stage: "bridged", For: lease}, changes{holds(home), receives("a"), shovelsAtHome}, "parking"},
		{"the home cannot park", past{Stage: "bridged", For: lease, Fed: "a"}, changes{holds(home)}, "bridged"},
		{"two copies are fed", past{Stage: "bridged", For: lease, Fed: "a b"}, changes{holds(home), shovelsAtHome}, "bridged"},

		{"the backlog is parked", past{Stage: "parking", For: 2 * lease}, changes{outbox(home, 1)}, "testingHome"},
		{"some of it is not", past{Stage: "parking", For: 2 * lease}, changes{outbox(home, 1), holds(home)}, "parking"},
		{"there is no outbox yet", past{Stage: "parking", For: 2 * lease}, nil, "parking"},
		{"a publisher at home", past{Stage: "parking", For: lease}, changes{receives(home)}, "bridged"},
		{"a late message of a link", past{Stage: "parking"}, changes{receives(home)}, "parking"},

		{"the home expires", past{Stage: "testingHome"}, changes{expired(home)}, "restoring"},
		{"the home survives", past{Stage: "testingHome", Survivors: "old"}, nil, "bridged"},
		{"the home gets a message", past{Stage: "testingHome"}, changes{receives(home)}, "bridged"},

		{"the home is not back", past{Stage: "restoring"}, changes{expired(home)}, "restoring"},
		{"an outbox has messages", past{Stage: "restoring"}, changes{outbox("a", 1)}, "restoring"},
		{"its link has run for a lease", past{Stage: "restoring", For: lease}, changes{outbox("a", 1)}, "local"},
		{"the outboxes are empty", past{Stage: "restoring"}, changes{outbox("a", 0)}, "local"},
		{"a cutover begins", past{Stage: "restoring"}, changes{inCutover}, "bridged"},

		{"one copy has messages", past{Stage: "local"}, changes{holds("a")}, "local"},
		{"two copies have messages", past{Stage: "local"}, changes{holds("a"), holds("b")}, "bridged"},
		{"a copy survives", past{Stage: "local", Survivors: "b"}, nil, "bridged"},
		{"an outbox has lost its relay", past{Stage: "local"}, changes{outbox("a", 1), expired("a")}, "bridged"},

		{"a new queue has no length yet", past{Stage: "inUse"}, changes{unreported(home)}, "inUse"},
		{"messages may wait", past{Stage: "inUse", For: lease * 2 / 3}, changes{unreported(home)}, "bridged"},
		{"they may still wait", past{Stage: "bridged", For: lease}, changes{unreported(home)}, "bridged"},
		{"they may not be parked", past{Stage: "parking", For: 2 * lease}, changes{outbox(home, 1), unreported(home)}, "parking"},
		{"an outbox may have some", past{Stage: "restoring"}, changes{stoppedOutbox}, "restoring"},
	} {
		result, q, _ := follow(t, c.before, c.now)
		if got := result.Stage(q); got != c.want {
			t.Errorf("%s: %s becomes %s, want %s", c.name, c.before.Stage, got, c.want)
		}
		if result.Shortest != lease {
			t.Errorf("%s: the shortest lease is %s", c.name, result.Shortest)
		}
	}
}

func TestWhichCopiesAreRenewed(t *testing.T) {
	deadLettered := func(w *relaytest.World) { w.Queue("a", "a.q").Delivered = new(int64(9)) }
	former := func(w *relaytest.World) { w.Cluster("b").Former = true }
	quorum := func(w *relaytest.World) { w.Queue(relay.Source, "a.q").Type = broker.Quorum }
	for _, c := range []struct {
		name   string
		before past
		now    changes
		want   string
	}{
		{"an unused queue", past{Stage: "inUse"}, nil, ""},
		{"a consumer on a relay", past{Stage: "inUse"}, changes{consumed("a")}, "old"},
		{"consumers also at home", past{Stage: "inUse"}, changes{consumed("a"), consumed(relay.Source)}, ""},
		{"a bridge", past{Stage: "bridged"}, nil, "old"},
		{"a quorum queue", past{Stage: "bridged"}, changes{quorum}, ""},
		{"the fed copy is tested last", past{Stage: "local", Fed: "a"}, nil, "a"},
		{"so is one of unknown length", past{Stage: "local"}, changes{unreported("a")}, "a"},
		{"and one that was fed long ago", past{Stage: "local", FedEarlier: "a"}, nil, "a"},
		{"its turn has come", past{Stage: "local", Fed: "a", Cleared: "old b"}, nil, "old b"},
		{"two fed copies", past{Stage: "local", Fed: "a b", Cleared: "old"}, nil, "old a b"},
		{"a copy that has expired once waits for the others", past{Stage: "local", Cleared: "a"}, nil, "a"},
		{"a copy that has just expired is no suspect", past{Stage: "local", Fed: "a", Cleared: "old"}, changes{expired("b")}, "old"},
		{"dead letters feed a copy", past{Stage: "local"}, changes{deadLettered}, "a"},
		{"an empty copy on a former target", past{Stage: "local"}, changes{former}, ""},
		{"all have expired once", past{Stage: "local", Cleared: "old a b"}, nil, ""},
		{"a cutover repeats the tests", past{Stage: "local", Cleared: "a"}, changes{inCutover}, ""},
		{"a delay queue with messages", past{Stage: "local", Fed: "a"}, changes{delays}, "old a b"},
		{"a delay queue that is declared", past{Stage: "local", Survivors: "a"}, changes{delays}, "old b"},
	} {
		result, q, _ := follow(t, c.before, c.now)

		var renewed []string
		for _, s := range q.VHost.Sites {
			if result.RenewalDue(q, s) {
				renewed = append(renewed, s.Name)
				result.NoteDeclared(q, s)
			}
			if result.RenewalDue(q, s) {
				t.Errorf("%s: %s is renewed twice", c.name, s.Name)
			}
		}
		if got := strings.Join(renewed, " "); got != c.want {
			t.Errorf("%s: it is renewed on %q, want %q", c.name, got, c.want)
		}
	}
}

func TestACopyThatExpiredWithMessagesIsReportedOnceTheQueueIsUsed(t *testing.T) {
	for _, c := range []struct {
		before                    past
		notices, faults, warnings int
	}{
		{before: past{Stage: "local", Lost: "a"}},
		{before: past{Stage: "inUse", Lost: "a"}, notices: 1},
		{before: past{Stage: "local", Lost: "a", Survivors: "b"}, faults: 1, warnings: 1},
	} {
		_, _, out := follow(t, c.before, nil)
		if len(out.Notices) != c.notices || len(out.Faults) != c.faults || len(out.Warnings) != c.warnings {
			t.Errorf("%+v: %+v", c.before, out)
		}
	}
}

func TestTheLinksFollowTheStage(t *testing.T) {
	relaytest.Run(t, []relaytest.Case{
		{Name: "they run at first", Want: "out:a>old", Do: func(w *relaytest.World) { w.Pass(lease / 4) }},
		{Name: "they pause after half a lease", Want: "a.q:a>a", Not: "out:a>old", Do: func(w *relaytest.World) { w.Pass(lease) }},
		{Name: "a delay queue has none", Not: "a.q:", Do: delays},
		{Name: "the home parks its backlog", Want: "a.q:old>old", Not: "out:a>old", Do: func(w *relaytest.World) {
			w.Step()
			holds(relay.Source)(w)
			receives("a")(w)
			w.Pass(2 * lease)
		}},
	}, expiring, shovelsAtHome)
}
