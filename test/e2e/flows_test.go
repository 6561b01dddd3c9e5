//go:build e2e && (!suite || suite_split_long)

package e2e_test

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"
	"text/tabwriter"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/applications/outage"
	"github.com/warren-mq/warren/test/cluster"
)

// flow is one kind of message between applications of testdata/stock.
type flow struct {
	name, title string
	// transient messages go to a queue or an address that ends with its connection, so any reconnect can lose some.
	transient bool
	// newCallers: its caller keeps opening connections, so it reaches the next home during Switching, before its server is closed.
	newCallers bool
}

// returnsWithin is how long a closed subscriber may take to get messages again.
const returnsWithin = 30 * time.Second

// restartsWithin is how long a killed operator may take to get its Lease back and read the brokers.
const restartsWithin = 30 * time.Second

// period of a test. A message belongs to the period in which it was sent.
type period struct {
	title       string
	from, until time.Time
	// reconnects: connections are closed in it.
	reconnects bool
}

// tally of a flow in a period.
type tally struct {
	sent, received, duplicates int
	// pause is the longest time between two deliveries.
	pause time.Duration
}

// leastSent is how many messages of each flow a period without reconnects has.
const leastSent = 30

// flowLine is what an application prints for a message: the event, the flow, the number and the time.
var flowLine = regexp.MustCompile(`^(sent|received) (\w+)#(\d+) (\d+)$`)

type sighting struct {
	number int
	at     time.Time
}

// flowLog has what applications sent and received.
type flowLog struct {
	t     *testing.T
	flows []flow
	split *serviceSplit

	mu sync.Mutex
	// sent and received by flow, in the order of their times.
	sent, received map[string][]sighting
}

func newFlowLog(split *serviceSplit, flows []flow) *flowLog {
	return &flowLog{t: split.t, split: split, flows: flows, sent: map[string][]sighting{}, received: map[string][]sighting{}}
}

func (l *flowLog) read(out io.Reader) {
	for lines := bufio.NewScanner(out); lines.Scan(); {
		fields := flowLine.FindStringSubmatch(lines.Text())
		if fields == nil {
			continue // Celery's banner
		}
		number, _ := strconv.Atoi(fields[3])
		milliseconds, _ := strconv.ParseInt(fields[4], 10, 64)
		l.mu.Lock()
		into := l.received
		if fields[1] == "sent" {
			into = l.sent
		}
		into[fields[2]] = append(into[fields[2]], sighting{number, time.UnixMilli(milliseconds)})
		l.mu.Unlock()
	}
}

func (l *flowLog) tally(f flow, p period) (out tally) {
	l.mu.Lock()
	defer l.mu.Unlock()
	all, times := l.received[f.name], map[int]int{}
	for i, s := range all {
		if times[s.number]++; i > 0 && s.at.After(p.from) && all[i-1].at.Before(p.until) {
			out.pause = max(out.pause, s.at.Sub(all[i-1].at))
		}
	}
	sent := map[int]bool{} // a task that runs twice sends two events
	for _, s := range l.sent[f.name] {
		if s.at.Before(p.from) || !s.at.Before(p.until) || sent[s.number] {
			continue
		}
		sent[s.number] = true
		out.sent++
		out.received += min(times[s.number], 1)
		out.duplicates += max(times[s.number]-1, 0)
	}
	return out
}

// await waits until no flow is behind. It returns instead of ending the test, so that the table shows all flows.
func (l *flowLog) await(limit time.Duration, behind func(flow) bool) error {
	return cluster.Wait(l.t.Context(), limit, func(context.Context) (string, error) {
		var titles []string
		for _, f := range l.flows {
			if behind(f) {
				titles = append(titles, f.title)
			}
		}
		return strings.Join(titles, "; "), nil
	})
}

// steady waits until every flow delivers, and returns the period after that. It lasts at least this long, and has leastSent messages
// of each flow.
func (l *flowLog) steady(title string, atLeast time.Duration) period {
	l.t.Helper()
	p := period{title: title, from: time.Now()}
	soFar := func(f flow) tally { return l.tally(f, period{from: p.from, until: time.Now()}) }
	if err := l.await(3*time.Minute, func(f flow) bool { return soFar(f).received == 0 }); err != nil {
		l.t.Errorf("%s, nothing arrives: %v", title, err)
		p.until = time.Now()
		return p
	}
	p.from = time.Now()
	if err := l.await(3*time.Minute, func(f flow) bool { return soFar(f).sent < leastSent || time.Since(p.from) < atLeast }); err != nil {
		l.t.Errorf("%s, fewer than %d messages are sent: %v", title, leastSent, err)
	}
	p.until = time.Now()
	return p
}

