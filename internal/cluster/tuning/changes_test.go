package tuning

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// loaded is a cluster of one node under load, which an operator reconciles every 30 seconds.
type loaded struct {
	now     time.Time
	sight   Sight
	silent  bool
	tracker Tracker
	log     ChangeLog
	writes  int
	// rate is in messages per second, and cpus is what the node uses.
	rate, cpus          float64
	messages, cpu, wall int64
}

func newLoaded() *loaded {
	return &loaded{now: morning, rate: 1000, cpus: 0.5, sight: Sight{Values: v1alpha1.TrackedValues{
		CPULimit: "2", MemoryLimit: "4Gi", Schedulers: "2", Replicas: "1", Version: "4.3.6", ReplicationPolicy: "none",
	}}}
}

func (l *loaded) run(minutes int) {
	for range 2 * minutes {
		l.now = l.now.Add(30 * time.Second)
		l.messages, l.cpu, l.wall = l.messages+int64(30*l.rate), l.cpu+int64(30_000*l.cpus), l.wall+30_000
		sight := l.sight
		sight.Nodes = map[string]broker.Runtime{"a": {Published: new(l.messages), Delivered: new(l.messages), CPUTime: new(l.cpu), WallTime: new(l.wall)}}
		if sight.InFlux || l.silent {
			sight = Sight{InFlux: sight.InFlux}
		}
		l.tracker = l.tracker.With(sight, l.now)
		next := NextChanges(l.log, l.tracker, sight, l.now)
		if !equality.Semantic.DeepEqual(next, l.log) {
			l.writes++
		}
		l.log = next
	}
}

// roll restarts the node, with the values that the test has set.
func (l *loaded) roll(minutes int) {
	l.sight.InFlux = true
	l.run(minutes)
	l.sight.InFlux, l.messages, l.cpu, l.wall = false, 0, 0, 0
}

func (l *loaded) restartOperator() { l.tracker = Tracker{} }

