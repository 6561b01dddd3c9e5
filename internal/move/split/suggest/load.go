package suggest

import (
	"fmt"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/move/flow"
	"github.com/warren-mq/warren/internal/move/split"
)

const (
	// worthwhile is the factor by which more clusters, or the division of a vhost, must raise the gain.
	worthwhile = 1.1
	// mostUnits that are placed by their load. The lighter ones stay in the last class.
	mostUnits = 512
)

// whyNoLoad returns why a source cannot be divided by load; "" if it can.
func whyNoLoad(source split.Source) string {
	switch model := source.Traffic; {
	case model == nil && !source.Live:
		return "an export shows no traffic"
	case model == nil:
		return "the traffic was not sampled"
	case model.Unknown != "":
		return model.Unknown
	case model.Rate() == 0:
		return "no message reached a queue during the sample"
	}
	return ""
}

// division is one way to cut a broker into units: by vhost, or by the names in one vhost.
type division struct {
	graph *graph
	ties  *partition
	units []unit
	match matcher
}

func divisionOf(t *graph, groups []*group, load rates, match matcher) division {
	ties, collectors := tiesOf(t, groups)
	units := busyUnits(ties, collectors, load)
	return division{t, ties, units[:min(len(units), mostUnits)], match}
}

// leavesUnitsOut reports whether some busy queues may be too light to be placed.
func (d division) leavesUnitsOut() bool { return len(d.units) == mostUnits }

// divisionsOf a broker, from the coarsest to the finest.
func divisionsOf(in Input, allQueues *graph, load rates) []division {
	vhosts := groupBy(allQueues.queues, func(q *queue) string { return q.VHost })
	divisions := []division{divisionOf(allQueues, vhosts, load, matchVHosts)}

	busiest := load.busiest(vhosts).prefix
	matchNames := func(groups []*group) Class {
		class := matchPrefixes(groups)
		if len(vhosts)+len(allQueues.temporary) > 1 {
			class.VHosts = []string{busiest}
		}
		return class
	}

	total := load.of(allQueues.queues)
	for _, most := range []float64{total, total / float64(2*in.MaxClasses)} {
		t := topologyOf(in, func(vhost string) bool { return vhost == busiest })
		groups := apartFromTheirOrigins(t, load.refine(byPrefix(t.queues, 0), most))
		d := divisionOf(t, companionsApart(groups), load, matchNames)
		if d.leavesUnitsOut() {
			d = divisionOf(t, d.ties.bundled(load.of, in.MaxClasses), load, matchNames)
		}
		divisions = append(divisions, d)
	}
	return divisions
}

// byLoad makes the busiest cluster as light as it can. It returns one class if no split is worthwhile, unless crossings would
// cost nothing to speak of.
func byLoad(in Input, allQueues *graph) Suggestion {
	in.Source.Traffic = in.Source.Traffic.WithDeadLetters(in.Source.Has.Queues, in.Source.Has.Bindings)
	model := in.Source.Traffic
	load := ratesOf(model, allQueues.queues)
	divisions := divisionsOf(in, allQueues, load)
	sizes := sizerOf(in, allQueues.queues, load)

	undivided := newSearch(in, nil, allQueues.queues, load).evaluate(nil, 1)
	need := demand{rate: model.Rate(), nodes: sizes.targets.Nodes, cpus: sizes.cpusOf(allQueues.queues, undivided.forecast, 0)}
	unsplit := Suggestion{
		Classes: []Class{restOf(allQueues.queues, undivided.forecast, sizes)},
		Basis:   "No split would add capacity. " + remedy(divisions[len(divisions)-1].units, load, model.Rate()),
	}

	best := &unsplit
	bestGain := 1.0
	for count := 2; count <= in.MaxClasses; count++ {
		for _, d := range divisions {
			if count > len(d.units)+1 {
				continue
			}

			s := newSearch(in, d.units, allQueues.queues, load)
			found := s.best(count)
			gain := found.forecast.Gain()
			if gain < worthwhile*bestGain || !d.restWorks(found, allQueues, load) {
				continue
			}

			lowest, _ := model.LowestGain(s.layout(found.clusters, count), count)
			suggestion, fits := d.suggestion(found, allQueues, load, sizes)
			switch {
			case lowest < 1:
				unsplit.Basis = fmt.Sprintf(tooUncertain, lowest, gain)
			case !fits:
				unsplit.Basis = tooManyPatterns
			default:
				suggestion.Basis = basisOf(model, lowest, gain)
				best = &suggestion
				bestGain = gain
			}
		}
	}

	if best == &unsplit && need.negligible() {
		isolating := byCount(in, allQueues)
		sizes.fill(in, isolating.Classes, allQueues.queues)
		isolating.Basis = sentences(need.verdict(), "They follow vhosts and queue names, because no split would add capacity.", uncertaintyOf(model))
		return isolating
	}
	if best == &unsplit {
		unsplit.Basis = sentences(unsplit.Basis, need.ofOneCluster(), uncertaintyOf(model))
		return unsplit
	}

	best.Basis = sentences(need.verdict(), best.Basis, uncertaintyOf(model))
	if in.Upgrade {
		best.Basis = sentences(best.Basis, split.ConversionCaveat)
	}
	return *best
}

