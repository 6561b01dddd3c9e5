package relay

import (
	"fmt"
	"slices"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/split"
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
	at *site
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

// rememberCallers notes the clients that call by direct reply-to. Only replies show that, and one that reconnects to the wrong cluster
// gets none. One that has a connection with replies is served, and one that is connected to several clusters may be several applications.
func (v *vhost) rememberCallers() {
	v.unanswered = map[client]bool{}
	answered, at := map[client]bool{}, map[client]*site{}
	for _, s := range v.readable() {
		for _, u := range s.uses() {
			who := client{v.name, u.User, u.Host}
			if _, known := v.in.Memory.callers[who]; known || u.CallsDirectly() {
				v.out.Memory.callers[who] = v.in.Now
			}
			answered[who], at[who] = answered[who] || u.CallsDirectly() || (at[who] != nil && at[who] != s), s
		}
	}
	for who, seen := range v.in.Memory.callers {
		if _, connected := v.out.Memory.callers[who]; who.vhost == v.name && !connected && v.in.Now.Sub(seen) < callerFor {
			v.out.Memory.callers[who] = seen
		}
		v.unanswered[who] = !answered[who]
	}
}

// calledBefore reports whether a connection only publishes, and belongs to a caller by direct reply-to that gets no replies now.
func (v *vhost) calledBefore(u *split.Use) bool {
	return v.unanswered[client{v.name, u.User, u.Host}] && u.Published > 0 && len(u.Consumes)+len(u.Temporary) == 0
}

// separations returns the callers of a cluster that get no replies. It takes two signs of these three: the caller's cluster has no
// server, the caller has never been answered, and a server elsewhere publishes to no queue.
func (v *vhost) separations(s *site) (out []separation) {
	calls := func(u *split.Use) bool { return u.Calls() || v.calledBefore(u) }
	if !slices.ContainsFunc(s.uses(), calls) {
		return nil
	}
	local, remote, dropping := v.servers(s)
	losing := slices.DeleteFunc(slices.Clone(dropping), func(at server) bool { return at.DropRate == 0 && at.Dropped < at.Published/2 })
	for _, u := range s.uses() {
		if !calls(u) || slices.ContainsFunc(u.Replies, func(q *broker.Queue) bool { return q.PublishRate != nil && *q.PublishRate > 0 }) {
			continue
		}
		if servers := serversOf(u, local, remote, dropping, losing); len(servers) > 0 {
			allowed := v.separable(u) || slices.ContainsFunc(servers, func(at server) bool { return v.separable(at.Use) })
			out = append(out, separation{u, servers, allowed})
		}
	}
	return out
}

// serversOf returns the servers on other clusters that a caller waits for in vain. Those that are losing drop messages now, or mostly.
func serversOf(caller *split.Use, local []*split.Use, remote, dropping, losing []server) []server {
	switch alone := len(local) == 0 || (len(local) == 1 && local[0] == caller); {
	case alone && len(dropping) == 0 && (!caller.Answered() || caller.CallsDirectly()):
		return remote
	case alone:
		return dropping
	case !caller.Answered():
		return losing
	}
	return nil
}

// servers returns those that a cluster may have, those of the other clusters, and which of the latter have published to no queue.
func (v *vhost) servers(s *site) (local []*split.Use, remote, dropping []server) {
	for _, at := range v.readable() {
		for _, u := range at.uses() {
			switch {
			case at == s && u.MayServe():
				local = append(local, u)
			case at != s && u.Serves():
				if remote = append(remote, server{u, at}); u.Dropped > 0 {
					dropping = append(dropping, server{u, at})
				}
			}
		}
	}
	return local, remote, dropping
}

// separable reports whether a connection consumes from a class that may be separated from its callers and servers.
func (v *vhost) separable(u *split.Use) bool {
	return slices.ContainsFunc(u.Consumes, func(q *broker.Queue) bool {
		class, _ := v.classify(split.Object{VHost: v.name, Name: q.Name})
		return class != nil && allows(v.in.Split, class.Name, v1alpha1.SeparateCallers)
	})
}

// watchCallers reports the callers of a vhost that are on the wrong cluster.
func (v *vhost) watchCallers() {
	v.rememberCallers()
	out := &v.out.Callers
	for _, s := range v.readable() {
		if s.Clients.Unknown != "" && !s.retired {
			out.Unknown = s.Cluster.Name + " does not report what its clients do: " + s.Clients.Unknown
		}
		for _, one := range v.separations(s) {
			at, list := one.servers[0], &out.Separated
			if one.allowed {
				list = &out.Allowed
			}
			text := fmt.Sprintf("%s calls from %s, but its replies are published on %s by the consumer of %s (%s)",
				one.caller.Describe(), s.Cluster.Name, at.at.Cluster.Name, v.named(at.Consumes[0].Name), at.Identity())
			if len(one.servers) > 1 {
				text += ", or by another server"
			}
			*list = append(*list, text)
		}
		for _, u := range s.uses() {
			v.suspect(u, s)
		}
	}
}

// suspect reports a server that may have callers by direct reply-to on another cluster. Without replies they look like publishers.
// On RabbitMQ 3.10, a direct reply counts as dropped even if it arrives, so the server's own cluster must have no such caller.
func (v *vhost) suspect(u *split.Use, s *site) {
	if !u.Serves() || u.DropRate == 0 || u.DropRate < u.PublishRate/2 || v.separable(u) ||
		slices.ContainsFunc(s.uses(), (*split.Use).CallsDirectly) {
		return
	}
	for _, q := range u.Consumes {
		for _, from := range v.readable() {
			if relay := from.queues[q.Name]; from != s && relay != nil && relay.PublishRate != nil && *relay.PublishRate > 0 {
				v.out.Callers.Suspected = append(v.out.Callers.Suspected, fmt.Sprintf("the consumer of %s on %s (%s) publishes to "+
					"no queue, and gets messages from %s: if they are RPC requests, their callers are on the wrong cluster",
					v.named(q.Name), s.Cluster.Name, u.Identity(), from.Cluster.Name))
				return
			}
		}
	}
}
