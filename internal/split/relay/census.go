package relay

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/definitions"
	"github.com/warren-mq/warren/internal/link"
	"github.com/warren-mq/warren/internal/split"
	"github.com/warren-mq/warren/internal/status"
)

const (
	// MostExpected is how many entries a Census has.
	MostExpected = 10_000
	// returnsWithin is how long a client may take to return before it is reported as missing.
	returnsWithin = 2 * time.Minute
	// mostNamed is how many missing clients the status names.
	mostNamed = 20
)

// Census lists the clients that a class had before its cutover, and that have not been seen since.
type Census struct {
	// Home is where the class is going.
	Home v1alpha1.SplitHome `json:"home"`
	// LastOpened is the Opened of the newest connection when the closing began. A later connection is that of a client that has returned.
	LastOpened int64 `json:"lastOpened,omitempty"`
	// Closed is when the connections to the previous home had been closed. It is zero until then.
	Closed   time.Time `json:"closed,omitzero"`
	Expected []Client  `json:"expected,omitempty"`
}

// Client is a consumer or poller of a Queue, or else a user that is connected with a Protocol. The User of the former may be unknown.
type Client struct {
	VHost    string `json:"vhost"`
	Queue    string `json:"queue,omitempty"`
	User     string `json:"user,omitempty"`
	Protocol string `json:"protocol,omitempty"`
	// AutoDelete: the Queue has no relays, and is wherever its consumer declares it.
	AutoDelete bool `json:"autoDelete,omitempty"`
}

func compareClients(a, b Client) int {
	return cmp.Or(cmp.Compare(a.Queue, b.Queue), cmp.Compare(a.VHost, b.VHost), cmp.Compare(a.User, b.User), cmp.Compare(a.Protocol, b.Protocol))
}

// takeCensus keeps the Census of a class that goes to a home, or takes it. A rollback also expects the clients that are still missing.
func (p *pass) takeCensus(c *class, to v1alpha1.SplitHome) {
	next := Census{Home: to}
	if last := cmp.Or(p.out.Record.Census[c.Name], p.in.Record.Census[c.Name]); last != nil && !c.settled() {
		if next.Expected = slices.Clone(last.Expected); last.Home == to {
			next.LastOpened, next.Closed, p.out.Record.Census[c.Name] = last.LastOpened, last.Closed, &next
			return
		}
	}
	for _, d := range p.departures(c, to) {
		next.Expected = append(next.Expected, d.clients()...)
	}
	slices.SortFunc(next.Expected, compareClients)
	next.Expected = slices.Compact(next.Expected)
	next.Expected, p.out.Record.Census[c.Name] = next.Expected[:min(len(next.Expected), MostExpected)], &next
}

// Postpone keeps the classes settled that a decision begins to move to their targets, because their Census could not be stored. A
// rollback does not wait.
func (d *Decision) Postpone(s *v1alpha1.ClusterSplit) {
	for i, next := range d.Classes {
		is := Recorded(s, next.Name)
		if is != nil && is.Phase == v1alpha1.CutoverSettled && next.Phase == v1alpha1.CutoverSwitching && is.Home != v1alpha1.HomeTarget {
			d.Classes[i] = *is
			d.Classes[i].WaitsFor = "the census of its clients to be stored"
		}
	}
}

// clients are those that are to follow the class.
func (d departure) clients() (out []Client) {
	for _, q := range d.own {
		for _, consumer := range slices.Concat(d.old.applications(q.name), d.next.applications(q.name)) {
			out = append(out, Client{VHost: d.name, Queue: q.name, User: consumer.User})
		}
		if d.isPolledAtHome(q) {
			one := Client{VHost: d.name, Queue: q.name}
			pollers := q.home.pollers(q.name)
			if len(pollers) > 0 && !slices.ContainsFunc(pollers, func(u *split.Use) bool { return u.User != pollers[0].User }) {
				one.User = pollers[0].User
			}
			out = append(out, one)
		}
	}
	for _, u := range d.Followers() {
		if u.Wire.Protocol != "" {
			out = append(out, Client{VHost: d.name, User: u.User, Protocol: u.Wire.Family()})
		}
		for _, q := range u.Temporary {
			if definitions.Nature(q) == definitions.AutoDelete && !split.Generated(q.Name) {
				out = append(out, Client{VHost: d.name, Queue: q.Name, User: u.User, AutoDelete: true})
			}
		}
	}
	return out
}

