package cutover

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/shell"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/move/flow"
	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

const (
	// returnsWithin is how long a client may take to return before it is reported as missing.
	returnsWithin = 2 * time.Minute
	// mostNamed is how many missing clients the status names.
	mostNamed = 20
)

// rollCall is the check of a Census.
type rollCall struct {
	*decider
	class *snapshot.Class
	// late: the clients have had their time.
	late   bool
	logins map[login]bool
}

// login is a user that is connected to a site: in any way, with a protocol, as the consumer of an auto-delete queue, or as a
// subscriber of an exchange.
type login struct {
	site                     *snapshot.Site
	user, protocol, exchange string
	autoDelete               bool
}

// callRoll crosses off the clients of a class that are back, and returns which are not.
func (d *decider) callRoll(c *snapshot.Class, out *effects.List) (waitsFor string) {
	census := d.result.Census[c.Name]
	old := d.snap.Cluster(c.ClustersBefore(c.Home)[0])

	removedSource := old.Key == snapshot.Source && old.Unreadable != "" && d.snap.Split.Spec.SourceRetention != nil
	nothingToClose := old.Gone || removedSource || d.snap.Leaving()
	if census.Closed.IsZero() && !nothingToClose {
		return "the connections to " + old.Name + " to be closed"
	}
	if d.snap.Deleting() {
		return ""
	}

	roll := rollCall{decider: d, class: c, late: d.snap.Age(cmp.Or(census.Closed, c.Since)) >= returnsWithin, logins: loginsOf(d.snap)}
	census.Expected = roll.crossOff(census.Expected, out)
	waitsFor, overdue := roll.compareTraffic(census)

	if len(census.Expected) > 0 {
		waitsFor = "the clients of class " + c.Name + " to return, such as " + describeClient(census.Expected[0])
	}

	// Clients that are not back explain missing traffic, so they are named with it.
	clientsOverdue := roll.late && len(census.Expected) > 0
	if (clientsOverdue || len(overdue) > 0) && d.result.Missing == "" {
		d.result.Missing = roll.describeMissing(census.Expected, overdue)
	}
	return waitsFor
}

func loginsOf(snap *snapshot.Snapshot) map[login]bool {
	logins := map[login]bool{}
	for _, v := range snap.VHosts {
		for _, s := range v.Sites {
			exchanges := exchangesByQueue(s)
			for _, u := range s.Uses {
				for _, q := range u.Temporary {
					for _, exchange := range exchanges[q.Name] {
						logins[login{site: s, user: u.User, exchange: exchange}] = true
					}
				}

				logins[login{site: s, user: u.User}] = true
				logins[login{site: s, user: u.User, protocol: u.Wire.Family()}] = true
				if slices.ContainsFunc(u.Temporary, autoDelete) {
					logins[login{site: s, user: u.User, autoDelete: true}] = true
				}
			}
		}
	}
	return logins
}

func ofLastingQueue(c record.Client) bool { return c.Queue != "" && !c.AutoDelete }

func userOf(c record.Client) record.Client { return record.Client{VHost: c.VHost, User: c.User} }

// crossOff returns the clients that are still expected.
func (r rollCall) crossOff(expected []record.Client, out *effects.List) (absent []record.Client) {
	released := map[record.Client]bool{}
	awaited := map[record.Client]bool{}

	for _, c := range expected {
		v := r.snap.VHost(c.VHost)
		switch {
		case v == nil || r.hasReturned(v, c):
			continue
		case r.accepted(c) || r.queueIsGone(v, c):
			if c.Queue != "" {
				released[userOf(c)] = true
			}
		case r.late && queueIsIdle(v, c):
			out.Notice("%s did not return after the cutover, which continued because the queue was empty", describeClient(c))
			released[userOf(c)] = true
		default:
			absent = append(absent, c)
			if ofLastingQueue(c) {
				awaited[userOf(c)] = true
			}
		}
	}

	// A user is released together with the last of its lasting queues.
	return slices.DeleteFunc(absent, func(c record.Client) bool { return released[userOf(c)] && !awaited[userOf(c)] })
}

// hasReturned reports whether a queue is consumed at home, or a user connected to any cluster.
func (r rollCall) hasReturned(v *snapshot.VHost, c record.Client) bool {
	switch {
	case c.Queue == "":
		return v.AnySite(func(s *snapshot.Site) bool { return r.connected(s, c) }) || r.cameAndWent(v, c)
	case c.AutoDelete:
		// Such a queue can return anywhere, and in the end under another name.
		return v.AnySite(func(s *snapshot.Site) bool {
			return s.Consumed(c.Queue) || (r.late && r.logins[login{site: s, user: c.User, autoDelete: true}])
		})
	}
	q := v.Queue(c.Queue)
	return q != nil && r.usedAtHome(q)
}

// cameAndWent reports whether a reading of the traffic has seen a user since the closing. Those are more frequent than lists of clients.
func (r rollCall) cameAndWent(v *snapshot.VHost, c record.Client) bool {
	closed := r.result.Census[r.class.Name].Closed
	if closed.IsZero() || c.Protocol != countedProtocol || usesOtherProtocol(v, c.User) {
		return false
	}
	return v.Series(flow.Connected, c.User, flow.Window{After: closed}).Count() > 0
}

