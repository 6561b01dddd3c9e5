package relay

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/link/rehearsal"
)

// rehearsed lists the trials of a script.
func rehearsed(script *rehearsal.Script) string {
	var out []string
	for _, t := range script.Trials {
		one := fmt.Sprintf("%s:%s>%s:%s", t.From.Name, t.From.Type, t.To.Name, t.To.Type)
		if t.Link.Mirrored {
			one += "+mirrored"
		}
		out = append(out, one)
	}
	slices.Sort(out)
	return strings.Join(out, " ")
}

func TestACutoverWaitsForItsRehearsal(t *testing.T) {
	w := newWorld(t, true)
	w.Rehearsal = &rehearsal.State{}
	if w.step(); w.last.Rehearse != nil {
		t.Fatalf("no class moves, and it rehearses %+v", w.last.Rehearse)
	}
	w.move(0, 1)
	w.step()
	const want = "a:quorum>old:classic b:quorum>a:quorum b:quorum>old:classic old:classic>a:quorum+mirrored"
	if got := rehearsed(w.last.Rehearse); got != want || w.last.Rehearse.Subject != "the cutover of class a" {
		t.Fatalf("it rehearses %s: %s", w.last.Rehearse.Subject, got)
	}
	w.Rehearsal.Begin(*w.last.Rehearse, w.Now)
	w.Rehearsal.End("the broker refused", w.Now)
	if w.step(); w.last.Rehearse != nil || !strings.Contains(w.last.RehearsalFailure, "the broker refused") {
		t.Fatalf("after a failure: %+v, %q", w.last.Rehearse, w.last.RehearsalFailure)
	}
	w.pass(10 * time.Minute)
	w.expect("Source/Settled Source/Settled", "a.q:a>old a.q:b>old b.q:a>old b.q:b>old")
	w.Rehearsal.Begin(*w.last.Rehearse, w.Now)
	w.Rehearsal.End("", w.Now)
	w.pass(5 * time.Minute)
	w.expect("Target/Settled Source/Settled", "a.q:b>a a.q:old>a b.q:a>old b.q:b>old")
	w.reports("the rehearsal of the cutover of class b")

	w.Split.Spec.Classes[0].RollBack = true // a rollback waits for no rehearsal
	w.settle()
	w.expect("Source/Settled Source/Settled", "a.q:a>old a.q:b>old b.q:a>old b.q:b>old")
}

func TestAMirroredQueueMovesToATargetWhoseShovelsCannotBeCancelled(t *testing.T) {
	w := newWorld(t, true)
	w.on("a").Capabilities.ShovelsCancelOnFailover = false
	w.move(0)
	w.settle()
	w.expect("Target/Settled Source/Settled", "a.q:b>a a.q:old>a b.q:a>old b.q:b>old")
	w.reports("one message at a time")

	w.cluster(Source).Shovelling = true
	w.settle()
	w.expect("Target/Settled Source/Settled", "a.q:b>a a.q:old>old b.q:a>old b.q:b>old out:old>a")
	at := slices.IndexFunc(w.on(Source).Queues, func(q broker.Queue) bool { return strings.HasSuffix(q.Name, outboxSuffix) })
	if box := w.on(Source).Queues[at]; box.Type != broker.Quorum || !box.IsRelay() || len(w.last.Warnings) > 0 {
		t.Errorf("the outbox is %+v; warnings: %q", box, w.last.Warnings)
	}
}

func TestALinkIsCreatedAgainWhenItsRelayGetsMirrors(t *testing.T) {
	w := newWorld(t, true)
	mirrors := w.on(Source).Policies[0].Definition
	delete(mirrors, "ha-mode")
	w.move(0)
	w.settle()
	mirrors["ha-mode"] = "all"
	if w.step(); len(w.last.Link) != 1 || !w.last.Link[0].Mirrored {
		t.Errorf("the links are %+v", w.last.Link)
	}
	w.settle()
}

func TestRelaysNeedNoOperatorPolicyUnlessOneLimitsThem(t *testing.T) {
	w := newWorld(t, true)
	old := w.on(Source)
	old.Capabilities.OperatorPoliciesLocked = true
	old.OperatorPolicies = []broker.Policy{{VHost: "/", Name: "cap", Pattern: "^b", ApplyTo: broker.ApplyToQueues,
		Definition: map[string]any{"max-length": int64(5)}}}
	w.move(0, 1)
	w.settle()
	w.expect("Target/Settled Source/Settled", "a.q:b>a a.q:old>a b.q:a>old b.q:b>old")
	if w.reports("operator policy cap on old sets max-length for classic queue b.q"); len(old.OperatorPolicies) != 1 {
		t.Errorf("the operator policies are %+v", old.OperatorPolicies)
	}
}

func TestNoMessageEntersAnOutboxThatAnOperatorPolicyLimits(t *testing.T) {
	w := newWorld(t, true)
	old := w.on(Source)
	w.on("a").Capabilities.ShovelsCancelOnFailover, w.cluster(Source).Shovelling, old.Capabilities.OperatorPoliciesLocked = false, true, true
	limit := []broker.Policy{{VHost: "/", Name: "cap", Pattern: "^warren", ApplyTo: broker.ApplyToQueues,
		Definition: map[string]any{"max-length": int64(5)}}}
	old.OperatorPolicies = limit
	w.move(0)
	w.settle()
	w.expect("Source/Settled Source/Settled", "a.q:a>old a.q:b>old b.q:a>old b.q:b>old")
	w.reports("operator policy cap on old sets max-length for quorum queue")

	old.OperatorPolicies = nil
	w.settle()
	old.OperatorPolicies = limit // a limit that is added later stops the intake
	w.settle()
	w.expect("Target/Settled Source/Settled", "a.q:b>a b.q:a>old b.q:b>old out:old>a")
}

func TestFederationIsRehearsedWhereTheSubscribersOfAClassCanBe(t *testing.T) {
	for _, c := range []struct {
		subscriberOn string
		allowed      bool
		runners      string
	}{{"a", false, ""}, {Source, false, "b b old old"}, {Source, true, "b b"}, {"b", false, "b b old old"}} {
		w := newWorld(t, true)
		for _, one := range w.Clusters {
			one.Federation = true
		}
		subscriber := durable("listener")
		subscriber.Exclusive = true
		on := w.on(c.subscriberOn)
		on.Queues, on.Bindings = append(on.Queues, subscriber), append(on.Bindings, bound("listener", "#"))
		if w.Rehearsal = (&rehearsal.State{}); c.allowed {
			w.Split.Spec.Classes[1].AllowSeparating = []v1alpha1.SplitSeparation{v1alpha1.SeparateSubscribers}
		}
		w.move(1)
		w.settle()
		var runners []string
		for _, trial := range w.last.Rehearse.Trials {
			if trial.Federation {
				runners = append(runners, trial.To.Name)
			}
		}
		if got := strings.Join(runners, " "); got != c.runners {
			t.Errorf("%+v: federation runs on %q", c, got)
		}
	}
}

func TestNoRehearsalPollsAStream(t *testing.T) {
	w := newWorld(t, true)
	w.Rehearsal, w.queue(Source, "a.q").Type = &rehearsal.State{}, broker.Stream
	w.move(0)
	if w.step(); !strings.Contains(rehearsed(w.last.Rehearse), ">old:quorum") {
		t.Errorf("it rehearses %s", rehearsed(w.last.Rehearse))
	}
}
