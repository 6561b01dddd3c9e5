//go:build broker && (!suite || suite_faults_nodes)

package broker_test

import (
	"fmt"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/cluster/nodeops"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/management"
	"github.com/warren-mq/warren/test/brokers"
)

// RabbitMQ restarts neither the collector of the management statistics nor the process group in which the API finds it.
// The watchdog restarts both.
func TestANodeRestartsItsStatistics(t *testing.T) {
	takesLong(t)
	for _, version := range []string{"3.10.8", "4.3.6"} {
		t.Run(version, func(t *testing.T) {
			node, err := brokers.Start(version, fmt.Sprint("statistics-", version[:1], "-", os.Getpid()), "--plugins", "rabbitmq_management")
			t.Cleanup(func() { _ = node.Stop() })
			must(t, err)
			api, err := management.NewConnector(management.Options{}).Connect(node.Target())
			must(t, err)
			crash := func(processes string) {
				evaluate(t, node, "[gen:stop(P, crashed, 10000) || P <- ["+processes+"]].")
			}

			crash("rabbitmq_management")
			within(t, time.Minute, func() (bool, string) {
				_, err := api.Overview(t.Context())
				return err != nil, "the API still responds without its process group and without the watchdog"
			})
			evaluate(t, node, "group_leader(whereis(init), self()), "+nodeops.Watch(time.Second))
			reportsStatistics(t, node, api)
			logs(t, node, "The process group of the management statistics had crashed")

			for _, processes := range []string{"rabbit_mgmt_agent_sup", "rabbit_mgmt_agent_sup, rabbitmq_management"} {
				crash(processes)
				reportsStatistics(t, node, api)
			}
		})
	}
}

// reportsStatistics waits until the API reports statistics that the node collected after this call, from exactly one collector.
func reportsStatistics(t *testing.T, node *brokers.Broker, api broker.Client) {
	t.Helper()
	var since int64
	_, err := fmt.Sscan(evaluate(t, node, "element(1, statistics(wall_clock))."), &since)
	must(t, err)
	within(t, time.Minute, func() (bool, string) {
		if _, err := api.Overview(t.Context()); err != nil {
			return false, err.Error()
		}
		nodes, err := api.Nodes(t.Context())
		return slices.ContainsFunc(nodes, func(n broker.Node) bool { return n.Uptime != nil && *n.Uptime > since }), fmt.Sprintf("no new statistics in %+v: %v", nodes, err)
	})
	if got := evaluate(t, node, "pg:get_members(rabbitmq_management, management_db) =:= [whereis(rabbit_mgmt_agent_sup)]."); got != "true" {
		t.Error("the collector is not the only member of the process group")
	}
}
