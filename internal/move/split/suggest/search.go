package suggest

import (
	"cmp"
	"slices"

	"github.com/warren-mq/warren/internal/move/flow"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// searchSteps bounds the work of one improvement, in flows and queues visited, so that a large broker takes seconds.
const searchSteps = 1_000_000

// search assigns units to clusters. Cluster 0 also has all queues outside the units. One more cluster stands for the source,
// which keeps the streams.
type search struct {
	model   *flow.Model
	units   []unit
	homes   map[flow.Queue]int
	classic map[flow.Queue]bool
	streams []flow.Queue
	// rate of all queues that move.
	rate float64
}

// assignment has the cluster of each unit.
type assignment struct {
	clusters []int
	forecast flow.Forecast
}

func newSearch(in Input, units []unit, all []*queue, load rates) *search {
	s := &search{model: in.Source.Traffic, units: units, homes: map[flow.Queue]int{}, classic: map[flow.Queue]bool{}, rate: load.of(all)}
	for _, q := range in.Source.Has.Queues {
		converted := in.Upgrade && definitions.Nature(&q) == ""
		s.classic[flow.Queue{VHost: q.VHost, Name: q.Name}] = q.Type == broker.Classic && !converted
	}

	for _, q := range all {
		s.homes[q.key()] = 0
		if q.Type == broker.Stream {
			s.streams = append(s.streams, q.key())
		}
	}
	return s
}

func (s *search) evaluate(clusters []int, count int) assignment {
	return assignment{clusters, s.model.Forecast(s.layout(clusters, count))}
}

// layout is valid until the next call.
func (s *search) layout(clusters []int, count int) flow.Layout {
	for i, u := range s.units {
		for _, q := range u.queues {
			s.homes[q.key()] = clusters[i]
		}
	}
	for _, stream := range s.streams {
		s.homes[stream] = count
	}
	return flow.Layout{Clusters: count + 1, Homes: s.homes, Classic: s.classic}
}

// lighter compares the busiest clusters of two assignments, then the second busiest, and so on.
func (a assignment) lighter(other assignment) bool {
	const rounding = 1e-6
	theirs := slices.Sorted(slices.Values(other.forecast.After))
	for i, work := range slices.Backward(slices.Sorted(slices.Values(a.forecast.After))) {
		if difference := work - theirs[i]; max(difference, -difference) > rounding {
			return difference < 0
		}
	}
	return false
}

// best returns the lightest assignment that it finds for a number of clusters.
func (s *search) best(count int) assignment {
	var best assignment

	// Moving single units cannot separate two sets of units that each belong together. So the search starts from bundles in which
	// nothing crosses, from bundles in which only light flows cross, and from single units.
	for i, share := range []float64{0, 0.3, 2} {
		found := s.improve(s.evaluate(s.deal(s.bundles(share), count), count), count)
		if i == 0 || found.lighter(best) {
			best = found
		}
	}
	return best
}

// bundles joins the units that one application or flow feeds with at least a share of what it sends to its busiest unit.
func (s *search) bundles(share float64) *partition {
	p := &partition{groups: make([]*group, len(s.units)), size: make([]int, len(s.units)), reasons: make([][]string, len(s.units))}
	unitOf := map[flow.Queue]int{}
	for i, u := range s.units {
		p.parent = append(p.parent, i)
		for _, q := range u.queues {
			unitOf[q.key()] = i
		}
	}

	for _, copies := range s.copiesBySender() {
		sent := map[int]float64{}
		most := 0.0
		for _, c := range copies {
			if i, movable := unitOf[c.Queue]; movable {
				sent[i] += c.Messages
				most = max(most, sent[i])
			}
		}

		var together link
		for i, rate := range sent {
			if rate >= share*most {
				together.groups = append(together.groups, i)
			}
		}
		p.merge(together, 0)
	}
	return p
}

// copiesBySender counts the queues that a publisher consumes among its copies, because they decide where it connects.
func (s *search) copiesBySender() (senders [][]flow.Copy) {
	byPublisher := map[flow.Application][]flow.Copy{}
	for _, f := range s.model.Flows {
		if f.Publisher.Known() {
			byPublisher[f.Publisher] = append(byPublisher[f.Publisher], f.Copies...)
		} else {
			senders = append(senders, f.Copies)
		}
	}

	for publisher, copies := range byPublisher {
		activity := s.model.Applications[publisher]
		for _, queue := range activity.Consumes {
			copies = append(copies, flow.Copy{Queue: queue, Messages: activity.Published.Value})
		}
		senders = append(senders, copies)
	}
	return senders
}

// deal gives each bundle, from the busiest down, to the lightest cluster.
func (s *search) deal(bundles *partition, count int) []int {
	var roots []int // in the order of the units, which decides a tie
	weights := map[int]float64{}
	dealt := make([]float64, count)
	dealt[0] = s.rate
	for i, u := range s.units {
		root := bundles.root(i)
		if weights[root] == 0 {
			roots = append(roots, root)
		}
		weights[root] += u.rate
		dealt[0] -= u.rate
	}
	dealt[0] += 1e-6 // in a tie, the busier bundle gets a class of its own

	slices.SortStableFunc(roots, func(a, b int) int { return cmp.Compare(weights[b], weights[a]) })
	clusters := make([]int, len(s.units))
	for _, root := range roots {
		clusters[root] = slices.Index(dealt, slices.Min(dealt))
		dealt[clusters[root]] += weights[root]
	}

	for i := range clusters {
		clusters[i] = clusters[bundles.root(i)]
	}
	return clusters
}

// improve moves one unit, or swaps two, for as long as that helps.
func (s *search) improve(best assignment, count int) assignment {
	steps := len(s.homes) + len(s.model.Applications) + count*count
	for _, f := range s.model.Flows {
		steps += len(f.Copies) + count
	}

	trials := searchSteps / steps
	improved := true
	// try puts two units, which may be the same, on two clusters.
	try := func(first, firstTo, second, secondTo int) {
		if trials == 0 || best.clusters[first] == firstTo {
			return
		}
		trials--

		clusters := slices.Clone(best.clusters)
		clusters[first] = firstTo
		clusters[second] = secondTo
		if trial := s.evaluate(clusters, count); trial.lighter(best) {
			best = trial
			improved = true
		}
	}

	for improved {
		improved = false
		for i := range s.units {
			for cluster := range count {
				try(i, cluster, i, cluster)
			}
		}
		for i := range s.units {
			for other := range i {
				try(i, best.clusters[other], other, best.clusters[i])
			}
		}
	}
	return best
}
