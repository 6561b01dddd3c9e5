package policy

import (
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestADefaultTypeWaitsForTheQueuesThatItWouldBreak(t *testing.T) {
	temporary := held("replies", broker.Classic, 0, func(q *broker.Queue) { q.AutoDelete = true })
	relaxed := []v1alpha1.ConfigLine{{Key: broker.RelaxedRedeclarationKey, Value: "true"}}

	for name, c := range map[string]struct {
		from    broker.QueueType
		to      v1alpha1.DefaultQueueType
		queue   broker.Queue
		config  []v1alpha1.ConfigLine
		refused bool
	}{
		"a classic queue":           {broker.Classic, "Quorum", held("jobs", broker.Classic, 0), nil, true},
		"a vhost without a default": {"", "Quorum", held("jobs", broker.Classic, 0), nil, true},
		"an auto-delete queue":      {broker.Classic, "Quorum", temporary, nil, false},
		"a converted queue":         {broker.Classic, "Quorum", held("jobs", broker.Quorum, 0), nil, false},
		"back, with a quorum queue": {broker.Quorum, "Classic", held("jobs", broker.Quorum, 0), nil, true},
		"back, with relaxed checks": {broker.Quorum, "Classic", held("jobs", broker.Quorum, 0), relaxed, false},
	} {
		cluster := &v1alpha1.WorkloadCluster{Spec: v1alpha1.WorkloadClusterSpec{Config: c.config, Defaults: &v1alpha1.ClusterDefaults{QueueType: c.to}}}
		plan := PlanDefaults(cluster, DefaultsSeen{QueueType: c.from, Queues: []broker.Queue{c.queue}, Vhost: vhostOf(t, "4.3.6")})
		if refused := len(plan.Refusals) > 0; refused != c.refused || refused == (len(plan.Actions) > 0) {
			t.Errorf("%s: the plan is %+v", name, plan)
		}
	}
}

func TestAPermittedMasterLocatorIsKept(t *testing.T) {
	p, can := queuePolicy(v1alpha1.ReplicationNone, definition(`{"queue-master-locator": "min-masters"}`)), capabilities(t, "4.3.6")
	for _, can.PermitsMasterLocator = range []bool{false, true} {
		if _, err := Render(p, can); (err == nil) != can.PermitsMasterLocator {
			t.Errorf("permitted is %t, and the error %v", can.PermitsMasterLocator, err)
		}
	}
}
