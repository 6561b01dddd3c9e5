package split

import (
	"cmp"
	"maps"
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// The limits of what a plan lists. Blockers are found among all applications.
const (
	MostApplications = 1000
	MostNames        = 20
)

// Applications are the clients of a live source. They do not enter the hash of a plan.
type Applications struct {
	// Unknown is why the broker did not report them, or not what they do.
	Unknown string        `json:"unknown,omitempty"`
	List    []Application `json:"list,omitempty"`
	// More is how many are not listed.
	More int `json:"more,omitempty"`
}

// Application is the connections to a vhost that have the same identity.
type Application struct {
	Identity
	VHost       string `json:"vhost"`
	Connections int    `json:"connections"`
	// Consumes, Polls and Calls name queues, and PublishesTo exchanges.
	Consumes    Activity `json:"consumes"`
	Polls       Activity `json:"polls"`
	PublishesTo Activity `json:"publishesTo"`
	Calls       Activity `json:"calls"`
	// Afterwards are the clusters that it has to use after the split. It is empty if that is unknown, or if Anywhere is true.
	Afterwards []string `json:"afterwards,omitempty"`
	// Anywhere: it is known to do nothing but publish, and relays carry its messages from every cluster.
	Anywhere bool `json:"anywhere,omitempty"`
	// Recommended is the cluster on which the fewest of its sampled messages cross. It is set only if Afterwards is empty.
	Recommended string `json:"recommended,omitempty"`
	// Services are the class Services that it should use.
	Services []string `json:"services,omitempty"`
	// Sends is nil unless it published during a sample.
	Sends *Sending `json:"sends,omitempty"`
}

// Activity is one thing that an application may do.
type Activity struct {
	// Does is nil if the broker does not report it.
	Does *bool `json:"does,omitempty"`
	// Names of its objects, as far as they are known. More is how many are not listed.
	Names []string `json:"names,omitempty"`
	More  int      `json:"more,omitempty"`
	// Inferred: the broker does not report the objects, and Names are all that it may be.
	Inferred bool `json:"inferred,omitempty"`
}

// evidence collects an Activity from several connections.
type evidence struct {
	does, unknown, inferred bool
	names                   []string
}

func (e *evidence) add(known, does bool, names ...string) {
	e.does, e.unknown, e.names = e.does || does, e.unknown || !known, append(e.names, names...)
}

func (e *evidence) activity() Activity {
	slices.Sort(e.names)
	e.names = slices.Compact(e.names)
	out := Activity{Names: slices.Clone(e.names[:min(len(e.names), MostNames)]), Inferred: e.inferred}
	if out.More = len(e.names) - len(out.Names); e.does || !e.unknown {
		out.Does = new(e.does)
	}
	return out
}

// applications lists the clients of the source, and reports those that the split would break.
func (p *planner) applications() {
	clients := p.in.Source.Clients
	if clients != nil {
		p.plan.Applications = &Applications{Unknown: clients.Unknown}
	} else {
		clients = &broker.Clients{}
	}
	if clients.Unknown != "" {
		p.find(ApplicationsUnknown, p.plan.Source+" ("+clients.Unknown+")")
	}
	for _, v := range p.vhosts {
		var uses []*Use
		if p.plan.Applications != nil {
			consumers := func(queue string) []broker.Consumer { return p.in.Source.Consumers[Object{v.has.Name, queue}] }
			uses = Uses(&v.has, clients.ByVHost[v.has.Name], consumers)
		}
		FindReplyPaths(&v.has, uses, p.in.Source.Unqueued[v.has.Name])
		calls := CallsOf(&v.has, uses)
		v.judgeCalls(calls)
		v.noteNewCallers(calls)
		v.noteUncertainCallers(uses)
		v.judgeRetries(uses)
		v.judgeDeclarations(uses)
		v.judgeStreams(uses)
		v.judgeFollowers(uses)
		v.list(uses, calls)
		for i, q := range v.queues {
			v.judgeLocator(q, &v.has.Queues[i])
		}
	}
}

func (v *vhost) list(uses []*Use, calls []Call) {
	if len(uses) == 0 {
		return
	}
	groups, servers := map[Identity][]*Use{}, map[*Use][]Served{}
	for _, u := range uses {
		groups[u.Identity()] = append(groups[u.Identity()], u)
	}
	for _, c := range calls {
		servers[c.Caller] = c.Servers
	}
	polled := PolledQueues(&v.has)
	out := v.plan.Applications
	for _, id := range slices.SortedFunc(maps.Keys(groups), func(a, b Identity) int {
		return cmp.Or(cmp.Compare(a.User, b.User), cmp.Compare(a.Name, b.Name), cmp.Compare(a.Address, b.Address))
	}) {
		if len(out.List) == MostApplications {
			out.More++
		} else {
			out.List = append(out.List, v.application(groups[id], servers, polled))
		}
	}
}

// application sums up connections. polled are the queues of the vhost that any client has polled.
func (v *vhost) application(uses []*Use, servers map[*Use][]Served, polled []string) Application {
	var consumes, polls, publishes, calls evidence
	var lasting []string
	for _, u := range uses {
		lasting = append(lasting, namesOf(u.Consumes)...)
		consumes.add(true, !u.consumesNothing(), namesOf(slices.Concat(u.Consumes, u.Temporary))...)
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
	out := Application{Identity: uses[0].Identity(), VHost: v.has.Name, Connections: len(uses), Consumes: consumes.activity(),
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
