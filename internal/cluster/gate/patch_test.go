package gate

import (
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestAnUpgradeIsBlockedByABindingThatTheNewVersionRejects(t *testing.T) {
	const named = `This affects binding "#.a.#.b.#" from events to audit in vhost shop`
	bound := func(f *Upgrade) {
		usage := Usage{ManyWildcards: []broker.Binding{{VHost: "shop", Source: "events", Destination: "audit", RoutingKey: "#.a.#.b.#"}}}
		f.Found.Changes = FindChanges(broker.ChangesBetween(f.Last, f.Target.Version), usage)
	}
	accepted := func(f *Upgrade) { f.Accepted = []string{"binding-wildcards"} }
	unasked := func(f *Upgrade) { f.Found = nil }
	stopped := func(f *Upgrade) { f.BrokerSilent = "no node is ready" }
	failed := func(f *Upgrade) { f.FoundSilent = "timeout" }

	for name, c := range map[string]struct {
		got  UpgradeDecision
		verb UpgradeVerb
		says string
	}{
		"the next series":            {NextUpgrade(upgrade(t, "4.2.5", "4.3.6", bound)), UpgradeRefuse, named},
		"its newest patch":           {NextUpgrade(upgrade(t, "4.2.5", "4.3", bound)), UpgradeRefuse, broker.WildcardRemedy},
		"a patch before the limit":   {NextUpgrade(upgrade(t, "4.2.5", "4.3.4", bound)), UpgradeGo, ""},
		"the next series, accepted":  {NextUpgrade(upgrade(t, "4.2.5", "4.3.6", bound, accepted)), UpgradeGo, ""},
		"a patch":                    {NextPatch(upgrade(t, "4.3.4", "4.3.5", bound)), UpgradeRefuse, named},
		"a patch, not asked yet":     {NextPatch(upgrade(t, "4.3.4", "4.3.5", unasked)), UpgradeAsk, ""},
		"a patch, no such binding":   {NextPatch(upgrade(t, "4.3.4", "4.3.5")), UpgradeNone, ""},
		"a patch, a stopped broker":  {NextPatch(upgrade(t, "4.3.4", "4.3.5", unasked, stopped)), UpgradeWait, "add binding-wildcards"},
		"a patch, a failed reading":  {NextPatch(upgrade(t, "4.3.4", "4.3.5", unasked, failed)), UpgradeWait, "timeout"},
		"a patch, accepted":          {NextPatch(upgrade(t, "4.3.4", "4.3.5", unasked, stopped, accepted)), UpgradeNone, ""},
		"a patch after the limit":    {NextPatch(upgrade(t, "4.3.5", "4.3.6", unasked, stopped)), UpgradeNone, ""},
		"a corrected image, mid-way": {NextPatch(upgrade(t, "4.2.5", "4.3.6", unasked, stopped)), UpgradeNone, ""},
	} {
		if c.got.Verb != c.verb || !strings.Contains(c.got.Why, c.says) {
			t.Errorf("%s: got %+v, want %s and %q", name, c.got, c.verb, c.says)
		}
	}
}
