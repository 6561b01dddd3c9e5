package observe

import (
	"context"
	"encoding/json"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// Snapshots are what brokers said, shared by all passes: ten thousand policies of a hundred vhosts cost a hundred bulk reads.
// What nobody asks for any more is dropped.
type Snapshots struct {
	now  func() time.Time
	poll time.Duration

	mu      sync.Mutex
	brokers map[string]*brokerSnapshot // by cluster UID
	swept   time.Time
	// slowest is the longest that a reading has taken.
	slowest time.Duration
	secrets map[string]*Cell[secret] // by namespace/name
	// sources by kind and namespace/name.
	sources map[string]*Cell[desired.Source]
	// exports of brokers by cluster UID.
	exports map[string]*Cell[export]
}

// NewSnapshots shares answers for a poll interval.
func NewSnapshots(now func() time.Time, poll time.Duration) *Snapshots {
	return &Snapshots{
		now: now, poll: poll, brokers: map[string]*brokerSnapshot{}, secrets: map[string]*Cell[secret]{},
		sources: map[string]*Cell[desired.Source]{}, exports: map[string]*Cell[export]{},
	}
}

// Now is the clock by which answers age.
func (s *Snapshots) Now() time.Time { return s.now() }

// Poll is for how long answers are shared.
func (s *Snapshots) Poll() time.Duration { return s.poll }

// brokerSnapshot is what one broker cluster said to one user.
type brokerSnapshot struct {
	target broker.Target
	facts  Cell[ClusterFacts]
	clock  Cell[broker.StatisticsClock]
	logins loginSnapshot
	// clients have details, and recentClients none.
	clients, recentClients Cell[broker.Clients]
	// stoppedVHosts are by node.
	stoppedVHosts Cell[map[string][]string]
	inventory     Cell[prefetch]
	eventOutlets  Cell[[]broker.EventOutlet]
	// unshared is held during a listing of QueuesNamed.
	unshared *semaphore.Weighted

	vhosts map[string]*vhostSnapshot
	used   time.Time
}

type vhostSnapshot struct {
	policies, operators Cell[[]broker.Policy]
	queues              Cell[*listing]
	exchanges           Cell[[]broker.Exchange]
	bindings            Cell[[]broker.Binding]
	globalQoS           Cell[map[string]broker.Consumer]
	consumers           Cell[map[string][]broker.Consumer]
	upstreams           Cell[map[string]broker.Remote]
	shovels             Cell[[]broker.ShovelRun]
	used                time.Time
}

// ClusterFacts are those that all vhosts of a cluster share.
type ClusterFacts struct {
	Capabilities broker.Capabilities
	Nodes        []broker.Node
	// Name is its cluster_name.
	Name string
	// StatisticsOff: it collects no statistics.
	StatisticsOff bool
	// TLSPort is that of broker.Overview.
	TLSPort *int
	// id of the cluster; anonymous: this user may not read it.
	id        string
	anonymous bool
}

// clusterID is the global parameter by which RabbitMQ tells clusters apart. An import of definitions may copy it.
const clusterID = "internal_cluster_id"

// ofOne tells whether two answers are of one cluster: the names of nodes have their hosts in them, and where two networks have the same
// hosts the ids of the clusters differ. Where an id cannot be read, the names alone say so.
func (f ClusterFacts) ofOne(other ClusterFacts) bool {
	return (f.anonymous || other.anonymous || f.id == other.id) && slices.ContainsFunc(f.Nodes, func(one broker.Node) bool {
		return slices.ContainsFunc(other.Nodes, func(other broker.Node) bool { return one.Name == other.Name })
	})
}

// mayHaveNodesBefore4 looks at every node, because the Capabilities are those of the node that answered.
func (f ClusterFacts) mayHaveNodesBefore4() bool {
	if len(f.Nodes) <= 1 {
		return f.Capabilities.Version.Major < 4
	}

	return slices.ContainsFunc(f.Nodes, func(node broker.Node) bool {
		version, err := broker.ParseVersion(node.RabbitMQVersion)
		return err != nil || version.Major < 4
	})
}

// listing is the queues of a vhost, and which of them patterns match.
type listing struct {
	// queues leave out the placeholders, which only stand where a queue has been.
	queues         []broker.Queue
	placeholders   map[string]string
	counted, sized bool
	mu             sync.Mutex
	matches        map[string]*topology.Matches
}

// match answers from what an earlier pass found: many policies ask for the same pattern again and again.
func (l *listing) match(pattern string) *topology.Matches {
	l.mu.Lock()
	known := l.matches[pattern]
	l.mu.Unlock()
	if known != nil {
		return known
	}
	known = topology.MatchAll(pattern, l.queues)
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.matches) < mostPatterns {
		l.matches[pattern] = known
	}
	return known
}

