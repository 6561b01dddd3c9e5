package advise

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// minMembers is the least number of members with which a quorum queue survives the failure of one.
const minMembers = 3

func maintenanceMode(c *check) {
	var subjects []Subject
	for _, n := range c.nodes {
		if n.BeingDrained == nil {
			c.skip("the broker did not report whether its nodes are in maintenance mode")
		} else if *n.BeingDrained && valueOf(n.before.BeingDrained) {
			subjects = append(subjects, n.subject(0, "in maintenance mode"))
		}
	}
	severity := Warning
	if len(subjects) == len(c.nodes) {
		severity = Critical
	}
	c.report(Finding{
		Severity: severity, Title: "Nodes are in maintenance mode", Subjects: subjects,
		Evidence: "In both readings, " + count(len(subjects), "node") + " accepted no client. That is expected during a rolling restart.",
		Effect:   "The nodes serve clients, and can lead queues.",
		Remedy:   Remedy{Text: "When the maintenance is over, run rabbitmq-upgrade revive on each node."},
	})
}

func quorumMembers(c *check) {
	var subjects []Subject
	stopped, wanted := c.stopped(), min(minMembers, len(c.After.Nodes))
	for _, q := range c.queues {
		offline := slices.DeleteFunc(slices.Clone(q.Members), func(member string) bool {
			return slices.Contains(stopped, member) || // nodeDown reports it
				len(q.Online) == 0 || len(q.before.Online) == 0 ||
				slices.Contains(q.Online, member) || slices.Contains(q.before.Online, member)
		})
		switch {
		case (q.Type != broker.Quorum && q.Type != broker.Stream) || q.ofWarren():
		case q.Type == broker.Stream && !c.Capabilities.ReportsStreamMembers:
			c.skip("this release of RabbitMQ does not report the members of streams")
		case len(q.Members) == 0:
			c.skip("the broker did not report the members of some quorum queues")
		case len(q.Members) < wanted:
			subjects = append(subjects, q.subject(1/float64(len(q.Members)), "has %s, on %s", count(len(q.Members), "member"),
				strings.Join(q.Members, ", ")))
		case len(offline) > 0:
			subjects = append(subjects, q.subject(0, "its member on %s is not running", strings.Join(offline, ", ")))
		case len(q.Online) == 0:
			c.skip("the broker did not report which members of some quorum queues are running")
		}
	}
	c.report(Finding{
		Severity: Warning, Title: "Quorum queues or streams have too few members", Subjects: subjects,
		Evidence: fmt.Sprintf("On a cluster of %s, %s had fewer than %d members, or a member that is not running.",
			count(len(c.After.Nodes), "node"), count(len(subjects), "queue"), wanted),
		Effect: "With three members, a queue stays available and keeps its messages when one node fails.",
		Remedy: Remedy{Text: "For each missing member, run rabbitmq-queues add_member -p VHOST QUEUE NODE with a node that has none, " +
			"or for a stream rabbitmq-streams add_replica; the new member copies the queue. If a member is not running, correct the error in the log of its node, " +
			"and restart that node."},
	})
}

// works reports whether a link forwards messages. The broker reports a shovel under flow control as flow.
func (l Link) works() bool { return l.State == "running" || l.State == "flow" }

// addresses matches the rest of a URI, which can hold a password.
var addresses = regexp.MustCompile(`://[^\s"]*`)

func (l Link) describe() string {
	if l.State == "" {
		return "is declared, and no node runs it"
	}
	if l.Reason == "" {
		return l.State
	}
	// Only the start of a reason is shown: the rest of a crash report can have the link's settings.
	reason := strings.Join(strings.Fields(addresses.ReplaceAllString(l.Reason, "://…")), " ")
	return fmt.Sprintf("%s: %.120s", l.State, reason)
}

// linkDown reports the links that are in the first and the last reading, and work in none. A failing link restarts continuously.
func linkDown(c *check) {
	type id struct{ kind, vhost, name string }
	first := byKey(c.Before.Links, func(l *Link) id { return id{l.Kind, l.VHost, l.Name} })
	working, failure := map[id]bool{}, map[id]Link{}
	for _, l := range slices.Concat(c.Before.Links, c.Middle.Links, c.After.Links) {
		which := id{l.Kind, l.VHost, l.Name}
		if working[which] = working[which] || l.works(); l.Reason != "" || failure[which].Reason == "" {
			failure[which] = l
		}
	}
	var subjects []Subject
	for which, l := range byKey(c.After.Links, func(l *Link) id { return id{l.Kind, l.VHost, l.Name} }) {
		switch {
		case l.works():
		case first[which] == nil || working[which]:
			c.skip("some links were new, or stopped, in the last reading")
		default:
			subjects = append(subjects, Subject{Kind: l.Kind, VHost: l.VHost, Name: l.Name, Detail: failure[which].describe()})
		}
	}
	c.report(Finding{
		Severity: Warning, Title: "Shovels or federation links do not run", Subjects: subjects,
		Evidence: "The broker reported " + count(len(subjects), "link") + " as not running in every reading.",
		Effect:   "Messages reach their destination, instead of waiting at the source.",
		Remedy: Remedy{Text: "Correct the address, the credentials or the permissions of each link, or clear the alarm that blocks its " +
			"destination. The broker's log has the full error. A link reconnects by itself, unless its reconnect-delay is 0."},
	})
}
