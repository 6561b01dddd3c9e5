package management

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func newRequest(ctx context.Context, method string, address *url.URL, body any) (*http.Request, error) {
	var content io.Reader
	if body != nil {
		text, err := json.Marshal(body)
		if err != nil {
			return nil, err
		}
		content = bytes.NewReader(text)
	}
	request, err := http.NewRequestWithContext(ctx, method, "http://broker", content)
	if err != nil {
		return nil, err
	}
	request.URL, request.Host = address, address.Host
	request.Header.Set("Accept", "application/json")
	if body != nil {
		request.Header.Set("Content-Type", "application/json")
	}
	return request, nil
}

// exchange sends request and reads an answer of at most most bytes.
func exchange(client *http.Client, what call, request *http.Request, most int64) (answer, error) {
	response, err := client.Do(request)
	if err != nil {
		return answer{}, unreachable(request.Context(), what.op, err)
	}
	defer response.Body.Close()

	got := answer{status: response.StatusCode, location: response.Header.Get("Location"), routed: routed(response.Header)}
	body := &watchedBody{Reader: response.Body}
	if what.into != nil && got.succeeded() {
		err = decodeFrom(what.op, body, most, what.into)
	} else {
		got.body, err = readWhole(what.op, body, most)
	}
	if body.failure != nil {
		return answer{}, unreachable(request.Context(), what.op, body.failure)
	}
	if err != nil {
		return answer{}, err
	}

	if response.TLS != nil && len(response.TLS.PeerCertificates) > 0 {
		sum := sha256.Sum256(response.TLS.PeerCertificates[0].Raw)
		got.served = hex.EncodeToString(sum[:])
	}
	return got, nil
}

// watchedBody tells a failure of the connection from a response that is not valid.
type watchedBody struct {
	io.Reader
	failure error
}

func (b *watchedBody) Read(into []byte) (int, error) {
	n, err := b.Reader.Read(into)
	if err != nil && !errors.Is(err, io.EOF) {
		b.failure = err
	}
	return n, err
}

func readWhole(op string, body io.Reader, most int64) ([]byte, error) {
	text, err := io.ReadAll(io.LimitReader(body, most+1))
	if int64(len(text)) > most {
		return nil, &broker.Error{Kind: broker.Unavailable, Op: op, Reason: fmt.Sprintf("the response is larger than %d bytes", most)}
	}
	return text, err
}

// unreachable is the lack of an answer. The cause stays testable (context.DeadlineExceeded and the like).
func unreachable(request context.Context, op string, err error) error {
	var wrapped *url.Error
	if errors.As(err, &wrapped) {
		err = wrapped.Err // without method and URL: op says it in words
	}
	reason := strings.TrimSpace(withoutSource(err))
	limit, exceeded := errors.AsType[timeLimit](context.Cause(request))
	switch {
	case exceeded && !neverConnected(err):
		reason, err = limit.Error(), limit
	case errors.Is(err, context.Canceled):
		reason = "the request was cancelled"
	case errors.Is(err, context.DeadlineExceeded):
		reason = "the request timed out"
	case brokenOff(err):
		err = errors.Join(errBrokenOff, err)
	}
	return &broker.Error{Kind: broker.Unavailable, Op: op, Reason: reason, Err: err, TooSlow: timedOut(err) && !neverConnected(err)}
}

// neverConnected reports whether a request failed before it could load the broker. A Service without ready pods can drop packets,
// and its cluster has to be read again as soon as it is back.
func neverConnected(err error) bool {
	operation, isNetwork := errors.AsType[*net.OpError](err)
	return isNetwork && operation.Op == "dial"
}

// withoutSource is the text of a network error without the port that this side happened to have: the text goes into a
// condition, and one that differs at every poll would be written at every poll.
func withoutSource(err error) string {
	var lookup *net.DNSError
	var operation *net.OpError
	switch {
	case errors.As(err, &lookup) && lookup.IsTimeout:
		return fmt.Sprintf("lookup %s: the DNS server does not respond", lookup.Name)
	case errors.As(err, &lookup):
		return fmt.Sprintf("lookup %s: %s", lookup.Name, lookup.Err)
	case errors.As(err, &operation) && operation.Addr != nil:
		return fmt.Sprintf("%s %s: %s", operation.Op, operation.Addr, operation.Err)
	}
	return err.Error()
}
