package gate

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/golden"
)

// shrinking is a model of a cluster from which nodes leave.
type shrinking struct {
	have, want int
	dropEmpty  bool
	// up by index of the pod; a node that stops takes a tick for it.
	stopping int
	members  []string // of the cluster
	queues   []broker.Queue
	recorded bool
	// left the cluster and not seen so by the kubelet yet; later it is not ready.
	left, unready string
	// late is declared on the node that stops next, when it is too late to see it before.
	late *broker.Queue
	log  []string
	// small: queues may have fewer than three members.
	small bool
}

func newShrinking(have, want int) *shrinking {
	s := &shrinking{have: have, want: want}
	for i := range have {
		s.members = append(s.members, nodeName(i))
	}
	for i := range have {
		members := []string{nodeName(i), nodeName((i + 1) % have), nodeName((i + 2) % have)}
		s.queues = append(s.queues, quorum(fmt.Sprintf("q%d", i), members, members))
	}
	return s
}

func nodeName(i int) string { return fmt.Sprintf("n%d", i) }

func (s *shrinking) running() (out []string) {
	for i := range s.have + s.stopping {
		out = append(out, nodeName(i))
	}
	return out
}

func (s *shrinking) facts() ScaleIn {
	f := ScaleIn{Have: s.have, Want: s.want, DropEmpty: s.dropEmpty, Node: nodeName, QueuesRead: true, Rollout: Decision{Verb: Rest},
		Recorded: s.recorded, Begun: s.recorded}
	running := s.running()
	for i, node := range running {
		f.Pods = append(f.Pods, Pod{Name: node, Node: node, Ready: node != s.unready, Stopping: i >= s.have})
	}
	for _, node := range s.members {
		f.Nodes = append(f.Nodes, broker.Node{Name: node, Running: slices.Contains(running, node), MemoryAlarm: new(false), DiskAlarm: new(false),
			DiskFree: new(int64(1100 * mebibyte)), DiskFreeLimit: new(int64(100 * mebibyte))})
	}
	for _, q := range s.queues {
		q.Online = slices.DeleteFunc(slices.Clone(q.Members), func(m string) bool { return !slices.Contains(running, m) })
		if q.Type == broker.Classic && !slices.Contains(running, q.Node) {
			q.Messages = nil
		}
		if q.HasMembers() && q.MessageBytes == nil {
			q.Messages, q.MessageBytes, q.Segments = new(int64(0)), new(int64(0)), new(int64(1))
		}
		f.Queues = append(f.Queues, q)
	}
	return f
}

func (s *shrinking) act(t *testing.T, d ScaleDecision) {
	t.Helper()
	switch d.Verb {
	case ScaleJudged:
		s.recorded = true
	case ScaleMove:
		for _, m := range d.Moves {
			i := slices.IndexFunc(s.queues, func(q broker.Queue) bool { return q.Name == m.Queue })
			members := slices.DeleteFunc(slices.Clone(s.queues[i].Members), func(n string) bool { return n == m.Node })
			if m.Add {
				members = append(members, m.Node)
			}
			s.queues[i].Members = members
		}
	case ScaleDrop:
		for _, drop := range d.Drops {
			s.queues = slices.DeleteFunc(s.queues, func(q broker.Queue) bool { return q.Name == drop.Name && *q.Messages == 0 })
		}
	case ScaleLeave:
		if len(s.members) != 2 {
			t.Fatalf("of %d nodes one leaves while it runs", len(s.members))
		}
		s.members, s.left = s.members[:1], d.Node
	case ScaleStop:
		if len(s.members) == 2 {
			t.Fatal("one of two nodes stops, and the other has no majority")
		}
		if s.have == d.Index+1 { // the change names what it was decided on
			s.have, s.stopping = d.Index, 1
			if s.late != nil {
				s.late.Node = d.Node
				if s.late.Type == broker.Stream {
					s.late.Members = []string{d.Node}
				}
				s.queues, s.late = append(s.queues, *s.late), nil
			}
		}
	case ScaleReturn:
		s.have = d.Index + 1
	case ScaleForget:
		s.members = slices.DeleteFunc(s.members, func(n string) bool { return n == d.Node })
		for i, q := range s.queues {
			others := slices.DeleteFunc(slices.Clone(q.Members), func(n string) bool { return n == d.Node })
			if q.Type == broker.Classic && q.Node == d.Node || q.Type != broker.Classic && 2*len(others) <= len(q.Members) {
				t.Fatalf("queue %s was lost with node %s", q.Name, d.Node)
			}
			s.queues[i].Members = others
		}
	}
}

