package notify

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"net/url"
	"sync/atomic"
	"testing"

	"github.com/warren-mq/warren/internal/base/egress"
)

func TestAWebhookMustBeOnTheAllowList(t *testing.T) {
	var posts atomic.Int32
	server := httptest.NewTLSServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { posts.Add(1) }))
	defer server.Close()
	for entry, allowed := range map[string]bool{"127.0.0.1": true, "chat.example.com": false, "0.0.0.0/0": false} {
		list, err := egress.Parse([]string{entry})
		if err != nil {
			t.Fatal(err)
		}
		hook := NewLimited(list)
		hook.Client.Transport.(*http.Transport).TLSClientConfig = server.Client().Transport.(*http.Transport).TLSClientConfig.Clone()
		err = hook.Post(t.Context(), server.URL, "text", nil)
		if (posts.Swap(0) == 1) != allowed || (err == nil) != allowed || (err != nil && err.Error() != egress.ErrNotAllowed.Error()) {
			t.Errorf("with %s: %v", entry, err)
		}
	}
}

// noRecords is a resolver that asks no name server.
type noRecords struct{}

func (noRecords) LookupNetIP(context.Context, string, string) ([]netip.Addr, error) { return nil, nil }

// Choosing the proxy opens no connection.
func TestAProxyIsNoWayAroundTheAllowList(t *testing.T) {
	list, err := egress.Parse([]string{"proxy.example.com", "chat.example.com"})
	if err != nil {
		t.Fatal(err)
	}
	choose := limitedProxy(list, noRecords{}, http.ProxyURL(&url.URL{Scheme: "http", Host: "proxy.example.com"}))
	for host, want := range map[string]error{"chat.example.com": nil, "other.example.com": egress.ErrNotAllowed,
		"192.0.2.1": egress.ErrNotAllowed} {
		if _, err := choose(&http.Request{URL: &url.URL{Scheme: "https", Host: host}}); !errors.Is(err, want) {
			t.Errorf("%s: %v", host, err)
		}
	}
}
