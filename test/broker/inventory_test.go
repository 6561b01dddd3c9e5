package broker_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/management"
)

var everything = broker.InventoryParts{Queues: true, Counts: true, Statistics: true, Topology: true, Consumers: true, GlobalQoS: true,
	Upstreams: true, RunningShovels: true}

// testInventory compares an inventory with the listings of single vhosts, whose objects have the same names.
func testInventory(t *testing.T, s *subject) {
	ctx := t.Context()
	client := s.client(t)
	plain := s.vhost(t, client, "")
	busy := s.vhost(t, client, "/ö")
	empty := s.vhost(t, client, "")

	for i, vhost := range []string{plain, busy} {
		limit := map[string]any{"max-length": int64(10 + i)}
		must(t, client.PutPolicy(ctx, broker.Policy{VHost: vhost, Name: "p", Pattern: "^q", ApplyTo: broker.ApplyToQueues, Definition: limit}))
		must(t, client.PutQueue(ctx, broker.Queue{VHost: vhost, Name: "q", Durable: true}))
		must(t, client.PutQueue(ctx, broker.Queue{VHost: vhost, Name: "replicated", Type: broker.Quorum, Durable: true}))
		must(t, client.PutExchange(ctx, broker.Exchange{VHost: vhost, Name: "x", Type: "topic", Durable: true}))
		must(t, client.PutBinding(ctx, broker.Binding{VHost: vhost, Source: "x", Destination: "q", RoutingKey: vhost}))
	}

	address := []string{"amqp://" + url.UserPassword(s.username, s.password).String() + "@" + s.amqp + "/" + url.PathEscape(busy)}
	must(t, client.PutOperatorPolicy(ctx, broker.Policy{VHost: busy, Name: "o", Pattern: "^q", ApplyTo: broker.ApplyToQueues,
		Definition: map[string]any{"max-length": int64(5)}}))
	must(t, client.PutUpstream(ctx, broker.Upstream{VHost: busy, Name: "u", Exchange: "x", URIs: address}))
	must(t, client.PutFetch(ctx, broker.Fetch{VHost: busy, Name: "s", From: address, Queue: "replicated", Exchange: "x", Prefetch: 1,
		Target: s.caps}))
	t.Cleanup(func() { must(t, client.DeleteShovel(context.Background(), busy, "s")) })
	s.publish(t, busy, "q", 2)
	s.hold(t, busy, "q", 1)

	eventually(t, func() (bool, string) { // the statistics can change between two listings
		all, err := client.Inventory(ctx, everything)
		must(t, err)
		for _, vhost := range []string{plain, busy, empty} {
			if got, want := asJSON(t, all[vhost]), asJSON(t, readAlone(t, client, vhost)); got != want {
				return false, fmt.Sprintf("vhost %s:\n got %s\nwant %s", vhost, got, want)
			}
		}

		has := all[busy]
		reported := len(has.Consumers["q"]) == 1 && len(has.RunningShovels) == 1 && has.Queues[0].MessageBytes != nil
		return reported, asJSON(t, has)
	})

	t.Run("a hidden vhost is unknown", func(t *testing.T) {
		target := s.target()
		target.Username, target.Password = s.forbidden(t, s, plain)
		all, err := connect(t, target, s.options()).Inventory(ctx, everything)
		if err != nil || all[plain] != nil {
			t.Errorf("got %+v, %v", all[plain], err)
		}
	})
}

func readAlone(t *testing.T, client broker.Client, vhost string) *broker.VHostContent {
	ctx := t.Context()
	var v broker.VHostContent
	var errs [10]error

	v.DefaultQueueType, errs[0] = client.DefaultQueueType(ctx, vhost)
	v.Policies, errs[1] = client.Policies(ctx, vhost)
	v.OperatorPolicies, errs[2] = client.OperatorPolicies(ctx, vhost)
	v.Exchanges, errs[3] = client.Exchanges(ctx, vhost)
	v.Bindings, errs[4] = client.Bindings(ctx, vhost)
	v.Queues, errs[5] = client.Queues(ctx, vhost, broker.WithStatistics)
	v.Consumers, errs[6] = client.Consumers(ctx, vhost)
	v.GlobalQoS, errs[7] = client.GlobalQoS(ctx, vhost)
	v.Upstreams, errs[8] = client.Upstreams(ctx, vhost)
	v.RunningShovels, errs[9] = client.RunningShovels(ctx, vhost)

	must(t, errors.Join(errs[:]...))
	return &v
}

func asJSON(t *testing.T, v *broker.VHostContent) string {
	text, err := json.Marshal(v)
	must(t, err)
	return string(text)
}

// testDeclarations checks that an empty queue of events costs one request, and that an event is found at once.
func testDeclarations(t *testing.T, s *subject) {
	const queue, polls = prefix + "events", 10
	ctx := t.Context()
	leakedBefore := s.leaks(t)
	requests := 0
	client := s.client(t, func(o *management.Options) { o.OnRequest = func(string, string) { requests++ } })
	expect := func(want int) {
		t.Helper()
		if events, err := client.Declarations(ctx, "/", queue); err != nil || len(events) != want {
			t.Errorf("got %v, %v; want %d events", events, err, want)
		}
	}
	must(t, broker.Send(ctx, client, broker.SubscribeToDeclarations("/", queue)[0]))

	requests = 0
	for range polls {
		expect(0)
	}
	if requests > polls+2 {
		t.Errorf("%d polls took %d requests", polls, requests)
	}

	status, _ := s.raw(t, "POST", "/api/exchanges/%2F/amq.default/publish",
		`{"routing_key":"`+queue+`","properties":{"headers":{"vhost":"/"}},"payload":"","payload_encoding":"string"}`)
	if status != 200 {
		t.Fatalf("the event was answered with status %d", status)
	}
	expect(1)

	must(t, client.DeleteQueue(ctx, "/", queue))
	_, err := client.Declarations(ctx, "/", queue)
	s.wantKind(t, err, broker.NotFound)
	if leaks := s.leaks(t) - leakedBefore; leaks > 0 {
		t.Errorf("the broker has logged %d passwords", leaks)
	}
}
