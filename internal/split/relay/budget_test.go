package relay

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/link"
)

// Some of 1,000 queues fill as far as their shares let them. The shares never exceed the budget, and seldom change.
func TestSharesStayWithinTheBudgetAndUseMostOfIt(t *testing.T) {
	const budget = 3 << 30
	for _, filling := range []int{1, 7, 500, 1000} {
		random, all, rates := rand.New(rand.NewPCG(1, uint64(filling))), make([]*claim, 1000), make([]int64, 1000)
		for i := range all {
			if all[i] = (&claim{}); i < filling {
				rates[i] = (1 + random.Int64N(9)) * budget / int64(filling) / 2000
			}
		}
		changes, used := 0, int64(0)
		for range 3000 {
			var before, after []int64
			for _, c := range all {
				before = append(before, c.share)
			}
			divide(budget, all)
			sum := int64(0)
			used = 0
			for i, c := range all {
				if c.share < c.used {
					t.Fatalf("%d queues: a share is less than its queue holds: %+v", filling, c)
				}
				c.used = min(c.share, c.used+rates[i])
				after, sum, used = append(after, c.share), sum+c.share, used+c.used
			}
			if !slices.Equal(before, after) {
				changes++
			}
			if sum > budget {
				t.Fatalf("%d queues: the shares are %d", filling, sum)
			}
		}
		if t.Logf("%d queues use %d%% after %d changes", filling, 100*used/budget, changes); used < budget/5*4 || changes > 60 {
			t.Errorf("%d queues use too little, or their shares change too often", filling)
		}
	}
}

func TestSharesKeepWhatExceedsTheBudget(t *testing.T) {
	all := []*claim{{used: 5000}, {}, {fixed: true}}
	if divide(1000, all); all[0].share < 5000 || all[1].share == 0 || all[2].share != 0 {
		t.Errorf("the shares are %+v, %+v and %+v", all[0], all[1], all[2])
	}
}

// policiesOf returns the policies of Warren that match a queue on a cluster, the oldest first.
func (w *world) policiesOf(key, queue string) []broker.Policy {
	return slices.DeleteFunc(slices.Clone(w.on(key).Policies), func(p broker.Policy) bool {
		return !broker.OfRelay(p.Name) || !regexp.MustCompile(p.Pattern).MatchString(queue)
	})
}

func (w *world) limits(key, queue string) map[string]any {
	return w.policiesOf(key, queue)[0].Definition
}

func (w *world) hold(key, queue string, messages, size int64) {
	q := w.queue(key, queue)
	q.Messages, q.Ready, q.MessageBytes = new(messages), new(messages), new(messages*size)
}

func (w *world) limitsAre(key, queue string, want map[string]any) {
	w.t.Helper()
	for name, value := range want {
		if got := w.limits(key, queue); got[name] != value {
			w.t.Fatalf("%s on %q has %v, want %v", queue, key, got, want)
		}
	}
}

func TestABudgetIsReportedAsItFills(t *testing.T) {
	w := newWorld(t, false)
	w.Record.Budgets["a"] = 96 << 20
	w.settle()
	w.cluster(Source).Unreadable = "it is stopped"
	warned, held := "", int64(0)
	for range 200 {
		held = min(held+100, w.limits("a", "b.q")[maxBytes].(int64)/(10<<10))
		w.hold("a", "b.q", held, 10<<10)
		if w.step(); warned == "" && len(w.last.Urgent) > 0 {
			warned = w.last.Urgent[0]
		}
	}
	if want := "over 70% of the relay budget of a (about 1 minute left)"; !strings.Contains(warned, want) {
		t.Errorf("%q is not in %q", want, warned)
	}
	w.reports("the relay budget of a is used up, so it rejects or drops messages for queue b.q")
	w.limitsAre("a", "b.q", map[string]any{overflowKey: rejectPublish})
	before := fmt.Sprint(w.on("a").Policies)
	w.restart()
	if w.pass(time.Minute); fmt.Sprint(w.on("a").Policies) != before || held*10<<10 < 80<<20 {
		t.Errorf("with %d messages, a restart changed the policies from\n%s\nto\n%v", held, before, w.on("a").Policies)
	}
}

