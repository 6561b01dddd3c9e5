package planner

import (
	"cmp"
	"maps"
	"slices"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// evidence collects an Activity from several connections.
type evidence struct {
	does, unknown, inferred bool
	names                   []string
}

func (e *evidence) add(known, does bool, names ...string) {
	e.does, e.unknown, e.names = e.does || does, e.unknown || !known, append(e.names, names...)
}

func (e *evidence) activity() split.Activity {
	slices.Sort(e.names)
	e.names = slices.Compact(e.names)
	out := split.Activity{Names: slices.Clone(e.names[:min(len(e.names), split.MostNames)]), Inferred: e.inferred}
	if out.More = len(e.names) - len(out.Names); e.does || !e.unknown {
		out.Does = new(e.does)
	}
	return out
}

// applications lists the clients of the source, and reports those that the split would break.
func (p *planner) applications() {
	clients := p.in.Source.Clients
	if clients != nil {
		p.plan.Applications = &split.Applications{Unknown: clients.Unknown}
	} else {
		clients = &broker.Clients{}
	}
	if clients.Unknown != "" {
		p.find(split.ApplicationsUnknown, p.plan.Source+" ("+clients.Unknown+")")
	}
	for _, v := range p.vhosts {
		var uses []*split.Use
		if p.plan.Applications != nil {
			consumers := func(queue string) []broker.Consumer {
				return p.in.Source.Consumers[split.Object{VHost: v.has.Name, Name: queue}]
			}
			uses = split.Uses(&v.has, clients.ByVHost[v.has.Name], consumers)
		}
		split.FindReplyPaths(&v.has, uses, p.in.Source.Unqueued[v.has.Name])
		calls := split.CallsOf(&v.has, uses)
		v.judgeCalls(calls)
		v.noteNewCallers(calls)
		v.noteUncertainCallers(uses)
		v.judgeRetries(uses)
		v.judgeDeclarations(uses)
		v.judgeStreams(uses)
		v.judgeClients(uses)
		v.list(uses, calls)
		for i, q := range v.queues {
			v.judgeLocator(q, &v.has.Queues[i])
		}
	}
}

func (v *vhost) list(uses []*split.Use, calls []split.Call) {
	if len(uses) == 0 {
		return
	}
	groups, servers := map[split.Identity][]*split.Use{}, map[*split.Use][]split.Served{}
	for _, u := range uses {
		groups[u.Identity()] = append(groups[u.Identity()], u)
	}
	for _, c := range calls {
		servers[c.Caller] = c.Servers
	}
	polled := PolledQueues(&v.has)
	out := v.plan.Applications
	for _, id := range slices.SortedFunc(maps.Keys(groups), func(a, b split.Identity) int {
		return cmp.Or(cmp.Compare(a.User, b.User), cmp.Compare(a.Name, b.Name), cmp.Compare(a.Address, b.Address))
	}) {
		if len(out.List) == split.MostApplications {
			out.More++
		} else {
			out.List = append(out.List, v.application(groups[id], servers, polled))
		}
	}
}

// application sums up connections. polled are the queues of the vhost that any client has polled.
func (v *vhost) application(uses []*split.Use, servers map[*split.Use][]split.Served, polled []string) split.Application {
	var consumes, polls, publishes, calls evidence
	var lasting []string
	for _, u := range uses {
		lasting = append(lasting, split.QueueNames(u.Consumes)...)
		consumes.add(true, !u.ConsumesNothing(), split.QueueNames(slices.Concat(u.Consumes, u.Temporary))...)
		publishes.add(u.Counted, u.Published > 0, u.Exchanges...)
		polls.add(u.Counted, u.Polls > 0, u.Polled...)
		if u.Polls > 0 && !u.Detailed && !polls.inferred {
			polls.names, polls.inferred = append(polls.names, polled...), true
		}
		calls.add(u.Counted && (u.Published == 0 || u.DirectReplies != nil), u.Calls())
		if len(servers[u]) > 0 && !calls.inferred {
			calls.inferred = true
			for _, s := range servers[u] {
				calls.names = append(calls.names, s.Queue.Name)
			}
		}
	}
	out := split.Application{Identity: uses[0].Identity(), VHost: v.has.Name, Connections: len(uses), Consumes: consumes.activity(),
		Polls: polls.activity(), PublishesTo: publishes.activity(), Calls: calls.activity()}
	if len(lasting) == 0 {
		lasting = v.needs(polls, calls)
	}
	out.Afterwards = v.homesOf(lasting)
	out.Services = v.servicesOf(lasting)
	out.Anywhere = v.plan.Relays != nil && publishes.does && consumes.none() && polls.none() && calls.none()
	return out
}

func (e *evidence) none() bool { return !e.does && !e.unknown }

// needs returns the queues that an application polls or calls, unless they are inferred and on several clusters.
func (v *vhost) needs(polls, calls evidence) []string {
	for _, e := range []evidence{polls, calls} {
		if homes := v.homesOf(e.names); len(homes) == 1 || (len(homes) > 1 && !e.inferred) {
			return e.names
		}
	}
	return nil
}
