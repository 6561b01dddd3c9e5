package policy

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

func TestDeadLettersDepart(t *testing.T) {
	ours := func(q *broker.Queue) { q.Arguments[MadeFor] = "messaging/orders" }
	exchange := exchangeOf("dlx", "direct")
	exchange.Arguments = map[string]any{MadeFor: "messaging/orders"}
	way := bound("dlx", "dead", "dead")
	for _, c := range []struct {
		name    string
		vhost   topology.Vhost
		actions []string
		kept    []string
	}{
		{"C13: all of it, in reverse", withRouting(vhostOf(t, "4.3.6", held("dead", broker.Quorum, 0, ours)), exchange, way), []string{"DeleteQueue dead", "DeleteExchange dlx"}, nil},
		{"C13: not while it holds messages", withRouting(vhostOf(t, "4.3.6", held("dead", broker.Quorum, 1, ours)), exchange, way), nil, []string{"it holds messages", `"dead" is bound to it`}},
		{"C13: nor when that is not known", withRouting(vhostOf(t, "4.3.6", held("dead", broker.Quorum, 0, ours, uncounted)), exchange, way), nil, []string{"does not report its message count", "is bound to it"}},
		{"C13: not what somebody else made", withRouting(vhostOf(t, "4.3.6", held("dead", broker.Quorum, 0)), exchangeOf("dlx", "direct"), way), []string{`Unbind dlx -> dead by "dead"`}, nil},
		{"the queue is ours, the exchange is not", withRouting(vhostOf(t, "4.3.6", held("dead", broker.Quorum, 0, ours)), exchangeOf("dlx", "direct"), way), []string{"DeleteQueue dead"}, nil},
		{"another queue is bound", withRouting(vhostOf(t, "4.3.6", held("dead", broker.Quorum, 0, ours)), exchange, way, bound("dlx", "more", "k")), []string{"DeleteQueue dead"}, []string{`"more" is bound to it`}},
		{"another exchange leads there", withRouting(vhostOf(t, "4.3.6", held("dead", broker.Quorum, 0, ours)), exchange, way, bound("x", "dead", "k")), nil, []string{`exchange "x" also routes to it`, `"dead" is bound`}},
		{"another policy uses it", withRouting(vhostOf(t, "4.3.6", held("dead", broker.Quorum, 0, ours)), exchange, way, broker.Policy{Name: "other", Definition: map[string]any{"dead-letter-exchange": "dlx"}}), nil, []string{`policy "other" sends to it`, `policy "other" uses it`}},
		{"another policy uses the exchange, not the queue", withRouting(vhostOf(t, "4.3.6", held("dead", broker.Quorum, 0, ours)), exchange, way, broker.Policy{Name: "other", Definition: map[string]any{"dead-letter-exchange": "dlx", "dead-letter-routing-key": "more"}}), []string{"DeleteQueue dead"}, []string{`policy "other" uses it`}},
		{"the queue is somebody else's, and the way was ours", withRouting(vhostOf(t, "4.3.6", held("dead", broker.Quorum, 9)), exchange, way), []string{`Unbind dlx -> dead by "dead"`, "DeleteExchange dlx"}, nil},
		{"the way was somebody else's", withRouting(vhostOf(t, "4.3.6", held("dead", broker.Quorum, 9)), exchange, bound("dlx", "dead", "k")), nil, []string{`"dead" is bound to it`}},
		{"a policy uses the way", withRouting(vhostOf(t, "4.3.6", held("dead", broker.Quorum, 9)), exchange, way, broker.Policy{Name: "other", Definition: map[string]any{"dead-letter-exchange": "dlx"}}), nil, []string{`policy "other" uses it`, `policy "other" uses it`}},
		{"an exchange leads there", withRouting(vhostOf(t, "4.3.6", held("dead", broker.Quorum, 0, ours)), exchange, way, exchangeOf("x", "fanout"), toExchange(bound("x", "dlx", ""))), []string{"DeleteQueue dead"}, []string{`exchange "x" routes to it`}},
		{"it is the rest of another exchange", withRouting(vhostOf(t, "4.3.6", held("dead", broker.Quorum, 0, ours)), exchange, way, broker.Policy{Name: "rest", Definition: map[string]any{"alternate-exchange": "dlx"}}), nil, []string{`policy "rest" sends to it`, `policy "rest" uses it`}},
		{"a queue still does as the policy said", withRouting(vhostOf(t, "4.3.6", held("dead", broker.Quorum, 0, ours), held("q", broker.Quorum, 0, func(q *broker.Queue) { q.EffectiveDefinition = map[string]any{"dead-letter-exchange": "dlx"} })), exchange, way), nil, []string{`queue "q" still sends to it`, `queue "q" still uses it`}},
		{"a queue's argument uses it", withRouting(vhostOf(t, "4.3.6", held("dead", broker.Quorum, 0, ours), held("q", broker.Classic, 0, argument("x-dead-letter-exchange", "dlx"))), exchange, way), nil, []string{`queue "q" sends to it`, `queue "q" uses it`}},
		{"it is gone", withRouting(vhostOf(t, "4.3.6")), nil, nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			key := "dead"
			c.vhost.Name = "/"
			got := DepartDeadLetters(v1alpha1.OwnedDeadLetter{Exchange: "dlx", Queue: "dead", BindingKey: &key}, c.vhost, true, false)
			if actions := actionsOf(got.Actions); !slices.Equal(actions, c.actions) {
				t.Errorf("actions %q, want %q", actions, c.actions)
			}
			kept := got.Kept
			if len(kept) != len(c.kept) {
				t.Fatalf("kept %q, want %q", kept, c.kept)
			}
			for i := range kept {
				if !strings.Contains(kept[i], c.kept[i]) {
					t.Errorf("kept %q, want %q", kept[i], c.kept[i])
				}
			}
		})
	}
}

