package gate

import (
	"reflect"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestNextEvents(t *testing.T) {
	plugin := []string{broker.EventPlugin}
	nodes := []broker.Node{{Name: "c", Running: true, Applications: plugin}, {Name: "b", Applications: plugin},
		{Name: "a", Running: true, Applications: plugin}}
	private, public := broker.EventOutlet{VHost: broker.PrivateEventVHost}, broker.EventOutlet{VHost: "/"}
	permitted := []broker.Permission{{VHost: broker.PrivateEventVHost}}
	move := EventsDecision{Verb: EventsMove, Nodes: []string{"a", "c"}}

	for name, c := range map[string]struct{ got, want EventsDecision }{
		"the default vhost":       {NextEvents(nodes, []broker.EventOutlet{public}, nil), move},
		"an exchange that stayed": {NextEvents(nodes, []broker.EventOutlet{private, public}, permitted), move},
		"an interrupted move":     {NextEvents(nodes, nil, nil), move},
		"a new cluster":           {NextEvents(nodes, []broker.EventOutlet{private}, nil), EventsDecision{Verb: EventsPermit}},
		"a finished move":         {NextEvents(nodes, []broker.EventOutlet{private}, permitted), EventsDecision{Verb: EventsPrivate}},
		"no plugin yet":           {NextEvents([]broker.Node{{Name: "a", Running: true}}, nil, nil), EventsDecision{Verb: EventsWait}},
	} {
		if !reflect.DeepEqual(c.got, c.want) {
			t.Errorf("%s: got %+v, want %+v", name, c.got, c.want)
		}
	}
}
