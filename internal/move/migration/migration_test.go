package migration

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
	"github.com/warren-mq/warren/test/golden"
)

// four queues: one with its own publishers, two behind one exchange, one that nobody consumes from.
func busy(t *testing.T, seed uint64, strategy v1alpha1.MigrationStrategy) *world {
	w := newWorld(t, seed, strategy)
	w.add("jobs", 500, app{lag: 40 * time.Second, consumes: true, every: 1})
	w.add("events.a", 0, app{exchange: "events", lag: 70 * time.Second, consumes: true, every: 3})
	w.add("events.b", 20, app{exchange: "events", lag: 10 * time.Second, consumes: true, every: 2})
	w.add("plain", 100, app{deaf: w.begun.Add(20 * time.Minute), consumes: true, every: 5})
	return w
}

// mortal lets Warren die so many times, at any of its steps.
func (w *world) mortal(lives int) {
	w.dies = func() bool {
		if lives > 0 && w.chance.IntN(8) == 0 {
			lives--
			return true
		}
		return false
	}
}

func (w *world) check() {
	w.t.Helper()
	if len(w.faults) > 0 {
		w.t.Errorf("%s\n%s", strings.Join(w.faults[:min(len(w.faults), 10)], "\n"), w.log.String())
	}
}

// Plans leave out what has these names.
func TestNamesAreKnownAsOurs(t *testing.T) {
	m := &v1alpha1.QueueMigration{ObjectMeta: metav1.ObjectMeta{UID: "6d1e"}, Spec: v1alpha1.QueueMigrationSpec{Queues: []v1alpha1.MigratedQueue{{Name: "jobs"}}}}
	for _, name := range []string{"warren-closed", transitOf("6d1e", "jobs"), (Helpers{}).markerOf(m, group{queues: []int{0}})} {
		if !ownership.OfName(name).IsMove() {
			t.Errorf("%s is taken for somebody else's", name)
		}
	}
}

func TestWholeMigrations(t *testing.T) {
	for _, strategy := range []v1alpha1.MigrationStrategy{v1alpha1.StrategyDrain, v1alpha1.StrategyShovel} {
		t.Run(string(strategy), func(t *testing.T) {
			w := busy(t, 1, strategy)
			w.run(3 * time.Hour)
			w.check()
			golden.Equal(t, "testdata/"+strings.ToLower(string(strategy))+".log", []byte(w.log.String()))
		})
	}
}

// Old queues go some time after all have moved.
func TestAWholeMigrationWithRemoval(t *testing.T) {
	w := busy(t, 1, v1alpha1.StrategyShovel)
	w.object.Spec.SourceRetention = &metav1.Duration{Duration: time.Minute}
	w.run(3 * time.Hour)
	w.check()
	golden.Equal(t, "testdata/removed.log", []byte(w.log.String()))
}

// Warren dies forty times, at any of its steps. Were it more often than a queue has to be quiet, no queue would ever count as moved.
func TestMigrationsSurviveEveryCrash(t *testing.T) {
	for seed := range uint64(100) {
		strategy := []v1alpha1.MigrationStrategy{v1alpha1.StrategyDrain, v1alpha1.StrategyShovel}[seed%2]
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			w := busy(t, seed, strategy)
			if seed%3 == 0 {
				w.object.Spec.SourceRetention = &metav1.Duration{Duration: time.Minute}
			}
			w.mortal(40)
			w.run(3 * time.Hour)
			w.check()
			if left := len(w.source.queues); seed%3 == 0 && left > 0 || seed%3 > 0 && left < 4 {
				t.Errorf("%d old queues are left", left)
			}
		})
	}
}

// A5: no queue begins while either cluster has an alarm, or may have one.
func TestNoQueueBeginsDuringAnAlarm(t *testing.T) {
	for says, edit := range map[string]func(Input){
		"the source has a disk alarm":   func(in Input) { in.Source.Alarms = []string{"disk alarm on a"} },
		"the target has a disk alarm":   func(in Input) { in.Target.Alarms = []string{"disk alarm on a"} },
		"a source node does not report": func(in Input) { in.Source.AlarmsKnown = false },
		"a target node does not report": func(in Input) { in.Target.AlarmsKnown = false },
	} {
		in := aboutToBegin(t, "jobs")
		edit(in)
		if d, err := Next(in); err != nil || d.Ledger != "." || !strings.Contains(d.Idle, says) {
			t.Errorf("%s: the ledger is %s, and it says %q (%v)", says, d.Ledger, d.Idle, err)
		}
	}
}

