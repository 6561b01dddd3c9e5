package sample_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/advise"
	"github.com/warren-mq/warren/internal/advise/advisetest"
	"github.com/warren-mq/warren/internal/advise/report"
	"github.com/warren-mq/warren/internal/advise/sample"
)

// large is a cluster of any size. Each request takes step on its clock.
type large struct {
	*testing.T
	sizes    map[string]int
	step     time.Duration
	now      time.Time
	requests map[string]int
}

func (l *large) sampler() sample.Sampler {
	s := advisetest.Serve(l.answer)
	s.Now, s.Wait = func() time.Time { return l.now }, sample.Sleep
	return s
}

func (l *large) answer(request *http.Request) ([]byte, error) {
	resource, names, _ := strings.Cut(strings.TrimPrefix(request.URL.Path, "/api/"), "/")
	query := request.URL.Query()
	l.now = l.now.Add(l.step)
	total, paged := l.sizes[resource]
	switch {
	case resource == "overview":
		return fmt.Appendf(nil, `{"rabbitmq_version":"5.0.1","object_totals":{"consumers":%d}}`, sample.MaxConsumers+1), nil
	case resource == "nodes":
		return []byte(`[{"name":"rabbit@a","running":true}]`), nil
	case resource == "queues" && len(names) > 0:
		l.requests["history"]++
		return []byte(`{}`), nil
	case !paged:
		l.requests[resource]++
		return []byte(`[]`), nil
	}
	l.requests[resource]++
	page, _ := strconv.Atoi(query.Get("page"))
	if page == 0 || query.Get("page_size") != "500" || query.Get("columns") == "" {
		l.Errorf("%s is read without a page or without columns: %v", resource, query)
	}
	var items []string
	for i := (page - 1) * 500; i < min(page*500, total); i++ {
		items = append(items, fmt.Sprintf(`{"vhost":"/","name":"c%d.%d","type":"classic","durable":true,"effective_policy_definition":[],`+
			`"client_properties":[],"message_stats":{"publish":1}}`, i%7, i))
	}
	return fmt.Appendf(nil, `{"items":[%s],"page_count":%d,"total_count":%d}`, strings.Join(items, ","), (total+499)/500, total), nil
}

func (l *large) observe() *advise.Observation {
	l.now, l.requests = time.Unix(1, 0), map[string]int{}
	o, err := l.sampler().Observe(l.Context(), 0)
	if err != nil {
		l.Fatal(err)
	}
	return o
}

func TestLargeClusterIsBounded(t *testing.T) {
	l := &large{T: t, sizes: map[string]int{"queues": 20_000, "connections": 10_000, "channels": 1_000_000, "exchanges": 7}}
	o := l.observe()
	for resource, want := range map[string]int{
		"queues": 80, "connections": 40, "channels": 2 * sample.MaxChannels / 500, "history": sample.MaxHistories, "consumers": 0,
		"bindings": 1,
	} {
		if l.requests[resource] != want {
			t.Errorf("%d requests for %s, want %d", l.requests[resource], resource, want)
		}
	}
	if len(o.After.Queues) != 20_000 || len(o.After.Connections) != 10_000 || o.Inputs[advise.Queues].Gap != "" {
		t.Errorf("read %d queues and %d connections: %v", len(o.After.Queues), len(o.After.Connections), o.Inputs)
	}
	result := advise.Evaluate(o, advise.Target{Secret: "rabbitmq"})
	text := string(report.Text(result))
	for _, want := range []string{"only the first 30000 of 1000000 channels", "the limit is 50000", "and 19990 more", "of 20000 queues."} {
		if !strings.Contains(text, want) {
			t.Errorf("no %q in\n%s", want, text)
		}
	}
	if page, err := report.HTML(result); err != nil || len(page) > 50_000 {
		t.Errorf("the page has %d bytes: %v", len(page), err)
	}
}

func TestSlowListingEnds(t *testing.T) {
	l := &large{T: t, step: time.Minute, sizes: map[string]int{"queues": 20_000, "connections": 0, "channels": 0, "exchanges": 0}}
	if gap := l.observe().Inputs[advise.Queues].Gap; !strings.Contains(gap, "only the first 1500 of 20000 queues") ||
		l.requests["history"] > 3 {
		t.Errorf("got %q after %v", gap, l.requests)
	}
}

// A failed read ends the command or is reported. No rule that needs it passes.
func TestFailedReads(t *testing.T) {
	for request, rule := range map[string]string{
		"overview": "", "nodes": "", "queues?": "",
		"channels": "no-confirms", "connections": "connection-leak", "consumers": "prefetch-one", "exchanges": "wide-fanout",
		"policies": "skipped-policy",
		"bindings": "dead-letters-unroutable", "deprecated": "deprecated-features", "queues/": "mixed-classes",
		"prometheus": "dropped-messages", "parameters": "link-down",
	} {
		for _, broken := range []advisetest.Answer{{Error: "status 500"}, {Body: []byte(`"nonsense"`)}} {
			recording := advisetest.Load(t, "4.3.6", "healthy")
			for i := range recording.Answers {
				if answer := &recording.Answers[i]; strings.HasPrefix(answer.Request, request) {
					answer.Body, answer.Error = broken.Body, broken.Error
					if request != "bindings" { // only their last listing is for routing
						break
					}
				}
			}
			o, err := recording.Replay().Observe(t.Context(), 0)
			if (err != nil) != (rule == "") {
				t.Errorf("%s: got the error %v", request, err)
			}
			if err != nil {
				continue
			}
			if result := advise.Evaluate(o, advise.Target{}); slices.Contains(result.Passed, rule) || len(result.Findings) > 0 {
				t.Errorf("%s failed, and the report is\n%s", request, report.Text(result))
			}
		}
	}
}

func TestHiddenVHostsAreReported(t *testing.T) {
	recording := advisetest.Load(t, "4.3.6", "healthy")
	for i, answer := range recording.Answers {
		recording.Answers[i].Body = bytes.Replace(answer.Body, []byte(`"queues":3`), []byte(`"queues":4`), 1)
	}
	if gap := recording.Observe(t).Inputs[advise.Queues].Gap; !strings.Contains(gap, "3 of 4 queues") {
		t.Errorf("got %q", gap)
	}
}

func TestInterruptEndsTheSample(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	sampler := advisetest.Load(t, "4.3.6", "healthy").Replay()
	sampler.Wait = sample.Sleep
	if _, err := sampler.Observe(ctx, time.Hour); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v", err)
	}
}
