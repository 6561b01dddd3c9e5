package budget_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
	"github.com/warren-mq/warren/test/relaytest"
)

func TestABudgetIsReportedAsItFills(t *testing.T) {
	w := relaytest.New(t, false)
	w.Record.Budgets["a"] = 96 << 20
	w.Settle()
	w.Cluster(relay.Source).Unreadable = "it is stopped"
	warned, buffer := "", int64(0)
	for range 200 {
		buffer = min(buffer+100, w.Limits("a", "b.q")["max-length-bytes"].(int64)/(10<<10))
		w.Fill("a", "b.q", buffer, 10<<10)
		if w.Step(); warned == "" && len(w.Last.Urgent) > 0 {
			warned = w.Last.Urgent[0]
		}
	}
	if want := "over 70% of the relay budget of a (about 1 minute left)"; !strings.Contains(warned, want) {
		t.Errorf("%q is not in %q", want, warned)
	}
	w.Reports("the relay budget of a is used up, so it rejects or drops messages for queue b.q")
	w.LimitsAre("a", "b.q", map[string]any{"overflow": "reject-publish"})
	earlier := fmt.Sprint(w.On("a").Policies)
	w.Restart()
	if w.Pass(time.Minute); fmt.Sprint(w.On("a").Policies) != earlier || buffer*10<<10 < 80<<20 {
		t.Errorf("with %d messages, a restart changed the policies from\n%s\nto\n%v", buffer, earlier, w.On("a").Policies)
	}
}

func TestTheDefaultBudgetFollowsOnlyLargeChangesOfTheDisk(t *testing.T) {
	w := relaytest.New(t, false)
	w.Record.Budgets = nil
	w.Step()
	w.Reports("the relays on a have no budget")
	for _, c := range [][2]int64{{9, 2}, {8, 2}, {10, 2}, {5, 1}} {
		w.Cluster("a").Nodes = []broker.Node{{Name: "n", Running: true, DiskFree: new(c[0] << 30), DiskFreeLimit: new(int64(1 << 30)),
			MemoryLimit: new(int64(256 << 20))}}
		w.Restart()
		if w.Step(); *w.Last.Budgets[0].Bytes != c[1]<<30 || *w.Last.Budgets[0].Messages != 1<<19 {
			t.Errorf("with %d GiB free: %d bytes and %d messages", c[0], *w.Last.Budgets[0].Bytes, *w.Last.Budgets[0].Messages)
		}
	}
}

func TestAQuorumRelayAlwaysRejects(t *testing.T) {
	for _, home := range []map[string]any{
		{},
		{"overflow": "drop-head"},
		{"max-length": int64(9), "overflow": "reject-publish-dlx"}, // with that, a quorum relay would drop its oldest
		{"max-length": int64(1e9)},
		{"max-length-bytes": int64(9), "dead-letter-exchange": "at-home"},
	} {
		w := relaytest.New(t, false)
		w.On("a").Policies = append(w.On("a").Policies, broker.Policy{Name: "p", Pattern: ".*", ApplyTo: broker.ApplyToQueues,
			Definition: map[string]any{"dead-letter-exchange": "dlx"}})
		w.Queue(relay.Source, "b.q").EffectiveDefinition = home
		w.Pass(time.Minute)
		w.Cluster(relay.Source).Unreadable = "it is stopped"
		w.Restart()
		w.Pass(time.Minute)
		w.LimitsAre("a", "b.q", map[string]any{"overflow": "reject-publish", "dead-letter-exchange": "dlx"})
	}
}

func TestTheRelaysOfAFullQueueRejectUntilItHasRoom(t *testing.T) {
	w := relaytest.New(t, false)
	open, home := w.Limits("a", "b.q")["max-length"], w.Queue(relay.Source, "b.q")
	home.EffectiveDefinition = map[string]any{"max-length": int64(100), "overflow": "reject-publish"}
	w.Fill(relay.Source, "b.q", 100, 1)
	for i := range int64(6) { // a slow consumer
		home.Delivered = new(i)
		w.Step()
	}
	w.LimitsAre("a", "b.q", map[string]any{"max-length": int64(1), "overflow": "reject-publish"})
	w.Expect(relaytest.Before, relaytest.LinksBefore)
	w.Pass(30 * time.Second)
	w.LimitsAre("a", "b.q", map[string]any{"max-length": int64(0)})
	w.Expect(relaytest.Before, "a.q:a>old a.q:b>old")
	w.Reports("the relays of b.q reject messages: the queue on old has reached its max-length of 100")
	w.Fill(relay.Source, "b.q", 99, 1)
	w.Pass(15 * time.Second)
	w.LimitsAre("a", "b.q", map[string]any{"max-length": open})
	w.Expect(relaytest.Before, relaytest.LinksBefore)
}

