package migration

import (
	"regexp"
	"slices"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/closure"
)

// A helper object is a shovel, user, inlet, marker or transit queue on a broker. Its name is "warren-CREATOR-QUEUE" plus a suffix.
// A migration finds it by QUEUE, the hash of the queue that it serves, so a recreated QueueMigration adopts what its predecessor left.
var helperName = regexp.MustCompile(`^((warren-[0-9a-f]{12}-)([0-9a-f]{16}))(-out|-back)?(-in)?$`)

// Helpers are the names of a migration's helper objects. The zero value has adopted nothing.
type Helpers struct {
	// found lists, by queue, the base names that exist on the brokers. The first one is in use; the rest are cleaned up after it.
	found map[string][]string
}

// FindHelpers looks for the helper objects of the queues in a migration. It skips objects that belong to another existing migration.
func FindHelpers(in Input) Helpers {
	own, queues, out := Prefix(string(in.Object.UID)), map[string]string{}, Helpers{found: map[string][]string{}}
	for _, q := range in.Object.Spec.Queues {
		queues[short(q.Name)] = q.Name
	}
	add := func(names []string) {
		slices.Sort(names)
		for _, name := range names {
			parts := helperName.FindStringSubmatch(name)
			if parts == nil {
				continue
			}
			base, creator := parts[1], parts[2]
			queue, listed := queues[parts[3]]
			free := creator == own || (!in.Living[creator] && in.Taken[queue] == "")
			if listed && free && !slices.Contains(out.found[queue], base) {
				out.found[queue] = append(out.found[queue], base)
			}
		}
	}
	add(anchors(in))
	var shovels []string
	for name := range in.Shovels {
		if parts := helperName.FindStringSubmatch(name); parts != nil && (parts[4] != "") == in.Object.Spec.InPlace() {
			shovels = append(shovels, name) // only the shovels of an in-place conversion have a direction
		}
	}
	add(shovels)
	return out
}

// anchors are the helper objects that cannot be replaced: transit queues hold messages, and publishers watch markers.
func anchors(in Input) (names []string) {
	if in.Object.Spec.InPlace() {
		for i := range in.Source.Queues {
			names = append(names, in.Source.Queues[i].Name)
		}
		return slices.DeleteFunc(names, func(name string) bool { return !strings.HasPrefix(name, "warren-") })
	}
	for _, e := range in.Source.Exchanges {
		if strings.HasPrefix(e.Name, "warren-") && !IsInlet(e.Name) {
			names = append(names, e.Name)
		}
	}
	return names
}

// base is the name of a queue's transit queue, marker, or cross-cluster shovel and its user.
func (h Helpers) base(m *v1alpha1.QueueMigration, queue string) string {
	if found := h.found[queue]; len(found) > 0 {
		return found[0]
	}
	return Prefix(string(m.UID)) + short(queue)
}

// Owner returns a function that reports whether a helper object belongs to m, and which queue it serves.
func (h Helpers) Owner(m *v1alpha1.QueueMigration) func(name string) (queue string, owned bool) {
	own, bases := Prefix(string(m.UID)), map[string]string{}
	for _, q := range m.Spec.Queues {
		bases[own+short(q.Name)] = q.Name
		for _, base := range h.found[q.Name] {
			bases[base] = q.Name
		}
	}
	return func(name string) (string, bool) {
		parts := helperName.FindStringSubmatch(name)
		if parts == nil {
			return "", false
		}
		queue, owned := bases[parts[1]]
		return queue, owned
	}
}

// OwnerByName is Owner for the cleanup of a move of which only one cluster can be read. It includes the helper objects of predecessors.
func OwnerByName(m *v1alpha1.QueueMigration, living map[string]bool) func(name string) (queue string, owned bool) {
	queues := map[string]string{}
	for _, q := range m.Spec.Queues {
		queues[short(q.Name)] = q.Name
	}
	return func(name string) (string, bool) {
		parts := helperName.FindStringSubmatch(name)
		if parts == nil || parts[4] != "" || living[parts[2]] {
			return "", false
		}
		queue, owned := queues[parts[3]]
		return queue, owned
	}
}

// Living returns the name prefixes of all migrations other than m.
func Living(m *v1alpha1.QueueMigration, all []*v1alpha1.QueueMigration) map[string]bool {
	out := map[string]bool{}
	for _, other := range all {
		if other.UID != m.UID {
			out[Prefix(string(other.UID))] = true
		}
	}
	return out
}

// ownsClosure reports whether this migration, or one whose work it adopted, closed the vhost. The owner is a transit queue, or the UID of
// a migration.
func (p *pass) ownsClosure(reason closure.Reason) bool {
	return reason.Owner == string(p.in.Object.UID) || slices.ContainsFunc(p.in.Object.Spec.Queues, func(q v1alpha1.MigratedQueue) bool {
		return slices.ContainsFunc(p.helpers.found[q.Name], func(base string) bool {
			return base == reason.Owner || strings.HasPrefix(base, Prefix(reason.Owner))
		})
	})
}

// dropStrays deletes the shovels of a queue that run under a base name other than the one in use.
func (p *pass) dropStrays(i int) {
	name := p.name(i)
	found := p.helpers.found[name]
	for _, base := range found[min(1, len(found)):] {
		for _, way := range [][2]string{{"", name}, {outward, base}, {homeward, name}} {
			if _, there := p.in.Shovels[base+way[0]]; there {
				p.out.Shovels = append(p.out.Shovels, ShovelOrder{
					Verb: DeleteShovel, Name: base + way[0], Queue: name, Into: way[1], Why: "another shovel serves the queue"})
			}
		}
	}
}
