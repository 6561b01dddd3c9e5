package gate

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// The verbs of spreading quorum queues over the nodes there are, besides ScaleRest, ScaleWait, ScaleAsk, ScaleJudged and ScaleMove.
const (
	// ScaleLead: leaders move to other members.
	ScaleLead ScaleVerb = "lead"
)

// Spreading are all that a decision on where quorum queues have their members and leaders depends on.
type Spreading struct {
	// Wanted number of nodes, which the StatefulSet has.
	Wanted int
	// Held: no member and no leader may move.
	Held bool
	// HeldBy is the cause of Held.
	HeldBy string
	// Recorded: the status says already that this is under way. Without it nothing begins but for queues that are short of members, and
	// for leaders that have piled up.
	Recorded bool
	// Rested: the last step was long enough ago.
	Rested bool
	// GrowOnly: members that are there stay where they are.
	GrowOnly bool
	// Joined: nodes were added, which the streams are to reach too.
	Joined bool
	// Rollout as it was decided in this pass.
	Rollout      Decision
	Node         func(index int) string
	BrokerSilent string
	Nodes        []broker.Node
	QueuesRead   bool
	QueuesSilent string
	Queues       []broker.Queue
	// Asked is how many members a policy or an argument asks for; 0 if none does. Others: somebody else grows those queues.
	Asked  func(q *broker.Queue) int
	Others bool
	// StreamMembers: the broker's version reports the members of streams.
	StreamMembers bool
	// InitialSize is the number of members that the nodes are configured to give a new queue; 0 for RabbitMQ's default.
	InitialSize int
}

// leadersAtOnce is how many queues get another leader in one step: their clients wait for an election.
const leadersAtOnce = 8

// NextSpreading decides on the next step towards queues that make use of all nodes: members that are missing first, then members
// move to nodes that have fewer, then leaders. Each step is small, and comes only when all nodes and queues are well after the
// last one.
func NextSpreading(f Spreading) ScaleDecision {
	d := f.nextStep()
	d.Replication = f.replication()
	if f.Held && (d.Verb == ScaleMove || d.Verb == ScaleLead) {
		d.Verb, d.Why = ScaleWait, OnHold(f.HeldBy)
	}
	return d
}

func (f Spreading) nextStep() ScaleDecision {
	d := ScaleDecision{}
	var nodes []string
	for i := range f.Wanted {
		nodes = append(nodes, f.Node(i))
	}
	if why := f.notNow(nodes); why != "" {
		return f.unless(d, why)
	}
	d.Through = nodes[0]
	switch {
	case f.QueuesSilent != "":
		return f.unless(d, "the broker does not report the members of its queues: "+f.QueuesSilent)
	case !f.QueuesRead:
		return d.is(ScaleAsk, "checking the queues")
	}
	load := broker.LoadOf(f.Queues)
	missing := broker.Grow(f.Queues, nodes, load, f.missing(len(nodes)))
	if !f.Recorded {
		return f.begin(d, len(missing))
	}
	ofQueues, ofStreams := additions(missing)
	moves := append(f.balance(nodes, load), ofQueues...)
	leaders := f.leaders()
	d.Left = len(moves) + len(ofStreams) + len(leaders)
	if len(moves) == 0 && len(ofStreams) > 0 { // streams last: a new member may copy for hours
		moves, d.Streams = ofStreams, true
	}
	unreported := f.unreported()
	switch away := f.away(nodes); {
	case d.Left == 0 && unreported != "":
		return d.is(ScaleWait, unreported)
	case len(moves)+len(leaders) == 0 && away == "":
		return d.is(ScaleRest, "")
	case away != "": // a member that was just added copies what the queue holds
		return d.is(ScaleWait, "queue "+away+" has an unavailable member")
	case !f.Rested:
		return d.is(ScaleWait, f.rest(len(moves), len(leaders)))
	case len(moves) > 0:
		d.Moves = moves[:min(len(moves), movesAtOnce)]
		return d.is(ScaleMove, f.rest(len(moves), len(leaders)))
	}
	d.Moves = leaders[:min(len(leaders), leadersAtOnce)]
	return d.is(ScaleLead, f.rest(0, len(leaders)))
}