// check that no queue is short of members, whatever leaves.
func (s *shrinking) check(t *testing.T) {
	t.Helper()
	for _, q := range s.facts().Queues {
		if q.Type == broker.Quorum && (len(q.Members) < 3 && !s.small || len(q.Online) < len(q.Members)) {
			t.Fatalf("queue %s has members %v, of which %v are online:\n%s", q.Name, q.Members, q.Online, strings.Join(s.log, "\n"))
		}
	}
}

// run until nothing is left to do, or something is in the way. crash tells whether Warren dies before or after an action.
func (s *shrinking) run(t *testing.T, crash func() bool) ScaleVerb {
	t.Helper()
	last := ""
	for range 40 * max(5, s.have) {
		d := NextScaleIn(s.facts())
		if line := strings.TrimSpace(fmt.Sprintf("%-7s %-3s %s", d.Verb, d.Node, d.Why)); line != last {
			s.log, last = append(s.log, line), line
		}
		if d.Verb == ScaleRest || d.Verb == ScaleRefuse {
			return d.Verb
		}
		if !crash() {
			s.act(t, d)
			if crash() {
				s.act(t, d)
			}
		}
		s.check(t)
		if d.Verb == ScaleWait {
			s.stopping, s.unready = 0, s.left
		}
	}
	t.Fatalf("no end:\n%s", strings.Join(s.log, "\n"))
	return ""
}

func classicOn(name, node string, messages int64) broker.Queue {
	return broker.Queue{VHost: "/", Name: name, Type: broker.Classic, Durable: true, Node: node, Messages: &messages}
}

func stream(name string, members ...string) broker.Queue {
	return broker.Queue{VHost: "/", Name: name, Type: broker.Stream, Durable: true, Members: members}
}

func mirroredOn(node, mirror string) broker.Queue {
	q := classicOn("mirrored", node, 7)
	q.Mirrors, q.SynchronisedMirrors = []string{mirror}, []string{mirror}
	return q
}

// TestWholeScaleIns plays the departure of nodes from its beginning to its end.
func TestWholeScaleIns(t *testing.T) {
	for _, c := range []struct {
		name string
		end  ScaleVerb
		set  func(*shrinking)
	}{
		{"scale-in", ScaleRest, func(*shrinking) {}},
		{"scale-in-classic", ScaleRefuse, func(s *shrinking) { s.queues = append(s.queues, classicOn("old", "n3", 7)) }},
		{"scale-in-empty", ScaleRest, func(s *shrinking) {
			s.dropEmpty = true
			s.queues = append(s.queues, classicOn("old", "n3", 0), classicOn("stays", "n0", 7))
		}},
		{"scale-in-late", ScaleRefuse, func(s *shrinking) { q := classicOn("late", "", 3); s.late = &q }},
		{"scale-in-streams", ScaleRest, func(s *shrinking) {
			for i := range 10 {
				s.queues = append(s.queues, stream(fmt.Sprintf("s%d", i), "n0", "n1", "n2", "n3", "n4"), stream(fmt.Sprintf("t%d", i), "n4"))
			}
		}},
		{"scale-in-late-stream", ScaleRest, func(s *shrinking) { q := stream("late"); s.late = &q }},
		{"scale-in-too-few", ScaleRefuse, func(s *shrinking) { s.want = 1 }},
		{"scale-in-to-one", ScaleRest, func(s *shrinking) { s.want, s.queues = 1, nil }},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newShrinking(5, 3)
			c.set(s)
			if end := s.run(t, never); end != c.end {
				t.Errorf("it ends with %s", end)
			}
			if c.end == ScaleRest && (s.have != s.want || len(s.members) != s.want) {
				t.Errorf("%d nodes, members %v", s.have, s.members)
			}
			golden.Equal(t, filepath.Join("testdata", c.name+".log"), []byte(strings.Join(s.log, "\n")+"\n"))
		})
	}
}

