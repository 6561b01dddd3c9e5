package gate

import (
	"fmt"
	"slices"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

const largest = v1alpha1.MaxReplicas

// Queues spread over all nodes in steps of limited size, and none ever has more than four members.
func TestSpreadingOverTheLargestCluster(t *testing.T) {
	for _, from := range []int{1, 3, 8, largest - 1} {
		t.Run(fmt.Sprintf("from %d nodes", from), func(t *testing.T) {
			const queues = 10 * largest
			g := newGrowing(largest, from, queues)
			g.run(t, never)
			g.checkEven(t)
			// At worst each member is added and removed once, and each leader moves twice.
			if limit := (2*3 + 2) * queues / movesAtOnce; len(g.log) > limit {
				t.Errorf("%d steps, want at most %d", len(g.log), limit)
			}
		})
	}
}

func TestARestartedNodeGetsLeadersInClustersOfAnySize(t *testing.T) {
	for nodes := 3; nodes <= largest; nodes++ {
		g := newGrowing(nodes, nodes, 20*nodes)
		g.recorded = false
		if d := NextSpreading(g.facts()); d.Verb != ScaleRest {
			t.Errorf("%d even nodes: %s: %s", nodes, d.Verb, d.Why)
		}
		for i := range g.queues {
			if q := &g.queues[i]; q.Node == nodeName(0) {
				q.Node = q.Members[1+i/nodes%2]
			}
		}
		if d := NextSpreading(g.facts()); d.Verb != ScaleJudged {
			t.Errorf("one of %d nodes leads no queue: %s", nodes, d.Verb)
		}
	}
}

func TestScaleInOfTheLargestCluster(t *testing.T) {
	s := newShrinking(largest, 3)
	s.queues = append(s.queues, stream("everywhere", slices.Clone(s.members)...))
	if verb := s.run(t, never); verb != ScaleRest || len(s.members) != 3 {
		t.Fatalf("%s with the nodes %v", verb, s.members)
	}
	for _, q := range s.queues {
		if !slices.Equal(slices.Sorted(slices.Values(q.Members)), s.members) {
			t.Errorf("%s has the members %v", q.Name, q.Members)
		}
	}
}

// A member that lost its pod without a scale-in is reported, however far its ordinal is from those of the pods.
func TestAMemberWithAHighOrdinalIsNoticed(t *testing.T) {
	f := newShrinking(3, 3).facts()
	f.Nodes = append(f.Nodes, broker.Node{Name: nodeName(largest - 1)})
	if d := NextScaleIn(f); d.Verb != ScaleRefuse || d.Index != largest-1 {
		t.Errorf("%s of node %d: %s", d.Verb, d.Index, d.Why)
	}
}
