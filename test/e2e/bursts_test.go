//go:build e2e && (!suite || suite_split_long)

package e2e_test

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/warren-mq/warren/test/applications/ledger"
	"github.com/warren-mq/warren/test/bench/figures"
)

const (
	// window in which latencies are measured; a burst takes longer.
	window = 40 * time.Second
	// bursting is the class that has bursts.
	bursting = "analytics"
	// unchanged is how many times as long the P99 of others may be in a burst and still count as the same.
	unchanged = 1.2
)

// isolation is what a burst of one class does to the others.
type isolation struct {
	s     *wholeSplit
	where string
	// calm and burst are P99s by class, from when a message was to be published until a consumer had it.
	calm, burst map[string]figures.Series
	// idle share of the machine, and messages of each burst.
	idle, sent figures.Series
}

// bursts measures it. All that runs has CPU limits, which are less than the machine has together: nobody waits for the machine, as the notes show, but for
// the broker. Brokers may use 1.2 CPUs before and after, as one cluster and as four.
func (s *wholeSplit) bursts(where string, goal figures.Goal) {
	if *rounds == 0 {
		return
	}
	m := &isolation{s: s, where: where, calm: map[string]figures.Series{}, burst: map[string]figures.Series{}}
	for round := range *rounds {
		m.measure(fmt.Sprint("calm ", round), m.calm)
		job := fmt.Sprintf("burst-%d", time.Now().Unix())
		s.apply("burst.yaml", map[string]string{"NAME": job, "QUEUES": strings.Join(burstQueues(), " ")})
		s.kubectl("wait", "--for=jsonpath={.status.ready}=1", "job/"+job, "--timeout", "2m")
		m.measure(fmt.Sprint("burst ", round), m.burst)
		s.kubectl("wait", "--for=condition=complete", "job/"+job, "--timeout", "10m")
		n, err := strconv.ParseFloat(s.kubectl("logs", "job/"+job), 64)
		if err != nil {
			s.t.Error(err)
		}
		m.sent = append(m.sent, n)
		time.Sleep(5 * time.Second) // what the brokers have to clear away is of the burst
	}
	m.tell(goal)
}

// measure one window.
func (m *isolation) measure(what string, into map[string]figures.Series) {
	m.s.t.Helper()
	name := m.where + " " + what
	before := cpuTimes()
	m.s.order(func(o *ledger.Orders) { o.Window = name })
	time.Sleep(window)
	m.s.order(func(o *ledger.Orders) { o.Window = "" })
	m.idle = append(m.idle, cpuTimes().idleSince(before))
	for class, latency := range m.s.summary().Windows[name] {
		m.s.t.Logf("%s: %s: %d messages, P50 %.0f ms, P99 %.0f ms, at most %.0f ms", name, class, latency.Messages, 1000*latency.P50, 1000*latency.P99, 1000*latency.Max)
		into[class] = append(into[class], latency.P99)
	}
}

func (m *isolation) tell(goal figures.Goal) {
	m.s.report.AddSeries(m.where+": messages of a burst", m.sent, "messages/min", figures.Goal{},
		fmt.Sprintf("the machine was idle for %.0f %% of the time, at least %.0f %%", 100*m.idle.Median(), 100*slices.Min(m.idle)))
	for _, class := range classes {
		calm, burst := m.calm[class.name], m.burst[class.name]
		if class.name == bursting {
			continue
		}
		var ratios figures.Series
		for i := range min(len(calm), len(burst)) {
			ratios = append(ratios, burst[i]/calm[i])
		}
		m.s.report.AddSeries(fmt.Sprintf("%s: P99 of %s in a burst of %s, by that without", m.where, class.name, bursting), ratios, "×", goal,
			fmt.Sprintf("%.0f ms by %.0f ms", 1000*burst.Median(), 1000*calm.Median()))
	}
}

func burstQueues() (out []string) {
	for _, class := range classes {
		out = append(out, class.burst...)
	}
	return out
}

// machineTimes of all CPUs, as the kernel counts them.
type machineTimes struct{ idle, all float64 }

// cpuTimes of this machine, on which a local Kubernetes runs; zero where they cannot be read.
func cpuTimes() (out machineTimes) {
	text, _ := os.ReadFile("/proc/stat")
	line, _, _ := strings.Cut(string(text), "\n")
	for i, word := range strings.Fields(line) {
		n, _ := strconv.ParseFloat(word, 64) // the first is no number
		if i < 9 {                           // what comes after is in the others too
			out.all += n
		}
		if i == 4 || i == 5 { // idle, and waiting for a disk
			out.idle += n
		}
	}
	return out
}

func (t machineTimes) idleSince(before machineTimes) float64 {
	return (t.idle - before.idle) / max(1, t.all-before.all)
}
