package relay

import (
	"bytes"
	"compress/gzip"
	"errors"
	"reflect"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/split"
	"github.com/warren-mq/warren/internal/topology"
)

const draining = "Target/Draining Source/Settled"

func (w *world) misses(texts ...string) {
	w.t.Helper()
	for _, text := range texts {
		if !strings.Contains(w.last.Missing, text) {
			w.t.Fatalf("%q is not in %q", text, w.last.Missing)
		}
	}
}

// restart leaves only what the operator has stored.
func (w *world) restart() {
	packed, err := w.Record.Encode()
	if w.Memory = (Memory{}); err == nil {
		w.Record, err = DecodeRecord(packed)
	}
	if err != nil {
		w.t.Fatal(err)
	}
}

// withoutItsClient has a class whose STOMP consumer has been closed, and has not arrived. A message waits for it.
func withoutItsClient(t *testing.T) *world {
	w := newWorld(t, true)
	w.connect(Source, speaking("worker", "STOMP 1.2"), "a.q")
	w.cluster("a").Plugins, w.queue("a", "a.q").Messages = []string{}, new(int64(1))
	w.cutOver()
	w.move(1)
	return w
}

func TestAMissingClientHoldsItsClassAndTheNext(t *testing.T) {
	w := withoutItsClient(t)
	w.restart()
	if w.pass(time.Minute); w.last.Missing != "" {
		t.Errorf("after a minute: %s", w.last.Missing)
	}
	w.reports("the clients of class a to return, such as user worker (STOMP)")
	w.settle()
	w.expect(draining, linksHalf)
	w.misses("user worker (STOMP) cannot connect: enable rabbitmq_stomp on a", "the consumer of a.q (user worker) has not reconnected",
		`kubectl -n n patch csplit s --type json -p '[{"op":"add","path":"/spec/classes/0/rollBack","value":true}]'`)
	w.connect("a", speaking("worker", "STOMP 1.1"))
	w.step()
	w.misses("the consumer of a.q (user worker) does not consume, although its user is connected to a")
	w.on("a").Consumers["a.q"] = app
	if w.settle(); len(w.Record.Census) > 0 {
		t.Errorf("the record keeps %+v", w.Record.Census)
	}
	w.expect(moved, linksMoved)
}

func TestOnlyARollbackBeginsWithoutAStoredCensus(t *testing.T) {
	w := newWorld(t, true)
	w.move(0)
	w.settle()
	for class, want := range []v1alpha1.CutoverPhase{v1alpha1.CutoverSwitching, v1alpha1.CutoverSettled} {
		in := w.Input
		in.Split = w.Split.DeepCopy()
		in.Split.Spec.Classes[class].RollBack = class == 0
		d := Next(in)
		if d.Classes[class].Phase != v1alpha1.CutoverSwitching {
			t.Fatalf("no cutover begins: %+v", d.Classes)
		}
		if d.Postpone(in.Split); d.Classes[class].Phase != want {
			t.Errorf("want %s: %+v", want, d.Classes[class])
		}
	}
}

func TestAnApplicationThatWasScaledToZeroIsReleased(t *testing.T) {
	for name, release := range map[string]func(*world){
		"an empty queue": func(w *world) { w.queue("a", "a.q").Messages = new(int64) },
		"its user": func(w *world) {
			w.Split.Annotations = map[string]string{v1alpha1.AnnotationAcceptMissing: "other, worker"}
		},
		"its queue":  func(w *world) { w.Split.Annotations = map[string]string{v1alpha1.AnnotationAcceptMissing: "a.q"} },
		"a deletion": func(w *world) { w.Split.DeletionTimestamp = &metav1.Time{Time: w.Now} },
	} {
		w := withoutItsClient(t)
		release(w)
		if w.settle(); w.Split.Status.Classes[0].Phase != v1alpha1.CutoverSettled {
			t.Errorf("%s: %+v", name, w.Split.Status.Classes[0])
		}
	}
}

func TestARollbackExpectsTheMissingClientsToo(t *testing.T) {
	w := withoutItsClient(t)
	w.Split.Spec.Classes[0].RollBack, w.Split.Spec.Classes[1].RollBack = true, true
	w.queue(Source, "a.q").Unacknowledged = new(int64(1))
	w.settle()
	if w.misses("the consumer of a.q (user worker) has not reconnected"); strings.Contains(w.last.Missing, "roll back") {
		t.Errorf("it advises a rollback: %s", w.last.Missing)
	}
	w.connect(Source, speaking("worker", "STOMP 1.2"), "a.q")
	w.settle()
	w.expect(before, linksBefore)
}

func TestAClientThatACloseDoesNotReachIsToBeRestarted(t *testing.T) {
	w := newWorld(t, true)
	w.connect(Source, speaking("worker", "AMQP 1.0"), "a.q")
	w.cutOver()
	w.settle()
	w.hasClosed()
	w.misses("is still on old, which cannot make an AMQP 1.0 client reconnect: restart it")
}

