package relay

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// CopyDeclarations decides between two complete readings. Only the given vhosts of the input were read again, on all clusters.
//
// It takes from Next what adds to the routing of those vhosts, and their part of the Record. The older readings of the other vhosts
// prove nothing about the present, so it leaves the Memory as it is, and removals, links and classes to the next complete reading.
// done is false if that reading should follow at once.
func CopyDeclarations(in Input, vhosts []string) (d Decision, done bool) {
	d = Decision{Record: in.Record, Memory: in.Memory, Actions: map[string][]broker.Action{}, Subscriptions: map[string][]broker.Action{}}
	d.Record.VHosts = maps.Clone(in.Record.VHosts)

	full := Next(in)
	if full.Holds.Lost { // only a complete decision holds clients back, and reports the loss
		return d, false
	}

	done = true
	for _, vhost := range vhosts {
		actions := inVHost(full.Actions, vhost)
		subscriptions := inVHost(full.Subscriptions, vhost)
		settled := nothingMissing(in.Record, vhost) && nothingMissing(full.Record, vhost)
		if !settled || anyAction(actions, needsMemory) || anyAction(subscriptions, declaresQueue) {
			done = false
			continue
		}

		d.Record.VHosts[vhost] = full.Record.VHosts[vhost]
		appendActions(d.Actions, actions)
		appendActions(d.Subscriptions, subscriptions)

		needsLink := slices.ContainsFunc(full.Link, func(l Link) bool { return l.VHost == vhost })
		if needsLink || anyAction(actions, beginsRelay) {
			done = false
		}
	}
	return d, done
}

// MayCopy reports whether CopyDeclarations can do anything for a vhost, so that it is worth reading.
func MayCopy(r Record, vhost string) bool { return nothingMissing(r, vhost) }

// Touches reports whether a decision of CopyDeclarations writes to a vhost, or changes its part of the previous record.
func (d Decision) Touches(previous Record, vhost string) bool {
	writes := len(inVHost(d.Actions, vhost))+len(inVHost(d.Subscriptions, vhost)) > 0
	return writes || !reflect.DeepEqual(d.Record.VHosts[vhost], previous.VHosts[vhost])
}

// nothingMissing reports whether a vhost is recorded, and no removal in it waits to be confirmed. The Memory times that wait.
func nothingMissing(r Record, vhost string) bool {
	entries, recorded := r.VHosts[vhost]
	for _, entry := range entries {
		if entry != nil && entry.Missing() {
			return false
		}
	}
	return recorded
}

// needsMemory reports whether an action removes something, or begins a lease that has to be remembered.
func needsMemory(a broker.Action) bool {
	switch a.Verb {
	case broker.DeclareExchange: // a complete reading has to see that a marker was lost
		return strings.HasSuffix(a.Exchange.Name, "-relay-"+split.DurableMarker)
	case broker.Bind, broker.BindExclusive:
		return false
	case broker.PutPolicy, broker.PutOperatorPolicy, broker.DeletePolicy, broker.DeleteOperatorPolicy:
		return false // a new relay replaces the policies of its group
	case broker.DeclareQueue:
		return split.Expiry(a.Queue.Arguments) > 0
	}
	return true
}

func declaresQueue(a broker.Action) bool { return a.Verb == broker.DeclareQueue }

// beginsRelay reports whether a link or another share of the budget may have to follow an action.
func beginsRelay(a broker.Action) bool { return declaresQueue(a) || a.Policy.Name != "" }

func inVHost(byCluster map[string][]broker.Action, vhost string) map[string][]broker.Action {
	out := map[string][]broker.Action{}
	for cluster, actions := range byCluster {
		for _, a := range actions {
			if a.VHost() == vhost {
				out[cluster] = append(out[cluster], a)
			}
		}
	}
	return out
}

func anyAction(byCluster map[string][]broker.Action, is func(broker.Action) bool) bool {
	for _, actions := range byCluster {
		if slices.ContainsFunc(actions, is) {
			return true
		}
	}
	return false
}

func appendActions(to, from map[string][]broker.Action) {
	for cluster, actions := range from {
		to[cluster] = append(to[cluster], actions...)
	}
}