// mostPatterns bounds what one listing remembers.
const mostPatterns = 20_000

// Parts says what of a vhost has to be read beside its policies and queues.
type Parts struct {
	topology.Needs
	Operators bool
}

// EvictAfter is how many polls may pass until what nobody asks for is dropped.
const EvictAfter = 4

// of is the snapshot of a broker; one for other credentials than before starts anew.
func (s *Snapshots) of(target broker.Target) *brokerSnapshot {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.now()
	s.sweep(now)
	b := s.brokers[target.Key]
	if b == nil || b.target != target {
		b = &brokerSnapshot{target: target, vhosts: map[string]*vhostSnapshot{}, unshared: semaphore.NewWeighted(1)}
		s.brokers[target.Key] = b
	}
	b.used = now
	return b
}

func (s *Snapshots) vhost(b *brokerSnapshot, name string) *vhostSnapshot {
	s.mu.Lock()
	defer s.mu.Unlock()
	v := b.vhosts[name]
	if v == nil {
		v = &vhostSnapshot{}
		b.vhosts[name] = v
	}
	v.used = s.now()
	b.used = v.used
	return v
}

// noteReading is called at the end of one. What a slow reconcile has read must last until it returns to that broker.
func (s *Snapshots) noteReading(begun time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.slowest = max(s.slowest, s.now().Sub(begun))
}

// sweep drops what was not asked for, once a poll.
func (s *Snapshots) sweep(now time.Time) {
	if now.Sub(s.swept) < s.poll {
		return
	}
	s.swept = now
	oldest := now.Add(-EvictAfter * max(s.poll, s.slowest))
	for key, b := range s.brokers {
		if b.used.Before(oldest) && now.Sub(b.used) > clockLifetime {
			delete(s.brokers, key)
			continue
		}
		for name, v := range b.vhosts {
			if v.used.Before(oldest) {
				delete(b.vhosts, name)
			}
		}
	}
	Forget(s.secrets, oldest)
	Forget(s.sources, oldest)
	Forget(s.exports, oldest)
}

// Forget what nobody asked for since then.
func Forget[T any](cells map[string]*Cell[T], oldest time.Time) {
	for key, c := range cells {
		if c.asked().Before(oldest) {
			delete(cells, key)
		}
	}
}

// cellOf is the cell under a key.
func cellOf[T any](s *Snapshots, cells map[string]*Cell[T], key string) *Cell[T] {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.sweep(s.now())
	c := cells[key]
	if c == nil {
		c = &Cell[T]{}
		cells[key] = c
	}
	return c
}

// Broker is one broker cluster for one pass.
type Broker struct {
	broker.Client
	// UID of the cluster: of the WorkloadCluster, or made of the address that a connection Secret names.
	UID       string
	snapshots *Snapshots
	shared    *brokerSnapshot
}

// QueuesNamed reads the queues of a vhost whose names match, now and without counts. The calls for one broker take turns, because each
// holds the listing of the whole vhost in memory.
func (b Broker) QueuesNamed(ctx context.Context, vhost string, match func(name string) bool) (out []broker.Queue, err error) {
	if err := b.shared.unshared.Acquire(ctx, 1); err != nil {
		return nil, err
	}
	defer b.shared.unshared.Release(1)
	all, err := b.Client.Queues(ctx, vhost, broker.WithoutCounts)
	for i := range all {
		if match(all[i].Name) {
			out = append(out, all[i])
		}
	}
	return out, err
}

// Capabilities of the cluster's version, at most a poll old.
func (b Broker) Capabilities(ctx context.Context) (broker.Capabilities, error) {
	facts, _, err := b.Facts(ctx)
	return facts.Capabilities, err
}

// Facts of the cluster, at most a poll old, and when they were read.
func (b Broker) Facts(ctx context.Context) (ClusterFacts, time.Time, error) {
	s := b.snapshots
	return b.shared.facts.Get(ctx, s, s.now().Add(-s.poll), anything[ClusterFacts], func(ctx context.Context) (ClusterFacts, error) {
		overview, err := b.Overview(ctx)
		if err != nil {
			return ClusterFacts{}, err
		}
		version, err := broker.ParseVersion(overview.RabbitMQVersion)
		if err != nil {
			return ClusterFacts{}, err
		}
		capabilities, err := broker.CapabilitiesOf(version)
		if err != nil {
			return ClusterFacts{}, err
		}
		capabilities.OperatorPoliciesLocked = overview.OperatorPoliciesWritable != nil && !*overview.OperatorPoliciesWritable
		nodes, err := b.Nodes(ctx)
		if err == nil && slices.ContainsFunc(nodes, silentOnAlarms) {
			b.alarmsInto(ctx, nodes)
		}
		if err != nil {
			return ClusterFacts{}, err
		}
		parameters, err := b.GlobalParameters(ctx)
		anonymous := broker.KindOf(err) == broker.Unauthorized
		if anonymous {
			err = nil
		}
		id, _ := parameters[clusterID].(string)
		return ClusterFacts{Capabilities: capabilities, Nodes: nodes, Name: overview.ClusterName, StatisticsOff: overview.StatisticsOff,
			TLSPort: overview.TLSPort, id: id, anonymous: anonymous}, err
	})
}