// While the target has an alarm it blocks who publishes there: nobody is sent.
func TestPublishersAreNotSentToAnAlarm(t *testing.T) {
	for _, ordering := range []v1alpha1.MigrationOrdering{v1alpha1.OrderingBestEffort, v1alpha1.OrderingStrict} {
		t.Run(string(ordering), func(t *testing.T) {
			w := strictly(t, 1)
			w.object.Spec.Ordering = ordering
			gone := func() int {
				return strings.Count(w.object.Status.Ledger, "F") + strings.Count(w.object.Status.Ledger, "C") + strings.Count(w.object.Status.Ledger, "M")
			}
			before := 0
			w.happens = func() {
				switch at := w.now.Sub(w.begun); {
				case at < 20*time.Second || at > 30*time.Minute:
					w.target.alarms, before = nil, gone()
				case gone() > before:
					w.fault("publishers of %d queues went there", gone()-before)
				default:
					w.target.alarms = []string{"disk alarm on rabbit@new-0"}
				}
			}
			w.run(3 * time.Hour)
			w.check()
		})
	}
}

// Warren dies while it declares a queue, which has no leader then: it is declared anew before anybody publishes there.
func TestAHalfDeclaredQueueIsMadeAnew(t *testing.T) {
	for _, ordering := range []v1alpha1.MigrationOrdering{v1alpha1.OrderingBestEffort, v1alpha1.OrderingStrict} {
		t.Run(string(ordering), func(t *testing.T) {
			w := strictly(t, 1)
			w.object.Spec.Ordering = ordering
			halved := false
			w.happens = func() {
				if q := w.target.queues["plain"]; q != nil && !halved { // which nobody consumes from for a while
					q.hollow, halved = true, true
				}
			}
			w.run(3 * time.Hour)
			w.check()
			if !halved {
				t.Error("no queue was declared by half")
			}
		})
	}
}

// A migration is cancelled at any time: queues to which nobody has published on the target stay, and the others move to the end.
func TestMigrationsAreCancelled(t *testing.T) {
	for seed := range uint64(90) {
		strategy := []v1alpha1.MigrationStrategy{v1alpha1.StrategyDrain, v1alpha1.StrategyShovel}[seed%2]
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			w := busy(t, seed, strategy)
			if seed%3 == 2 {
				w = strictly(t, seed)
			}
			w.happens = func() { w.object.Spec.Cancel = w.now.Sub(w.begun) >= time.Duration(seed)*5*time.Second }
			w.run(3 * time.Hour)
			w.check()
			if !strings.Contains(w.object.Status.Ledger, string(Waits)) && seed < 10 {
				t.Errorf("all moved to the end: %s", w.object.Status.Ledger)
			}
			if name := map[uint64]string{24: "cancelled", 7: "cancelled-shovel", 13: "cancelled-late-shovel", 5: "cancelled-strict", 17: "cancelled-late-strict"}[seed]; name != "" {
				golden.Equal(t, "testdata/"+name+".log", []byte(w.log.String()))
			}
		})
	}
}

// Long queues are fetched at the rate that is allowed, and not much slower; ends of queues as they come.
func TestLongQueuesAreFetchedAsFastAsAllowed(t *testing.T) {
	const rate, messages = 20, 9000
	for seed := range uint64(20) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			w := newWorld(t, seed, v1alpha1.StrategyShovel)
			w.object.Spec.MessagesPerSecond = new(int64(rate))
			w.add("long", messages*2/3, app{})
			w.add("longer", messages/3, app{})
			w.add("busy", 100, app{consumes: true, every: 1})
			if seed%2 == 0 {
				lives := 20
				w.dies = func() bool { lives--; return lives > 0 && w.chance.IntN(8) == 0 }
			}
			w.run(3 * time.Hour)
			w.check()
			first, last := 0, 0
			for second := range 3 * 3600 {
				if w.fetched[second] > 0 {
					first, last = cmp.Or(first, second), second
				}
				sum := 0
				for i := range 100 {
					sum += w.fetched[second+i]
				}
				if seed%2 == 1 && sum > rate*(100+2*10)+100 { // two portions may meet, and what a connection lost is fetched again
					t.Fatalf("%d messages in 100 s from %d s on\n%s", sum, second, w.log.String())
				}
			}
			if took := last - first; seed%2 == 1 && took > messages/rate*3/2 {
				t.Errorf("it took %d s for %d messages\n%s", took, messages, w.log.String())
			}
		})
	}
}

