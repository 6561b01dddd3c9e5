package execution_test

import (
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/execution"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
)

func TestALaterDeadLetterQueueNeedsNoClass(t *testing.T) {
	made := map[string]any{ownership.MadeFor: "n/p"}
	var in split.Input
	in.Source.Has.Queues = []broker.Queue{{Name: "later", Arguments: made}, {Name: "planned", Arguments: made}, {Name: "work"}}
	in.Source.Has.Bindings = []broker.Binding{{Source: "dlx", Destination: "later"}}
	running := &v1alpha1.ClusterSplit{Status: v1alpha1.ClusterSplitStatus{Classes: []v1alpha1.SplitClassStatus{{Name: "a"}}}}

	execution.WithRelays(running, &split.Plan{Relays: &split.Relays{}, Queues: []split.Queue{{Name: "planned"}}}, &in)

	if has := in.Source.Has; len(has.Queues) != 2 || has.Queues[0].Name != "planned" || len(has.Bindings) > 0 {
		t.Errorf("the plan is made from %+v", has)
	}
}
