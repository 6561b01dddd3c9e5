package split

import (
	"fmt"
	"maps"
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Blockers and notes about applications whose parts have to be on one cluster.
const (
	CallersSeparated  Code = "CallersSeparated"
	StreamStaysBehind Code = "StreamStaysBehind"

	CallersMustFollow   Code = "CallersMustFollow"
	SeparationAllowed   Code = "SeparationAllowed"
	ApplicationsUnknown Code = "ApplicationsUnknown"
)

const (
	callers = "callers"
	streams = "streams"
)

func init() { maps.Copy(meanings, separationMeanings) }

var separationMeanings = map[Code]meaning{
	CallersSeparated: {callers, Blocks, "These RPC callers would be on another cluster than their servers, and replies by the default " +
		"exchange or direct reply-to do not cross clusters. A reply exchange of one instance crosses only once Warren has copied it, so " +
		"the first calls after each start fail. Put the queues of both into one class, or set service on the server's class and make the " +
		"calls through it, on a connection with its own name. To move the callers yourself, add Callers to allowSeparating of either class."},
	StreamStaysBehind: {streams, Blocks, "These streams stay on the source, and other clusters reject clients that declare or consume " +
		"them. Give their clients a named connection of their own to the source, and keep the streams out of classes with a Service. " +
		"If you have done both, add StreamConsumers to allowSeparating of the class."},

	CallersMustFollow: {callers, Notes, "These RPC callers get replies only on the cluster of their server, and the broker does not " +
		"report which address they use or which queue they call. Check that each uses the Service or the address of its server's class."},
	SeparationAllowed: {objects, Notes, "These RPC callers or streams would block the plan, but allowSeparating accepts them, or the " +
		"plan is already approved. Connect callers to the cluster of their server, and the clients of streams to the source."},
	ApplicationsUnknown: {clusters, Notes, "Warren cannot see the applications of the source, so the plan cannot check RPC callers, " +
		"and a cutover closes and expects only consumers. Fix the named cause, or restart the other applications of each class yourself."},
}

// classOfQueue returns the class that a queue moves with; nil for one that stays on the source.
func (v *vhost) classOfQueue(name string) *Class {
	at, known := v.at[name]
	if !known || v.queues[at].Fate == Stays {
		return nil
	}
	return v.classNamed(v.queues[at].Class)
}

func (v *vhost) classNamed(name string) *Class {
	if at := slices.IndexFunc(v.in.Classes, func(c Class) bool { return c.Name == name }); at >= 0 {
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
func (v *vhost) separates(code Code, example string, allowed bool) {
	if allowed || v.in.Accepted != nil {
		code = SeparationAllowed
	}
	v.find(code, example)
}

// judgeCalls blocks only if none of a caller's possible servers will be on its cluster.
func (v *vhost) judgeCalls(calls []Call) {
	type caller struct {
		Identity
		own string
	}
	judged := map[caller]bool{}
	for _, c := range calls {
		own := namesOf(c.Own)
		key := caller{c.Caller.Identity(), fmt.Sprint(own)}
		if judged[key] {
			continue
		}
		judged[key] = true
		homes := v.homesOf(own)
		together, follows := v.countServers(c, homes)
		server := c.Likeliest()
		involved := append(own, server.Queue.Name)
		if together == len(c.Servers) || v.unchanged(involved) {
			continue
		}
		example := v.describeCall(c, server, homes)
		if together+follows > 0 {
			v.find(CallersMustFollow, example)
			continue
		}
		v.separates(CallersSeparated, example, slices.ContainsFunc(involved, func(queue string) bool {
			class := v.classOfQueue(queue)
			return class != nil && (class.SeparatesCallers || (v.from == nil && v.in.Begun[Object{v.has.Name, queue}]))
		}))
	}
}

// countServers counts those that will be with a caller, and those that it can follow by a Service. A caller without homes consumes
// from no class, so only its address decides where it will be.
func (v *vhost) countServers(c Call, homes []string) (together, follows int) {
	for _, s := range c.Servers {
		switch class := v.classOfQueue(s.Queue.Name); {
		case slices.Contains(homes, v.homeOf(s.Queue.Name)), len(homes) == 0 && class == nil:
			together++
		case len(homes) == 0 && class.Service:
			follows++
		}
	}
	return together, follows
}

func (v *vhost) describeCall(c Call, server Served, homes []string) string {
	caller, calls := c.Caller.Identity().String(), "calls"
	if len(homes) > 0 {
		caller += " on " + homes[0]
	}
	if c.Caller.answeredByExchange() {
		caller += ", with the reply exchange " + c.Caller.replyExchange + ","
	}
	if len(c.Servers) > 1 {
		calls = "probably calls"
	}
	return fmt.Sprintf("%s %s %s, which %s serves on %s", caller, calls, v.named(server.Queue.Name), server.By.Identity(),
		v.homeOf(server.Queue.Name))
}

// judgeStreams blocks a class whose applications would lose a stream. The broker does not report who declares one, so a stream that
// the patterns of a class with a Service match counts as theirs.
func (v *vhost) judgeStreams(uses []*Use) {
	if !slices.ContainsFunc(v.queues, func(q *Queue) bool { return q.Type == broker.Stream }) {
		return
	}
	begun, reported := map[string]bool{}, map[[2]string]bool{}
	for _, q := range v.queues {
		begun[q.Class] = begun[q.Class] || v.in.Begun[Object{q.VHost, q.Name}]
	}
	report := func(stream string, class *Class, why string) {
		if key := [2]string{stream, class.Name}; !reported[key] {
			reported[key] = true
			v.separates(StreamStaysBehind, fmt.Sprintf("%s (class %s: %s)", v.named(stream), class.Name, why),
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
func (v *vhost) streamConsumers(uses []*Use, visit func(stream string, class *Class, why string)) {
	classOf := func(u *Use) *Class {
		for _, q := range u.Consumes {
			if class := v.classOfQueue(q.Name); class != nil {
				return class
			}
		}
		return nil
	}
	followers := map[Identity]*Class{}
	for _, u := range uses {
		if class := classOf(u); class != nil && class.Service && u.ClientName != "" {
			followers[u.Identity()] = class
		}
	}
	for _, u := range uses {
		class := classOf(u)
		if class == nil {
			class = followers[u.Identity()]
		}
		for _, q := range u.Consumes {
			if q.Type == broker.Stream && class != nil {
				visit(q.Name, class, u.Identity().String()+" consumes from both")
			}
		}
	}
}
