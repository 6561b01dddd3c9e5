package gate

import (
	"fmt"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// vhostFault names the first node on which a vhost is stopped, or may be; "" if there is none. The list of queues cannot be trusted
// then: it can lack queues of that vhost, and shows every member on a running node as online, also one that never started.
func vhostFault(nodes ...broker.Node) string {
	for _, node := range nodes {
		if node.VHostsUnknown {
			return "the broker does not report whether the vhosts run on node " + node.Name
		}
		if len(node.StoppedVHosts) > 0 {
			return fmt.Sprintf("node %s has stopped vhosts: %s", node.Name, List(node.StoppedVHosts))
		}
	}
	return ""
}

// stoppedVHosts says which vhost holds a rolling update; "" if none does. The next pod's own vhosts do not, since a restart starts them.
func (f Facts) stoppedVHosts() string {
	next := f.candidate()
	faults := map[string]string{}
	for _, node := range f.Nodes {
		faults[node.Name] = vhostFault(node)
	}

	for _, pod := range f.Pods {
		if pod.Name != next.Name && faults[pod.Node] != "" {
			return faults[pod.Node] + f.repair(pod)
		}
	}
	return ""
}
