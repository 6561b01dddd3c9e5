package management_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/management"
)

func TestTheClientFollowsThePathPrefix(t *testing.T) {
	var prefix atomic.Value
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch at := prefix.Load().(string); {
		case r.URL.Path == at+"/api/overview":
			w.Header().Set("Vary", "origin")
			_, _ = io.WriteString(w, `{"rabbitmq_version":"4.3.6"}`)
		case r.URL.Path == "/" && at != "":
			w.Header().Set("Location", at+"/")
			w.WriteHeader(http.StatusMovedPermanently)
		case r.URL.Path == "/":
		case at != "":
			http.Error(w, `{"error":"Object Not Found","reason":"Not Found"}`, http.StatusNotFound)
		default:
			w.WriteHeader(http.StatusNotAcceptable)
		}
	}))
	defer server.Close()
	client := clientAt(t, server.URL, management.Options{})
	for _, at := range []string{"/rabbit", "/team/a", "", "/rabbit"} {
		prefix.Store(at)
		if _, err := client.Overview(t.Context()); err != nil {
			t.Errorf("below %q: %v", at, err)
		}
	}
	for _, at := range []string{"//elsewhere.example", "/a/../b"} {
		prefix.Store(at)
		if _, err := client.Overview(t.Context()); broker.KindOf(err) != broker.Unavailable {
			t.Errorf("%q is taken for a prefix, or a path without a route for an absent object: %v", at, err)
		}
	}
}

func TestAGivenPathPrefixIsNeverReplaced(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/team/a/api/overview":
			_, _ = io.WriteString(w, `{"rabbitmq_version":"4.3.6"}`)
		case "/team/b/api/overview":
			http.Error(w, `{"error":"Object Not Found","reason":"Not Found"}`, http.StatusNotFound)
		default:
			t.Errorf("%s is outside the given prefix", r.URL.Path)
		}
	}))
	defer server.Close()
	for prefix, served := range map[string]bool{"/team/a": true, "/team/a/": true, "/team/b": false} {
		if _, err := clientAt(t, server.URL+prefix, management.Options{}).Overview(t.Context()); (err == nil) != served {
			t.Errorf("below %q: %v", prefix, err)
		}
	}
}
