//go:build broker && (!suite || suite_test_contract)

package migration

import (
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/observe"
	"github.com/warren-mq/warren/test/brokers"
)

func TestAKeptInletTakesRetries(t *testing.T) {
	t.Parallel()
	for _, at := range []*brokers.Broker{old, now} {
		v := newTenant(t, at, "kept-inlet")
		v.queue("relay", nil)
		v.queue("tasks", nil)

		can, err := observe.Alone(v.api, time.Now).Capabilities(t.Context())
		must(t, err)
		ends := reconciler.LinkEnds{Can: can, Runner: reconciler.End{Broker: observe.Broker{Client: v.api}}}
		l := link.Link{VHost: v.vhost, Name: "warren-0123456789ab-0123456789abcdef-relay-012345-012345", Queue: "relay", Into: "tasks",
			Direction: link.Local, KeepInlet: true}

		retry := func(when string) {
			v.send(letters(1, l.Name+link.InletSuffix, "task", ""))
			if n := len(v.take("tasks", nil)); n != 1 {
				t.Fatalf("RabbitMQ %s, %s: a retry arrived %d times", at.Version, when, n)
			}
		}

		// The second link finds the kept inlet, which then has two bindings.
		for range 2 {
			must(t, ends.Create(t.Context(), l))
			retry("with the link")
			must(t, ends.Remove(t.Context(), l))
			retry("after the link")
		}

		must(t, v.api.DeleteBinding(t.Context(), l.RetryBinding()))
		if left := v.helpers(); len(left) > 0 {
			t.Errorf("RabbitMQ %s still has %v", at.Version, left)
		}
	}
}
