package workloadcluster

import (
	"context"
	"net"
	"net/url"
	"slices"
	"sync"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// membership finds nodes that have formed clusters of their own behind the cluster's Services, and has the first of them taken out of service: one
// that holds nothing joins the others. A spec that is refused does not hold that up: the Job is made of what runs.
func (r *Reconciler) membership(ctx context.Context, s *state) error {
	s.Strays = gate.Strays(r.standings(ctx, s))
	if len(s.Strays) == 0 || s.holds.Strays || s.StatefulSet == nil || !metav1.IsControlledBy(s.StatefulSet, s.Object) {
		return nil
	}
	r.LookSoon(s.Object) // members that it had are gone

	// A split restores the queues itself, while it keeps clients away, and reports what its relays have lost.
	restoredBySplit, err := hasRelays(ctx, r.Reader, s.Object)
	if err != nil {
		return err
	}
	s.Joining, err = r.act(ctx, s, desired.Join(s.Strays[0].Through, s.Strays[0].Node, !restoredBySplit))
	return err
}

// standings asks each ready node which cluster it is in, and sets s.Unconfirmed. The other nodes cannot answer for it: from RabbitMQ 4.3
// they report a node that formed a separate cluster as running. The nodes are asked when one has started or is not seen by the others,
// and every lookEvery polls. The result is nil unless they disagree and all have answered: who is in the wrong cluster follows from all.
func (r *Reconciler) standings(ctx context.Context, s *state) []gate.Standing {
	c, shared := s.Object, r.Reader.Snapshots
	ready := slices.DeleteFunc(slices.Clone(s.Pods), func(pod corev1.Pod) bool { return !gate.HasReadyCondition(pod) })
	key := func(pod corev1.Pod) string { return "joined/" + startOf(&pod) }
	doubtful := func(pod corev1.Pod) bool {
		return !r.memory.has(shared, key(pod)) || !gate.Serves(s.Broker.Nodes, desired.NodeName(c.Namespace, c.Name, pod.Name))
	}
	if len(s.Pods) < 2 || !slices.ContainsFunc(ready, doubtful) {
		return nil
	}
	clients, out := make([]broker.Client, len(ready)), make([]gate.Standing, len(ready))
	for i, pod := range ready {
		out[i].Node = desired.NodeName(c.Namespace, c.Name, pod.Name)
		if target, err := nodeTarget(s, pod.Name); err == nil && silent(s.Broker) == "" {
			clients[i], _ = r.Connector.Connect(target) // none after an error
			defer r.Connector.Forget(target.Key)
		}
	}
	answered := readMembers(ctx, clients, out)
	for i, pod := range ready {
		switch {
		case out[i].Joined(out):
			r.memory.note(shared, key(pod))
		case out[i].Members != nil || !r.memory.has(shared, key(pod)):
			r.memory.forget(key(pod))
			s.Unconfirmed = append(s.Unconfirmed, pod.Name)
		}
	}
	if !answered || gate.United(out) || !readQueueCounts(ctx, clients, out) { // in a partition, to list queues would only add to the load
		return nil
	}
	return out
}

// readMembers asks all nodes at once, and reports whether each answered. A node answers slowly while a member is unreachable, so asking
// in turn would use up the reconcile.
func readMembers(ctx context.Context, clients []broker.Client, standings []gate.Standing) bool {
	var all sync.WaitGroup
	for i, api := range clients {
		if api != nil {
			all.Go(func() { standings[i].Members, _ = members(ctx, api) }) // none after an error
		}
	}
	all.Wait()
	return !slices.ContainsFunc(standings, func(s gate.Standing) bool { return !slices.Contains(s.Members, s.Node) })
}

// readQueueCounts lists the queues once for each cluster, and reports whether that succeeded. Nodes with the same members are
// in one cluster.
func readQueueCounts(ctx context.Context, clients []broker.Client, standings []gate.Standing) bool {
	for i := range standings {
		own := &standings[i]
		if peer := slices.IndexFunc(standings[:i], func(s gate.Standing) bool { return slices.Equal(s.Members, own.Members) }); peer >= 0 {
			own.Queues = standings[peer].Queues
			continue
		}
		var err error
		if own.Queues, err = countQueues(ctx, clients[i]); err != nil {
			return false
		}
	}
	return true
}

// nodeTarget is the management API of one node.
func nodeTarget(s *state, pod string) (broker.Target, error) {
	c := s.Object
	target, err := observe.Target(c, s.Identity.Admin)
	if err != nil {
		return target, err
	}
	address, err := url.Parse(target.URL)
	if err != nil {
		return target, err
	}
	address.Host = net.JoinHostPort(desired.NodeHost(c.Namespace, c.Name, pod), address.Port())
	target.Key, target.URL = target.Key+"/"+pod, address.String()
	return target, nil
}

func members(ctx context.Context, api broker.Client) (names []string, err error) {
	nodes, err := api.Nodes(ctx)
	for _, node := range nodes {
		names = append(names, node.Name)
	}
	return names, err
}

func countQueues(ctx context.Context, api broker.Client) (n int, err error) {
	vhosts, err := api.VHosts(ctx)
	if err != nil {
		return 0, err
	}
	for _, vhost := range vhosts {
		queues, err := api.Queues(ctx, vhost, broker.WithoutCounts)
		if err != nil {
			return 0, err
		}
		n += len(queues)
	}
	return n, nil
}