// additions are the moves that add missing members.
func additions(missing []broker.Member) (ofQueues, ofStreams []Move) {
	for _, m := range missing {
		move := Move{VHost: m.Queue.VHost, Queue: m.Queue.Name, Node: m.Node, Add: true}
		if m.Queue.Type == broker.Stream {
			ofStreams = append(ofStreams, move)
		} else {
			ofQueues = append(ofQueues, move)
		}
	}
	return ofQueues, ofStreams
}

// begin decides whether there is something to record although no node has joined.
func (f Spreading) begin(d ScaleDecision, short int) ScaleDecision {
	unreported := f.unreported()
	switch {
	case short > 0:
		return d.is(ScaleJudged, fmt.Sprintf("%d queues have too few members", short))
	case unreported != "":
		return d.is(ScaleJudged, unreported)
	case f.piledUp():
		return d.is(ScaleJudged, "queue leaders are concentrated on few nodes")
	}
	return d.is(ScaleRest, "")
}

func (f Spreading) rest(members, leaders int) string {
	if members > 0 {
		return fmt.Sprintf("members of %d queues are still being added or removed", members)
	}
	return fmt.Sprintf("leaders of %d queues are still being moved", leaders)
}

// unless: what has not begun has nothing to wait for.
func (f Spreading) unless(d ScaleDecision, why string) ScaleDecision {
	if !f.Recorded {
		return d.is(ScaleRest, "")
	}
	return d.is(ScaleWait, why)
}

// notNow says what is wrong with the nodes that more work could make worse.
func (f Spreading) notNow(nodes []string) string {
	if f.BrokerSilent != "" {
		return "the broker is unreachable: " + f.BrokerSilent
	}
	if f.Rollout.Verb != Rest {
		return "waiting for other pods: " + f.Rollout.Why
	}
	return unwell(f.Nodes, nodes)
}

// unwell says why one of the named nodes should get nothing to copy; "" if all may.
func unwell(nodes []broker.Node, names []string) string {
	for _, name := range names {
		at := slices.IndexFunc(nodes, func(n broker.Node) bool { return n.Name == name })
		switch {
		case at < 0 || !nodes[at].Running:
			return fmt.Sprintf("node %s is not running in the cluster yet", name)
		case nodes[at].MemoryAlarm == nil || nodes[at].DiskAlarm == nil:
			return fmt.Sprintf("the broker does not report the alarm state of node %s", name)
		case alarmed(nodes[at]):
			return fmt.Sprintf("node %s has an alarm", name)
		case nodes[at].BeingDrained != nil && *nodes[at].BeingDrained:
			return fmt.Sprintf("node %s is in maintenance mode", name)
		case vhostFault(nodes[at]) != "":
			return vhostFault(nodes[at])
		}
	}
	return ""
}

// missing is how many members each queue should have at least: as many as it was made for, or asks for, but three at most
// unless more are asked for.
func (f Spreading) missing(nodes int) func(q *broker.Queue) int {
	return func(q *broker.Queue) int {
		asked := f.Asked(q)
		switch {
		case q.EffectiveDefinition == nil: // a policy may keep it small; unreported names it
			return 0
		case q.Type == broker.Stream:
			return min(f.streamSize(q), nodes)
		case asked > 0 && f.Others && !ofSplit(q): // a relay inherits the size of a QueuePolicy, which does not grow it
			return 0
		case asked > 0:
			return min(asked, nodes)
		}
		return min(f.usualSize(q), nodes)
	}
}

// usualSize is the number of members of a queue without a target size: three, unless it was meant to start with fewer.
func (f Spreading) usualSize(q *broker.Queue) int {
	return min(cmp.Or(declared(q), f.InitialSize, smallest), smallest)
}