func TestTheBacklogOfACutoverCountsForNoBudget(t *testing.T) {
	w := relaytest.New(t, false)
	w.Split.Spec.SourceRelayBudget = new(resource.MustParse("1Mi"))
	w.Fill(relay.Source, "a.q", 1_000_000, 1000)
	w.Move(0)
	w.Pass(time.Minute)
	w.LimitsAre(relay.Source, "a.q", map[string]any{"max-length-bytes": link.NoLimit, "max-length": nil})
	w.On("a").Alarms = []string{"disk alarm"}
	if w.Pass(time.Minute); w.Limits(relay.Source, "a.q")["max-length"].(int64) < 1_000_000 {
		t.Errorf("while the home takes nothing, the previous one has %v", w.Limits(relay.Source, "a.q"))
	}
	w.On("a").Alarms = nil
	w.Fill(relay.Source, "a.q", 0, 0)
	w.Settle()
	w.LimitsAre(relay.Source, "a.q", map[string]any{"max-length-bytes": int64(768 << 10), "max-length": int64(768)})
}

func TestTheBacklogOfACutoverIsLimitedWhileItsLinkIsDown(t *testing.T) {
	w := relaytest.New(t, false)
	w.Split.Spec.SourceRelayBudget = new(resource.MustParse("1Mi"))
	w.Fill(relay.Source, "a.q", 1_000_000, 1000)
	w.Move(0)
	w.Pass(30 * time.Second)
	for end := w.Now.Add(time.Minute); w.Now.Before(end); w.Step() {
		for name, shovel := range w.On("a").Shovels {
			shovel.State = broker.ShovelStarting
			w.On("a").Shovels[name] = shovel
		}
	}
	if most, _ := w.Limits(relay.Source, "a.q")["max-length"].(int64); most < 1_000_000 {
		t.Errorf("the previous home has %v", w.Limits(relay.Source, "a.q"))
	}
}

func TestANearlyFullBudgetIsReportedBesideARelayOfUnknownLength(t *testing.T) {
	w := relaytest.New(t, false)
	w.Record.Budgets["a"] = 16 << 20
	w.Settle()
	w.Queue("a", "a.q").Messages = nil
	if w.Step(); w.Last.Budgets[0].Used != nil {
		t.Errorf("an unknown use is reported as %d bytes", *w.Last.Budgets[0].Used)
	}
	w.Fill("a", "b.q", 800, 16<<10)
	if w.Step(); w.Last.Budgets[0].Used == nil {
		t.Error("the use is not reported")
	}
}

func TestAFullOutboxClosesItsRelay(t *testing.T) {
	for argument, links := range map[string]string{"x-expires": "b.q:a>a", "x-delivery-limit": ""} {
		w := relaytest.New(t, false)
		w.Record.Budgets["a"] = 16 << 20
		for _, key := range []string{relay.Source, "a", "b"} {
			w.Queue(key, "b.q").Arguments = map[string]any{argument: int64(86_400_000)}
			if argument == "x-expires" {
				w.Queue(key, "b.q").Type = broker.Classic
			}
		}
		w.Settle()
		box := w.Names().Outbox("b.q")
		if limited := w.Limits("a", box)["max-length"] != nil; limited != (argument == "x-expires") {
			t.Errorf("%s: the outbox has %v", argument, w.Limits("a", box))
		}
		w.Fill("a", box, 1700, 10<<10)
		w.Pass(time.Minute)
		w.LimitsAre("a", "b.q", map[string]any{"max-length": int64(0)})
		w.LimitsAre("a", box, map[string]any{"max-length-bytes": link.NoLimit})
		if w.Reports("the relay budget of a is used up"); strings.Contains(w.Links(), "b.q:a>a") != (links != "") {
			t.Errorf("%s: the links are %s", argument, w.Links())
		}
	}
}

