package management

import (
	"context"
	"errors"
	"net"
	"os"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestOnlyABrokerThatGotTheRequestIsTooSlow(t *testing.T) {
	for cause, want := range map[error]bool{
		context.DeadlineExceeded:                              true,
		&net.OpError{Op: "read", Err: os.ErrDeadlineExceeded}: true,
		&net.OpError{Op: "dial", Err: os.ErrDeadlineExceeded}: false,
	} {
		failure, _ := errors.AsType[*broker.Error](unreachable(t.Context(), "read the overview", cause))
		if failure.TooSlow != want {
			t.Errorf("%v: TooSlow is %t, want %t", cause, failure.TooSlow, want)
		}
	}
}
