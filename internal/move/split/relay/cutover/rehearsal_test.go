package cutover_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/link/rehearsal"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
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
	w := relaytest.New(t, true)
	w.Rehearsal = &rehearsal.State{}
	if w.Step(); w.Last.Rehearse != nil {
		t.Fatalf("no class moves, and it rehearses %+v", w.Last.Rehearse)
	}
	w.Move(0, 1)
	w.Step()
	const want = "a:quorum>old:classic b:quorum>a:quorum b:quorum>old:classic old:classic>a:quorum+mirrored"
	if got := rehearsed(w.Last.Rehearse); got != want || w.Last.Rehearse.Subject != "the cutover of class a" {
		t.Fatalf("it rehearses %s: %s", w.Last.Rehearse.Subject, got)
	}
	w.Rehearsal.Begin(*w.Last.Rehearse, w.Now)
	w.Rehearsal.End("the broker refused", w.Now)
	if w.Step(); w.Last.Rehearse != nil || !strings.Contains(w.Last.RehearsalFailure, "the broker refused") {
		t.Fatalf("after a failure: %+v, %q", w.Last.Rehearse, w.Last.RehearsalFailure)
	}
	w.Pass(10 * time.Minute)
	w.Expect("Source/Settled Source/Settled", "a.q:a>old a.q:b>old b.q:a>old b.q:b>old")
	w.Rehearsal.Begin(*w.Last.Rehearse, w.Now)
	w.Rehearsal.End("", w.Now)
	w.Pass(5 * time.Minute)
	w.Expect("Target/Settled Source/Settled", "a.q:b>a a.q:old>a b.q:a>old b.q:b>old")
	w.Reports("the rehearsal of the cutover of class b")

	w.Split.Spec.Classes[0].RollBack = true // a rollback waits for no rehearsal
	w.Settle()
	w.Expect("Source/Settled Source/Settled", "a.q:a>old a.q:b>old b.q:a>old b.q:b>old")
}

func TestFederationIsRehearsedWhereTheSubscribersOfAClassCanBe(t *testing.T) {
	for _, c := range []struct {
		subscriberOn string
		allowed      bool
		runners      string
	}{{"a", false, ""}, {relay.Source, false, "b b old old"}, {relay.Source, true, "b b"}, {"b", false, "b b old old"}} {
		w := relaytest.New(t, true)
		for _, one := range w.Clusters {
			one.Federation = true
		}
		subscriber := relaytest.Durable("listener")
		subscriber.Exclusive = true
		on := w.On(c.subscriberOn)
		on.Queues, on.Bindings = append(on.Queues, subscriber), append(on.Bindings, relaytest.Bound("listener", "#"))
		if w.Rehearsal = (&rehearsal.State{}); c.allowed {
			w.Split.Spec.Classes[1].AllowSeparating = []v1alpha1.SplitSeparation{v1alpha1.SeparateSubscribers}
		}
		w.Move(1)
		w.Settle()
		var runners []string
		for _, trial := range w.Last.Rehearse.Trials {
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
	w := relaytest.New(t, true)
	w.Rehearsal, w.Queue(relay.Source, "a.q").Type = &rehearsal.State{}, broker.Stream
	w.Move(0)
	if w.Step(); !strings.Contains(rehearsed(w.Last.Rehearse), ">old:quorum") {
		t.Errorf("it rehearses %s", rehearsed(w.Last.Rehearse))
	}
}

func TestAnOutboxIsRehearsedWithItsIntake(t *testing.T) {
	w := relaytest.New(t, true)
	w.Rehearsal = &rehearsal.State{}
	w.Cluster(relay.Source).Shovelling = true
	w.On("a").Capabilities.ShovelsCancelOnFailover = false
	w.Move(0)
	w.Step()

	if got := rehearsed(w.Last.Rehearse); !strings.Contains(got, "old:classic>old:quorum+mirrored old:quorum>a:quorum") {
		t.Errorf("it rehearses %s", got)
	}
}

func TestThePlanIsRehearsedWithOperatorPoliciesAndAWaiverForTheSource(t *testing.T) {
	w := relaytest.New(t, true)
	w.Rehearsal = &rehearsal.State{}
	w.Split.Status.Classes = nil
	w.On(relay.Source).Exchanges = w.On(relay.Source).Exchanges[:1]
	clear(w.On("a").Shovels)
	clear(w.On("b").Shovels)
	w.Declare(relay.Source, "without-a-class")
	w.Cluster(relay.Source).Federation = true
	w.Subscribe(relay.Source, "listener", "#")

	w.Step()

	trials := w.Last.Rehearse.Trials
	if !slices.ContainsFunc(trials, func(trial rehearsal.Trial) bool { return strings.Contains(trial.Waiver, "allowSeparating") }) {
		t.Errorf("no trial has a waiver: %+v", trials)
	}
	for _, trial := range trials {
		if !trial.Federation && len(trial.From.Operator) == 0 {
			t.Errorf("a relay is tried without its operator policy: %+v", trial)
		}
	}
}
