package rollout

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// A mirror that the broker leaves empty would hold a rollout for ever, and the queue without a second copy.
func TestMirrorsThatTheBrokerForgotAreFilled(t *testing.T) {
	w := newWorld(t, "3.10.8", mirrored(staged(2, 2))())
	w.add(broker.Classic, 100, numbered("orders.", 6)...)
	w.queues["orders.01"].forgotten = true
	w.playUntil("the end", func() bool { return w.phase() == v1alpha1.RolloutDone && w.last.Written })
	if got := strings.Count(w.log.String(), "synchronise orders.01"); got != 1 {
		t.Errorf("asked for %d times:\n%s", got, w.log.String())
	}

	for name, q := range w.queues { // years later
		q.inSync, q.forgotten = 0, name != "orders.02"
	}
	w.step()
	if len(w.last.Actions) > 0 {
		t.Errorf("at once: %v", w.last.Actions)
	}
	w.object.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionInForce, Status: metav1.ConditionFalse, LastTransitionTime: metav1.NewTime(w.now)}}
	w.now = w.now.Add(untoldAfter + time.Second)
	w.restless = true
	w.step()
	if len(w.last.Actions) > 0 {
		t.Errorf("while a node starts: %v", w.last.Actions)
	}
	w.restless = false
	w.step()
	if got := len(w.last.Actions); got != mostFilled {
		t.Errorf("%d queues are filled at once, not %d", got, mostFilled)
	}
}
