package budget

import (
	"fmt"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

const (
	// warnPercent of a budget is the use at which the status warns.
	warnPercent = 70
	// usualSize is the largest message that a share should accept, unless the spec names one.
	usualSize = 1 << 20

	advice = "find out why the links do not deliver them, or raise the budget"
)

// used is what the holders of known length take. complete: there are no others.
func (a account) used() (sum int64, complete bool) {
	complete = true
	for _, h := range a.holders {
		if h.fixed {
			complete = false
		} else {
			sum += h.used
		}
	}
	return sum, complete
}

// recordUse records how much of a budget is used, and how fast that grows.
func (r *Result) recordUse(a account) {
	key := a.cluster.Key
	used, complete := a.used()
	growth := r.previous.growth[key].after(used, r.snap.Now)
	r.Memory.growth[key] = growth
	r.spent[key] = used >= a.bytes-a.bytes/split.ReserveDivisor

	percent := used * 100 / a.bytes
	use := split.Budget{Cluster: a.cluster.Name, Bytes: new(a.bytes), Messages: new(a.bytes / a.room.Cost(a.bytes)),
		Seconds: split.Lasts(a.bytes, used, growth.rate), Rejected: a.rejected}
	if complete || percent >= warnPercent { // a relay of unknown length must not silence the alert
		use.Used = &used
	}
	r.Budgets = append(r.Budgets, use)

	// The figures are rounded, so that the status does not change with each reading.
	if percent >= warnPercent {
		r.Urgent = append(r.Urgent, fmt.Sprintf("messages for other clusters take over %d%% of the relay budget of %s (%s): %s",
			percent/10*10, use.Cluster, timeLeft(use), advice))
	}
}

func timeLeft(use split.Budget) string {
	if use.Seconds == nil {
		return "it is not growing"
	}
	if minutes := split.RoundDown(int64(*use.Seconds/60), 2); minutes > 0 {
		return "about " + split.Counted(int(minutes), "minutes") + " left"
	}
	return "less than a minute is left"
}

// reportUsedUp reports a cluster once, with the first of its full relays.
func (r *Result) reportUsedUp(c *snapshot.Cluster, recipient string, out *effects.List) {
	if r.reported[c.Name] {
		return
	}
	r.reported[c.Name] = true
	out.Problem("the relay budget of %s is used up, so it rejects or drops messages for %s: %s", c.Name, recipient, advice)
}

// reportSmallShares names a classic relay that would reject a large message although it is empty.
func (r *Result) reportSmallShares(a account, out *effects.List) {
	largest := int64(usualSize)
	if specified := r.snap.Split.Spec.MaxMessageSize; specified != nil {
		largest = specified.Value()
	}

	for _, h := range a.holders {
		classic := h.queue != nil && h.queue.Type == broker.Classic
		if classic && h.limit > 0 && h.limit < largest {
			out.Warn("classic relays on %s reject or drop messages above their share of its budget, such as %d KiB for %s: raise the budget",
				a.cluster.Name, h.limit>>10, h.recipient)
			return
		}
	}
}

// reportInFlight warns if the disk has no room for the budget and the unacknowledged messages of the links, which no length limit counts.
func reportInFlight(a account, out *effects.List) {
	var inFlight int64
	for _, h := range a.holders {
		if h.queue != nil {
			inFlight += link.Prefetch * h.messageCost()
		}
	}

	free := a.room.Disk
	if free != nil && a.bytes+inFlight > *free+a.messageBytes() {
		out.Warn("%s has too little disk space for its relay budget and about %d MiB that its links can have in flight, so an alarm on "+
			"another cluster can fill its disk: lower the budget, or enlarge its volumes", a.cluster.Name, max(1, split.RoundDown(inFlight>>20, 2)))
	}
}
