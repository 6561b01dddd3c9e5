package management

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// client is one user of one broker cluster.
type client struct {
	target  broker.Target
	base    *url.URL
	options Options
	pool    *pool
	proved  atomic.Bool // the way to the broker keeps names escaped (escaping.go)
	silence silence
	renewed atomic.Pointer[login] // instead of those of the target
	prefix  prefixState
	served  servedChain
	// shovels are written one at a time. The broker has one lock for all of them, and a request that finds it taken sleeps for a random
	// time of up to 8 seconds before it tries again.
	shovels sync.Mutex
	// additions are the keys and values that the broker added to a policy, by policyID.
	additions sync.Map
	// uncounted is when the broker last reported a running queue without its length (messages.go).
	uncounted atomic.Pointer[time.Time]
}

type login struct{ username, password string }

// call is one request. op says it in words for errors, without credentials.
type call struct {
	op     string
	method string
	path   path
	query  url.Values
	body   any
	header http.Header
	// long: the broker answers only after work that grows with the number of queues.
	long bool
	// whole: the broker stops in the middle when the caller goes away, and a caller that is told to end waits for its answer.
	whole bool
	// silent: the broker has nothing to say in JSON and refuses who asks for that (406).
	silent bool
	// reads: it changes nothing, although its method is not GET.
	reads bool
}

func (c call) writes() bool { return c.method != http.MethodGet && !c.reads }

// answer is the broker's own answer.
type answer struct {
	status int
	body   []byte
	// served is the SHA-256 of the certificate that the other side showed; "" without TLS.
	served string
	// location of a redirect.
	location string
	// routed: a handler of the management plugin wrote it (prefix.go).
	routed bool
}

// do sends one call and gives the body of a 2xx answer; anything else is a *broker.Error.
func (c *client) do(ctx context.Context, request call) ([]byte, error) {
	got, err := c.ask(ctx, request)
	return got.body, err
}

// ask is do for who wants to know which 2xx it was.
func (c *client) ask(ctx context.Context, request call) (answer, error) {
	if reason := request.path.unaddressable(); reason != "" {
		return answer{}, refused(request.op, reason)
	}
	if err := c.proveEscapingBefore(ctx, request); err != nil {
		return answer{}, err
	}
	got, err := c.send(ctx, request, request.path.onto(c.base, request.query))
	if err != nil {
		return answer{}, err
	}
	if got.status >= 200 && got.status < 300 {
		return got, nil
	}
	return answer{}, c.doubtEscapingAfter(ctx, request, failure(request.op, got))
}

// get decodes the answer of a GET into out.
func (c *client) get(ctx context.Context, op string, p path, query url.Values, out any) error {
	return c.read(ctx, call{op: op, path: p, query: query}, out)
}

// read sends a call as a GET, and decodes the answer into out.
func (c *client) read(ctx context.Context, what call, out any) error {
	what.method = http.MethodGet
	body, err := c.do(ctx, what)
	if err != nil {
		return err
	}
	return decode(what.op, body, out)
}

// decode keeps numbers as they were written. An answer of another shape came from something else than the broker,
// or from another object than the one asked about.
func decode(op string, body []byte, out any) error {
	limits := broker.JSONLimits{Bytes: int64(len(body)), Elements: broker.MaxElements} // exchange has limited the length
	if _, err := limits.Check(bytes.NewReader(body)); err != nil {
		return &broker.Error{Kind: broker.Unavailable, Op: op, Reason: "the response is " + err.Error(), Err: err}
	}
	decoder := json.NewDecoder(bytes.NewReader(body))
	decoder.UseNumber()
	if err := decoder.Decode(out); err != nil {
		return &broker.Error{Kind: broker.Unavailable, Op: op, Reason: "invalid response: " + err.Error(), Err: err}
	}
	return nil
}

