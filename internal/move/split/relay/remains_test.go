package relay_test

import (
	"reflect"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
	"github.com/warren-mq/warren/test/relaytest"
)

func TestAllThatIsLeftOnTheSourceIsNamed(t *testing.T) {
	w := relaytest.New(t, true)
	w.Move(0, 1)
	old := w.Cluster(relay.Source)
	old.Connections = []broker.Connection{{VHost: "logs", User: "reader", Protocol: "stream"}, {VHost: "/", User: "admin", Protocol: "Direct 0-9-1"}}
	old.Others = map[string]*topology.Vhost{"secret": nil, "unused": {}, "logs": {Queues: []broker.Queue{
		{VHost: "logs", Name: "log", Type: broker.Stream}, {VHost: "logs", Name: "full", Messages: new(int64(1))}, {VHost: "logs", Name: "empty"}}}}
	want := []string{"1 connection of user reader to vhost logs (stream)", "1 queue of vhost logs that did not move",
		"messages in queue full of vhost logs", "stream log in vhost logs", "vhost secret, which Warren cannot read"}
	if w.Settle(); w.Last.SourceIdle || !reflect.DeepEqual(w.Last.Remains, want) {
		t.Errorf("idle is %t with %q", w.Last.SourceIdle, w.Last.Remains)
	}
	old.Connections, old.Others = old.Connections[1:], nil
	if w.Settle(); !w.Last.SourceIdle || len(w.Last.Remains) > 0 {
		t.Errorf("idle is %t with %q", w.Last.SourceIdle, w.Last.Remains)
	}
}

func TestASourceThatStaysInUseIsDescribedByWhatLasts(t *testing.T) {
	w := relaytest.New(t, true)
	w.Move(0, 1)
	w.Settle()
	w.Plan.Queues = append(w.Plan.Queues, split.Queue{VHost: "/", Name: "log", Type: broker.Stream, Fate: split.Stays, Relay: w.Plan.Queues[0].Relay})
	log := relaytest.Durable("log")
	log.Type = broker.Stream
	w.On(relay.Source).Queues = append(w.On(relay.Source).Queues, log)
	w.Cluster(relay.Source).Others = map[string]*topology.Vhost{"busy": {Queues: []broker.Queue{{VHost: "busy", Name: "full", Messages: new(int64(1))}}}}
	want := []string{"1 queue of vhost busy that did not move", "stream log in vhost /"}
	if w.Settle(); w.Last.SourceIdle || !reflect.DeepEqual(w.Last.Remains, want) {
		t.Errorf("idle is %t with %q", w.Last.SourceIdle, w.Last.Remains)
	}
	w.Split.Spec.SourceRetention, want[0] = &metav1.Duration{}, "messages in queue full of vhost busy"
	if w.Settle(); !reflect.DeepEqual(w.Last.Remains, want) {
		t.Errorf("with sourceRetention, the status names %q", w.Last.Remains)
	}
}

func TestASilentPublisherKeepsTheRelaysOfTheSource(t *testing.T) {
	w := relaytest.New(t, false)
	w.Move(0, 1)
	w.Split.Spec.SourceRetention = &metav1.Duration{}
	link := broker.Connection{Name: "link", User: relay.Owner(w.Split) + "0123456789abcdef-relay-000000-000000", VHost: "/"}
	w.Cluster(relay.Source).Connections = []broker.Connection{link, {Name: "c0", User: "other", VHost: "other"}, {Name: "c1", User: "app", VHost: "/"}}
	w.Pass(time.Hour)
	if w.Expect(relaytest.Moved, relaytest.LinksMoved); len(w.Last.Remains) != 2 || !strings.Contains(w.Last.Remains[0], "of user app to vhost /") {
		t.Errorf("the status names %q", w.Last.Remains)
	}
	w.Cluster(relay.Source).Connections = w.Cluster(relay.Source).Connections[:2]
	w.Settle()
	w.Expect(relaytest.Moved, "a.q:b>a b.q:a>b")
}
