package planner

import (
	"fmt"
	"maps"
	"slices"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

const (
	callers = "callers"
	streams = "streams"
)

func init() { maps.Copy(meanings, separationMeanings) }

var separationMeanings = map[split.Code]meaning{
	split.CallersSeparated: {callers, split.Blocks, "These RPC callers would be on another cluster than their servers, and replies by the default " +
		"exchange or direct reply-to do not cross clusters. A reply exchange of one instance crosses only once Warren has copied it, so " +
		"the first calls after each start fail. Put the queues of both into one class, or set service on the server's class and make the " +
		"calls through it, on a connection with its own name. To move the callers yourself, add Callers to allowSeparating of either class."},
	split.StreamStaysBehind: {streams, split.Blocks, "These streams stay on the source, and other clusters reject clients that declare or consume " +
		"them. Give their clients a named connection of their own to the source, and keep the streams out of classes with a Service. " +
		"If you have done both, add StreamConsumers to allowSeparating of the class."},

	split.CallersMustFollow: {callers, split.Notes, "These RPC callers get replies only on the cluster of their server, and the broker does not " +
		"report which address they use or which queue they call. Check that each uses the Service or the address of its server's class."},
	split.SeparationAllowed: {split.AboutObjects, split.Notes, "These RPC callers or streams would block the plan, but allowSeparating accepts them, or the " +
		"plan is already approved. Connect callers to the cluster of their server, and the clients of streams to the source."},
	split.ApplicationsUnknown: {split.AboutClusters, split.Notes, "Warren cannot see the applications of the source, so the plan cannot check RPC callers, " +
		"and a cutover closes and expects only consumers. Fix the named cause, or restart the other applications of each class yourself."},
}

// classOfQueue returns the class that a queue moves with; nil for one that stays on the source.
func (v *vhost) classOfQueue(name string) *split.Class {
	at, known := v.at[name]
	if !known || v.queues[at].Fate == split.Stays {
		return nil
	}
	return v.classNamed(v.queues[at].Class)
}

func (v *vhost) classNamed(name string) *split.Class {
	if at := slices.IndexFunc(v.in.Classes, func(c split.Class) bool { return c.Name == name }); at >= 0 {
		return &v.in.Classes[at]
	}
	return nil
}

// homeOf names the cluster on which a queue is consumed after the split.
func (v *vhost) homeOf(queue string) string {
	if class := v.classOfQueue(queue); class != nil {
		return v.plan.Targets[v.bits[class.Target]].Name
	}
	return v.plan.Source
}

func (v *vhost) homesOf(queues []string) (out []string) {
	for _, name := range queues {
		out = append(out, v.homeOf(name))
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// separates reports a separation as a blocker, unless it is allowed. An approval stands whatever connects afterwards.
func (v *vhost) separates(code split.Code, example string, allowed bool) {
	if allowed || v.in.Accepted != nil {
		code = split.SeparationAllowed
	}
	v.find(code, example)
}

// judgeCalls blocks only if none of a caller's possible servers will be on its cluster.
func (v *vhost) judgeCalls(calls []split.Call) {
	type caller struct {
		split.Identity
		own string
	}
	judged := map[caller]bool{}
	for _, c := range calls {
		own := split.QueueNames(c.Own)
		key := caller{c.Caller.Identity(), fmt.Sprint(own)}
		if judged[key] {
			continue
		}
		judged[key] = true
		homes := v.homesOf(own)
		together, movingAlong := v.countServers(c, homes)
		server := c.Likeliest()
		involved := append(own, server.Queue.Name)
		if together == len(c.Servers) || v.unchanged(involved) {
			continue
		}
		example := v.describeCall(c, server, homes)
		if together+movingAlong > 0 {
			v.find(split.CallersMustFollow, example)
			continue
		}
		v.separates(split.CallersSeparated, example, slices.ContainsFunc(involved, func(queue string) bool {
			class := v.classOfQueue(queue)
			return class != nil && (class.SeparatesCallers || (v.from == nil && v.in.Begun[split.Object{VHost: v.has.Name, Name: queue}]))
		}))
	}
}

// countServers counts those that will be with a caller, and those that it can follow by a Service. A caller without homes consumes
// from no class, so only its address decides where it will be.
func (v *vhost) countServers(c split.Call, homes []string) (together, movingAlong int) {
	for _, s := range c.Servers {
		switch class := v.classOfQueue(s.Queue.Name); {
		case slices.Contains(homes, v.homeOf(s.Queue.Name)), len(homes) == 0 && class == nil:
			together++
		case len(homes) == 0 && class.Service:
			movingAlong++
		}
	}
	return together, movingAlong
}

func (v *vhost) describeCall(c split.Call, server split.Served, homes []string) string {
	caller, calls := c.Caller.Identity().String(), "calls"
	if len(homes) > 0 {
		caller += " on " + homes[0]
	}
	if c.Caller.AnsweredByExchange() {
		caller += ", with the reply exchange " + c.Caller.ReplyExchange + ","
	}
	if len(c.Servers) > 1 {
		calls = "probably calls"
	}
	return fmt.Sprintf("%s %s %s, which %s serves on %s", caller, calls, v.named(server.Queue.Name), server.By.Identity(),
		v.homeOf(server.Queue.Name))
}

// judgeStreams blocks a class whose applications would lose a stream. The broker does not report who declares one, so a stream that
// the patterns of a class with a Service match counts as theirs.
func (v *vhost) judgeStreams(uses []*split.Use) {
	if !slices.ContainsFunc(v.queues, func(q *split.Queue) bool { return q.Type == broker.Stream }) {
		return
	}
	begun, reported := map[string]bool{}, map[[2]string]bool{}
	for _, q := range v.queues {
		begun[q.Class] = begun[q.Class] || v.in.Begun[q.Object()]
	}
	report := func(stream string, class *split.Class, why string) {
		if key := [2]string{stream, class.Name}; !reported[key] {
			reported[key] = true
			v.separates(split.StreamStaysBehind, fmt.Sprintf("%s (class %s: %s)", v.named(stream), class.Name, why),
				class.SeparatesStreams || begun[class.Name])
		}
	}
	v.streamConsumers(uses, report)
	for _, q := range v.queues {
		if class := v.classNamed(q.Class); q.Type == broker.Stream && class != nil && class.Service {
			report(q.Name, class, "it has a Service, and matches the stream")
		}
	}
}

// streamConsumers visits the streams that are consumed by a connection of a class, or by a named application that follows its Service.
func (v *vhost) streamConsumers(uses []*split.Use, visit func(stream string, class *split.Class, why string)) {
	classOf := func(u *split.Use) *split.Class {
		for _, q := range u.Consumes {
			if class := v.classOfQueue(q.Name); class != nil {
				return class
			}
		}
		return nil
	}
	classOfClient := map[split.Identity]*split.Class{}
	for _, u := range uses {
		if class := classOf(u); class != nil && class.Service && u.ClientName != "" {
			classOfClient[u.Identity()] = class
		}
	}
	for _, u := range uses {
		class := classOf(u)
		if class == nil {
			class = classOfClient[u.Identity()]
		}
		for _, q := range u.Consumes {
			if q.Type == broker.Stream && class != nil {
				visit(q.Name, class, u.Identity().String()+" consumes from both")
			}
		}
	}
}
