package migration

import (
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// A shovel that ends again and again is started anew three times, and then left alone for ten minutes, which people are told once. When it has worked for a while
// in between, it has all tries again.
func TestAShovelIsNotStartedAnewWithoutEnd(t *testing.T) {
	m := &v1alpha1.QueueMigration{Spec: v1alpha1.QueueMigrationSpec{Target: elsewhere, VHost: "/", Strategy: v1alpha1.StrategyShovel, Queues: []v1alpha1.MigratedQueue{{Name: "q0"}}}}
	m.Status.Ledger = "F"
	began := time.Date(2027, 3, 1, 9, 0, 0, 0, time.UTC)
	in := Input{Object: m, Target: emptying(began, 0), SourceName: "old"}
	var restarts, told []time.Duration
	for after := time.Duration(0); after < 30*time.Minute; after += 5 * time.Second {
		state := broker.ShovelTerminated
		if after >= 15*time.Minute && after < 16*time.Minute {
			state = broker.ShovelRunning
		}
		in.Shovels = map[string]Shovel{Prefix("") + short("q0"): {Declared: true, State: state, Reason: "it may not read"}}
		in.Now = began.Add(after)
		in.Source = emptying(in.Now, 7)
		in.Source.Queues[0].Consumers = new(int64(0))
		if state == broker.ShovelRunning {
			in.Source.Queues[0].Acknowledged = new(int64(after.Seconds()))
		}
		d, err := Next(in)
		if err != nil {
			t.Fatal(err)
		}
		in.Heard = d.Heard
		if len(d.Shovels) > 0 {
			restarts = append(restarts, after)
		}
		for _, q := range d.Forsaken {
			told = append(told, after)
			if q.Name != "q0" || q.Why != "it terminated: it may not read" {
				t.Errorf("people are told of %+v", q)
			}
		}
		if waits := d.InFlight[0].WaitsFor; after == 5*time.Minute && waits != "the shovel of q0 to recover: it was restarted 3 times, and it terminated: it may not read. Check the log of the target's nodes; the next restart is at 2027-03-01T09:10:20Z" {
			t.Errorf("it waits for %s", waits)
		} else if after < 20*time.Second && strings.Contains(waits, "somebody") {
			t.Errorf("after %s it waits for %s", after, waits)
		}
	}
	want := []time.Duration{0, 10 * time.Second, 20 * time.Second, 10*time.Minute + 20*time.Second, 16 * time.Minute, 16*time.Minute + 10*time.Second, 16*time.Minute + 20*time.Second, 26*time.Minute + 20*time.Second}
	if len(restarts) != len(want) || len(told) != 2 || told[0] != 30*time.Second {
		t.Fatalf("it was started anew after %s, and people were told after %s", restarts, told)
	}
	for i := range want {
		if restarts[i] != want[i] {
			t.Errorf("it was started anew after %s, want %s", restarts, want)
		}
	}
}
