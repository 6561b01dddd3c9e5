package management

import (
	"cmp"
	"context"
	"maps"
	"net/http"
	"net/url"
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
	// down: the last read failed in spite of its retries (patience.go).
	down atomic.Bool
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
	// list: the answer is quick as a rule, but can be as slow as a long one on an overloaded broker.
	list bool
	// into gets the JSON of a 2xx answer, instead of answer.body.
	into any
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

func (a answer) succeeded() bool { return a.status >= 200 && a.status < 300 }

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
	if got.succeeded() {
		return got, nil
	}
	return answer{}, c.doubtEscapingAfter(ctx, request, failure(request.op, got))
}

// get decodes the answer of a GET into out.
func (c *client) get(ctx context.Context, op string, p path, query url.Values, out any) error {
	return c.read(ctx, call{op: op, path: p, query: query}, out)
}

// getList is get for a list of objects that an overloaded broker may be slow with.
func (c *client) getList(ctx context.Context, op string, p path, query url.Values, out any) error {
	return c.read(ctx, call{op: op, path: p, query: query, list: true}, out)
}

// read sends a call as a GET, and decodes the answer into out.
func (c *client) read(ctx context.Context, what call, out any) error {
	what.method, what.into = http.MethodGet, out
	_, err := c.do(ctx, what)
	return err
}

// send makes one HTTP request with its own time limit. Only a missing or unusable answer is an error here.
func (c *client) send(ctx context.Context, what call, address *url.URL) (answer, error) {
	if err := c.silence.before(what.op, time.Now()); err != nil {
		return answer{}, err
	}
	got, err := c.sendRetrying(ctx, what, address)
	if err == nil && got.status == http.StatusUnauthorized && c.renew() {
		got, err = c.sendRetrying(ctx, what, address)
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
	ctx, cancel := c.limited(ctx, what)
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
	got, err := exchange(c.pool.http, what, request, c.options.MaxResponse)
	c.pool.afterUse(got.status >= http.StatusInternalServerError)
	return got, err
}
