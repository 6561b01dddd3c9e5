package advise

import (
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// upgradeChanges names the queues and clients that a later release series would break. A change that Warren neutralises matters only for a
// broker that Warren does not run, and only right before it.
func upgradeChanges(c *check) {
	newest, _ := broker.ParseVersion(broker.NewestLine)
	next, _ := c.nextRelease()
	imminent := broker.ChangesBetween(c.Capabilities.Version, next.Version)
	var subjects []Subject
	var effects, remedies []string
	for _, change := range broker.ChangesBetween(c.Capabilities.Version, newest) {
		due := c.target.Cluster == "" && slices.ContainsFunc(imminent, func(other broker.Change) bool { return other.Name == change.Name })
		if !change.Breaks || (change.Kept && !due) {
			continue
		}
		if affected := c.affectedBy(change); len(affected) > 0 {
			subjects, remedies = append(subjects, affected...), append(remedies, change.Remedy)
			effects = append(effects, "From RabbitMQ "+change.Since.Line()+": "+change.Effect)
		}
	}
	c.report(Finding{
		Severity: Notice, Title: "A later version of RabbitMQ would break queues or clients", Subjects: subjects,
		Evidence: strings.Join(effects, " "), Effect: "Keeps them working after an upgrade.",
		Remedy: Remedy{Text: strings.Join(remedies, " ")},
	})
}

func (c *check) affectedBy(change broker.Change) (subjects []Subject) {
	for _, q := range c.queues {
		has := broker.Queue{Type: q.Type, Arguments: q.Arguments, EffectiveDefinition: q.Definition}
		switch {
		case q.ofWarren() || !change.AffectsQueue(&has):
		case q.Definition == nil && change.Name == broker.ChangeDeliveryLimit:
			c.skip("the broker did not report the policies of some quorum queues")
		default:
			subjects = append(subjects, q.subject(0, "%s", change.Name))
		}
	}
	affected := map[peer]float64{}
	for _, connection := range c.After.Connections {
		if change.AffectsClient(broker.Wire{Protocol: connection.Protocol, FrameMax: connection.FrameMax}) {
			affected[peer{vhost: connection.VHost, user: connection.User, host: connection.Host}]++
		}
	}
	for client, connections := range affected {
		subjects = append(subjects, client.subject(connections, "("+change.Name+")"))
	}
	return subjects
}
