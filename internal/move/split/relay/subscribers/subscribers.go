// Package subscribers brings the messages of all clusters to queues that come and go too fast for relays: with federation to
// subscribers (helpers.go), and with shovels to the callers that wait for replies (replies.go).
//
// For each vhost, call ForwardReplies, then FindHelpers for all its readable sites, and then Subscribe for them.
package subscribers

import (
	"slices"
	"strings"
	"time"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/copies"
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// Memory is since when each binding of a subscriber is to be copied.
type Memory struct{ uncopied map[snapshot.Place]time.Time }

// Result is what the subscribers and callers of each site need.
type Result struct {
	Memory Memory

	snap     *snapshot.Snapshot
	previous Memory
	wanted   *copies.Result
	replies  map[*snapshot.VHost]replyRoutes
	// helpers are the exchanges with subscribers, by the name of their helper.
	helpers map[*snapshot.Site]map[string]*broker.Exchange
	taps    map[*snapshot.Site]*fixtures
	// consuming are the users that have a consumer.
	consuming map[snapshot.Place]bool
}

// Find decides which exchanges carry replies, and notes which federation links run.
func Find(snap *snapshot.Snapshot, previous Memory, wanted *copies.Result, out *effects.List) *Result {
	r := &Result{
		Memory:    Memory{uncopied: map[snapshot.Place]time.Time{}},
		snap:      snap,
		previous:  previous,
		wanted:    wanted,
		replies:   map[*snapshot.VHost]replyRoutes{},
		helpers:   map[*snapshot.Site]map[string]*broker.Exchange{},
		taps:      map[*snapshot.Site]*fixtures{},
		consuming: map[snapshot.Place]bool{},
	}

	for _, v := range snap.VHosts {
		if !snap.Leaving() {
			r.replies[v] = r.findReplies(v, out)
		}
		for _, s := range v.Readable() {
			r.noteConsumers(s)
		}
	}
	return r
}

func (r *Result) noteConsumers(s *snapshot.Site) {
	for _, consumers := range s.Consumers {
		for _, c := range consumers {
			r.consuming[s.Place(c.User)] = true
		}
	}
}

// Policies returns those that a site needs, after FindHelpers.
func (r *Result) Policies(s *snapshot.Site) []broker.Policy {
	if s.Retired {
		return nil
	}
	return slices.Concat(r.helperPolicies(s), r.legacyPolicies(s), r.replyPolicies(s.Parent))
}

// AnyOn reports whether a site has a queue that federation serves.
func AnyOn(s *snapshot.Site) bool {
	served := func(sub subscription) bool {
		return unfederable(s, sub) == "" && s.Parent.Queue(sub.Destination) == nil
	}
	return s.Readable() && slices.ContainsFunc(subscriptions(s), served)
}

// subscription is a binding of a queue that comes and goes with its application.
type subscription struct {
	broker.Binding
	exchange *broker.Exchange
}

// subscriptions returns those of a site. A queue with x-expires counts too.
func subscriptions(s *snapshot.Site) (all []subscription) {
	for _, b := range s.Bindings {
		queue := s.Queue(b.Destination)
		exchange := s.Exchange(b.Source)
		if b.ToExchange || queue == nil || exchange == nil {
			continue
		}

		ofOneCluster := strings.HasPrefix(exchange.Name, "amq.rabbitmq.") // events, logs and traces
		temporary := definitions.Nature(queue) != "" || queue.Arguments["x-expires"] != nil
		if temporary && !ofOneCluster && snapshot.OfApplication(b) {
			all = append(all, subscription{b, exchange})
		}
	}
	return all
}

// unfederable returns why federation cannot serve a subscription; "" if it can.
func unfederable(s *snapshot.Site, sub subscription) string {
	if !s.Federation {
		return "it lacks " + strings.Join(split.FederationPlugins, " or ")
	}
	return split.Unfederable(sub.exchange, sub.Binding, s.ExchangePolicy(sub.Source))
}