func TestTheDefaultBudgetFollowsOnlyLargeChangesOfTheDisk(t *testing.T) {
	w := newWorld(t, false)
	w.Record.Budgets = nil
	w.step()
	w.reports("the relays on a have no budget")
	for _, c := range [][2]int64{{9, 2}, {8, 2}, {10, 2}, {5, 1}} {
		w.cluster("a").Nodes = []broker.Node{{Name: "n", Running: true, DiskFree: new(c[0] << 30), DiskFreeLimit: new(int64(1 << 30)),
			MemoryLimit: new(int64(256 << 20))}}
		w.restart()
		if w.step(); *w.last.Budgets[0].Bytes != c[1]<<30 || *w.last.Budgets[0].Messages != 1<<19 {
			t.Errorf("with %d GiB free: %d bytes and %d messages", c[0], *w.last.Budgets[0].Bytes, *w.last.Budgets[0].Messages)
		}
	}
}

func TestARelayOverflowsAsItsQueueDoes(t *testing.T) {
	for _, c := range []struct {
		home       map[string]any
		want, dead string
	}{
		{map[string]any{}, rejectPublish, "dlx"},
		{map[string]any{overflowKey: dropHead}, rejectPublish, "dlx"},
		{map[string]any{maxLength: int64(9), overflowKey: rejectToDead}, rejectPublish, "dlx"}, // a quorum relay would drop its oldest
		{map[string]any{maxLength: int64(1e9)}, rejectPublish, "dlx"},                          // it would drop what its queue keeps
		{map[string]any{maxBytes: int64(9), "dead-letter-exchange": "at-home"}, dropHead, "at-home"},
	} {
		w := newWorld(t, false)
		w.on("a").Policies = append(w.on("a").Policies, broker.Policy{Name: "p", Pattern: ".*", ApplyTo: broker.ApplyToQueues,
			Definition: map[string]any{"dead-letter-exchange": "dlx"}})
		w.queue(Source, "b.q").EffectiveDefinition = c.home
		w.pass(time.Minute)
		w.cluster(Source).Unreadable = "it is stopped"
		w.restart()
		w.pass(time.Minute)
		w.limitsAre("a", "b.q", map[string]any{overflowKey: c.want, "dead-letter-exchange": c.dead})
	}
}

func TestTheRelaysOfAFullQueueRejectUntilItHasRoom(t *testing.T) {
	w := newWorld(t, false)
	open, home := w.limits("a", "b.q")[maxLength], w.queue(Source, "b.q")
	home.EffectiveDefinition = map[string]any{maxLength: int64(100), overflowKey: rejectPublish}
	w.hold(Source, "b.q", 100, 1)
	for i := range int64(6) { // a slow consumer
		home.Delivered = new(i)
		w.step()
	}
	w.limitsAre("a", "b.q", map[string]any{maxLength: int64(1), overflowKey: rejectPublish})
	w.expect(before, linksBefore)
	w.pass(30 * time.Second)
	w.limitsAre("a", "b.q", map[string]any{maxLength: int64(0)})
	w.expect(before, "a.q:a>old a.q:b>old")
	w.reports("the relays of b.q reject messages: the queue on old has reached its max-length of 100")
	w.hold(Source, "b.q", 99, 1)
	w.pass(15 * time.Second)
	w.limitsAre("a", "b.q", map[string]any{maxLength: open})
	w.expect(before, linksBefore)
}

