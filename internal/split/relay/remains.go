package relay

import (
	"maps"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/split"
)

// NamesUse reports whether the status names the connections and messages that are left on the source. On a source that keeps queues with
// relays they come and go, so they are named only if sourceRetention asks for its end.
func NamesUse(s *v1alpha1.ClusterSplit, plan *split.Plan) bool {
	return AllMoved(s, plan) || (ClassesMoved(s) && s.Spec.SourceRetention != nil)
}

// remains names what is left on the source once all classes have moved.
func (p *pass) remains() []string {
	source := p.cluster(Source)
	if p.out.SourceHidden = source.Unreadable != "" && !source.Gone; source.Unreadable != "" || !ClassesMoved(p.in.Split) {
		return nil
	}
	var queues []broker.Queue
	var unread []string
	for _, v := range p.vhosts {
		if s := v.at(Source); s.readable() {
			queues = append(queues, s.Queues...)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(source.Others)) {
		if v := source.Others[name]; v != nil {
			queues = append(queues, v.Queues...)
		} else {
			unread = append(unread, "vhost "+name+", which Warren cannot read")
		}
	}
	if !NamesUse(p.in.Split, p.in.Plan) {
		for i := range queues {
			queues[i].Messages = nil
		}
	}
	return append(split.Remains(clientsOf(source.Connections), queues, func(q *broker.Queue) bool {
		v := p.vhost(q.VHost)
		return v != nil && v.byName[q.Name] != nil && v.byName[q.Name].class != nil
	}), unread...)
}

func clientsOf(connections []broker.Connection) broker.Clients {
	out := broker.Clients{ByVHost: map[string][]broker.ClientConnection{}}
	for _, c := range connections {
		if c.OfApplication() {
			out.ByVHost[c.VHost] = append(out.ByVHost[c.VHost], broker.ClientConnection{User: c.User, Wire: broker.Wire{Protocol: c.Protocol}})
		}
	}
	return out
}
