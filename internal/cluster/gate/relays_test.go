package gate

import (
	"slices"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

var relayPolicy = new("warren-0123456789ab-0123456789abcdef-relay")

func TestRelaysDelayAnUpgradeOnlyUntilTheyAreProtected(t *testing.T) {
	changes := broker.ChangesBetween(broker.Version{Major: 3, Minor: 13}, broker.Version{Major: 4})
	find := func(definition map[string]any) FoundChange {
		return FindChanges(changes, Usage{Queues: []broker.Queue{{VHost: "/", Name: "jobs", Type: broker.Quorum, Policy: relayPolicy,
			OperatorPolicy: relayPolicy, EffectiveDefinition: definition}}})[0]
	}

	for _, definition := range []map[string]any{nil, {}} {
		found := find(definition)
		upgrade := Upgrade{Found: &UpgradeFound{Changes: []FoundChange{found}}}
		if len(found.Broken) > 0 || !slices.Equal(found.Unlimited, []string{"/"}) || upgrade.AwaitsRelays() == "" {
			t.Errorf("without a limit: %+v", found)
		}
	}

	found := find(InterimPolicy("/").Definition)
	if len(slices.Concat(found.Affected, found.Broken, found.Unlimited, found.Unprotected)) > 0 {
		t.Errorf("with the interim limit: %+v", found)
	}
}

func TestAScaleInMovesRelays(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*shrinking, *broker.Queue)
		want   ScaleVerb
	}{
		"empty":                 {func(*shrinking, *broker.Queue) {}, ScaleHandOver},
		"with messages":         {func(_ *shrinking, q *broker.Queue) { q.Messages = new(int64(5)) }, ScaleHandOver},
		"transient":             {func(_ *shrinking, q *broker.Queue) { q.Durable = false }, ScaleHandOver},
		"empty queues may go":   {func(s *shrinking, _ *broker.Queue) { s.dropEmpty = true }, ScaleHandOver},
		"on a remaining node":   {func(_ *shrinking, q *broker.Queue) { q.Node = "n0" }, ScaleStop},
		"on an unknown node":    {func(_ *shrinking, q *broker.Queue) { q.Node = "" }, ScaleRefuse},
		"of an application":     {func(_ *shrinking, q *broker.Queue) { q.Policy = new("") }, ScaleRefuse},
		"unsynchronised mirror": {func(_ *shrinking, q *broker.Queue) { q.Mirrors = []string{"n0"} }, ScaleWait},
		"mirror that leaves":    {func(_ *shrinking, q *broker.Queue) { q.SynchronisedMirrors = []string{"n1"} }, ScaleStop},
		"on a stopped node":     {func(s *shrinking, _ *broker.Queue) { s.have-- }, ScaleReturn},
		"quorum queue": {func(s *shrinking, q *broker.Queue) {
			q.Type = broker.Quorum
			q.Members = s.members
		}, ScaleMove},
	} {
		s := newShrinking(3, 1)
		s.recorded = true
		s.queues = []broker.Queue{{VHost: "/", Name: "jobs", Type: broker.Classic, Durable: true, Node: "n2", Messages: new(int64(0)),
			Policy: relayPolicy}}
		c.change(s, &s.queues[0])

		d := NextScaleIn(s.facts())
		if d.Verb != c.want {
			t.Errorf("%s: %s (%s), want %s", name, d.Verb, d.Why, c.want)
		}
		if d.Verb == ScaleHandOver && !slices.Equal(d.Moves, []Move{{VHost: "/", Queue: "jobs", Node: "n0"}}) {
			t.Errorf("%s: the moves are %+v", name, d.Moves)
		}
	}
}

func TestAScaleOutGrowsRelaysToTheSizeThatTheyInherit(t *testing.T) {
	size := Spreading{Asked: func(*broker.Queue) int { return 5 }, Others: true}.missing(5)
	if got := size(&broker.Queue{Type: broker.Quorum, Policy: relayPolicy, EffectiveDefinition: map[string]any{}}); got != 5 {
		t.Errorf("the relay gets %d members", got)
	}
}