func TestLinksIntoAnAlarmAreRemovedOnceTheBudgetIsUsedUp(t *testing.T) {
	w := relaytest.New(t, false)
	w.Record.Budgets["a"] = 16 << 20
	w.On(relay.Source).Alarms = []string{"memory alarm"}
	w.Pass(time.Minute)
	w.Expect(relaytest.Before, relaytest.LinksBefore)
	w.Fill("a", "b.q", 900, 16<<10)
	w.Pass(time.Minute)
	w.Expect(relaytest.Before, "a.q:b>old b.q:b>old")
	w.On(relay.Source).Alarms = nil
	w.Pass(time.Minute)
	w.Expect(relaytest.Before, relaytest.LinksBefore)
}

func TestMessagesInFlightThatCouldFillTheDiskAreReported(t *testing.T) {
	for _, c := range []struct {
		free, size int64
		reported   bool
	}{{1 << 30, 64 << 10, false}, {1 << 30, 1 << 20, true}, {2 << 30, 1 << 20, false}} {
		w := relaytest.New(t, false)
		w.Cluster("a").Nodes = []broker.Node{{Name: "n", Running: true, DiskFree: &c.free, DiskFreeLimit: new(int64)}}
		w.Settle()
		w.Fill("a", "b.q", 3, c.size)
		w.Step()
		if got := strings.Join(w.Last.Warnings, "\n"); strings.Contains(got, "its links can have in flight") != c.reported {
			t.Errorf("with %d MiB free and messages of %d KiB, the warnings are %q", c.free>>20, c.size>>10, got)
		}
	}
}

func TestAClassicRelayRejectsBeforeItGetsALimit(t *testing.T) {
	w := relaytest.New(t, false)
	w.Queue("a", "b.q").Type = broker.Classic
	for i, p := range w.On("a").Policies { // as a release without budgets left them
		if ownership.OfName(p.Name) == ownership.Split {
			w.On("a").Policies[i].Name = w.Names().Policy("earlier", p.Name)
			w.On("a").Policies[i].Definition = link.Unlimited(broker.Classic, broker.Capabilities{})
			w.On("a").Policies[i].ApplyTo = broker.ApplyToQueues
		}
	}
	w.Restart()
	for range 5 {
		rejected := !slices.ContainsFunc(w.PoliciesOf("a", "b.q"), func(p broker.Policy) bool { return !rejecting(p.Definition) })
		w.Step()
		if all := w.PoliciesOf("a", "b.q"); !rejected && slices.ContainsFunc(all, func(p broker.Policy) bool { return p.Definition["max-length"] != nil }) {
			t.Fatalf("the relay got a limit while it could drop messages: %+v", all)
		}
	}
	if w.Limits("a", "b.q")["max-length"] == nil {
		t.Errorf("the relay has no limit: %v", w.Limits("a", "b.q"))
	}
}

func TestRelaysOpenBeforeTheirSplitIsDeleted(t *testing.T) {
	w := relaytest.New(t, false)
	open := w.Limits("a", "b.q")["max-length"]
	w.Queue(relay.Source, "b.q").EffectiveDefinition = map[string]any{"max-length": int64(100), "overflow": "reject-publish"}
	w.Fill(relay.Source, "b.q", 100, 1)
	w.Pass(time.Minute)
	w.LimitsAre("a", "b.q", map[string]any{"max-length": int64(0)})
	w.Split.DeletionTimestamp = new(metav1.NewTime(w.Now))
	w.Settle()
	w.LimitsAre("a", "b.q", map[string]any{"max-length": open})
	w.Expect(relaytest.Before, relaytest.LinksBefore)
}

func TestForwardedRepliesCountForTheBudget(t *testing.T) {
	w := relaytest.New(t, false)
	w.Split.Spec.SourceRelayBudget, w.Split.Spec.ReplyExchanges = new(resource.MustParse("1Mi")), []string{"events"}
	w.Settle()
	replies := w.Names().Fixture(snapshot.ReplySuffix, "queue", "a")
	own := slices.MaxFunc(w.PoliciesOf(relay.Source, replies), func(a, b broker.Policy) int { return cmp.Compare(a.Priority, b.Priority) })
	if share, _ := own.Definition["max-length-bytes"].(int64); share <= 0 || share > 1<<20 || rejecting(own.Definition) {
		t.Errorf("the queue of replies has %v", own.Definition)
	}
	w.Fill(relay.Source, replies, 100, 8<<10)
	if w.Settle(); !strings.Contains(strings.Join(w.Last.Urgent, " "), "over 70% of the relay budget of old") {
		t.Errorf("the urgent warnings are %q", w.Last.Urgent)
	}
}

func rejecting(definition map[string]any) bool {
	return strings.HasPrefix(fmt.Sprint(definition["overflow"]), "reject-publish")
}
