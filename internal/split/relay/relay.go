// Package relay keeps the routing of a split equivalent to that of one broker, and changes the home of its classes. It is pure.
//
// Away from its home, a queue is a relay: a shovel, its link, empties it into an inlet exchange that is bound to the queue at home.
// Writes follow only from the recorded homes and from what the brokers report, so each can be repeated.
package relay

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/link"
	"github.com/warren-mq/warren/internal/link/rehearsal"
	"github.com/warren-mq/warren/internal/split"
	"github.com/warren-mq/warren/internal/topology"
)

// Source is the key of the source among the clusters.
const Source = split.SourceKey

// Input is all that a decision depends on.
type Input struct {
	Split *v1alpha1.ClusterSplit
	// Plan that was approved.
	Plan *split.Plan
	// Clusters are the members of the plan.
	Clusters []*Cluster
	// Prepared: the targets have what the plan needs, so that the first relays can be created.
	Prepared bool
	// Hold is why no class may begin to move to its target; "" if one may.
	Hold string
	// Services is where the Service of each class leads.
	Services map[string]v1alpha1.SplitHome
	// Departed are the classes that the routes of applications have on their target.
	Departed map[string]bool
	// Rehearsal is the last one; nil if none is needed.
	Rehearsal *rehearsal.State
	Record    Record
	Memory    Memory
	Now       time.Time
}

// Cluster is what was read of one cluster.
type Cluster struct {
	Key, Name string
	// Unreadable is why it could not be read. Gone: its WorkloadCluster or connection Secret does not exist.
	Unreadable string
	Gone       bool
	// Former: it was a target of an earlier plan.
	Former bool
	// Federation, Shovelling and Events: all its nodes have the plugins for that.
	Federation, Shovelling, Events bool
	// Untrusted is why its nodes cannot verify the certificate of another cluster, by that cluster's key.
	Untrusted map[string]string
	VHosts    map[string]*VHost
	// Nodes were read at NodesReadAt, after the vhosts.
	Nodes       []broker.Node
	NodesReadAt time.Time
	// Plugins that all its nodes have; nil if they are unknown.
	Plugins []string
	Clients broker.Clients
	// Connections and Others are read only on a cluster that the classes have left; Connections only if NamesUse holds. Others are the
	// vhosts without relays, each nil if it cannot be read.
	Connections []broker.Connection
	Others      map[string]*topology.Vhost
}

// VHost is what was read of one vhost.
type VHost struct {
	*topology.Vhost
	Consumers map[string][]broker.Consumer
	// Shovels that are declared, by name.
	Shovels map[string]Shovel
	// Upstreams as broker.Linker lists them.
	Upstreams map[string]bool
	// GlobalQoS as broker.Fetcher lists it.
	GlobalQoS map[string]broker.Consumer
}

// Shovel is a declared shovel.
type Shovel = link.Shovel

// Memory is what earlier decisions saw. Without it, Warren waits again and removes nothing.
type Memory struct {
	traffic map[place]traffic
	// homePolls are the polls of each queue at home, and leases the use of the queues with x-expires.
	homePolls map[place]polls
	leases    map[place]*lease
	// missing is since when an entry of the Record is missing on a cluster.
	missing map[place]time.Time
	// uncopied is since when a binding of a subscriber is to be copied, and portions when a link last delivered one.
	uncopied, portions map[place]time.Time
	// notices are warnings about past events, and faults such problems, with their time.
	notices, faults map[string]time.Time
	// health of each link, by name.
	health map[string]link.Health
	// holders have shares of the budgets, whose use grows by growth. full are the queues that reject messages at home.
	holders map[place]*holder
	growth  map[string]gauge
	full    map[place]fullness
	// closing is the state of closing the connections of each class.
	closing map[string]closing
	// callers by direct reply-to, with the time when they last had a connection.
	callers map[client]time.Time
}

