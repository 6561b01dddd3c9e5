package snapshot

import (
	"github.com/warren-mq/warren/internal/move/flow"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func (v *VHost) follow(kind flow.SignalKind, name string, w flow.Window, where func(*Site) bool) flow.Series {
	var histories []*flow.History
	for _, s := range v.SitesWhere(where) {
		histories = append(histories, s.Traffic)
	}
	return flow.SeriesOf(flow.Signal{Kind: kind, VHost: v.Name, Name: name}, w, histories...)
}

// Series returns a signal on all clusters that take part in routing.
func (v *VHost) Series(kind flow.SignalKind, name string, w flow.Window) flow.Series {
	return v.follow(kind, name, w, func(s *Site) bool { return !s.Retired })
}

// Series returns a signal on one site.
func (s *Site) Series(kind flow.SignalKind, name string, w flow.Window) flow.Series {
	return flow.SeriesOf(flow.Signal{Kind: kind, VHost: s.Parent.Name, Name: name}, w, s.Traffic)
}

// Series returns a signal of the copies that applications consume from. What a link takes from a relay is not part of it.
func (q *Queue) Series(kind flow.SignalKind, w flow.Window) flow.Series {
	return q.VHost.follow(kind, q.Name, w, func(s *Site) bool { return s == q.Home || (q.On(s) != nil && !q.Relayed(s)) })
}

// IntoRelays returns what the relays of a queue have received.
func (q *Queue) IntoRelays(w flow.Window) flow.Series {
	return q.VHost.follow(flow.Received, q.Name, w, func(s *Site) bool { return q.On(s) != nil && q.Relayed(s) })
}

// Model returns who has sent to which queue of the cluster within a window.
func (c *Cluster) Model(w flow.Window) *flow.Model {
	var bindings []broker.Binding
	for _, v := range c.VHosts {
		if v != nil {
			bindings = append(bindings, v.Bindings...)
		}
	}
	return c.Traffic.Model(w, bindings)
}