// streamSize is the number of members that a stream was declared for. Without one, RabbitMQ gives it a member on every node, because a
// consumer can read only where there is one. Only a scale-out goes that far: old nodes may lack the disk space for another copy.
func (f Spreading) streamSize(q *broker.Queue) int {
	ofPolicy, _ := q.EffectiveDefinition["initial-cluster-size"].(int64)
	if size := cmp.Or(declared(q), int(ofPolicy)); size > 0 {
		return size
	}
	if f.Joined {
		return f.Wanted
	}
	return smallest
}

// declared is how many members a queue was declared with; 0 if that was left to the broker.
func declared(q *broker.Queue) int {
	argument := "x-quorum-initial-group-size"
	if q.Type == broker.Stream {
		argument = "x-initial-cluster-size"
	}
	n, _ := q.Arguments[argument].(int64)
	return int(max(n, 0))
}

// balance moves members to nodes that have at least two fewer: a new one first, and of an even number one goes. Four members
// can spare no more nodes than three, so a queue is never worse off, and a step that was cut short goes on where it was.
func (f Spreading) balance(nodes []string, load broker.Load) (out []Move) {
	for i := range f.Queues {
		q := &f.Queues[i]
		asked := max(f.Asked(q), declared(q))
		if q.Type != broker.Quorum || !q.Whole() || len(q.Members) < smallest || q.EffectiveDefinition == nil || asked > len(q.Members) || f.GrowOnly {
			continue
		}
		from := most(load, q.Members)
		switch {
		case len(q.Members)%2 == 0 && asked < len(q.Members):
			load[from]--
			out = append(out, Move{VHost: q.VHost, Queue: q.Name, Node: from})
		case len(q.Members)%2 == 1:
			to := load.Least(nodes, q.Members)
			if to == "" || load[from]-load[to] < 2 {
				continue
			}
			load[from]--
			load[to]++
			out = append(out, Move{VHost: q.VHost, Queue: q.Name, Node: to, Add: true})
		}
	}
	return out
}

// most is the node with the most of those named.
func most(load map[string]int, nodes []string) string {
	best := nodes[0]
	for _, node := range nodes {
		if load[node] > load[best] {
			best = node
		}
	}
	return best
}

// piledUp tells whether enough queues should have another leader to be worth the elections, as after each restart: a node that comes
// back leads none. That is a tenth of the queues, and proportionally less above nine nodes, where the share of one node is smaller.
func (f Spreading) piledUp() bool {
	all := 0
	for i := range f.Queues {
		if f.Queues[i].Type == broker.Quorum {
			all++
		}
	}
	moves := len(f.leaders())
	return moves >= 4 && 10*moves*max(f.Wanted, 9) >= 9*all
}

// leaders that should be on members that lead at least two queues fewer.
func (f Spreading) leaders() (out []Move) {
	leads := broker.Load{}
	for i := range f.Queues {
		if f.Queues[i].Type == broker.Quorum {
			leads[f.Queues[i].Node]++
		}
	}
	for i := range f.Queues {
		q := &f.Queues[i]
		if q.Type != broker.Quorum || !q.Whole() || !slices.Contains(q.Members, q.Node) {
			continue
		}
		to := leads.Least(q.Members, []string{q.Node})
		if to == "" || leads[q.Node]-leads[to] < 2 {
			continue
		}
		leads[q.Node]--
		leads[to]++
		out = append(out, Move{VHost: q.VHost, Queue: q.Name, Node: to})
	}
	return out
}

// away names a quorum queue or stream with a member that does not run on a node that does.
func (f Spreading) away(nodes []string) string {
	for i := range f.Queues {
		q := &f.Queues[i]
		if q.HasMembers() && slices.ContainsFunc(q.Members, func(m string) bool { return slices.Contains(nodes, m) && !slices.Contains(q.Online, m) }) {
			return Name(q)
		}
	}
	return ""
}
