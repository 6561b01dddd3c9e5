//go:build broker && (!suite || suite_isolation_long)

package migration

import (
	"context"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/test/brokers"
)

const (
	// window is how long a burst or an alarm lasts.
	window = 20 * time.Second
	// spillQueues of class b get spillRate messages of 64 KiB a second each during a stop. Their open limits add up to more than a
	// volume, so only the operator can keep them from filling it.
	spillQueues, spillRate = 8, 20
)

// calmLasts is how long class a is measured before a fault. No assertion depends on that.
func calmLasts() time.Duration {
	if *measure {
		return window
	}
	return 4 * time.Second
}

// stopLasts is longer than class a's messages for b need to fill a volume. A measurement has no spill, which would change the load.
func stopLasts() time.Duration {
	if *measure {
		return 160 * time.Second
	}
	return 80 * time.Second
}

var (
	// smallNode has a volume of 1 GiB and one scheduler. cappedNode also has half a CPU.
	smallNode  = []string{"--disk-mib", "1024", "--erl-args", "+S 1:1"}
	cappedNode = append([]string{"--cpus", "0.5"}, smallNode...)
)

// stream publishes confirmed messages to a queue at a fixed rate, and notes which of them a consumer receives, and when.
type stream struct {
	queue      string
	rate, size int

	mu        sync.Mutex
	confirmed map[int64]bool
	// delays are those of the received messages, by the time at which each was due, in Unix nanoseconds.
	delays map[int64]time.Duration
}

func newStream(queue string, rate, size int) *stream {
	return &stream{queue: queue, rate: rate, size: size, confirmed: map[int64]bool{}, delays: map[int64]time.Duration{}}
}

func (s *stream) publish(ctx context.Context, v *tenant) {
	channel, done := v.channel()
	must(v.t, channel.Confirm(false))
	confirms, body := make(chan func(), 500), make([]byte, s.size)
	go func() {
		for wait := range confirms {
			wait()
		}
		done()
	}()
	defer close(confirms)
	for due := time.Now(); sleep(ctx, time.Until(due)); due = due.Add(time.Second / time.Duration(s.rate)) {
		id := due.UnixNano()
		confirm, err := channel.PublishWithDeferredConfirm("ev", s.queue, false, false,
			amqp.Publishing{DeliveryMode: amqp.Persistent, MessageId: strconv.FormatInt(id, 10), Body: body})
		if err != nil {
			if ctx.Err() == nil {
				v.t.Logf("the publisher of %s has failed: %v", s.queue, err)
			}
			return
		}
		confirms <- func() {
			if confirm.Wait() {
				s.mu.Lock()
				s.confirmed[id] = true
				s.mu.Unlock()
			}
		}
	}
}

// consume returns a function that stops the consumer.
func (s *stream) consume(v *tenant) (stop func()) {
	channel, done := v.channel()
	must(v.t, channel.Qos(200, 0, false))
	deliveries, err := channel.Consume(s.queue, "", false, false, false, false, nil)
	must(v.t, err)
	go func() {
		for d := range deliveries {
			id, _ := strconv.ParseInt(d.MessageId, 10, 64)
			s.mu.Lock()
			if s.delays[id] == 0 {
				s.delays[id] = time.Since(time.Unix(0, id))
			}
			s.mu.Unlock()
			_ = d.Ack(false) // it fails when the consumer stops, and the message then returns
		}
	}()
	return done
}

// behind counts the messages that were confirmed before a time, and have not been received.
func (s *stream) behind(before time.Time) (n int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for id := range s.confirmed {
		if id < before.UnixNano() && s.delays[id] == 0 {
			n++
		}
	}
	return n
}

// figures returns the messages per second that were due and received within a period, and their P99.
func (s *stream) figures(from, to time.Time) (rate float64, p99 time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	var all []time.Duration
	for id, delay := range s.delays {
		if due := time.Unix(0, id); due.After(from) && due.Add(delay).Before(to) {
			all = append(all, delay)
		}
	}
	if slices.Sort(all); len(all) > 0 {
		p99 = all[len(all)*99/100]
	}
	return float64(len(all)) / to.Sub(from).Seconds(), p99
}