func TestChangesAreMeasured(t *testing.T) {
	const same = "published 1000/s -> 1000/s, CPU per message 250µs -> 250µs"
	memory := func(l *loaded, limit string) { l.sight.Values.MemoryLimit = limit; l.roll(3) }
	for name, c := range map[string]struct {
		story func(*loaded)
		want  []string // the start of each entry, ten minutes after the story
	}{
		"a restart is no change": {func(l *loaded) { l.roll(3) }, nil},
		"the same load costs less": {
			func(l *loaded) { l.sight.Values.ReplicationPolicy, l.cpus = "a: HATwo", 0.25 },
			[]string{"replicationPolicy none a: HATwo Compared []: published 1000/s -> 1000/s, CPU per message 250µs -> 125µs"},
		},
		"a saturated node gets CPUs, and its schedulers follow": {
			func(l *loaded) {
				l.cpus = 1.8
				l.run(6)
				l.sight.Values.CPULimit, l.sight.Values.Schedulers, l.rate = "4", "4", 2000
				l.roll(3)
			},
			[]string{"cpuLimit 2 4 Compared []: published 1000/s -> 2000/s, CPU per message 900µs -> 450µs"},
		},
		"the clients send more": {
			func(l *loaded) { l.sight.Values.Replicas, l.rate = "3", 1300; l.roll(3) },
			[]string{"replicas 1 3 NotComparable []: not comparable: the load differed (published 1000/s -> 1300/s)"},
		},
		"the clients stop": {
			func(l *loaded) { l.sight.Values.Schedulers, l.rate = "1", 0; l.roll(3) },
			[]string{"schedulers 2 1 NotComparable []: not comparable: a window had no traffic"},
		},
		"two changes at once": {
			func(l *loaded) { l.sight.Values.Version = "4.3.7"; memory(l, "8Gi") },
			[]string{
				"memoryLimit 4Gi 8Gi Overlapped [version]: overlapped with version; together: " + same,
				"version 4.3.6 4.3.7 Overlapped [memoryLimit]: overlapped with memoryLimit; together: " + same,
			},
		},
		"a change before the last one is measured": {
			func(l *loaded) { memory(l, "8Gi"); l.run(4); l.sight.Values.Version = "4.3.7"; l.roll(3) },
			[]string{
				"version 4.3.6 4.3.7 Overlapped [memoryLimit]: overlapped with memoryLimit; together: " + same,
				"memoryLimit 4Gi 8Gi Overlapped [version]: version changed before this change was measured",
			},
		},
		"one change after the other": {
			func(l *loaded) { memory(l, "8Gi"); l.run(8); memory(l, "4Gi") },
			[]string{"memoryLimit 8Gi 4Gi Compared []: " + same, "memoryLimit 4Gi 8Gi Compared []: " + same},
		},
		"the scheduler search keeps a count meanwhile": {
			func(l *loaded) {
				memory(l, "8Gi")
				l.log.Changes = []v1alpha1.TuningChange{{Name: Schedulers, Verdict: v1alpha1.ChangeKept, MeasuredAt: wholeSecond(l.now)}}
			},
			[]string{"memoryLimit 4Gi 8Gi Overlapped [schedulers]", "schedulers"},
		},
		"the operator restarts during the rolling update, and after it": {
			func(l *loaded) { l.roll(1); l.restartOperator(); memory(l, "8Gi"); l.run(4); l.restartOperator() },
			[]string{"memoryLimit 4Gi 8Gi Compared []: " + same},
		},
		"the operator restarts just before the change": {
			func(l *loaded) { l.restartOperator(); memory(l, "8Gi") },
			[]string{"memoryLimit 4Gi 8Gi NotMeasured []: no settled window before the change"},
		},
		"the operator is away for hours after the change": {
			func(l *loaded) { memory(l, "8Gi"); l.run(3); l.now = l.now.Add(3 * time.Hour); l.restartOperator() },
			[]string{"memoryLimit 4Gi 8Gi NotMeasured []: no five settled minutes within an hour of the change: pods restarted, or the operator"},
		},
		"the cluster was stopped for days": {
			func(l *loaded) { l.roll(48 * 60); memory(l, "8Gi") },
			[]string{"memoryLimit 4Gi 8Gi NotMeasured []: no settled window before the change"},
		},
		"an alarm does not end": {
			func(l *loaded) { memory(l, "8Gi"); l.sight.Disturbance = "an alarm"; l.run(60) },
			[]string{"memoryLimit 4Gi 8Gi NotMeasured []: no five settled minutes within an hour of the change: an alarm"},
		},
		"a disturbance and a node's restart are left out": {
			func(l *loaded) {
				memory(l, "8Gi")
				l.sight.Disturbance, l.cpus = "a Benchmark", 2
				l.run(10)
				l.sight.Disturbance, l.cpus = "", 0.5
				l.run(4)
				l.messages, l.cpu, l.wall = 0, 0, 0
			},
			[]string{"memoryLimit 4Gi 8Gi Compared []: " + same},
		},
		"samples are missed": {
			func(l *loaded) { memory(l, "8Gi"); l.run(4); l.silent = true; l.run(2); l.silent = false },
			[]string{"memoryLimit 4Gi 8Gi Compared []: " + same},
		},
		"a value that is unknown has not changed": {func(l *loaded) { l.sight.Values.ReplicationPolicy = "" }, nil},
		"a window in which the value was unknown is not its before": {
			func(l *loaded) {
				l.sight.Values.ReplicationPolicy = ""
				l.run(10)
				l.sight.Values.ReplicationPolicy = "a: Quorum"
			},
			[]string{"replicationPolicy none a: Quorum NotMeasured"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLoaded()
			l.run(10)
			c.story(l)
			l.run(10)
			var got []string
			for _, change := range l.log.Changes {
				got = append(got, change.Name)
				if e := change.Effect; e != nil {
					got[len(got)-1] += fmt.Sprintf(" %s %s %s %v: %s", change.From, change.To, e.Outcome, e.OverlappedWith, change.Reason)
				}
			}
			if !slices.EqualFunc(got, c.want, strings.HasPrefix) || l.log.Baseline.Window != nil {
				t.Errorf("got\n%s\nwant\n%s\nand the baseline %+v", strings.Join(got, "\n"), strings.Join(c.want, "\n"), l.log.Baseline)
			}
			writes := l.writes
			for i := range 30 {
				l.rate, l.cpus, l.silent = float64(100*i), float64(i%3), i%7 == 0
				l.run(3)
			}
			l.restartOperator()
			l.run(10)
			if l.writes != writes {
				t.Errorf("%d writes in steady state", l.writes-writes)
			}
		})
	}
}

