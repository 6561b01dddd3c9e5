package visits_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/move/split/relay/visits"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

const queue = "a.q"

func moved(t *testing.T) *relaytest.World {
	w := relaytest.New(t, true)
	w.MoveAll()
	return w
}

// consumeOn leaves the queue with consumers on exactly these clusters.
func consumeOn(w *relaytest.World, clusters ...string) {
	for _, key := range []string{relay.Source, "a", "b"} {
		applications := func(c broker.Consumer) bool { return !c.Relay }
		consumers := w.On(key).Consumers
		consumers[queue] = slices.DeleteFunc(slices.Clone(consumers[queue]), applications)
		if slices.Contains(clusters, key) {
			consumers[queue] = append(consumers[queue], relaytest.App...)
		}
	}
}

// homeOf returns the clusters that the links of the queue lead to.
func homeOf(w *relaytest.World) string {
	var homes []string
	for _, link := range strings.Fields(w.Links()) {
		if ends, ofQueue := strings.CutPrefix(link, queue+":"); ofQueue {
			homes = append(homes, ends[strings.Index(ends, ">")+1:])
		}
	}
	slices.Sort(homes)
	return strings.Join(slices.Compact(homes), " ")
}

func TestMessagesGoWhereTheConsumersAre(t *testing.T) {
	type step struct {
		consumers []string
		lasts     time.Duration
		home      string
	}
	visit := step{[]string{"b"}, time.Minute, "b"}

	for name, steps := range map[string][]step{
		"and back":                       {visit, {[]string{"a"}, time.Minute, "a"}},
		"the usual home comes first":     {visit, {[]string{"a", "b"}, time.Minute, "a"}},
		"not beside consumers at home":   {{[]string{"a", "b"}, time.Minute, "a"}},
		"not to a classic queue":         {{[]string{relay.Source}, time.Minute, "a"}},
		"a second stray changes nothing": {visit, {[]string{relay.Source, "b"}, time.Minute, "b"}},
		"a restart moves no backlog":     {visit, {nil, visits.Lingers / 2, "b"}, visit},
		"without consumers it returns":   {visit, {nil, visits.Lingers + time.Minute, "a"}},
	} {
		t.Run(name, func(t *testing.T) {
			w := moved(t)
			for i, s := range steps {
				consumeOn(w, s.consumers...)
				w.Pass(s.lasts)

				if home := homeOf(w); home != s.home {
					t.Fatalf("after step %d, the links are %s", i, w.Links())
				}
			}
		})
	}
}

func TestAVisitSurvivesARestartAndIsReported(t *testing.T) {
	w := moved(t)
	consumeOn(w, "b")
	w.Pass(time.Minute)

	w.Restart()
	w.Pass(time.Minute)

	w.Reports("go to its consumers on b instead of a: connect them to Service s-a")
	if homeOf(w) != "b" || len(w.Last.Problems) > 0 || !w.Last.Settled() {
		t.Errorf("the links are %s, and the problems %q", w.Links(), w.Last.Problems)
	}

	lifts := func(p broker.Policy) bool {
		return strings.HasPrefix(p.Name, policy.CarriedPrefix) && strings.Contains(p.Pattern, queue)
	}
	if policies := w.On("b").OperatorPolicies; !slices.ContainsFunc(policies, lifts) {
		t.Errorf("the visited queue has the default delivery limit: %v", policies)
	}
}

func TestAVisitWithoutConsumersNamesNone(t *testing.T) {
	w := moved(t)
	consumeOn(w, "b")
	w.Pass(time.Minute)

	consumeOn(w)
	w.Pass(visits.Lingers / 2)

	if warnings := strings.Join(w.Last.Warnings, "\n"); homeOf(w) != "b" || strings.Contains(warnings, "go to its consumers") {
		t.Errorf("the links are %s, and the warnings %q", w.Links(), warnings)
	}
}

