package clustersplit

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/schedule"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/link/encryption"
	"github.com/warren-mq/warren/internal/move/migration"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/execution"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// member is a cluster of a split with relays.
type member struct {
	reconciler.End
	seen *relay.Cluster
	can  broker.Capabilities
	// unknownPlugins: a node does not report them, as in its first seconds. The shovels and upstreams of the cluster then show them.
	unknownPlugins bool
	// eventVHost is where the split can follow its events; "" if it cannot.
	eventVHost string
	// trusts is how its nodes verify the other members, by key.
	trusts map[string]link.Trust
	// pairs are what those follow from.
	pairs []encryption.Sample
}

// members are those of a plan, in its order.
type members []*member

func (m members) at(key string) *member {
	return m[slices.IndexFunc(m, func(one *member) bool { return one.seen.Key == key })]
}

// sourceCluster returns the key of the WorkloadCluster that the source's connection Secret leads to; "" for none. Any broker can report the
// node names of a cluster, so only a cluster that grants the namespace counts.
func (m members) sourceCluster(namespace string) string {
	for _, one := range m {
		if one.At.Secret != "" && one.Behind != nil && one.Behind.GrantsMigrations(namespace) {
			return target.ClusterKey(one.Behind.Namespace, one.Behind.Name)
		}
	}
	return ""
}

// observeMembers reads all clusters of a plan at once, so that one that does not respond delays the others only once.
func (r *Reconciler) observeMembers(ctx context.Context, s *v1alpha1.ClusterSplit, plan *split.Plan) (members, error) {
	clusters, err := r.Reader.Clusters(ctx, nil)
	if err != nil {
		return nil, err
	}
	var all members
	for _, key := range plan.Members() {
		seen := &relay.Cluster{Key: key, Name: split.RefOfKey(key).Name, Former: slices.Contains(plan.Relays.Former, key)}
		if key == relay.Source {
			seen.Name = strings.TrimPrefix(plan.Source, target.SecretKey(""))
		}
		all = append(all, &member{End: reconciler.End{At: target.From(s.Namespace, execution.EndOf(s, key), clusters)}, seen: seen})
	}
	var reads sync.WaitGroup
	for _, m := range all {
		reads.Go(func() {
			if err := r.read(ctx, s, plan, m); err != nil {
				m.seen.Unreadable, m.seen.VHosts = err.Error(), nil
				m.seen.Gone = isGone(m.At, err)
			}
		})
	}
	reads.Wait()
	for _, m := range all {
		m.seen.SetsNoQueueType = split.SetsNoQueueType(m.At.Cluster)
		m.seen.DefaultDeadLetters = policy.DefaultDeadLettersByVHost(m.At.Cluster)
		m.seen.Relaxed = split.Relaxed(m.At.Cluster)
		if err := r.observeEncryption(ctx, s, m, all); err != nil {
			return nil, err
		}
	}
	return all, nil
}

func (r *Reconciler) read(ctx context.Context, s *v1alpha1.ClusterSplit, plan *split.Plan, m *member) error {
	if m.At.Reason != "" {
		return errors.New(m.At.Message)
	}
	b, err := r.Reader.Open(ctx, s.Namespace, m.At, false)
	if err != nil {
		return err
	}
	if m.seen.Key == relay.Source && b.UID != plan.Relays.Source {
		return errors.New("it is not the cluster of the approved plan: restore its connection, or approve the new plan")
	}
	m.Broker, m.Where = b, reconciler.Where(b, m.At, s.Namespace)
	m.seen.Address = fmt.Sprint(m.Where.Hosts, m.Where.AlsoTLS)
	facts, _, err := b.Facts(ctx)
	if err == nil {
		m.Behind, err = r.Reader.Behind(ctx, m.At, facts)
	}
	if err != nil {
		return err
	}
	if err := b.MeasureStatistics(ctx); err != nil {
		return err
	}
	var has split.Target
	split.Room(&has, facts.Nodes)
	if err := m.readEvents(ctx, s); err != nil {
		return err
	}
	m.seen.Shovelling = m.seen.Key != relay.Source || split.HasAll(has.Plugins, split.ShovelPlugins)
	m.seen.Federation, m.seen.VHosts = split.HasAll(has.Plugins, split.FederationPlugins), map[string]*relay.VHost{}
	m.seen.Plugins, m.unknownPlugins, m.can = has.Plugins, has.Plugins == nil, facts.Capabilities
	if err := r.readContent(ctx, s, plan, m); err != nil {
		return err
	}
	return r.readVolumes(ctx, m)
}

