package broker_test

import (
	"fmt"
	"reflect"
	"slices"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/management"
)

// where returns the objects of all pages that match.
func where[T any](t *testing.T, pages broker.Pages[T], match func(T) bool) (found []T) {
	t.Helper()
	for page, err := range pages {
		must(t, err)
		found = append(found, only(page.Items, match)...)
	}
	return found
}

func only[T any](list []T, match func(T) bool) []T {
	return slices.DeleteFunc(list, func(item T) bool { return !match(item) })
}

// testSurvey checks that the lists of broker.Surveyor span vhosts and pages.
func testSurvey(t *testing.T, s *subject) {
	ctx, client := t.Context(), s.client(t, func(o *management.Options) { o.PageSize = 2 })
	vhosts := []string{s.vhost(t, client, "/ö"), s.vhost(t, client, "-second")}
	ours := func(vhost string) bool { return slices.Contains(vhosts, vhost) }
	limit := map[string]any{"max-length": int64(9)}
	for _, vhost := range vhosts {
		must(t, client.PutPolicy(ctx, broker.Policy{VHost: vhost, Name: "p", Pattern: "^q", ApplyTo: broker.ApplyToQueues,
			Definition: limit}))
		must(t, client.PutOperatorPolicy(ctx, broker.Policy{VHost: vhost, Name: "o", Pattern: "^none$", ApplyTo: broker.ApplyToQueues,
			Definition: limit}))
		must(t, client.PutLimit(ctx, broker.Limit{Of: vhost, Name: broker.MaxConnections, Value: 7}))
		must(t, client.PutExchange(ctx, broker.Exchange{VHost: vhost, Name: "x", Type: "topic", Durable: true}))
		for _, name := range []string{"q1", "q2"} {
			must(t, client.PutQueue(ctx, broker.Queue{VHost: vhost, Name: name, Durable: true}))
		}
		must(t, client.PutBinding(ctx, broker.Binding{VHost: vhost, Source: "x", Destination: "q1", RoutingKey: "k"}))
	}
	s.publish(t, vhosts[0], "q1", 3)
	s.hold(t, vhosts[0], "q1", 2)

	t.Run("settings", func(t *testing.T) {
		policies, err := client.AllPolicies(ctx)
		must(t, err)
		operator, err := client.AllOperatorPolicies(ctx)
		must(t, err)
		for name, list := range map[string][]broker.Policy{"p": policies, "o": operator} {
			if list = only(list, func(p broker.Policy) bool { return ours(p.VHost) }); len(list) != 2 || list[0].Name != name ||
				list[0].ApplyTo != broker.ApplyToQueues || !reflect.DeepEqual(list[0].Definition, limit) {
				t.Errorf("policies named %s: got %+v", name, list)
			}
		}
		bindings, err := client.AllBindings(ctx)
		must(t, err)
		if got := only(bindings, func(b broker.Binding) bool { return ours(b.VHost) }); len(got) != 2 || got[0].Source != "x" ||
			got[0].Destination != "q1" || got[0].RoutingKey != "k" || got[0].ToExchange {
			t.Errorf("got the bindings %+v", got)
		}
		limits, err := client.VHostLimits(ctx)
		must(t, err)
		if got := only(limits, func(l broker.Limit) bool { return ours(l.Of) }); len(got) != 2 || got[0].Value != 7 {
			t.Errorf("got the limits %+v", got)
		}
		exchanges := where(t, client.ExchangeStatistics(ctx), func(e broker.ExchangeStatistics) bool {
			return ours(e.VHost) && e.Name == "x"
		})
		if len(exchanges) != 2 || exchanges[0].Type != "topic" || exchanges[0].Stats.In.Known {
			t.Errorf("got the exchanges %+v", exchanges)
		}
	})
	t.Run("queues-and-consumers", func(t *testing.T) {
		eventually(t, func() (bool, string) {
			queues := where(t, client.QueueStatistics(ctx), func(q broker.QueueStatistics) bool { return ours(q.VHost) })
			all, err := client.Subscriptions(ctx)
			must(t, err)
			consumers := only(all, func(c broker.Subscription) bool { return ours(c.Queue.VHost) })
			held := slices.ContainsFunc(queues, func(q broker.QueueStatistics) bool {
				return q.Name == "q1" && q.Type == broker.Classic && q.Durable && q.Policy == "p" &&
					broker.EqualDefinitions(q.Definition, limit) &&
					q.Messages == broker.Known(3) && q.Ready == broker.Known(1) && q.Consumers == broker.Known(1)
			})
			return len(queues) == 4 && held && len(consumers) == 1 && consumers[0].Queue.Name == "q1" && consumers[0].Channel.User != "",
				fmt.Sprintf("%+v, %+v", queues, consumers)
		})
		_, err := client.PublishHistory(ctx, vhosts[0], "absent")
		s.wantKind(t, err, broker.NotFound)
	})
	t.Run("nodes", func(t *testing.T) {
		totals, err := client.Totals(ctx)
		must(t, err)
		nodes, err := client.NodeStatistics(ctx)
		must(t, err)
		if len(nodes) != 1 || nodes[0].Name != totals.Node || !nodes[0].Running || nodes[0].MemoryLimit.Value <= 0 ||
			totals.Schedulers.Value < 1 {
			t.Errorf("got %+v and %+v", nodes, totals)
		}
	})
	t.Run("a-reader-that-stops-sends-no-more-requests", func(t *testing.T) {
		requests := 0
		counted := s.client(t, func(o *management.Options) { o.PageSize, o.OnRequest = 2, func(string, string) { requests++ } })
		for page, err := range counted.QueueStatistics(ctx) {
			if err != nil || len(page.Items) != 2 || page.Next != 2 || page.Total < 4 {
				t.Errorf("got %+v, %v", page, err)
			}
			break
		}
		if requests != 1 {
			t.Errorf("got %d requests", requests)
		}
	})
}
