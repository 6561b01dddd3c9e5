package gate

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/golden"
)

// growing is a model of a cluster that nodes have joined.
type growing struct {
	nodes    int
	queues   []broker.Queue
	asked    map[string]int
	recorded bool
	set      func(*Spreading)
	log      []string
}

// newGrowing has queues of three members on the first of its nodes.
func newGrowing(nodes, from, queues int) *growing {
	g := &growing{nodes: nodes, recorded: true, asked: map[string]int{}, set: func(*Spreading) {}}
	for i := range queues {
		var members []string
		for j := range min(from, 3) {
			members = append(members, nodeName((i+j)%from))
		}
		g.add(fmt.Sprintf("q%02d", i), members...)
	}
	return g
}

func (g *growing) add(name string, members ...string) *broker.Queue {
	q := quorum(name, members, members)
	q.Node, q.EffectiveDefinition = members[0], map[string]any{}
	g.queues = append(g.queues, q)
	return &g.queues[len(g.queues)-1]
}

func (g *growing) facts() Spreading {
	f := Spreading{Wanted: g.nodes, Recorded: g.recorded, Rested: true, Rollout: Decision{Verb: Rest}, Node: nodeName, QueuesRead: true,
		Asked: func(q *broker.Queue) int { return g.asked[q.Name] }, Others: true}
	for i := range g.nodes {
		f.Nodes = append(f.Nodes, broker.Node{Name: nodeName(i), Running: true, MemoryAlarm: ptr(false), DiskAlarm: ptr(false)})
	}
	for _, q := range g.queues {
		q.Members, q.Online = slices.Clone(q.Members), slices.Clone(q.Online)
		f.Queues = append(f.Queues, q)
	}
	g.set(&f)
	return f
}

func (g *growing) act(d ScaleDecision) {
	g.recorded = g.recorded || d.Verb == ScaleJudged
	for _, m := range d.Moves {
		q := &g.queues[slices.IndexFunc(g.queues, func(q broker.Queue) bool { return q.Name == m.Queue })]
		others := slices.DeleteFunc(slices.Clone(q.Members), func(n string) bool { return n == m.Node })
		switch {
		case d.Verb == ScaleLead:
			q.Node = m.Node
			continue
		case m.Add:
			others = append(others, m.Node)
		case q.Node == m.Node:
			q.Node = others[0]
		}
		q.Members, q.Online = others, others
	}
}

// run until there is nothing left to do; no queue may have fewer members than it had, nor more than one above three.
func (g *growing) run(t *testing.T, crash func() bool) {
	t.Helper()
	least := map[string]int{}
	for _, q := range g.queues {
		least[q.Name] = len(q.Members)
	}
	for range 1000 {
		d := NextSpreading(g.facts())
		g.log = append(g.log, strings.TrimSpace(fmt.Sprintf("%-6s %2d %s", d.Verb, len(d.Moves), d.Why)))
		if d.Verb == ScaleRest {
			return
		}
		if len(d.Moves) > movesAtOnce {
			t.Fatalf("%d moves at once", len(d.Moves))
		}
		if !crash() {
			g.act(d)
			if crash() {
				g.act(d)
			}
		}
		for _, q := range g.queues {
			if have := len(q.Members); have < least[q.Name] || have > 4 {
				t.Fatalf("queue %s had %d members and has %v\n%s", q.Name, least[q.Name], q.Members, strings.Join(g.log, "\n"))
			}
		}
	}
	t.Fatalf("no end:\n%s", strings.Join(g.log, "\n"))
}

// spread answers the fewest and the most that any node has.
func (g *growing) spread(count map[string]int) (least, most int) {
	least = 1 << 30
	for i := range g.nodes {
		least, most = min(least, count[nodeName(i)]), max(most, count[nodeName(i)])
	}
	return least, most
}

func (g *growing) checkEven(t *testing.T) {
	t.Helper()
	leaders := map[string]int{}
	for _, q := range g.queues {
		leaders[q.Node]++
		if len(q.Members) != 3 {
			t.Errorf("queue %s has members %v", q.Name, q.Members)
		}
	}
	for what, count := range map[string]map[string]int{"members": broker.LoadOf(g.queues), "leaders": leaders} {
		if least, most := g.spread(count); most-least > 2 {
			t.Errorf("%s: %v", what, count)
		}
	}
}

// TestWholeSpreadings plays what becomes of quorum queues when nodes have joined, from the beginning to the end.
func TestWholeSpreadings(t *testing.T) {
	for _, c := range []struct {
		name string
		make func() *growing
	}{
		{"spread-five-nodes", func() *growing { return newGrowing(5, 3, 20) }},
		{"spread-from-one", func() *growing { return newGrowing(3, 1, 20) }},
		{"spread-leaders", func() *growing { // a node that has restarted leads nothing
			g := newGrowing(3, 3, 12)
			for i := range g.queues {
				g.queues[i].Node = nodeName(i % 2)
			}
			g.queues[0].Node, g.queues[2].Node = "n1", "n1"
			g.recorded = false
			return g
		}},
		{"spread-missing-members", func() *growing { // was not asked to remove for more nodes: only what is missing begins it
			g := newGrowing(3, 3, 3)
			g.recorded = false
			g.add("early", "n0")
			return g
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			g := c.make()
			g.run(t, never)
			g.checkEven(t)
			golden.Equal(t, filepath.Join("testdata", c.name+".log"), []byte(strings.Join(g.log, "\n")+"\n"))
		})
	}
}

