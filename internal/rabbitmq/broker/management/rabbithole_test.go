package management_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/management"
)

func TestWritesOnTheWire(t *testing.T) {
	requests := make(chan string, 1)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		if user, password, _ := r.BasicAuth(); user != "u" || password != "hunter2" || r.Close {
			t.Errorf("%s: user %q, closes the connection: %t", r.RequestURI, user, r.Close)
		}
		requests <- fmt.Sprintf("%s %s %s", r.Method, r.RequestURI, body)
		w.WriteHeader(http.StatusNoContent)
	}))
	defer server.Close()
	c, ctx := clientAt(t, server.URL, management.Options{}), t.Context()
	check := func(err error, want ...string) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		got := <-requests
		for _, part := range want {
			if !strings.Contains(got, part) || strings.Contains(got, "tracing") {
				t.Errorf("got %s, want %s and no tracing", got, part)
			}
		}
	}
	check(c.PutPolicy(ctx, broker.Policy{VHost: "a/b", Name: "x?y #", Definition: map[string]any{"max-length": int64(math.MaxInt64)}}),
		"PUT /api/policies/a%2Fb/x%3Fy%20%23 ", `"pattern":""`, `"apply-to":"all"`, `"priority":0`, `{"max-length":9223372036854775807}`)
	check(c.PutOperatorPolicy(ctx, broker.Policy{VHost: "/", Name: "p"}), "PUT /api/operator-policies/%2F/p ", `"definition":{}`)
	check(c.PutBinding(ctx, broker.Binding{VHost: "/", Source: "a", Destination: "b"}),
		"POST /api/bindings/%2F/e/a/q/b ", `"routing_key":""`, `"arguments":{}`)
	check(c.PutBinding(ctx, broker.Binding{VHost: "/", Source: "a", Destination: "b", ToExchange: true}), "POST /api/bindings/%2F/e/a/e/b ")
	check(c.PutExchange(ctx, broker.Exchange{VHost: "/", Name: "x", Internal: true}), `"internal":true`)
	check(c.PutVHost(ctx, "v"), "PUT /api/vhosts/v {}")

	check(c.PutDescribedVHost(ctx, broker.VHost{Name: "v"}), "PUT /api/vhosts/v ")
	check(c.PutLimit(ctx, broker.Limit{Of: "/", Name: "a/b?"}), `PUT /api/vhost-limits/%2F/a%2Fb%3F {"value":0}`)
	check(c.DeleteLimit(ctx, broker.Limit{OfUser: true, Of: "u", Name: "a/b?"}), "DELETE /api/user-limits/u/a%2Fb%3F ")
	check(c.PutUser(ctx, broker.User{Name: "n", Password: "p"}), "PUT /api/users/n ", `"tags":""`, `"password":"p"`)
	check(c.DeleteUnusedQueue(ctx, "/", "q"), "DELETE /api/queues/%2F/q?if-empty=true&if-unused=true ")
	fetch := broker.Fetch{VHost: "/", Name: "s", Most: 7, Target: broker.Capabilities{PredeclaredShovels: true}}
	check(c.PutFetch(ctx, fetch),
		"PUT /api/parameters/shovel/%2F/s ", `"src-predeclared":true`, `"dest-predeclared":true`, `"src-delete-after":7`)
}

func TestFailedWritesAreTypedErrors(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodDelete {
			http.Error(w, `{"error":"Object Not Found","reason":"Not Found"}`, http.StatusNotFound)
			return
		}
		w.WriteHeader(http.StatusUnauthorized)
	}))
	defer server.Close()
	c, ctx := clientAt(t, server.URL, management.Options{}), t.Context()
	canceled, cancel := context.WithCancel(ctx)
	cancel()
	for name, test := range map[string]struct {
		err  error
		want broker.ErrorKind
	}{
		"404 to a DELETE": {c.DeleteVHost(ctx, "v"), broker.NotFound},
		"401":             {c.PutUser(ctx, broker.User{Name: "n", Password: "hunter2"}), broker.Unauthorized},
		"empty password":  {c.PutUser(ctx, broker.User{Name: "n"}), broker.Invalid},
		"empty name":      {c.DeleteQueue(ctx, "v", ""), broker.Invalid},
		"dots":            {c.DeletePolicy(ctx, "..", "p"), broker.Invalid},
		"not UTF-8":       {c.DeleteUser(ctx, "\xff"), broker.Invalid},
		"not JSON":        {c.PutPolicy(ctx, broker.Policy{VHost: "v", Name: "p", Definition: map[string]any{"a": math.NaN()}}), broker.Invalid},
	} {
		if text := fmt.Sprint(test.err); broker.KindOf(test.err) != test.want || strings.Contains(text, "/api") || strings.Contains(text, "hunter2") {
			t.Errorf("%s: got %v, want kind %s without URL or password", name, test.err, test.want)
		}
	}
	if err := c.DeleteVHost(canceled, "v"); !errors.Is(err, context.Canceled) {
		t.Errorf("canceled context: got %v", err)
	}
}
