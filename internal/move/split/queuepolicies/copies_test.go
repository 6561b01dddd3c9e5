package queuepolicies

import (
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

func TestAnAcceptedLossDoesNotSpreadByItself(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*v1alpha1.QueuePolicy, *topology.Vhost)
		want   bool
	}{
		"queues without a copy": {func(*v1alpha1.QueuePolicy, *topology.Vhost) {}, true},
		"no accepted loss":      {func(p *v1alpha1.QueuePolicy, _ *topology.Vhost) { p.Spec.AcceptDataLoss = false }, false},
		"an edit":               {func(p *v1alpha1.QueuePolicy, _ *topology.Vhost) { p.Generation++ }, false},
		"no matching queue":     {func(_ *v1alpha1.QueuePolicy, v *topology.Vhost) { v.Queues[0].Name = "mail" }, false},
		"the annotation": {func(p *v1alpha1.QueuePolicy, _ *topology.Vhost) {
			p.Annotations = map[string]string{v1alpha1.AnnotationReplaceCopies: "true"}
		}, false},
		"a copy": {func(p *v1alpha1.QueuePolicy, v *topology.Vhost) {
			v.Policies = []broker.Policy{{Name: p.BrokerPolicyName()}}
		}, false},
	} {
		p := &v1alpha1.QueuePolicy{Spec: v1alpha1.QueuePolicySpec{Pattern: "^orders", AcceptDataLoss: true}}
		p.Name = "ttl"
		target := &topology.Vhost{Queues: []broker.Queue{{Name: "orders"}}}
		c.change(p, target)

		if got := (Input{Policy: p}).NeedsConsent(target); got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}