// neighbours are the applications of classes a and b. Those of a publish to a queue of their own, and to one of b.
type neighbours struct {
	t          *testing.T
	a, b       *tenant
	own, cross *stream
	spills     []*stream
	stopB      func()
	// restarted prepares the broker of class b after its restart.
	restarted func(*brokers.Broker)
	// alarms are the faults during which the cluster of class a had one.
	alarms []string
	// throughput and p99 are the ratios of each fault to the calm before it.
	throughput, p99 map[string][]float64
}

func declareNeighbours(v *tenant) {
	v.exchange("ev", "direct", nil)
	for _, name := range []string{"a.own", "b.cross", "b.burst"} {
		v.queue(name, table{"x-queue-type": "quorum"}, "ev", name)
	}
	for i := range spillQueues {
		v.queue(spillQueue(i), table{"x-queue-type": "quorum"}, "ev", spillQueue(i))
	}
}

func spillQueue(i int) string { return fmt.Sprint("b.spill-", i) }

// behind counts the messages for b that were confirmed before a time, and have not been received.
func (n *neighbours) behind(before time.Time) int {
	missing := n.cross.behind(before)
	for _, s := range n.spills {
		missing += s.behind(before)
	}
	return missing
}

func startNeighbours(t *testing.T, a, b *tenant) *neighbours {
	n := &neighbours{t: t, a: a, b: b, own: newStream("a.own", 500, 1<<10), cross: newStream("b.cross", 100, 64<<10),
		throughput: map[string][]float64{}, p99: map[string][]float64{}}
	n.own.consume(a)
	n.stopB = n.cross.consume(b)
	go n.own.publish(t.Context(), a)
	go n.cross.publish(t.Context(), a)
	t.Cleanup(func() {
		median := func(all []float64) float64 { return slices.Sorted(slices.Values(all))[len(all)/2] }
		for _, fault := range slices.Sorted(maps.Keys(n.p99)) {
			t.Logf("%s, medians: throughput %.2f; P99 %.2f of %.2f", fault, median(n.throughput[fault]), median(n.p99[fault]), n.p99[fault])
		}
	})
	sleep(t.Context(), calmLasts())
	return n
}

// stalled returns how long some task of the machine has waited for a resource; 0 if the kernel does not report it.
func stalled(what string) time.Duration {
	text, _ := os.ReadFile("/proc/pressure/" + what)
	some, _, _ := strings.Cut(string(text), "\n")
	_, total, _ := strings.Cut(some, "total=")
	microseconds, _ := strconv.ParseInt(total, 10, 64)
	return time.Duration(microseconds) * time.Microsecond
}

// watch measures class a for a time, or until its cluster has had an alarm for as long as a calm lasts.
func (n *neighbours) watch(fault string, lasts time.Duration) (rate float64, p99 time.Duration) {
	from, api := time.Now(), admin(n.t, n.a.at)
	cpu, disk, backlog := stalled("cpu"), stalled("io"), 0
	for end := from.Add(lasts); time.Now().Before(end) && sleep(n.t.Context(), 2*time.Second); {
		nodes, err := api.Nodes(n.t.Context())
		failed := err != nil // a volume can fill before the broker has raised its alarm
		if (failed || (nodes[0].DiskAlarm != nil && (*nodes[0].DiskAlarm || *nodes[0].MemoryAlarm))) && !slices.Contains(n.alarms, fault) {
			n.t.Logf("%s: the cluster of class a has an alarm, or has failed (%v)", fault, err)
			n.alarms, end = append(n.alarms, fault), time.Now().Add(calmLasts())
		}
		backlog = max(backlog, n.behind(time.Now()))
	}
	if took := time.Since(from); cpu > 0 {
		n.t.Logf("%s: tasks waited for a CPU %d%% of the time, and for the disk %d%%; up to %d messages for b were under way", fault,
			100*(stalled("cpu")-cpu)/took, 100*(stalled("io")-disk)/took, backlog)
	}
	return n.own.figures(from, time.Now())
}

