package flow

import (
	"math"
	"slices"
	"testing"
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

// The rows of docs/design/traffic.md. The second gain of the first three is from a source with classic queues.
func TestTheGainIsNearTheMeasuredOne(t *testing.T) {
	independent := []Flow{sends("other", "a"), sends("app", "b")}
	bus := []Flow{sends("app", "a", "b", "b2", "b3", "b4")}
	onA := map[Application][]int{named("app"): {0}}

	for name, c := range map[string]struct {
		flows    []Flow
		pinned   map[Application][]int
		measured []float64
		crossing float64
	}{
		"each publisher at its home": {independent, nil, []float64{2.15, 2.06}, 0},
		"both publishers on a":       {independent, onA, []float64{0.91, 0.85}, 0.5},
		"a bus published on a":       {bus, onA, []float64{0.30, 0.44}, 0.8},
		"a bus published on b":       {bus, nil, []float64{0.86, 0.79}, 0.2},
	} {
		layout := twoClusters()
		layout.Pinned = c.pinned
		forecast := (&Model{Flows: c.flows}).Forecast(layout)

		for _, measured := range c.measured {
			if gain := forecast.Gain(); math.Abs(gain-measured) > 0.25*measured || (gain < 1) != (measured < 1) {
				t.Errorf("%s: the gain is %.2f, and %.2f was measured", name, gain, measured)
			}
		}
		if forecast.Crossing() != c.crossing {
			t.Errorf("%s: %v of the messages cross, want %v", name, forecast.Crossing(), c.crossing)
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
