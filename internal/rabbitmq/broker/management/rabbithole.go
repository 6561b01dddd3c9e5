package management

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/url"
	"strings"

	rabbithole "github.com/michaelklishin/rabbit-hole/v2"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// write returns a rabbit-hole client for one write, and the function that turns its result into nil or a *broker.Error.
// rabbit-hole supplies the method, the path and the body of what; the address and the credentials are those of c.
func (c *client) write(ctx context.Context, what call) (api *rabbithole.Client, result func(*http.Response, error) error) {
	api = &rabbithole.Client{}
	api.SetTransport(writeTransport{ctx: ctx, client: c, call: what})
	return api, func(_ *http.Response, err error) error {
		var failed *broker.Error
		if errors.As(err, &failed) {
			return failed // without the URL that net/http wraps around it
		} else if err != nil {
			return refused(what.op, "the request cannot be encoded as JSON: "+err.Error())
		}
		return nil
	}
}

// writeTransport sends rabbit-hole's request like any other call. Every response but a 2xx becomes an error here, because
// rabbit-hole would follow a redirect and take a 404 to a DELETE for success.
type writeTransport struct {
	ctx    context.Context
	client *client
	call   call
}

// RoundTrip implements http.RoundTripper.
func (t writeTransport) RoundTrip(request *http.Request) (*http.Response, error) {
	defer request.Body.Close()
	what := t.call
	what.method, what.query = request.Method, request.URL.Query()
	for escaped := range strings.SplitSeq(strings.TrimPrefix(request.URL.EscapedPath(), "/api/"), "/") {
		name, _ := url.PathUnescape(escaped) // EscapedPath is always valid
		what.path = what.path.named(name)
	}
	if body, _ := io.ReadAll(request.Body); len(body) > 0 { // it is in memory
		what.body = json.RawMessage(body)
	}
	if _, err := t.client.do(t.ctx, what); err != nil {
		return nil, err
	}
	return &http.Response{StatusCode: http.StatusNoContent, Body: http.NoBody, Request: request}, nil
}
