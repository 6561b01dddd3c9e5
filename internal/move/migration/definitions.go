package migration

import (
	"regexp"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/closure"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// prefixed finds the Prefix of any migration.
var prefixed = regexp.MustCompile(`warren-[0-9a-f]{12}-`)

// Importable is what of a document may be kept true on the source of these migrations: an import must not open a vhost that they have closed, let in whom they keep
// out, or put back a queue or binding that they have taken away. What any migration had made when the document was exported is left out too.
func Importable(migrations []*v1alpha1.QueueMigration, d definitions.Document) (definitions.Document, []definitions.Finding) {
	const leftOver = "is skipped: it is a temporary object of a QueueMigration"
	taken := map[definitions.Object]string{}
	for _, e := range d.Exchanges {
		if closure.IsMarker(e.Name) {
			taken[definitions.ObjectOfExchange(e)], taken[limitsOf(e.VHost)] = leftOver, leftOver
		}
	}
	for _, m := range migrations {
		for _, o := range touched(m) {
			taken[o] = "is managed by QueueMigration " + m.Namespace + "/" + m.Name
		}
	}
	for _, b := range d.Bindings {
		if why := taken[queueOf(b.VHost, b.Destination)]; why != "" && !b.ToExchange {
			taken[definitions.ObjectOfBinding(b)] = why
		}
	}
	return d.Without(func(o definitions.Object) string {
		if prefixed.MatchString(o.Name) {
			return leftOver
		}
		return taken[o]
	})
}

// touched are the objects of its source that a migration changes now, or has changed for good.
func touched(m *v1alpha1.QueueMigration) (out []definitions.Object) {
	ledger, _ := Ledger(m) // with one that cannot be read it does nothing
	for i, step := range ledger {
		if step.InFlight() || step == Moved && !m.Spec.InPlace() {
			out = append(out, queueOf(m.Spec.VHost, m.Spec.Queues[i].Name))
		}
	}
	if len(out) == 0 {
		return nil
	}
	for _, user := range m.Spec.FencedUsers {
		out = append(out, definitions.Object{Kind: definitions.KindUser, Name: user, User: user})
	}
	if m.Spec.InPlace() {
		out = append(out, limitsOf(m.Spec.VHost))
	}
	return out
}

func queueOf(vhost, name string) definitions.Object {
	return definitions.Object{Kind: definitions.KindQueue, VHost: vhost, Name: name}
}

func limitsOf(vhost string) definitions.Object {
	return definitions.Object{Kind: definitions.KindParameter, VHost: vhost, Name: "vhost-limits/limits"}
}