// What was made is known by exchange, queue and binding; an edit leaves a record of what was there before.
func TestDeadLettersAreRecorded(t *testing.T) {
	of := func(edit func(*v1alpha1.DeadLetterSpec)) *DeadLetter {
		spec := v1alpha1.DeadLetterSpec{Exchange: "dlx", Queue: "dead"}
		edit(&spec)
		dead, err := DeadLetterOf(queuePolicy(v1alpha1.ReplicationNone, deadLetter(spec)))
		if err != nil {
			t.Fatal(err)
		}
		return dead
	}
	bind := func(key string) []broker.Action {
		return []broker.Action{{Verb: broker.Bind, Binding: bound("dlx", "dead", key)}}
	}
	first := of(func(*v1alpha1.DeadLetterSpec) {})
	records := RecordDeadLetters(nil, first, bind("dead"))
	for _, c := range []struct {
		name          string
		dead          *DeadLetter
		actions       []broker.Action
		records, gone int
	}{
		{"the same, bound already", first, nil, 1, 0},
		{"another key", of(func(d *v1alpha1.DeadLetterSpec) { d.RoutingKey = "k" }), bind("k"), 2, 1},
		{"another queue", of(func(d *v1alpha1.DeadLetterSpec) { d.Queue = "more" }), nil, 2, 1},
		{"another exchange", of(func(d *v1alpha1.DeadLetterSpec) { d.Exchange = "dlx2" }), nil, 2, 1},
		{"no queue", of(func(d *v1alpha1.DeadLetterSpec) { d.Queue = "" }), nil, 2, 1},
		{"none", nil, nil, 1, 1},
	} {
		after := RecordDeadLetters(records, c.dead, c.actions)
		if former := FormerDeadLetters(after, c.dead); len(after) != c.records || len(former) != c.gone {
			t.Errorf("%s: records %+v, of before %+v", c.name, after, former)
		}
	}
	if records[0].BindingKey == nil || *records[0].BindingKey != "dead" {
		t.Errorf("record %+v", records[0])
	}
}

// What is unused goes after a while, and not while a rollback would need it.
func TestDeadLettersOfBeforeHaveTime(t *testing.T) {
	exchange := exchangeOf("dlx", "direct")
	exchange.Arguments = map[string]any{MadeFor: "messaging/orders"}
	v, now := withRouting(vhostOf(t, "4.3.6"), exchange), time.Unix(1000, 0)
	left, actions := TidyDeadLetters(v1alpha1.OwnedDeadLetter{Exchange: "dlx"}, v, false, nil, now)
	if left == nil || left.UnusedSince == nil || left.Stays != "" || len(actions) > 0 {
		t.Fatalf("at once: %+v, %+v", left, actions)
	}
	later := now.Add(deadLetterGrace)
	if left, actions = TidyDeadLetters(*left, v, false, map[string]any{"dead-letter-exchange": "dlx"}, later); left == nil || !strings.Contains(left.Stays, "rollBack") || len(actions) > 0 {
		t.Errorf("with a rollback: %+v, %+v", left, actions)
	}
	if left, actions = TidyDeadLetters(*left, v, false, nil, later); left == nil || !slices.Equal(actionsOf(actions), []string{"DeleteExchange dlx"}) {
		t.Errorf("later: %+v, %+v", left, actions)
	}
	if left, _ = TidyDeadLetters(*left, withRouting(vhostOf(t, "4.3.6")), false, nil, later); left != nil {
		t.Errorf("gone: %+v", left)
	}
}
