package findings

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/flow"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
)

const (
	// measuredLength is how much of the latest traffic the crossings are taken from.
	measuredLength = time.Minute
	// listedWeight favours a crossing that is reported already, so that one near a limit does not come and go.
	listedWeight  = 2
	mostCrossings = 5
	mostNamed     = 3
)

// publisher is an application on one cluster, with all its instances.
type publisher struct {
	flow.Application
	from *snapshot.Cluster
	// local is the rate that stays on its cluster, and crossings are the rest.
	local     float64
	crossings []*crossing
	// consumes: a queue keeps it on its cluster.
	consumes bool
}

// crossing is what a publisher sends to the queues of one class.
type crossing struct {
	publisher *publisher
	// queue is one of the queues.
	queue  *snapshot.Queue
	queues map[string]*snapshot.Queue
	rate   float64
	// fansOut: the same messages also reach a queue on the publisher's cluster.
	fansOut, estimated bool
}

// heaviestCrossings are not measured while a cluster has too few readings since the last cutover, or if none gives any.
func heaviestCrossings(snap *snapshot.Snapshot, listed []v1alpha1.SplitCrossing) (_ []v1alpha1.SplitCrossing, measured bool) {
	w := flow.Window{Last: measuredLength}
	for _, c := range snap.Classes {
		if c.Since.After(w.After) {
			w.After = c.Since
		}
	}

	var all []*crossing
	for _, cluster := range snap.Clusters {
		if cluster.Traffic.WhyUnknown() == "" && !cluster.Traffic.Fills(w, 0) {
			return nil, false
		}
		measured = measured || cluster.Traffic.WhyUnknown() == ""
		all = append(all, crossingsFrom(snap, cluster, cluster.Model(w))...)
	}

	weights := map[*crossing]float64{}
	for _, c := range all {
		weights[c] = c.rate
		if slices.ContainsFunc(listed, c.isListedAs) {
			weights[c] *= listedWeight
		}
	}
	all = slices.DeleteFunc(all, func(c *crossing) bool { return weights[c] < split.LeastCrossing })
	slices.SortStableFunc(all, func(a, b *crossing) int { return cmp.Compare(weights[b], weights[a]) })
	all = all[:min(len(all), mostCrossings)]
	slices.SortStableFunc(all, func(a, b *crossing) int { return cmp.Compare(b.rate, a.rate) })

	var heaviest []v1alpha1.SplitCrossing
	for _, c := range all {
		heaviest = append(heaviest, v1alpha1.SplitCrossing{
			From: c.publisher.from.Name, To: c.queue.Home.Name, Publisher: c.publisher.name(), Estimated: c.estimated && c.publisher.Known(),
			Queues: c.describeQueues(), Rate: flow.Rounded(c.rate), Remedy: c.remedy(snap, w),
		})
	}
	return heaviest, measured
}

func (c *crossing) isListedAs(listed v1alpha1.SplitCrossing) bool {
	return listed.From == c.publisher.from.Name && listed.To == c.queue.Home.Name && listed.Publisher == c.publisher.name()
}

// allInstances drops the address of an application that has a name.
func allInstances(a flow.Application) flow.Application {
	if a.Name != "" {
		a.Address = ""
	}
	return a
}

func crossingsFrom(snap *snapshot.Snapshot, cluster *snapshot.Cluster, model *flow.Model) (all []*crossing) {
	consumers := map[flow.Application]bool{}
	for application, activity := range model.Applications {
		if len(activity.Consumes) > 0 {
			consumers[allInstances(application)] = true
		}
	}

	var publishers []*publisher
	known := map[flow.Application]*publisher{}
	for _, f := range model.Flows {
		application := allInstances(f.Publisher)

		// Nothing shows that two flows without a known publisher have the same one.
		if known[application] == nil || !application.Known() {
			known[application] = &publisher{Application: application, from: cluster, consumes: consumers[application]}
			publishers = append(publishers, known[application])
		}
		known[application].add(snap, f)
	}

	for _, p := range publishers {
		all = append(all, p.crossings...)
	}
	return all
}

func (p *publisher) add(snap *snapshot.Snapshot, f flow.Flow) {
	var crossed []*crossing
	local := 0.0
	for _, delivery := range f.Copies {
		q := relayOf(snap, p.from, delivery.Queue)
		if q == nil {
			local += delivery.Messages
			continue
		}

		c := p.crossingTo(q)
		c.queues[q.Name] = q
		c.rate += delivery.Messages
		c.estimated = c.estimated || f.Estimated
		crossed = append(crossed, c)
	}
	p.local += local

	// More copies than messages show that some messages reach both sides.
	const margin = 1.1
	for _, c := range crossed {
		c.fansOut = c.fansOut || (local > 0 && local+c.rate > margin*f.Messages)
	}
}

// relayOf returns nil unless the copy of a queue on a cluster is a relay.
func relayOf(snap *snapshot.Snapshot, cluster *snapshot.Cluster, queue flow.Queue) *snapshot.Queue {
	v := snap.VHost(queue.VHost)
	if v == nil {
		return nil
	}
	if q := v.Queue(queue.Name); q != nil && q.Relayed(v.Site(cluster.Key)) {
		return q
	}
	return nil
}

func (p *publisher) crossingTo(q *snapshot.Queue) *crossing {
	for _, c := range p.crossings {
		if c.queue.Class == q.Class && c.queue.Home == q.Home {
			return c
		}
	}

	c := &crossing{publisher: p, queue: q, queues: map[string]*snapshot.Queue{}}
	p.crossings = append(p.crossings, c)
	return c
}

// name is empty for a publisher that is not known.
func (p *publisher) name() string {
	if !p.Known() {
		return ""
	}
	return split.Identity{User: p.User, Address: p.Address, Name: p.Name}.String()
}

func (c *crossing) describeQueues() string {
	names := slices.Sorted(maps.Keys(c.queues))
	text := strings.Join(names[:min(len(names), mostNamed)], ", ")
	if len(names) > mostNamed {
		text += fmt.Sprintf(" and %d more", len(names)-mostNamed)
	}
	return c.queue.VHost.Describe(text)
}
