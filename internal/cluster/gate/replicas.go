package gate

import (
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
)

// Resizing is all that the replicas of the StatefulSet depend on.
type Resizing struct {
	Cluster *v1alpha1.WorkloadCluster
	Stop    StopDecision
	// Have is what the StatefulSet has now.
	Have int
	// JobRuns: a Job of the cluster has not ended.
	JobRuns, BrokerSilent bool
	// LeftClaims are those that joining nodes would start on, although the cluster has forgotten their nodes.
	LeftClaims []string
}

// NodesNow is how many nodes the StatefulSet is to have: as many as it has while some are to leave, which NextScaleIn decides,
// and no more than it has while volumes of nodes that left block it. nil is what the spec says.
func NodesNow(f Resizing) (*int32, *status.Problem) {
	if f.Stop.Verb != StopNone {
		return new(int32(f.Stop.Set)), nil
	}
	n, want := int32(f.Have), f.Cluster.Spec.Nodes()
	if n == 0 || n == want {
		return nil, nil
	}
	if n > want || f.JobRuns { // a node that is being forgotten must not come back meanwhile
		return &n, nil
	}
	if before := f.Cluster.Status.Scaling; before == nil || before.From > before.To || before.To != want {
		return &n, nil // recorded first: nodes that join are to get their share of the queues, whatever happens to Warren meanwhile
	}
	if problem := volumesInTheWay(f); problem != nil {
		return &n, problem
	}
	return nil, nil
}

// volumesInTheWay names the claims that nodes which are to join would start on, and must not. While the broker is silent it stays at what was said of this spec: it may
// also be silent for want of these very nodes, when somebody has scaled the StatefulSet down.
func volumesInTheWay(f Resizing) *status.Problem {
	said := meta.FindStatusCondition(f.Cluster.Status.Conditions, v1alpha1.ConditionReconciled)
	if f.BrokerSilent && said != nil && said.Reason == v1alpha1.ReasonVolumeInTheWay && said.ObservedGeneration == f.Cluster.Generation {
		return &status.Problem{Reason: said.Reason, Message: said.Message}
	}
	if len(f.LeftClaims) == 0 {
		return nil
	}
	return &status.Problem{Reason: v1alpha1.ReasonVolumeInTheWay, Message: fmt.Sprintf(
		"removed nodes cannot rejoin with their old volumes, because the cluster has forgotten them: revert replicas, or "+
			"delete the PersistentVolumeClaims %s once their data is not needed",
		List(f.LeftClaims))}
}
