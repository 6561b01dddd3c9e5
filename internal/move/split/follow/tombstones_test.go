package follow_test

import (
	"fmt"
	"maps"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/move/split/follow"
)

// afterWipe gives the source these objects, one set after the other, once Warren has seen it empty.
func afterWipe(steps ...objects) func(*world) {
	return func(w *world) {
		w.settle()
		w.source.wipe()
		for _, step := range steps {
			w.settle()
			w.source.set(step)
		}
	}
}

// afterRestart restarts some of the two nodes of the source, which then has these changes.
func afterRestart(nodes int, changes objects) func(*world) {
	return func(w *world) {
		w.settle()
		for i := range nodes {
			w.source.Started[i] = w.in.Now
		}
		w.source.set(changes)
	}
}

func TestWhatWasDeletedDoesNotReturnWithOldData(t *testing.T) {
	export := maps.Clone(newWorld(t).source.has)
	deleted := objects{app: gone, rule: gone}
	revoked := objects{appAccess: gone}
	changed := objects{app: user("2"), late: user("1"), lateAccess: access("x")}
	recreated := objects{app: user("2"), appAccess: access(".*"), rule: policy(1, `"max-length":200`)}
	const named = "was deleted before the source lost data"

	run(t, map[string]scenario{
		"an old export":        {onSource: deleted, then: afterWipe(export), want: deleted, difference: named},
		"a revoked permission": {onSource: revoked, then: afterWipe(export), want: revoked, difference: named},
		"a rollback":           {onSource: deleted, then: afterRestart(2, export), want: deleted, difference: named},
		"a rollback of a password and a new user": {onSource: changed, then: afterRestart(2, objects{app: user("1"), late: gone}),
			want: changed, difference: "differs from the source"},
		"a rollback before the nodes report their uptime": {onSource: deleted, want: deleted, difference: named, then: func(w *world) {
			afterRestart(0, export)(w)
			w.source.Started = nil
		}},

		"recreated without a loss":       {onSource: deleted, then: afterRestart(0, export)},
		"recreated in a rolling restart": {onSource: deleted, then: afterRestart(1, export)},
		"recreated after a restart": {onSource: deleted, then: func(w *world) {
			afterRestart(2, nil)(w)
			afterRestart(0, export)(w)
		}},
		"deleted after a rollback, and recreated": {onSource: deleted, then: func(w *world) {
			afterRestart(2, export)(w)
			afterRestart(0, deleted)(w)
			afterRestart(0, export)(w)
		}},
		"recreated with other values":    {onSource: deleted, then: afterWipe(recreated), want: recreated},
		"changed after its return":       {onSource: deleted, then: afterWipe(export, recreated), want: recreated},
		"deleted again, and recreated":   {onSource: deleted, then: afterWipe(export, deleted, export)},
		"a deletion at an ordinary boot": {then: afterRestart(2, deleted), want: deleted},
	})
}

func TestOnlyTheLatestDeletionsAreKept(t *testing.T) {
	w := newWorld(t)
	w.poll()
	w.source.set(objects{app: gone})
	w.settle()
	if !w.in.Record.Deleted(app) {
		t.Fatal("the deletion is not recorded")
	}

	w.a.retired = true
	w.b.retired = true
	for i := range 2000 {
		w.source.has[follow.Key{Kind: follow.Policy, VHost: "v", Name: fmt.Sprint(i)}] = policy(0, "")
	}
	w.poll()
	clear(w.source.has)
	w.poll()
	if w.in.Record.Deleted(app) || !w.in.Record.Deleted(rule) {
		t.Error("the oldest deletion has not made room for the latest")
	}
}

func TestAVaryingUptimeDoesNotChangeTheRecord(t *testing.T) {
	w := newWorld(t)
	w.poll()
	first := string(w.last.Record.Encode())

	w.source.Started[0] = w.source.Started[0].Add(5 * time.Second)
	w.poll()
	if first != string(w.last.Record.Encode()) {
		t.Error("the record has changed")
	}
}
