//go:build broker && (!suite || suite_test_broker)

package load_test

import (
	"fmt"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/warren-mq/warren/internal/bench"
	"github.com/warren-mq/warren/internal/bench/load"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/brokers"
)

func TestWhatMustNotBePutUnderLoad(t *testing.T) {
	onBoth(t, func(t *testing.T, at *brokers.Broker) {
		client := apiOf(t, at)
		wantDanger(t, client, "", false)
		wantDanger(t, client, "lower caps.disk", false, quick("Huge", func(s *bench.Scenario) { s.Caps.Disk = 1 << 60 }))

		other, err := load.NewTenant(t.Context(), client, load.TenantOptions{Owner: at.Username})
		if err != nil {
			t.Fatal(err)
		}
		wantDanger(t, client, "another benchmark is running", true) // which has no connection yet
		if err := other.Drop(t.Context()); err != nil {
			t.Fatal(err)
		}
		wantDanger(t, client, "no caps.disk", true, quick("Endless", func(s *bench.Scenario) { s.Caps.Disk = 0 }))
		wantDanger(t, client, "", false)

		conn, err := amqp.Dial(at.AMQP)
		if err != nil {
			t.Fatal(err)
		}
		ch, err := conn.Channel()
		if err != nil {
			t.Fatal(err)
		}
		if _, err := ch.QueueDeclare("orders", true, false, false, false, nil); err != nil {
			t.Fatal(err)
		}
		if err := ch.PublishWithContext(t.Context(), "", "orders", false, false, amqp.Publishing{Body: []byte("one")}); err != nil {
			t.Fatal(err)
		}
		wantDanger(t, client, "user "+at.Username, true)
		_ = conn.Close()
		wantDanger(t, client, "1 messages", true)
		if err := client.DeleteQueue(t.Context(), "/", "orders"); err != nil {
			t.Fatal(err)
		}
		wantDanger(t, client, "", false)
	})
}

// Case G2: what the broker does not say is not taken for zero; and an alarm is seen all the same, before a run and in one.
func TestWithoutStatisticsNothingIsTakenForZero(t *testing.T) {
	onBoth(t, func(t *testing.T, at *brokers.Broker) {
		client := apiOf(t, at)
		if err := client.PutQueue(t.Context(), broker.Queue{VHost: "/", Name: "kept", Durable: true}); err != nil {
			t.Fatal(err)
		}
		statistics := func(on bool) {
			t.Helper()
			const set = "application:set_env(rabbitmq_management_agent, disable_metrics_collector, %v)."
			if _, err := at.Run("rabbitmqctl", "eval", fmt.Sprintf(set, !on)); err != nil {
				t.Fatal(err)
			}
		}
		statistics(false)
		wantDanger(t, client, "does not report whether its queues have messages", true)
		wantDanger(t, client, "does not report its free disk space", true)
		run := alarmed(t, at, func(vhost string) []load.Source { return []load.Source{load.Management{API: client, VHost: vhost}} })
		wantVerdict(t, run, bench.AlarmBound, "memoryAlarm")
		wantDanger(t, client, broker.MemoryAlarm+" alarm", false) // which nobody may allow
		watermark(t, at, "0.6")
		statistics(true)
		if err := client.DeleteQueue(t.Context(), "/", "kept"); err != nil {
			t.Fatal(err)
		}
		wantDanger(t, client, "", false)
	})
}

func watermark(t *testing.T, at *brokers.Broker, value string) {
	t.Helper()
	if _, err := at.Run("rabbitmqctl", "set_vm_memory_high_watermark", value); err != nil {
		t.Error(err)
	}
}

// alarmed is a run in whose steady part the memory alarm is raised, and stays.
func alarmed(t *testing.T, at *brokers.Broker, sources func(vhost string) []load.Source) bench.Run {
	t.Helper()
	raised, done := false, make(chan struct{})
	began := time.Now()
	run := provoked(t, at, quick("Alarm", func(s *bench.Scenario) { s.Duration = seconds(60) }), func(b *load.Benchmark) {
		if sources != nil {
			b.Sources = sources
		}
		b.OnProgress = func(_ bench.Scenario, _ int, p load.Progress) {
			if p.Phase == bench.PhaseSteady && !raised {
				raised = true
				go func() { defer close(done); watermark(t, at, "0.000001") }()
			}
		}
	})
	if !raised {
		t.Fatalf("the run ended before its steady part: %+v", run.Events)
	}
	<-done
	if took := time.Since(began); took > 40*time.Second || run.Validity.Valid {
		t.Errorf("the run went on for %s, valid %v", took, run.Validity.Valid)
	}
	return run
}

// An alarm before a run refuses it, whoever answers for it; an alarm in a run ends it and makes it invalid. One that is over does
// neither, although the statistics go on telling of it.
func TestAlarms(t *testing.T) {
	onBoth(t, func(t *testing.T, at *brokers.Broker) {
		client := apiOf(t, at)
		before := census(t, client)
		alarmed(t, at, nil)
		wantDanger(t, client, broker.MemoryAlarm+" alarm", false)
		late := func() bool {
			nodes, err := client.Nodes(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			return nodes[0].MemoryAlarm != nil && *nodes[0].MemoryAlarm
		}
		for deadline := time.Now().Add(time.Minute); !late(); time.Sleep(100 * time.Millisecond) {
			if time.Now().After(deadline) {
				t.Fatal("the statistics never tell of the alarm")
			}
		}
		watermark(t, at, "0.6")
		wantDanger(t, client, "", false)
		t.Logf("the alarm is over; by the statistics it is on: %v", late())
		run := provoked(t, at, quick("Calm", func(s *bench.Scenario) { s.Duration = seconds(4) }), nil)
		for _, e := range run.Events {
			if e.Kind == bench.EventStopped {
				t.Errorf("the run after the alarm was stopped: %s", e.Message)
			}
		}
		for _, s := range run.Broker {
			if s.MemoryAlarm != nil && *s.MemoryAlarm > 0 {
				t.Errorf("after %.1f s node %s had an alarm", s.AtSeconds, s.Node)
			}
		}
		if after := census(t, client); after != before {
			t.Errorf("there is\n%s\nwant\n%s", after, before)
		}
		wantDanger(t, client, "", false)
	})
}
