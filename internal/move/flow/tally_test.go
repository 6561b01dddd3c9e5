package flow

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// publishing is a steady stream. Its publisher is "" if its connections are too short to be listed.
type publishing struct {
	publisher, exchange string
	rate                float64
	queues              string
}

// modelOf counts streams as a broker does that has the kinds of counters up to finest.
func modelOf(finest broker.CounterKind, streams []publishing) *Model {
	tally := NewTally()
	var bindings []broker.Binding
	for _, second := range []int64{100, 110} {
		reading := broker.TrafficReading{Counters: map[broker.Counter]float64{}}
		for _, s := range streams {
			count := func(kind broker.CounterKind, channel, exchange, queue string) {
				if kind <= finest {
					counter := broker.Counter{Kind: kind, Connection: channel, Channel: channel, Exchange: exchange, Queue: queue}
					reading.Counters[counter] += s.rate * float64(second)
				}
			}

			count(broker.ExchangeIn, "", s.exchange, "")
			for queue := range strings.FieldsSeq(s.queues) {
				bindings = append(bindings, broker.Binding{Source: s.exchange, Destination: queue})
				count(broker.ExchangeOut, "", s.exchange, "")
				count(broker.QueuePublished, "", "", queue)
				count(broker.ExchangeToQueue, "", s.exchange, queue)
				count(broker.ProcessToQueue, "pid"+s.publisher, s.exchange, queue)
			}
			if s.publisher != "" {
				reading.Connections = append(reading.Connections, broker.Connection{Name: s.publisher, User: s.publisher})
				count(broker.ChannelPublished, s.publisher, "", "")
				count(broker.ChannelToExchange, s.publisher, s.exchange, "")
				count(broker.ProcessToExchange, "pid"+s.publisher, s.exchange, "")
			}
		}
		tally.Add(reading, time.Unix(second, 0))
	}
	return tally.Model(bindings)
}

