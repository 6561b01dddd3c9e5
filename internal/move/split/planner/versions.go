package planner

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// init adds a note for each change that a plan names.
func init() {
	meanings[split.ClientsCannotConnect] = meaning{"connections", split.Blocks, "These connections consume from a queue or in a vhost whose target has a version " +
		"of RabbitMQ that would reject them. Change the clients as the note on that version describes."}
	oldest, _ := broker.ParseVersion(broker.OldestLine)
	newest, _ := broker.ParseVersion(broker.NewestLine)
	for _, change := range changesOfAMove(oldest, newest) {
		about := split.AboutQueues
		if ofClients(change) {
			about = "clients"
		}
		meanings[codeOf(change)] = meaning{about, split.Notes, "The target runs RabbitMQ " + change.Since.Line() + " or later, " +
			"unlike the source. " + change.Effect + " " + change.Remedy}
		noteOrder = slices.Insert(noteOrder, slices.Index(noteOrder, split.LeftOut), codeOf(change))
	}
}

// changesOfAMove leaves out the delivery limit, which a move keeps, and the changes that no queue or client can be named for. It also
// leaves out silent losses: compareOffers prevents or blocks those.
func changesOfAMove(from, to broker.Version) []broker.Change {
	return slices.DeleteFunc(broker.ChangesBetween(from, to), func(c broker.Change) bool {
		return c.Name == broker.ChangeDeliveryLimit || c.Silent || (!c.OfQueues() && !ofClients(c))
	})
}

func ofClients(c broker.Change) bool { return c.OfClients() || c.Name == broker.ChangeGlobalQoS }

// codeOf is "ChangedFrameMax" for the change frame-max.
func codeOf(change broker.Change) split.Code {
	code := "Changed"
	for word := range strings.SplitSeq(change.Name, "-") {
		code += strings.ToUpper(word[:1]) + word[1:]
	}
	return split.Code(code)
}

// versionChanges names what the version of each target does differently, if the source's applications were observed.
func (p *planner) versionChanges() {
	if p.in.Source.Clients == nil {
		return
	}
	for i, sent := range p.plan.Targets {
		for _, change := range changesOfAMove(p.in.Source.Capabilities.Version, p.in.Targets[sent.Key].Capabilities.Version) {
			for _, name := range p.affectedBy(change, i) {
				p.find(codeOf(change), name+" (on "+sent.Name+")")
			}
		}
	}
}

// affectedBy returns the queues that go to target number i, and the clients of their vhosts, that a change affects.
func (p *planner) affectedBy(change broker.Change, i int) (affected []string) {
	for _, v := range p.vhosts {
		var moving []*split.Queue
		for at, q := range v.queues {
			if q.TargetIndex != i || staysPut(q) {
				continue
			}
			if moving = append(moving, q); change.AffectsQueue(&v.has.Queues[at]) {
				affected = append(affected, v.named(q.Name))
			}
		}
		if len(moving) > 0 || (v.all&(1<<i) != 0 && slices.Contains(p.plan.WithoutQueues, v.has.Name)) {
			affected = append(affected, v.affectedClients(change, moving)...)
		}
	}
	return affected
}

// affectedClients also blocks the plan for those that consume from a moving queue and could not connect to its target.
func (v *vhost) affectedClients(change broker.Change, moving []*split.Queue) []string {
	names, connections := map[string]bool{}, map[string]bool{}
	for _, c := range v.in.Source.Clients.ByVHost[v.has.Name] {
		if change.AffectsClient(c.Wire) || (change.Name == broker.ChangeGlobalQoS && c.GlobalQoS) {
			names["user "+c.User+" at "+c.Host], connections[c.Name] = true, change.Breaks
		}
	}
	for _, q := range moving {
		at := q.Object()
		for _, c := range v.in.Source.Consumers[at] {
			if connections[c.Connection] && !v.in.Begun[at] && !v.in.Accepted[at] {
				delete(connections, c.Connection)
				v.find(split.ClientsCannotConnect, fmt.Sprintf("%s of user %s (%s)", c.Connection, c.User, v.named(q.Name)))
			}
		}
	}
	return slices.Sorted(maps.Keys(names))
}
