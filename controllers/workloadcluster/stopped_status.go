package workloadcluster

import (
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/kube/status"
)

// IsStopped tells whether a cluster has no nodes, as its spec says.
func IsStopped(s v1alpha1.WorkloadClusterStatus) bool {
	ready := meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionReady)
	return ready != nil && ready.Reason == v1alpha1.ReasonStopped && len(s.Nodes) == 0
}

// stopped is how many nodes stop and start together. It is recorded before any stops, and until they are back.
func stopped(in state) *v1alpha1.StoppedStatus {
	switch d := in.Stop; {
	case d.Verb == "" || d.Verb == gate.StopNone || d.Verb == gate.StopForget || d.Members == 0:
		return nil
	default:
		return &v1alpha1.StoppedStatus{Nodes: int32(d.Members)}
	}
}

// nodesStopped is the verdict on nodes that are to be stopped.
func nodesStopped(in state) status.Verdict {
	switch d := in.Stop; {
	case len(in.Pods) > 0:
		return status.No(v1alpha1.ReasonStopped, fmt.Sprintf("replicas is 0, and %d nodes have not stopped yet: %s", len(in.Pods), d.Why))
	case d.Members == 0:
		return status.No(v1alpha1.ReasonStopped, "replicas is 0: the cluster has no nodes")
	default:
		return status.No(v1alpha1.ReasonStopped, fmt.Sprintf("replicas is 0: all nodes are stopped. Volumes and Secrets are retained; set replicas to "+
			"%d to start the cluster again", d.Members))
	}
}

// notAsked is the verdict on what only a running node could say.
func notAsked(in state, reason, message string) status.Verdict {
	if in.Object.Spec.Stopped() {
		return status.Unknown(v1alpha1.ReasonStopped, "replicas is 0: no node is running")
	}
	return status.Unknown(reason, message)
}
