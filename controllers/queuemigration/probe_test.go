package queuemigration

import (
	"context"
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// series3 is a vhost of RabbitMQ 3, whose relaxed checks cover a declaration without a type only if it has a default queue type.
type series3 struct {
	broker.Client
	relaxed     bool
	defaultType broker.QueueType
}

func (v *series3) Redeclaration(context.Context, string, string) (broker.Redeclaration, error) {
	return broker.Redeclaration{Classic: v.relaxed, Untyped: v.relaxed && v.defaultType == broker.Classic}, nil
}

func (v *series3) DefaultQueueType(context.Context, string) (broker.QueueType, error) {
	return v.defaultType, nil
}

func (v *series3) SetDefaultQueueType(_ context.Context, _ string, kind broker.QueueType) error {
	v.defaultType = kind
	return nil
}

func TestAVHostGetsAMissingDefaultTypeOnlyAfterApproval(t *testing.T) {
	for name, c := range map[string]struct {
		vhost series3
		want  broker.QueueType
	}{
		"relaxed checks":  {series3{relaxed: true}, broker.Classic},
		"strict checks":   {series3{}, ""},
		"another default": {series3{relaxed: true, defaultType: broker.Stream}, broker.Stream},
	} {
		r := &Reconciler{}
		r.Now = func() time.Time { return time.Unix(1e9, 0) }
		r.PollInterval = time.Minute
		m := &v1alpha1.QueueMigration{}

		before := c.vhost.defaultType
		if _, err := r.redeclaration(t.Context(), m, &c.vhost); err != nil || c.vhost.defaultType != before {
			t.Errorf("%s: before the approval, the default is %q: %v", name, c.vhost.defaultType, err)
		}

		m.Spec.Approved = true
		m.Generation++
		got, err := r.redeclaration(t.Context(), m, &c.vhost)
		if err != nil || c.vhost.defaultType != c.want || got.Untyped != (c.want == broker.Classic) {
			t.Errorf("%s: the default is %q, and the result %+v: %v", name, c.vhost.defaultType, got, err)
		}
	}
}