func TestAPollerIsExpectedAtHome(t *testing.T) {
	w := newWorld(t, true)
	polls := func(key string) {
		for range 3 {
			w.queue(key, "a.q").Polled = new(count(w.queue(key, "a.q").Polled) + 1)
			w.step()
		}
	}
	w.connect(Source, broker.ClientConnection{Name: "poller", Polls: 1})
	polls(Source)
	w.queue("a", "a.q").Messages = new(int64(1))
	w.cutOver()
	w.connect("a", broker.ClientConnection{Name: "poller", Polls: 1})
	w.settle()
	w.misses("the consumer of a.q (user app)")
	polls("a")
	w.expect(half, linksHalf)
}

func TestAServerWithAnAutoDeleteQueueIsExpected(t *testing.T) {
	w := newWorld(t, true)
	serves := func(key string) {
		w.connect(key, broker.ClientConnection{Name: "server"}, "rpc")
		w.queue(key, "rpc").Exclusive, w.queue(key, "rpc").AutoDelete = false, true
	}
	serves(Source)
	w.cutOver()
	w.connect("a", broker.ClientConnection{Name: "a caller with its user"}, "replies")
	w.settle()
	w.misses("the consumer of rpc (user app)")
	serves("a")
	w.settle()
	w.expect(half, linksHalf)
}

func TestTheFormatOfTheCensus(t *testing.T) {
	const stored = `{"version":1,"census":{"a":{"home":"Target","lastOpened":7,"closed":"2026-01-01T00:00:00Z",` +
		`"expected":[{"vhost":"/","user":"u","protocol":"STOMP"},{"vhost":"/","queue":"q","user":"u"}]}}}`
	got, err := DecodeRecord(gzipped(t, stored))
	want := &Census{Home: v1alpha1.HomeTarget, LastOpened: 7, Closed: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC),
		Expected: []Client{{VHost: "/", User: "u", Protocol: "STOMP"}, {VHost: "/", Queue: "q", User: "u"}}}
	if err != nil || !reflect.DeepEqual(got.Census["a"], want) {
		t.Errorf("got %+v, %v", got.Census["a"], err)
	}
}

func gzipped(t *testing.T, text string) []byte {
	var out bytes.Buffer
	w := gzip.NewWriter(&out)
	if _, err := w.Write([]byte(text)); errors.Join(err, w.Close()) != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

func TestAllThatIsLeftOnTheSourceIsNamed(t *testing.T) {
	w := newWorld(t, true)
	w.move(0, 1)
	old := w.cluster(Source)
	old.Connections = []broker.Connection{{VHost: "logs", User: "reader", Protocol: "stream"}, {VHost: "/", User: "admin", Protocol: "Direct 0-9-1"}}
	old.Others = map[string]*topology.Vhost{"secret": nil, "unused": {}, "logs": {Queues: []broker.Queue{
		{VHost: "logs", Name: "log", Type: broker.Stream}, {VHost: "logs", Name: "full", Messages: new(int64(1))}, {VHost: "logs", Name: "empty"}}}}
	want := []string{"1 connection of user reader to vhost logs (stream)", "1 queue of vhost logs that did not move",
		"messages in queue full of vhost logs", "stream log in vhost logs", "vhost secret, which Warren cannot read"}
	if w.settle(); w.last.SourceIdle || !reflect.DeepEqual(w.last.Remains, want) {
		t.Errorf("idle is %t with %q", w.last.SourceIdle, w.last.Remains)
	}
	old.Connections, old.Others = old.Connections[1:], nil
	if w.settle(); !w.last.SourceIdle || len(w.last.Remains) > 0 {
		t.Errorf("idle is %t with %q", w.last.SourceIdle, w.last.Remains)
	}
}

func TestASourceThatStaysInUseIsDescribedByWhatLasts(t *testing.T) {
	w := newWorld(t, true)
	w.move(0, 1)
	w.settle()
	w.Plan.Queues = append(w.Plan.Queues, split.Queue{VHost: "/", Name: "log", Type: broker.Stream, Fate: split.Stays, Relay: w.Plan.Queues[0].Relay})
	log := durable("log")
	log.Type = broker.Stream
	w.on(Source).Queues = append(w.on(Source).Queues, log)
	w.cluster(Source).Others = map[string]*topology.Vhost{"busy": {Queues: []broker.Queue{{VHost: "busy", Name: "full", Messages: new(int64(1))}}}}
	want := []string{"1 queue of vhost busy that did not move", "stream log in vhost /"}
	if w.settle(); w.last.SourceIdle || !reflect.DeepEqual(w.last.Remains, want) {
		t.Errorf("idle is %t with %q", w.last.SourceIdle, w.last.Remains)
	}
	w.Split.Spec.SourceRetention, want[0] = &metav1.Duration{}, "messages in queue full of vhost busy"
	if w.settle(); !reflect.DeepEqual(w.last.Remains, want) {
		t.Errorf("with sourceRetention, the status names %q", w.last.Remains)
	}
}