func (r *Reconciler) readContent(ctx context.Context, s *v1alpha1.ClusterSplit, plan *split.Plan, m *member) (err error) {
	var shovels []broker.Shovel
	if m.seen.Shovelling || m.unknownPlugins {
		if shovels, err = m.Shovels(ctx); err != nil {
			return err
		}
		m.seen.Shovelling = m.seen.Shovelling || len(shovels) > 0
	}
	vhosts, err := m.listVHosts(ctx, relay.Retiring(s, plan, r.Now()))
	if err == nil {
		planned := slices.DeleteFunc(plan.VHosts(), func(name string) bool { return !slices.Contains(vhosts, name) })
		err = r.readVHosts(ctx, s, plan, m, planned, len(vhosts), shovels)
	}
	if _, left := relay.Left(s, plan, m.seen.Key); err == nil && left {
		err = r.readRemains(ctx, m, vhosts, relay.NamesUse(s, plan, m.seen.Key))
	}
	if err == nil {
		m.seen.Clients, err = r.clientsOf(ctx, s, m.Broker)
	}
	if err == nil { // a node that stopped while the vhosts were read explains what they lack
		m.seen.Nodes, err = m.Nodes(ctx)
		m.seen.NodesReadAt = r.Now()
	}
	return err
}

// wholeVHost is what plans and relays read of a vhost.
var wholeVHost = observe.Parts{Needs: topology.Needs{Counts: true, Bytes: true, Topology: true}, Operators: true}

// readVHosts reads some of the existing vhosts of a member.
func (r *Reconciler) readVHosts(ctx context.Context, s *v1alpha1.ClusterSplit, plan *split.Plan, m *member, names []string, existing int,
	shovels []broker.Shovel,
) (err error) {
	parts := wholeVHost.Inventory()
	parts.Consumers = true
	parts.GlobalQoS = m.hasClassToMove(s, plan)
	parts.Upstreams = m.seen.Federation || m.unknownPlugins
	parts.RunningShovels = m.seen.Shovelling

	began := r.Now()
	m.Prefetch(ctx, names, existing, parts, began)
	for _, name := range names {
		m.seen.VHosts[name], err = m.readVHost(ctx, s, plan, name, shovels, began)
		if err != nil {
			return err
		}
	}
	return nil
}

// hasClassToMove reports whether a class has yet to leave the member for its target.
func (m *member) hasClassToMove(s *v1alpha1.ClusterSplit, plan *split.Plan) bool {
	return slices.ContainsFunc(s.Status.Classes, func(c v1alpha1.SplitClassStatus) bool {
		return c.Home != v1alpha1.HomeTarget && slices.Contains(plan.Relays.MoveOf(c.Name).Origins, m.seen.Key)
	})
}

// readAgain renews some vhosts of the members that could be read. A member for which that fails becomes unreadable.
func (r *Reconciler) readAgain(ctx context.Context, s *v1alpha1.ClusterSplit, plan *split.Plan, all members, vhosts []string) (complete bool) {
	unreadable := func(m *member) bool { return m.seen.Unreadable != "" }
	readable := slices.DeleteFunc(slices.Clone(all), unreadable)

	var reads sync.WaitGroup
	for _, m := range readable {
		reads.Go(func() {
			if err := r.renew(ctx, s, plan, m, vhosts); err != nil {
				m.seen.Unreadable = err.Error()
				m.seen.VHosts = nil
			}
		})
	}
	reads.Wait()
	return !slices.ContainsFunc(readable, unreadable)
}

