package nodeops

import "strings"

// Sync is the expression that makes each of the nodes write the file system of its data directory to disk. Classic queues and streams
// confirm messages that are only in the page cache, which a volume snapshot does not contain. The registry of quorum queues is a
// DETS table with a write cache of its own, and a node discards the log of a queue that is missing from it.
func Sync(nodes []string, data string) string {
	return render("sync.erl", values{"NODES": "'" + strings.Join(nodes, "', '") + "'", "DATA": data})
}

// WhenUp evaluates $1 on node $0 as soon as its Erlang VM responds, which is before RabbitMQ has booted.
var WhenUp = render("when_up.sh", nil)

// Elect is the expression for the node with the newest of three snapshots, while only it and the second newest run.
//
// Mnesia would wait for the third node, which might have newer tables, so the node loads its own. The expression then waits until each
// quorum queue with three members, and the stream coordinator, answers a consistent query. That needs a leader whose log both running
// members have, so the oldest copy can no longer help to elect a leader that lacks some of it.
var Elect = render("elect.erl", nil)

// Unlink is the expression that deletes the shovels, federation upstreams and users of splits and migrations. A shovel that stays within
// the cluster is kept: it protects the messages of a relay from expiry.
//
// It also deletes the marker exchanges of splits. Without them, a split treats the objects that the cluster lacks as lost, and not as
// removed by an application, so it deletes nothing on the other clusters.
var Unlink = render("unlink.erl", nil)
