package broker_test

import (
	"context"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// testLinker covers broker.Linker: what connects the clusters of a split.
func testLinker(t *testing.T, s *subject) {
	ctx, client := context.Background(), s.client(t)
	vhost := s.vhost(t, client, "/ö")
	const user, name = "warren-contract-linker", "a.b/ö"
	must(t, client.PutUser(ctx, broker.User{Name: user, Password: "a secret"}))
	t.Cleanup(func() { must(t, client.DeleteUser(ctx, user)) })

	t.Run("permissions", func(t *testing.T) {
		may := func(write, read string) {
			t.Helper()
			logins, err := client.Logins(ctx)
			must(t, err)
			want := []broker.Permission{{VHost: vhost, Configure: "^$", Write: write, Read: read}}
			if got := logins[user].Permissions; !slices.Equal(got, want) {
				t.Errorf("got %+v, want %+v", got, want)
			}
		}
		must(t, client.PermitPublishing(ctx, user, vhost, name))
		may(`^a\.b/ö\z`, "^$")
		must(t, client.PermitReading(ctx, user, vhost, name))
		may("^$", `^a\.b/ö\z`)
		s.wantKind(t, client.PermitPublishing(ctx, user+"-absent", vhost, name), broker.Invalid)
	})

	t.Run("upstreams", func(t *testing.T) {
		are := func(want map[string]broker.Remote) {
			t.Helper()
			if got, err := client.Upstreams(ctx, vhost); err != nil || !maps.Equal(got, want) {
				t.Errorf("got %v, %v; want %v", got, err, want)
			}
		}
		are(nil)
		address := "amqp://" + url.UserPassword(user, "a secret").String() + "@" + s.amqp + "/" + url.PathEscape(vhost) + "?warren=7"
		for range 2 {
			must(t, client.PutUpstream(ctx, broker.Upstream{VHost: vhost, Name: name, Exchange: name, URIs: []string{address}}))
		}
		are(map[string]broker.Remote{name: {Connects: true, Generation: "7"}})
		must(t, client.DeleteUpstream(ctx, vhost, name))
		are(nil)
		s.wantKind(t, client.DeleteUpstream(ctx, vhost, name), broker.NotFound)
	})

	must(t, client.PutQueue(ctx, broker.Queue{VHost: vhost, Name: name, Durable: true}))
	t.Run("exchanges", func(t *testing.T) {
		must(t, client.PutExchange(ctx, broker.Exchange{VHost: vhost, Name: name, Type: "fanout", Durable: true}))
		must(t, client.BindExclusive(ctx, vhost, []broker.Binding{{VHost: vhost, Source: name, Destination: name}}))
		if all, err := client.Bindings(ctx, vhost); err != nil || len(all) != 1 {
			t.Errorf("the vhost has bindings %+v (%v)", all, err)
		}
		must(t, client.DropExchange(ctx, vhost, name))
		s.wantKind(t, client.DropExchange(ctx, vhost, name), broker.NotFound)
	})

	t.Run("connections", func(t *testing.T) {
		s.publish(t, vhost, name, 1)
		s.hold(t, vhost, name, 1)
		var consumers []broker.Consumer
		count := func(want int) {
			t.Helper()
			eventually(t, func() (bool, string) {
				all, err := client.Consumers(ctx, vhost)
				consumers = all[name]
				return err == nil && len(consumers) == want && (want == 0 || consumers[0].Connection != ""), fmt.Sprint(all, err)
			})
		}
		count(1)
		connection := consumers[0].Connection
		eventually(t, func() (bool, string) { // the broker finds a connection only once it has statistics
			err := client.CloseConnection(ctx, connection)
			return err == nil, fmt.Sprint(err)
		})
		count(0)
		s.wantKind(t, client.CloseConnection(ctx, "10.9.9.9:1 -> 10.9.9.9:2"), broker.NotFound)
	})
}
