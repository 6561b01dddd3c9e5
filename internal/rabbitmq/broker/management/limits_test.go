package management_test

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/management"
)

func TestSizesThatABrokerReportsAreLimited(t *testing.T) {
	items := func(n int) string { return `"items":[` + strings.Repeat("{},", n) + "{}]" }
	for name, page := range map[string]string{
		"a huge total":     `{"items":[],"page_count":1,"total_count":1000000000000}`,
		"a negative total": `{"items":[],"page_count":1,"total_count":-1}`,
		"endless pages":    `{"items":[],"page_count":1000000000,"total_count":1}`,
		"a long page":      `{"page_count":1,"total_count":1,` + items(500) + `}`,
		"empty objects":    `{"page_count":1,"total_count":1,` + items(5_000_000) + `}`,
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, page) }))
		_, err := clientAt(t, server.URL, management.Options{}).Queues(t.Context(), "/", broker.WithoutCounts)
		server.Close()
		if !errors.Is(err, broker.ErrTooLarge) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestOnlyExternalTargetsUseTheirDialer(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, `{"rabbitmq_version":"4.3.6"}`)
	}))
	defer server.Close()
	forbidden := errors.New("forbidden")
	connector := management.NewConnector(management.Options{
		DialExternal: func(context.Context, string, string) (net.Conn, error) { return nil, forbidden },
	})
	for external, want := range map[bool]error{false: nil, true: forbidden} {
		client, err := connector.Connect(broker.Target{Key: "one", URL: server.URL, External: external})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := client.Overview(t.Context()); !errors.Is(err, want) {
			t.Errorf("external %t: %v", external, err)
		}
	}
}
