package management_test

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/management"
)

// scripted is a broker that answers with a status and a body, after a delay.
type scripted func(path string) (delay time.Duration, status int, body io.Reader)

func (s scripted) RoundTrip(request *http.Request) (*http.Response, error) {
	delay, status, body := s(request.URL.Path)
	select {
	case <-request.Context().Done():
		return nil, request.Context().Err()
	case <-time.After(delay):
		return &http.Response{StatusCode: status, Body: io.NopCloser(body)}, nil
	}
}

func (s scripted) client(t *testing.T, options management.Options) broker.Client {
	options.Transport = s
	return clientAt(t, "http://broker", options)
}

const noQueues = `{"items": [], "page_count": 0, "total_count": 0}`

func TestAListIsAwaitedWhileTheBrokerResponds(t *testing.T) {
	for name, c := range map[string]struct {
		options      management.Options
		list, others time.Duration
		failsAfter   time.Duration
	}{
		"a slow list":                {list: 100 * time.Second},
		"a list that never comes":    {list: time.Hour, failsAfter: management.Patience},
		"an unresponsive broker":     {list: time.Hour, others: time.Hour, failsAfter: 10 * time.Second},
		"a command waits for it all": {options: management.ForCommand(management.Options{}), list: 100 * time.Second, others: time.Hour},
		"a saturated broker":         {options: management.ForCommand(management.Options{}), list: 10 * time.Minute, others: 20 * time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			client := scripted(func(path string) (time.Duration, int, io.Reader) {
				if strings.HasPrefix(path, "/api/queues") {
					return c.list, http.StatusOK, strings.NewReader(noQueues)
				}
				return c.others, http.StatusOK, strings.NewReader("{}")
			}).client(t, c.options)

			start := time.Now() // of the test's own clock
			_, err := client.Queues(t.Context(), "v")
			switch {
			case c.failsAfter == 0 && err != nil:
				t.Errorf("%s: %v", name, err)
			case c.failsAfter > 0 && (err == nil || time.Since(start) != c.failsAfter || !strings.Contains(err.Error(), c.failsAfter.String())):
				t.Errorf("%s: after %s: %v", name, time.Since(start), err)
			}
		})
	}
}

func TestOnlyReadsAreRepeatedAndOnlyAFewTimes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var failures, requests atomic.Int64
		status := http.StatusServiceUnavailable
		client := scripted(func(string) (time.Duration, int, io.Reader) {
			if requests.Add(1); failures.Add(-1) < 0 {
				return 0, http.StatusOK, strings.NewReader(`[{"name": "a"}, {"name": "b"}]`)
			}
			return 0, status, io.MultiReader(strings.NewReader(`[{"name": "a"},`), brokenUnless(status != http.StatusOK))
		}).client(t, management.Options{})

		read := func() error {
			vhosts, err := client.VHosts(t.Context())
			if err == nil && len(vhosts) != 2 {
				t.Errorf("the vhosts are %v", vhosts)
			}
			return err
		}
		expect := func(what string, call func() error, failing, sent int64, succeeds bool) {
			failures.Store(failing)
			requests.Store(0)
			if err := call(); (err == nil) != succeeds || requests.Load() != sent {
				t.Errorf("%s: %d requests: %v", what, requests.Load(), err)
			}
		}

		expect("a passing fault", read, 3, 4, true)
		expect("a write", func() error { return client.PutVHost(t.Context(), "v") }, 1, 1, false)
		expect("an outage", read, 100, 4, false)
		expect("the same outage", read, 100, 1, false)
		expect("its end", read, 0, 1, true)

		status = http.StatusOK
		expect("a response that breaks off", read, 1, 2, true)
		status = http.StatusGatewayTimeout
		expect("the timeout of a proxy", read, 1, 1, false)
	})
}

func brokenUnless(complete bool) io.Reader {
	if complete {
		return strings.NewReader("")
	}
	return iotest.ErrReader(io.ErrUnexpectedEOF)
}

func TestAListMayBeLargerThanAnyOtherResponse(t *testing.T) {
	const row = `{"consumer_tag": "t", "queue": {"vhost": "v", "name": "q"}}`
	rows := 0
	client := scripted(func(string) (time.Duration, int, io.Reader) {
		return 0, http.StatusOK, strings.NewReader("[" + strings.Repeat(row+",", rows-1) + row + "]")
	}).client(t, management.Options{MaxResponse: int64(100 * len(row))})

	rows = 300
	if consumers, err := client.Consumers(t.Context(), "v"); err != nil || len(consumers["q"]) != rows {
		t.Errorf("%d consumers: %v", len(consumers["q"]), err)
	}
	rows = 500
	if _, err := client.Consumers(t.Context(), "v"); !errors.Is(err, broker.ErrTooLarge) {
		t.Errorf("a list beyond the limit: %v", err)
	}
}

// saturated is a broker that lists its queue, and never gets to ask it for its length.
type saturated struct{}

func (saturated) RoundTrip(request *http.Request) (*http.Response, error) {
	const page = `{"items": [{"vhost": "v", "name": "q", "type": "classic", "policy": null, "effective_policy_definition": {}}],
		"page_count": 1, "total_count": 1}`

	return scripted(func(string) (time.Duration, int, io.Reader) {
		if request.URL.Query().Has("enable_queue_totals") {
			return time.Hour, http.StatusOK, strings.NewReader(page)
		}
		return time.Second, http.StatusOK, strings.NewReader(page)
	}).RoundTrip(request)
}

func TestLengthsThatComeTooLateAreUnknown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client := clientAt(t, "http://broker", management.Options{Transport: saturated{}})

		queues, err := client.Queues(t.Context(), "v")
		if err != nil || len(queues) != 1 || queues[0].Messages != nil {
			t.Errorf("got %+v, %v", queues, err)
		}

		hurried, cancel := context.WithTimeout(t.Context(), 30*time.Second)
		defer cancel()
		if _, err := client.Queues(hurried, "v"); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("the caller's own deadline gave %v", err)
		}
	})
}

func TestARequestThatTheBrokerEndsLateIsNotRepeated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var lists atomic.Int64
		client := scripted(func(path string) (time.Duration, int, io.Reader) {
			if !strings.HasPrefix(path, "/api/consumers") {
				return 0, http.StatusOK, strings.NewReader("{}")
			}
			lists.Add(1)
			return time.Minute, http.StatusOK, iotest.ErrReader(io.ErrUnexpectedEOF)
		}).client(t, management.ForCommand(management.Options{}))

		if _, err := client.Consumers(t.Context(), "v"); err == nil || lists.Load() != 1 {
			t.Errorf("%v, after %d requests", err, lists.Load())
		}
	})
}
