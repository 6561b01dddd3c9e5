package planner

import "github.com/warren-mq/warren/internal/rabbitmq/topology"

// PolledQueues returns the names of the queues of a vhost that have been polled. A poller without details may poll any of them.
func PolledQueues(v *topology.Vhost) (names []string) {
	for i := range v.Queues {
		if q := &v.Queues[i]; q.Polled != nil && *q.Polled > 0 {
			names = append(names, q.Name)
		}
	}
	return names
}
