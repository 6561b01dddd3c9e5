package follow

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// nameUnfollowed names each user whose access was changed on the retired source, but not on a target. No such change is written: a broker
// shows no difference between a revocation and a cleanup, and following a cleanup would lock the applications out.
func (d *decider) nameUnfollowed() {
	retired := d.in.Retired
	if retired == nil || retired.Logins == nil {
		return
	}
	source := &reading{Cluster: retired, has: map[Key]Value{}, closed: map[Key]bool{}}
	for name, login := range retired.Logins {
		source.addLogin(name, login)
	}

	// A topic permission that only the source has is in no entry, and narrows access.
	keys := slices.AppendSeq(slices.Collect(maps.Keys(d.out.Record.entries)), maps.Keys(source.has))
	slices.SortFunc(keys, compareKeys)

	named := map[string]bool{}
	for _, id := range d.in.Accepted {
		named[id] = true
	}
	for _, key := range slices.Compact(keys) {
		id := waiver(key)
		grantsAccess := key.User != "" && key.Kind != UserLimit
		isFollowed := source.canHave(key) && !source.ignores(key)
		if !grantsAccess || !isFollowed || named[id] {
			continue
		}
		if difference := d.unfollowed(key, source); difference != "" {
			named[id] = true
			d.out.Unfollowed = append(d.out.Unfollowed, fmt.Sprintf("%s %s [%s]", key, difference, id))
		}
	}
}

// unfollowed describes the change of one object, with the targets that lack it; "" if there are none.
func (d *decider) unfollowed(key Key, source *reading) string {
	var behind []string
	for _, target := range d.targets {
		if target.settled(key) && d.lacksChange(key, source.has[key], target) {
			behind = append(behind, target.Name)
		}
	}

	switch {
	case len(behind) == 0:
		return ""
	case source.has[key] == Absent:
		return "is deleted on the retired source, but not on " + strings.Join(behind, ", ")
	}
	return "is changed on the retired source, but not on " + strings.Join(behind, ", ")
}

// lacksChange reports whether a target still has what it got from the source, although the original is now another. A copy that was
// changed on the target is maintained there, as it should be after the retirement.
func (d *decider) lacksChange(key Key, original Value, target *reading) bool {
	has := target.has[key]
	if has == Absent {
		permission := Key{Kind: Permission, VHost: key.VHost, User: key.User}
		return key.Kind == TopicPermission && original != Absent && d.isAsCopied(permission, target)
	}

	if key.Kind == User && original != Absent {
		original = withStandIns(original, target)
	}
	return has != original && d.isAsCopied(key, target)
}

// isAsCopied reports whether a target has an object with a value that it got from the source.
func (d *decider) isAsCopied(key Key, target *reading) bool {
	e := d.out.Record.entries[key]
	if e == nil || target.has[key] == Absent {
		return false
	}

	state := e.Copies[target.Key]
	return state.unchanged() || slices.Contains(state.Missed, state.Had)
}
