package cutover

import (
	"fmt"
	"slices"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Callers is what is known of RPC callers whose replies cannot cross clusters. Each entry is a sentence.
type Callers struct {
	// Separated are on another cluster than their server. Allowed are too, but their class accepts that.
	Separated, Allowed []string
	// Suspected are servers that lose what they publish while their requests come from another cluster.
	Suspected []string
	// Unknown is why the callers of a cluster cannot be seen.
	Unknown string
}

// server is a connection that behaves like an RPC server.
type server struct {
	*split.Use
	site *snapshot.Site
}

// separation is a caller with the servers on other clusters that it may call.
type separation struct {
	caller  *split.Use
	servers []server
	allowed bool
}

// client is who makes a connection. Libraries number the names of their connections, so the name is left out.
type client struct{ vhost, user, address string }

// callerFor is how long a caller by direct reply-to is remembered without a connection.
const callerFor = 10 * time.Minute

func clientOf(v *snapshot.VHost, u *split.Use) client {
	return client{vhost: v.Name, user: u.User, address: u.Host}
}

// watchCallers finds and reports the callers of a vhost that are on the wrong cluster.
func (d *decider) watchCallers(v *snapshot.VHost) {
	d.rememberCallers(v)
	served := servedClients(v)

	for _, s := range v.Readable() {
		if s.Clients.Unknown != "" && !s.Retired {
			d.result.Callers.Unknown = s.Name + " does not report what its clients do: " + s.Clients.Unknown
		}

		d.separated[s] = d.separations(s, served)
		for _, found := range d.separated[s] {
			if found.allowed {
				d.result.Callers.Allowed = append(d.result.Callers.Allowed, found.describe(s))
			} else {
				d.result.Callers.Separated = append(d.result.Callers.Separated, found.describe(s))
			}
		}

		for _, u := range s.Uses {
			if text := d.suspicion(u, s); text != "" {
				d.result.Callers.Suspected = append(d.result.Callers.Suspected, text)
			}
		}
	}
}

func (s separation) describe(from *snapshot.Site) string {
	first := s.servers[0]
	text := fmt.Sprintf("%s calls from %s, but its replies are published on %s by the consumer of %s (%s)",
		s.caller.Describe(), from.Name, first.site.Name, from.Parent.Describe(first.Consumes[0].Name), first.Identity())
	if len(s.servers) > 1 {
		text += ", or by another server"
	}
	return text
}

// rememberCallers notes the clients that call by direct reply-to. Only replies show that, and one that reconnects to the wrong cluster
// gets none.
func (d *decider) rememberCallers(v *snapshot.VHost) {
	for caller, lastSeen := range d.previous.callers {
		if caller.vhost == v.Name && d.snap.Age(lastSeen) < callerFor {
			d.result.Memory.callers[caller] = lastSeen
		}
	}

	for _, s := range v.Sites {
		for _, u := range s.Uses {
			if _, known := d.previous.callers[clientOf(v, u)]; known || u.CallsDirectly() {
				d.result.Memory.callers[clientOf(v, u)] = d.snap.Now
			}
		}
	}
}

// servedClients have a connection with direct replies, or are connected to several clusters and so may be several applications.
func servedClients(v *snapshot.VHost) map[client]bool {
	served := map[client]bool{}
	seenOn := map[client]*snapshot.Site{}
	for _, s := range v.Sites {
		for _, u := range s.Uses {
			c := clientOf(v, u)
			alsoElsewhere := seenOn[c] != nil && seenOn[c] != s
			if alsoElsewhere || u.CallsDirectly() {
				served[c] = true
			}
			seenOn[c] = s
		}
	}
	return served
}

// awaitsReplies reports whether a connection is that of a caller, and no reply queue of it is receiving any.
func (d *decider) awaitsReplies(u *split.Use, c client, served map[client]bool) bool {
	_, calledBefore := d.previous.callers[c]
	onlyPublishes := u.Published > 0 && len(u.Consumes)+len(u.Temporary) == 0
	lostItsReplies := calledBefore && onlyPublishes && !served[c]
	return (u.Calls() || lostItsReplies) && !slices.ContainsFunc(u.Replies, receives)
}

func receives(q *broker.Queue) bool { return q != nil && q.PublishRate != nil && *q.PublishRate > 0 }

// separations returns the callers of a site that get no replies.
func (d *decider) separations(s *snapshot.Site, served map[client]bool) (found []separation) {
	v := s.Parent
	candidates := serversFor(s)
	for _, u := range s.Uses {
		if !d.awaitsReplies(u, clientOf(v, u), served) {
			continue
		}

		if remote := candidates.awaitedBy(u); len(remote) > 0 {
			allowed := d.separable(v, u) || slices.ContainsFunc(remote, func(other server) bool { return d.separable(v, other.Use) })
			found = append(found, separation{caller: u, servers: remote, allowed: allowed})
		}
	}
	return found
}

// servers are those that the callers of one site may call.
type servers struct {
	// local may be servers on that site.
	local []*split.Use
	// remote are on other clusters. Of those, dropping have published to no queue, and losing do that now, or mostly.
	remote, dropping, losing []server
}

func serversFor(s *snapshot.Site) (all servers) {
	for _, site := range s.Parent.Sites {
		for _, u := range site.Uses {
			if site == s && u.MayServe() {
				all.local = append(all.local, u)
			} else if site != s && u.Serves() {
				all.remote = append(all.remote, server{u, site})
			}
		}
	}

	for _, remote := range all.remote {
		if remote.Dropped == 0 {
			continue
		}
		all.dropping = append(all.dropping, remote)
		if remote.DropRate != 0 || remote.Dropped >= remote.Published/2 {
			all.losing = append(all.losing, remote)
		}
	}
	return all
}

// awaitedBy returns the servers on other clusters that a caller waits for in vain. It takes two signs of these three: the caller's
// cluster has no server, the caller has never been answered, and a server elsewhere publishes to no queue.
func (s servers) awaitedBy(caller *split.Use) []server {
	alone := len(s.local) == 0 || (len(s.local) == 1 && s.local[0] == caller)
	switch {
	case alone && len(s.dropping) > 0:
		return s.dropping
	case alone && (!caller.Answered() || caller.CallsDirectly()):
		return s.remote
	case !caller.Answered():
		return s.losing
	}
	return nil
}

// separable reports whether a connection consumes from a class that may be separated from its callers and servers.
func (d *decider) separable(v *snapshot.VHost, u *split.Use) bool {
	return slices.ContainsFunc(u.Consumes, func(q *broker.Queue) bool {
		class := d.snap.Classify(v, q.Name)
		return class != nil && d.snap.Allows(class.Name, v1alpha1.SeparateCallers)
	})
}

// strandedCallers are those on the previous home whose server belongs to the class.
func (d *decider) strandedCallers(leaving departure) (callers []*split.Use) {
	ofClass := func(s server) bool { return leaving.Consumes(s.Use) }
	for _, found := range d.separated[leaving.old] {
		movesWithOwnClass := len(found.caller.Consumes) > 0
		if !movesWithOwnClass && !found.allowed && slices.ContainsFunc(found.servers, ofClass) {
			callers = append(callers, found.caller)
		}
	}
	return callers
}

// suspicion describes a server that may have callers by direct reply-to on another cluster, which look like publishers while they get
// no replies. It is "" for any other connection.
func (d *decider) suspicion(u *split.Use, s *snapshot.Site) string {
	v := s.Parent
	mostlyDrops := u.DropRate != 0 && u.DropRate >= u.PublishRate/2
	if !u.Serves() || !mostlyDrops || d.separable(v, u) {
		return ""
	}

	// On RabbitMQ 3.10, a direct reply counts as dropped even if it arrives.
	if slices.ContainsFunc(s.Uses, (*split.Use).CallsDirectly) {
		return ""
	}

	for _, q := range u.Consumes {
		for _, from := range v.Sites {
			if from != s && receives(from.Queue(q.Name)) {
				return fmt.Sprintf("the consumer of %s on %s (%s) publishes to no queue, and gets messages from %s: if they are RPC "+
					"requests, their callers are on the wrong cluster", v.Describe(q.Name), s.Name, u.Identity(), from.Name)
			}
		}
	}
	return ""
}