// Decision is what to do, in this order, and what to report.
type Decision struct {
	// Record has to be stored before anything is written.
	Record Record
	// Actions by cluster key.
	Actions map[string][]broker.Action
	// Unlink must succeed before Link: two links in opposite directions would pass messages back and forth.
	Unlink, Link []Link
	// Subscriptions follow the Actions, by cluster key. Subscribers and queues that expire come and go at any time, so nothing waits for
	// these writes, and one that finds its queue gone has not failed. Subscribed: a cluster without events has helpers, so only polls
	// find its subscribers.
	Subscriptions map[string][]broker.Action
	Subscribed    bool
	// Expiry is the shortest x-expires of a queue; 0 if none has one.
	Expiry time.Duration
	// Close are connections by cluster key.
	Close map[string][]string
	// Rehearse is a rehearsal to begin, and RehearsalFailure why the last one holds the split back.
	Rehearse         *rehearsal.Script
	RehearsalFailure string

	// Classes to record. It is nil while the homes cannot be determined.
	Classes []v1alpha1.SplitClassStatus
	// Queues counts the planned queues of each class. Those that are on their target whatever their class does are under "".
	Queues map[string]int
	Links  []LinkState
	// Problems need a user, and Pending is the first thing that Warren is still working on.
	Problems, Warnings []string
	Pending            string
	// Urgent are warnings that come before the others.
	Urgent []string
	// Budgets are those of the clusters that have relays. Filling: a queue may soon need another share.
	Budgets []split.Budget
	Filling bool
	// SourceIdle: all queues have moved, and nothing uses the source. Left counts the relays that are yet to be removed, and
	// LeftOn those of each cluster.
	SourceIdle bool
	Left       int
	LeftOn     map[string]int
	// Clusters are the members other than the source.
	Clusters []v1alpha1.SplitClusterStatus
	// Remains is what would be lost with the source, once all classes have moved. SourceHidden: it exists, and cannot be read.
	Remains      []string
	SourceHidden bool
	// Missing names the clients that have not returned after a cutover.
	Missing string
	Callers Callers
	Memory  Memory
}

// Writes reports whether the decision changes a broker.
func (d Decision) Writes() bool {
	return len(d.Actions)+len(d.Unlink)+len(d.Link)+len(d.Close) > 0
}

// Confirms reports whether a removal waits for another reading.
func (d Decision) Confirms() bool { return len(d.Memory.missing) > 0 }

// Settled reports whether no cutover and no repair is in progress.
func (d Decision) Settled() bool {
	return !d.Writes() && d.Pending == "" &&
		!slices.ContainsFunc(d.Classes, func(c v1alpha1.SplitClassStatus) bool { return c.Phase != v1alpha1.CutoverSettled })
}

type pass struct {
	in       Input
	out      Decision
	owner    string
	classes  []*class
	vhosts   []*vhost
	classify func(split.Object) (*split.RelayClass, bool)
	// broken is the first problem that keeps classes from moving to their targets.
	broken string
	// rehearsing is what the first class waits for that needs only its rehearsal.
	rehearsing string
	// idleClusters have only unused relays, by key.
	idleClusters map[string]bool
	// spent are the clusters that have only the reserve of their budget left, by key.
	spent map[string]bool
	// retiring are the clusters whose relays are to be removed. leaving: all are.
	retiring map[string]bool
	leaving  bool
}

