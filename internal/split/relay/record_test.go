package relay

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/split"
)

// test/simulation covers sequences of changes. These are the cases that involve messages, consumers or a lost record.

// binds checks on how many clusters a queue is bound to the exchange events.
func (w *world) binds(queue string, want int) {
	w.t.Helper()
	n := 0
	for _, c := range w.Clusters {
		if slices.ContainsFunc(c.VHosts["/"].Bindings, func(b broker.Binding) bool { return b.Source == "events" && b.Destination == queue }) {
			n++
		}
	}
	if n != want {
		w.t.Fatalf("queue %s is bound on %d clusters instead of %d", queue, n, want)
	}
}

func TestAClusterThatHasLostItsDataHasRemovedNothing(t *testing.T) {
	w := newWorld(t, false)
	w.move(0)
	w.settle()
	*w.cluster("a") = *cluster(t, "a", "4.3.6")
	w.settle()
	w.expect(half, linksHalf)
	w.binds("a.q", 3)
}

func TestANodeThatHasLeftItsClusterHasRemovedNothing(t *testing.T) {
	w := newWorld(t, false)
	w.cluster(Source).Nodes = []broker.Node{{Name: "rabbit@gone"}}
	w.drop(Source, "a.q")
	w.pass(time.Hour)
	w.binds("a.q", 2)
	w.cluster(Source).Nodes = nil
	w.settle()
	w.binds("a.q", 3)
}

// A split of an earlier release has no record either.
func TestWithoutARecord(t *testing.T) {
	w := newWorld(t, false)
	w.unbind(w.on(Source), bound("a.q", "k"))
	w.drop(Source, "b.q")
	w.Record = Record{}
	w.settle()
	w.binds("a.q", 3)
	if w.expect(before, "a.q:a>old a.q:b>old"); w.queue("a", "b.q") != nil {
		t.Error("the empty relay of a deleted queue is left")
	}

	w.drop(Source, "a.q")
	w.Record, w.queue("b", "a.q").Messages = Record{}, new(int64(1))
	w.settle()
	w.binds("a.q", 3)
}

func TestARelayIsReplacedOnlyWhenItIsUnused(t *testing.T) {
	w := newWorld(t, false)
	w.queue(Source, "a.q").Arguments = map[string]any{"x-max-length": int64(5)}
	for n := range int64(50) {
		w.queue("b", "a.q").Published = &n
		w.step()
		w.binds("a.q", 3)
	}
	if w.expect(before, linksBefore); w.queue("a", "a.q").Arguments["x-max-length"] == nil || len(w.queue("b", "a.q").Arguments) > 0 {
		t.Fatalf("the relays are %+v and %+v", w.queue("a", "a.q"), w.queue("b", "a.q"))
	}
	w.reports("queue a.q was declared with other arguments, and b rejects that declaration")
	if w.settle(); len(w.last.Problems) > 0 || w.queue("b", "a.q").Arguments["x-max-length"] == nil {
		t.Fatalf("the relay is %+v; problems: %q", w.queue("b", "a.q"), w.last.Problems)
	}
	w.binds("a.q", 3)
}

func TestASilentPublisherKeepsTheRelaysOfTheSource(t *testing.T) {
	w := newWorld(t, false)
	w.move(0, 1)
	w.Split.Spec.SourceRetention = &metav1.Duration{}
	link := broker.Connection{Name: "link", User: Owner(w.Split) + "0123456789abcdef-relay-000000-000000", VHost: "/"}
	w.cluster(Source).Connections = []broker.Connection{link, {Name: "c0", User: "other", VHost: "other"}, {Name: "c1", User: "app", VHost: "/"}}
	w.pass(time.Hour)
	if w.expect(moved, linksMoved); len(w.last.Remains) != 2 || !strings.Contains(w.last.Remains[0], "of user app to vhost /") {
		t.Errorf("the status names %q", w.last.Remains)
	}
	w.cluster(Source).Connections = w.cluster(Source).Connections[:2]
	w.settle()
	w.expect(moved, "a.q:b>a b.q:a>b")
}

func TestTheLargestRecordFitsIntoAConfigMap(t *testing.T) {
	entries := map[string]*Entry{}
	for i := range MostRecorded {
		e := &Entry{Want: shape(digest(4, fmt.Sprint(i%20))), Copies: map[string]Copy{}}
		for target := range 8 {
			e.Copies[fmt.Sprint("messaging/target-", target)] = Copy{Shape: e.Want}
		}
		entries[queueID(fmt.Sprint(i))] = e
	}
	record := Record{Version: recordVersion, VHosts: map[string]map[string]*Entry{"/": entries}}
	packed, err := record.Encode()
	if err != nil || len(packed) > 1000<<10 {
		t.Fatalf("%d bytes, %v", len(packed), err)
	}
	if read, err := DecodeRecord(packed); err != nil || !reflect.DeepEqual(read, record) {
		t.Errorf("the record has changed: %v", err)
	}
}

func TestARecordOfAnotherVersionIsRejected(t *testing.T) {
	packed, _ := Record{Version: recordVersion + 1}.Encode()
	for _, text := range [][]byte{packed, nil, []byte("{}")} {
		if _, err := DecodeRecord(text); err == nil {
			t.Errorf("%q is accepted", text)
		}
	}
}

func TestAPatternThatIsAddedLaterGivesAQueueRelays(t *testing.T) {
	w := newWorld(t, false)
	w.move(0, 1)
	w.Split.Spec.SourceRetention = &metav1.Duration{}
	w.settle()
	w.on("a").Queues, w.on("a").Bindings = append(w.on("a").Queues, durable("other")), append(w.on("a").Bindings, bound("other", "k"))
	w.settle()
	w.reports("queue other has no relays")
	w.Plan.Relays.Added = []split.AddedPattern{{Class: "a", Pattern: "."}}
	w.settle()
	w.expect(moved, "a.q:b>a b.q:a>b other:b>a")
}

// A stored record has to match the same objects after an upgrade, or they would all look as if they had been removed.
func TestTheHashesOfARecordStay(t *testing.T) {
	q := durable("q")
	q.Arguments = map[string]any{"x-max-length": int64(5), "x-queue-mode": "lazy"}
	b := broker.Binding{Source: "x", Destination: "q", RoutingKey: "k", Arguments: map[string]any{"x-match": "all"}}
	got := fmt.Sprint(queueID("q"), " ", exchangeID("x"), " ", bindingID(b), " ", exchangeShape(&broker.Exchange{Type: "topic", Durable: true}),
		" ", (&queue{name: "q"}).shapeOn(&site{queues: map[string]*broker.Queue{"q": &q}}))
	if got != "33a2a81b4f9fa61b 5737eb634fbe7397 859dbac89ef1f440 6296c4ce 0ce80aaa" {
		t.Errorf("the hashes are %s", got)
	}
}

func TestASharedQueueThatExpiresOnOneClusterStaysOnTheOthers(t *testing.T) {
	w := newWorld(t, false)
	w.Plan.Queues[0].Relay, w.queue(Source, "a.q").EffectiveDefinition = split.SharedCopies, map[string]any{"expires": int64(9)}
	w.settle()
	w.drop("b", "a.q")
	w.settle()
	w.binds("a.q", 3)
}
