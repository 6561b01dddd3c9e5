package nodeops

import (
	"strconv"
)

const (
	// nameSeconds bounds the wait for DNS at three times the usual lifetime of a cached answer. A pod whose headless Service was deleted
	// has no name in DNS, and still has to start.
	nameSeconds = 90
	// nameAnswers is how many answers in a row have to be right, because each replica of the DNS server has its own cache.
	nameAnswers = 10
	// peerSeconds bounds the wait of a node that may serve in a minority, such as one of two. It outlasts a cached answer.
	peerSeconds = 45
)

// firstPhase runs the first phase of RabbitMQ's start, which reads the configuration and starts the Erlang distribution. RabbitMQ does not
// repeat it afterwards. The phase unloads the application rabbit, which hides its settings. From 4.1, a booting member of a Mnesia cluster
// crashes if it queries a node in that state, so the application is loaded again before the node waits.
const firstPhase = "{ok, _} = application:ensure_all_started(rabbitmq_prelaunch, transient), application:load(rabbit)"

// RunAtStart continues a script that prepares a node's home directory. Erlang evaluates .erlang before anything else, so RabbitMQ does not
// start until program has returned. What a flag such as -eval names would wait until RabbitMQ has started, which it may never do.
func RunAtStart(program, home, file, flag string) string {
	return "\n" + render("run_at_start.sh", values{"PROGRAM": program, "HOME": home, "FILE": file, "FLAG": flag})
}

// AwaitName waits until DNS resolves the pod's name to the pod's address. After a pod was replaced, caches keep its previous address, or
// the answer that it has none. If every node waits for its own name, then other nodes, Jobs and clients can reach every node that runs.
//
// The script asks for the name with the suffix .svc, which Hosts does not answer and which DNS caches as the same name. It first
// gives Kubernetes a second to publish the address, because the answer to an early question would itself be cached.
func AwaitName(ipv6 bool) string {
	return render("await_name.erl", values{"FAMILY": family(ipv6), "SECONDS": strconv.Itoa(nameSeconds), "ANSWERS": strconv.Itoa(nameAnswers)})
}

// awaitMajority delays the start of a member of a Mnesia cluster until it is connected to a majority of the members, and to every member
// that those are connected to. data is the parent of the node's data directory.
//
// RabbitMQ pauses a minority only when it loses a connection, so the node that stopped last would start and serve alone. Mnesia also looks
// for the other members only once, so a node that misses them waits for their tables until its start fails. Khepri has neither fault.
//
// rabbitmqctl force_boot skips the wait.
func awaitMajority(data string) string {
	return render("await_majority.erl", values{"DATA": data, "SECONDS": strconv.Itoa(peerSeconds), "FIRST_PHASE": firstPhase})
}

// AwaitMember keeps a node without data from forming a separate cluster, which would confirm messages that reach no queue. The node waits
// until RabbitMQ runs on another member, and its peer discovery then tries only the running ones, without a limit. data is the parent of
// the node's data directory. The members are the values of the lines of file that begin with key. The file is read at each try, because
// the operator removes them when all nodes have lost their data.
//
// The node first leaves the Mnesia schema, which still lists it. RabbitMQ 3.13 would otherwise refuse the join, and later versions would
// forget the node and delete its classic queues. Its members of quorum queues and streams stay.
//
// A node that was killed while it joined has files but no message store. It may be needed for a majority, so it does not wait.
//
// RabbitMQ itself names the directory that has to be empty, up to 3.11 as mnesia_dir. Those versions also take an empty node with classic
// queues for one of 3.6, and its start fails for good unless the default scope of pg runs when they migrate its message store.
func AwaitMember(data, file, key string) string {
	return render("await_member.erl", values{"DATA": data, "MEMBERS": file, "KEY": key, "FIRST_PHASE": firstPhase})
}

// family is Erlang's name for an IP family.
func family(ipv6 bool) string {
	if ipv6 {
		return "inet6"
	}
	return "inet"
}
