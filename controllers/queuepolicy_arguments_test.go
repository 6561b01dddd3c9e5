//go:build api

package controllers_test

import (
	"fmt"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
)

// The broker has the policy as 67c5cd02 wrote it, and the QueuePolicy has no status, as after a restore.
func TestAReleasedPolicyIsRepairedAndLeavesNothingBehind(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3")
	server := startCluster(t, c, brokertest.V4)
	api := admin(t, server)
	p := newPolicy(c, "orders", deadLetters("dlx", "dead"), func(p *v1alpha1.QueuePolicy) {
		p.Spec.Definition = nil
		p.Spec.Limits = &v1alpha1.QueueLimits{MaxLength: new(int64(100))}
	})
	server.SetPolicy(broker.Policy{
		VHost: "/", Name: "orders", Pattern: p.Spec.Pattern, ApplyTo: broker.ApplyToQueues, Priority: int(p.Spec.Priority),
		Definition: map[string]any{"dead-letter-exchange": "dlx", "dead-letter-routing-key": "dead", "max-length": int64(100), "overflow": "reject-publish"},
	})
	declare(t, api, "/", "orders.plain", broker.Classic)

	must(t, kube.Create(t.Context(), p))
	readyPolicy(t, p)
	must(t, api.PutQueue(t.Context(), broker.Queue{VHost: "/", Name: "orders.latest", Type: broker.Classic, Durable: true,
		Arguments: map[string]any{"x-max-length": int64(1)}}))

	for name, want := range map[string]map[string]any{
		"orders.plain":  {"dead-letter-exchange": "dlx.to.dead", "max-length": 100, "overflow": "reject-publish"},
		"orders.latest": {"dead-letter-exchange": "dlx.to.dead", "overflow": "drop-head"},
		"dead":          {"delivery-limit": -1},
	} {
		eventually(t, "the definition of "+name, func() error {
			queue, err := api.Queue(t.Context(), "/", name)
			if err == nil && !broker.EqualDefinitions(queue.EffectiveDefinition, want) {
				return fmt.Errorf("it is %v", queue.EffectiveDefinition)
			}
			return err
		})
	}
	readyPolicy(t, p)

	must(t, kube.Delete(t.Context(), p))
	gonePolicy(t, p)
	if left := server.Policies("/"); len(left) > 0 {
		t.Errorf("left behind: %v", left)
	}
}
