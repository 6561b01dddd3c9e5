package desired

import (
	"github.com/warren-mq/warren/internal/cluster/nodeops"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

const (
	// stopSeconds is how long a node may take to stop where the spec does not say: to wait until no queue depends on it, to hand its
	// leaders over, and to shut down. The last two have afterWaitSeconds of it.
	stopSeconds      = 600
	afterWaitSeconds = 120
	// Of two nodes one can never spare the other: the wait is only for the other to be there at all. The same goes for nodes that are
	// not there when all others stop.
	stopWaitSecondsForOne = 30
	// goSeconds is how long a node that hands nothing over may take to shut down.
	goSeconds = 60
)

// gracePeriod is how many seconds Kubernetes gives a pod to stop.
func gracePeriod(in Input) int64 {
	if own := in.Cluster.Spec.Pod.TerminationGracePeriod; own != nil {
		return int64(own.Seconds())
	}
	return stopSeconds
}

// HowToStop is what a node is asked that is to stop within some seconds: code for "rabbitmqctl eval" that answers hand_over, or go.
func HowToStop(can broker.Capabilities, within int64) string {
	checks := []string{"await_online_quorum_plus_one"}
	if can.MirroredQueues {
		checks = append(checks, "await_online_synchronised_mirrors")
	}
	return nodeops.HowToStop(stopWaitSecondsForOne, within-afterWaitSeconds, checks)
}

// stopScript is what a node does before it is told to stop. One that does not answer, or does not run RabbitMQ, or has paused because it is in a minority, has
// nothing to hand over. What has not ended after goSeconds then, or with all others, is killed; all that was confirmed is on disk by then.
func stopScript(in Input) string {
	return nodeops.PreStop(HowToStop(in.Capabilities, gracePeriod(in)), goSeconds, dataFolder)
}
