//go:build broker && (!suite || suite_load_long)

package load_test

import (
	"context"
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/bench"
	"github.com/warren-mq/warren/internal/bench/load"
	"github.com/warren-mq/warren/test/brokers"
)

// record writes what was measured to where internal/bench judges it again (TestJudgeRecorded).
var record = flag.String("record", "", "folder for recorded runs, as ../../internal/bench/testdata/recorded")

// keep writes the steady part of a run, without histograms and without the names of this machine.
func keep(t *testing.T, s bench.Scenario, run bench.Run) {
	t.Helper()
	if *record == "" {
		return
	}
	var steady bench.Phase
	for _, p := range run.Phases {
		if p.Name == bench.PhaseSteady {
			steady = p
		}
	}
	verdict, rows := run.Verdict, rowsOf(run.Verdict)
	run.Latency, run.Verdict, run.Validity = bench.Histograms{}, bench.Verdict{}, bench.Validity{}
	run.Queues = []bench.QueueAccount{}
	run.Seconds = slices.DeleteFunc(slices.Clone(run.Seconds), func(s bench.Second) bool {
		return float64(s.AtSeconds) < steady.StartSeconds || float64(s.AtSeconds) > steady.EndSeconds
	})
	for i := range run.Seconds {
		run.Seconds[i].Latency, run.Seconds[i].Quantiles = nil, nil
	}
	run.Broker = slices.DeleteFunc(slices.Clone(run.Broker), func(s bench.Sample) bool {
		return s.AtSeconds < steady.StartSeconds || s.AtSeconds > steady.EndSeconds
	})
	for i := range run.Broker {
		run.Broker[i].Node = "rabbit@node"
	}
	run.Events = nil
	text, err := json.MarshalIndent(map[string]any{
		"why": s.Description, "verdict": verdict.Bottleneck, "rows": rows, "scenario": s, "run": run,
	}, "", " ")
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(*record, s.Name+".json"), append(text, '\n'), 0o644); err != nil {
		t.Fatal(err)
	}
}

// A broker behind a link of 20 Mbit is limited by it, and bodies of half the size make the messages more.
func TestVerdictNetwork(t *testing.T) {
	t.Parallel()
	at := ownBroker(t, versions[1], "net", "--link-rate", "20mbit")
	const whole bench.Size = 32 << 10
	sized := func(name string, size bench.Size) bench.Run {
		s := quick(name, func(s *bench.Scenario) {
			s.Description = "bodies of " + size.String() + " over a link of 20 Mbit, RabbitMQ " + at.Version
			s.Load = bench.Load{Mode: bench.ClosedLoop}
			s.Message.Sizes, s.Publishers.ConfirmWindow, s.Duration = []bench.Size{size}, 20, seconds(4)
		})
		run := provoked(t, at, s, func(b *load.Benchmark) {
			sources := b.Sources
			b.Sources = func(vhost string) []load.Source {
				return append(sources(vhost), load.Link{Nodes: []string{at.Name + "@localhost"}, BytesPerSecond: 20e6 / 8})
			}
		})
		wantVerdict(t, run, bench.NetworkBound, "network")
		if size == whole {
			keep(t, s, run)
		}
		return run
	}
	full, half := sized("FullLink", whole), sized("FullLinkHalfBodies", whole/2)
	if full.Figures.Throughput*1.4 > half.Figures.Throughput {
		t.Errorf("%.0f messages/s, and with bodies of half the size %.0f", full.Figures.Throughput, half.Figures.Throughput)
	}
}

// A quorum queue on a disk that makes 12 writes a second is limited by the disk, and transient messages in a classic queue are
// not.
func TestVerdictDisk(t *testing.T) {
	t.Parallel()
	at := ownBroker(t, versions[1], "disk", "--disk-writes", "12")
	s := quick("SlowDisk", func(s *bench.Scenario) {
		s.Description = "quorum queues on a disk that makes 12 writes a second, RabbitMQ " + at.Version
		s.Load, s.Queues.Type = bench.Load{Mode: bench.ClosedLoop}, bench.QuorumQueue
		s.Publishers.ConfirmWindow, s.Duration = 50, seconds(4)
	})
	slow := provoked(t, at, s, nil)
	wantVerdict(t, slow, bench.DiskBound, "raftCommitLatency", "diskWriteAwait")
	keep(t, s, slow)
	fast := provoked(t, at, quick("SlowDiskTransient", func(s *bench.Scenario) {
		s.Load, s.Message.Persistent = bench.Load{Mode: bench.ClosedLoop}, false
		s.Publishers.ConfirmWindow, s.Duration = 50, seconds(4)
	}), nil)
	if fast.Figures.Throughput < 2*slow.Figures.Throughput {
		t.Errorf("%.0f messages/s, and without the disk %.0f", slow.Figures.Throughput, fast.Figures.Throughput)
	}
	if v := fast.Verdict; v.Bottleneck == bench.DiskBound {
		t.Errorf("transient messages are limited by the disk: %+v", v.Evidence)
	}
}

