package migration

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// Old queues go when their time is over and nobody uses them, and each that stays says why.
func TestOldQueuesAreRemoved(t *testing.T) {
	none, one := int64(0), int64(1)
	now := time.Date(2027, 3, 1, 9, 0, 0, 0, time.UTC)
	quiet := Silence{Idle: link.Idle{Since: now.Add(-10 * time.Minute), Last: now.Add(-20 * time.Second), Looks: 30}}
	type state struct {
		statistics  time.Duration
		m           *v1alpha1.QueueMigration
		old, target *broker.Queue
		heard       map[string]Silence
		delayed     int64
	}
	for _, c := range []struct {
		name   string
		change func(*state)
		goes   bool
		says   string
		// placeholder: it is declared, and bound as on the target.
		placeholder bool
	}{
		{name: "nobody uses it", change: func(*state) {}, goes: true, says: "&{0001-01-01 00:00:00 +0000 UTC 1 []}"},
		{name: "not asked for", change: func(s *state) { s.m.Spec.SourceRetention = nil }, says: "<nil>"},
		{name: "its time is not over", change: func(s *state) { s.m.Spec.SourceRetention.Duration = 2 * time.Hour }, says: "2027-03-01 10:00:00"},
		{name: "others move", change: func(s *state) {
			s.m.Spec.Queues, s.m.Status.Ledger = append(s.m.Spec.Queues, v1alpha1.MigratedQueue{Name: "b"}), "MF"
		}, says: "<nil>"},
		{name: "the status does not say yet that all have moved", change: func(s *state) { s.m.Status.Conditions = nil }, says: "<nil>"},
		{name: "the status says that some move", change: func(s *state) { s.m.Status.Conditions[0].Status = metav1.ConditionFalse }, says: "<nil>"},
		{name: "paused", change: func(s *state) { s.m.Spec.Paused = true }, says: "1 []"},
		{name: "a message", change: func(s *state) { s.old.Ready, s.old.Messages = &one, &one }, says: "<nil>"},
		{name: "a message that somebody has", change: func(s *state) { s.old.Unacknowledged, s.old.Messages = &one, &one }, says: "empty and unused for long enough"},
		{name: "a consumer", change: func(s *state) { s.old.Consumers = &one }, says: "it has consumers"},
		{name: "no word on consumers", change: func(s *state) { s.old.Consumers = nil }, says: "the source does not report"},
		{name: "no word on messages", change: func(s *state) { s.old.Messages = nil }, says: "empty and unused for long enough"},
		{name: "no leader", change: func(s *state) { s.old.State = "down" }, says: "empty and unused for long enough"},
		{name: "somebody published", change: func(s *state) { s.old.Published = &one }, says: "empty and unused for long enough"},
		{name: "a consumer a moment ago", change: func(s *state) { delete(s.heard, consumersOf("a")) }, says: "empty and unused for long enough"},
		{name: "Warren has just begun to listen", change: func(s *state) { clear(s.heard) }, says: "empty and unused for long enough"},
		{name: "slow statistics", change: func(s *state) { s.statistics = time.Hour }, says: "collect_statistics_interval"},
		{name: "nothing on the target", change: func(s *state) { s.target.Name = "x" }, says: "the queue does not exist on the target"},
		{name: "no leader on the target", change: func(s *state) { s.target.State = "down" }, says: "the queue on the target is not running"},
		{name: "it is gone", change: func(s *state) { s.old.Name = "x" }, says: "0 []", placeholder: true},
		{name: "it is gone, and paused", change: func(s *state) { s.old.Name, s.m.Spec.Paused = "x", true }, says: "0 []"},
		{name: "delayed messages", change: func(s *state) { s.delayed = 1 }, says: "delayed messages in exchange later"},
	} {
		t.Run(c.name, func(t *testing.T) {
			m := &v1alpha1.QueueMigration{Spec: v1alpha1.QueueMigrationSpec{Target: elsewhere}}
			m.Spec.VHost, m.Spec.Queues, m.Spec.Quiet.Duration, m.Spec.SourceRetention = "/", []v1alpha1.MigratedQueue{{Name: "a"}}, time.Minute, &metav1.Duration{Duration: time.Minute}
			m.Status.Ledger = "M"
			m.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionMoved, Status: metav1.ConditionTrue, LastTransitionTime: metav1.NewTime(now.Add(-time.Hour))}}
			s := &state{m: m, heard: map[string]Silence{"a": quiet, consumersOf("a"): quiet}}
			queue := func() *broker.Queue {
				return &broker.Queue{VHost: "/", Name: "a", Type: broker.Classic, State: "running", Consumers: &none, Ready: &none, Unacknowledged: &none, Messages: &none, Published: &none}
			}
			s.old, s.target = queue(), queue()
			c.change(s)
			bindings := []broker.Binding{{VHost: "/", Source: "later", Destination: "a"}}
			d, err := Next(Input{Object: m, Now: now, Heard: s.heard, Target: &topology.Vhost{Queues: []broker.Queue{*s.target}, Bindings: bindings},
				Source: &topology.Vhost{Queues: []broker.Queue{*s.old}, ReadAt: now, SlowStatistics: s.statistics, RunningNodes: 1, Settled: true,
					Bindings: bindings, Exchanges: []broker.Exchange{{VHost: "/", Name: "later", Type: broker.DelayedType, Delayed: &s.delayed}}}})

			has := func(verb broker.ActionVerb) bool {
				return slices.ContainsFunc(d.Remove, func(a broker.Action) bool { return a.Verb == verb })
			}
			if (has(broker.DeclareQueue) && has(broker.Bind)) != c.placeholder {
				t.Errorf("the writes are %+v", d.Remove)
			}
			if err != nil || has(broker.DisplaceQueue) != c.goes || !strings.Contains(fmt.Sprint(d.Old), c.says) {
				t.Errorf("%v is removed, and of old queues it says %v (%v)", d.Remove, d.Old, err)
			}
		})
	}
}
