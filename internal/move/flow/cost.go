package flow

// costs are the work of a cluster for one message of up to 1 KiB. Publishing it to one local queue and delivering it costs 1.
// docs/design/traffic.md derives them from measurements.
type costs struct {
	publish, queue float64
	// A copy that crosses costs relay on the publisher's cluster and arrival on the queue's, instead of queue.
	relay, arrival float64
	// perLink is added to arrival for each further busy link into a cluster, with which its batches get smaller.
	perLink float64
}

var (
	quorumCosts  = costs{publish: 0.25, queue: 0.75, relay: 1.65, arrival: 2.9, perLink: 0.25}
	classicCosts = costs{publish: 0.05, queue: 0.95, relay: 1.1, arrival: 2.0, perLink: 0.15}
)

const (
	// costPerKiB is added for each further KiB, on every cluster that queues a copy.
	costPerKiB = 0.06
	// mostLinks is the largest number of busy links into one cluster that was measured.
	mostLinks = 4
)

// costsOf returns the costs of a flow's messages in one queue. A message of unknown size counts as small.
func (l Layout) costsOf(f Flow, queue Queue) costs {
	c := quorumCosts
	if l.Classic[queue] {
		c = classicCosts
	}

	if f.Bytes.Known && f.Messages > 0 {
		body := costPerKiB * max(0, f.Bytes.Value/f.Messages/1024-1)
		c.queue += body
		c.relay += body
		c.arrival += body
	}
	return c
}

// link carries the messages of one queue from another cluster.
type link struct {
	from  int
	queue Queue
}

// arrivals are the copies that cross into one cluster.
type arrivals struct {
	rates        map[link]float64
	sum, squares float64
	// perLink is the work that one more busy link adds to all of them.
	perLink float64
}

func (a *arrivals) add(by link, rate float64, c costs) {
	if a.rates == nil {
		a.rates = map[link]float64{}
	}

	before := a.rates[by]
	a.rates[by] += rate
	a.sum += rate
	a.squares += a.rates[by]*a.rates[by] - before*before
	a.perLink += c.perLink * rate
}

// surcharge is the work for having several links. Links with equal rates count fully, and a light one beside a busy one hardly at all.
func (a *arrivals) surcharge() float64 {
	if a.squares == 0 {
		return 0
	}

	busyLinks := min(a.sum*a.sum/a.squares, mostLinks)
	return (busyLinks - 1) * a.perLink
}
