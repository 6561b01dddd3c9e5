//go:build broker

package broker_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// proveClosedVhost: what the replacement of a queue rests on. While a vhost lets nobody in, those who are there go on until they are disconnected, and not for a message longer; queues can
// be declared, bound and deleted; a shovel that runs goes on. A queue with messages or consumers is not deleted.
func proveClosedVhost(t *testing.T, w world) {
	ctx, api := context.Background(), w.client
	const user = prefix + "publisher"
	must(t, api.PutUser(ctx, broker.User{Name: user, Password: "secret"}))
	t.Cleanup(func() { must(t, api.DeleteUser(ctx, user)) })
	must(t, api.PermitAll(ctx, user, w.vhost))
	if users, err := api.Permitted(ctx, w.vhost); err != nil || !slices.Contains(users, user) {
		t.Errorf("%v, %v", users, err)
	}
	w.queue(t, "old", broker.Classic)
	w.queue(t, "kept", broker.Quorum)
	address := strings.Replace(w.at.AMQP, w.at.Username+":"+w.at.Password, user+":secret", 1)
	channel := dial(t, address, w.vhost)
	must(t, channel.Confirm(false))
	publish := func() bool {
		confirmation, err := channel.PublishWithDeferredConfirm("", "old", false, false, amqp.Publishing{DeliveryMode: amqp.Persistent})
		return err == nil && confirmation.Wait()
	}
	limit := broker.Limit{Of: w.vhost, Name: broker.MaxConnections}
	must(t, api.PutLimit(ctx, limit))
	if _, err := amqp.Dial(address + "/" + strings.ReplaceAll(w.vhost, "/", "%2F")); err == nil {
		t.Error("somebody came in")
	}
	if !publish() {
		t.Fatal("who was there is gone")
	}
	confirmed := make(chan int64)
	go func() {
		n := int64(1)
		for publish() {
			n++
		}
		confirmed <- n
	}()
	must(t, api.Disconnect(ctx, user))
	depths, err := api.Depths(ctx, w.vhost)
	must(t, err)
	sent := <-confirmed
	again, err := api.Depths(ctx, w.vhost)
	must(t, err)
	if depths["old"] < sent || again["old"] != depths["old"] {
		t.Errorf("%d were confirmed; the queue had %d when all were disconnected, and has %d", sent, depths["old"], again["old"])
	}
	must(t, api.Disconnect(ctx, user+"-absent"))
	w.s.wantKind(t, api.DeleteUnusedQueue(ctx, w.vhost, "old"), broker.Invalid)

	must(t, api.DeleteLimit(ctx, limit))
	must(t, w.client.PutBinding(ctx, broker.Binding{VHost: w.vhost, Source: "amq.fanout", Destination: "kept"}))
	must(t, api.PutFetch(ctx, broker.Fetch{VHost: w.vhost, Name: "carrier", From: []string{broker.Within(w.vhost)}, Queue: "old",
		Exchange: "amq.fanout", Prefetch: 10, Target: w.s.caps}))
	eventually(t, func() (bool, string) {
		runs, err := api.RunningShovels(ctx, w.vhost)
		return err == nil && len(runs) == 1 && runs[0].State == broker.ShovelRunning, fmt.Sprint(runs, err)
	})
	must(t, api.PutLimit(ctx, limit))
	eventually(t, func() (bool, string) {
		depths, err := api.Depths(ctx, w.vhost)
		return err == nil && depths["old"] == 0, fmt.Sprint(depths, err)
	})
	w.s.wantKind(t, api.DeleteUnusedQueue(ctx, w.vhost, "old"), broker.Invalid)
	must(t, api.DeleteShovel(ctx, w.vhost, "carrier"))
	eventually(t, func() (bool, string) {
		err := api.DeleteUnusedQueue(ctx, w.vhost, "old")
		return err == nil, fmt.Sprint(err)
	})
	w.queue(t, "old", broker.Quorum)
	must(t, w.client.PutBinding(ctx, broker.Binding{VHost: w.vhost, Source: "amq.direct", Destination: "old"}))
	must(t, api.DeleteLimit(ctx, limit))
	eventually(t, func() (bool, string) {
		depths, err := api.Depths(ctx, w.vhost)
		return err == nil && depths["kept"] == again["old"], fmt.Sprint(depths, err)
	})
}