// send makes one HTTP request with its own time limit. Only a missing or unusable answer is an error here.
func (c *client) send(ctx context.Context, what call, address *url.URL) (answer, error) {
	if err := c.silence.before(what.op, time.Now()); err != nil {
		return answer{}, err
	}
	got, err := c.sendAnyway(ctx, what, address)
	if err == nil && got.status == http.StatusUnauthorized && c.renew() {
		got, err = c.sendAnyway(ctx, what, address)
	}
	if what.writes() {
		result := cmp.Or(http.StatusText(got.status), "Failed")
		writelog.Log(ctx, what.method, address.Host+address.EscapedPath(), result)
	}
	if what.long && timedOut(err) { // its limit says nothing about other calls
		c.silence.undecided()
	} else {
		c.silence.after(ctx, err, time.Now())
	}
	return got, err
}

func (c *client) login() login {
	if newer := c.renewed.Load(); newer != nil {
		return *newer
	}
	return login{c.target.Username, c.target.Password}
}

// renew tells whether there are other credentials than those that were refused.
func (c *client) renew() bool {
	if c.options.Renew == nil {
		return false
	}
	username, password := c.options.Renew()
	newer := login{username, password}
	if username == "" || password == "" || newer == c.login() {
		return false
	}
	c.renewed.Store(&newer)
	return true
}

func (c *client) sendOnce(ctx context.Context, what call, address *url.URL) (answer, error) {
	if what.writes() && c.options.BeforeWrite != nil {
		if err := c.options.BeforeWrite(ctx); err != nil {
			return answer{}, &broker.Error{Kind: broker.Unavailable, Op: what.op, Reason: err.Error(), Err: err}
		}
	}
	limit := c.options.CallTimeout
	if what.long {
		limit = c.options.ListTimeout
	}
	if what.whole {
		ctx = context.WithoutCancel(ctx)
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	request, err := newRequest(ctx, what.method, address, what.body)
	if err != nil {
		return answer{}, refused(what.op, "the request cannot be encoded as JSON: "+err.Error())
	}
	maps.Copy(request.Header, what.header)
	if what.silent {
		request.Header.Del("Accept")
	}
	as := c.login()
	request.SetBasicAuth(as.username, as.password)
	c.options.OnRequest(what.method, c.target.Key)
	c.pool.beforeUse()
	got, err := exchange(c.pool.http, what.op, request, limit, c.options.MaxResponse)
	c.pool.afterUse(got.status >= http.StatusInternalServerError)
	return got, err
}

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

// exchange sends request and reads an answer of at most most bytes. limit is the one that the request's context has.
func exchange(client *http.Client, op string, request *http.Request, limit time.Duration, most int64) (answer, error) {
	response, err := client.Do(request)
	if err != nil {
		return answer{}, unreachable(op, err, limit)
	}
	defer response.Body.Close()
	body, err := io.ReadAll(io.LimitReader(response.Body, most+1))
	if err != nil {
		return answer{}, unreachable(op, err, limit)
	}
	if int64(len(body)) > most {
		return answer{}, &broker.Error{Kind: broker.Unavailable, Op: op,
			Reason: fmt.Sprintf("the response is larger than %d bytes", most)}
	}
	got := answer{status: response.StatusCode, body: body, location: response.Header.Get("Location"), routed: routed(response.Header)}
	if response.TLS != nil && len(response.TLS.PeerCertificates) > 0 {
		sum := sha256.Sum256(response.TLS.PeerCertificates[0].Raw)
		got.served = hex.EncodeToString(sum[:])
	}
	return got, nil
}

// unreachable is the lack of an answer. The cause stays testable (context.DeadlineExceeded and the like).
func unreachable(op string, err error, limit time.Duration) error {
	var wrapped *url.Error
	if errors.As(err, &wrapped) {
		err = wrapped.Err // without method and URL: op says it in words
	}
	reason := strings.TrimSpace(withoutSource(err))
	switch {
	case errors.Is(err, context.Canceled):
		reason = "the request was cancelled"
	case errors.Is(err, context.DeadlineExceeded):
		reason = fmt.Sprintf("the request timed out (the limit for one request is %s)", limit)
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
