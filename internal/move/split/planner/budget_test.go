package planner

import (
	"testing"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

func TestAPlanShowsItsBudgetsAndKeepsItsHash(t *testing.T) {
	s := two(t, definitions.Document{Queues: []broker.Queue{queue("runtime.a"), queue("worker.a")}})
	s.Options.Relays, s.Classes[1].PeakRate = split.RelaysAlways, new(7.0)
	target := s.Targets[s.Classes[0].Target]
	target.Disk, target.MemoryLimit = new(int64(8<<30)), new(int64(256<<20))
	s.Targets[s.Classes[0].Target] = target
	plan := Make(s)
	if got := plan.Relays.Budgets[1]; *got.Bytes != 2<<30 || *got.Messages != 1<<19 || *got.Seconds != 1<<16 {
		t.Errorf("%d bytes and %d messages last %.0f s", *got.Bytes, *got.Messages, *got.Seconds)
	}
	s.Options.Budgets = map[string]int64{s.Classes[0].Target: 1 << 20}
	if own := Make(s); *own.Relays.Budgets[1].Bytes != 1<<20 || own.Hash != plan.Hash {
		t.Errorf("%d bytes, and the hash %s instead of %s", *own.Relays.Budgets[1].Bytes, own.Hash, plan.Hash)
	}
}
