package workloadcluster

import (
	"context"
	"fmt"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// readVHosts adds the state of the vhosts to the running nodes.
func (b *Broker) readVHosts(ctx context.Context, api broker.NodeReader) {
	stopped, err := api.StoppedVHosts(ctx)
	b.VHostsErr = err

	for i := range b.Nodes {
		node := &b.Nodes[i]
		if node.Running {
			node.StoppedVHosts = stopped[node.Name]
			node.VHostsUnknown = err != nil
		}
	}
}

// vhosts decides which stopped vhosts the status reports. The broker also lists a vhost as stopped while it creates it, so a cluster
// that is Ready stays so until a second reconcile sees the same.
func (r *Reconciler) vhosts(_ context.Context, s *state) error {
	c := s.Object
	wasReady := status.IsTrue(c.Status.Conditions, v1alpha1.ConditionReady, c.Generation)

	s.StoppedVHosts = map[string][]string{}
	for _, node := range s.Broker.Nodes {
		for _, vhost := range node.StoppedVHosts {
			key := fmt.Sprintf("%s/stopped/%s/%s", c.UID, node.Name, vhost)
			if !wasReady || r.memory.has(r.Reader.Snapshots, key) {
				s.StoppedVHosts[node.Name] = append(s.StoppedVHosts[node.Name], vhost)
			}
			r.memory.note(r.Reader.Snapshots, key)
		}
	}
	return nil
}
