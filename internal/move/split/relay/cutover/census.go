package cutover

import (
	"cmp"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
)

// mostExpected is how many entries a Census has.
const mostExpected = 10_000

// takeCensus keeps the Census of a class that goes to a home, or takes it.
func (d *decider) takeCensus(c *snapshot.Class, to v1alpha1.SplitHome) {
	last := cmp.Or(d.result.Census[c.Name], d.snap.Record.Census[c.Name])
	next := &record.Census{Home: to}
	d.result.Census[c.Name] = next

	// A class that turns back also expects the clients that are still missing.
	if last != nil && !c.Settled() {
		next.Expected = slices.Clone(last.Expected)
		if last.Home == to {
			next.LastOpened = last.LastOpened
			next.Closed = last.Closed
			return
		}
	}

	for _, leaving := range d.departures(c, to) {
		next.Expected = append(next.Expected, d.consumersOf(leaving)...)
		next.Expected = append(next.Expected, followersOf(leaving)...)
	}
	slices.SortFunc(next.Expected, compareClients)
	next.Expected = slices.Compact(next.Expected)
	next.Expected = next.Expected[:min(len(next.Expected), mostExpected)]
}

func compareClients(a, b record.Client) int {
	return cmp.Or(cmp.Compare(a.Queue, b.Queue), cmp.Compare(a.VHost, b.VHost), cmp.Compare(a.User, b.User), cmp.Compare(a.Protocol, b.Protocol))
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

// followersOf returns the users whose connections follow the class, and their auto-delete queues with a fixed name.
func followersOf(leaving departure) (clients []record.Client) {
	vhost := leaving.old.Parent.Name
	for _, u := range leaving.Followers() {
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
