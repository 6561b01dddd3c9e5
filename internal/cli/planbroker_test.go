package cli

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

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
