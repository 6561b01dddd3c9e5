package split

import (
	"math/bits"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
)

const (
	// budgetDivisor: by default, relays get this part of the disk and of the memory. A message takes up to twice its cost on disk.
	budgetDivisor = 4
	// leastBudget keeps relays working on a cluster that is close to its disk alarm.
	leastBudget = 16 << 20
	// leastCost covers what a broker stores beside the body of a message, and indexBytes what it keeps of each in memory.
	leastCost  = 1 << 10
	indexBytes = 128
	// ReserveDivisor gives the part of a budget that stays with the relays that have no backlog.
	ReserveDivisor = 8
	// LongestLasts keeps an estimate within the range of a duration.
	LongestLasts = 365 * 24 * time.Hour
)

// Budget is what a cluster may hold for the queues of other clusters.
type Budget struct {
	Cluster string `json:"cluster"`
	// Bytes of message bodies, and Messages. Both are nil if the disk space of the cluster is unknown.
	Bytes    *int64 `json:"bytes,omitempty"`
	Messages *int64 `json:"messages,omitempty"`
	// Used counts each message with at least its Cost, and Seconds is how long the rest lasts. Each is nil if it is unknown.
	Used    *int64   `json:"usedBytes,omitempty"`
	Seconds *float64 `json:"lastsSeconds,omitempty"`
	// Rejected is a lower bound for the messages that the relays of a running split have not passed on; nil if it is unknown.
	Rejected *int64 `json:"-"`
}

// OwnBudgets returns the budgets that a spec sets, by the key of the cluster; "" is the source. Of several for one target, the
// smallest applies.
func OwnBudgets(spec v1alpha1.ClusterSplitSpec, namespace string) map[string]int64 {
	out := map[string]int64{}
	if spec.SourceRelayBudget != nil {
		out[""] = spec.SourceRelayBudget.Value()
	}
	for _, c := range spec.Classes {
		if key := KeyOf(RefOf(c), namespace); c.RelayBudget != nil && (out[key] == 0 || c.RelayBudget.Value() < out[key]) {
			out[key] = c.RelayBudget.Value()
		}
	}
	return out
}

// DefaultBudget returns the bytes for a cluster whose relays already hold some; 0 if its disk space is unknown.
func (t Target) DefaultBudget(held int64) int64 {
	if t.Disk == nil {
		return 0
	}
	room := *t.Disk + held
	if t.Capabilities.BodiesInMemory && t.MemoryLimit != nil {
		room = min(room, *t.MemoryLimit)
	}
	return max(leastBudget, RoundDown(room/budgetDivisor, 4))
}

// Cost is the least that a message takes of a budget. That bounds the number of messages, and with it their memory.
func (t Target) Cost(budget int64) int64 {
	cost := int64(leastCost)
	for t.MemoryLimit != nil && budget/cost > max(1, *t.MemoryLimit/budgetDivisor/indexBytes) {
		cost *= 2
	}
	return cost
}

// RoundDown keeps the leading binary digits of a number, so that similar sizes become equal.
func RoundDown(n int64, digits int) int64 {
	shift := max(0, bits.Len64(uint64(max(0, n)))-digits)
	return max(0, n) >> shift << shift
}

// Lasts returns the seconds until relays that grow by so many bytes per second begin to overflow; nil if they do not grow.
func Lasts(budget, used int64, growth float64) *float64 {
	if growth <= 0 {
		return nil
	}
	return new(min(LongestLasts.Seconds(), float64(max(0, budget-budget/ReserveDivisor-used))/growth))
}
