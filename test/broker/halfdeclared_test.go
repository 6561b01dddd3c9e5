//go:build broker

package broker_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/brokers"
)

// Who declares a quorum queue and dies before the answer comes may leave one whose members wait for a leader for ever. The next who declares it gets one that works.
func proveHalfDeclared(t *testing.T, s *subject, at *brokers.Broker) {
	w := world{s: s, at: at, client: s.client(t)}
	w.vhost = s.vhost(t, w.client, "")
	ask := func(ctx context.Context, method, path, body string) (*http.Response, error) {
		request, err := http.NewRequestWithContext(ctx, method, at.Management+"/api/queues/"+path, strings.NewReader(body))
		must(t, err)
		request.SetBasicAuth(at.Username, at.Password)
		request.Header.Set("Content-Type", "application/json")
		request.Close = true // as in subject.raw
		return http.DefaultClient.Do(request)
	}
	half := ""
	for i := 0; half == "" && i < 200; i++ {
		name := fmt.Sprint("q", i)
		cut, cancel := context.WithTimeout(t.Context(), time.Duration(4+2*(i%25))*time.Millisecond)
		if response, err := ask(cut, http.MethodPut, url.PathEscape(w.vhost)+"/"+name, `{"durable": true, "arguments": {"x-queue-type": "quorum"}}`); err == nil {
			_ = response.Body.Close()
		}
		cancel()
		time.Sleep(300 * time.Millisecond) // one that is still being declared has term 0 as well, and no event tells that nobody does so any longer
		response, err := ask(t.Context(), http.MethodGet, "quorum/"+url.PathEscape(w.vhost)+"/"+name+"/status", "")
		must(t, err)
		var members []struct{ Term json.Number }
		err = json.NewDecoder(response.Body).Decode(&members)
		if _ = response.Body.Close(); response.StatusCode == http.StatusOK && err == nil && len(members) > 0 && members[0].Term == "0" {
			half = name
		}
	}
	if half == "" {
		t.Fatal("every queue was declared whole, or not at all")
	}
	w.queue(t, half, broker.Quorum)
	w.fill(t, half, 3)
	w.queue(t, half, broker.Quorum) // one that works stays what it is
	if nothing, err := w.client.HoldsNothing(t.Context(), w.vhost, half); nothing || err != nil {
		t.Errorf("its messages are gone (%v)", err)
	}
}
