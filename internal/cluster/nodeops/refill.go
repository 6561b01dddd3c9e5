package nodeops

import "strconv"

// RunRefill evaluates $1, a result of Refill, on node $0. It fails, and names the first queues, unless all members have caught up.
var RunRefill = render("refill.sh", nil)

// Refill is the expression for a node that has returned without its data. It waits, for at most so many seconds, until each local member of
// a quorum queue, of a stream and of the stream coordinator has what its leader had at the first check.
//
// A Raft leader contacts a member only when it has a new entry for it, so before RabbitMQ 4.3 the member of an idle queue stays empty. The
// expression appends a command without effect. It starts no election, which two empty members could win. No version restarts a lost member
// of the stream coordinator, so the expression starts one with the configuration of another member.
//
// A stream's member is judged by its files, because the writer remembers what the member had before the loss. The coordinator can also start
// the member early in the boot, before the node joins the cluster and thereby wipes its data directory. That member keeps acknowledging
// messages into deleted files, so the expression kills it, and the coordinator starts another.
// Offsets begin at 0, and RabbitMQ gives an empty stream -1. A member that does not run or has no files gets -2, so it is behind that too.
func Refill(seconds int) string {
	return render("refill.erl", values{"SECONDS": strconv.Itoa(seconds)})
}
