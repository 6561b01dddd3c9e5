package broker_test

import (
	"context"
	"fmt"
	"net/url"
	"reflect"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// testTelling: a text reaches whoever is bound, and who is not is known at once; so is whether a queue holds something.
func testTelling(t *testing.T, s *subject) {
	ctx, client := context.Background(), s.client(t)
	vhost := s.vhost(t, client, "/x") // 4.3 cannot say that an exchange is in use where the name is not ASCII
	fetcher := client
	_, err := fetcher.Tell(ctx, vhost, "x", "1")
	s.wantKind(t, err, broker.NotFound)
	must(t, client.PutExchange(ctx, broker.Exchange{VHost: vhost, Name: "x", Type: "fanout", Durable: true, Arguments: map[string]any{"alternate-exchange": "x"}}))
	// A policy that would have everything heard by somebody does not reach it.
	must(t, client.PutQueue(ctx, broker.Queue{VHost: vhost, Name: "rest", Durable: true}))
	must(t, client.PutBinding(ctx, broker.Binding{VHost: vhost, Source: "amq.fanout", Destination: "rest"}))
	must(t, client.PutPolicy(ctx, broker.Policy{VHost: vhost, Name: "rest", Pattern: ".*", ApplyTo: broker.ApplyToExchanges, Definition: map[string]any{"alternate-exchange": "amq.fanout"}}))
	for _, kind := range []broker.QueueType{broker.Classic, broker.Quorum} {
		name := string(kind)
		if heard, err := fetcher.Tell(ctx, vhost, "x", "1"); heard || err != nil {
			t.Errorf("nobody is bound: heard %v, %v", heard, err)
		}
		must(t, client.PutQueue(ctx, broker.Queue{VHost: vhost, Name: name, Type: kind, Durable: true}))
		if nothing, err := fetcher.HoldsNothing(ctx, vhost, name); !nothing || err != nil {
			t.Errorf("%s holds something: %v", name, err)
		}
		must(t, client.PutBinding(ctx, broker.Binding{VHost: vhost, Source: "x", Destination: name}))
		s.wantKind(t, client.DeleteUnusedExchange(ctx, vhost, "x"), broker.Invalid)
		if heard, err := fetcher.Tell(ctx, vhost, "x", "1"); !heard || err != nil {
			t.Errorf("%s is bound: heard %v, %v", name, heard, err)
		}
		for range 2 { // it is given back
			if nothing, err := fetcher.HoldsNothing(ctx, vhost, name); nothing || err != nil {
				t.Errorf("%s holds nothing: %v", name, err)
			}
		}
		eventually(t, func() (bool, string) {
			depths, err := fetcher.Depths(ctx, vhost)
			return depths[name] == 1 && err == nil, fmt.Sprint(depths, err)
		})
		must(t, client.DeleteBinding(ctx, broker.Binding{VHost: vhost, Source: "x", Destination: name}))
	}
	must(t, client.DeleteUnusedExchange(ctx, vhost, "x"))
	_, err = fetcher.HoldsNothing(ctx, vhost, "absent")
	s.wantKind(t, err, broker.NotFound)
}

// testShovels: a cluster fetches with a user who may only read, tells what it does, and ends it.
func testShovels(t *testing.T, s *subject) {
	ctx, client := context.Background(), s.client(t)
	vhost := s.vhost(t, client, "/ö")
	guest, fetcher := client, client
	const user, name = "warren-contract-reader", "warren-contract"
	must(t, guest.PutUser(ctx, broker.User{Name: user, Password: "a secret"}))
	t.Cleanup(func() { must(t, guest.DeleteUser(ctx, user)) })
	must(t, fetcher.PermitReading(ctx, user, vhost, "q"))
	must(t, client.PutQueue(ctx, broker.Queue{VHost: vhost, Name: "q", Durable: true}))
	for range 2 { // it is started anew
		must(t, fetcher.PutFetch(ctx, broker.Fetch{
			VHost: vhost, Name: name, Queue: "q", Exchange: "amq.fanout", Prefetch: 100, CancelOnFailover: s.caps.ShovelsCancelOnFailover, Target: s.caps,
			From: []string{"amqp://" + url.UserPassword(user, "a secret").String() + "@" + s.amqp + "/" + url.PathEscape(vhost) + "?warren=7"},
		}))
	}
	declared, err := client.Shovels(ctx)
	must(t, err)
	if len(declared) != 1 || !reflect.DeepEqual(declared[0], broker.Shovel{VHost: vhost, Name: name, Source: broker.ShovelEnd{Queue: "q"},
		Destination: broker.ShovelEnd{Exchange: "amq.fanout"}, FailoverSafe: s.caps.ShovelsCancelOnFailover,
		SourceVHosts: []string{vhost}, DestinationVHosts: []string{vhost}, PublishesWithin: true,
		Remote: broker.Remote{Connects: true, Generation: "7"}}) {
		t.Errorf("declared are %+v", declared)
	}
	state := func() (out broker.ShovelState) {
		runs, err := fetcher.RunningShovels(ctx, vhost)
		must(t, err)
		for _, run := range runs {
			if run.Name == name {
				out = run.State
			}
		}
		return out
	}
	eventually(t, func() (bool, string) { is := state(); return is == broker.ShovelRunning, "the shovel is " + string(is) })
	must(t, fetcher.DeleteShovel(ctx, vhost, name))
	eventually(t, func() (bool, string) { is := state(); return is == "", "the shovel is still " + string(is) })
	if err := fetcher.DeleteShovel(ctx, vhost, name); !broker.IsNotFound(err) {
		t.Errorf("a shovel that is gone: %v", err)
	}
	// One that is to fetch some messages says so, and is gone when it has.
	must(t, fetcher.PutFetch(ctx, broker.Fetch{
		VHost: vhost, Name: name, Queue: "q", Exchange: "amq.fanout", Prefetch: 3, Most: 3, Target: s.caps,
		From: []string{"amqp://" + url.UserPassword(user, "a secret").String() + "@" + s.amqp + "/" + url.PathEscape(vhost)},
	}))
	declared, err = client.Shovels(ctx)
	must(t, err)
	if len(declared) != 1 || declared[0].Most != 3 {
		t.Errorf("declared are %+v", declared)
	}
	must(t, fetcher.DeleteShovel(ctx, vhost, name))
	if err := fetcher.PutFetch(ctx, broker.Fetch{VHost: vhost + "-absent", Name: name, Queue: "q", Exchange: "amq.fanout",
		From: []string{"amqp://a"}, Target: s.caps}); err == nil || strings.Contains(err.Error(), "secret") {
		t.Errorf("a vhost that is not there: %v", err)
	}
}

// testConsumers: who has messages of a queue can be found.
func testConsumers(t *testing.T, s *subject) {
	ctx, client := context.Background(), s.client(t)
	vhost := s.vhost(t, client, "/ö")
	must(t, client.PutQueue(ctx, broker.Queue{VHost: vhost, Name: "q/ö", Durable: true}))
	s.publish(t, vhost, "q/ö", 3)
	if consumers, err := client.ConsumersOf(ctx, vhost, "q/ö"); len(consumers) > 0 || err != nil {
		t.Errorf("nobody consumes: %+v, %v", consumers, err)
	}
	s.hold(t, vhost, "q/ö", 2)
	eventually(t, func() (bool, string) {
		consumers, err := client.ConsumersOf(ctx, vhost, "q/ö")
		return err == nil && len(consumers) == 1 && consumers[0].Tag != "" && consumers[0].User != "" && strings.Contains(consumers[0].Connection, " -> "), fmt.Sprintf("%+v, %v", consumers, err)
	})
	eventually(t, func() (bool, string) {
		all, err := client.Consumers(ctx, vhost)
		of := all["q/ö"]
		return err == nil && len(all) == 1 && len(of) == 1 && strings.Contains(of[0].Connection, " -> "), fmt.Sprintf("%+v, %v", all, err)
	})
	_, err := client.ConsumersOf(ctx, vhost, "absent")
	s.wantKind(t, err, broker.NotFound)
}
