package management_test

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"reflect"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/management"
)

func TestShovelsAreWrittenOneAtATime(t *testing.T) {
	var open atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if n := open.Add(1); n > 1 {
			t.Errorf("%d requests compete for the broker's lock", n)
		}
		time.Sleep(5 * time.Millisecond)
		open.Add(-1)
		w.WriteHeader(http.StatusNoContent)
	}))
	defer server.Close()
	c := clientAt(t, server.URL, management.Options{})
	var writers sync.WaitGroup
	for range 8 {
		writers.Go(func() {
			if err := errors.Join(c.DeleteShovel(t.Context(), "v", "s"), c.PutFetch(t.Context(), broker.Fetch{VHost: "v", Name: "s"})); err != nil {
				t.Error(err)
			}
		})
	}
	writers.Wait()
}

func TestACrashedWriteOfAShovelAdvisesARestart(t *testing.T) {
	for status, wantsAdvice := range map[int]bool{http.StatusInternalServerError: true, http.StatusBadGateway: false} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(status) }))
		t.Cleanup(server.Close)
		c := clientAt(t, server.URL, management.Options{})

		putErr := c.PutFetch(t.Context(), broker.Fetch{VHost: "v", Name: "s"})
		deleteErr := c.DeleteShovel(t.Context(), "v", "s")

		for _, err := range []error{putErr, deleteErr} {
			if broker.KindOf(err) != broker.Unavailable {
				t.Fatalf("status %d gave %v, which would not be retried", status, err)
			}
			if hasAdvice := strings.Contains(err.Error(), "restart the nodes"); hasAdvice != wantsAdvice {
				t.Errorf("status %d gave %q; advice wanted: %t", status, err, wantsAdvice)
			}
		}
	}
}

func TestStaticShovelsComeFromTheStatusListing(t *testing.T) {
	const listing = `[{"name": "dynamic", "type": "dynamic", "src_uri": "amqp://", "src_queue": "q"}, {"name": "down", "type": "static"},
		{"name": "export", "type": "static", "src_uri": "amqp://user:secret@host/shop", "src_queue": "q", "dest_uri": "amqp://"}]`
	listed := []broker.Shovel{{Name: "down", Static: true}, {Name: "export", Static: true, Source: broker.ShovelEnd{Queue: "q"},
		SourceVHosts: []string{"shop"}, DestinationVHosts: []string{"/"}, PublishesWithin: true, Remote: broker.Remote{Connects: true}}}

	// Without the plugin, a broker has no handler for the path, and its answer has no body.
	for status, want := range map[int][]broker.Shovel{http.StatusOK: listed, http.StatusNotFound: nil, http.StatusNotAcceptable: nil} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "application/json")
			w.WriteHeader(status)
			if status == http.StatusOK {
				_, _ = w.Write([]byte(listing))
			}
		}))
		t.Cleanup(server.Close)

		got, err := clientAt(t, server.URL, management.Options{}).StaticShovels(t.Context())
		if err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("status %d gives %+v, %v", status, got, err)
		}
	}
}
