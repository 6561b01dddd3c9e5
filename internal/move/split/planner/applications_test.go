package planner

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// clientScene is a source with connections. Each is an application of its own.
type clientScene struct{ split.Input }

func newClientScene(t *testing.T) *clientScene {
	replies, jobs, log := queue("replies"), queue("worker.jobs"), queue("log")
	replies.Exclusive, replies.Published, jobs.Polled, log.Type = true, new(int64(9)), new(int64(9)), broker.Stream
	s := &clientScene{two(t, definitions.Document{Queues: []broker.Queue{
		queue("runtime.a"), queue("runtime.b"), queue("worker.rpc"), jobs, replies, log}})}
	s.Options.Relays, s.Options.LeaveUnassigned = split.RelaysAlways, true
	s.Source.Clients = &broker.Clients{ByVHost: map[string][]broker.ClientConnection{}}
	s.Source.Consumers = map[split.Object][]broker.Consumer{}
	return s
}

func (s *clientScene) connect(c broker.ClientConnection, queues ...string) {
	c.User, c.Host, c.ClientName, c.Counted = "app", "10.0.0.1", c.Name, true
	s.Source.Clients.ByVHost["/"] = append(s.Source.Clients.ByVHost["/"], c)
	for _, name := range queues {
		at := split.Object{VHost: "/", Name: name}
		s.Source.Consumers[at] = append(s.Source.Consumers[at], broker.Consumer{Connection: c.Name, User: c.User})
	}
}

func (s *clientScene) busy(name string, queues ...string) {
	s.connect(broker.ClientConnection{Name: name, Published: 9, Delivered: 9}, queues...)
}

func TestSeparations(t *testing.T) {
	direct := broker.ClientConnection{Name: "caller", Published: 9, DirectReplies: new(true)}
	anchored := func(s *clientScene) { s.busy("caller", "runtime.a", "replies") }
	for name, c := range map[string]struct {
		arrange func(*clientScene)
		code    split.Code
		example string
	}{
		"a caller of another class": {
			anchored, split.CallersSeparated,
			"caller (user app at 10.0.0.1) on runtime calls worker.rpc, which server (user app at 10.0.0.1) serves on worker"},
		"a replica of the caller is not its server": {
			func(s *clientScene) { anchored(s); s.busy("replica", "runtime.a") }, split.CallersSeparated, ""},
		"direct reply-to without a Service": {
			func(s *clientScene) { s.connect(direct) }, split.CallersSeparated, "calls worker.rpc"},
		"direct reply-to with a Service": {
			func(s *clientScene) { s.connect(direct); s.Classes[1].Service = true }, split.CallersMustFollow, ""},
		"a possible server in the caller's class": {
			func(s *clientScene) { anchored(s); s.busy("b", "runtime.b") }, split.CallersMustFollow, "probably"},
		"an override": {
			func(s *clientScene) { anchored(s); s.Classes[1].SeparatesCallers = true }, split.SeparationAllowed, ""},
		"an approved plan": {
			func(s *clientScene) { anchored(s); s.Accepted = map[split.Object]bool{} }, split.SeparationAllowed, ""},
		"a caller of the same class": {
			arrange: func(s *clientScene) { s.busy("caller", "worker.jobs", "replies") }},
		"a publisher": {
			arrange: func(s *clientScene) { s.connect(broker.ClientConnection{Name: "p", Published: 9}) }},
		"a reply queue without replies": {
			arrange: func(s *clientScene) { anchored(s); s.Source.Has.Queues[4].Published = nil }},
		"a stream and a class on one connection": {
			func(s *clientScene) { s.busy("reader", "runtime.a", "log") }, split.StreamStaysBehind, "log (class runtime: reader"},
		"a stream on a connection of its own": {
			arrange: func(s *clientScene) { s.busy("reader", "log") }},
		"a stream of a class with a Service": {
			func(s *clientScene) { s.Classes[0].Patterns, s.Classes[0].Service = []string{"^(runtime|log)"}, true },
			split.StreamStaysBehind, "matches the stream"},
		"an override for streams": {
			func(s *clientScene) { s.busy("reader", "runtime.a", "log"); s.Classes[0].SeparatesStreams = true },
			split.SeparationAllowed, ""},
	} {
		s := newClientScene(t)
		s.busy("server", "worker.rpc")
		c.arrange(s)
		p := Make(s.Input)
		for code := range separationMeanings {
			if got := finding(p, code); (got != "") != (code == c.code) || (code == c.code && !strings.Contains(got, c.example)) {
				t.Errorf("%s: %s has %q", name, code, got)
			}
		}
		if blocks := c.code == split.CallersSeparated || c.code == split.StreamStaysBehind; p.Executable == blocks {
			t.Errorf("%s: the blockers are %q", name, codes(p, split.Blocks))
		}
		if s.Source.Clients, s.Source.Consumers = nil, nil; Make(s.Input).Hash != p.Hash {
			t.Errorf("%s: applications have changed the hash", name)
		}
	}
}

func TestAPlanListsApplications(t *testing.T) {
	s := newClientScene(t)
	s.busy("server", "worker.rpc")
	s.busy("caller", "replies")
	s.connect(broker.ClientConnection{Name: "poller", Polls: 9})
	s.connect(broker.ClientConnection{Name: "publisher", Published: 9, DirectReplies: new(false),
		Detailed: true, Exchanges: []string{"ev"}})
	s.Source.Clients.ByVHost["/"] = append(s.Source.Clients.ByVHost["/"], broker.ClientConnection{Name: "mqtt", User: "sensor"})
	var got []string
	for _, a := range Make(s.Input).Applications.List {
		text, _ := json.Marshal([]split.Activity{a.Consumes, a.Polls, a.PublishesTo, a.Calls})
		short := strings.NewReplacer(`"does":`, "", `"names":`, "", `"`, "").Replace(string(text))
		got = append(got, fmt.Sprint(a.Name, " ", short, a.Afterwards, a.Anywhere))
	}
	if want := []string{
		"caller [{true,[replies]},{false},{true},{true,[worker.rpc],inferred:true}][worker] false",
		"poller [{false},{true,[worker.jobs],inferred:true},{false},{false}][worker] false",
		"publisher [{false},{false},{true,[ev]},{false}][] true",
		"server [{true,[worker.rpc]},{false},{true},{}][worker] false",
		" [{false},{},{},{}][] false",
	}; !slices.Equal(got, want) {
		t.Errorf("the applications are\n%s", strings.Join(got, "\n"))
	}
	for i := range split.MostApplications {
		s.connect(broker.ClientConnection{Name: fmt.Sprint(i)})
	}
	if all := Make(s.Input).Applications; len(all.List) != split.MostApplications || all.More != 5 {
		t.Errorf("%d are listed, and %d are not", len(all.List), all.More)
	}
}
