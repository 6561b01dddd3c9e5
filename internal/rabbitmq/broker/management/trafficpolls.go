package management

import (
	"context"
	"fmt"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// PollTraffic implements broker.TrafficReader.
func (c *client) PollTraffic(ctx context.Context, mark string) (broker.TrafficReading, error) {
	var overview struct {
		broker.Totals
		Messages struct {
			Published    broker.Number `json:"publish"`
			Delivered    broker.Number `json:"deliver_get"`
			Acknowledged broker.Number `json:"ack"`
		} `json:"message_stats"`
	}
	if err := c.read(ctx, call{op: "read the overview", path: at("overview"), long: true}, &lenient{&overview}); err != nil {
		return broker.TrafficReading{}, err
	}
	if why := whyUncounted(overview.Totals); why != "" {
		return broker.TrafficReading{Unknown: why}, nil
	}
	if overview.RatesMode == "" {
		return broker.TrafficReading{Unknown: "the broker does not report whether it counts messages"}, nil
	}

	objects := overview.Objects
	reading := broker.TrafficReading{Mark: fmt.Sprint(overview.Messages, objects.Connections, objects.Consumers, objects.Queues)}
	if reading.Mark == mark {
		reading.Unchanged = true
		return reading, nil
	}

	return c.count(ctx, reading, c.bulkCounts())
}

// FailedLogins implements broker.TrafficReader.
func (c *client) FailedLogins(ctx context.Context) (broker.Number, error) {
	nodes, err := unpaged[broker.NodeStatistics](ctx, c, survey("nodes", "name,running"))
	if err != nil {
		return broker.Number{}, err
	}

	sum := 0.0
	for _, node := range nodes {
		if !node.Running {
			continue
		}

		var protocols []struct {
			Failed float64 `json:"auth_attempts_failed"`
		}
		if err := c.get(ctx, "read the login attempts", at("auth", "attempts").named(node.Name), nil, &protocols); err != nil {
			return broker.Number{}, err
		}
		for _, protocol := range protocols {
			sum += protocol.Failed
		}
	}
	return broker.Number{Value: sum, Known: len(nodes) > 0}, nil
}