// strictly is busy with ordering Strict.
func strictly(t *testing.T, seed uint64) *world {
	w := busy(t, seed, v1alpha1.StrategyShovel)
	w.object.Spec.Ordering = v1alpha1.OrderingStrict
	w.join("jobs", app{lag: 100 * time.Second, every: 20})
	w.join("jobs", app{lag: 60 * time.Second, consumes: true})
	w.late = seed%2 == 0
	return w
}

// inOrder: each application got its own messages in the order in which it sent them.
func (w *world) inOrder() {
	w.t.Helper()
	for _, a := range w.apps {
		if a.disorder > 0 {
			w.fault("queue %s: %d messages came after later ones", a.queue, a.disorder)
		}
	}
	if n := w.object.Status.OutOfOrder; n > 0 {
		w.fault("%d messages are said to be out of order", n)
	}
}

func TestOrderIsKept(t *testing.T) {
	w := strictly(t, 1)
	w.run(3 * time.Hour)
	w.inOrder()
	w.check()
	golden.Equal(t, "testdata/strict.log", []byte(w.log.String()))
}

// Warren dies forty times, at any of its steps and in the midst of a handover; applications die and are cut off.
func TestOrderSurvivesEveryCrash(t *testing.T) {
	for seed := range uint64(200) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			w := strictly(t, seed)
			w.mortal(40)
			w.hurts = func(a *app) {
				switch {
				case w.chance.IntN(100) > 0:
				case w.chance.IntN(2) == 0: // what nobody confirmed is sent again
					if a.announced = ""; a.sent[max(a.next-1-len(a.kept), 0)] { // not one that died with its publisher
						a.kept = append([]int{max(a.next-1-len(a.kept), 0)}, a.kept...)
					}
				default:
					a.publisher = publisher{next: a.next}
				}
			}
			w.run(3 * time.Hour)
			w.inOrder()
			w.check()
		})
	}
}

// Applications that know no routes keep their order too, when their user is kept out of the source until they have another address.
func TestOrderIsKeptWithPlainPublishers(t *testing.T) {
	for seed := range uint64(100) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			w := newWorld(t, seed, v1alpha1.StrategyShovel)
			w.object.Spec.Ordering, w.object.Spec.FencedUsers = v1alpha1.OrderingStrict, []string{"plain"}
			w.add("jobs", 500, app{lag: 40 * time.Second, consumes: true, every: 1})
			w.join("jobs", app{lag: 3 * time.Minute, plain: true, every: 2})
			w.add("events", 20, app{exchange: "events", lag: 10 * time.Second, consumes: true, every: 2})
			w.add("old", 300, app{lag: time.Minute, consumes: true, plain: true, every: 3})
			w.late = seed%2 == 0
			if seed > 0 {
				w.mortal(40)
			}
			w.run(3 * time.Hour)
			w.inOrder()
			w.check()
			if !w.out {
				t.Error("the user can come back to the old cluster")
			}
			if seed == 0 {
				golden.Equal(t, "testdata/fenced.log", []byte(w.log.String()))
			}
		})
	}
}

// A publisher that reads the routes long after the others have gone: its messages are brought over, and counted.
func TestWhoReadsTheRoutesLateIsCounted(t *testing.T) {
	for seed := range uint64(25) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			w := strictly(t, seed)
			w.join("jobs", app{lag: 10 * time.Minute, every: 45})
			w.run(3 * time.Hour)
			if w.object.Status.OutOfOrder == 0 {
				w.fault("none of its messages is said to be out of order")
			}
			w.check()
		})
	}
}

// Ways that migrations take when something is not as it should be, step by step.
func TestWhatBecomesOfTrouble(t *testing.T) {
	for name, trouble := range map[string]func(w *world){
		// The counts of the old cluster are too late for so short a pause, until somebody allows a longer one.
		"handover-put-off": func(w *world) {
			w.object.Spec.Ordering, w.late, w.apps[0].every = v1alpha1.OrderingStrict, true, 1
			w.happens = func() {
				w.object.Spec.MaxPause = metav1.Duration{Duration: 2 * time.Second}
				if w.now.Sub(w.begun) > 20*time.Minute {
					w.object.Spec.MaxPause.Duration = 10 * time.Second
				}
			}
		},
		// Somebody publishes to the old cluster when all queues have moved.
		"late-message": func(w *world) {
			w.happens = func() {
				if w.now.Sub(w.begun) == 3*time.Minute {
					w.publish(w.apps[0], w.source.queues["jobs"])
				}
			}
		},
		"paced": func(w *world) { w.object.Spec.MessagesPerSecond = new(int64(10)) },
		// The target may not read the old cluster, until somebody mends that.
		"shovel-in-vain": func(w *world) {
			w.happens = func() {
				for _, s := range w.shovels {
					s.ended = w.now.Sub(w.begun) < 15*time.Minute
				}
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 1, v1alpha1.StrategyShovel)
			w.add("jobs", 500, app{lag: 40 * time.Second, every: 7})
			trouble(w)
			w.run(3 * time.Hour)
			w.check()
			golden.Equal(t, "testdata/"+name+".log", []byte(w.log.String()))
		})
	}
}

