package observe

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

var allParts = Parts{Needs: topology.Needs{Counts: true, Bytes: true, Topology: true}, Operators: true}

func withTenants(t *testing.T, n int) (server *brokertest.Server, names []string) {
	server = brokertest.New(t, brokertest.V3)
	for i := range n {
		names = append(names, fmt.Sprint("tenant-", i))
		server.AddVHost(names[i])
		server.AddQueue(broker.Queue{VHost: names[i], Name: "jobs", Durable: true})
	}
	return server, names
}

func TestTheRequestsDoNotGrowWithTheVHosts(t *testing.T) {
	server, names := withTenants(t, 500)
	b, clock := snapshotOf(t, server)
	readAll := func(step string, notOlderThan, wantReadAt time.Time) {
		for _, name := range names {
			v, err := b.Vhost(t.Context(), name, allParts, notOlderThan)
			if err != nil || len(v.Queues) != 1 || !v.ReadAt.Equal(wantReadAt) {
				t.Fatalf("%s: got %+v, %v", step, v, err)
			}
		}
		if n := server.Reads(); n > 20 {
			t.Errorf("%s took %d requests", step, n)
		}
		server.ForgetRequests()
	}
	server.Observe(func(brokertest.Request) { clock.pass(time.Second) })

	began := clock.now()
	b.Prefetch(t.Context(), names, len(names), allParts.Inventory(), began)
	readAll("the reading of a split", began, began)

	server.Observe(nil)
	clock.pass(poll)
	readAll("the polls of policies", clock.now().Add(-poll), clock.now())
}

func TestAVHostThatAnInventoryOmitsIsNotEmpty(t *testing.T) {
	const vhost = "tenant-0"
	for name, c := range map[string]struct {
		before string // the request at which the fault begins
		fault  func(*brokertest.Server, broker.Client) error
	}{
		"hidden": {"/api/exchanges", func(s *brokertest.Server, _ broker.Client) error {
			s.Forbid(vhost, true)
			return nil
		}},
		"deleted": {"/api/bindings", func(_ *brokertest.Server, api broker.Client) error {
			return api.DeleteVHost(context.Background(), vhost)
		}},
		"stopped": {"/api/queues", func(s *brokertest.Server, _ broker.Client) error {
			node := brokertest.Node("rabbit@a")
			node.StoppedVHosts = []string{vhost}
			s.SetNodes(node)
			s.RemoveQueue(vhost, "jobs")
			return nil
		}},
		"no longer an administrator": {"/api/bindings", func(s *brokertest.Server, api broker.Client) error {
			s.Forbid(vhost, true)
			me := s.Target("")
			return api.PutUser(context.Background(), broker.User{Name: me.Username, Password: me.Password, Tags: []string{"monitoring"}})
		}},
	} {
		t.Run(name, func(t *testing.T) {
			server, names := withTenants(t, broker.ManyVHosts)
			b, clock := snapshotOf(t, server)
			strike := sync.OnceValue(func() error { return c.fault(server, b.Client) })
			server.Observe(func(r brokertest.Request) {
				if r.Path == c.before && strike() != nil {
					t.Error(strike())
				}
			})

			b.Prefetch(t.Context(), names, len(names), allParts.Inventory(), clock.now())

			if v, err := b.Vhost(t.Context(), vhost, allParts, clock.now()); err == nil {
				t.Errorf("it was read as %+v", v)
			}
			if _, err := b.Vhost(t.Context(), names[1], allParts, clock.now()); err != nil {
				t.Errorf("another vhost: %v", err)
			}
		})
	}
}

// collecting is a broker whose node collects statistics every five seconds of a test's clock.
type collecting struct {
	broker.Client
	clock *standing
}

func (c collecting) Nodes(context.Context) ([]broker.Node, error) {
	node := brokertest.Node("rabbit@a")
	node.Uptime = new(c.clock.now().Truncate(5 * time.Second).UnixMilli())
	return []broker.Node{node}, nil
}

func TestSlowReadingsBoundTheAgeOfStatistics(t *testing.T) {
	server, _ := withTenants(t, 0)
	b, clock := snapshotOf(t, server)
	b.Client = collecting{b.Client, clock}
	server.Observe(func(brokertest.Request) { clock.pass(40 * time.Second) })

	for reading := range 5 {
		clock.pass(poll)
		b.shared = b.snapshots.of(b.shared.target) // as each reconcile does, which also drops what seems unused
		v, err := clock.vhost(t, b, allParts, 0)
		if err != nil {
			t.Fatal(err)
		}

		bounded := !v.StatisticsUnmeasured && v.SlowStatistics >= poll
		if bounded != (reading >= 3) {
			t.Errorf("reading %d: unmeasured is %t, and the interval %s", reading, v.StatisticsUnmeasured, v.SlowStatistics)
		}
	}
}

// huge is a broker with too many queues for one listing.
type huge struct{ broker.Client }

func (h huge) Inventory(ctx context.Context, parts broker.InventoryParts) (map[string]*broker.VHostContent, error) {
	if parts.Queues {
		return nil, broker.ErrTooLarge
	}
	return h.Client.Inventory(ctx, parts)
}

func TestVeryManyQueuesAreListedByVHost(t *testing.T) {
	server, names := withTenants(t, broker.ManyVHosts)
	b, clock := snapshotOf(t, server)
	b.Client = huge{b.Client}

	b.Prefetch(t.Context(), names, len(names), allParts.Inventory(), clock.now())

	v, err := b.Vhost(t.Context(), names[0], allParts, clock.now())
	if err != nil || len(v.Queues) != 1 || reads(server, "/api/bindings/") > 0 {
		t.Errorf("got %+v, %v, after the requests %v", v, err, server.Requests())
	}
}
