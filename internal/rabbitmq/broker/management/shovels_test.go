package management_test

import (
	"errors"
	"net/http"
	"net/http/httptest"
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