// one tells whether two brokers are known to be one cluster, by what they said last: nobody waits for one that does not answer.
func (s *Snapshots) one(a, b string) bool {
	s.mu.Lock()
	first, second := s.brokers[a], s.brokers[b]
	s.mu.Unlock()
	return first != nil && second != nil && first.facts.last().ofOne(second.facts.last())
}

func silentOnAlarms(n broker.Node) bool {
	return n.Running && (n.MemoryAlarm == nil || n.DiskAlarm == nil)
}

// alarmsInto says for nodes without statistics what the cluster as a whole knows: what collects a node's statistics can crash for good. Alarms
// that nobody says stay unknown.
func (b Broker) alarmsInto(ctx context.Context, nodes []broker.Node) {
	alarms, err := b.Alarms(ctx)
	if err != nil {
		return
	}
	raised := func(node, resource string) *bool {
		is := slices.Contains(alarms, broker.Alarm{Node: node, Resource: resource})
		return &is
	}
	for i := range nodes {
		if silentOnAlarms(nodes[i]) {
			nodes[i].MemoryAlarm, nodes[i].DiskAlarm = raised(nodes[i].Name, broker.MemoryAlarm), raised(nodes[i].Name, broker.DiskAlarm)
		}
	}
}

func anything[T any](T) bool { return true }

// Vhost is what the broker has in one vhost, asked for at notOlderThan or later. What it answers is complete or an error. It
// is shared and must not be changed.
func (b Broker) Vhost(ctx context.Context, name string, parts Parts, notOlderThan time.Time) (*topology.Vhost, error) {
	facts, _, err := b.Facts(ctx)
	if err != nil {
		return nil, err
	}
	s, v := b.snapshots, b.snapshots.vhost(b.shared, name)
	defer s.noteReading(s.now())
	b.pollTogether(ctx, v, parts, notOlderThan)
	out := &topology.Vhost{Name: name, Capabilities: facts.Capabilities}
	nodesInto(out, facts.Nodes)
	out.MayHaveNodesBefore4 = facts.mayHaveNodesBefore4()
	var begun time.Time
	older := func(t time.Time) {
		if out.ReadAt.IsZero() || t.Before(out.ReadAt) {
			out.ReadAt = t
		}
	}
	list := func(store func(context.Context, string) ([]broker.Policy, error)) func(context.Context) ([]broker.Policy, error) {
		return func(ctx context.Context) ([]broker.Policy, error) { return store(ctx, name) }
	}
	if out.Policies, begun, err = v.policies.Get(ctx, s, notOlderThan, anything[[]broker.Policy], list(b.Policies)); err != nil {
		return nil, err
	}
	older(begun)
	if parts.Operators {
		if out.OperatorPolicies, begun, err = v.operators.Get(ctx, s, notOlderThan, anything[[]broker.Policy], list(b.OperatorPolicies)); err != nil {
			return nil, err
		}
		older(begun)
	}
	if parts.Topology {
		if err := b.topology(ctx, v, notOlderThan, out, older); err != nil {
			return nil, err
		}
	}
	queues, begun, err := v.queues.Get(ctx, s, notOlderThan, func(l *listing) bool {
		return (l.counted || !parts.Counts) && (l.sized || !parts.Bytes)
	}, func(ctx context.Context) (*listing, error) { return b.list(ctx, name, parts, v.queues.last()) })
	if err != nil {
		return nil, err
	}
	older(begun)
	out.Queues, out.Counted, out.Match = queues.queues, queues.counted, queues.match
	out.SetPlaceholders(queues.placeholders)
	if parts.Bytes {
		if err := b.statisticsInto(ctx, out, notOlderThan); err != nil {
			return nil, err
		}
	}
	return out, nil
}

func (b Broker) topology(ctx context.Context, v *vhostSnapshot, notOlderThan time.Time, out *topology.Vhost, older func(time.Time)) error {
	exchanges, begun, err := v.exchanges.Get(ctx, b.snapshots, notOlderThan, anything[[]broker.Exchange], func(ctx context.Context) ([]broker.Exchange, error) {
		return b.Exchanges(ctx, out.Name)
	})
	if err != nil {
		return err
	}
	older(begun)
	bindings, begun, err := v.bindings.Get(ctx, b.snapshots, notOlderThan, anything[[]broker.Binding], func(ctx context.Context) ([]broker.Binding, error) {
		return b.Bindings(ctx, out.Name)
	})
	if err != nil {
		return err
	}
	older(begun)
	out.Exchanges, out.Bindings = exchanges, bindings
	if out.Exchanges == nil {
		out.Exchanges = []broker.Exchange{}
	}
	return nil
}

