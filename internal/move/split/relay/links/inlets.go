package links

import (
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Some applications retry a message by publishing it to the exchange that it came from, any number of times. So an inlet outlives its
// link for as long as its queue is at home on that cluster. The broker deletes it with its last binding, and so with its queue.

// servesRetries reports whether a site needs the inlets of a queue. A queue without relays is at home wherever it is.
func (r *Result) servesRetries(s *snapshot.Site, queue string) bool {
	q := s.Parent.Queue(queue)
	atHome := q == nil || q.Home == s
	return atHome && !r.snap.Dismantles(s)
}

// keepsInlet reports whether the removal of a link leaves its inlet. No application gets a message from the inlet of an outbox.
func (r *Result) keepsInlet(v *snapshot.VHost, l snapshot.Link) bool {
	fillsQueue := l.Queue != "" && (l.From != l.To || l.Into == l.Queue)
	return fillsQueue && r.servesRetries(v.Site(l.To), l.Queue)
}

// mayBeKeptInlet reports whether only an inlet is left of a link, on a cluster that may be hiding its binding.
func (r *Result) mayBeKeptInlet(v *snapshot.VHost, l snapshot.Link) bool {
	s := v.Site(l.To)
	onlyInlet := !l.Federation && l.Out == "" && l.Into == ""
	hidesBindings := s.Readable() && s.Capabilities.HidesBindings && s.Losses.NodeDown
	return onlyInlet && hidesBindings && !r.snap.Dismantles(s)
}

// releaseInlets unbinds the inlets that were kept for retries, and are no longer needed.
func (r *Result) releaseInlets(v *snapshot.VHost, out *effects.List) {
	for _, s := range v.Readable() {
		for _, b := range s.RetryBindings() {
			if !r.servesRetries(s, b.Destination) {
				out.Write(s, broker.Action{Verb: broker.Unbind, Binding: b, Why: "the inlet is no longer kept for retries"})
			}
		}
	}
}