// TestSpreadingWithCrashes: wherever Warren dies, and however often, it ends the same.
func TestSpreadingWithCrashes(t *testing.T) {
	for seed := range uint64(100) {
		random := rand.New(rand.NewPCG(seed, 2))
		g := newGrowing(5, 1+int(seed%3), 5+int(seed%20))
		g.run(t, func() bool { return random.IntN(3) == 0 })
		g.checkEven(t)
	}
}

// TestSpreadingLeavesAlone what is as somebody wants it, and waits for what is not known.
func TestSpreadingLeavesAlone(t *testing.T) {
	short := func(g *growing) *broker.Queue { return g.add("short", "n0") }
	for _, c := range []struct {
		name string
		make func(g *growing)
		verb ScaleVerb
		why  string
	}{
		{"nothing", func(*growing) {}, ScaleRest, ""},
		{"a queue with too few members", func(g *growing) { short(g) }, ScaleMove, "members of 1 queues"},
		{"as many as it was declared with", func(g *growing) { short(g).Arguments = map[string]any{"x-quorum-initial-group-size": int64(1)} }, ScaleRest, ""},
		{"as many as a policy asks for", func(g *growing) { short(g); g.asked["short"] = 1 }, ScaleRest, ""},
		{"what the policy's own pass grows", func(g *growing) { short(g); g.asked["short"] = 3 }, ScaleRest, ""},
		{"what nobody else grows", func(g *growing) {
			short(g)
			g.asked["short"] = 3
			g.set = func(f *Spreading) { f.Others = false }
		}, ScaleMove, "members of 1 queues"},
		{"what is not known of its policy", func(g *growing) { short(g).EffectiveDefinition = nil }, ScaleWait, "policies: short"},
		{"four members that a policy asks for", func(g *growing) { g.add("four", "n0", "n1", "n2", "n3"); g.asked["four"] = 4 }, ScaleRest, ""},
		{"a member away", func(g *growing) { short(g); g.queues[0].Online = g.queues[0].Online[:2] }, ScaleWait, "q00 has an unavailable member"},
		{"a classic queue", func(g *growing) { g.queues = append(g.queues, classicOn("old", "n0", 3)) }, ScaleRest, ""},
		{"leaders of mirrored queues, which would lose messages", func(g *growing) {
			g.recorded = false
			for i := range 9 {
				q := classicOn(fmt.Sprintf("m%d", i), "n0", 3)
				q.Mirrors, q.SynchronisedMirrors = []string{"n1"}, []string{"n1"}
				g.queues = append(g.queues, q)
			}
		}, ScaleRest, ""},
		{"leaders of streams, which would stop for it", func(g *growing) {
			g.recorded = false
			for i := range 9 {
				g.add(fmt.Sprintf("s%d", i), "n0", "n1", "n2").Type = broker.Stream
			}
		}, ScaleRest, ""},
		{"an alarm", func(g *growing) { short(g); g.set = func(f *Spreading) { f.Nodes[1].DiskAlarm = ptr(true) } }, ScaleWait, "n1 has an alarm"},
		{"an alarm that nobody speaks of", func(g *growing) { short(g); g.set = func(f *Spreading) { f.Nodes[1].DiskAlarm = nil } }, ScaleWait, "does not report"},
		{"a node that has yet to join", func(g *growing) { short(g); g.set = func(f *Spreading) { f.Nodes = f.Nodes[:4] } }, ScaleWait, "n4 is not running"},
		{"maintenance", func(g *growing) { short(g); g.set = func(f *Spreading) { f.Nodes[2].BeingDrained = ptr(true) } }, ScaleWait, "maintenance"},
		{"a rolling update", func(g *growing) {
			short(g)
			g.set = func(f *Spreading) { f.Rollout = Decision{Verb: Wait, Why: "it is terminating"} }
		}, ScaleWait, "it is terminating"},
		{"a silent broker", func(g *growing) { short(g); g.set = func(f *Spreading) { f.BrokerSilent = "time-out" } }, ScaleWait, "time-out"},
		{"queues that are not read", func(g *growing) { g.set = func(f *Spreading) { f.QueuesRead = false } }, ScaleAsk, ""},
		{"queues that cannot be read", func(g *growing) { g.set = func(f *Spreading) { f.QueuesRead, f.QueuesSilent = false, "503" } }, ScaleWait, "503"},
		{"too soon", func(g *growing) { short(g); g.set = func(f *Spreading) { f.Rested = false } }, ScaleWait, "members of 1 queues"},
		{"leaders that are not even", func(g *growing) {
			g.recorded = false
			for i := range 4 {
				g.queues[i].Node = "n2"
			}
		}, ScaleRest, ""},
		{"silence when nothing is under way", func(g *growing) {
			g.recorded = false
			g.set = func(f *Spreading) { f.BrokerSilent = "time-out" }
		}, ScaleRest, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			g := newGrowing(5, 5, 5)
			c.make(g)
			if d := NextSpreading(g.facts()); d.Verb != c.verb || !strings.Contains(d.Why, c.why) {
				t.Errorf("%s: %s", d.Verb, d.Why)
			}
		})
	}
}

// TestGrowOnlyMovesNoMembers, but leaders.
func TestGrowOnlyMovesNoMembers(t *testing.T) {
	g := newGrowing(5, 3, 9)
	for i := range g.queues {
		g.queues[i].Node = "n0"
	}
	g.set = func(f *Spreading) { f.GrowOnly = true }
	before := broker.LoadOf(g.queues)
	g.run(t, never)
	after := broker.LoadOf(g.queues)
	if fmt.Sprint(before) != fmt.Sprint(after) {
		t.Errorf("members were %v and are %v", before, after)
	}
	leaders := map[string]int{}
	for _, q := range g.queues {
		leaders[q.Node]++
	}
	if leaders["n0"] > 4 {
		t.Errorf("leaders: %v", leaders)
	}
}
