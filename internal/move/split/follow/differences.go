package follow

import (
	"fmt"
	"slices"
	"strings"
)

// waiver is the entry of spec.acceptedDifferences for an object. That of a user covers its permissions and limits.
func waiver(key Key) string {
	switch {
	case key.User != "":
		return "login:" + key.User
	case key.IsPolicy():
		return "policy:" + key.Name
	}
	return "limits:" + key.VHost
}

// nameDifferences names the first difference of each user, policy name and vhost that no write is going to remove.
func (d *decider) nameDifferences(entries []*entry) {
	named := map[string]bool{}
	for _, id := range d.in.Accepted {
		named[id] = true
	}

	for _, e := range entries {
		id := waiver(e.Key)
		managed := d.source != nil && d.source.ignores(e.Key)
		ofOneCluster := carried(e.Key) || keepsUnlimited(e.Key)
		if named[id] || managed || ofOneCluster {
			continue
		}

		targets := slices.DeleteFunc(slices.Clone(d.targets), func(target *reading) bool { return !target.settled(e.Key) })
		difference := betweenTargets(e, targets)
		if d.hasOriginal(e.Key) {
			difference = d.fromSource(e, targets)
		}
		if difference != "" {
			named[id] = true
			d.out.Differences = append(d.out.Differences, fmt.Sprintf("%s %s [%s]", e.Key, difference, id))
		}
	}
}

// settled reports whether a target's value of an object is known, and will stay.
func (r *reading) settled(key Key) bool {
	changing := r.busy[key] || r.closed[key]
	return r.canHave(key) && !r.ignores(key) && !changing
}

func (d *decider) fromSource(e *entry, targets []*reading) string {
	if d.source.locksOut(e.Key) {
		return stillAdmitted(e.Key, targets)
	}

	var missing, different []string
	for _, target := range targets {
		switch {
		case d.matches(e, e.Copies[target.Key], target):
		case target.has[e.Key] == Absent:
			missing = append(missing, target.Name)
		default:
			different = append(different, target.Name)
		}
	}

	var parts []string
	if len(missing) > 0 && d.out.Record.staysDeleted(e.Key) {
		parts = append(parts, "was deleted before the source lost data, is back on the source,")
	}
	if len(missing) > 0 {
		parts = append(parts, "is missing on "+strings.Join(missing, ", "))
	}
	switch {
	case len(different) == 0:
	case e.Original == Absent:
		parts = append(parts, "is on "+strings.Join(different, ", ")+" but not on the source")
	default:
		parts = append(parts, "differs from the source on "+strings.Join(different, ", "))
	}
	return strings.Join(parts, " and ")
}

// stillAdmitted names the targets that admit a user whom the source locks out. That limit cannot follow: it may be the fence of a
// QueueMigration, whose user has to connect elsewhere.
func stillAdmitted(key Key, targets []*reading) string {
	noConnections := Content{Limit: 0}.Value()

	var open []string
	for _, target := range targets {
		if target.has[userKey(key.User)] != Absent && target.has[key] != noConnections {
			open = append(open, target.Name)
		}
	}

	if len(open) == 0 {
		return ""
	}
	return "is 0 on the source, which Warren does not copy, so the user can still connect to " + strings.Join(open, ", ")
}

func betweenTargets(e *entry, targets []*reading) string {
	// Copies that nobody has changed differ only by their mapping, if they are of the same original.
	faithful := func(target *reading) bool {
		state := e.Copies[target.Key]
		return len(state.Copied) == 1 && state.Copied[0] == target.has[e.Key] && !state.Due
	}

	for i := 1; i < len(targets); i++ {
		one := targets[i-1]
		other := targets[i]
		switch {
		case one.has[e.Key] == other.has[e.Key], faithful(one) && faithful(other):
		case one.has[e.Key] == Absent:
			return fmt.Sprintf("is on %s but not on %s", other.Name, one.Name)
		case other.has[e.Key] == Absent:
			return fmt.Sprintf("is on %s but not on %s", one.Name, other.Name)
		default:
			return fmt.Sprintf("differs between %s and %s", one.Name, other.Name)
		}
	}
	return ""
}
