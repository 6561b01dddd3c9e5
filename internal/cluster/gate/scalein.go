package gate

import (
	"fmt"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// ScaleIn are all that a decision on fewer nodes depends on.
type ScaleIn struct {
	// Have is what the StatefulSet has now, Want what the spec says.
	Have, Want int
	// Held: no node may leave, and no queue move. ScaleClean is still reported, and the caller must not act on it.
	Held bool
	// HeldBy is the cause of Held.
	HeldBy string
	// DryRun: nothing is to be done, only judged.
	DryRun bool
	// DropEmpty: classic queues without a message may go with their node.
	DropEmpty bool
	// Rollout as it was decided in this pass: nothing leaves while pods are replaced or stop.
	Rollout Decision
	Pods    []Pod
	// Node is the name of the broker's node with the index.
	Node         func(index int) string
	BrokerSilent string
	Nodes        []broker.Node
	QueuesRead   bool
	QueuesSilent string
	Queues       []broker.Queue
	// Apart are nodes that have formed clusters of their own. Those that are kept out of service are not ready, and cannot be asked.
	Apart []string
	// Recorded: the status says already that exactly these nodes may leave, and not as of a dry run. Begun: it says so of some nodes.
	Recorded, Begun bool
	// Volumes of nodes that have left, and that are to go too.
	Volumes []string
}

// ScaleVerb is what to do next so that the cluster becomes smaller.
type ScaleVerb string

// The verbs of scaling in.
const (
	ScaleRest ScaleVerb = "rest"
	ScaleWait ScaleVerb = "wait"
	// ScaleAsk: the queues are to be read, with their messages, and the question asked again.
	ScaleAsk ScaleVerb = "ask"
	// ScaleRefuse: something would be lost.
	ScaleRefuse ScaleVerb = "refuse"
	// ScaleJudged: nothing would be lost; it is to be recorded before anything is done.
	ScaleJudged ScaleVerb = "judged"
	// ScaleDrop empty queues that may go.
	ScaleDrop ScaleVerb = "drop"
	// ScaleReturn a node that has stopped: it still has a queue that nobody else has, or is wanted again.
	ScaleReturn ScaleVerb = "return"
	// ScaleMove members of quorum queues or streams off the node.
	ScaleMove ScaleVerb = "move"
	// ScaleHandOver moves classic queues of splits off the node.
	ScaleHandOver ScaleVerb = "hand over"
	// ScaleLeave: the node leaves the cluster before it stops.
	ScaleLeave ScaleVerb = "leave"
	// ScaleStop the pod with the highest index.
	ScaleStop ScaleVerb = "stop"
	// ScaleForget a node whose pod is gone.
	ScaleForget ScaleVerb = "forget"
	// ScaleClean deletes volumes of nodes that have left.
	ScaleClean ScaleVerb = "clean"
)

// Move is a member of a quorum queue or stream that comes to a node or leaves it.
type Move struct {
	VHost, Queue, Node string
	Add                bool
}

// ScaleDecision is what to do next, and why.
type ScaleDecision struct {
	Verb ScaleVerb
	// Index of the node that it is about, Node its name, and Through one that runs and stays.
	Index         int
	Node, Through string
	Why           string
	// Lost is what would be lost.
	Lost  []string
	Moves []Move
	// Streams: the moves are of streams, else of quorum queues.
	Streams bool
	Drops   []broker.Queue
	// Volumes to delete, with any verb.
	Volumes []string
	// Left is how many queues still have a member on the node.
	Left int
	// Replication is set only by NextSpreading.
	Replication Replication
}

// moves that are made in one pass: a new member copies what the queue holds.
const movesAtOnce = 8

// NextScaleIn decides on scaling in. The node with the highest index leaves first: its members of quorum queues and streams move to nodes
// that stay, then it stops, then the others forget it. Nothing begins before nothing would be lost by all that leave, and a node
// that turns out to hold something after it has stopped comes back.
func NextScaleIn(f ScaleIn) ScaleDecision {
	d := f.nextStep()
	if d.Verb == ScaleReturn || d.Verb == ScaleRefuse { // both can end the scale-in, after which the status no longer says which nodes it removed
		d.Volumes = f.Volumes
	}
	if f.Held && !slices.Contains([]ScaleVerb{ScaleRest, ScaleAsk, ScaleRefuse, ScaleClean}, d.Verb) {
		d.Verb, d.Why = ScaleWait, OnHold(f.HeldBy)
	}
	return d
}

func (f ScaleIn) nextStep() ScaleDecision {
	if f.Have <= f.Want && !f.Begun && f.BrokerSilent != "" {
		return ScaleDecision{Verb: ScaleRest}
	}
	// Nodes that leave do so one after the other.
	d := ScaleDecision{Index: f.Have - 1, Node: f.Node(f.Have - 1)}
	if f.BrokerSilent != "" {
		return d.is(ScaleWait, "the broker is unreachable: "+f.BrokerSilent)
	}
	if d, forgets := f.forget(); forgets {
		return d
	}
	if f.Have <= f.Want {
		return f.enough()
	}
	if !f.member(d.Node) {
		return f.outside(d)
	}
	if f.Rollout.Verb != Rest {
		return d.is(ScaleWait, "waiting for other pods: "+f.Rollout.Why)
	}
	if why := f.staying(&d); why != "" {
		return d.is(ScaleWait, why)
	}
	if verdict, open := f.judge(d); open {
		return verdict
	}
	return f.vacate(d)
}

// unread is the decision as long as the queues are not known.
func (f ScaleIn) unread(d ScaleDecision) ScaleDecision {
	if f.QueuesSilent != "" {
		return d.is(ScaleWait, "the broker does not report its queues: "+f.QueuesSilent)
	}
	return d.is(ScaleAsk, "checking the queues")
}

// enough: no more nodes are to leave. Those that have just left may be wanted again.
func (f ScaleIn) enough() ScaleDecision {
	switch {
	case f.Have < f.Want && f.Begun && f.member(f.Node(f.Have)):
		return ScaleDecision{Verb: ScaleReturn, Index: f.Have, Node: f.Node(f.Have), Why: "replicas includes it again, and it is still a cluster member"}
	case len(f.Volumes) > 0: // before new nodes would get them
		return ScaleDecision{Verb: ScaleClean, Why: "deleting the volumes of removed nodes: " + List(f.Volumes), Volumes: f.Volumes}
	}
	return ScaleDecision{Verb: ScaleRest}
}

// outside decides on a pod whose node is not in the cluster.
func (f ScaleIn) outside(d ScaleDecision) ScaleDecision {
	if !slices.ContainsFunc(f.Pods, func(p Pod) bool { return p.Node == d.Node && p.Ready }) {
		if verdict, open := f.judge(d); open {
			return verdict
		}
		return d.is(ScaleStop, "its node is not in the cluster")
	}
	verb := ScaleRefuse
	if f.Begun && f.Have == 2 { // it has just left, and is about to be seen as not ready
		verb = ScaleWait
	}
	return d.is(verb, fmt.Sprintf("node %s is ready but not in the cluster, so its data is unknown", d.Node))
}

// judge all nodes that leave. While the question is open, or its answer is not recorded, none of them is touched.
func (f ScaleIn) judge(d ScaleDecision) (verdict ScaleDecision, open bool) {
	leaving, staying := f.split()
	for _, node := range leaving {
		if slices.Contains(f.Apart, node) {
			d.Lost = append(d.Lost, "the data of node "+node+" in its separate cluster")
		}
	}
	if slices.ContainsFunc(leaving, f.member) { // those that never joined have no part in any queue
		if !f.QueuesRead {
			return f.unread(d), true
		}
		for i := range f.Queues {
			if why := f.lostWith(&f.Queues[i], leaving, staying); why != "" {
				d.Lost = append(d.Lost, why)
			}
		}
	}
	if len(d.Lost) > 0 {
		return d.is(ScaleRefuse, "removing the nodes would lose: "+List(d.Lost)), true
	}
	if !f.Recorded { // afterwards each move checks its own room, because the copies under way are using up what was counted
		if verdict, blocked := f.judgeRoom(d); blocked {
			return verdict, true
		}
	}
	return d.is(ScaleJudged, "removing "+List(leaving)+" would lose nothing"), f.DryRun || !f.Recorded
}

// vacate a node that may leave, and then let it go.
func (f ScaleIn) vacate(d ScaleDecision) ScaleDecision {
	_, staying := f.split()
	waits := ""
	for _, kind := range []broker.QueueType{broker.Quorum, broker.Stream} { // streams last: a new member may copy for hours
		if d.Left == 0 {
			d.Streams = kind == broker.Stream
			d.Moves, d.Left, waits = f.moves(kind, d.Node, staying)
		}
	}
	d.Drops = slices.DeleteFunc(f.onlyOn(d.Node), func(q broker.Queue) bool { return ofSplit(&q) })
	switch {
	case len(d.Drops) > 0: // all of them empty, or they would be lost
		return d.is(ScaleDrop, fmt.Sprintf("%d empty classic queues exist only on this node", len(d.Drops)))
	case len(d.Moves) > 0:
		return d.is(ScaleMove, fmt.Sprintf("%d queues have a member on node %s", d.Left, d.Node))
	case waits != "":
		return d.is(ScaleWait, waits)
	}
	if next, done := f.handOver(d); !done {
		return next
	}
	if f.Have == 2 {
		return d.is(ScaleLeave, "no queue has a member on its node, and the remaining node has no majority to remove it alone")
	}
	return d.is(ScaleStop, "no queue has a member on its node")
}

// Waits is the decision when something that only a closer look shows is in its way.
func (d ScaleDecision) Waits(why string) ScaleDecision { return d.is(ScaleWait, d.Why+"; "+why) }

func (d ScaleDecision) is(verb ScaleVerb, why string) ScaleDecision {
	d.Verb, d.Why = verb, why
	return d
}

func (f ScaleIn) member(node string) bool {
	return slices.ContainsFunc(f.Nodes, func(n broker.Node) bool { return n.Name == node })
}

// onlyOn are the durable classic queues that would go for ever with node.
func (f ScaleIn) onlyOn(node string) (out []broker.Queue) {
	_, staying := f.split()
	for i := range f.Queues {
		if q := &f.Queues[i]; q.Type == broker.Classic && q.Durable && lostClassic(q, []string{node}, staying, false) != "" {
			out = append(out, *q)
		}
	}
	return out
}

// forget finds a node above both what is wanted and what there is, whose pod is gone.
func (f ScaleIn) forget() (ScaleDecision, bool) {
	for i := max(f.Have, f.Want); i < max(f.Have, f.Want)+v1alpha1.MaxReplicas; i++ {
		node := slices.IndexFunc(f.Nodes, func(n broker.Node) bool { return n.Name == f.Node(i) })
		if node < 0 {
			continue
		}
		d := ScaleDecision{Index: i, Node: f.Node(i)}
		switch {
		case !f.Begun:
			return d.is(ScaleRefuse, fmt.Sprintf("node %s is a cluster member that Warren was not asked to remove, and its data would be lost. Set "+
				"replicas to %d to bring it back, or remove it with rabbitmqctl forget_cluster_node", d.Node, i+1)), true
		case slices.ContainsFunc(f.Pods, func(p Pod) bool { return p.Node == d.Node }) || f.Nodes[node].Running:
			return d.is(ScaleWait, "node "+d.Node+" is stopping"), true
		case f.staying(&d) != "":
			return d.is(ScaleWait, f.staying(&d)), true
		}
		return f.forgetOrReturn(d), true
	}
	return ScaleDecision{}, false
}

// forgetOrReturn: a queue may have come to the node between the last look and its end.
func (f ScaleIn) forgetOrReturn(d ScaleDecision) ScaleDecision {
	if !f.QueuesRead {
		return f.unread(d)
	}
	if left := f.cameLate(d.Node); len(left) > 0 {
		return d.is(ScaleReturn, "queues were placed on it in the meantime: "+List(left))
	}
	return d.is(ScaleForget, "node "+d.Node+" has stopped and is being removed from the cluster")
}

// cameLate are the queues that could be lost if node, which has stopped, never came back: classic ones that are only there, and those whose other
// members are no majority, or unknown.
func (f ScaleIn) cameLate(node string) (names []string) {
	late := f.onlyOn(node)
	for i := range f.Queues {
		q := &f.Queues[i]
		others := len(q.Members) - among([]string{node}, q.Members)
		if (q.Type == broker.Quorum || q.Type == broker.Stream) && (q.Members == nil || others < len(q.Members) && others <= len(q.Members)/2) {
			late = append(late, *q)
		}
	}
	for i := range late {
		names = append(names, Name(&late[i]))
	}
	return names
}

// staying says what is wrong with the nodes that stay, and names one that runs.
func (f ScaleIn) staying(d *ScaleDecision) string {
	for i := range f.Want {
		node := slices.IndexFunc(f.Nodes, func(n broker.Node) bool { return n.Name == f.Node(i) })
		if node < 0 || !f.Nodes[node].Running {
			return fmt.Sprintf("node %s, which remains, is not running in the cluster", f.Node(i))
		}
		if slices.ContainsFunc(f.Pods, func(p Pod) bool { return p.Node == f.Node(i) && !p.Ready }) { // it is listed as running while it boots
			return fmt.Sprintf("node %s, which remains, is not ready", f.Node(i))
		}
		if d.Through == "" {
			d.Through = f.Node(i)
		}
	}
	return vhostFault(f.Nodes...) // also of a node that leaves, since what it holds is unknown
}

func (f ScaleIn) split() (leaving, staying []string) {
	for i := range f.Have {
		if i >= f.Want {
			leaving = append(leaving, f.Node(i))
		} else {
			staying = append(staying, f.Node(i))
		}
	}
	return leaving, staying
}

func among(nodes, names []string) (n int) {
	for _, name := range names {
		if slices.Contains(nodes, name) {
			n++
		}
	}
	return n
}

// lostWith says what of a queue would be lost with the nodes that leave; "" if nothing.
func (f ScaleIn) lostWith(q *broker.Queue, leaving, staying []string) string {
	if ofSplit(q) && q.Type == broker.Classic && q.Node != "" {
		return "" // it is handed over
	}
	if q.Type != broker.Quorum && q.Type != broker.Stream {
		return lostClassic(q, leaving, staying, f.DropEmpty)
	}
	had := len(q.Members)
	if f.Recorded { // it may have got a member for one that is about to go
		had--
	}
	few := among(leaving, q.Members) > 0 && min(had, smallest) > len(staying)
	switch {
	case q.Members == nil && q.Type == broker.Stream:
		return noun(q) + " " + Name(q) + ", because only RabbitMQ 3.13 and later report its members"
	case q.Members == nil:
		return noun(q) + " " + Name(q) + ", whose members are unknown"
	case few && !ofSplit(q):
		return fmt.Sprintf("%s %s, which has %d members and would have %d", noun(q), Name(q), len(q.Members), len(staying))
	}
	return ""
}

func noun(q *broker.Queue) string {
	if q.Type == broker.Stream {
		return "stream"
	}
	return "quorum queue"
}

func lostClassic(q *broker.Queue, leaving, staying []string, dropEmpty bool) string {
	switch {
	case q.Node == "" && !q.Exclusive:
		return "classic queue " + Name(q) + ", whose node the broker does not report"
	case q.Exclusive || !slices.Contains(leaving, q.Node) || among(staying, q.SynchronisedMirrors) > 0:
		return "" // what is exclusive goes with its connection, which every restart ends
	case q.Messages == nil:
		return "classic queue " + Name(q) + ", whose message count the broker does not report"
	case *q.Messages > 0 && len(leaving) > 1 && len(q.SynchronisedMirrors) > 0:
		return fmt.Sprintf("classic queue %s with %d messages, all of whose mirrors would be removed too: scale in one node at a time", Name(q), *q.Messages)
	case *q.Messages > 0:
		return fmt.Sprintf("classic queue %s with %d messages", Name(q), *q.Messages)
	case dropEmpty:
		return ""
	}
	return "classic queue " + Name(q) + ", which is empty, with its bindings"
}

// moves are the next members of queues of a type to move off node: first a new one on a node that stays, then the old one goes. A queue with a member
// away waits for it, and nothing is copied while a node that stays is unwell.
func (f ScaleIn) moves(kind broker.QueueType, node string, staying []string) (out []Move, left int, waits string) {
	placer, fault := f.placer(staying), unwell(f.Nodes, staying)
	for i := range f.Queues {
		q := &f.Queues[i]
		if q.Type != kind || !slices.Contains(q.Members, node) {
			continue
		}
		left++
		if q.Online == nil || away(q, node) {
			waits = fmt.Sprintf("queue %s has an unavailable member", Name(q))
			continue
		}
		if len(out) >= movesAtOnce {
			continue
		}
		if len(q.Members)-1 >= min(kept(q), len(staying)) {
			out = append(out, Move{VHost: q.VHost, Queue: q.Name, Node: node})
			continue
		}
		to, cause := "", fault
		if fault == "" {
			to, cause = placer.reserve(q, q.Members)
		}
		if to == "" {
			waits = fmt.Sprintf("queue %s is waiting for a new member: %s", Name(q), cause)
			continue
		}
		out = append(out, Move{VHost: q.VHost, Queue: q.Name, Node: to, Add: true})
	}
	return out, left, waits
}

// kept is how many members a queue is to have when one has left its node. Of four or more an even number can spare no more nodes than one fewer, so it is taken for one
// to which a member was added for the one that goes: nobody has to remember how many there were. Smaller ones err on the safe side, and grow to three, unless
// they were declared with one.
func kept(q *broker.Queue) int {
	n := len(q.Members)
	if n%2 == 0 && (n > 2 || declared(q) == 1) {
		return n - 1
	}
	return n
}

// away tells whether a member that is not on node does not run.
func away(q *broker.Queue, node string) bool {
	return slices.ContainsFunc(q.Members, func(m string) bool { return m != node && !slices.Contains(q.Online, m) })
}
