package rollout

import (
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestAnUpgradeDoesNotRestartARolloutThatWasRolledBack(t *testing.T) {
	w := newWorld(t, "4.3.6", queuePolicy("letters", "^orders", nil))
	w.object.Spec.DeadLetter = &v1alpha1.DeadLetterSpec{Exchange: "dlx", Queue: "dead"}
	w.object.Spec.Rollout = &v1alpha1.RolloutSpec{RollBack: true}
	w.add(broker.Classic, 0, "orders.1")

	released := w.rendered().Policy
	released.Definition = map[string]any{"dead-letter-exchange": "dlx", "dead-letter-routing-key": "dead"}
	state := &v1alpha1.RolloutStatus{ID: ID(released), Phase: v1alpha1.RolloutRolledBack}

	d := Next(Input{Object: w.object, Rendered: w.rendered(), Vhost: w.vhost(), State: state, Now: w.now})
	if d.State.Phase != v1alpha1.RolloutRolledBack || len(d.Actions) > 0 {
		t.Errorf("the rollout starts again: %s", describe(d))
	}
}
