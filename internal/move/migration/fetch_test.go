package migration

import (
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Consumers that have the last messages and do nothing with them are named, also when the shovel was started anew meanwhile, in case that it had them.
func TestWhoHoldsTheLastMessagesIsNamed(t *testing.T) {
	m := &v1alpha1.QueueMigration{Spec: v1alpha1.QueueMigrationSpec{Target: elsewhere, VHost: "/", Strategy: v1alpha1.StrategyShovel, Queues: []v1alpha1.MigratedQueue{{Name: "q0"}}}}
	m.Status.Ledger = "F"
	began := time.Date(2027, 3, 1, 9, 0, 0, 0, time.UTC)
	in := Input{Object: m, Target: emptying(began, 0), SourceName: "old", Shovels: map[string]Shovel{Prefix("") + short("q0"): {Declared: true, State: broker.ShovelRunning}}}
	consumers := []broker.Consumer{{Tag: "ctag-1", User: "jobs", Connection: "10.0.0.7:52144 -> 10.0.0.2:5672"}, {Tag: "shovel", User: Prefix("") + short("q0")}}
	restarts := 0
	for after := time.Duration(0); after <= 70*time.Second; after += 5 * time.Second {
		in.Now = began.Add(after)
		in.Source, in.Holders = emptying(in.Now, 7), map[string]string{}
		for _, name := range Hoarded(in.Heard) {
			in.Holders[name] = Holders(consumers)
		}
		q := &in.Source.Queues[0]
		q.Ready, q.Unacknowledged, q.Consumers = new(int64(0)), new(int64(7)), new(int64(2))
		d, err := Next(in)
		if err != nil {
			t.Fatal(err)
		}
		want := "7 messages of q0"
		if after >= hoard {
			want = "consumers of q0 on old to acknowledge 7 messages that they have held since 2027-03-01T09:00:00Z"
		}
		if after > hoard { // they were asked for when that was known
			want += " (ctag-1 of user jobs, connection 10.0.0.7:52144 -> 10.0.0.2:5672): restart them"
		}
		if got := d.InFlight[0].WaitsFor; !strings.HasPrefix(got, want) {
			t.Errorf("after %s it waits for %s", after, got)
		}
		in.Heard = d.Heard
		restarts += len(d.Shovels)
	}
	if restarts != 2 {
		t.Errorf("the shovel was started anew %d times", restarts)
	}
}

func TestATargetThatCannotConnectIsNamed(t *testing.T) {
	m := &v1alpha1.QueueMigration{Spec: v1alpha1.QueueMigrationSpec{Target: elsewhere, VHost: "/", Strategy: v1alpha1.StrategyShovel, Queues: []v1alpha1.MigratedQueue{{Name: "q0"}}}}
	m.Status.Ledger = "F"
	now := time.Date(2027, 3, 1, 9, 0, 0, 0, time.UTC)
	for state, want := range map[broker.ShovelState]string{broker.ShovelRunning: "7 messages of q0", broker.ShovelStarting: "the shovel to connect to old, which holds 7 messages of q0"} {
		source := emptying(now, 7)
		source.Queues[0].Consumers = new(int64(1))
		d, err := Next(Input{Object: m, Source: source, Target: emptying(now, 0), SourceName: "old", Now: now,
			Shovels: map[string]Shovel{Prefix("") + short("q0"): {Declared: true, State: state}}})
		if err != nil || len(d.InFlight) != 1 || !strings.HasPrefix(d.InFlight[0].WaitsFor, want) {
			t.Errorf("%s: waits for %+v (%v)", state, d.InFlight, err)
		}
	}
}
