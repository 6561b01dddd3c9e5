package follow

import "fmt"

const (
	whyFollowed = "its original on the source has changed"
	whyRestored = "the cluster has lost it with its data"
)

// restoreVHosts creates the vhosts of a target that has lost all its data. Any other missing vhost was deleted by a user.
func (d *decider) restoreVHosts(target *reading) {
	if !d.out.Record.members[target.Key].Wiped {
		return
	}

	for _, name := range d.in.VHosts {
		if target.VHosts[name] == nil {
			d.out.VHosts[target.Key] = append(d.out.VHosts[target.Key], name)
			d.waitFor(fmt.Sprintf("vhost %q to be restored on %s", name, target.Name))
		}
	}
}

// writeAccounts decides the users, permissions and limits of a target. Users come before what belongs to them.
func (d *decider) writeAccounts(entries []*entry, target *reading) {
	for _, e := range entries {
		if e.IsPolicy() || !target.canHave(e.Key) || target.closed[e.Key] {
			continue
		}

		state := e.Copies[target.Key]
		switch {
		case state.follows() && d.hasOriginal(e.Key) && d.mayFollow(e, target):
			d.followAccount(e, target)
		case state.Lost && d.mayRestore(e, target):
			d.restoreAccount(e, target)
		}
	}
}

// mayFollow protects what a target has for its own purposes.
func (d *decider) mayFollow(e *entry, target *reading) bool {
	if e.User == "" {
		return !target.imposes(e.Key)
	}
	user := d.out.Record.entry(userKey(e.User))
	state := user.Copies[target.Key]
	_, usedElsewhere := target.permitted(e.User)

	if e.Kind == User {
		// Two users without passwords match without being the same.
		unproven := state.Had.Content().Hash == ""
		return !usedElsewhere || (e.Original != Absent && !unproven)
	}

	// Another user of the same name gets nothing, and one whose password was changed on the target stays whole.
	if target.Foreign || user.Original == Absent || e.Copies[target.Key].Had == Absent {
		return d.isCopy(e.User, target)
	}
	return true
}

// isCopy reports whether a user is an unchanged copy, or is about to become one.
func (d *decider) isCopy(user string, target *reading) bool {
	state := d.out.Record.entry(userKey(user)).Copies[target.Key]
	if state.Had == Absent {
		return state.follows()
	}
	return state.unchanged()
}

func (d *decider) mayRestore(e *entry, target *reading) bool {
	if e.User == "" {
		return true
	}

	user := d.out.Record.entry(userKey(e.User))
	revoked := func(e *entry) bool { return e.Original == Absent && e.Copies[target.Key].follows() }
	return user.Copies[target.Key].Had != Absent && !revoked(user) && !revoked(e)
}

func (d *decider) followAccount(e *entry, target *reading) {
	wanted, _ := d.mapped(e, target)
	d.awaitFollowing(e, target)

	switch {
	case wanted == Absent && !d.confirmed(e):
	case wanted == Absent && e.Copies[target.Key].Lost:
		delete(e.Copies, target.Key)
	case !tooEarly(e.Key, target):
		d.follow(e, target, wanted)
	}
}

func (d *decider) restoreAccount(e *entry, target *reading) {
	d.awaitRestoring(e, target)
	if tooEarly(e.Key, target) {
		return
	}

	value := e.Copies[target.Key].Had
	if e.Kind == User && target.Foreign {
		value = withStandIns(value, target)
	}
	d.out.Writes[target.Key] = append(d.out.Writes[target.Key], Write{Key: e.Key, Value: value, Why: whyRestored})
}

// tooEarly reports whether an object has to wait for the routing of its vhost. A permission would admit publishers whose messages are
// dropped, and a limit could keep relays out.
func tooEarly(key Key, target *reading) bool {
	return key.VHost != "" && target.has[key] == Absent && target.VHosts[key.VHost].Unfinished
}

// follow announces a write in the record, so that the copy counts as unchanged whether or not the write succeeds.
func (d *decider) follow(e *entry, target *reading, wanted Value) {
	state := e.Copies[target.Key]
	state.Copied = []Value{state.Had, wanted}
	e.Copies[target.Key] = state

	write := Write{Key: e.Key, Value: wanted, Why: whyFollowed, replaces: target.has[e.Key] != Absent}
	d.out.Writes[target.Key] = append(d.out.Writes[target.Key], write)
}

func (d *decider) awaitFollowing(e *entry, target *reading) {
	target.busy[e.Key] = true
	d.waitFor(fmt.Sprintf("%s on %s to follow the source", e.Key, target.Name))
}

func (d *decider) awaitRestoring(e *entry, target *reading) {
	target.busy[e.Key] = true
	d.waitFor(fmt.Sprintf("%s to be restored on %s", e.Key, target.Name))
}
