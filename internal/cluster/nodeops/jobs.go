package nodeops

import (
	"fmt"
	"strconv"
	"strings"
)

// AwaitNetwork waits until every address of a host accepts connections on a port. A network plugin needs a moment to admit a new pod to
// a NetworkPolicy, and a Job's next attempt would be a new pod again. The script gives up after ten seconds and never fails, because
// some Jobs run while a node is down.
func AwaitNetwork(host string, port int, ipv6 bool) string {
	return "\n" + render("await_network.sh", values{"HOST": host, "PORT": strconv.Itoa(port), "FAMILY": family(ipv6)})
}

// SetLogin has node $1 create or update user $2, with the password in file $3.
//
// Commands that take a password read it from a terminal or, on some versions of Erlang, from nowhere, else it is an argument that
// others see. So an expression has it, in a file and as octets, which need no quotes.
var SetLogin = render("set_login.sh", nil)

// Leave removes the running node $0 from the cluster of node $1, unless it has queues.
var Leave = render("leave.sh", nil)

// Join resets node $0 and adds it to the cluster of node $1, unless it has queues. Only the metadata store forgets the node first. The
// command forget_cluster_node would also remove its members of quorum queues and streams, and a refill would then find nothing to wait for.
func Join(redeclare bool) string {
	return render("join.sh", values{"FORGET": Forget("$0", redeclare)})
}

// Forget is the expression, without its full stop, that removes a stopped node from the metadata store. RabbitMQ then deletes the node's
// classic queues, and would confirm and drop the messages for them. With redeclare, they are declared again at once, with their bindings.
func Forget(node string, redeclare bool) string {
	forget := render("forget.erl", values{"NODE": node})
	if !redeclare {
		return forget
	}
	return render("redeclare.erl", values{"NODE": node, "FORGET": forget})
}

// EnablePlugins has node $0 start the plugins in its file. Its output contains refused if a plugin does not start.
func EnablePlugins(refused string) string {
	return render("enable_plugins.sh", values{"REFUSED": refused})
}

// Replica is a member of a quorum queue or stream that comes to a node or leaves it.
type Replica struct {
	VHost, Queue, Node string
	Add                bool
}

// RunMoves evaluates $1, a result of MoveReplicas or MoveMembers, on node $0. It fails if a member was not moved.
var RunMoves = render("move.sh", nil)

// MoveReplicas is the expression that adds or removes replicas of streams.
func MoveReplicas(replicas []Replica) string { return moving("move_replicas.erl", replicas) }

// MoveMembers is the expression that adds or removes members of quorum queues.
func MoveMembers(members []Replica) string { return moving("move_members.erl", members) }

// moving calls the function Move, which file defines, for each member, and returns those for which it does not answer ok.
func moving(file string, members []Replica) string {
	var list []string
	for _, m := range members {
		list = append(list, fmt.Sprintf("{%s, %s, %s, %t}", erlangText(m.VHost), erlangText(m.Queue), erlangText(m.Node), m.Add))
	}
	return render("move.erl", values{"DEFINE_MOVE": render(file, nil), "MEMBERS": strings.Join(list, ", ")})
}

// Leader is a member of a quorum queue that is to lead it.
type Leader struct{ VHost, Queue, Node string }

// Lead is the expression that transfers the leadership of quorum queues.
func Lead(leaders []Leader) string {
	var list []string
	for _, l := range leaders {
		list = append(list, fmt.Sprintf("{%s, %s, %s}", erlangText(l.VHost), erlangText(l.Queue), erlangText(l.Node)))
	}
	return render("lead.erl", values{"LEADERS": strings.Join(list, ", ")})
}

// erlangText is a binary that needs no escaping, whatever is in it.
func erlangText(text string) string {
	codes := make([]string, len(text))
	for i := range len(text) {
		codes[i] = strconv.Itoa(int(text[i]))
	}
	return "<<" + strings.Join(codes, ",") + ">>"
}
