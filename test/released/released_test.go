// Package released_test reads files that released versions of Warren wrote. The files in testdata are never regenerated: a new
// release adds a directory.
package released_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	warren "github.com/warren-mq/warren/client"
	"github.com/warren-mq/warren/client/envelope"
	"github.com/warren-mq/warren/internal/bench"
)

const fixtures = "testdata/a881408"

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func read(t *testing.T, name string) []byte {
	t.Helper()
	content, err := os.ReadFile(filepath.Join(fixtures, name))
	must(t, err)
	return content
}

// packed are the messages in the packs.
var packed = []envelope.Message{
	{
		ID: "order-1", ContentType: "application/json", ContentEncoding: "utf-8", CorrelationID: "c-1", ReplyTo: "replies", Type: "paid",
		AppID: "shop", Timestamp: time.Unix(1767225600, 0).UTC(), Body: []byte(`{"sum":5}`),
		Headers: map[string]any{"attempt": int32(2), "trace": map[string]any{"sampled": true}, "tags": []any{"größe", 1.5, nil}},
	},
	{Body: []byte(strings.Repeat("compressible ", 100))},
}

func TestPacks(t *testing.T) {
	for name, encoding := range map[string]string{"pack.bin": "", "pack.gz": "gzip", "pack.zst": "zstd"} {
		t.Run(name, func(t *testing.T) {
			data, err := envelope.Decompress(encoding, read(t, name), 1<<20)
			must(t, err)
			got, err := envelope.Unpack(data, envelope.Limits{})
			must(t, err)
			if !reflect.DeepEqual(got, packed) {
				t.Errorf("got %+v, want %+v", got, packed)
			}
		})
	}
}

func TestRoutes(t *testing.T) {
	const source, target = "source [source.e2e-released.svc:5672]", "target [target.e2e-released.svc:5672]"
	const orders = "orders [orders.e2e-released-split.svc:5672]"
	for _, c := range []struct {
		file, queue, phase, publish string
		consume                     []string
	}{
		{"routes-split-planned.json", "planned.one", "Before", source, []string{source}},
		{"routes-migration-running.json", "jobs.running", "Flipped", target, []string{source, target}},
		{"routes-migration-finished.json", "jobs.finished", "Settled", target, []string{target}},
		{"../c15f4b1/routes-relays-settled.json", "orders.all", "Settled", orders, []string{orders}},
	} {
		t.Run(c.file, func(t *testing.T) {
			file, err := filepath.Abs(filepath.Join(fixtures, c.file))
			must(t, err)
			router, err := warren.FromEnv(warren.Environ([]string{"RMQ_ROUTES_FILE=" + file}))
			must(t, err)
			got, err := router.Route(c.queue)
			must(t, err)
			must(t, router.Close(t.Context()))
			if got.Phase != c.phase || got.Publish != c.publish || !reflect.DeepEqual(got.Consume, c.consume) {
				t.Errorf("got %+v, want %+v", got, c)
			}
		})
	}
}

// TestResult checks that a benchmark result keeps every value through decoding and encoding.
func TestResult(t *testing.T) {
	stored := read(t, "result.json")
	result, err := bench.DecodeResult(stored)
	must(t, err)
	encoded, err := bench.EncodeResult(result)
	must(t, err)
	want, got := map[string]string{}, map[string]string{}
	leaves("", stored, want)
	leaves("", encoded, got)
	if len(want) < 100 {
		t.Fatalf("the fixture has only %d values", len(want))
	}
	for path, value := range want {
		if got[path] != value {
			t.Errorf("%s is %s, want %s", path, got[path], value)
		}
	}
}

// leaves collects the scalar values of a JSON document by their paths.
func leaves(path string, document json.RawMessage, into map[string]string) {
	var object map[string]json.RawMessage
	var array []json.RawMessage
	switch {
	case json.Unmarshal(document, &object) == nil:
		for key, value := range object {
			leaves(path+"."+key, value, into)
		}
	case json.Unmarshal(document, &array) == nil:
		for i, value := range array {
			leaves(fmt.Sprintf("%s[%d]", path, i), value, into)
		}
	default:
		into[path] = string(document)
	}
}
