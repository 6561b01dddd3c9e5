package management

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"syscall"
	"time"
)

// A read is repeated readRetries times, after pauses that grow by retryFactor.
const (
	readRetries = 3
	retryFactor = 4
)

// lateFault is the wait after which a fault is the time limit of the broker or of a proxy, which a retry would only meet again.
const lateFault = 30 * time.Second

// sendRetrying repeats a read that has met a passing fault. Once the retries have not helped, calls fail at once until one succeeds: a
// thousand policies of a broker that is down must not each wait for them.
func (c *client) sendRetrying(ctx context.Context, what call, address *url.URL) (answer, error) {
	pause := c.options.RetryPause
	for retries := 0; ; retries++ {
		began := time.Now()
		got, err := c.sendAnyway(ctx, what, address)
		if what.method != http.MethodGet {
			return got, err
		}
		if !passingFault(got, err) || time.Since(began) >= lateFault {
			c.down.Store(false)
			return got, err
		}
		if retries == readRetries || c.down.Load() {
			c.down.Store(true)
			return got, err
		}

		select {
		case <-ctx.Done():
			return got, err
		case <-time.After(pause):
			pause *= retryFactor
		}
	}
}

// passingFault leaves out timeouts, also those of a proxy: the broker is still working on such a request.
func passingFault(got answer, err error) bool {
	if err != nil {
		return errors.Is(err, errBrokenOff)
	}
	return got.status == http.StatusBadGateway || got.status == http.StatusServiceUnavailable || got.status == http.StatusTooManyRequests
}

// errBrokenOff marks a request whose connection ended before the response did.
var errBrokenOff = errors.New("the connection was closed")

func brokenOff(err error) bool {
	return errors.Is(err, syscall.ECONNRESET) || errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF)
}

// timeLimit is the cause with which the context of a request ends.
type timeLimit time.Duration

func (l timeLimit) Error() string {
	return fmt.Sprintf("the request timed out (the limit for one request is %s)", time.Duration(l))
}

func (timeLimit) Unwrap() error { return context.DeadlineExceeded }

func within(ctx context.Context, limit time.Duration) (context.Context, context.CancelFunc) {
	return context.WithTimeoutCause(ctx, limit, timeLimit(limit))
}

// limited returns the context of one request.
func (c *client) limited(ctx context.Context, what call) (context.Context, context.CancelFunc) {
	if what.whole {
		ctx = context.WithoutCancel(ctx)
	}

	switch {
	case what.long:
		return within(ctx, c.options.ListTimeout)
	case what.list && c.options.ListTimeout > c.options.CallTimeout:
		return c.ifResponsive(ctx)
	}
	return within(ctx, c.options.CallTimeout)
}

// ifResponsive gives a request the time of a long one, if the broker is only slow. One that does not even answer the cheapest request
// holds its caller no longer than with any other.
func (c *client) ifResponsive(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := within(ctx, c.options.ListTimeout)
	ctx, giveUp := context.WithCancelCause(ctx)

	half := c.options.CallTimeout / 2
	check := time.AfterFunc(half, func() {
		soon, cancel := within(ctx, half)
		defer cancel()

		probe := call{op: "log in", method: http.MethodGet, path: at("whoami")}
		if _, err := c.sendAnyway(soon, probe, probe.path.onto(c.base, nil)); timedOut(err) {
			giveUp(timeLimit(c.options.CallTimeout))
		}
	})

	return ctx, func() {
		check.Stop()
		giveUp(nil)
		cancel()
	}
}
