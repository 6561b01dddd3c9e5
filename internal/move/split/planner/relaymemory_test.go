package planner

import (
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// nodeWith has these bytes left for links.
func nodeWith(spare int64) broker.Node {
	return broker.Node{Name: "rabbit@old", Running: true, MemoryLimit: new(int64(100 << 20)), MemoryUsed: new(95<<20 - spare)}
}

func TestThePlanChecksTheMemoryOfTheSource(t *testing.T) {
	const links = 5
	tight, roomy := nodeWith(links*connectionBytes), nodeWith(50<<20)
	hashes := map[string]bool{}
	for name, c := range map[string]struct {
		nodes            []broker.Node
		change           func(*split.Input)
		blocked, unknown bool
	}{
		"enough":                    {nodes: []broker.Node{roomy}},
		"no headroom":               {nodes: []broker.Node{tight}, blocked: true},
		"spread over two nodes":     {nodes: []broker.Node{tight, tight}},
		"the fullest node counts":   {nodes: []broker.Node{roomy, nodeWith(0)}, blocked: true},
		"a stopped node takes none": {nodes: []broker.Node{tight, {}}, blocked: true},
		"not reported":              {nodes: []broker.Node{roomy, {Running: true}}, unknown: true},
		"its relays exist":          {nodes: []broker.Node{nodeWith(0)}, change: func(in *split.Input) { in.Relayed = true }},
		"approved":                  {nodes: []broker.Node{nodeWith(0)}, change: func(in *split.Input) { in.Accepted = map[split.Object]bool{} }},
		"rolling back its migration": {nodes: []broker.Node{nodeWith(0)},
			change: func(in *split.Input) { in.Begun = map[split.Object]bool{{VHost: "/", Name: "worker.a"}: true} }},
	} {
		in := crossing(t, definitions.Document{})
		in.Options.AllowUnmirrored = true
		in.Options.Relays, in.Source.Live, in.Source.Nodes = split.RelaysAlways, true, c.nodes
		if c.change != nil {
			c.change(&in)
		}
		p := Make(in)
		hashes[p.Hash] = true
		if p.Relays.Links != links || p.Executable == c.blocked || (finding(p, split.SourceLacksMemory) != "") != c.blocked ||
			strings.Contains(finding(p, split.CapacityUnknown), p.Source+" (memory)") != c.unknown {
			t.Errorf("%s: findings %+v", name, p.Findings)
		}
	}
	if len(hashes) != 1 {
		t.Errorf("the memory of the source changes the hash: %v", hashes)
	}
}

func TestOutboxesCountTowardsTheMemoryOfRelays(t *testing.T) {
	estimate := func(q broker.Queue) int64 {
		in := crossing(t, definitions.Document{Queues: []broker.Queue{q}})
		in.Options.Relays = split.RelaysAlways
		return Make(in).Relays.MemoryBytes
	}
	if more := estimate(queue("worker.x", with("x-expires", int64(9)))) - estimate(queue("worker.x")); more != outboxBytes {
		t.Errorf("an outbox adds %d bytes", more)
	}
}

func TestRelaysCountTowardsTheMemoryOfATarget(t *testing.T) {
	in := crossing(t, definitions.Document{})
	for i := range in.Source.Has.Queues {
		in.Source.Has.Queues[i].Messages = new(int64)
	}
	for key, target := range in.Targets {
		target.Nodes, target.Memory = new(1), new(int64(shovelBytes))
		in.Targets[key] = target
	}
	p := Make(in)
	// The first target is the home of one queue with two links, and has the relays of two others. One of those has no link yet.
	want := headroom * (3*queueBytes + 3*shovelBytes)
	if memory := p.Targets[0].Capacity[2]; memory.Verdict != split.TooLittle || int(*memory.Needs) != int(want) {
		t.Errorf("the check is %+v, want %.0f bytes", memory, want)
	}
	if in.Relayed = true; finding(Make(in), split.TooSmall) != "" {
		t.Error("a running split is blocked by its own relays")
	}
}