func (r *Reconciler) renew(ctx context.Context, s *v1alpha1.ClusterSplit, plan *split.Plan, m *member, vhosts []string) (err error) {
	var shovels []broker.Shovel
	if m.seen.Shovelling {
		shovels, err = m.Shovels(ctx)
	}

	// Other work waits for this reading, so beyond a few vhosts its requests matter more than the size of an inventory.
	names := slices.DeleteFunc(slices.Clone(vhosts), func(name string) bool { return m.seen.VHosts[name] == nil })
	existing := len(m.seen.VHosts)
	if len(names) > mostEventVHosts {
		existing = len(names)
	}
	if err == nil {
		err = r.readVHosts(ctx, s, plan, m, names, existing, shovels)
	}
	if err != nil {
		return err
	}

	m.seen.Nodes, err = m.Nodes(ctx)
	m.seen.NodesReadAt = r.Now()
	if err != nil {
		return err
	}
	return r.readVolumes(ctx, m)
}

func (m *member) readVHost(ctx context.Context, s *v1alpha1.ClusterSplit, plan *split.Plan, name string,
	shovels []broker.Shovel, began time.Time,
) (out *relay.VHost, err error) {
	out = &relay.VHost{Shovels: map[string]relay.Shovel{}}
	if out.Vhost, err = m.Vhost(ctx, name, wholeVHost, began); err != nil {
		return nil, err
	}
	out.Replacing = migration.Replacing(out.Vhost)
	if out.Consumers, err = m.ConsumersSince(ctx, name, began); err != nil {
		return nil, err
	}
	if m.seen.Federation || m.unknownPlugins {
		if out.Upstreams, err = m.UpstreamsSince(ctx, name, began); err != nil {
			return nil, err
		}
		m.seen.Federation = m.seen.Federation || len(out.Upstreams) > 0
	}
	if m.hasClassToMove(s, plan) {
		out.GlobalQoS, err = m.GlobalQoSBefore(ctx, name, began)
	}
	if err != nil || !m.seen.Shovelling {
		return out, err
	}
	running, err := m.RunningShovelsSince(ctx, name, began)
	states := map[string]broker.ShovelRun{}
	for _, run := range running {
		states[run.Name] = run
	}
	for _, shovel := range shovels {
		if shovel.VHost == name {
			run := states[shovel.Name]
			out.Shovels[shovel.Name] = relay.Shovel{Declared: true, Queue: shovel.Source.Queue, Most: shovel.Most, FailoverSafe: shovel.FailoverSafe,
				State: run.State, Reason: run.Reason, Since: run.Since, Remote: shovel.Remote}
		} else if shovel.Reaches(name) {
			out.ForeignShovels = append(out.ForeignShovels, shovel)
		}
	}
	return out, err
}

// readRemains reads the queues of a cluster's vhosts without relays, and on request its connections.
func (r *Reconciler) readRemains(ctx context.Context, m *member, vhosts []string, connections bool) (err error) {
	m.seen.Others = map[string]*topology.Vhost{}
	others := slices.DeleteFunc(slices.Clone(vhosts), func(name string) bool { return m.seen.VHosts[name] != nil })
	parts := observe.Parts{Needs: topology.Needs{Counts: true}}
	notOlderThan := r.Now().Add(-r.PollInterval)

	m.Prefetch(ctx, others, len(vhosts), parts.Inventory(), notOlderThan)
	for _, name := range others {
		m.seen.Others[name], err = m.Vhost(ctx, name, parts, notOlderThan)
		if broker.KindOf(err) != broker.Unauthorized && broker.UnlessGone(err) != nil {
			return err
		}
	}
	if !connections {
		return nil
	}
	m.seen.Connections, err = m.Connections(ctx)
	return err
}

// clientsOf a cluster are recent during a cutover, and when one may begin. Listing them is expensive on a busy broker.
func (r *Reconciler) clientsOf(ctx context.Context, s *v1alpha1.ClusterSplit, b observe.Broker) (broker.Clients, error) {
	open := !s.Spec.Paused && schedule.Outside(s.Spec.Migration.Window, r.Now()) == ""
	if slices.ContainsFunc(s.Status.Classes, func(c v1alpha1.SplitClassStatus) bool {
		wanted := relay.Wanted(s, c)
		return c.Phase != v1alpha1.CutoverSettled || (c.Home != wanted && (open || wanted != v1alpha1.HomeTarget))
	}) {
		return b.RecentClients(ctx)
	}
	return b.SharedClients(ctx)
}