// A broker that may use half a CPU is limited by that, and one with the whole machine is faster.
func TestVerdictThrottledCPU(t *testing.T) {
	t.Parallel()
	flatOut := quick("ThrottledCPU", func(s *bench.Scenario) {
		s.Description = "a broker that may use half a CPU, RabbitMQ " + versions[1]
		s.Load, s.Duration = bench.Load{Mode: bench.ClosedLoop}, seconds(4)
	})
	half := provoked(t, ownBroker(t, versions[1], "cpu", "--cpus", "0.5"), flatOut, nil)
	wantVerdict(t, half, bench.BrokerCPUBound, "cpuThrottled")
	keep(t, flatOut, half)
	if !*long {
		return
	}
	flatOut.Name = "AllCPUs"
	if all := provoked(t, realBroker(t, versions[1]), flatOut, nil); all.Figures.Throughput < 1.3*half.Figures.Throughput {
		t.Errorf("%.0f messages/s with half a CPU, %.0f with all", half.Figures.Throughput, all.Figures.Throughput)
	}
}

// Eight publishers to one classic queue are limited by its process; the broker holds them back while cores are left.
func TestVerdictQueueProcess(t *testing.T) {
	onBoth(t, func(t *testing.T, at *brokers.Broker) {
		flatOut := func(name string, queues int) (bench.Scenario, bench.Run) {
			s := quick(name+strings.ReplaceAll(at.Version, ".", ""), func(s *bench.Scenario) {
				s.Description = "eight publishers without confirms, RabbitMQ " + at.Version
				s.Load = bench.Load{Mode: bench.ClosedLoop}
				s.Publishers.Count, s.Publishers.ConfirmWindow, s.Queues.Count = 8, 0, queues
				s.Consumers.Count, s.Consumers.AckEvery, s.Duration = 4, 50, seconds(4)
			})
			return s, provoked(t, at, s, nil)
		}
		s, one := flatOut("OneQueue", 1)
		wantVerdict(t, one, bench.QueueProcessBound, "cpu")
		keep(t, s, one)
		if told := slices.ContainsFunc(one.Broker, func(s bench.Sample) bool {
			return s.ConnectionsInFlow != nil && s.ChannelsInFlow != nil && s.QueuesInFlow != nil
		}); !told {
			t.Error("nobody says what is in flow")
		}
		if *long {
			_, four := flatOut("FourQueues", 4)
			t.Logf("the counter-experiment: %.0f messages/s with one queue, %.0f with four", one.Figures.PublishedPerSecond, four.Figures.PublishedPerSecond)
		}
	})
}

