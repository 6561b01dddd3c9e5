package flow

import (
	"math"
	"slices"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func named(name string) Application { return Application{VHost: "/", Name: name} }

func sends(publisher string, queues ...string) Flow {
	f := Flow{Publisher: named(publisher), Messages: 100}
	for _, name := range queues {
		f.Copies = append(f.Copies, Copy{Queue{"/", name}, 100})
	}
	return f
}

func twoClusters() Layout {
	return Layout{Clusters: 2, Homes: map[Queue]int{{"/", "a"}: 0, {"/", "b"}: 1, {"/", "b2"}: 1, {"/", "b3"}: 1, {"/", "b4"}: 1}}
}

// The rows of docs/design/traffic.md.
func TestTheGainIsNearTheMeasuredOne(t *testing.T) {
	independent := []Flow{sends("other", "a"), sends("app", "b")}
	bus := []Flow{sends("app", "a", "b", "b2", "b3", "b4")}
	large := slices.Clone(independent)
	for i := range large {
		large[i].Bytes = broker.Known(large[i].Messages * (32 << 10))
	}
	onA := map[Application][]int{named("app"): {0}}

	for name, c := range map[string]struct {
		flows           []Flow
		pinned          map[Application][]int
		quorum, classic []float64
		crossing        float64
	}{
		"each publisher at its home": {independent, nil, []float64{2.15}, nil, 0},
		"both publishers on a":       {independent, onA, []float64{0.63, 0.91}, []float64{1.00}, 0.5},
		"a bus published on a":       {bus, onA, []float64{0.27, 0.30}, []float64{0.49}, 0.8},
		"a bus published on b":       {bus, nil, []float64{0.86, 0.79}, nil, 0.2},
		"large messages, both on a":  {large, onA, []float64{0.96}, nil, 0.5},
	} {
		for classic, gains := range map[bool][]float64{false: c.quorum, true: c.classic} {
			layout := twoClusters()
			layout.Pinned = c.pinned
			layout.Classic = map[Queue]bool{}
			for queue := range layout.Homes {
				layout.Classic[queue] = classic
			}

			forecast := (&Model{Flows: c.flows}).Forecast(layout)
			t.Logf("%s, classic %t: %.2f", name, classic, forecast.Gain())
			for _, measured := range gains {
				if math.Abs(forecast.Gain()-measured) > 0.25*measured {
					t.Errorf("%s: the gain is %.2f, and %.2f was measured", name, forecast.Gain(), measured)
				}
			}
			if forecast.Crossing() != c.crossing {
				t.Errorf("%s: %v of the messages cross, want %v", name, forecast.Crossing(), c.crossing)
			}
		}
	}
}

func TestConsumersStayWithTheirQueuesAndSubscribersJoinTheirPublisher(t *testing.T) {
	model := &Model{Flows: []Flow{sends("worker", "a", "temporary")}, Applications: map[Application]Activity{
		named("worker"):     {Consumes: []Queue{{"/", "b"}}},
		named("subscriber"): {Consumes: []Queue{{"/", "temporary"}}},
	}}

	forecast := model.Forecast(twoClusters())
	if forecast.Crossing() != 0.5 || !slices.Equal(forecast.Uses[named("subscriber")], []int{1}) {
		t.Errorf("got %+v", forecast)
	}
}
