package flow

import (
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// historyOf has a reading for each letter: x for ten more messages, a dot for none, r for a reset, and ? for no statistics.
func historyOf(letters string, every time.Duration) *History {
	h := &History{}
	count := 100.0
	for i, letter := range "." + letters {
		count += map[rune]float64{'x': 10, 'r': -count}[letter]
		reading := broker.TrafficReading{Counters: map[broker.Counter]float64{{Kind: broker.QueuePublished, Queue: "q"}: count}}
		if letter == '?' {
			reading.Counters = nil
		}
		h = h.With(reading, broker.Number{}, time.Unix(1, 0).Add(time.Duration(i)*every))
	}
	return h
}

func TestTheRhythmOfASignal(t *testing.T) {
	for _, c := range []struct {
		letters, want string
		seconds       time.Duration
	}{
		{"xxx", "steady", 5},
		{"xxx", "steady", 200},
		{"x.xx.xx.", "steady", 5},
		{"..x..x..x..", "steady", 5},
		{"xxxx.xxxxx", "steady", 30},
		{"xxxxrxxxxx", "steady", 30},
		{"..........xxxxxxxxxx", "steady", 30},
		{"xx", "", 30},
		{"xxxxxxxxx.", "", 30},
		{"xxxxxxxx..", "", 5},
		{"........xxxx", "", 5},
		{"x..x..x..x", "occasional", 30},
		{"........xx", "occasional", 30},
		{"x......xxx", "steady", 30},
		{"x.........xx", "occasional", 5},
		{"...", "silent", 5},
		{"???", "", 5},
	} {
		s := SeriesOf(Signal{Kind: Received, Name: "q"}, Window{}, historyOf(c.letters, c.seconds*time.Second))
		got := ""
		switch {
		case s.Steady():
			got = "steady"
		case s.Occasional():
			got = "occasional"
		case s.Silent():
			got = "silent"
		}
		if got != c.want {
			t.Errorf("%s every %d s is %q, want %q", c.letters, c.seconds, got, c.want)
		}
	}
}

func TestAHistoryIsBoundedAndKnowsWhatItLacks(t *testing.T) {
	h := historyOf(strings.Repeat("x", 100), 10*time.Second)
	if m := h.Model(Window{}, nil); m.Seconds != Remembered.Seconds() || m.Rate() != 1 {
		t.Errorf("the model is %+v", m)
	}
	if SeriesOf(Signal{Kind: FailedLogins}, Window{}, h).Silent() || SeriesOf(Signal{Kind: Published}, Window{}, h, nil).Silent() {
		t.Error("a signal that was not read counts as silent")
	}
}

func TestANewChannelCountsFromItsFirstMessage(t *testing.T) {
	for earlier, want := range map[float64]float64{0: 3, 1000: 2} {
		h := &History{}
		for i := range 4 {
			sent := 3 * float64(i)
			reading := broker.TrafficReading{Counters: map[broker.Counter]float64{{Kind: broker.ExchangeIn}: sent}}
			if i > 0 {
				reading.Connections = []broker.Connection{{Name: "c", User: "shop"}}
				reading.Counters[broker.Counter{Kind: broker.ChannelPublished, Connection: "c"}] = earlier + sent
			}
			h = h.With(reading, broker.Number{}, time.Unix(int64(i), 0))
		}

		if got := h.Model(Window{}, nil).Applications[Application{User: "shop"}].Published; got != broker.Known(want) {
			t.Errorf("with %g earlier messages, the rate is %+v", earlier, got)
		}
	}
}

func TestSlowStatisticsHideNoSteadyFlow(t *testing.T) {
	h := historyOf(strings.Repeat("x.", 6), 30*time.Second)
	if !SeriesOf(Signal{Kind: Received, Name: "q"}, Window{}, h.WithSlowStatistics(time.Minute)).Steady() {
		t.Error("the flow is not steady")
	}
	if h.WithSlowStatistics(time.Hour).WhyUnknown() == "" {
		t.Error("statistics that stand still count as measured")
	}
}
