package management

import (
	"context"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
)

// A broker with management.path_prefix serves its API below the prefix, and redirects "/" there. The client learns the prefix from
// that redirect, so that it follows the nodes through a rolling update that changes it. A prefix in the target's URL is never
// replaced: behind a proxy, another path can lead to another broker.

// pathPrefix is a path of plain segments: nothing that leaves the host, and nothing that needs escaping.
var pathPrefix = regexp.MustCompile(`^(/[A-Za-z0-9_~-][A-Za-z0-9._~-]*)+$`)

func givenPrefix(base *url.URL) string { return strings.TrimSuffix(base.EscapedPath(), "/") }

func validPrefix(prefix string) bool {
	return prefix == "" || pathPrefix.MatchString(prefix) && !strings.HasSuffix(prefix, "/api")
}

// prefixState is what a client has learned about the paths of its broker.
type prefixState struct {
	path atomic.Pointer[string]
	// routes: the broker's answers arrive with the headers by which a handler shows.
	routes atomic.Bool
}

// sendAnyway sends a call below the prefix, and again if it went to the wrong one. Such a call has reached no handler of the API.
func (c *client) sendAnyway(ctx context.Context, what call, address *url.URL) (answer, error) {
	prefix := givenPrefix(c.base)
	if known := c.prefix.path.Load(); known != nil {
		prefix = *known
	}
	got, err := c.sendOnce(ctx, what, below(prefix, address))
	if err == nil && givenPrefix(c.base) == "" && missesPrefix(prefix, got) {
		var found string
		if found, err = c.findPrefix(ctx, what.op, address, prefix); err == nil && found != prefix {
			c.prefix.path.Store(&found)
			got, err = c.sendOnce(ctx, what, below(found, address))
		}
	}
	switch {
	case err != nil:
		return answer{}, err
	case got.routed:
		c.prefix.routes.Store(true)
	case got.status == http.StatusNotFound && c.prefix.routes.Load():
		got.body = nil // it reads as for an object that does not exist, and must not be believed
	}
	return got, nil
}

// missesPrefix: a broker with a prefix has no route for other paths. One without takes them for static files, and rejects them.
func missesPrefix(prefix string, got answer) bool {
	if got.status == http.StatusNotFound && !got.routed {
		_, own := complaintOf(got.body)
		return own
	}
	static := []int{http.StatusBadRequest, http.StatusMethodNotAllowed, http.StatusNotAcceptable}
	return prefix != "" && len(got.body) == 0 && slices.Contains(static, got.status)
}

// routed tells whether a handler of the management plugin wrote an answer: each sets one of these headers.
func routed(header http.Header) bool {
	return header.Get("Content-Security-Policy") != "" ||
		strings.Contains(strings.ToLower(strings.Join(header.Values("Vary"), ",")), "origin")
}

// findPrefix returns known if the answer to "/" shows no other.
func (c *client) findPrefix(ctx context.Context, op string, address *url.URL, known string) (string, error) {
	root, err := c.sendOnce(ctx, call{op: op, method: http.MethodGet, silent: true},
		&url.URL{Scheme: address.Scheme, Host: address.Host, Path: "/"})
	switch found := strings.TrimSuffix(root.location, "/"); {
	case root.status == http.StatusOK:
		return "", nil
	case root.status == http.StatusMovedPermanently && pathPrefix.MatchString(found):
		return found, nil
	}
	return known, err
}

func below(prefix string, address *url.URL) *url.URL {
	out := *address
	out.Path, out.RawPath = prefix+address.Path, prefix+address.EscapedPath()
	return &out
}