const (
	tooUncertain = "A split could lose capacity: its gain would be %.2f to %.2f, depending on the Services that unknown publishers use. " +
		"Identify them with --prometheus. If their connections are short, write the classes by hand, and point each publisher at the " +
		"Service of its queues."
	tooManyPatterns = "A split would add capacity, but its classes need more patterns or vhosts than a class can list. " +
		"Raise --max-classes, or write the classes by hand."
)

func basisOf(model *flow.Model, lowest, gain float64) string {
	basis := fmt.Sprintf("The classes divide the load of a sample of %.0f s, for an estimated gain of %.2f.", model.Seconds, gain)
	if gain-lowest >= 0.01 {
		basis += fmt.Sprintf(" If all unknown publishers use one Service, it can fall to %.2f.", lowest)
	}
	return basis + " The templates are sized only for the sample; for that gain, make each target as large as the source."
}

// restWorks reports whether the last class would have more than idle, delay and error queues.
func (d division) restWorks(found assignment, allQueues *graph, load rates) bool {
	if slices.Contains(found.clusters, 0) || d.leavesUnitsOut() {
		return true
	}

	return d.graph != allQueues && slices.ContainsFunc(allQueues.queues, func(q *queue) bool {
		return q.VHost != d.graph.queues[0].VHost && load[q.key()] > 0 && !q.auxiliary()
	})
}

// suggestion writes an assignment as classes, unless they exceed the limits of a ClusterSplit.
func (d division) suggestion(found assignment, allQueues *graph, load rates, sizes sizer) (s Suggestion, fits bool) {
	members := make([]unit, len(found.forecast.After))
	for i, u := range d.units {
		member := &members[found.clusters[i]]
		member.groups = append(member.groups, u.groups...)
		member.queues = append(member.queues, u.queues...)
		member.reasons = append(member.reasons, u.reasons...)
	}

	taken := map[string]bool{restName: true}
	classOf := map[int]string{}
	placed := map[flow.Queue]bool{}
	for cluster, member := range members {
		if cluster == 0 || len(member.groups) == 0 {
			continue
		}

		class := d.match(member.groups)
		if class.Patterns == nil {
			return s, false
		}

		reasons := slices.Compact(slices.Sorted(slices.Values(member.reasons)))
		class.Reasons = reasons[:min(len(reasons), maxReasons)]
		class.Name = className(load.busiest(member.groups).prefix, taken)
		class.Queues = len(member.queues)
		class.Size = sizes.of(member.queues, found.forecast, cluster)
		s.Classes = append(s.Classes, class)

		for _, q := range member.queues {
			placed[q.key()] = true
			classOf[d.ties.root(q.group)] = class.Name
		}
	}

	rest := slices.DeleteFunc(slices.Clone(allQueues.queues), func(q *queue) bool { return placed[q.key()] })
	s.Classes = append(s.Classes, restOf(rest, found.forecast, sizes))
	s.SharedQueues = d.ties.sharedPatterns(d.graph, classOf)
	return s, true
}

func restOf(queues []*queue, forecast flow.Forecast, sizes sizer) Class {
	return Class{Name: restName, Patterns: []string{".*"}, Queues: len(queues), Size: sizes.of(queues, forecast, 0)}
}

// remedy names what keeps the load together, and what a split would need.
func remedy(units []unit, load rates, total float64) string {
	movable := 0.0
	for _, u := range units {
		movable += u.rate
	}
	if movable < total/2 {
		return "Most messages go to temporary, delay or error queues, or to streams, which get no class of their own. " +
			"Only moving whole applications to another cluster would divide them."
	}

	busiest := units[0]
	for _, q := range busiest.queues {
		if rate := load[q.key()]; worthwhile*rate > total {
			return fmt.Sprintf("Queue %q receives %.0f%% of the messages, which a split cannot divide unless you spread them over several queues.",
				q.Name, 100*rate/total)
		}
	}
	if worthwhile*busiest.rate > total && len(busiest.reasons) > 0 {
		return "The busy queues are kept together by " + strings.Join(busiest.reasons, ", ") +
			". A split needs separate connections and retry queues for each workload."
	}
	return "The same publishers feed the busy queues, so their messages would cross clusters. " +
		"A split pays only if each workload has its own publishers, on named connections."
}