// endure compares class a during a fault with the calm just before, and then waits until b has every confirmed message.
func (n *neighbours) endure(fault string, lasts time.Duration, begin func() (end func())) {
	calm, calmP99 := n.watch("calm", calmLasts())
	end := begin()
	rate, p99 := n.watch(fault, lasts)
	end()
	ended := time.Now()
	n.throughput[fault], n.p99[fault] = append(n.throughput[fault], rate/calm), append(n.p99[fault], p99.Seconds()/calmP99.Seconds())
	until(n.t, "class b has its messages", func() bool {
		return sleep(n.t.Context(), time.Second) && n.behind(time.Now().Add(-time.Second)) == 0
	})
	n.t.Logf("%s: alarm %t; throughput %.2f (%.0f against %.0f per second); P99 %.2f (%s against %s); %d messages for b are missing", fault,
		slices.Contains(n.alarms, fault), rate/calm, rate, calm, p99.Seconds()/calmP99.Seconds(), p99.Round(100*time.Microsecond),
		calmP99.Round(100*time.Microsecond), n.behind(ended))
	sleep(n.t.Context(), calmLasts()/4)
}

// overrun stops class b until the cluster of class a has an alarm. It does not wait for a recovery, because the volume may be full.
func (n *neighbours) overrun() {
	began := time.Now()
	n.stop()
	n.watch("stopped", 4*stopLasts())
	rate, _ := n.own.figures(time.Now().Add(-calmLasts()/2), time.Now())
	n.t.Logf("stopped: an alarm after %s, with %d messages for b; then %.0f messages of a per second",
		(time.Since(began) - calmLasts()).Round(time.Second), n.behind(time.Now()), rate)
	if !slices.Contains(n.alarms, "stopped") {
		n.t.Error("class a had no alarm, so the volume is too large to prove anything")
	}
}

// burst publishes and consumes as fast as a broker confirms.
func (v *tenant) burst() (end func()) {
	ctx, cancel := context.WithCancel(v.t.Context())
	burst := newStream("b.burst", 1_000_000, 1<<10)
	stop := burst.consume(v)
	go burst.publish(ctx, v)
	return func() { cancel(); stop() }
}

func (n *neighbours) memoryAlarm() (end func()) {
	set := func(watermark string) {
		_, err := n.b.at.Run("rabbitmqctl", "set_vm_memory_high_watermark", watermark)
		must(n.t, err)
	}
	set("0.0001")
	return func() { set("0.4") }
}

// stop stops the consumer of class b, and its cluster if it has its own.
func (n *neighbours) stop() (end func()) {
	if n.stopB(); n.b.at != n.a.at {
		must(n.t, n.b.at.Kill())
	}

	spilling, endSpill := context.WithCancel(n.t.Context())
	for i := 0; i < spillQueues && !*measure; i++ {
		s := newStream(spillQueue(i), spillRate, 64<<10)
		n.spills = append(n.spills, s)
		go s.publish(spilling, n.a)
	}

	return func() {
		endSpill()
		if n.b.at != n.a.at {
			must(n.t, n.b.at.Restart())
			n.restarted(n.b.at)
		}
		n.stopB = n.cross.consume(n.b)
		for _, s := range n.spills {
			s.consume(n.b)
		}
	}
}

// TestIsolation measures class a while class b bursts, has a memory alarm and is stopped: on one cluster, after a split, and after a split
// whose budget is out of reach. It fails if class a has an alarm with the default budget, or none in the other two.
func TestIsolation(t *testing.T) {
	if !*long {
		t.Skip("takes a quiet machine: make isolation-long")
	}
	t.Run("split", func(t *testing.T) {
		shareTheMachine(t)
		n, m := splitNeighbours(t)

		// The stop comes first, so that it finds the limits open and the operator at its longest interval.
		n.endure("stopped", stopLasts(), n.stop)
		if *measure {
			n.measureBesideAStranger()
		} else {
			n.endure("burst", window, n.b.burst)
			n.endure("memory alarm", window, n.memoryAlarm)
		}
		if len(n.alarms) > 0 {
			t.Fatalf("class a had alarms: %q", n.alarms)
		}
		m.warns("have rejected, dropped or expired")

		t.Log("without a budget:")
		m.edit(func(o *v1alpha1.ClusterSplit) { o.Spec.Classes[0].RelayBudget = new(resource.MustParse("100Ti")) })
		m.warns(tooSmall)
		n.overrun()
	})
	t.Run("one cluster", func(t *testing.T) {
		shareTheMachine(t)
		t.Run("running", func(t *testing.T) {
			n := oneCluster(t)
			n.endure("burst", window, n.b.burst)
			n.endure("memory alarm", window, n.memoryAlarm)
		})

		// It needs a new broker: the statistics would still show the memory alarm.
		t.Run("stopped", func(t *testing.T) { oneCluster(t).overrun() })
	})
	if *measure {
		t.Run("own cores", measureOnOwnCores)
	}
}

