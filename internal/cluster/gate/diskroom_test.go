package gate

import (
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// holding is a quorum queue of one message. Each node of the model has room for 1,000 MiB.
func holding(name string, mebibytes int64, members ...string) broker.Queue {
	q := quorum(name, members, members)
	q.Messages, q.MessageBytes = new(int64(1)), new(mebibytes*mebibyte)
	return q
}

func segmented(segments int64, arguments, policy map[string]any) broker.Queue {
	q := holding("log", 0, "n0", "n1", "n3")
	q.Type, q.Segments, q.Arguments, q.EffectiveDefinition = broker.Stream, &segments, arguments, policy
	return q
}

func TestAScaleInIsSafeOnlyIfTheRemainingDisksHoldTheNewMembers(t *testing.T) {
	large, second := holding("large", 600, "n0", "n1", "n3"), holding("second", 600, "n0", "n1", "n3")
	manySmall := holding("small", 10, "n0", "n1", "n3")
	manySmall.Messages = new(int64(10_000_000))
	smallSegments := map[string]any{"x-stream-max-segment-size-bytes": int64(mebibyte)}
	largeSegments := map[string]any{"stream-max-segment-size-bytes": int64(2000 * mebibyte)}

	for name, test := range map[string]struct {
		queues []broker.Queue
		change func(*ScaleIn)
		verb   ScaleVerb
		why    string
	}{
		"a queue fits":                {queues: []broker.Queue{large}, verb: ScaleJudged},
		"two fit only one by one":     {queues: []broker.Queue{large, second}, verb: ScaleRefuse, why: "601 MiB of disk space for quorum queue second"},
		"two go to different nodes":   {queues: []broker.Queue{large, holding("other", 600, "n1", "n2", "n3")}, verb: ScaleJudged},
		"a queue that stays":          {queues: []broker.Queue{holding("stays", 5000, "n0", "n1", "n2")}, verb: ScaleJudged},
		"a queue that only shrinks":   {queues: []broker.Queue{holding("wide", 5000, "n0", "n1", "n2", "n3")}, verb: ScaleJudged},
		"many small messages":         {queues: []broker.Queue{manySmall}, verb: ScaleRefuse, why: "increase storage.size"},
		"a stream fits":               {queues: []broker.Queue{segmented(3, nil, nil)}, verb: ScaleJudged},
		"a stream does not fit":       {queues: []broker.Queue{segmented(4, nil, nil)}, verb: ScaleRefuse, why: "stream log"},
		"the policy's segments apply": {queues: []broker.Queue{segmented(2, smallSegments, largeSegments)}, verb: ScaleRefuse, why: "2000 MiB"},
		"small segments":              {queues: []broker.Queue{segmented(900, smallSegments, nil)}, verb: ScaleJudged},
		"an unknown size": {queues: []broker.Queue{large}, change: func(f *ScaleIn) { f.Queues[0].MessageBytes = nil },
			verb: ScaleWait, why: "the size of quorum queue large"},
		"unknown segments": {queues: []broker.Queue{segmented(1, nil, nil)}, change: func(f *ScaleIn) { f.Queues[0].Segments = nil },
			verb: ScaleWait, why: "the size of stream log"},
		"unknown disk space": {queues: []broker.Queue{large}, change: func(f *ScaleIn) { f.Nodes[2].DiskFree = nil },
			verb: ScaleWait, why: "free disk space of node n2"},
		"a queue has grown since the verdict": {queues: []broker.Queue{holding("grown", 1200, "n0", "n1", "n3")},
			change: func(f *ScaleIn) { f.Recorded = true }, verb: ScaleWait, why: "disk space for quorum queue grown"},
	} {
		model := newShrinking(4, 3)
		model.queues = test.queues
		facts := model.facts()
		if test.change != nil {
			test.change(&facts)
		}

		if d := NextScaleIn(facts); d.Verb != test.verb || !strings.Contains(d.Why, test.why) {
			t.Errorf("%s: %s: %s", name, d.Verb, d.Why)
		}
	}
}

func TestANewMemberAvoidsANodeWithoutRoom(t *testing.T) {
	model := newShrinking(5, 4)
	model.recorded = true
	model.queues = []broker.Queue{holding("large", 600, "n0", "n1", "n4")}
	facts := model.facts()
	facts.Nodes[2].DiskFree = new(int64(500 * mebibyte))

	if d := NextScaleIn(facts); len(d.Moves) != 1 || d.Moves[0].Node != "n3" {
		t.Errorf("%+v", d)
	}
}