func TestAConsumerOfOneReadingChangesNoHome(t *testing.T) {
	w := moved(t)
	for range 10 {
		consumeOn(w, "b")
		w.Step()
		consumeOn(w, "a")
		w.Step()

		if homeOf(w) != "a" {
			t.Fatalf("the links are %s", w.Links())
		}
	}
}

func TestMessagesStayAwayFromWhatKeepsThemLessSafely(t *testing.T) {
	withPolicy := func(key string, definition map[string]any) func(*relaytest.World) {
		return func(w *relaytest.World) {
			v := w.On(key)
			v.Policies = append(v.Policies, broker.Policy{VHost: "/", Name: "own", Pattern: "^a", ApplyTo: broker.ApplyToQueues, Priority: 5,
				Definition: definition})
		}
	}

	for cause, change := range map[string]func(*relaytest.World){
		"fewer replicas":       func(w *relaytest.World) { w.Queue("a", queue).Members = []string{"0", "1", "2"} },
		"dead-letter-exchange": withPolicy("a", map[string]any{"dead-letter-exchange": "dlx"}),
		"max-length":           withPolicy("b", map[string]any{"max-length": int64(5)}),
	} {
		for _, visitsAlready := range []bool{false, true} {
			w := moved(t)
			consumeOn(w, "b")
			if visitsAlready {
				w.Pass(time.Minute)
			}

			change(w)
			w.Pass(time.Minute)

			w.Reports(cause)
			if homeOf(w) != "a" || len(w.Last.Problems) == 0 {
				t.Errorf("%s: the links are %s", cause, w.Links())
			}
		}
	}
}

func TestASingleActiveConsumerGetsNoSecondOne(t *testing.T) {
	w := moved(t)
	for _, key := range []string{relay.Source, "a", "b"} {
		w.Queue(key, queue).Arguments = map[string]any{"x-single-active-consumer": true}
	}
	consumeOn(w, "b")
	w.Pass(time.Minute)

	consumeOn(w, "a", "b")
	w.Pass(time.Minute)
	if homeOf(w) != "b" {
		t.Fatalf("beside an active consumer, the links are %s", w.Links())
	}

	consumeOn(w, "a")
	w.Pass(time.Minute)
	if homeOf(w) != "a" {
		t.Errorf("without it, the links are %s", w.Links())
	}
}

func TestABacklogBeyondTheBudgetOfTheVisitedClusterArrivesInPortions(t *testing.T) {
	w := moved(t)
	w.Fill("a", queue, 4096, 1<<20)
	consumeOn(w, "b")

	var portion int64
	for range 12 {
		w.Step()
		for _, l := range w.Last.Link {
			if l.Queue == queue && l.From == "a" {
				portion = l.Most
			}
		}
	}

	if portion == 0 || portion > 1024 {
		t.Errorf("the link takes %d messages of 1 MiB into a budget of 1 GiB", portion)
	}
}

func TestAConnectionForTwoClassesKeepsBothThroughACutover(t *testing.T) {
	for _, returnsTo := range []string{relay.Source, "a"} {
		w := relaytest.New(t, true)
		w.On(relay.Source).Policies = nil
		for _, key := range []string{relay.Source, "a", "b"} {
			w.Queue(key, "a.q").Type = broker.Quorum
			w.Queue(key, "b.q").Type = broker.Quorum
		}
		w.Connect(relay.Source, broker.ClientConnection{Name: "monolith/1", Opened: 1}, "a.q", "b.q")
		w.Settle()

		w.CutOver()
		w.Connect(returnsTo, broker.ClientConnection{Name: "monolith/2", Opened: 2}, "a.q", "b.q")
		w.Pass(45 * time.Second)

		name := w.Cluster(returnsTo).Name
		if links := w.Links(); strings.Count(links, ">"+name) != 4 {
			t.Errorf("with the connection on %s, the links are %s", name, links)
		}

		w.Pass(5 * time.Minute)
		if !w.Last.Settled() || len(w.Last.Problems) > 0 {
			t.Errorf("with the connection on %s, the classes are %+v, and the problems %q", name, w.Last.Classes, w.Last.Problems)
		}
	}
}
