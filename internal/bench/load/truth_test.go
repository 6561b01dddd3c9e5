package load

import (
	"encoding/json"
	"maps"
	"testing"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/warren-mq/warren/client/clienttest"
	"github.com/warren-mq/warren/internal/bench"
)

// What is lost, doubled, swapped or foreign on the way is counted, and nothing else is.
func TestTheAccountIsTrue(t *testing.T) {
	for _, seed := range []uint64{1, 2, 3} {
		b := clienttest.Start(t)
		m := meddle(t, b.Addr(), seed, 0.01)
		s := scenario(func(s *bench.Scenario) {
			s.Load = bench.Load{Mode: bench.OpenLoop, Rate: 2000}
			s.Consumers.AckEvery = 0
		})
		e := endpoint(t, b)
		e.Hosts = []string{m.listener.Addr().String()}
		foreign := int64(0)
		plan := Plan{Scenario: s, Endpoint: e, Prefix: "test", Mark: 7, Number: 1, Idle: 300 * time.Millisecond}
		plan.Progress = func(Progress) {
			if foreign == 0 && b.Publish("test-1", clienttest.Message{Body: []byte("somebody else's")}) == nil {
				foreign++
			}
		}
		result, err := plan.Do(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		got := sumOf(result.Queues)
		m.mu.Lock()
		// The stranger's message goes through the meddler too, so one of each may be its.
		if got.lost != m.lost || got.duplicated != m.doubled || got.reordered != m.swapped || got.foreign != foreign {
			t.Errorf("seed %d: got %+v, want lost %d, duplicated %d, reordered %d, foreign %d", seed, got, m.lost, m.doubled, m.swapped, foreign)
		}
		if m.lost == 0 || m.doubled == 0 || m.swapped == 0 || foreign != 1 {
			t.Error("the plan did nothing")
		}
		m.mu.Unlock()
	}
}

// Each delay on the way is in the corrected latency of its message, and in that of no other.
func TestPlannedDelaysAreInTheLatency(t *testing.T) {
	t.Parallel()
	none, short, long := time.Duration(0), 600*time.Millisecond, 1800*time.Millisecond
	b := clienttest.Start(t)
	m := meddle(t, b.Addr(), 1, 0, none, short, long)
	s := scenario(func(s *bench.Scenario) {
		s.Load = bench.Load{Mode: bench.OpenLoop, Rate: 500}
		s.Consumers.AckEvery = 0
	})
	e := endpoint(t, b)
	e.Hosts = []string{m.listener.Addr().String()}
	result, err := Plan{Scenario: s, Endpoint: e, Prefix: "test", Mark: 7, Number: 1}.Do(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	got := map[time.Duration]int64{}
	for _, second := range result.Seconds { // of all phases, as the plan is
		for _, bar := range distribution(t, second.Latency) {
			switch waited := time.Duration(bar.To) * time.Microsecond; {
			case waited >= long:
				got[long] += bar.Count
			case waited >= short:
				got[short] += bar.Count
			default:
				got[none] += bar.Count
			}
		}
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if !maps.Equal(got, m.delayed) || len(got) != 3 {
		t.Errorf("messages by delay: %v are reported, %v were planned", got, m.delayed)
	}
	if account := sumOf(result.Queues); account.consumed != account.published || account.lost+account.duplicated+account.foreign > 0 {
		t.Errorf("got %+v", account)
	}
	if p90 := result.Latency.EndToEnd.Quantiles().P90Seconds; p90 == nil || *p90 < long.Seconds() {
		t.Errorf("P90 of the measured part is %v s, and a third of it waited for %s", p90, long)
	}
}

// distribution of a histogram as other programs read it, in microseconds.
func distribution(t *testing.T, h *bench.Histogram) []hdrhistogram.Bar {
	t.Helper()
	if h.Count() == 0 {
		return nil
	}
	text, err := json.Marshal(h)
	if err != nil {
		t.Fatal(err)
	}
	var encoded string
	if err := json.Unmarshal(text, &encoded); err != nil {
		t.Fatal(err)
	}
	read, err := hdrhistogram.Decode([]byte(encoded))
	if err != nil {
		t.Fatal(err)
	}
	return read.Distribution()
}

// Messages that the broker refuses are neither lost nor confirmed.
func TestNacksAndReturns(t *testing.T) {
	b := clienttest.Start(t)
	refused := int64(0)
	b.PlanConfirms(func(p clienttest.Published) clienttest.Verdict {
		if p.Tag%100 == 0 {
			refused++
			return clienttest.Nack
		}
		return clienttest.Ack
	})
	s := scenario(func(s *bench.Scenario) { s.Load = bench.Load{Mode: bench.OpenLoop, Rate: 2000} })
	plan := Plan{Scenario: s, Endpoint: endpoint(t, b), Prefix: "test", Mark: 7, Number: 1, Idle: 300 * time.Millisecond}
	result, err := plan.Do(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	b.PlanConfirms(nil)
	got := sumOf(result.Queues)
	if got.published-got.confirmed != refused || got.published-got.consumed != refused || got.lost != 0 || refused == 0 {
		t.Errorf("got %+v with %d refused", got, refused)
	}
	nacked := int64(0)
	for _, second := range result.Seconds {
		nacked += second.Nacked
	}
	if nacked != refused {
		t.Errorf("%d nacks are counted, want %d", nacked, refused)
	}
}