// TestQueuesKeepTheirNumberOfMembers when nodes leave, or have one for each node that stays. None gets a copy on every node on its way.
func TestQueuesKeepTheirNumberOfMembers(t *testing.T) {
	for _, c := range []struct {
		have, want int
		members    []int
		declared   int64
		left       int
	}{
		{have: 2, want: 1, members: []int{1}, left: 1},
		{have: 3, want: 2, members: []int{1, 2}, left: 2},
		{have: 5, want: 2, members: []int{3, 4}, left: 2},
		{have: 5, want: 4, members: []int{0, 4}, left: 3},
		{have: 3, want: 2, members: []int{2}, declared: 1, left: 1},
		{have: 9, want: 8, members: []int{8}, declared: 1, left: 1},
		{have: 9, want: 8, members: []int{0, 1, 8}, left: 3},
		{have: 9, want: 3, members: []int{6, 7, 8}, left: 3},
		{have: 9, want: 7, members: []int{4, 5, 6, 7, 8}, left: 5},
		{have: 5, want: 3, members: []int{0, 1, 2, 3, 4}, left: 3},
	} {
		for _, kind := range []broker.QueueType{broker.Quorum, broker.Stream} {
			t.Run(fmt.Sprint(kind, c), func(t *testing.T) {
				s := newShrinking(c.have, c.want)
				q := stream("q")
				q.Type = kind
				q.Arguments = map[string]any{"x-quorum-initial-group-size": c.declared, "x-initial-cluster-size": c.declared}
				for _, i := range c.members {
					q.Members = append(q.Members, nodeName(i))
				}
				s.queues, s.small = []broker.Queue{q}, true
				if end := s.run(t, never); end != ScaleRest || len(s.queues[0].Members) != c.left {
					t.Errorf("%s, and it has members %v:\n%s", end, s.queues[0].Members, strings.Join(s.log, "\n"))
				}
			})
		}
	}
}

// TestScaleInWithACrashAtEveryStep: wherever Warren dies, nothing is lost and it ends the same.
func TestScaleInWithACrashAtEveryStep(t *testing.T) {
	play := func(at int) (*shrinking, int) {
		s, n := newShrinking(5, 3), 0
		s.dropEmpty = true
		s.queues = append(s.queues, classicOn("old", "n4", 0))
		s.run(t, func() bool { n++; return n == at })
		return s, n
	}
	_, steps := play(0)
	for at := 1; at <= steps; at++ {
		if s, _ := play(at); s.have != 3 || len(s.members) != 3 {
			t.Fatalf("a crash at step %d: %d nodes, members %v\n%s", at, s.have, s.members, strings.Join(s.log, "\n"))
		}
	}
}

