package workloadcluster

import (
	"fmt"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/shell"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/status"
)

// vhostsRunning is the verdict on the vhosts of the running nodes. Neither the readiness probe nor the list of nodes shows a stopped one.
func vhostsRunning(in state) status.Verdict {
	if !in.Broker.Asked || in.Broker.Err != nil {
		return notAsked(in, v1alpha1.ReasonUnknown, "the broker was not queried or did not respond")
	}
	if in.Broker.VHostsErr != nil {
		return status.Unknown(v1alpha1.ReasonUnknown, "the broker does not report whether its vhosts run: "+in.Broker.VHostsErr.Error())
	}

	var stopped []string
	for _, pod := range in.Pods {
		for _, vhost := range in.StoppedVHosts[desired.NodeName(pod.Namespace, in.Object.Name, pod.Name)] {
			stopped = append(stopped, fmt.Sprintf("%q in pod %s", vhost, pod.Name))
		}
	}
	if len(stopped) == 0 {
		return status.Yes(v1alpha1.ReasonAsExpected, "no vhost is stopped on a running node")
	}

	restart := shell.Command("kubectl", "exec", "-n", in.Object.Namespace, "POD", "-c", desired.ContainerName, "--",
		"rabbitmqctl", "restart_vhost", "-p", "VHOST")
	return status.No(v1alpha1.ReasonVHostStopped, fmt.Sprintf("these vhosts are stopped, and reject clients there: %s. Correct the error "+
		"in the pod's log, then run: %s", status.Names(stopped), restart))
}
