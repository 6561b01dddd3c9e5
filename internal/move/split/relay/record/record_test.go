package record_test

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

func TestTheFormatOfTheCensus(t *testing.T) {
	const stored = `{"version":1,"census":{"a":{"home":"Target","lastOpened":7,"closed":"2026-01-01T00:00:00Z",` +
		`"expected":[{"vhost":"/","user":"u","protocol":"STOMP"},{"vhost":"/","queue":"q","user":"u"}]}}}`
	got, err := relay.DecodeRecord(gzipped(t, stored))
	want := &record.Census{Home: v1alpha1.HomeTarget, LastOpened: 7, Closed: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC),
		Expected: []record.Client{{VHost: "/", User: "u", Protocol: "STOMP"}, {VHost: "/", Queue: "q", User: "u"}}}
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

func TestTheLargestRecordFitsIntoAConfigMap(t *testing.T) {
	entries := map[string]*record.Entry{}
	for i := range relay.MostRecorded {
		e := &record.Entry{Want: record.Shape(record.Digest(4, fmt.Sprint(i%20))), Copies: map[string]record.Copy{}}
		for target := range 8 {
			e.Copies[fmt.Sprint("messaging/target-", target)] = record.Copy{Shape: e.Want}
		}
		entries[record.QueueID(fmt.Sprint(i))] = e
	}
	largest := relay.Record{Version: record.Version, VHosts: map[string]map[string]*record.Entry{"/": entries}}
	packed, err := largest.Encode()
	if err != nil || len(packed) > 1000<<10 {
		t.Fatalf("%d bytes, %v", len(packed), err)
	}
	if read, err := relay.DecodeRecord(packed); err != nil || !reflect.DeepEqual(read, largest) {
		t.Errorf("the record has changed: %v", err)
	}
}

func TestARecordOfAnotherVersionIsRejected(t *testing.T) {
	packed, _ := relay.Record{Version: record.Version + 1}.Encode()
	for _, text := range [][]byte{packed, nil, []byte("{}")} {
		if _, err := relay.DecodeRecord(text); err == nil {
			t.Errorf("%q is accepted", text)
		}
	}
}

// A stored record has to match the same objects after an upgrade, or they would all look as if they had been removed.
func TestTheHashesOfARecordStay(t *testing.T) {
	q := relaytest.Durable("q")
	q.Arguments = map[string]any{"x-max-length": int64(5), "x-queue-mode": "lazy"}
	b := broker.Binding{Source: "x", Destination: "q", RoutingKey: "k", Arguments: map[string]any{"x-match": "all"}}
	got := fmt.Sprint(record.QueueID("q"), " ", record.ExchangeID("x"), " ", record.BindingID(b), " ", record.ExchangeShape(&broker.Exchange{Type: "topic", Durable: true}),
		" ", record.QueueShape(&q, false))
	if got != "33a2a81b4f9fa61b 5737eb634fbe7397 859dbac89ef1f440 6296c4ce 0ce80aaa" {
		t.Errorf("the hashes are %s", got)
	}
}

func TestADamagedRecordIsRejectedWithItsCause(t *testing.T) {
	for cause, packed := range map[string][]byte{
		"gzip":             []byte("this is not compressed"),
		"cannot unmarshal": gzipped(t, `{"version":1,"vhosts":7}`),
	} {
		if _, err := record.Decode(packed); err == nil || !strings.Contains(err.Error(), cause) {
			t.Errorf("got %v, want %q", err, cause)
		}
	}
}

func TestWhichArgumentsMakeExchangesDiffer(t *testing.T) {
	for _, c := range []struct {
		kind, argument string
		differ         bool
	}{{"topic", "comment", false}, {"topic", "alternate-exchange", true}, {"x-consistent-hash", "hash-header", true}} {
		with := record.ExchangeShape(&broker.Exchange{Type: c.kind, Arguments: map[string]any{c.argument: "x"}})
		without := record.ExchangeShape(&broker.Exchange{Type: c.kind})
		if (with != without) != c.differ {
			t.Errorf("%+v: the shapes are %s and %s", c, with, without)
		}
	}
}

func TestBindingsToAQueueAndToAnExchangeOfOneNameDiffer(t *testing.T) {
	if record.BindingID(broker.Binding{Destination: "x"}) == record.BindingID(broker.Binding{Destination: "x", ToExchange: true}) {
		t.Error("they have the same entry")
	}
}
