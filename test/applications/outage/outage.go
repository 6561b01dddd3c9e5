// Package outage decides which messages a subscriber with a temporary queue may miss in a split: only those that were sent between
// the close of its connection and its return.
//
// Stock applications do not report their connections. So a run of lost messages counts as such an outage if it begins in a cutover,
// which is when Warren closes connections, and if the next delivery follows as soon as a reconnect explains.
package outage

import (
	"slices"
	"time"
)

const (
	// margin extends a cutover at both ends: a message can be in flight at the close, or be the first one sent after it.
	margin = 10 * time.Second
	// perCutover is how many outages one cutover explains: the change of the Service, and three rounds of closing.
	perCutover = 4
)

// Message is one that was sent to a subscriber.
type Message struct {
	Sent     time.Time
	Received bool
}

// Cutover is the time in which a class was not settled.
type Cutover struct {
	From, Until time.Time
	// Delay is how much longer than a reconnect its outages may last, for a reason that the test has observed.
	Delay time.Duration
}

func (c Cutover) explains(lost []Message, longest time.Duration) bool {
	began := lost[0].Sent
	lasted := lost[len(lost)-1].Sent.Sub(began)
	beganInIt := began.After(c.From.Add(-margin)) && began.Before(c.Until.Add(margin))
	return beganInIt && lasted <= longest+c.Delay
}

// Unexplained returns the lost messages that belong to no outage. messages are in the order in which they were sent, and longest is
// how long the subscriber may take to return.
func Unexplained(messages []Message, cutovers []Cutover, longest time.Duration) (unexplained []Message) {
	// Each element explains one outage.
	closes := slices.Repeat(cutovers, perCutover)
	// An outage that fits two cutovers counts against the earlier one, which cannot explain the later outages.
	slices.SortFunc(closes, func(a, b Cutover) int { return a.Until.Compare(b.Until) })

	var lost []Message
	for _, m := range messages {
		if !m.Received {
			lost = append(lost, m)
			continue
		}
		if len(lost) == 0 {
			continue
		}

		at := slices.IndexFunc(closes, func(c Cutover) bool { return c.explains(lost, longest) })
		if at >= 0 {
			closes = slices.Delete(closes, at, at+1)
		} else {
			unexplained = append(unexplained, lost...)
		}
		lost = nil
	}

	// The subscriber has not returned after these.
	return append(unexplained, lost...)
}