func (r rollCall) connected(s *snapshot.Site, c record.Client) bool {
	return r.logins[login{site: s, user: c.User, protocol: c.Protocol, exchange: c.Exchange}]
}

// accepted reports whether an annotation names a client as stopped on purpose.
func (r rollCall) accepted(c record.Client) bool {
	return r.accepts(c.Queue) || r.accepts(c.User)
}

func (r rollCall) accepts(name string) bool {
	for listed := range strings.SplitSeq(r.snap.Split.Annotations[v1alpha1.AnnotationAcceptMissing], ",") {
		if name != "" && name == strings.TrimSpace(listed) {
			return true
		}
	}
	return false
}

func (r rollCall) queueIsGone(v *snapshot.VHost, c record.Client) bool {
	q := v.Queue(c.Queue)
	gone := q == nil || r.in.Copies.Deleted(q)
	return gone && ofLastingQueue(c) && v.Complete()
}

// queueIsIdle reports whether no message waits for a missing consumer, whose application may have been scaled to zero. A queue that
// had traffic is also empty when its publishers are locked out.
func queueIsIdle(v *snapshot.VHost, c record.Client) bool {
	inUse := func(s *snapshot.Site) bool {
		listed := s.Queue(c.Queue)
		return s.Consumed(c.Queue) || (listed != nil && !link.Empty(listed))
	}
	mayEnd := c.Silent || ofOneProcess(v.Queue(c.Queue))
	return mayEnd && v.Complete() && !v.AnySite(inUse)
}

func describeClient(c record.Client) string {
	v := snapshot.VHost{Name: c.VHost}
	switch {
	case c.Exchange != "":
		return "the subscription of user " + c.User + " to " + v.Describe("exchange "+c.Exchange)
	case c.Queue == "":
		return v.Describe("user "+c.User) + " (" + c.Protocol + ")"
	case c.User == "":
		return "the consumer of " + v.Describe(c.Queue)
	}
	return "the consumer of " + v.Describe(c.Queue) + " (user " + c.User + ")"
}

// cause is the likeliest reason for a missing client, with its fix.
func (r rollCall) cause(c record.Client) string {
	v := r.snap.VHost(c.VHost)
	home := v.Site(r.class.ClustersAt(r.class.Home)[0])
	old := v.Site(r.class.ClustersBefore(r.class.Home)[0])
	q := v.Queue(c.Queue)
	if q != nil && q.Moves() {
		home = q.Home
		old = q.Away
	}

	switch {
	case !home.Readable():
		return "cannot be seen while " + home.Name + " does not respond"
	case c.Exchange != "":
		return "is not bound: check the log of " + home.Name + " for a rejected login, declaration or binding"
	case survivesClose(old, c.Queue):
		return "is still on " + old.Name + ", which cannot make an AMQP 1.0 client reconnect: restart it"
	case old.Consumed(c.Queue) || (q != nil && r.in.Traffic.Polled(q, old)):
		return "is still on " + old.Name + ": point it at the class's Service or at " + home.Name
	case home.Plugins != nil && !home.Capabilities.Speaks(c.Protocol, home.Plugins):
		return "cannot connect: enable " + home.Capabilities.PluginFor(c.Protocol) + " on " + home.Name
	case r.connected(home, c):
		return "does not consume, although its user is connected to " + home.Name + ": check its log for a rejected declaration"
	}
	return "has not reconnected: restart it, and check the log of " + home.Name + " for a rejected connection"
}

// survivesClose reports whether a site cannot disconnect the first connection that consumes from a queue.
func survivesClose(s *snapshot.Site, queue string) bool {
	for _, u := range s.Uses {
		if slices.ContainsFunc(u.Consumes, func(q *broker.Queue) bool { return q.Name == queue }) {
			return !s.Capabilities.Disconnects(u.Wire)
		}
	}
	return false
}

// describeMissing names the missing clients and traffic, and the ways to proceed.
func (r rollCall) describeMissing(missing []record.Client, lacks []lack) string {
	var named []string
	for _, c := range missing[:min(len(missing), mostNamed)] {
		named = append(named, describeClient(c)+" "+r.cause(c))
	}
	for _, l := range lacks[:min(len(lacks), mostNamed-len(named))] {
		named = append(named, l.problem)
	}
	if more := len(missing) + len(lacks) - len(named); more > 0 {
		named = append(named, fmt.Sprintf("and %d more", more))
	}
	text := fmt.Sprintf("clients of class %s are missing: %s. If they were stopped on purpose, list their users or queues in the annotation %s",
		r.class.Name, status.Cut(strings.Join(named, "; "), status.MessageMost*3/4), v1alpha1.AnnotationAcceptMissing)
	if slices.ContainsFunc(lacks, func(l lack) bool { return l.name == v1alpha1.AcceptFailedLogins }) {
		text += ", or " + v1alpha1.AcceptFailedLogins + " for the logins"
	}

	s := r.snap.Split
	at := slices.IndexFunc(s.Spec.Classes, func(c v1alpha1.SplitClass) bool { return c.Name == r.class.Name })
	if at >= 0 && !s.Spec.Classes[at].RollBack {
		patch := fmt.Sprintf(`[{"op":"add","path":"/spec/classes/%d/rollBack","value":true}]`, at)
		text += ". To roll back, run: " + shell.Command("kubectl", "-n", s.Namespace, "patch", "csplit", s.Name, "--type", "json", "-p", patch)
	}
	return text
}
