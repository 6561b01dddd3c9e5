package migration

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// A name is one queue, so between the end of the old one and the begin of the new one there is none, and RabbitMQ confirms what somebody publishes to
// it, and drops it. So nobody is connected to the vhost then: it is closed. All that is needed to open it again stands in the broker itself, for a Warren
// that comes after one that died.

// standsFor is an argument of a transit queue: the queue as it was whose messages it keeps.
const standsFor = "warren-stands-for"

// Replacement is one round in which queues of a vhost are replaced by new ones of the same names.
type Replacement struct {
	// Owner of the closure: the transit queue of the first queue, or the owner of a closure that was left behind.
	Owner string
	// Queues whose turn it is, by name, with their transit queues; none when a vhost is to be opened that was left closed.
	Queues map[string]string
	// Shovels to be deleted before.
	Shovels []ShovelOrder
	// Feeders are queues whose dead letters come to them by the default exchange.
	Feeders []string
	// Late: counts of some feeder are seconds late.
	Late bool
	// Strangers: there may be users that the broker does not know itself.
	Strangers bool
	// SlowStatistics is the broker's statistics interval, if that is longer than the default.
	SlowStatistics time.Duration
	// Within is how long the vhost may be closed until the queues are empty.
	Within time.Duration
}

// Stage of a replacement. They follow one another and are not recorded: whoever finds the vhost closed goes on with Restore.
type Stage int

// The stages, in their order.
const (
	// Claim the vhost, which records its limit of connections.
	Claim Stage = iota
	// Shut the vhost: no new connection is let in.
	Shut
	// Disconnect all its clients.
	Disconnect
	// Divert to transit queues what still comes by exchanges, from the broker itself.
	Divert
	// Empty: look whether the queues hold nothing, and what feeds them.
	Empty
	// Still: see that the vhost is closed, close again what may have come in between, and end the fetching.
	Still
	// Remove the old queues. The broker does so with those only that hold nothing.
	Remove
	// Restore: what has no queue any more gets the new one, with its bindings.
	Restore
	// Open the vhost.
	Open
	// Over.
	Over
)

// Next is the stage after this one, which went well or not. late: the time for queues to become empty is over.
func (s Stage) Next(well, late bool) Stage {
	switch {
	case well:
		return s + 1
	case s == Claim:
		return Over
	case s == Empty && !late:
		return Empty
	case s < Restore:
		return Restore
	}
	return s // there is no way around these
}

// remembered is the part of a queue that is lost with it.
type remembered struct {
	Name      string         `json:"name"`
	Arguments map[string]any `json:"arguments"`
}

// transit is the queue that keeps the messages of another one while that is replaced. It dead-letters them as that queue would.
func transit(name string, q *broker.Queue, can broker.Capabilities) (broker.Queue, error) {
	text, err := json.Marshal(remembered{q.Name, q.Arguments})
	arguments := map[string]any{"x-queue-type": string(broker.Quorum), standsFor: string(text)}
	maps.Copy(arguments, deadLettering(q))
	if can.UnlimitedDelivery {
		arguments["x-delivery-limit"] = int64(-1) // a shovel whose connection breaks returns what it had
	}
	return broker.Queue{VHost: q.VHost, Name: name, Type: broker.Quorum, Durable: true, Arguments: arguments}, err
}

// Diversions give the bindings of queues to their transit queues. For a moment both have one, so that no message finds neither.
func Diversions(queues map[string]string, bindings []broker.Binding) (out []broker.Action) {
	for _, b := range bindings {
		if to := queues[b.Destination]; to != "" && !b.ToExchange && b.Source != "" && !IsInlet(b.Source) {
			there := b
			there.Destination = to
			out = append(out, broker.Action{Verb: broker.Bind, Binding: there}, broker.Action{Verb: broker.Unbind, Binding: b})
		}
	}
	return out
}

// Restoration is what makes a vhost whole again: queues that are gone while their transit queues are there, and bindings, which go back from those. It may be
// repeated, and does nothing where nothing was removed. as is the type that the queues get.
func Restoration(queues []broker.Queue, bindings []broker.Binding, can broker.Capabilities, as broker.QueueType) ([]broker.Action, error) {
	there := map[string]bool{}
	for _, q := range queues {
		there[q.Name] = true
	}
	var out []broker.Action
	for _, t := range queues {
		text, _ := t.Arguments[standsFor].(string)
		if !helperName.MatchString(t.Name) || text == "" {
			continue
		}
		was := remembered{}
		if err := json.Unmarshal([]byte(text), &was); err != nil || was.Name == "" {
			return nil, fmt.Errorf("transit queue %s has no valid record of the queue that it replaces: %w", t.Name, err)
		}
		if !there[was.Name] {
			old := broker.Queue{VHost: t.VHost, Name: was.Name, Type: broker.Classic, Durable: true, Arguments: broker.NormalizeDefinition(was.Arguments)}
			if as == broker.Quorum {
				old = becomes(&old, can)
			}
			out = append(out, broker.Action{Verb: broker.DeclareQueue, Queue: old})
		}
		for _, b := range bindings {
			if b.Destination != t.Name || b.ToExchange || b.Source == "" || IsInlet(b.Source) {
				continue
			}
			back := b
			back.Destination = was.Name
			out = append(out, broker.Action{Verb: broker.Bind, Binding: back}, broker.Action{Verb: broker.Unbind, Binding: b})
		}
	}
	return out, nil
}

// becomes is a classic queue as a quorum queue.
func becomes(q *broker.Queue, can broker.Capabilities) broker.Queue {
	out, _ := onTarget(q, "Quorum", &topology.Vhost{Capabilities: can})
	return out
}

// Dropping names what a policy does to a transit queue and not to its queue, so that messages could get lost there; "" for nothing.
func dropping(t, q *broker.Queue, can broker.Capabilities) string {
	if t.EffectiveDefinition == nil || q.EffectiveDefinition == nil {
		return "the cluster to report which policies are in effect"
	}
	if own := deadLettering(q); len(own) > 0 && !broker.EqualDefinitions(own, deadLettering(t)) {
		return "policies to exclude queues with the prefix warren-: dead-letter-routing-key would misroute dead-lettered messages of " + q.Name
	}
	there, here := broker.WithArguments(t.Type, t.Arguments, t.EffectiveDefinition), broker.WithArguments(q.Type, q.Arguments, q.EffectiveDefinition)
	for _, key := range slices.Sorted(maps.Keys(there)) {
		limit, _ := there[key].(int64)
		own, has := here[key].(int64)
		switch key {
		case "message-ttl", "max-length", "max-length-bytes":
			if has && own <= limit {
				continue // what it drops, the queue would have dropped
			}
		case "delivery-limit":
			if can.UnlimitedDelivery && limit < 0 {
				continue
			}
		case "expires":
		default:
			continue
		}
		return fmt.Sprintf("policies to exclude queues with the prefix warren-: %s would drop messages of %s while it is replaced", key, q.Name)
	}
	return ""
}
