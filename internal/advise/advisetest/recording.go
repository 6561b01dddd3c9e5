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
	"io"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/advise"
	"github.com/warren-mq/warren/internal/advise/sample"
	"github.com/warren-mq/warren/internal/bench"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/management"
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

// Recording is the network of a sample.Sampler. It passes requests to a real broker, or replays Answers.
type Recording struct {
	Answers []Answer

	real *sample.Sampler
	now  time.Time
}

// Record returns a Sampler for the broker at target that adds every answer to r.
func (r *Recording) Record(real sample.Sampler, target broker.Target) sample.Sampler {
	r.real = &real
	recorded := connect(real, target, r.answer)
	if real.Kernel != nil {
		recorded.Kernel = r
	}
	return recorded
}

// Replay returns a Sampler that consumes the Answers, with the clock of the recording.
func (r *Recording) Replay() sample.Sampler {
	s := Serve(r.answer)
	s.Prometheus = []string{"http://node:15692"}
	s.Now, s.Wait = func() time.Time { return r.now }, func(context.Context, time.Duration) error { return nil }
	if slices.ContainsFunc(r.Answers, func(a Answer) bool { return a.Request == "kernel" }) {
		s.Kernel = r
	}
	return s
}

// Handler returns the body of a successful response.
type Handler func(*http.Request) ([]byte, error)

// RoundTrip implements http.RoundTripper.
func (h Handler) RoundTrip(request *http.Request) (*http.Response, error) {
	body, err := h(request)
	if err != nil {
		return nil, err
	}
	return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(bytes.NewReader(body))}, nil
}

// Serve returns a Sampler without a clock, whose requests go through the management adapter to handler.
func Serve(handler Handler) sample.Sampler {
	return connect(sample.Sampler{}, broker.Target{URL: "http://broker:15672"}, handler)
}

func connect(s sample.Sampler, target broker.Target, handler Handler) sample.Sampler {
	connector := management.NewConnector(management.Options{CallTimeout: time.Minute, Transport: handler})
	api, err := connector.Connect(target)
	if err != nil {
		panic(err) // a test gave an invalid URL
	}
	s.API, s.Scraper = api, connector
	return s
}

var columns = regexp.MustCompile(`columns=[^&]*`)

// withoutColumns lets a recording answer a request for additional fields, as a broker that does not report them.
func withoutColumns(request string) string { return columns.ReplaceAllString(request, "") }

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
	i := slices.IndexFunc(r.Answers, func(a Answer) bool { return withoutColumns(a.Request) == withoutColumns(request) })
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

func (r *Recording) answer(request *http.Request) ([]byte, error) {
	if request.Method != http.MethodGet {
		panic("the sampler sent a " + request.Method + " request")
	}
	if resource, isAPI := strings.CutPrefix(request.URL.Path, "/api/"); isAPI {
		return exchange(r, resource+"?"+request.URL.RawQuery, func() (json.RawMessage, error) { return fetch(request) })
	}
	text, err := exchange(r, "prometheus", func() (string, error) {
		page, err := fetch(request)
		return string(bytes.Join(usedSeries.FindAll(page, -1), nil)), err
	})
	return []byte(text), err
}

// usedSeries matches the lines of a Prometheus page that the rules need. A recording omits the others.
var usedSeries = regexp.MustCompile(`(?m)^(rabbitmq_(identity_info|message_size_bytes_|raft_log_)|` +
	`rabbitmq_global_messages_(dead_lettered_|received_confirm_|confirmed_)|` +
	`erlang_vm_(schedulers_online|logical_processors_available|statistics_(runtime|wallclock_time)_)).*\n`)

func fetch(request *http.Request) ([]byte, error) {
	response, err := http.DefaultTransport.RoundTrip(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, errors.New(response.Status)
	}
	return io.ReadAll(response.Body)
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
