package load

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/warren-mq/warren/internal/bench"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Management samples the nodes, the alarms, and what the broker slows down in the benchmark's vhost.
type Management struct {
	API   API
	VHost string
}

// Sample implements Source: one sample for each node. What is counted for the whole cluster is in the first.
//
// Alarms are those of the health check, as in Dangers. The statistics tell of one up to ten seconds late, and may begin to tell
// of it when it is over: a run that heeds them is stopped by an alarm of before it.
func (m Management) Sample(ctx context.Context) ([]bench.Sample, error) {
	alarms, untold := m.API.Alarms(ctx)
	if untold != nil {
		untold = fmt.Errorf("read alarms: %w", untold)
	}
	nodes, err := m.API.Nodes(ctx)
	if err != nil {
		return nil, errors.Join(untold, err)
	}
	samples := make([]bench.Sample, 0, len(nodes))
	for _, n := range nodes {
		samples = append(samples, bench.Sample{
			Node:                 n.Name,
			MemoryUsedBytes:      broker.Convert[float64](n.MemoryUsed),
			MemoryWatermarkBytes: broker.Convert[float64](n.MemoryLimit),
			DiskFreeBytes:        broker.Convert[float64](n.DiskFree),
			DiskFreeLimitBytes:   broker.Convert[float64](n.DiskFreeLimit),
		})
		if untold == nil {
			s := &samples[len(samples)-1]
			s.MemoryAlarm, s.DiskAlarm = raised(alarms, n.Name, broker.MemoryAlarm), raised(alarms, n.Name, broker.DiskAlarm)
		}
	}
	flow, err := m.API.FlowOf(ctx, m.VHost)
	if err != nil {
		return samples, errors.Join(untold, fmt.Errorf("read flow control state: %w", err))
	}
	first := &samples[0]
	for into, n := range map[**float64]int{
		&first.ConnectionsInFlow: flow.ConnectionsInFlow, &first.ConnectionsBlocked: flow.ConnectionsBlocked,
		&first.ChannelsInFlow: flow.ChannelsInFlow, &first.QueuesInFlow: flow.QueuesInFlow,
	} {
		value := float64(n)
		*into = &value
	}
	return samples, untold
}

// raised is 1 while a node has an alarm, else 0.
func raised(alarms []broker.Alarm, node, resource string) *float64 {
	value := 0.0
	if slices.Contains(alarms, broker.Alarm{Node: node, Resource: resource}) {
		value = 1
	}
	return &value
}

// Kernel samples what the kernel says of nodes on this machine.
type Kernel []Probe

// Sample implements Source.
func (k Kernel) Sample(context.Context) (samples []bench.Sample, err error) {
	for _, probe := range k {
		s, failed := probe.Read()
		if failed != nil {
			err = failed
			continue
		}
		samples = append(samples, s)
	}
	return samples, err
}

// ensure that what main passes is enough.
var _ interface {
	broker.Guest
	broker.NodeReader
	broker.QueueInspector
} = API(nil)
