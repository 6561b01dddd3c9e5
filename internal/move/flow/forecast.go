package flow

import (
	"maps"
	"slices"
)

// Layout places queues on clusters, which are numbered from 0.
type Layout struct {
	Clusters int
	// Homes lacks the temporary queues, which are wherever their consumer connects.
	Homes map[Queue]int
	// Pinned applications use one of the given clusters. Another one uses the cluster of the queues that it consumes, or else the one
	// that receives most of its messages.
	Pinned map[Application][]int
	// Classic are the queues that will be classic queues. All others cost as much as quorum queues.
	Classic map[Queue]bool

	// unknownOn has, by vhost, the cluster that unknown publishers use.
	unknownOn map[string][]int
}

// Forecast is the traffic of a Model in a Layout.
type Forecast struct {
	// Today is the work for each cluster's queues on the undivided broker. After is the cluster's work in the layout.
	Today, After []float64
	// Messages has the rate from the publishers on each cluster to the queues on each cluster.
	Messages [][]float64
	// Uses has the clusters of each application, as far as the sample shows them.
	Uses map[Application][]int
}

// Gain estimates how many times the traffic of the one broker the clusters can carry, if each is as large as that broker.
// It is 1 without traffic.
func (f Forecast) Gain() float64 {
	if busiest := slices.Max(f.After); busiest > 0 {
		return total(f.Today) / busiest
	}
	return 1
}

// Shares returns a cluster's work before and after, as shares of the work of the one broker. The model must have traffic.
func (f Forecast) Shares(cluster int) (today, after float64) {
	sum := total(f.Today)
	return f.Today[cluster] / sum, f.After[cluster] / sum
}

// Crossing is the share of messages whose queue is on another cluster than their publisher.
func (f Forecast) Crossing() float64 {
	var all, local float64
	for from, rates := range f.Messages {
		all += total(rates)
		local += rates[from]
	}
	if all == 0 {
		return 0
	}
	return (all - local) / all
}

// Forecast assumes that each unknown publisher uses the cluster that is best for its flow.
func (m *Model) Forecast(layout Layout) Forecast {
	subscribers := m.subscribers(layout)
	f := Forecast{Today: make([]float64, layout.Clusters), After: make([]float64, layout.Clusters), Uses: m.place(layout, subscribers)}
	for range layout.Clusters {
		f.Messages = append(f.Messages, make([]float64, layout.Clusters))
	}

	arriving := make([]arrivals, layout.Clusters)
	for _, one := range m.Flows {
		uses := f.clustersOf(one, layout)
		from := layout.bestFor(one.Copies, uses)
		copies := sumOf(one.Copies)

		// If nothing ties a flow to a cluster, its cluster is arbitrary, and no advice for its subscribers.
		tied := len(uses) > 0 || slices.ContainsFunc(one.Copies, layout.hasHome)
		if !tied {
			from = f.besideSubscriber(one.Copies, subscribers)
		}

		for _, c := range one.Copies {
			home, lasting := layout.Homes[c.Queue]
			switch consumer := subscribers[c.Queue]; {
			case lasting:
			case tied || len(f.Uses[consumer]) > 0:
				home = f.settle(consumer, from)
			default:
				home = from
			}

			cost := layout.costsOf(one, c.Queue)
			f.charge(from, home, c.Messages, one.Messages*c.Messages/copies, cost)
			if from != home {
				arriving[home].add(link{from, c.Queue}, c.Messages, cost)
			}
		}
	}

	for cluster := range arriving {
		f.After[cluster] += arriving[cluster].surcharge()
	}
	return f
}

// clustersOf returns the clusters on which a flow may be published; none for any.
func (f Forecast) clustersOf(one Flow, layout Layout) []int {
	if one.unattributed() && len(one.Copies) > 0 {
		return layout.unknownOn[one.Copies[0].Queue.VHost]
	}
	return f.Uses[one.Publisher]
}

