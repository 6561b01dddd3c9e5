package cli

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
)

func TestASuggestionNamesWhatCouldNotBeRead(t *testing.T) {
	t.Setenv("WARREN_USERNAME", "guest")
	t.Setenv("WARREN_PASSWORD", "guest")
	server := brokertest.New(t, brokertest.V4)
	server.AddQueue(broker.Queue{VHost: "/", Name: "mail.send", Durable: true})
	server.AddQueue(broker.Queue{VHost: "shop", Name: "orders.new", Durable: true, State: "stopped"})

	var out, log bytes.Buffer
	suggest := func() error {
		out.Reset()
		flags := planFlags{live: place{management: server.URL()}, suggest: true, maxClasses: 4, output: "text"}
		return runPlan(t.Context(), planStreams{out: &out, log: &log}, flags, time.Now())
	}

	if err := suggest(); err != nil || !strings.Contains(log.String(), "QueueUnavailable: 1 queue: shop: orders.new (stopped)") {
		t.Errorf("with a stopped queue: %v\n%s", err, &log)
	}

	server.Forbid("shop", true)
	if err := suggest(); codeOf(err) != 2 || !strings.Contains(err.Error(), `["shop"]`) || out.Len() > 0 {
		t.Errorf("with a forbidden vhost: %v\n%s", err, &out)
	}
}

func TestABrokerThatEndsARequestGetsAdvice(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }))
	defer server.Close()
	t.Setenv("WARREN_USERNAME", "admin")
	t.Setenv("WARREN_PASSWORD", "secret")

	r := planned(t, "--management", server.URL, "--suggest")

	if r.code != 2 || !strings.Contains(r.log, "management.tcp.idle_timeout") {
		t.Errorf("got %+v", r)
	}
}

func TestAPlanNamesTheApplicationsThatABusyBrokerDidNotList(t *testing.T) {
	t.Setenv("WARREN_USERNAME", "guest")
	t.Setenv("WARREN_PASSWORD", "guest")
	server := brokertest.New(t, brokertest.V4)
	server.AddQueue(broker.Queue{VHost: "/", Name: "mail.send", Durable: true, Consumers: new(int64(1))})
	address, err := url.Parse(server.URL())
	if err != nil {
		t.Fatal(err)
	}

	for _, list := range []string{"connections", "consumers"} {
		busy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if strings.HasPrefix(r.URL.Path, "/api/"+list) {
				w.WriteHeader(http.StatusGatewayTimeout)
				return
			}
			httputil.NewSingleHostReverseProxy(address).ServeHTTP(w, r)
		}))
		t.Cleanup(busy.Close)

		suggested := planned(t, "--management", busy.URL, "--suggest")
		if suggested.code != 0 || !strings.Contains(suggested.log, "did not list its "+list) {
			t.Fatalf("without the %s: %+v", list, suggested)
		}

		plan := planned(t, "--management", busy.URL, "--split", files(t, "", suggested.out).split, "-o", "json").plan(t)
		if !slices.ContainsFunc(plan.Findings, func(f split.Finding) bool { return f.Code == split.ApplicationsUnknown }) {
			t.Errorf("without the %s, the findings are %+v", list, plan.Findings)
		}
	}
}
