package budget

import (
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
)

// RoomOfVisitor returns how many more messages a visiting queue may take from its relays. The visitors of a cluster share as much as its
// budget, so that the backlog of one class cannot fill the cluster of another. known is false if a broker does not report enough.
func (r *Result) RoomOfVisitor(q *snapshot.Queue, relay *snapshot.Site) (messages int64, known bool) {
	a, hasBudget := r.accounts[q.Home.Key]
	home := q.AtHome()
	if !hasBudget || home == nil || home.Messages == nil {
		return 0, false
	}

	leastCost := a.room.Cost(a.bytes)
	cost := leastCost
	if backlog := q.On(relay); snapshot.HasMessages(backlog) {
		cost = max(cost, snapshot.OrZero(backlog.MessageBytes)/(*backlog.Messages))
	}

	used := max(snapshot.OrZero(home.MessageBytes), *home.Messages*leastCost)
	share := a.bytes / int64(r.visitors[q.Home.Key])
	return (share - used) / cost, true
}
