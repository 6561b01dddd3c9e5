// Package released_test reads files that released versions of Warren wrote. The files in testdata are never regenerated: a new
// release adds a directory.
package released_test

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	warren "github.com/warren-mq/warren/client"
	"github.com/warren-mq/warren/client/envelope"
	"github.com/warren-mq/warren/internal/bench"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay"
)

const fixtures = "testdata"

// releases have packs and a result among their files.
var releases = []string{"a881408", "67c5cd02", "6368d913"}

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
	for _, release := range releases {
		t.Run(release, func(t *testing.T) { wantPacks(t, release) })
	}
}

func wantPacks(t *testing.T, release string) {
	for name, encoding := range map[string]string{"pack.bin": "", "pack.gz": "gzip", "pack.zst": "zstd"} {
		t.Run(name, func(t *testing.T) {
			data, err := envelope.Decompress(encoding, read(t, release+"/"+name), 1<<20)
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
	const adopted, jobs = "orders [orders.e2e-released-cutover.svc:5672]", "jobs [jobs.e2e-released-cutover.svc:5672]"
	const edited = "orders [orders.e2e-released-retired.svc:5672]"
	for _, c := range []struct {
		file, queue, phase, publish string
		consume                     []string
	}{
		{"a881408/routes-split-planned.json", "planned.one", "Before", source, []string{source}},
		{"a881408/routes-migration-running.json", "jobs.running", "Flipped", target, []string{source, target}},
		{"a881408/routes-migration-finished.json", "jobs.finished", "Settled", target, []string{target}},
		{"c15f4b1/routes-relays-settled.json", "orders.all", "Settled", orders, []string{orders}},
		{"67c5cd02/routes-switching.json", "jobs.live", "Watching", adopted, []string{adopted, jobs}},
		{"67c5cd02/routes-edited.json", "billing.audit", "Settled", edited, []string{edited}},
		{"6368d913/routes-switching.json", "jobs.live", "Watching", adopted, []string{adopted, jobs}},
		{"6368d913/routes-edited.json", "billing.audit", "Settled", edited, []string{edited}},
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
	for _, release := range releases {
		t.Run(release, func(t *testing.T) {
			stored := read(t, release+"/result.json")
			result, err := bench.DecodeResult(stored)
			must(t, err)
			encoded, err := bench.EncodeResult(result)
			must(t, err)
			wantValues(t, stored, encoded, 100)
		})
	}
}

// TestRecord checks the same for the record of a split, with its census, budgets and closed vhosts.
func TestRecord(t *testing.T) {
	for _, file := range []string{"67c5cd02/copies.json.gz", "6368d913/copies.json.gz", "6368d913/copies-retired.json.gz"} {
		t.Run(file, func(t *testing.T) {
			stored := read(t, file)
			record, err := relay.DecodeRecord(stored)
			must(t, err)

			encoded, err := record.Encode()
			must(t, err)
			wantValues(t, gunzip(t, stored), gunzip(t, encoded), 15)
		})
	}
}

// TestPlan checks the same for approved plans, also of an edited layout.
func TestPlan(t *testing.T) {
	for _, file := range []string{"67c5cd02/plan-edited.json.gz", "6368d913/plan.json.gz", "6368d913/plan-edited.json.gz"} {
		t.Run(file, func(t *testing.T) {
			stored := read(t, file)
			plan, err := split.Unpack([][]byte{stored})
			must(t, err)

			encoded, err := json.Marshal(plan)
			must(t, err)
			wantValues(t, gunzip(t, stored), encoded, 100)
		})
	}
}

func gunzip(t *testing.T, packed []byte) []byte {
	t.Helper()
	reader, err := gzip.NewReader(bytes.NewReader(packed))
	must(t, err)
	text, err := io.ReadAll(reader)
	must(t, err)
	return text
}

// wantValues fails unless every value of a stored JSON document is in its new encoding.
func wantValues(t *testing.T, stored, encoded []byte, atLeast int) {
	t.Helper()
	want, got := map[string]string{}, map[string]string{}
	leaves("", stored, want)
	leaves("", encoded, got)
	delete(want, ".clustersCompared") // every plan is compared now, so the flag has no meaning left

	// Every queue has relays on all clusters now.
	maps.DeleteFunc(want, func(path, _ string) bool { return strings.HasSuffix(path, ".relayEverywhere") })

	if len(want) < atLeast {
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