func TestChangesAndSamplesAreBounded(t *testing.T) {
	l := newLoaded()
	for i := range 15 {
		l.sight.Values.Replicas = strconv.Itoa(i + 1)
		l.run(30)
	}
	if got := l.log.Changes; len(got) != changesKept || got[0].To != "15" {
		t.Errorf("got %+v", got)
	}
	sight := Sight{Values: l.sight.Values, Nodes: map[string]broker.Runtime{"a": {}}}
	for i := range 1000 {
		l.tracker = l.tracker.With(sight, l.now.Add(time.Duration(i)*time.Second))
	}
	if n := len(l.tracker.samples); n > int(WindowTime/sampleGap)+2 {
		t.Errorf("%d samples are kept", n)
	}
}

func TestWindowOf(t *testing.T) {
	node := func(n int64) broker.Runtime {
		return broker.Runtime{
			Published: new(1000 * n), Delivered: new(3000 * n), CPUTime: new(50_000 * n), WallTime: new(100_000 * n),
			RunQueue: new(2 * n), Backlog: new(10 * n), SentToPeers: map[string]int64{"peer": 500 * n, fmt.Sprint("cli-", n): 7},
		}
	}
	for name, c := range map[string]struct {
		limit string
		edit  func(*broker.Runtime)
		want  string // published, delivered, CPU percent, run queue, bytes, backlog, CPU per message
	}{
		"all is reported":    {"2", func(*broker.Runtime) {}, "20 60 25 6 10 30 12.5ms"},
		"no CPU limit":       {"none", func(*broker.Runtime) {}, "20 60 ? 6 10 30 12.5ms"},
		"no message counter": {"2", func(r *broker.Runtime) { r.Published = nil }, "? 60 25 6 10 30 ?"},
		"a counter is reset": {"2", func(r *broker.Runtime) { r.Delivered = new(int64) }, "20 ? 25 6 10 30 ?"},
		"no CPU time":        {"2", func(r *broker.Runtime) { r.CPUTime = nil }, "20 60 ? 6 10 30 ?"},
		"no gauges or peers": {"2", func(r *broker.Runtime) { r.RunQueue, r.Backlog, r.SentToPeers = nil, nil, nil }, "20 60 25 ? ? ? 12.5ms"},
	} {
		last := node(2)
		c.edit(&last)
		w := WindowOf([]Sample{
			{morning, map[string]broker.Runtime{"a": node(1), "b": node(1)}},
			{morning.Add(100 * time.Second), map[string]broker.Runtime{"a": node(2), "b": last}},
		}, c.limit)
		got := ""
		for _, figure := range []*int64{w.PublishedPerSecond, w.DeliveredPerSecond, w.CPUPercent, w.RunQueue, w.InterNodeBytesPerSecond, w.Backlog} {
			if figure == nil {
				got += "? "
			} else {
				got += fmt.Sprint(*figure, " ")
			}
		}
		if w.CPUPerMessage == nil {
			got += "?"
		} else {
			got += w.CPUPerMessage.Duration.String()
		}
		if got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestTheSearchIgnoresMeasuredChanges(t *testing.T) {
	f := Searching{BusyCPUs: new(8.0)}
	f.Spec.Resources.Limits.CPU.Set(8)
	f.Spec.Erlang.Schedulers.Mode = v1alpha1.SchedulersAuto
	f.Before = NextSearch(f, morning).Search
	f.Before.Trying, f.Before.Steps = nil, 1
	f.Changes = []v1alpha1.TuningChange{{Name: Schedulers, From: "8", To: "16", Verdict: v1alpha1.ChangeTakenBack}}
	want := NextSearch(f, morning).Search
	f.Changes = slices.Insert(f.Changes, 0, v1alpha1.TuningChange{Name: "replicas", From: "3", To: "5", Verdict: v1alpha1.ChangeKept, Effect: &v1alpha1.ChangeEffect{}})
	if got := NextSearch(f, morning).Search; want.Trying == nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