// Small windows and prefetches, slow handlers and a generator without CPU are named, and more of what lacks makes it faster.
func TestVerdictsOfClients(t *testing.T) {
	if !*long {
		t.Skip("the broker needs cores that no other test uses, or they are what it lacks: make load-long")
	}
	at := realBroker(t, versions[1])

	// The broker updates a queue's message counts every 5 s, and reports zeros until the first update. Each backlog
	// must last for several updates even on a fast machine, or the verdict has no evidence that messages are waiting.
	drained := func(messages int64, prefetch, consumers int, latency time.Duration) func(*bench.Scenario) {
		return func(s *bench.Scenario) {
			s.Load, s.Backlog = bench.Load{Mode: bench.ClosedLoop}, &bench.Backlog{Messages: messages}
			s.Consumers.Prefetch, s.Consumers.Count, s.Consumers.Latency = prefetch, consumers, bench.Duration(latency)
			s.Duration = seconds(20)
		}
	}
	window := func(n int) func(*bench.Scenario) {
		return func(s *bench.Scenario) {
			s.Load, s.Publishers.ConfirmWindow, s.Duration = bench.Load{Mode: bench.ClosedLoop}, n, seconds(4)
		}
	}
	for _, c := range []struct {
		name, why    string
		want         bench.Bottleneck
		rows         []string
		change, more func(*bench.Scenario)
	}{
		{"WindowOfOne", "each message waits for its confirm", bench.ConfirmWindowBound, []string{"client.windowUse", "client.windowWait"}, window(1), window(4)},
		{"PrefetchOfOne", "one message at a time", bench.PrefetchBound, []string{"messagesReady", "prefetchUse"}, drained(500_000, 1, 2, 0), drained(500_000, 4, 2, 0)},
		{"SlowHandlers", "two consumers with a handler of 20 ms", bench.ConsumerBound, []string{"messagesReady", "client.handler"}, drained(1200, 10, 2, 20*time.Millisecond), drained(1200, 10, 4, 20*time.Millisecond)},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := quick(c.name, c.change)
			s.Description = c.why + ", RabbitMQ " + at.Version
			few := provoked(t, at, s, nil)
			wantVerdict(t, few, c.want, c.rows...)
			keep(t, s, few)
			if more := provoked(t, at, quick(c.name+"More", c.more), nil); more.Figures.Throughput < 1.2*few.Figures.Throughput {
				t.Errorf("%.0f messages/s, and with more %.0f", few.Figures.Throughput, more.Figures.Throughput)
			}
		})
	}
	t.Run("StarvedGenerator", func(t *testing.T) {
		busy, stop := context.WithCancel(t.Context())
		defer stop()
		for range 8 * runtime.GOMAXPROCS(0) {
			go func() {
				for busy.Err() == nil { // it asks for all that there is
				}
			}()
		}
		s := quick("StarvedGenerator", func(s *bench.Scenario) {
			s.Description, s.Duration = "other threads have the generator's cores, RabbitMQ "+at.Version, seconds(4)
		})
		run := provoked(t, at, s, func(b *load.Benchmark) {
			b.OnProgress = func(_ bench.Scenario, _ int, p load.Progress) {
				if p.Phase == bench.PhaseFlush {
					stop()
				}
			}
		})
		wantVerdict(t, run, bench.GeneratorBound, "generator.schedulingDelay")
		keep(t, s, run)
	})
}

// An alarm that is raised during a run is the verdict, whatever it is an alarm of; with the limits of before there is none.
func TestVerdictAlarm(t *testing.T) {
	at := realBroker(t, versions[0])
	for _, test := range []struct {
		name, row string
		raise, of []string
	}{
		{"MemoryAlarm", "memoryAlarm", []string{"set_vm_memory_high_watermark", "0.000001"}, []string{"set_vm_memory_high_watermark", "0.6"}},
		{"DiskAlarm", "diskAlarm", []string{"set_disk_free_limit", "100000GB"}, []string{"set_disk_free_limit", "50MB"}},
	} {
		t.Run(test.name, func(t *testing.T) {
			ctl := func(arguments []string) error {
				_, err := at.Run(append([]string{"rabbitmqctl"}, arguments...)...)
				return err
			}
			done := make(chan error, 1)
			s := quick(test.name, func(s *bench.Scenario) {
				s.Description = "the alarm is raised in the steady part, RabbitMQ " + at.Version
				s.Load = bench.Load{Mode: bench.ClosedLoop}
				s.Duration = seconds(60)
			})
			raised := false
			run := provoked(t, at, s, func(b *load.Benchmark) {
				b.OnProgress = func(_ bench.Scenario, _ int, p load.Progress) {
					if p.Phase == bench.PhaseSteady && !raised {
						raised = true
						go func() { done <- ctl(test.raise) }()
					}
				}
			})
			if !raised {
				t.Fatalf("the run ended before its steady part: %+v", run.Events)
			}
			if err := <-done; err != nil {
				t.Error(err)
			}
			wantVerdict(t, run, bench.AlarmBound, test.row)
			keep(t, s, run)
			if run.Validity.Valid {
				t.Error("the run is valid")
			}
			if err := ctl(test.of); err != nil {
				t.Fatal(err)
			}
			wantDanger(t, apiOf(t, at), "", false)
			if !*long {
				return
			}
			calm := provoked(t, at, quick("Calm", nil), nil)
			if v := calm.Verdict; v.Bottleneck == bench.AlarmBound || slices.Contains(v.Others, bench.AlarmBound) {
				t.Errorf("without the alarm the verdict is %s by %v", v.Bottleneck, rowsOf(v))
			}
		})
	}
}
