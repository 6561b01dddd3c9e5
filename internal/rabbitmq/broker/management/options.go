package management

import (
	"context"
	"crypto/x509"
	"net"
	"net/http"
	"time"
)

// Options tune a connector. The zero value is right for production.
type Options struct {
	// CallTimeout bounds one HTTP request with its answer; 0 means 10 s.
	CallTimeout time.Duration
	// ListTimeout bounds the request for a list, and a slow write such as the deletion of a vhost; 0 means six times CallTimeout, and at
	// least Patience.
	ListTimeout time.Duration
	// RetryPause is the pause before the first retry of a read; 0 means 250 ms.
	RetryPause time.Duration
	// MaxResponse bounds the body of one answer in bytes; 0 means 32 MiB. A list may be four times as large. A page of 500 queues is under 1 MiB.
	MaxResponse int64
	// PageSize is the number of queues per page; 0 means 500, the most that the broker serves.
	PageSize int
	// RuntimeRoots are what https addresses of Prometheus endpoints are checked against; nil means the system's.
	RuntimeRoots *x509.CertPool
	// Dial opens the connections, as through a tunnel; nil goes to the address itself.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)
	// DialDirect opens each attempt of a connection that goes to the address itself; nil is a plain dialer.
	DialDirect func(ctx context.Context, network, address string) (net.Conn, error)
	// DialExternal opens the connections to a Target that is External; nil is Dial.
	DialExternal func(ctx context.Context, network, address string) (net.Conn, error)
	// Transport replaces the network, for tests that count or break requests. Forget does not close it.
	Transport http.RoundTripper
	// Renew answers the credentials anew when the broker has refused them: a program that runs for hours outlives a password. What was
	// refused is asked again with others, and so is all that follows. nil never does.
	Renew func() (username, password string)
	// OnRequest is told of every request before it is sent, with Target.Key ("" for Runtime). It must not block.
	OnRequest func(method, key string)
	// BeforeWrite may delay a request that changes the broker. If it returns an error, the request is not sent.
	BeforeWrite func(ctx context.Context) error
}

const maxPageSize = 500

// Patience is the least time for which every command and the operator wait for a list.
const Patience = 2 * time.Minute

// ForCommand returns the options for a command. Unlike the operator, it has no other broker to attend to, so it waits longer: a
// saturated broker can take minutes to list a few thousand queues.
func ForCommand(o Options) Options {
	o.CallTimeout = Patience
	return o
}

func (o Options) withDefaults() Options {
	if o.CallTimeout <= 0 {
		o.CallTimeout = 10 * time.Second
	}
	if o.ListTimeout <= 0 {
		o.ListTimeout = max(Patience, 6*o.CallTimeout)
	}
	if o.RetryPause <= 0 {
		o.RetryPause = 250 * time.Millisecond
	}
	if o.MaxResponse <= 0 {
		o.MaxResponse = 32 << 20
	}
	if o.PageSize <= 0 || o.PageSize > maxPageSize {
		o.PageSize = maxPageSize
	}
	if o.DialDirect == nil {
		o.DialDirect = (&net.Dialer{KeepAlive: 30 * time.Second}).DialContext
	}
	if o.Dial == nil {
		o.Dial = hedged(toKnownAddress(o.DialDirect))
	}
	if o.OnRequest == nil {
		o.OnRequest = func(string, string) {}
	}
	return o
}
