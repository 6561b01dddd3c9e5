package closure_test

import (
	"reflect"
	"testing"

	"github.com/warren-mq/warren/internal/move/closure"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestAMarkerKeepsItsReason(t *testing.T) {
	for _, limit := range []*int{nil, new(0), new(700)} {
		want := closure.Reasons{closure.Exclusive("migration", limit), closure.Shared("split", limit)}
		exchanges := []broker.Exchange{{Name: "amq.direct"}, want[0].Marker("/"), {Name: "warren-closed-shops"}, want[1].Marker("/")}
		if got := closure.Of(exchanges); !reflect.DeepEqual(got, want) {
			t.Errorf("got %+v, want %+v", got, want)
		}
	}
}

func TestAStoredMarkerIsRead(t *testing.T) {
	stored := broker.Exchange{Name: "warren-closed", Arguments: map[string]any{"warren-owner": "split", "warren-max-connections": "12"}}
	got := closure.Of([]broker.Exchange{stored}).By("split")
	if want := (&closure.Reason{Owner: "split", Limit: new(12), Name: stored.Name}); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