// missing counts the messages of a period that must arrive, and have not.
func (l *flowLog) missing(f flow, p period) int {
	if f.transient && p.reconnects {
		return l.lostWhileConnected(f, p)
	}
	got := l.tally(f, p)
	return got.sent - got.received
}

// lostWhileConnected counts the lost messages of a period that were not sent between the close of their subscriber and its return.
func (l *flowLog) lostWhileConnected(f flow, p period) (n int) {
	for _, m := range outage.Unexplained(l.messages(f), l.split.cutovers(f), returnsWithin) {
		if !m.Sent.Before(p.from) && m.Sent.Before(p.until) {
			n++
		}
	}
	return n
}

func (l *flowLog) messages(f flow) (all []outage.Message) {
	l.mu.Lock()
	defer l.mu.Unlock()

	received := map[int]bool{}
	for _, s := range l.received[f.name] {
		received[s.number] = true
	}
	for _, s := range l.sent[f.name] {
		all = append(all, outage.Message{Sent: s.at, Received: received[s.number]})
	}
	return all
}

// cutovers returns those that have ended, of all classes, with the delays that they explain for a flow.
func (s *serviceSplit) cutovers(f flow) (all []outage.Cutover) {
	s.mu.Lock()
	defer s.mu.Unlock()

	for _, phases := range s.phases {
		var cutover outage.Cutover
		for i := 1; i < len(phases); i++ {
			ended, next := phases[i-1], phases[i]
			if ended.Phase == v1alpha1.CutoverSettled {
				continue
			}
			if cutover.From.IsZero() {
				cutover.From = ended.Since.Time
			}
			if f.newCallers && ended.Phase == v1alpha1.CutoverSwitching {
				cutover.Delay += next.Since.Sub(ended.Since.Time)
			}
			if next.Phase != v1alpha1.CutoverSettled {
				continue
			}

			// A subscriber returns only when the operator has seen its new queue, and a parallel test can kill the operator.
			cutover.Until = next.Since.Time
			kills := warrenKills.between(cutover.From, cutover.Until)
			cutover.Delay += time.Duration(kills) * restartsWithin

			all = append(all, cutover)
			cutover = outage.Cutover{}
		}
	}
	return all
}

// judge fails the test unless every message arrives once. With reconnects, any can arrive twice, and a transient one can be lost
// while its subscriber is away.
func (l *flowLog) judge(periods ...period) {
	l.t.Helper()
	awaitArrivals(l.t, func() (n int) {
		for _, f := range l.flows {
			for _, p := range periods {
				n += l.missing(f, p)
			}
		}
		return n
	})
	for _, f := range l.flows {
		for _, p := range periods {
			if got := l.tally(f, p); l.missing(f, p) > 0 || (got.duplicates > 0 && !p.reconnects) {
				l.t.Errorf("%s, %s: %d sent, %d received, %d duplicates, %d lost without a reconnect",
					f.title, p.title, got.sent, got.received, got.duplicates, l.missing(f, p))
			}
		}
	}
}

func (l *flowLog) table(periods ...period) string {
	var text strings.Builder
	table := tabwriter.NewWriter(&text, 0, 4, 3, ' ', 0)
	fmt.Fprint(table, "received/sent +duplicates, longest pause")
	for _, p := range periods {
		fmt.Fprintf(table, "\t%s (%.0f s)", p.title, p.until.Sub(p.from).Seconds())
	}
	for _, f := range l.flows {
		fmt.Fprint(table, "\n", f.title)
		for _, p := range periods {
			got := l.tally(f, p)
			fmt.Fprintf(table, "\t%d/%d +%d, %.1f s", got.received, got.sent, got.duplicates, got.pause.Seconds())
		}
	}
	_ = table.Flush() // a Builder does not fail
	return text.String()
}