// roll is the check of a Census.
type roll struct {
	*pass
	c *class
	// late: the clients have had their time.
	late bool
	// connected are the users on each site, with their protocol, with AutoDelete if they consume from such a queue, and alone.
	connected map[*site]map[Client]bool
}

// awaited crosses off the clients of a class that are back, and returns which are not.
func (p *pass) awaited(c *class) string {
	census, old := p.out.Record.Census[c.Name], p.cluster(c.clusters(c.other(c.Home))[0])
	lost := old.Gone || (old.Unreadable != "" && old.Key == Source && p.in.Split.Spec.SourceRetention != nil)
	switch deleting := !p.in.Split.DeletionTimestamp.IsZero(); {
	case census.Closed.IsZero() && !lost && !p.leaving:
		return "the connections to " + old.Name + " to be closed"
	case deleting:
		return ""
	}
	r := roll{pass: p, c: c, late: p.in.Now.Sub(cmp.Or(census.Closed, c.Since)) >= returnsWithin, connected: map[*site]map[Client]bool{}}
	if census.Expected = r.call(census.Expected); len(census.Expected) == 0 {
		return ""
	}
	if r.late {
		p.out.Missing = cmp.Or(p.out.Missing, r.report(census.Expected))
	}
	return "the clients of class " + c.Name + " to return, such as " + r.describe(census.Expected[0])
}

// call returns the clients that are still expected. A user is released together with the last of its lasting queues.
func (r roll) call(expected []Client) []Client {
	accepted := strings.Split(r.in.Split.Annotations[v1alpha1.AnnotationAcceptMissing], ",")
	released, waiting := map[Client]bool{}, map[Client]bool{}
	expected = slices.DeleteFunc(expected, func(one Client) bool {
		v, user := r.vhost(one.VHost), Client{VHost: one.VHost, User: one.User}
		named := func(name string) bool { return name != "" && (name == one.Queue || name == one.User) }
		switch {
		case v == nil || r.back(v, one):
			return true
		case slices.ContainsFunc(accepted, func(name string) bool { return named(strings.TrimSpace(name)) }) || r.idle(v, one):
			released[user] = released[user] || one.Queue != ""
			return true
		}
		waiting[user] = waiting[user] || (one.Queue != "" && !one.AutoDelete)
		return false
	})
	return slices.DeleteFunc(expected, func(one Client) bool {
		user := Client{VHost: one.VHost, User: one.User}
		return released[user] && !waiting[user]
	})
}

// back reports whether a queue is consumed at home, or a user connected to any cluster. An auto-delete queue can return anywhere, and
// in the end under another name.
func (r roll) back(v *vhost, one Client) bool {
	switch {
	case one.Queue == "":
		return slices.ContainsFunc(v.sites, func(s *site) bool { return r.isOn(s, one) })
	case one.AutoDelete:
		return slices.ContainsFunc(v.sites, func(s *site) bool {
			return len(s.applications(one.Queue)) > 0 || (r.late && r.isOn(s, Client{User: one.User, AutoDelete: true}))
		})
	}
	q := v.byName[one.Queue]
	return q != nil && (len(q.home.applications(q.name)) > 0 || v.isPolledAtHome(q))
}

func (r roll) isOn(s *site, one Client) bool {
	if r.connected[s] == nil {
		r.connected[s] = map[Client]bool{}
		for _, u := range s.uses() {
			r.connected[s][Client{User: u.User}], r.connected[s][Client{User: u.User, Protocol: u.Wire.Family()}] = true, true
			if slices.ContainsFunc(u.Temporary, func(q *broker.Queue) bool { return definitions.Nature(q) == definitions.AutoDelete }) {
				r.connected[s][Client{User: u.User, AutoDelete: true}] = true
			}
		}
	}
	return r.connected[s][Client{User: one.User, Protocol: one.Protocol, AutoDelete: one.AutoDelete && one.Queue == ""}]
}

