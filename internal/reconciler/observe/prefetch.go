package observe

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/go-logr/logr"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// polledTogether is from how many vhosts in use on the poll of one renews them all.
const polledTogether = 20

// prefetch is what an inventory was asked for. Its names are sorted.
type prefetch struct {
	names []string
	parts broker.InventoryParts
}

// Inventory returns the parts of an inventory that Vhost needs.
func (p Parts) Inventory() broker.InventoryParts {
	return broker.InventoryParts{Queues: true, Counts: p.Counts || p.Bytes, Statistics: p.Bytes, Topology: p.Topology}
}

// Prefetch reads many vhosts at once, so that reading each of them with the same notOlderThan then costs no request. all is how many
// vhosts the broker has.
//
// It only saves requests. A vhost that it leaves out is read by itself, which also reports what is wrong with it.
func (b Broker) Prefetch(ctx context.Context, names []string, all int, parts broker.InventoryParts, notOlderThan time.Time) {
	stale := slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		return b.snapshots.vhost(b.shared, name).has(parts, notOlderThan)
	})
	if broker.WorthInventory(len(stale), all) {
		b.takeInventory(ctx, prefetch{names: slices.Sorted(slices.Values(names)), parts: parts}, notOlderThan)
	}
}

// pollTogether renews all vhosts in use when the routine poll of one is due, as it soon would be for the others.
func (b Broker) pollTogether(ctx context.Context, v *vhostSnapshot, parts Parts, notOlderThan time.Time) {
	s := b.snapshots
	routine := v.queues.last() != nil && s.now().Sub(notOlderThan) >= s.poll/2
	if !routine || v.has(parts.Inventory(), notOlderThan) {
		return
	}

	if inUse := b.vhostsInUse(); len(inUse) >= polledTogether {
		b.takeInventory(ctx, prefetch{names: slices.Sorted(maps.Keys(inUse)), parts: parts.Inventory()}, notOlderThan)
	}
}

func (b Broker) vhostsInUse() map[string]*vhostSnapshot {
	b.snapshots.mu.Lock()
	defer b.snapshots.mu.Unlock()
	return maps.Clone(b.shared.vhosts)
}

func (b Broker) takeInventory(ctx context.Context, wanted prefetch, notOlderThan time.Time) {
	s := b.snapshots
	read := func(ctx context.Context) (prefetch, error) {
		begun := s.now()
		defer s.noteReading(begun)

		log := logr.FromContextOrDiscard(ctx)
		parts := wanted.parts
		content, err := b.Inventory(ctx, parts)
		if errors.Is(err, broker.ErrTooLarge) {
			log.Info("cannot list the queues of all vhosts at once, so those of each are listed by themselves", "error", err.Error())
			parts.Queues = false
			content, err = b.Inventory(ctx, parts)
		}
		if err != nil {
			log.Info("cannot read all vhosts at once, so each is read by itself", "error", err.Error())
		}
		for name, v := range b.vhostsInUse() {
			if content[name] != nil {
				v.put(content[name], parts, begun)
			}
		}
		return wanted, err
	}

	// The cell lets concurrent readers share one inventory, and backs off from a broker that is too slow for it.
	_, _, _ = b.shared.inventory.Get(ctx, s, notOlderThan, wanted.coveredBy, read)
}

func (p prefetch) coveredBy(done prefetch) bool {
	leftOut := func(name string) bool {
		_, found := slices.BinarySearch(done.names, name)
		return !found
	}
	return includes(done.parts, p.parts) && !slices.ContainsFunc(p.names, leftOut)
}

func includes(have, want broker.InventoryParts) bool {
	missing := []bool{
		want.Queues && !have.Queues,
		want.Counts && !have.Counts,
		want.Statistics && !have.Statistics,
		want.Topology && !have.Topology,
		want.Consumers && !have.Consumers,
		want.GlobalQoS && !have.GlobalQoS,
		want.Upstreams && !have.Upstreams,
		want.RunningShovels && !have.RunningShovels,
	}
	return !slices.Contains(missing, true)
}

