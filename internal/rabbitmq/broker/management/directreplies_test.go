package management

import (
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestOnlyRepliesMakeACaller(t *testing.T) {
	number := func(n float64) broker.Number { return broker.Number{Value: n, Known: true} }
	for name, c := range map[string]struct {
		bytes, writes float64
		caller        bool
	}{
		"one reply for each publish":         {bytes: 600 + 20*(21+150), writes: 48, caller: true},
		"confirms":                           {bytes: 600 + 20*21, writes: 28},
		"confirms of a channel that is gone": {bytes: 600 + 520*21, writes: 530},
	} {
		got := connectionReply{Sent: number(c.bytes), Writes: number(c.writes)}.directReplies(20, 20, 1, time.Now())
		if (got != nil && *got) != c.caller {
			t.Errorf("%s: want a caller: %t", name, c.caller)
		}
	}
}

func TestUnexplainedWrites(t *testing.T) {
	now := time.Now()
	counters := countersReply{Published: 100, Confirmed: 100, Delivered: 50}
	for name, c := range map[string]struct {
		writes        float64
		age           time.Duration
		transactional bool
		want          int64
	}{
		"deliveries and confirms": {writes: 158},
		"replies too":             {writes: 258, want: 88},
		"heartbeats":              {writes: 258, age: time.Hour},
		"commits":                 {writes: 258, transactional: true},
	} {
		connection := connectionReply{Writes: broker.Number{Value: c.writes, Known: true}, Heartbeat: 60, ConnectedAt: now.Add(-c.age).UnixMilli()}
		if got := connection.unexplainedWrites([]channelReply{{Stats: counters, Transactional: c.transactional}}, now); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}
