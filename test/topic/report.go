package topic

import (
	"fmt"
	"slices"
	"strings"
)

// Report is what happened to one application.
type Report struct {
	Application
	Restarts int32
	// Clusters that it was connected to, in order.
	Clusters []string
	// Counts has an entry for each of its queues.
	Counts []Count
}

// Count compares the confirmed messages that a queue is bound to with those that were consumed from it. Consumed counts each
// message once, and Duplicates counts the other deliveries.
type Count struct {
	Queue
	Confirmed, Consumed, Duplicates int
}

// message has the routing key that it was published with, or the queue that it was consumed from.
type message struct{ name, id string }

// podLog is the parsed log of an application.
type podLog struct {
	restarts  int32
	clusters  []string
	confirmed []message
	consumed  map[message]int
	lastError string
}

func parse(text string) podLog {
	l := podLog{consumed: map[message]int{}, lastError: "none"}
	for line := range strings.Lines(text) {
		line, complete := strings.CutSuffix(line, "\n")
		if !complete {
			break
		}
		event, rest, _ := strings.Cut(line, " ")
		name, id, _ := strings.Cut(rest, " ")
		switch event {
		case "connected":
			l.clusters = append(l.clusters, name)
		case "confirmed":
			l.confirmed = append(l.confirmed, message{name, id})
		case "consumed":
			l.consumed[message{name, id}]++
		case "error":
			l.lastError = rest
		}
	}
	l.clusters = slices.Compact(l.clusters)
	return l
}

func (q Queue) matches(key string) bool {
	prefix, wildcard := strings.CutSuffix(q.Binding, "#")
	return key == q.Binding || (wildcard && strings.HasPrefix(key, prefix))
}

// report compares the confirms of earlier logs with the deliveries of later ones. Both are in the order of the applications.
func report(applications []Application, earlier, later []podLog) []Report {
	var confirmed []message
	for _, l := range earlier {
		confirmed = append(confirmed, l.confirmed...)
	}
	var reports []Report
	for i, application := range applications {
		r := Report{Application: application, Restarts: later[i].restarts, Clusters: later[i].clusters}
		for _, q := range application.Queues {
			count := Count{Queue: q}
			for _, m := range confirmed {
				if q.matches(m.name) {
					deliveries := later[i].consumed[message{q.Name, m.id}]
					count.Confirmed++
					count.Consumed += min(deliveries, 1)
					count.Duplicates += max(deliveries-1, 0)
				}
			}
			r.Counts = append(r.Counts, count)
		}
		reports = append(reports, r)
	}
	return reports
}

// lost describes the queues that miss confirmed messages, or have had none.
func lost(reports []Report) string {
	var faults []string
	for _, r := range reports {
		for _, c := range r.Counts {
			if c.Consumed < c.Confirmed || c.Confirmed == 0 {
				faults = append(faults, fmt.Sprintf("%d of %d confirmed messages were consumed from %s", c.Consumed, c.Confirmed, c.Name))
			}
		}
	}
	return strings.Join(faults, "; ")
}
