package clustersplit

import (
	"context"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestWhichNodesAreLosingTheirData(t *testing.T) {
	type node struct {
		cluster v1alpha1.WorkloadCluster
		claim   corev1.PersistentVolumeClaim
		pod     corev1.Pod
	}
	name := desired.NodeName("n", "a", "a-2")
	now := new(metav1.Unix(1, 0))
	scaleIn := func(n *node) {
		n.cluster.Status.Scaling = &v1alpha1.ScalingStatus{From: 3, To: 2, Verdict: v1alpha1.ScalingSafe, Node: name}
	}

	for title, c := range map[string]struct {
		change            func(*node)
		podDeleted        *metav1.Time
		doomed, refilling int
	}{
		"a rolling restart":   {change: func(*node) {}, podDeleted: now},
		"a deleted claim":     {change: func(n *node) { n.claim.DeletionTimestamp = now }, doomed: 1},
		"no claim":            {change: func(n *node) { n.claim.Name = "other" }, refilling: 1},
		"a new claim":         {change: func(n *node) { n.claim.UID = "new" }, refilling: 1},
		"a wiped disk":        {change: func(n *node) { n.cluster.Status.NodeVolumes[0].RefillingSince = now }, refilling: 1},
		"an ephemeral pod":    {change: func(n *node) { n.cluster.Spec.Storage.Ephemeral = true }, podDeleted: now, doomed: 1},
		"a node before leave": {change: scaleIn},
		"a node that leaves":  {change: scaleIn, podDeleted: now, doomed: 1},
	} {
		var n node
		n.cluster.ObjectMeta = metav1.ObjectMeta{Namespace: "n", Name: "a"}
		n.cluster.Spec.Replicas = new(int32(3))
		n.cluster.Status.NodeVolumes = []v1alpha1.NodeVolume{{Name: "a-2", UID: "old"}}
		n.claim.ObjectMeta = metav1.ObjectMeta{Name: "data-a-2", UID: "old"}
		n.pod.ObjectMeta = metav1.ObjectMeta{Name: "a-2", DeletionTimestamp: c.podDeleted}
		c.change(&n)

		doomed, refilling := losingData(&n.cluster, []corev1.PersistentVolumeClaim{n.claim}, []corev1.Pod{n.pod})
		if len(doomed) != c.doomed || len(refilling) != c.refilling {
			t.Errorf("%s: %q are doomed, and %q are refilling", title, doomed, refilling)
		}
		if err := checkJoined(&n.cluster, []broker.Node{{Name: name}}, refilling); (err != nil) != (c.refilling > 0) {
			t.Errorf("%s: the reading of the node alone gives %v", title, err)
		}
	}
}

type loneNode struct{ broker.Client }

func (loneNode) Nodes(context.Context) ([]broker.Node, error) {
	return []broker.Node{{Name: "empty"}}, nil
}

func TestANodeThatHasYetToJoinGetsNoEventQueue(t *testing.T) {
	if subscribe(t.Context(), loneNode{}, "/", "events", true) == nil {
		t.Error("it has got the queue")
	}
}