// Somebody binds a queue to the exchange of others, at any time: before these have begun, while they move, and afterwards. All of them get to the target.
func TestQueuesThatAreBoundTogetherMeanwhile(t *testing.T) {
	for seed := range uint64(120) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			w := busy(t, seed, []v1alpha1.MigrationStrategy{v1alpha1.StrategyDrain, v1alpha1.StrategyShovel}[seed%2])
			if seed%4 == 3 {
				w.object.Spec.Ordering = v1alpha1.OrderingStrict
			}
			w.object.Spec.MaxInFlight = new(int32(1 + seed%3))
			w.happens = func() {
				if w.now.Sub(w.begun) == time.Duration(seed)*20*time.Second {
					w.source.bindings = append(w.source.bindings, broker.Binding{VHost: "/", Source: "events", Destination: []string{"jobs", "plain"}[seed/2%2], RoutingKey: "late"})
				}
			}
			w.run(6 * time.Hour)
			w.check()
		})
	}
}

// As many queues as a migration takes have publishers in common, which go to the target at one moment, however few may be on their way at once.
func TestTwoThousandQueuesBehindOneExchange(t *testing.T) {
	const queues = 2000
	for _, strategy := range []v1alpha1.MigrationStrategy{v1alpha1.StrategyDrain, v1alpha1.StrategyShovel} {
		t.Run(string(strategy), func(t *testing.T) {
			w := newWorld(t, 1, strategy)
			for i := range queues {
				if name := fmt.Sprintf("worker.%04d", i); i%100 > 0 {
					w.addQueue(name, "work")
				} else {
					w.add(name, i/10, app{exchange: "work", consumes: true, every: 1 + i/100, lag: time.Duration(i/50) * time.Second})
				}
			}
			w.mortal(5)
			w.happens = func() {
				gone := 0
				for _, step := range []byte(w.object.Status.Ledger) {
					if Step(step).Gone() {
						gone++
					}
				}
				if gone > 0 && gone < queues {
					w.fault("publishers of %d queues have gone, and those of others have not", gone)
				}
			}
			w.run(3 * time.Hour)
			w.check()
		})
	}
}

// Outside of its window no queue begins, and those on their way go on to the end.
func TestNoQueueBeginsDuringABackup(t *testing.T) {
	w := busy(t, 1, v1alpha1.StrategyDrain)
	w.backup = "WorkloadBackup shop/b"
	w.happens = func() {
		if w.backup == "" || w.now.Minute() < 10 {
			return
		}
		if w.object.Status.Ledger != "...." || w.last.Idle != "WorkloadBackup shop/b is taking snapshots" {
			w.fault("the ledger is %s, and it says %q", w.object.Status.Ledger, w.last.Idle)
		}
		w.backup = ""
	}
	w.run(12 * time.Hour)
	w.check()
}

func TestQueuesBeginInTheirWindow(t *testing.T) {
	w := busy(t, 1, v1alpha1.StrategyDrain)
	w.object.Spec.MaxInFlight = new(int32(1))
	w.object.Spec.Window = &v1alpha1.MaintenanceWindow{Cron: "30 * * * *", Duration: metav1.Duration{Duration: 2 * time.Minute}} // the world begins at nine
	waiting := len(w.object.Spec.Queues)
	w.happens = func() {
		now := waiting
		if w.object.Status.Ledger != "" {
			now = strings.Count(w.object.Status.Ledger, string(Waits))
		}
		if minute := w.now.Minute(); now < waiting && (minute < 30 || minute > 32) {
			w.fault("a queue begins: ledger %s", w.object.Status.Ledger)
		}
		waiting = now
		if w.object.Status.Ledger == "...." && w.now.Minute() == 10 && w.last.Idle != "the next window starts at 2027-03-01T09:30:00Z" {
			w.fault("it says %q", w.last.Idle)
		}
	}
	w.run(12 * time.Hour)
	w.check()
}
