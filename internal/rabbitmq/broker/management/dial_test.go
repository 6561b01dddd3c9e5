package management

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// countedConn counts itself out when it is closed.
type countedConn struct {
	net.Conn
	open *atomic.Int32
}

func (c countedConn) Close() error {
	c.open.Add(-1)
	return nil
}

func TestAnUnansweredDialIsHedged(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		lost     int32         // the first so many attempts get no answer
		takes    time.Duration // until any other gets one
		err      error
		attempts int32
		after    time.Duration
	}{
		"answered at once":                 {attempts: 1},
		"refused":                          {err: syscall.ECONNREFUSED, attempts: 1},
		"a Service that leads nowhere yet": {lost: 2, attempts: 3, after: 750 * ms},
		"a slow network":                   {takes: 900 * ms, attempts: 3, after: 900 * ms},
		"nobody there":                     {lost: 100, err: context.DeadlineExceeded, attempts: 5, after: dialTimeout},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var attempts, open atomic.Int32
				began := time.Now()
				conn, err := hedged(func(ctx context.Context, _, _ string) (net.Conn, error) {
					if attempts.Add(1) <= c.lost {
						<-ctx.Done()
						return nil, ctx.Err()
					}
					if <-time.After(c.takes); c.err != nil {
						return nil, c.err
					}
					open.Add(1)
					return countedConn{open: &open}, nil
				})(t.Context(), "tcp", "broker:15672")
				if took := time.Since(began); !errors.Is(err, c.err) || took != c.after {
					t.Errorf("%v after %s, want %v after %s", err, took, c.err, c.after)
				}
				if err == nil {
					_ = conn.Close()
				}
				<-time.After(time.Minute)
				if attempts.Load() != c.attempts || open.Load() != 0 {
					t.Errorf("%d attempts left %d connections open, want %d and none", attempts.Load(), open.Load(), c.attempts)
				}
			})
		})
	}
}

func TestAKnownAddressNeedsNoDNS(t *testing.T) {
	const host = "runtime-0.runtime-nodes.messaging.invalid"
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = fmt.Fprintln(w, "erlang_vm_schedulers 2")
	}))
	defer node.Close()
	listener := netip.MustParseAddrPort(node.Listener.Addr().String())
	ctx := broker.WithAddresses(t.Context(), map[string]netip.Addr{host: listener.Addr()})

	_, err := NewConnector(Options{}).Runtime(ctx, fmt.Sprintf("http://%s:%d", host, listener.Port()), "")

	if err != nil {
		t.Error(err)
	}
}