// LowestGain returns the gain if all unknown publishers use the least suitable of the first so many clusters, and that cluster.
// A publisher is not expected on a cluster without any queue of its vhost.
func (m *Model) LowestGain(layout Layout, targets int) (gain float64, cluster int) {
	gain = m.Forecast(layout).Gain()
	if !slices.ContainsFunc(m.Flows, Flow.unattributed) {
		return gain, 0
	}

	for target := range targets {
		layout.unknownOn = map[string][]int{}
		for queue, home := range layout.Homes {
			if home == target {
				layout.unknownOn[queue.VHost] = []int{target}
			}
		}

		if there := m.Forecast(layout).Gain(); there < gain {
			gain = there
			cluster = target
		}
	}
	return gain, cluster
}

// besideSubscriber returns the cluster of the first subscriber that has one, or else the first cluster.
func (f Forecast) besideSubscriber(copies []Copy, subscribers map[Queue]Application) int {
	for _, c := range copies {
		if uses := f.Uses[subscribers[c.Queue]]; len(uses) > 0 {
			return uses[0]
		}
	}
	return 0
}

// settle returns the cluster of a temporary queue's consumer. A consumer that has none yet joins the publisher.
func (f Forecast) settle(consumer Application, publisher int) int {
	if !consumer.Known() || slices.Contains(f.Uses[consumer], publisher) {
		return publisher
	}
	if len(f.Uses[consumer]) == 0 {
		f.Uses[consumer] = []int{publisher}
	}
	return f.Uses[consumer][0]
}

// charge adds the work for the copies in one queue, and for that queue's share of the publishes.
func (f Forecast) charge(from, home int, copies, publishes float64, cost costs) {
	f.Messages[from][home] += copies
	f.Today[home] += cost.publish*publishes + cost.queue*copies
	if from == home {
		f.After[home] += cost.publish*publishes + cost.queue*copies
		return
	}

	f.After[from] += cost.publish*publishes + cost.relay*copies
	f.After[home] += cost.arrival * copies
}

// subscribers returns one consumer of each temporary queue.
func (m *Model) subscribers(layout Layout) map[Queue]Application {
	consumers := map[Queue]Application{}
	for application, activity := range m.Applications {
		for _, queue := range activity.Consumes {
			_, lasting := layout.Homes[queue]
			if !lasting && compareApplications(application, consumers[queue]) > 0 {
				consumers[queue] = application
			}
		}
	}
	return consumers
}

// place returns the clusters of each application that its queues tie to any.
func (m *Model) place(layout Layout, subscribers map[Queue]Application) map[Application][]int {
	uses := map[Application][]int{}
	for application, activity := range m.Applications {
		if homes := layout.homesOf(activity.Consumes); len(homes) > 0 {
			uses[application] = homes
		}
	}
	maps.Copy(uses, layout.Pinned)

	sends := map[Application][]float64{}
	for _, f := range m.Flows {
		if !f.Publisher.Known() || len(uses[f.Publisher]) > 0 {
			continue
		}
		if sends[f.Publisher] == nil {
			sends[f.Publisher] = make([]float64, layout.Clusters)
		}

		for _, c := range f.Copies {
			if home, lasting := layout.Homes[c.Queue]; lasting {
				sends[f.Publisher][home] += c.Messages
			} else if consumer := subscribers[c.Queue]; consumer.Known() && len(uses[consumer]) > 0 {
				sends[f.Publisher][uses[consumer][0]] += c.Messages
			}
		}
	}

	for application, rates := range sends {
		if most := slices.Max(rates); most > 0 {
			uses[application] = []int{slices.Index(rates, most)}
		}
	}
	return uses
}

func (l Layout) hasHome(c Copy) bool {
	_, lasting := l.Homes[c.Queue]
	return lasting
}

func (l Layout) homesOf(queues []Queue) (homes []int) {
	for _, queue := range queues {
		if home, lasting := l.Homes[queue]; lasting && !slices.Contains(homes, home) {
			homes = append(homes, home)
		}
	}
	return homes
}

// bestFor returns the cluster that receives most of the copies, among the allowed ones if there are any.
func (l Layout) bestFor(copies []Copy, allowed []int) int {
	received := make([]float64, l.Clusters)
	for _, c := range copies {
		if home, lasting := l.Homes[c.Queue]; lasting {
			received[home] += c.Messages
		}
	}
	if len(allowed) == 0 {
		return slices.Index(received, slices.Max(received))
	}

	best := allowed[0]
	for _, cluster := range allowed {
		if received[cluster] > received[best] {
			best = cluster
		}
	}
	return best
}
