package closing_test

import (
	"context"
	"errors"
	"net/http"
	"sync"
	"testing"

	"github.com/warren-mq/warren/internal/move/closure"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
	"github.com/warren-mq/warren/internal/reconciler/closing"
)

// usersLimit is the limit that the vhost has before Warren closes it.
const usersLimit = 500

type step func(context.Context, closing.VHost) error

func hold(ctx context.Context, v closing.VHost) error { return v.Close(ctx, "split") }

func endHold(ctx context.Context, v closing.VHost) error {
	_, err := v.Open(ctx, "split")
	return err
}

func convert(ctx context.Context, v closing.VHost) error {
	if _, err := v.Claim(ctx, "migration"); err != nil {
		return err
	}
	return v.Close(ctx, "migration")
}

func endConversion(ctx context.Context, v closing.VHost) error {
	_, err := v.Open(ctx, "migration")
	return err
}

func retire(ctx context.Context, v closing.VHost) error { return v.CloseForGood(ctx) }

func endRetirement(ctx context.Context, v closing.VHost) error {
	return v.Restore(ctx, new(usersLimit))
}

func limitedVHost(t *testing.T) (closing.VHost, *brokertest.Server) {
	t.Helper()
	server := brokertest.New(t, brokertest.V4)
	api, err := server.Connector().Connect(server.Target("test"))
	if err == nil {
		err = api.PutLimit(t.Context(), broker.Limit{Of: "/", Name: broker.MaxConnections, Value: usersLimit})
	}
	if err != nil {
		t.Fatal(err)
	}

	v := closing.VHost{Name: "/"}
	v.Broker.Client = api
	return v, server
}

// stateOf returns x for a closed vhost, - for one with the user's limit, and ? for any other.
func stateOf(t *testing.T, v closing.VHost) string {
	t.Helper()
	limit, err := v.Limit(t.Context())
	switch {
	case err != nil || limit == nil:
		return "?"
	case *limit == 0:
		return "x"
	case *limit == usersLimit:
		return "-"
	}
	return "?"
}

func TestAVHostReopensWhenItsLastReasonHasEnded(t *testing.T) {
	for name, c := range map[string]struct {
		steps []step
		// want has the state after each step, behind ! if the step was refused.
		want string
	}{
		"a repeated hold":                  {[]step{hold, hold, endHold, endHold}, "xx--"},
		"a hold outlasts a conversion":     {[]step{convert, hold, endConversion, endHold}, "xxx-"},
		"a conversion outlasts a hold":     {[]step{convert, hold, endHold, endConversion}, "xxx-"},
		"a conversion waits for a hold":    {[]step{hold, convert, endConversion, endHold}, "x!xx-"},
		"no conversion on a retired vhost": {[]step{retire, convert, endConversion, endRetirement}, "x!xx-"},
		"a retirement waits for a hold":    {[]step{hold, retire, endHold}, "x!x-"},
		"a hold outlasts a retirement":     {[]step{retire, hold, endRetirement, endHold, endRetirement}, "xxxx-"},
	} {
		v, server := limitedVHost(t)
		got := ""
		for _, step := range c.steps {
			if err := step(t.Context(), v); errors.Is(err, closing.ErrClosed) {
				got += "!"
			} else if err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			got += stateOf(t, v)
		}

		if left := closure.Of(server.Exchanges("/")); got != c.want || len(left) > 0 {
			t.Errorf("%s: got %s, want %s; the reasons left are %+v", name, got, c.want, left)
		}
	}
}

func TestReasonsThatEndAtOnceReopenTheVHost(t *testing.T) {
	v, _ := limitedVHost(t)
	for range 20 {
		if err := errors.Join(convert(t.Context(), v), hold(t.Context(), v)); err != nil {
			t.Fatal(err)
		}

		var ending sync.WaitGroup
		for _, end := range []step{endConversion, endHold} {
			ending.Go(func() { _ = end(t.Context(), v) })
		}
		ending.Wait()

		if got := stateOf(t, v); got != "-" {
			t.Fatalf("the vhost is %s", got)
		}
	}
}

func TestAVHostWhoseReasonsAreUnknownStaysClosed(t *testing.T) {
	for _, end := range []step{endHold, endRetirement} {
		v, server := limitedVHost(t)
		if err := hold(t.Context(), v); err != nil {
			t.Fatal(err)
		}

		server.FailNext(1, http.StatusForbidden)
		if err := end(t.Context(), v); err == nil || stateOf(t, v) != "x" {
			t.Errorf("the vhost is %s: %v", stateOf(t, v), err)
		}
	}
}

// failingOnce is a broker whose first call of one method fails.
type failingOnce struct {
	broker.Client
	method string
}

var errFailed = errors.New("the call has failed")

func (c *failingOnce) call(method string, send func() error) error {
	if c.method != method {
		return send()
	}
	c.method = ""
	return errFailed
}

func (c *failingOnce) VHostLimits(ctx context.Context) (limits []broker.Limit, err error) {
	err = c.call("VHostLimits", func() error {
		limits, err = c.Client.VHostLimits(ctx)
		return err
	})
	return limits, err
}

func (c *failingOnce) PutExchange(ctx context.Context, e broker.Exchange) error {
	return c.call("PutExchange", func() error { return c.Client.PutExchange(ctx, e) })
}

func (c *failingOnce) PutLimit(ctx context.Context, l broker.Limit) error {
	return c.call("PutLimit", func() error { return c.Client.PutLimit(ctx, l) })
}

func TestNoFailureLosesTheLimitOfTheUser(t *testing.T) {
	for name, c := range map[string]struct {
		steps []step
		// The method fails in the step with this index, which is then repeated.
		at     int
		method string
	}{
		"a hold cannot read it":       {[]step{hold, endHold}, 0, "VHostLimits"},
		"a hold cannot record it":     {[]step{hold, endHold}, 0, "PutExchange"},
		"a hold cannot restore it":    {[]step{hold, endHold}, 1, "PutLimit"},
		"a conversion cannot read it": {[]step{convert, endConversion}, 0, "VHostLimits"},
	} {
		v, _ := limitedVHost(t)
		for i, step := range c.steps {
			if i == c.at {
				v.Broker.Client = &failingOnce{v.Broker.Client, c.method}
				if err := step(t.Context(), v); !errors.Is(err, errFailed) {
					t.Errorf("%s: the failure is %v", name, err)
				}
			}
			if err := step(t.Context(), v); err != nil {
				t.Fatalf("%s: %v", name, err)
			}
		}

		if got := stateOf(t, v); got != "-" {
			t.Errorf("%s: the vhost is %s", name, got)
		}
	}
}

func TestAVHostWithoutALimitGetsNone(t *testing.T) {
	v, _ := limitedVHost(t)
	err := errors.Join(v.Restore(t.Context(), nil), hold(t.Context(), v), endHold(t.Context(), v))
	if limit, _ := v.Limit(t.Context()); err != nil || limit != nil {
		t.Errorf("the vhost is %s: %v", stateOf(t, v), err)
	}
}
