package workloadcluster

import (
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestConnectionsAreAvailableUntilOneListenerIsFull(t *testing.T) {
	node := desired.NodeName("messaging", "runtime", "runtime-0")
	for _, one := range []struct {
		name    string
		total   int64
		busiest map[string]int64
		want    metav1.ConditionStatus
	}{
		{"below the limit", 19, nil, metav1.ConditionTrue},
		{"spread over listeners", 38, map[string]int64{node: 19}, metav1.ConditionTrue},
		{"only unlimited protocols", 38, map[string]int64{}, metav1.ConditionTrue},
		{"a full listener", 20, map[string]int64{node: 20}, metav1.ConditionFalse},
		{"closed since the listing", 19, map[string]int64{node: 20}, metav1.ConditionTrue},
		{"the listing has failed", 20, nil, metav1.ConditionFalse},
	} {
		in := healthy()
		in.Object.Spec.Connections = &v1alpha1.ConnectionsSpec{MaxPerNode: new(int32(20))}
		in.BusiestListeners = one.busiest
		for _, pod := range in.Pods {
			in.Runtime[pod.Name] = broker.Runtime{Connections: &one.total}
		}

		got := meta.FindStatusCondition(ForCluster(in, noon).Conditions, v1alpha1.ConditionConnectionsAvailable)
		if got.Status != one.want {
			t.Errorf("%s: %+v", one.name, got)
		}
	}
}

func TestOnlyALongListOfConnectionsIsReused(t *testing.T) {
	for listed, polls := range map[int]time.Duration{100: 0, 20_000: 4, 1_000_000: lookEvery} {
		last := listenerCount{at: noon, listed: listed}
		end := noon.Add(polls * time.Minute)
		if last.reusable(end, time.Minute) || (polls > 0 && !last.reusable(end.Add(-time.Second), time.Minute)) {
			t.Errorf("a list of %d connections is not reused for %d polls", listed, polls)
		}
	}
}
