package cutover

import (
	"cmp"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/flow"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// mostExpected is how many entries a Census has.
const mostExpected = 10_000

// takeCensus keeps the Census of a class that goes to a home, or takes it.
func (d *decider) takeCensus(c *snapshot.Class, to v1alpha1.SplitHome, out *effects.List) {
	last := cmp.Or(d.result.Census[c.Name], d.snap.Record.Census[c.Name])
	next := &record.Census{Home: to}
	d.result.Census[c.Name] = next

	// A class that turns back also expects the clients that are still missing.
	if last != nil && !c.Settled() {
		next.Expected = slices.Clone(last.Expected)
		if last.Home == to {
			next.LastOpened = last.LastOpened
			next.Closed = last.Closed
			next.Baseline = last.Baseline.Clone()
			return
		}
		next.Baseline = turnedBack(last.Baseline)
	} else if c.Settled() {
		next.Baseline = d.takeBaseline(c, to)
	} else {
		next.Baseline = &record.Baseline{Unknown: "the traffic is not compared: the rates from before the cutover were not stored"}
	}

	for _, leaving := range d.departures(c, to) {
		clients := slices.Concat(d.consumersOf(leaving), movingClientsOf(leaving), subscriptionsOf(leaving))
		if c.Settled() {
			clients = judgeByHistory(leaving.old, clients, out)
		}
		next.Expected = append(next.Expected, clients...)
	}
	slices.SortStableFunc(next.Expected, compareClients)
	next.Expected = slices.CompactFunc(next.Expected, func(a, b record.Client) bool { return compareClients(a, b) == 0 })
	next.Expected = next.Expected[:min(len(next.Expected), mostExpected)]
}

func compareClients(a, b record.Client) int {
	return cmp.Or(cmp.Compare(a.Queue, b.Queue), cmp.Compare(a.VHost, b.VHost), cmp.Compare(a.User, b.User),
		cmp.Compare(a.Protocol, b.Protocol), cmp.Compare(a.Exchange, b.Exchange))
}

// judgeByHistory leaves out the clients that run only now and then, and marks the consumers of queues without traffic.
func judgeByHistory(old *snapshot.Site, clients []record.Client, out *effects.List) (expected []record.Client) {
	v := old.Parent
	consumers := consumersByQueue(old)

	for _, c := range clients {
		if runsOccasionally(old, c, len(consumers[c.Queue]) > 0) {
			out.Notice("%s was connected only now and then, so the cutover did not wait for it", describeClient(c))
			continue
		}

		if q := v.Queue(c.Queue); q != nil && !slices.ContainsFunc(consumers[c.Queue], uncounted) {
			c.Silent = received(q, wholeHistory).Silent() && q.Series(flow.Delivered, wholeHistory).Silent()
		}
		expected = append(expected, c)
	}
	return expected
}

// runsOccasionally judges a consumer by its queue, because it may share its user with other applications.
func runsOccasionally(old *snapshot.Site, c record.Client, subscribes bool) bool {
	kind := flow.Connected
	name := c.User
	switch {
	case subscribes:
		kind = flow.Subscribed
		name = c.Queue
	case c.Exchange != "":
		kind = flow.Subscriber
	case pollsInPassing(old, c):
		return true
	}

	// A plugin within the broker has no login to follow.
	if c.User == "" || (broker.Connection{User: c.User}).Internal() {
		return false
	}

	// The other clusters may have been measured for too short a time to show an absence.
	if anywhere := old.Parent.Series(kind, name, wholeHistory); anywhere.Count() > 0 {
		return anywhere.Occasional()
	}
	return old.Series(kind, name, wholeHistory).Occasional()
}

// pollsInPassing reports whether a queue is polled neither steadily nor over a connection that lasts.
func pollsInPassing(old *snapshot.Site, c record.Client) bool {
	q := old.Parent.Queue(c.Queue)
	if q == nil || old.Parent.AnySite(func(s *snapshot.Site) bool { return s.Consumed(q.Name) }) {
		return false
	}

	lasts := func(u *split.Use) bool { return old.Series(flow.Connected, u.User, wholeHistory).Times() > 1 }
	delivered := q.Series(flow.Delivered, wholeHistory)
	return delivered.Observed() > 0 && !delivered.Steady() && !slices.ContainsFunc(old.Pollers(q.Name), lasts)
}

// consumersOf returns the consumers and pollers of the queues that move.
func (d *decider) consumersOf(leaving departure) (clients []record.Client) {
	for _, q := range leaving.queues {
		for _, consumer := range slices.Concat(leaving.old.Applications(q.Name), leaving.next.Applications(q.Name)) {
			clients = append(clients, record.Client{VHost: q.VHost.Name, Queue: q.Name, User: consumer.User})
		}
		if d.in.Traffic.PolledAtHome(q) {
			clients = append(clients, record.Client{VHost: q.VHost.Name, Queue: q.Name, User: commonUser(q.Home.Pollers(q.Name))})
		}
	}
	return clients
}

// commonUser returns the user of some connections; "" unless they all have the same.
func commonUser(connections []*split.Use) string {
	differs := func(u *split.Use) bool { return u.User != connections[0].User }
	if len(connections) == 0 || slices.ContainsFunc(connections, differs) {
		return ""
	}
	return connections[0].User
}

// movingClientsOf returns the users whose connections follow the class, and their auto-delete queues with a fixed name.
func movingClientsOf(leaving departure) (clients []record.Client) {
	vhost := leaving.old.Parent.Name
	for _, u := range leaving.MovingClients() {
		if u.Wire.Protocol != "" {
			clients = append(clients, record.Client{VHost: vhost, User: u.User, Protocol: u.Wire.Family()})
		}
		for _, q := range u.Temporary {
			if autoDelete(q) && !split.Generated(q.Name) {
				clients = append(clients, record.Client{VHost: vhost, Queue: q.Name, User: u.User, AutoDelete: true})
			}
		}
	}
	return clients
}
