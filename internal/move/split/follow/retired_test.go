package follow_test

import (
	"maps"
	"strings"
	"testing"
)

func TestAChangeOnTheRetiredSourceIsNamedAndNotFollowed(t *testing.T) {
	const deleted = `user "app" is deleted on the retired source, but not on a, b [login:app]`
	revoked := objects{app: gone}

	for name, c := range map[string]struct {
		onSource, onA objects
		before, then  func(*world)
		want          string
	}{
		"no change": {},
		"an administrator": {before: func(w *world) {
			w.source.set(objects{app: user("1", "administrator")})
			w.settle()
		}},
		"a deleted user":         {onSource: revoked, want: deleted},
		"a password":             {onSource: objects{app: user("2")}, want: `user "app" is changed on the retired source, but not on a, b`},
		"a narrowed permission":  {onSource: objects{appAccess: access("^a")}, want: `permission of user "app" in vhost "v" is changed`},
		"a deleted permission":   {onSource: objects{appAccess: gone}, want: `permission of user "app" in vhost "v" is deleted`},
		"a new topic permission": {onSource: objects{appTopics: access("^a")}, want: `topic permission of user "app"`},
		"repeated on one target": {onSource: revoked, onA: revoked, want: "but not on b [login:app]"},
		"repeated on all":        {onSource: revoked, onA: revoked, then: func(w *world) { w.b.set(revoked) }},
		"accepted":               {onSource: revoked, then: func(w *world) { w.in.Accepted = []string{"login:app"} }},
		"a rotation on a target": {onA: objects{app: user("2")}},
		"a user of a target":     {onA: objects{late: user("1"), lateAccess: access(".*")}},
		"a user of the source":   {onSource: objects{late: user("1"), lateAccess: access(".*")}},
		"a WorkloadUser's":       {onSource: objects{app: user("2", "warren-user:n/app")}},
		"a deleted policy":       {onSource: objects{rule: gone}},
		"a deleted vhost":        {onSource: objects{appAccess: gone}, then: func(w *world) { w.source.noVHost = true }},
		"an unreadable source":   {onSource: revoked, then: func(w *world) { w.source.hidesUsers = true }},
		"due at the retirement": {want: deleted, before: func(w *world) {
			w.source.set(revoked)
			w.poll()
		}},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.settle()
			if c.before != nil {
				c.before(w)
			}
			w.source.retired = true
			w.settle()

			w.source.set(c.onSource)
			w.a.set(c.onA)
			if c.then != nil {
				c.then(w)
			}
			kept := maps.Clone(w.a.has)
			w.settle()

			got := strings.Join(w.last.Unfollowed, "; ")
			if (got == "") != (c.want == "") || !strings.Contains(got, c.want) || len(w.last.Unfollowed) > 1 {
				t.Errorf("reported %q, want %q", got, c.want)
			}
			if !maps.Equal(w.a.has, kept) {
				t.Errorf("the target has %v, want %v", w.a.has, kept)
			}
		})
	}
}