func TestTheBacklogOfACutoverCountsForNoBudget(t *testing.T) {
	w := newWorld(t, false)
	w.Split.Spec.SourceRelayBudget = new(resource.MustParse("1Mi"))
	w.hold(Source, "a.q", 1_000_000, 1000)
	w.move(0)
	w.pass(time.Minute)
	w.limitsAre(Source, "a.q", map[string]any{maxBytes: link.NoLimit, maxLength: nil})
	w.on("a").Alarms = []string{"disk alarm"}
	if w.pass(time.Minute); w.limits(Source, "a.q")[maxLength].(int64) < 1_000_000 {
		t.Errorf("while the home takes nothing, the previous one has %v", w.limits(Source, "a.q"))
	}
	w.on("a").Alarms = nil
	w.hold(Source, "a.q", 0, 0)
	w.settle()
	w.limitsAre(Source, "a.q", map[string]any{maxBytes: int64(512 << 10), maxLength: int64(512)})
}

func TestTheBacklogOfACutoverIsLimitedWhileItsLinkIsDown(t *testing.T) {
	w := newWorld(t, false)
	w.Split.Spec.SourceRelayBudget = new(resource.MustParse("1Mi"))
	w.hold(Source, "a.q", 1_000_000, 1000)
	w.move(0)
	w.pass(30 * time.Second)
	for end := w.Now.Add(time.Minute); w.Now.Before(end); w.step() {
		for name, shovel := range w.on("a").Shovels {
			shovel.State = broker.ShovelStarting
			w.on("a").Shovels[name] = shovel
		}
	}
	if most, _ := w.limits(Source, "a.q")[maxLength].(int64); most < 1_000_000 {
		t.Errorf("the previous home has %v", w.limits(Source, "a.q"))
	}
}

func TestANearlyFullBudgetIsReportedBesideARelayOfUnknownLength(t *testing.T) {
	w := newWorld(t, false)
	w.Record.Budgets["a"] = 16 << 20
	w.settle()
	w.queue("a", "a.q").Messages = nil
	if w.step(); w.last.Budgets[0].Used != nil {
		t.Errorf("an unknown use is reported as %d bytes", *w.last.Budgets[0].Used)
	}
	w.hold("a", "b.q", 800, 16<<10)
	if w.step(); w.last.Budgets[0].Used == nil {
		t.Error("the use is not reported")
	}
}

func TestAFullOutboxClosesItsRelay(t *testing.T) {
	for argument, links := range map[string]string{"x-expires": "b.q:a>a", "x-delivery-limit": ""} {
		w := newWorld(t, false)
		w.Record.Budgets["a"] = 16 << 20
		for _, key := range []string{Source, "a", "b"} {
			w.queue(key, "b.q").Arguments = map[string]any{argument: int64(86_400_000)}
			if argument == "x-expires" {
				w.queue(key, "b.q").Type = broker.Classic
			}
		}
		w.settle()
		box := (&vhost{pass: &pass{owner: Owner(w.Split)}}).outboxName("b.q")
		if limited := w.limits("a", box)[maxLength] != nil; limited != (argument == "x-expires") {
			t.Errorf("%s: the outbox has %v", argument, w.limits("a", box))
		}
		w.hold("a", box, 1700, 10<<10)
		w.pass(time.Minute)
		w.limitsAre("a", "b.q", map[string]any{maxLength: int64(0)})
		w.limitsAre("a", box, map[string]any{maxBytes: link.NoLimit})
		if w.reports("the relay budget of a is used up"); strings.Contains(w.links(), "b.q:a>a") != (links != "") {
			t.Errorf("%s: the links are %s", argument, w.links())
		}
	}
}

func TestLinksIntoAnAlarmAreRemovedOnceTheBudgetIsUsedUp(t *testing.T) {
	w := newWorld(t, false)
	w.Record.Budgets["a"] = 16 << 20
	w.on(Source).Alarms = []string{"memory alarm"}
	w.pass(time.Minute)
	w.expect(before, linksBefore)
	w.hold("a", "b.q", 900, 16<<10)
	w.pass(time.Minute)
	w.expect(before, "a.q:b>old b.q:b>old")
	w.on(Source).Alarms = nil
	w.pass(time.Minute)
	w.expect(before, linksBefore)
}