// has reports whether these parts of a vhost are recent enough.
func (v *vhostSnapshot) has(parts broker.InventoryParts, notOlderThan time.Time) bool {
	have := broker.InventoryParts{
		Queues:         v.queues.readSince(notOlderThan),
		Topology:       v.exchanges.readSince(notOlderThan) && v.bindings.readSince(notOlderThan),
		Consumers:      v.consumers.readSince(notOlderThan),
		GlobalQoS:      v.globalQoS.readSince(notOlderThan),
		Upstreams:      v.upstreams.readSince(notOlderThan),
		RunningShovels: v.shovels.readSince(notOlderThan),
	}
	if queues := v.queues.last(); queues != nil {
		have.Counts = queues.counted
		have.Statistics = queues.sized
	}
	return v.policies.readSince(notOlderThan) && includes(have, parts)
}

// put stores the parts that an inventory has read.
func (v *vhostSnapshot) put(content *broker.VHostContent, parts broker.InventoryParts, begun time.Time) {
	v.policies.put(content.Policies, begun)
	v.operators.put(content.OperatorPolicies, begun)

	if parts.Queues {
		v.queues.put(newListing(content.Queues, parts), begun)
	}
	if parts.Topology {
		v.exchanges.put(content.Exchanges, begun)
		v.bindings.put(content.Bindings, begun)
	}
	if parts.Consumers {
		v.consumers.put(content.Consumers, begun)
	}
	if parts.GlobalQoS {
		v.globalQoS.put(content.GlobalQoS, begun)
	}
	if parts.Upstreams {
		v.upstreams.put(content.Upstreams, begun)
	}
	if parts.RunningShovels {
		v.shovels.put(content.RunningShovels, begun)
	}
}

// ConsumersSince is Consumers, read at notOlderThan or later. The result is shared, and must not be changed.
func (b Broker) ConsumersSince(ctx context.Context, vhost string, notOlderThan time.Time) (map[string][]broker.Consumer, error) {
	return shared(ctx, b, &b.snapshots.vhost(b.shared, vhost).consumers, b.Consumers, vhost, notOlderThan)
}

// UpstreamsSince is Upstreams, as ConsumersSince is Consumers.
func (b Broker) UpstreamsSince(ctx context.Context, vhost string, notOlderThan time.Time) (map[string]broker.Remote, error) {
	return shared(ctx, b, &b.snapshots.vhost(b.shared, vhost).upstreams, b.Upstreams, vhost, notOlderThan)
}

// RunningShovelsSince is RunningShovels, as ConsumersSince is Consumers.
func (b Broker) RunningShovelsSince(ctx context.Context, vhost string, notOlderThan time.Time) ([]broker.ShovelRun, error) {
	return shared(ctx, b, &b.snapshots.vhost(b.shared, vhost).shovels, b.RunningShovels, vhost, notOlderThan)
}

func shared[T any](ctx context.Context, b Broker, cell *Cell[T], list func(context.Context, string) (T, error), vhost string,
	notOlderThan time.Time,
) (T, error) {
	read := func(ctx context.Context) (T, error) { return list(ctx, vhost) }
	found, _, err := cell.Get(ctx, b.snapshots, notOlderThan, anything, read)
	return found, err
}

// InventoryOf returns an inventory if that is the cheaper way to read these vhosts, for a caller that shares no reading. The caller
// reads each vhost by itself that the result lacks, so a failure only leaves the result empty.
func InventoryOf(ctx context.Context, api broker.InventoryReader, vhosts int, parts broker.InventoryParts) map[string]*broker.VHostContent {
	if vhosts < broker.ManyVHosts {
		return nil
	}
	content, _ := api.Inventory(ctx, parts)
	return content
}
