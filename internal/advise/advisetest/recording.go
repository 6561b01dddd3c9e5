// Package advisetest records the answers of real brokers, and replays them for tests.
package advisetest

import (
	"bytes"
	"compress/gzip"
	"context"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/advise"
	"github.com/warren-mq/warren/internal/advise/sample"
	"github.com/warren-mq/warren/internal/bench"
	"github.com/warren-mq/warren/internal/broker"
)

// Versions and Scenes name the recordings that test/advise writes with -record.
var (
	Versions = []string{"3.10.8", "4.3.6"}
	Scenes   = []string{"healthy", "confirms", "applications", "nodes", "no-statistics"}
)

//go:embed testdata
var recordings embed.FS

// Answer is the answer to one request.
type Answer struct {
	Request string          `json:"request"`
	At      time.Time       `json:"at"`
	Body    json.RawMessage `json:"body,omitempty"`
	Error   string          `json:"error,omitempty"`
}

// Recording is a broker for a sample.Sampler. It passes requests to a real one, or replays Answers.
type Recording struct {
	Answers []Answer

	real *sample.Sampler
	now  time.Time
}

// Record returns a Sampler that adds every answer to r.
func (r *Recording) Record(real sample.Sampler) sample.Sampler {
	r.real = &real
	recorded := real
	recorded.API, recorded.Scraper = r, r
	if real.Kernel != nil {
		recorded.Kernel = r
	}
	return recorded
}

// Replay returns a Sampler that consumes the Answers, with the clock of the recording.
func (r *Recording) Replay() sample.Sampler {
	s := sample.Sampler{
		API: r, Scraper: r, Prometheus: []string{"http://node:15692"},
		Now: func() time.Time { return r.now }, Wait: func(context.Context, time.Duration) error { return nil },
	}
	if slices.ContainsFunc(r.Answers, func(a Answer) bool { return a.Request == "kernel" }) {
		s.Kernel = r
	}
	return s
}

func exchange[T any](r *Recording, request string, ask func() (T, error)) (value T, err error) {
	if r.real != nil {
		value, err = ask()
		answer := Answer{Request: request, At: r.real.Now().UTC()}
		if err != nil {
			answer.Error = err.Error()
		} else {
			answer.Body, err = json.Marshal(value)
		}
		r.Answers = append(r.Answers, answer)
		return value, err
	}
	i := slices.IndexFunc(r.Answers, func(a Answer) bool { return a.Request == request })
	if i < 0 {
		return value, &broker.Error{Kind: broker.Unavailable, Op: request, Reason: "not recorded"}
	}
	answer := r.Answers[i]
	r.Answers, r.now = slices.Delete(r.Answers, i, i+1), answer.At
	if answer.Error != "" {
		return value, errors.New(answer.Error)
	}
	err = json.Unmarshal(answer.Body, &value)
	return value, err
}

// Read implements sample.API.
func (r *Recording) Read(ctx context.Context, resource string, names []string, query url.Values) (json.RawMessage, error) {
	request := strings.Join(append([]string{resource}, names...), "/") + "?" + query.Encode()
	return exchange(r, request, func() (json.RawMessage, error) { return r.real.API.Read(ctx, resource, names, query) })
}

// Scrape implements broker.Scraper.
func (r *Recording) Scrape(ctx context.Context, address, path, query string) ([]byte, error) {
	text, err := exchange(r, "prometheus", func() (string, error) {
		page, err := r.real.Scraper.Scrape(ctx, address, path, query)
		return string(sample.Relevant(page)), err
	})
	return []byte(text), err
}

// Sample implements sample.Kernel.
func (r *Recording) Sample(ctx context.Context) ([]bench.Sample, error) {
	return exchange(r, "kernel", func() ([]bench.Sample, error) { return r.real.Kernel.Sample(ctx) })
}

func file(version, scene string) string { return fmt.Sprintf("testdata/%s-%s.json.gz", version, scene) }

// Save writes the recording into this package's directory in the checkout at root.
func (r *Recording) Save(root, version, scene string) error {
	var packed bytes.Buffer
	writer := gzip.NewWriter(&packed)
	if err := errors.Join(json.NewEncoder(writer).Encode(r.Answers), writer.Close()); err != nil {
		return err
	}
	return os.WriteFile(root+"/internal/advise/advisetest/"+file(version, scene), packed.Bytes(), 0o644)
}

// Load reads a recording.
func Load(t testing.TB, version, scene string) *Recording {
	t.Helper()
	packed, err := recordings.ReadFile(file(version, scene))
	if err != nil {
		t.Fatal(err)
	}
	reader, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		t.Fatal(err)
	}
	r := &Recording{}
	if err := json.NewDecoder(reader).Decode(&r.Answers); err != nil {
		t.Fatal(err)
	}
	return r
}

// Observe replays the recording.
func (r *Recording) Observe(t testing.TB) *advise.Observation {
	t.Helper()
	o, err := r.Replay().Observe(t.Context(), 0)
	if err != nil {
		t.Fatal(err)
	}
	return o
}

// Rules lists the rules of a report's findings, sorted.
func Rules(r advise.Report) (names []string) {
	for _, f := range r.Findings {
		names = append(names, f.Rule)
	}
	slices.Sort(names)
	return names
}