func TestMessagesInFlightThatCouldFillTheDiskAreReported(t *testing.T) {
	for _, c := range []struct {
		free, size int64
		reported   bool
	}{{1 << 30, 64 << 10, false}, {1 << 30, 1 << 20, true}, {2 << 30, 1 << 20, false}} {
		w := newWorld(t, false)
		w.cluster("a").Nodes = []broker.Node{{Name: "n", Running: true, DiskFree: &c.free, DiskFreeLimit: new(int64)}}
		w.settle()
		w.hold("a", "b.q", 3, c.size)
		w.step()
		if got := strings.Join(w.last.Warnings, "\n"); strings.Contains(got, "its links can have in flight") != c.reported {
			t.Errorf("with %d MiB free and messages of %d KiB, the warnings are %q", c.free>>20, c.size>>10, got)
		}
	}
}

func TestAClassicRelayRejectsBeforeItGetsALimit(t *testing.T) {
	w := newWorld(t, false)
	w.queue("a", "b.q").Type = broker.Classic
	for i, p := range w.on("a").Policies { // as a release without budgets left them
		if broker.OfRelay(p.Name) {
			w.on("a").Policies[i].Name, w.on("a").Policies[i].Definition = Owner(w.Split)+fmt.Sprint(i, "-relay"), link.Unlimited(broker.Classic, broker.Capabilities{})
			w.on("a").Policies[i].ApplyTo = broker.ApplyToQueues
		}
	}
	w.restart()
	for range 5 {
		rejected := !slices.ContainsFunc(w.policiesOf("a", "b.q"), func(p broker.Policy) bool { return !rejecting(p.Definition) })
		w.step()
		if all := w.policiesOf("a", "b.q"); !rejected && slices.ContainsFunc(all, func(p broker.Policy) bool { return p.Definition[maxLength] != nil }) {
			t.Fatalf("the relay got a limit while it could drop messages: %+v", all)
		}
	}
	if w.limits("a", "b.q")[maxLength] == nil {
		t.Errorf("the relay has no limit: %v", w.limits("a", "b.q"))
	}
}

func TestRelaysOpenBeforeTheirSplitIsDeleted(t *testing.T) {
	w := newWorld(t, false)
	open := w.limits("a", "b.q")[maxLength]
	w.queue(Source, "b.q").EffectiveDefinition = map[string]any{maxLength: int64(100), overflowKey: rejectPublish}
	w.hold(Source, "b.q", 100, 1)
	w.pass(time.Minute)
	w.limitsAre("a", "b.q", map[string]any{maxLength: int64(0)})
	w.Split.DeletionTimestamp = new(metav1.NewTime(w.Now))
	w.settle()
	w.limitsAre("a", "b.q", map[string]any{maxLength: open})
	w.expect(before, linksBefore)
}

func TestForwardedRepliesCountForTheBudget(t *testing.T) {
	w := newWorld(t, false)
	w.Split.Spec.SourceRelayBudget, w.Split.Spec.ReplyExchanges = new(resource.MustParse("1Mi")), []string{"events"}
	w.settle()
	replies := (&vhost{pass: &pass{owner: Owner(w.Split)}}).fixtureName(replySuffix, "queue", "a")
	own := slices.MaxFunc(w.policiesOf(Source, replies), func(a, b broker.Policy) int { return cmp.Compare(a.Priority, b.Priority) })
	if share, _ := own.Definition[maxBytes].(int64); share <= 0 || share > 1<<20 || rejecting(own.Definition) {
		t.Errorf("the queue of replies has %v", own.Definition)
	}
	w.hold(Source, replies, 100, 8<<10)
	if w.settle(); !strings.Contains(strings.Join(w.last.Urgent, " "), "over 70% of the relay budget of old") {
		t.Errorf("the urgent warnings are %q", w.last.Urgent)
	}
}
