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

	got, err := brokerWithShovelListing(t, http.StatusOK, listing, "rabbitmq_shovel_management").StaticShovels(t.Context())
	if err != nil || !reflect.DeepEqual(got, listed) {
		t.Errorf("the listing gives %+v, %v", got, err)
	}
}

func TestAMissingShovelListingIsEmptyOnlyWithoutThePlugin(t *testing.T) {
	for _, answer := range []struct {
		status int
		body   string
	}{
		{http.StatusNotFound, `{"error": "Object Not Found", "reason": "Not Found"}`},
		{http.StatusNotFound, ""},
		{http.StatusNotAcceptable, ""},
	} {
		got, err := brokerWithShovelListing(t, answer.status, answer.body, "rabbitmq_shovel").StaticShovels(t.Context())
		if got != nil || err != nil {
			t.Errorf("%+v gives %+v, %v without the plugin", answer, got, err)
		}

		_, err = brokerWithShovelListing(t, answer.status, answer.body, "rabbitmq_shovel_management").StaticShovels(t.Context())
		if broker.KindOf(err) != broker.Unavailable || !strings.Contains(err.Error(), "proxy") {
			t.Errorf("%+v gives %v with the plugin", answer, err)
		}
	}
}

// brokerWithShovelListing is the client of a broker whose node runs one plugin.
func brokerWithShovelListing(t *testing.T, status int, listing, plugin string) broker.Client {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		if r.URL.Path == "/api/nodes" {
			_, _ = w.Write([]byte(`[{"name": "rabbit@a", "running": true, "applications": [{"name": "` + plugin + `"}]}]`))
			return
		}
		w.WriteHeader(status)
		_, _ = w.Write([]byte(listing))
	}))
	t.Cleanup(server.Close)
	return clientAt(t, server.URL, management.Options{})
}