// Next decides what the brokers need, and which class moves on.
func Next(in Input) Decision {
	p := &pass{in: in, owner: Owner(in.Split), classify: in.Plan.Relays.Classifier(), retiring: Retiring(in.Split, in.Plan, in.Now)}
	p.leaving = !in.Split.DeletionTimestamp.IsZero() && in.Split.Annotations[v1alpha1.AnnotationRemoveRelays] == "true"
	p.out = Decision{Actions: map[string][]broker.Action{}, Close: map[string][]string{}, Queues: map[string]int{}, Memory: Memory{
		traffic: map[place]traffic{}, missing: map[place]time.Time{}, notices: map[string]time.Time{},
		uncopied: map[place]time.Time{}, portions: map[place]time.Time{}, homePolls: map[place]polls{}, leases: map[place]*lease{},
		health: map[string]link.Health{}, closing: map[string]closing{}, callers: map[client]time.Time{},
		holders: map[place]*holder{}, growth: map[string]gauge{}, full: map[place]fullness{}, faults: map[string]time.Time{},
	}}
	p.out.Subscriptions, p.out.LeftOn = map[string][]broker.Action{}, map[string]int{}
	p.out.Record = Record{Version: recordVersion, Booted: map[string]map[string]time.Time{}, VHosts: map[string]map[string]*Entry{},
		Census: map[string]*Census{}, Budgets: map[string]int64{}}
	if p.index(); !p.resume() {
		p.rehearsePlan()
		p.out.Record = in.Record
		return p.out
	}
	for _, c := range in.Clusters {
		if c.Unreadable != "" && !p.retires(c) {
			p.fail("cannot read %s: %s%s", c.Name, c.Unreadable, p.retireAdvice(c))
		}
	}
	for _, v := range p.vhosts {
		v.find()
		v.readChanges()
		v.judgeRemovals()
		v.watch()
	}
	p.idleClusters = map[string]bool{}
	for _, c := range in.Clusters {
		p.idleClusters[c.Key] = p.idle(c.Key)
	}
	source := p.cluster(Source)
	p.out.Remains, p.out.SourceHidden = p.remains(source), source.Unreadable != "" && !source.Gone
	p.out.SourceIdle = p.idleClusters[Source] && Vacated(in.Split, in.Plan, Source) && len(p.out.Remains) == 0
	p.budget()
	for _, v := range p.vhosts {
		v.tend()
	}
	p.step()
	p.advance()
	p.remind()
	p.reportClusters()
	slices.Sort(p.out.Warnings)
	p.out.Warnings = slices.Compact(p.out.Warnings)
	return p.out
}

func (p *pass) retireAdvice(c *Cluster) string {
	if Vacated(p.in.Split, p.in.Plan, c.Key) {
		return " (if you removed it on purpose, set spec.sourceRetention to 0s)"
	}
	return ""
}

func (p *pass) cluster(key string) *Cluster {
	return p.in.Clusters[slices.IndexFunc(p.in.Clusters, func(c *Cluster) bool { return c.Key == key })]
}

// vhost returns nil for one without relays.
func (p *pass) vhost(name string) *vhost {
	if at, found := slices.BinarySearchFunc(p.vhosts, name, func(v *vhost, name string) int { return cmp.Compare(v.name, name) }); found {
		return p.vhosts[at]
	}
	return nil
}

// retires reports whether a cluster is to leave the split.
func (p *pass) retires(c *Cluster) bool { return c.Former || p.retiring[c.Key] }

// owns reports whether a policy, whose name may be unknown, is one of this split.
func (p *pass) owns(name *string) bool { return name != nil && strings.HasPrefix(*name, p.owner) }

var removals = []broker.ActionVerb{broker.DeletePolicy, broker.DeleteOperatorPolicy, broker.DeleteQueue, broker.DeleteExchange,
	broker.Unbind, broker.DropExchange, broker.DropQueue}

// act adds a write to a cluster.
func (p *pass) act(at *site, a broker.Action) {
	p.out.Actions[at.Key] = append(p.out.Actions[at.Key], a)
	write := "write"
	if slices.Contains(removals, a.Verb) {
		write = "removal"
	}
	p.wait("the %s of %s on %s", write, broker.Subject(a), at.Cluster.Name)
}

func (p *pass) wait(format string, args ...any) {
	if p.out.Pending == "" {
		p.out.Pending = fmt.Sprintf(format, args...)
	}
}

// fail reports a problem that keeps classes from moving to their targets.
func (p *pass) fail(format string, args ...any) {
	p.problem(format, args...)
	if p.broken == "" {
		p.broken = fmt.Sprintf(format, args...)
	}
}

func (p *pass) problem(format string, args ...any) {
	p.out.Problems = append(p.out.Problems, fmt.Sprintf(format, args...))
}

func (p *pass) warn(format string, args ...any) {
	p.out.Warnings = append(p.out.Warnings, fmt.Sprintf(format, args...))
}