func TestWhoSendsToWhichQueue(t *testing.T) {
	const basic, detailed, prometheus = broker.ConnectionBytes, broker.ExchangeToQueue, broker.ProcessToQueue
	twins := []publishing{{"p", "x", 50, "a"}, {"q", "y", 50, "b"}}
	mixed := []publishing{{"p", "", 90, "a"}, {"p", "", 10, "b"}, {"q", "", 30, "a"}, {"q", "", 40, "b"}}

	// A flow is written as its publisher, > if it is counted or ~ if it is estimated, and its queues.
	for name, c := range map[string]struct {
		source  broker.CounterKind
		streams []publishing
		want    string
	}{
		"one publisher":                 {basic, []publishing{{"p", "x", 50, "a b"}}, "p> a:50 b:50"},
		"different rates":               {basic, []publishing{{"p", "", 50, "a"}, {"q", "", 20, "b"}}, "p~ a:50, q~ b:20"},
		"similar rates":                 {basic, []publishing{{"p", "", 50, "a"}, {"q", "", 48, "b"}}, "~ a:50, ~ b:48"},
		"a queue that gets everything":  {basic, []publishing{{"p", "x", 50, "a z"}, {"q", "x", 20, "b z"}}, "p~ z:50 a:50, q~ z:20 b:20"},
		"equal rates are not guessed":   {basic, twins, "~ a:50, ~ b:50"},
		"details tell them apart":       {detailed, twins, "p> a:50, q> b:50"},
		"details also beside processes": {prometheus, twins, "p> a:50, q> b:50"},
		"mixed queues are not guessed":  {detailed, mixed, "~ a:120, ~ b:50"},
		"processes tell them apart":     {prometheus, mixed, "p> a:90 b:10, q> a:30 b:40"},
		"an overlap is one flow":        {basic, []publishing{{"p", "x", 4, "a b c"}, {"q", "x", 8, "d"}}, "~ a:4 b:4 c:4 d:8"},
		"short connections":             {prometheus, []publishing{{"p", "x", 50, "a"}, {"", "x", 20, "a"}}, "p> a:50, ~ a:20"},
	} {
		var flows []string
		for _, f := range modelOf(c.source, c.streams).Flows {
			text := f.Publisher.User + map[bool]string{false: ">", true: "~"}[f.Estimated]
			for _, to := range f.Copies {
				text += fmt.Sprintf(" %s:%.0f", to.Queue.Name, to.Messages)
			}
			flows = append(flows, text)
		}

		slices.Sort(flows)
		if got := strings.Join(flows, ", "); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestNoPublisherGetsAQueueThatItMayNeverReach(t *testing.T) {
	for name, c := range map[string]struct {
		streams []publishing
		// want has the queues of each known publisher.
		want string
	}{
		"a third rate within the error": {[]publishing{
			{"p", "x", 40, "a"}, {"q", "x", 42, "b"}, {"q", "x", 100, "c"}, {"r", "x", 70, "d"}, {"r", "x", 72, "e"},
		}, ""},
		"two queues that add up to the rate of a third": {[]publishing{
			{"p", "x", 30, "a"}, {"p", "x", 10, "b"}, {"q", "x", 40, "c"}, {"q", "x", 100, "d"},
		}, ""},
		"two publishers that add up to the rate of a third": {[]publishing{
			{"p", "x", 30, "a"}, {"q", "x", 10, "a"}, {"r", "x", 40, "b"}, {"s", "x", 100, "b"},
		}, ""},
		"queues that overlap": {[]publishing{{"p", "x", 4, "a b c"}, {"q", "x", 8, "d"}}, ""},
		"a small publisher beside a fan-out": {
			[]publishing{{"p", "x", 100, "b c"}, {"q", "x", 5, "a"}}, "p>b p>c",
		},
		"a small publisher beside a large one": {[]publishing{{"p", "x", 100, "b"}, {"q", "x", 5, "a"}}, "p>b q>a"},
		"exchanges that share their queues": {
			[]publishing{{"p", "x", 30, "a b"}, {"p", "x", 0, "c d"}, {"q", "y", 50, "c d"}, {"q", "y", 0, "a b"}}, "",
		},
		"the load of test/flow": {
			[]publishing{{"p", "", 100, "a"}, {"q", "", 10, "b"}, {"r", "x", 50, "c d"}, {"", "y", 24, "e"}}, "p>a q>b r>c r>d",
		},
		"a small publisher of a fan-out": {[]publishing{{"p", "x", 100, "a b"}, {"q", "x", 5, "a b"}}, "p>a p>b q>a q>b"},
		"smaller queues that are explained": {
			[]publishing{{"p", "x", 70, "a"}, {"q", "x", 60, "b"}, {"r", "x", 40, "c"}, {"s", "x", 30, "d"}, {"t", "x", 20, "e"}},
			"p>a q>b r>c s>d t>e",
		},
	} {
		model := modelOf(broker.ConnectionBytes, c.streams)
		var pairs []string
		for _, f := range model.Flows {
			for _, to := range f.Copies {
				if f.Publisher.Known() {
					pairs = append(pairs, f.Publisher.User+">"+to.Queue.Name)
				}
			}
		}

		slices.Sort(pairs)
		if got := strings.Join(pairs, " "); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}

		copies := 0.0
		for _, s := range c.streams {
			copies += s.rate * float64(len(strings.Fields(s.queues)))
		}
		if !near(model.Rate(), copies) {
			t.Errorf("%s: the flows have %v copies, want %v", name, model.Rate(), copies)
		}
	}
}

// The counter of a channel is not read at the same instant as that of its queue, so it can be closer to that of another queue.
func TestTheCloserOfTwoSimilarRatesIsNoMatch(t *testing.T) {
	const ship, send = 3.41, 3.65
	paired := pairUp([]float64{6.82, 3.45, 6.88}, []float64{2.55, 0.85, ship, send, 0.85, 5.11, 1.7}, anyPair)
	if len(paired.pairs) > 0 {
		t.Errorf("got %+v", paired.pairs)
	}
}

func TestTheRateOfACounter(t *testing.T) {
	const absent = -1
	for name, c := range map[string]struct {
		values []float64
		want   broker.Number
		gaps   int
	}{
		"idle":             {[]float64{7, 7}, broker.Known(0), 0},
		"reset":            {[]float64{900, 910, 3, 13}, broker.Known(10), 1},
		"only a reset":     {[]float64{900, 3}, broker.Number{}, 1},
		"missed once":      {[]float64{900, absent, 920}, broker.Known(10), 0},
		"missed at first":  {[]float64{absent, 9000, 9010}, broker.Known(5), 0},
		"only one reading": {[]float64{absent, 9000}, broker.Number{}, 0},
	} {
		tally := NewTally()
		for second, value := range c.values {
			var reading broker.TrafficReading
			if value != absent {
				reading.Counters = map[broker.Counter]float64{{Kind: broker.QueuePublished, Queue: "a"}: value}
			}
			tally.Add(reading, time.Unix(int64(second), 0))
		}

		model := tally.Model(nil)
		if got := model.Queues[Queue{Name: "a"}].Published; got != c.want || len(model.Gaps) != c.gaps {
			t.Errorf("%s: got %+v and %q, want %+v", name, got, model.Gaps, c.want)
		}
	}
}
