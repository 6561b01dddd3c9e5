//go:build broker

package migration

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// plainApp is an application with one connection, which reconnects to its one address.
type plainApp struct {
	// done counts the messages or replies that it has received, and missed its calls without a reply.
	done, missed atomic.Int64
	// cluster is where it last connected, and reason why the broker last closed its connection.
	cluster, reason atomic.Value
	// closes counts how often the broker has closed its connection.
	closes atomic.Int64
	stop   context.CancelFunc
}

// behaviour runs until its channel fails.
type behaviour func(ctx context.Context, a *plainApp, channel *amqp.Channel)

type wholeScene struct {
	*mesh
	from    *tenant
	running sync.WaitGroup
}

// start runs an application that dials a cluster, or the Service of class a if cluster is "".
func (s *wholeScene) start(name, cluster string, run behaviour) *plainApp {
	ctx, stop := context.WithCancel(s.t.Context())
	a := &plainApp{stop: stop}
	s.running.Go(func() {
		for ; ctx.Err() == nil; sleep(ctx, 200*time.Millisecond) {
			at := cluster
			if at == "" {
				if at = s.resolve(ctx, s.from.vhost, "a"); at == "" {
					at = source // until the class has its Service
				}
			}
			connection, err := amqp.DialConfig((&relayScene{mesh: s.mesh}).address(at, s.from),
				amqp.Config{Heartbeat: time.Minute, Properties: amqp.Table{"connection_name": name}})
			if err != nil {
				continue
			}
			a.cluster.Store(at)
			closed := connection.NotifyClose(make(chan *amqp.Error, 1))
			release := context.AfterFunc(ctx, func() { _ = connection.Close() })
			if channel, err := connection.Channel(); err == nil {
				run(ctx, a, channel)
			}
			release()
			_ = connection.Close()
			if why := <-closed; why != nil {
				a.reason.Store(why.Reason)
				a.closes.Add(1)
			}
		}
	})
	return a
}

func publishing(ctx context.Context, _ *plainApp, channel *amqp.Channel) {
	for sleep(ctx, 500*time.Millisecond) && channel.Publish("ev", "stays", false, false, amqp.Publishing{}) == nil {
	}
}

// reports waits until a cluster tells the applications apart.
func (s *wholeScene) reports(cluster string, holds func(map[string]broker.ClientConnection) bool) {
	s.t.Helper()
	api := admin(s.t, s.brokers[cluster])
	until(s.t, cluster+" reports what its clients do", func() bool {
		all, err := api.Clients(s.t.Context(), true)
		named := map[string]broker.ClientConnection{}
		for _, c := range all.ByVHost[s.from.vhost] {
			named[c.ClientName] = c
		}
		return err == nil && holds(named)
	})
}
