package management

import (
	"context"
	"net"
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

const (
	// dialTimeout bounds all attempts at one connection together.
	dialTimeout = 5 * time.Second
	// firstHedge is how long an attempt has before another one starts beside it; each further one has twice as long.
	firstHedge = 250 * time.Millisecond
)

type dialFunc = func(ctx context.Context, network, address string) (net.Conn, error)

// toKnownAddress connects to the address that the caller gave for a host with broker.WithAddresses, and leaves other hosts to DNS.
func toKnownAddress(dial dialFunc) dialFunc {
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		host, port, err := net.SplitHostPort(address)
		if err != nil {
			return nil, err
		}
		if known, found := broker.AddressOf(ctx, host); found {
			address = net.JoinHostPort(known.String(), port)
		}
		return dial(ctx, network, address)
	}
}

// hedged starts further attempts beside one that gets no answer, and answers as the first does that ends.
//
// Where a connection to a Service leads is decided once, by its first packet. One that is sent just before the first pod is behind the Service, or to a pod
// whose host is gone, is repeated in vain until its time is up, while a new one would get through.
func hedged(dial dialFunc) dialFunc {
	type attempt struct {
		conn net.Conn
		err  error
	}
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		ctx, cancel := context.WithTimeout(ctx, dialTimeout)
		defer cancel()
		ended, over := make(chan attempt), make(chan struct{})
		defer close(over)
		for wait := firstHedge; ; wait *= 2 {
			go func() {
				conn, err := dial(ctx, network, address)
				select {
				case ended <- attempt{conn, err}:
				case <-over:
					if err == nil {
						_ = conn.Close()
					}
				}
			}()
			select {
			case first := <-ended:
				return first.conn, first.err
			case <-time.After(wait):
			}
		}
	}
}