// idle reports whether no message waits for a missing consumer, whose application may have been scaled to zero.
func (r roll) idle(v *vhost, one Client) bool {
	q := v.byName[one.Queue]
	switch {
	case one.Queue == "" || one.AutoDelete || !v.complete():
		return false
	case q == nil || q.deleted():
		return true
	case !r.late || slices.ContainsFunc(v.sites, func(s *site) bool {
		return len(s.applications(q.name)) > 0 || (s.queues[q.name] != nil && !link.Empty(s.queues[q.name]))
	}):
		return false
	}
	r.out.Memory.notices[r.describe(one)+" did not return after the cutover, which continued because the queue was empty"] = r.in.Now
	return true
}

func (r roll) describe(one Client) string {
	v := r.vhost(one.VHost)
	switch {
	case one.Queue == "":
		return v.named("user "+one.User) + " (" + one.Protocol + ")"
	case one.User == "":
		return "the consumer of " + v.named(one.Queue)
	}
	return "the consumer of " + v.named(one.Queue) + " (user " + one.User + ")"
}

// cause is the likeliest reason for a missing client, with its fix.
func (r roll) cause(one Client) string {
	v := r.vhost(one.VHost)
	home, old := v.at(r.c.clusters(r.c.Home)[0]), v.at(r.c.clusters(r.c.other(r.c.Home))[0])
	if q := v.byName[one.Queue]; q != nil && q.moves() {
		home, old = q.home, q.away
	}
	staying := slices.IndexFunc(old.uses(), func(u *split.Use) bool {
		return slices.ContainsFunc(u.Consumes, func(q *broker.Queue) bool { return q.Name == one.Queue })
	})
	switch q := v.byName[one.Queue]; {
	case !home.readable():
		return "cannot be seen while " + home.Cluster.Name + " does not respond"
	case staying >= 0 && !old.Capabilities.Disconnects(old.uses()[staying].Wire):
		return "is still on " + old.Cluster.Name + ", which cannot make an AMQP 1.0 client reconnect: restart it"
	case len(old.applications(one.Queue)) > 0 || (q != nil && v.isPolled(q, old)):
		return "is still on " + old.Cluster.Name + ": point it at the class's Service or at " + home.Cluster.Name
	case home.Plugins != nil && !home.Capabilities.Speaks(one.Protocol, home.Plugins):
		return "cannot connect: enable " + home.Capabilities.PluginFor(one.Protocol) + " on " + home.Cluster.Name
	case r.isOn(home, one):
		return "does not consume, although its user is connected to " + home.Cluster.Name + ": check its log for a rejected declaration"
	}
	return "has not reconnected: restart it, and check the log of " + home.Cluster.Name + " for a rejected connection"
}

// report names the missing clients, and the ways to proceed.
func (r roll) report(missing []Client) string {
	var all []string
	for _, one := range missing[:min(len(missing), mostNamed)] {
		all = append(all, r.describe(one)+" "+r.cause(one))
	}
	if more := len(missing) - len(all); more > 0 {
		all = append(all, fmt.Sprintf("and %d more", more))
	}
	s := r.in.Split
	text := fmt.Sprintf("clients of class %s are missing: %s. If they were stopped on purpose, list their users or queues in the annotation %s",
		r.c.Name, status.Cut(strings.Join(all, "; "), status.MessageMost*3/4), v1alpha1.AnnotationAcceptMissing)
	if at := slices.IndexFunc(s.Spec.Classes, func(c v1alpha1.SplitClass) bool { return c.Name == r.c.Name }); at >= 0 && !s.Spec.Classes[at].RollBack {
		text += fmt.Sprintf(`. To roll back, run: kubectl -n %s patch csplit %s --type json -p '[{"op":"add","path":"/spec/classes/%d/rollBack","value":true}]'`,
			s.Namespace, s.Name, at)
	}
	return text
}
