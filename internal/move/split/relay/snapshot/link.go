package snapshot

import (
	"cmp"
	"time"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// LinkStartsWithin is how long a link may take to start, or to reconnect by itself.
const LinkStartsWithin = 30 * time.Second

// Link moves the messages of a relay to the queue's home, or into or out of an outbox. Without a queue it serves subscribers or replies.
type Link struct {
	// Name of its shovel, and of its user on the peer.
	Name, VHost, Queue string
	// From and To are cluster keys.
	From, To string
	// Out is the queue that the shovel empties and Into the one that it fills, where those are not Queue.
	Out, Into string
	// Federation: it is an upstream, which brings the messages of Exchange to Helper. A link for replies publishes to Exchange.
	Federation       bool
	Exchange, Helper string
	// Mirrored: a mirror may become the leader of the relay.
	Mirrored bool
	// SingleActive: the relay has a single active consumer, which has to be the link.
	SingleActive bool
	// Most is the number of messages after which it ends; 0 for no limit.
	Most int64
	// KeepInlet: its removal leaves the inlet for retries.
	KeepInlet bool
}

// Consuming returns the link with what its consumer needs for a queue of a site.
func (l Link) Consuming(q *broker.Queue, s *Site) Link {
	if q != nil {
		l.Mirrored = s.Mirrored(q)
		l.SingleActive = definitions.SingleActive(q)
	}
	return l
}

// Ends returns the cluster that runs the link, and the one that it connects to. A shovel runs at home, except on the source, which
// needs neither plugins nor a path to the targets.
func (l Link) Ends() (runner, peer string) {
	if l.To == Source && !l.Federation {
		return l.From, l.To
	}
	return l.To, l.From
}

// Empties returns the queue that the link takes its messages from.
func (l Link) Empties() string { return cmp.Or(l.Out, l.Queue) }

// Shovel returns the parts of a link that is not a federation upstream.
func (l Link) Shovel() link.Link {
	shovel := link.Link{VHost: l.VHost, Name: l.Name, Queue: l.Empties(), Into: cmp.Or(l.Into, l.Queue), Exchange: l.Exchange,
		Relay: l.Queue != "", First: l.SingleActive, Mirrored: l.Mirrored, Most: l.Most, KeepInlet: l.KeepInlet}

	runner, _ := l.Ends()
	if l.From == l.To {
		shovel.Direction = link.Local
	} else if runner == l.From {
		shovel.Direction = link.Push
	}
	return shovel
}

// Inlet returns the exchange that the link publishes to, and its binding.
func (l Link) Inlet() (broker.Exchange, broker.Binding) { return l.Shovel().Inlet() }

// Runner returns the site that runs a link.
func (v *VHost) Runner(l Link) *Site {
	runner, _ := l.Ends()
	return v.Site(runner)
}
