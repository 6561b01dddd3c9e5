package relay

import (
	"maps"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/split"
)

// NamesRemains reports whether the status names what is left on the source. A source that keeps queues with relays is in use, and its
// connections come and go, so it is described only if sourceRetention asks for its end.
func NamesRemains(s *v1alpha1.ClusterSplit, plan *split.Plan) bool {
	return AllMoved(s, plan) || (classesMoved(s) && s.Spec.SourceRetention != nil)
}

// remains names what is left on the source once all classes have moved.
func (p *pass) remains() []string {
	source := p.cluster(Source)
	if p.out.SourceHidden = source.Unreadable != "" && !source.Gone; source.Unreadable != "" || !NamesRemains(p.in.Split, p.in.Plan) {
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
	clients := broker.Clients{ByVHost: map[string][]broker.ClientConnection{}}
	for _, c := range source.Connections {
		if c.OfApplication() {
			clients.ByVHost[c.VHost] = append(clients.ByVHost[c.VHost], broker.ClientConnection{User: c.User, Wire: broker.Wire{Protocol: c.Protocol}})
		}
	}
	return append(split.Remains(clients, queues, func(q *broker.Queue) bool {
		v := p.vhost(q.VHost)
		return v != nil && v.byName[q.Name] != nil && v.byName[q.Name].class != nil
	}), unread...)
}