// TestScaleInWaits for what is not known, and never takes it for nothing.
func TestScaleInWaits(t *testing.T) {
	unknown := classicOn("old", "n4", 0)
	unknown.Messages = nil
	neverJoined := func(f *ScaleIn) {
		f.Nodes, f.Queues, f.Pods[3].Ready, f.Pods[4].Ready = f.Nodes[:3], f.Queues[:1], false, false
	}
	for _, c := range []struct {
		name string
		set  func(*ScaleIn)
		verb ScaleVerb
		why  string
	}{
		{"a silent broker", func(f *ScaleIn) { f.BrokerSilent = "time-out" }, ScaleWait, "time-out"},
		{"a silent broker after the node has stopped", func(f *ScaleIn) { f.BrokerSilent, f.Have = "time-out", 3 }, ScaleWait, "time-out"},
		{"queues are not read yet", func(f *ScaleIn) { f.QueuesRead = false }, ScaleAsk, "queues"},
		{"queues cannot be read", func(f *ScaleIn) { f.QueuesRead, f.QueuesSilent = false, "503" }, ScaleWait, "503"},
		{"other pods", func(f *ScaleIn) { f.Rollout = Decision{Verb: Wait, Why: "it is terminating"} }, ScaleWait, "it is terminating"},
		{"a node that stays is down", func(f *ScaleIn) { f.Nodes[1].Running = false }, ScaleWait, "n1"},
		{"messages are unknown", func(f *ScaleIn) { f.Queues = append(f.Queues, unknown) }, ScaleRefuse, "message count the broker does not report"},
		{"members are unknown", func(f *ScaleIn) { f.Queues[0].Members = nil }, ScaleRefuse, "unknown"},
		{"members of a stream are unknown", func(f *ScaleIn) { f.Queues = append(f.Queues, stream("log")) }, ScaleRefuse, "stream log, because only RabbitMQ 3.13"},
		{"members of a stream that came late are unknown", func(f *ScaleIn) {
			f.Have, f.Pods, f.Nodes[4].Running, f.Queues = 4, f.Pods[:4], false, append(f.Queues, stream("log"))
		}, ScaleReturn, "log"},
		{"a queue in the memory of an MQTT client's connection", func(f *ScaleIn) {
			f.Have, f.Pods, f.Nodes[4].Running = 4, f.Pods[:4], false
			f.Queues = append(f.Queues, broker.Queue{VHost: "/", Name: "qos0", Type: "rabbit_mqtt_qos0_queue", Exclusive: true, Node: "n0"})
		}, ScaleForget, "is being removed"},
		{"a stream with a member on each node", func(f *ScaleIn) {
			f.Want, f.Recorded, f.Queues = 2, false, []broker.Queue{stream("log", "n0", "n1", "n2", "n3", "n4")}
		}, ScaleRefuse, "stream log, which has 5 members and would have 2"},
		{"a mirrored queue with a copy that stays", func(f *ScaleIn) { f.DryRun, f.Queues = true, append(f.Queues, mirroredOn("n4", "n1")) }, ScaleJudged, "would lose nothing"},
		{"a mirrored queue with no copy that stays", func(f *ScaleIn) { f.DryRun, f.Queues = true, append(f.Queues, mirroredOn("n4", "n3")) }, ScaleRefuse, "one node at a time"},
		{"only judged", func(f *ScaleIn) { f.DryRun = true }, ScaleJudged, "would lose nothing"},
		{"a node that nobody asked to remove", func(f *ScaleIn) { f.Have, f.Begun, f.Pods = 3, false, f.Pods[:3] }, ScaleRefuse, "was not asked to remove"},
		{"a node that is wanted again", func(f *ScaleIn) { f.Have, f.Want, f.Pods = 4, 5, f.Pods[:4] }, ScaleReturn, "includes it again"},
		{"volumes that are to go before others are made", func(f *ScaleIn) {
			f.Have, f.Want, f.Nodes, f.Volumes = 3, 4, f.Nodes[:3], []string{"data-3"}
		}, ScaleClean, "data-3"},
		{"a member elsewhere is away", func(f *ScaleIn) {
			f.Queues = f.Queues[4:]
			f.Queues[0].Online = []string{"n4", "n0"}
		}, ScaleWait, "has an unavailable member"},
		{"a full disk where members would come", func(f *ScaleIn) { f.Nodes[1].DiskAlarm = new(true) }, ScaleWait, "n1 has an alarm"},
		{"a queue of three that came after the verdict", func(f *ScaleIn) { f.Want = 1 }, ScaleRefuse, "would have 1"},
		{"pods that never joined", func(f *ScaleIn) { neverJoined(f); f.QueuesRead = false }, ScaleStop, "not in the cluster"},
		{"pods that never joined, in a dry run", func(f *ScaleIn) { neverJoined(f); f.DryRun = true }, ScaleJudged, "would lose nothing"},
		{"pods that never joined, and nodes that did", func(f *ScaleIn) { neverJoined(f); f.Want, f.Recorded = 2, false }, ScaleRefuse, "would have 2"},
		{"a node that is kept out of service for its queues", func(f *ScaleIn) { neverJoined(f); f.Apart = []string{"n3"} }, ScaleRefuse, "n3 in its separate cluster"},
		{"a ready node outside the cluster", func(f *ScaleIn) { f.Nodes = f.Nodes[:4] }, ScaleRefuse, "not in the cluster"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newShrinking(5, 3)
			s.recorded = true
			f := s.facts()
			c.set(&f)
			if d := NextScaleIn(f); d.Verb != c.verb || !strings.Contains(d.Why, c.why) {
				t.Errorf("%s: %s", d.Verb, d.Why)
			}
		})
	}
}