// shareTheMachine lets scenarios run at once, unless their figures are to be published.
func shareTheMachine(t *testing.T) {
	if !*measure {
		t.Parallel()
	}
}

// measureBesideAStranger repeats the faults. Bursts of a broker outside the split show what the shared cores and disk contribute.
func (n *neighbours) measureBesideAStranger() {
	stranger := newTenant(n.t, startNode(n.t, "4.3.6", "isolation-stranger", nil, cappedNode...), "isolation")
	declareNeighbours(stranger)

	for range 3 {
		n.endure("burst", window, n.b.burst)
		n.endure("burst outside the split", window, stranger.burst)
		n.endure("memory alarm", window, n.memoryAlarm)
	}
}

// measureOnOwnCores repeats the split with two brokers that share neither a core nor a disk, as on separate hosts.
func measureOnOwnCores(t *testing.T) {
	n, _ := splitNeighbours(t, "--tmpfs")
	pin(t, n.a.at, 0)
	pin(t, n.b.at, 1)
	for range 3 {
		n.endure("burst", window, n.b.burst)
		n.endure("no fault", window, func() func() { return func() {} }) // shows how much two calm windows differ
		n.endure("memory alarm", window, n.memoryAlarm)
	}
	if n.endure("stopped", stopLasts(), n.stop); len(n.alarms) > 0 {
		t.Errorf("class a had alarms: %q", n.alarms)
	}
}

func oneCluster(t *testing.T) *neighbours {
	v := newTenant(t, startNode(t, "4.3.6", nameOf(t), nil, smallNode...), "isolation")
	declareNeighbours(v)
	return startNeighbours(t, v, v)
}

// pin binds all threads of a broker's process group to one core.
func pin(t *testing.T, b *brokers.Broker, core int) {
	script := fmt.Sprintf("for pid in $(pgrep -g %d); do taskset --all-tasks --pid --cpu-list %d $pid && cat /proc/$pid/comm; done", b.PID, core)
	if out, _ := exec.CommandContext(t.Context(), "sh", "-c", script).CombinedOutput(); !strings.Contains(string(out), "beam") {
		t.Fatalf("the Erlang VM of %s was not pinned: %s", b.Name, out)
	}
}

const tooSmall = "has too little disk space for its relay budget"

func splitNeighbours(t *testing.T, arguments ...string) (*neighbours, *mesh) {
	l := layout{source: "4.3.6", target: "4.3.6", plugins: split.LinkPlugins(), sourcePlugins: split.ShovelPlugins,
		arguments: map[string][]string{"a": slices.Concat(smallNode, arguments), "b": slices.Concat(cappedNode, arguments)}}
	m := l.start(t, "iso-"+nameOf(t), v1alpha1.SplitClass{Name: "a", Queues: []string{`^a\.`}},
		v1alpha1.SplitClass{Name: "b", Queues: []string{`^b\.`}})
	m.operator.Kill()
	m.settings.Poll = 30 * time.Second // the default
	m.program.start()
	from := newTenant(t, m.brokers[source], "isolation")
	must(t, from.api.PermitAll(t.Context(), m.brokers[source].Username, from.vhost))
	declareNeighbours(from)
	m.apply()
	m.approve()
	m.awaitTrue(v1alpha1.ConditionMoved, v1alpha1.ConditionReady)
	for _, b := range m.object.Status.Relays.Budgets {
		t.Logf("%s has a budget of %d MiB", b.Cluster, *b.Bytes>>20)
	}
	n := startNeighbours(t, m.on("a", from), m.on("b", from))
	n.restarted = func(b *brokers.Broker) { m.introduce(b) }
	if warnings := strings.Join(m.object.Status.Relays.Warnings, "\n"); strings.Contains(warnings, tooSmall) {
		t.Errorf("the default budget has the warnings %q", warnings)
	}
	return n, m
}
