// Package closing is the only code that closes a vhost to clients, and reopens it when the last reason has ended.
//
// It sets the connection limit to 0, which leaves the management API and established links working.
package closing

import (
	"context"
	"errors"
	"fmt"

	"k8s.io/utils/keymutex"

	"github.com/warren-mq/warren/internal/move/closure"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// RabbitMQ has no transaction for a marker and a limit. Without a lock, two reasons that end at once could each leave the reopening to
// the other.
var locks = keymutex.NewHashed(4096)

// ErrClosed is returned by an operation that needs a vhost without another reason.
var ErrClosed = errors.New("a user, a split or another QueueMigration has closed the vhost")

// VHost is one vhost of a broker.
type VHost struct {
	Broker observe.Broker
	Name   string
}

// Close refuses new connections until the owner calls Open. It can be repeated.
func (v VHost) Close(ctx context.Context, owner string) error {
	return v.withReasons(ctx, func(reasons closure.Reasons) error {
		limit, err := v.Limit(ctx)
		if err != nil {
			return err
		}

		if reasons.By(owner) == nil {
			previous := limit
			if len(reasons) > 0 { // the present limit is the work of another reason
				previous = reasons[0].Limit
			}
			if err := v.record(ctx, closure.Shared(owner, previous)); err != nil {
				return err
			}
		}

		if closure.Refuses(limit) {
			return nil
		}
		return v.setLimit(ctx, new(0))
	})
}

// Claim records an exclusive reason in an open vhost, for a later Close. It returns the limit of the vhost.
func (v VHost) Claim(ctx context.Context, owner string) (limit *int, err error) {
	err = v.withReasons(ctx, func(reasons closure.Reasons) error {
		if limit, err = v.Limit(ctx); err != nil {
			return err
		}
		if len(reasons) > 0 || closure.Refuses(limit) {
			return ErrClosed
		}
		return v.record(ctx, closure.Exclusive(owner, limit))
	})
	return limit, err
}

// Open ends the reason of an owner, and reports whether it had one. The last reason restores the limit.
func (v VHost) Open(ctx context.Context, owner string) (found bool, err error) {
	err = v.withReasons(ctx, func(reasons closure.Reasons) error {
		own := reasons.By(owner)
		if own == nil {
			return nil
		}
		found = true

		if len(reasons) == 1 {
			if err := v.setLimit(ctx, own.Limit); err != nil {
				return err
			}
		}

		// The marker goes last, so that a failure is retried.
		return v.Broker.Client.DropExchange(ctx, v.Name, own.Name)
	})
	return found, broker.UnlessGone(err)
}

// CloseForGood closes a vhost without a marker, so that it stays closed when its owner is gone. The caller keeps the previous limit for
// Restore.
func (v VHost) CloseForGood(ctx context.Context) error {
	return v.withReasons(ctx, func(reasons closure.Reasons) error {
		if len(reasons) > 0 { // their end would reopen it
			return fmt.Errorf("cannot close vhost %q for good yet: %w", v.Name, ErrClosed)
		}
		return v.setLimit(ctx, new(0))
	})
}

// Restore undoes a closure that has no marker. It does nothing while another reason applies, and has to be repeated after that.
func (v VHost) Restore(ctx context.Context, limit *int) error {
	return v.withReasons(ctx, func(reasons closure.Reasons) error {
		if len(reasons) > 0 {
			return nil
		}
		return v.setLimit(ctx, limit)
	})
}

// Limit returns the present connection limit; nil for none.
func (v VHost) Limit(ctx context.Context) (*int, error) {
	limits, err := v.Broker.Client.VHostLimits(ctx)
	return closure.LimitIn(limits, v.Name), err
}

// withReasons calls act with the reasons of the vhost, which no other call changes meanwhile.
func (v VHost) withReasons(ctx context.Context, act func(closure.Reasons) error) error {
	key := v.Broker.Target().URL + " " + v.Name
	locks.LockKey(key)
	defer locks.UnlockKey(key) //nolint:errcheck // A hashed mutex returns no error.

	exchanges, err := v.Broker.Client.Exchanges(ctx, v.Name)
	if err != nil {
		return err
	}
	return act(closure.Of(exchanges))
}

func (v VHost) record(ctx context.Context, reason closure.Reason) error {
	return v.Broker.Client.PutExchange(ctx, reason.Marker(v.Name))
}

func (v VHost) setLimit(ctx context.Context, value *int) error {
	limit := broker.Limit{Of: v.Name, Name: broker.MaxConnections}
	if value == nil {
		return broker.UnlessGone(v.Broker.Client.DeleteLimit(ctx, limit))
	}

	limit.Value = *value
	return v.Broker.Client.PutLimit(ctx, limit)
}
