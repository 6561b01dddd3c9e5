package management

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestAPollOfTheTrafficTakesOnlyBulkRequests(t *testing.T) {
	var requests, published atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		w.Header().Set("Content-Type", "application/json")
		switch {
		case r.URL.Path == "/api/overview":
			fmt.Fprintf(w, `{"rates_mode": "detailed", "message_stats": {"publish": %d}}`, published.Load())
		case r.URL.Query().Has("page"):
			fmt.Fprint(w, `{"items": [], "page": 1, "page_count": 1, "total_count": 0, "filtered_count": 0}`)
		default:
			fmt.Fprint(w, `[{"name": "busy", "message_stats": {"publish": 5}}]`)
		}
	}))
	defer server.Close()
	api, err := NewConnector(Options{}).Connect(broker.Target{Key: "k", URL: server.URL, Username: "u", Password: "p"})
	if err != nil {
		t.Fatal(err)
	}

	mark := ""
	for i, c := range []struct{ published, requests int64 }{{5, 6}, {5, 1}, {6, 6}} {
		requests.Store(0)
		published.Store(c.published)
		reading, err := api.PollTraffic(t.Context(), mark)
		if err != nil || requests.Load() != c.requests || reading.Unchanged != (c.requests == 1) {
			t.Errorf("poll %d took %d requests: %+v, %v", i, requests.Load(), reading, err)
		}
		mark = reading.Mark
	}
}
