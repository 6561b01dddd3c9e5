package follow_test

import (
	"bytes"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/base/textfile"
	"github.com/warren-mq/warren/internal/move/split/follow"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

func followed(changes objects) scenario { return scenario{onSource: changes, want: changes} }

func targetHas(own objects) func(*world) { return func(w *world) { w.a.set(own) } }

func limited(w *world) {
	w.everywhere(objects{vhostLimit: limit(150)})
	w.source.set(objects{vhostLimit: limit(100)})
}

func TestUnchangedCopiesFollow(t *testing.T) {
	run(t, map[string]scenario{
		"a password and tags":     followed(objects{app: user("2", "management")}),
		"a deleted user":          followed(objects{app: gone}),
		"a new user":              followed(objects{late: user("1"), lateAccess: access("x")}),
		"the last permission":     followed(objects{appAccess: gone}),
		"topics and limits":       followed(objects{appTopics: access("^a"), appLimit: limit(3)}),
		"a deleted policy":        followed(objects{rule: gone}),
		"policies":                followed(objects{rule: policy(2, `"max-length":5`), ceiling: policy(0, `"message-ttl":9`)}),
		"no administrator":        {onSource: objects{app: user("1", "administrator")}, want: objects{app: user("1", "management")}},
		"no user of other vhosts": {onSource: objects{late: user("1"), appOutside: access("x")}},
		"no inlet grant":          {onSource: objects{appAccess: access(".*" + definitions.InletGrant("warren-0123456789ab-", "ab"))}},
		"a new limit gets room":   {onSource: objects{vhostLimit: limit(10)}, want: objects{vhostLimit: limit(22)}},
		"a limit keeps its room":  {before: limited, onSource: objects{vhostLimit: limit(10)}, want: objects{vhostLimit: limit(60)}},
		"a closed source":         {before: limited, onSource: objects{vhostLimit: limit(0)}},
		"a closed target":         {onSource: objects{vhostLimit: limit(9)}, onTarget: objects{vhostLimit: limit(0)}, want: objects{vhostLimit: limit(0)}},
		"a target that was away": {onSource: objects{app: gone}, want: objects{app: gone}, then: func(w *world) {
			w.a.unreadable = true
			w.settle()
			w.a.unreadable = false
		}},
	})
}

func TestOtherDifferencesAreNamed(t *testing.T) {
	own := objects{app: user("own")}
	passwordless := func(w *world) {
		w.everywhere(objects{app: follow.Content{}.Value()})
		w.a.set(objects{appOutside: access(".*")})
	}

	run(t, map[string]scenario{
		"a changed copy":           {onSource: objects{app: user("2")}, onTarget: own, want: own, difference: `"app" differs from the source on a [login:app]`},
		"it outlives its original": {onSource: objects{app: gone}, onTarget: own, want: own, difference: "is on a but not on the source"},
		"a deleted copy":           {onTarget: objects{app: gone}, want: objects{app: gone}, difference: "is missing on a"},
		"a changed limit":          {before: limited, onTarget: objects{vhostLimit: limit(500)}, want: objects{vhostLimit: limit(500)}, difference: "limits:v"},
		"accepted":                 {onTarget: own, want: own, then: func(w *world) { w.in.Accepted = []string{"login:app"} }},
		"unrecorded and different": {before: targetHas(own), difference: "differs"},
		"unrecorded and missing":   {before: targetHas(objects{rule: gone}), difference: "is missing on a"},
		"unrecorded and surplus":   {before: func(w *world) { w.source.set(objects{app: gone}) }, difference: "is on a, b but not"},
		"a namesake": {before: targetHas(objects{late: user("own")}), onSource: objects{late: user("1"), lateAccess: access(".*")},
			difference: "login:late"},
		"a namesake without password": {before: passwordless, onSource: objects{app: user("1")}, difference: "differs"},
		"a user that other vhosts need": {before: targetHas(objects{appOutside: access(".*")}), onSource: objects{app: gone},
			want: objects{appAccess: gone}, difference: "is on a but not"},
		"without a source": {before: limited, onTarget: own, want: own, then: func(w *world) { w.source.retired = true },
			difference: "differs between a and b"},
		"a limit that is older than its original": {before: targetHas(objects{vhostLimit: limit(999)}), onSource: objects{vhostLimit: limit(1)},
			difference: "limits:v", then: func(w *world) {
				w.settle()
				w.source.set(objects{vhostLimit: gone})
			}},
		"the bounds and users of another namespace": {onSource: objects{vhostLimit: gone, ceiling: gone, appAccess: gone}, difference: "ceiling",
			before: func(w *world) {
				w.everywhere(objects{vhostLimit: limit(9), ceiling: policy(0, `"max-length":9`)})
				w.a.set(own)
				w.a.Foreign = true
			}},
		"a WorkloadUser's": {onSource: objects{app: user("2", "warren-user:n/app")}},
		"a QueuePolicy's": {onSource: objects{rule: gone},
			then: func(w *world) { w.a.Managed = follow.Key.IsPolicy }},
	})
}

func TestALossOnTheSourceDeletesNothing(t *testing.T) {
	all := objects{app: gone, rule: gone}
	const surplus = "but not on the source"

	run(t, map[string]scenario{
		"unreadable":       {onSource: all, then: func(w *world) { w.source.unreadable = true }},
		"another identity": {then: func(w *world) { w.source.wipe() }, difference: surplus},
		"no marker":        {onSource: all, then: func(w *world) { w.source.unmarked = true }, difference: surplus},
		"a vhost that is half deleted": {onSource: objects{appAccess: gone, rule: gone}, then: func(w *world) {
			w.poll()
			w.source.noVHost = true
		}},
		"a marker that is back before the users are read": {onSource: all, difference: surplus, then: func(w *world) {
			w.source.unmarked = true
			w.source.hidesUsers = true
			w.poll()
			w.source.unmarked = false
			w.source.hidesUsers = false
		}},
		"an outdated export": {difference: "differs from the source", then: func(w *world) {
			w.source.wipe()
			w.poll()
			w.source.set(objects{app: user("old"), appAccess: access("old"), rule: policy(1, `"max-length":1`)})
		}},
		"a retired source that returns": {onSource: all, difference: surplus, then: func(w *world) {
			w.source.retired = true
			w.poll()
			w.source.retired = false
		}},
	})
}

func TestATargetGetsBackWhatItHasLost(t *testing.T) {
	wipe := func(w *world) {
		w.a.wipe()
		w.a.noVHost = true
	}

	run(t, map[string]scenario{
		"with a source": {before: limited, then: wipe},
		"as the only cluster": {before: targetHas(objects{app: user("own"), appTopics: access("a"), carried: policy(0, `"delivery-limit":-1`)}),
			then: func(w *world) {
				w.source.retired = true
				w.b.retired = true
				wipe(w)
			}},
		"not a user that was deleted meanwhile": {onSource: objects{app: gone}, then: wipe, want: objects{app: gone}},
		"no permission before the routing": {want: objects{appAccess: gone}, pending: "to be restored on a", then: func(w *world) {
			wipe(w)
			w.a.unfinished = true
		}},
		"not a deleted vhost": {onTarget: objects{appAccess: gone, rule: gone}, want: objects{appAccess: gone, rule: gone},
			then: func(w *world) { w.a.noVHost = true }},
		"not a user that was deleted with its vhost": {onTarget: objects{app: gone}, want: objects{app: gone}, difference: "is missing on a",
			then: func(w *world) { w.a.noVHost = true }},
		"only copies in another namespace": {then: wipe, want: objects{late: gone}, before: func(w *world) {
			w.a.Foreign = true
			w.a.set(objects{late: user("own"), lateAccess: access(".*")})
		}},
	})
}

func TestWhatOtherKindsWriteStaysOnItsCluster(t *testing.T) {
	unlimited := follow.Key{Kind: follow.OperatorPolicy, VHost: "v", Name: broker.UnlimitedPolicy}
	upgraded := objects{unlimited: policy(-9, `"delivery-limit":-1`)}

	run(t, map[string]scenario{
		"an upgrade of the source": {onSource: upgraded},
		"an upgraded target that loses its data": {before: targetHas(upgraded), then: func(w *world) {
			w.a.wipe()
			w.a.noVHost = true
		}},
	})
}

func TestAUserThatOnlyTheSourceLocksOutIsNamed(t *testing.T) {
	connections := follow.Key{Kind: follow.UserLimit, User: "app", Name: broker.MaxConnections}
	locked := objects{connections: limit(0)}
	const named = "can still connect to a, b [login:app]"

	run(t, map[string]scenario{
		"a new limit":     {onSource: locked, difference: named},
		"a lowered limit": {before: func(w *world) { w.everywhere(objects{connections: limit(5)}) }, onSource: locked, difference: named},
		"on all clusters": {then: func(w *world) { w.everywhere(locked) }, want: locked},
		"the fence of a class": {onSource: locked, then: func(w *world) {
			w.source.Managed = func(key follow.Key) bool { return key == connections }
		}},
	})
}

func TestAFollowedPolicyDropsNoMoreThanOnOneBroker(t *testing.T) {
	change := func(definition string) objects { return objects{rule: policy(1, definition)} }
	relay := func(w *world) { w.a.queue.Policy = new("warren-0123456789ab-0123456789abcdef-relay") }

	run(t, map[string]scenario{
		"the plan's mapping": {onSource: change(`"ha-mode":"all","max-length":7,"queue-mode":"lazy"`), want: change(`"max-length":7`)},
		"classic queues keep storage keys": {before: func(w *world) { w.a.queue.Type = broker.Classic },
			onSource: change(`"max-length":100,"queue-mode":"lazy"`), want: change(`"max-length":100,"queue-mode":"lazy"`)},
		"either mapping is adopted":     {before: func(w *world) { w.everywhere(change(`"max-length":7,"queue-mode":"lazy"`)) }},
		"an overflow of classic queues": {onSource: change(`"max-length":5,"overflow":"reject-publish-dlx"`), problem: "at max-length 5"},
		"a limit of quorum queues":      {onSource: change(`"delivery-limit":2`), problem: "at delivery-limit 2"},
		"the default delivery limit": {before: targetHas(objects{carried: policy(-9, `"delivery-limit":-1`)}),
			onSource: objects{ceiling: policy(0, `"max-length":500`)}, problem: "at delivery-limit 20"},
		"an uncovered policy of the target": {before: targetHas(objects{second: policy(0, `"message-ttl":1`)}), onSource: objects{rule: gone},
			problem: "at message-ttl 1", difference: "second"},
		"a tie": {before: targetHas(objects{second: policy(0, `"message-ttl":1`)}), onSource: objects{rule: policy(0, `"max-length":100`)},
			problem: "equal priority", difference: "second"},
		"a limit without the dead letters": {before: func(w *world) { w.source.set(change(`"dead-letter-exchange":"x"`)) },
			onSource: objects{ceiling: policy(0, `"message-ttl":1`)}, problem: "would not dead-letter", difference: "rule"},
		"a policy that skips the queue": {before: func(w *world) { w.a.version = "3.13.7" },
			onSource: change(`"dead-letter-exchange":"x","ha-mode":"all"`), problem: "because of its type"},
		"an unbound exchange": {before: func(w *world) { w.source.bindings = []broker.Binding{{Source: "x"}} },
			onSource: change(`"dead-letter-exchange":"x"`), problem: "no binding"},
		"unfinished routing":   {before: func(w *world) { w.a.unfinished = true }, onSource: change(`"message-ttl":1`), pending: "to follow"},
		"expiry":               {onSource: change(`"expires":1000`), problem: "would expire"},
		"an unprotected relay": {before: relay, onSource: objects{ceiling: policy(0, `"max-length":1`)}, problem: "is a relay"},
		"an outranked relay":   {before: relay, onSource: objects{rule: policy(2_000_000_001, `"max-length":1`)}, problem: "protects it"},
	})
}

func TestAnExemptionIsWrittenBeforeItsLimit(t *testing.T) {
	w := newWorld(t)
	w.poll()
	w.source.set(objects{rule: policy(1, `"max-length":1`), second: policy(2, `"max-length":100`)})
	if !w.in.Record.Decides("a", second) || !w.in.Record.Keeps("a", rule) {
		t.Error("an import may copy a policy")
	}
	w.poll()
	w.poll()

	writes := w.last.Writes["a"]
	if len(writes) != 2 || writes[0].Key != second {
		t.Fatalf("writes: %+v", writes)
	}
	if len(follow.Prerequisites(writes)[1]) == 0 {
		t.Error("the limit is written although its exemption has failed")
	}
}

func TestTheRecordRestsAndQuotesNothing(t *testing.T) {
	w := newWorld(t)
	w.poll()
	first := w.last.Record.Encode()
	w.poll()
	if !bytes.Equal(first, w.last.Record.Encode()) {
		t.Error("the record has changed by itself")
	}

	for _, text := range []string{`hash`, `{"version":2}`, `{"version":1,"entries":[null]}`,
		`{"version":1,"entries":[{"kind":"user","copies":{"a":{"had":"hash"}}}]}`} {
		if _, err := follow.Decode(textfile.Gzip([]byte(text))); err == nil || strings.Contains(err.Error(), "hash") {
			t.Errorf("%s: %v", text, err)
		}
	}
}