func (b Broker) list(ctx context.Context, name string, parts Parts, previous *listing) (*listing, error) {
	var options []broker.ListOption
	if !parts.Counts && !parts.Bytes {
		options = append(options, broker.WithoutCounts)
	}
	if parts.Bytes {
		options = append(options, broker.WithStatistics)
	}
	queues, err := b.Queues(ctx, name, options...)
	if err != nil {
		return nil, err
	}
	if err := b.checkComplete(ctx, name, previous, queues); err != nil {
		return nil, err
	}
	return newListing(queues, parts.Inventory()), nil
}

func newListing(queues []broker.Queue, parts broker.InventoryParts) *listing {
	placeholders := map[string]string{}
	for _, q := range queues {
		if broker.IsPlaceholder(q) {
			placeholders[q.Name] = broker.OwnerOfPlaceholder(q)
		}
	}
	queues = slices.DeleteFunc(queues, broker.IsPlaceholder)

	compact(queues)
	return &listing{queues: queues, placeholders: placeholders, counted: parts.Counts, sized: parts.Statistics, matches: map[string]*topology.Matches{}}
}

// settledAfter is how long every node has to run before a cluster counts as settled, in milliseconds.
const settledAfter = 60_000

// nodesInto says what the nodes are: one that runs and does not say whether it has an alarm makes all of them unknown.
func nodesInto(v *topology.Vhost, nodes []broker.Node) {
	v.AlarmsKnown, v.Settled = true, true
	for _, node := range nodes {
		if !node.Running || node.Uptime == nil || *node.Uptime < settledAfter {
			v.Settled = false
		}
		if !node.Running {
			continue
		}
		v.RunningNodes++
		v.Nodes = append(v.Nodes, node.Name)
		for what, alarm := range map[string]*bool{"memory": node.MemoryAlarm, "disk": node.DiskAlarm} {
			switch {
			case alarm == nil:
				v.AlarmsKnown = false
			case *alarm:
				v.Alarms = append(v.Alarms, what+" alarm on "+node.Name)
			}
		}
	}
}

// compact makes equal tables of queues the same one: twenty thousand queues have a handful of them.
func compact(queues []broker.Queue) {
	seen := map[string]map[string]any{}
	words := map[string]string{}
	one := func(table map[string]any) map[string]any {
		if table == nil {
			return nil
		}
		text, err := json.Marshal(table)
		if err != nil {
			return table
		}
		if known, has := seen[string(text)]; has {
			return known
		}
		seen[string(text)] = table
		return table
	}
	word := func(s string) string {
		if known, has := words[s]; has {
			return known
		}
		words[s] = s
		return s
	}
	list := func(names []string) {
		for i := range names {
			names[i] = word(names[i])
		}
	}
	names := map[string]*string{}
	name := func(s *string) *string {
		if s == nil {
			return nil
		}
		if names[*s] == nil {
			names[*s] = s
		}
		return names[*s]
	}
	for i := range queues {
		q := &queues[i]
		q.VHost, q.State, q.Node, q.Type = word(q.VHost), word(q.State), word(q.Node), broker.QueueType(word(string(q.Type)))
		q.Arguments, q.EffectiveDefinition = one(q.Arguments), one(q.EffectiveDefinition)
		q.Policy, q.OperatorPolicy = name(q.Policy), name(q.OperatorPolicy)
		list(q.Mirrors)
		list(q.SynchronisedMirrors)
		list(q.Members)
		list(q.Online)
	}
}

// channelsAge is for how long a listing of channels is reused. It is expensive on a busy broker.
const channelsAge = 10 * time.Second

// SharedGlobalQoS is GlobalQoS, shared by all reconciles.
func (b Broker) SharedGlobalQoS(ctx context.Context, vhost string) (map[string]broker.Consumer, error) {
	return b.GlobalQoSBefore(ctx, vhost, b.snapshots.now())
}

// GlobalQoSBefore is SharedGlobalQoS for a reading that began earlier.
func (b Broker) GlobalQoSBefore(ctx context.Context, vhost string, began time.Time) (map[string]broker.Consumer, error) {
	s := b.snapshots
	return shared(ctx, b, &s.vhost(b.shared, vhost).globalQoS, b.GlobalQoS, vhost, began.Add(-min(channelsAge, s.poll)))
}
