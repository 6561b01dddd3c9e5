package nodeops

import (
	"fmt"
	"hash/crc32"
	"slices"
	"strings"
	"unicode"
)

// Sync is the expression that makes each of the nodes write the file system of its data directory to disk. Classic queues and streams
// confirm messages that are only in the page cache, which a volume snapshot does not contain. The registry of quorum queues is a
// DETS table with a write cache of its own, and a node discards the log of a queue that is missing from it. Mnesia's log has such a
// cache too, which holds a new queue for two seconds on the nodes that did not declare it.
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

// Removal is a user or a policy to delete.
type Removal struct {
	Kind RemovalKind
	// Within is the vhost of a policy, or the tag that a user must have.
	Name, Within string
}

// RemovalKind is an atom of remove.erl.
type RemovalKind string

// The kinds of removals. A policy is deleted with the temporary policies of its rollouts.
const (
	RemoveUser           RemovalKind = "user"
	RemovePolicy         RemovalKind = "policy"
	RemoveOperatorPolicy RemovalKind = "operator_policy"
)

// mostRemovalBytes keeps the script of a Job below Linux's limit of 128 KiB for one argument.
const mostRemovalBytes = 100 << 10

// KeptIn reports whether the result of an expression of Remove lists the policy.
func (r Removal) KeptIn(result string) bool {
	id := crc32.ChecksumIEEE([]byte(r.Within + "\x00" + r.Name))
	return slices.Contains(strings.FieldsFunc(result, func(c rune) bool { return !unicode.IsDigit(c) }), fmt.Sprint(id))
}

// Remove returns the expressions that delete those of the users and policies that exist. They do not depend on the order of the removals.
// A policy goes before the temporary ones of its rollouts, whose queues would otherwise get its limits. It is kept if one of its queues
// would then fall under a policy that can drop messages. The result lists those by a checksum, because a termination message has only 4 KiB.
func Remove(removals []Removal) (expressions []string) {
	var terms []string
	for _, r := range removals {
		terms = append(terms, fmt.Sprintf("{%s,%s,%s}", r.Kind, erlangText(r.Name), erlangText(r.Within)))
	}
	slices.Sort(terms)
	first, size := 0, 0
	for i, term := range terms {
		if size += len(term) + 1; size > mostRemovalBytes || i == len(terms)-1 {
			expressions = append(expressions, render("remove.erl", values{"REMOVALS": strings.Join(terms[first:i+1], ",")}))
			first, size = i+1, 0
		}
	}
	return expressions
}
