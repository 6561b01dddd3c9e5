package gate

import (
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestStreamsGetTheirMembers(t *testing.T) {
	for name, c := range map[string]struct {
		joined                bool
		arguments, definition map[string]any
		want                  int
	}{
		"a scale-out reaches every node": {joined: true, want: 4},
		"the periodic check gives three": {want: 3},
		"an argument keeps it small":     {joined: true, arguments: map[string]any{"x-initial-cluster-size": int64(1)}, want: 1},
		"a policy keeps it small":        {joined: true, definition: map[string]any{"initial-cluster-size": int64(2)}, want: 2},
	} {
		g := newGrowing(4, 1, 1)
		g.set = func(f *Spreading) { f.Joined, f.StreamMembers = c.joined, true }
		stream := g.add("log", nodeName(0))
		stream.Type, stream.Arguments = broker.Stream, c.arguments
		if c.definition != nil {
			stream.EffectiveDefinition = c.definition
		}

		for d := NextSpreading(g.facts()); d.Verb != ScaleRest; d = NextSpreading(g.facts()) {
			for _, m := range d.Moves {
				if d.Streams != (m.Queue == "log") {
					t.Fatalf("%s: the Job is for another type than that of %s", name, m.Queue)
				}
			}
			g.act(d)
		}
		if got := len(g.queues[1].Members); got != c.want {
			t.Errorf("%s: the stream has %d members, not %d", name, got, c.want)
		}
	}
}

func TestSpreadingWaitsForTheMemberOfAStream(t *testing.T) {
	g := newGrowing(3, 1, 1)
	stream := g.add("log", nodeName(0), nodeName(1))
	stream.Type, stream.Online = broker.Stream, []string{nodeName(0)}
	if d := NextSpreading(g.facts()); d.Verb != ScaleWait {
		t.Errorf("the decision is %+v", d)
	}
}
