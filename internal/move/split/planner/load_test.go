package planner

import (
	"slices"
	"testing"

	"github.com/warren-mq/warren/internal/move/flow"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

func TestTrafficGivesAGainAndServicesAndKeepsTheHash(t *testing.T) {
	s := newClientScene(t)
	s.Name = "shop"
	s.Classes[0].Service = true
	s.Classes[1].Service = true
	s.busy("consumer", "runtime.a")
	s.connect(broker.ClientConnection{Name: "publisher", Published: 9, DirectReplies: new(false)})
	unsampled := Make(s.Input)

	bus := flow.Flow{Publisher: flow.Application{VHost: "/", User: "app", Address: "10.0.0.1", Name: "publisher"}, Messages: 100}
	for _, name := range []string{"runtime.a", "worker.rpc", "worker.jobs"} {
		bus.Copies = append(bus.Copies, flow.Copy{Queue: flow.Queue{VHost: "/", Name: name}, Messages: 100})
	}
	s.Source.Traffic = &flow.Model{Flows: []flow.Flow{bus}}
	plan := Make(s.Input)

	if plan.Hash != unsampled.Hash || plan.Revision != unsampled.Revision {
		t.Error("the traffic has changed the hash or the revision")
	}
	firstNote := plan.Findings[slices.IndexFunc(plan.Findings, func(f split.Finding) bool { return f.Weight == split.Notes })]
	if plan.Load.Forecast.Gain >= 1 || firstNote.Code != split.LosesCapacity {
		t.Errorf("the forecast is %+v, and the first note %+v", plan.Load.Forecast, firstNote)
	}
	for i, want := range []string{"shop-runtime", "shop-worker"} {
		if got := plan.Applications.List[i]; !slices.Equal(got.Services, []string{want}) {
			t.Errorf("%s should use %q, want %s", got.Name, got.Services, want)
		}
	}

	s.Source.Traffic = &flow.Model{Seconds: 30}
	if load := Make(s.Input).Load; load.Forecast != nil || load.Unknown == "" {
		t.Errorf("without messages, the load is %+v", load)
	}
}

func TestAQueueMustFitOnOneNode(t *testing.T) {
	for name, c := range map[string]struct {
		mebibytes []int64
		want      split.Verdict
	}{
		"one large queue":            {[]int64{220}, split.TooLittle},
		"one queue on each node":     {[]int64{100, 100, 100}, split.Enough},
		"two queues on one of three": {[]int64{100, 100, 100, 100}, split.TooLittle},
	} {
		var source definitions.Document
		for i, size := range c.mebibytes {
			q := queue("runtime." + string(rune('a'+i)))
			q.Messages = new(int64(1))
			q.MessageBytes = new(size << 20)
			source.Queues = append(source.Queues, q)
		}

		in := two(t, source)
		in.Classes[0].QueueType = broker.Classic
		target := in.Targets[in.Classes[0].Target]
		target.Nodes = new(3)
		target.Disk = new(int64(200 << 20))
		in.Targets[in.Classes[0].Target] = target

		if disk := Make(in).Targets[0].Capacity[1]; disk.Verdict != c.want {
			t.Errorf("%s: got %s, want %s", name, disk.Verdict, c.want)
		}
	}
}

func TestUnknownPublishersGiveALowestGain(t *testing.T) {
	s := newClientScene(t)
	s.Source.Traffic = &flow.Model{Flows: []flow.Flow{
		flowTo(flow.Application{}, "runtime.a"), flowTo(flow.Application{}, "worker.jobs"),
	}}

	plan := Make(s.Input)
	if f := plan.Load.Forecast; f.Gain != 2 || f.LowestGain >= 1 || finding(plan, split.LosesCapacity) == "" {
		t.Errorf("the gain is %v to %v, and the note %q", f.LowestGain, f.Gain, finding(plan, split.LosesCapacity))
	}
}

func TestThePublisherOfAVHostThatMovesWholeGetsItsService(t *testing.T) {
	s := newClientScene(t)
	s.Name = "shop"
	s.Classes[0].Service = true
	s.Classes[0].Patterns = []string{".*"}
	s.Source.Has.Queues = []broker.Queue{queue("runtime.a")}
	s.connect(broker.ClientConnection{Name: "publisher", Published: 9, DirectReplies: new(false)})
	publisher := flow.Application{VHost: "/", User: "app", Address: "10.0.0.1", Name: "publisher"}
	s.Source.Traffic = &flow.Model{
		Flows:        []flow.Flow{flowTo(flow.Application{}, "runtime.a")},
		Applications: map[flow.Application]flow.Activity{publisher: {Published: broker.Known(50)}},
	}

	if got := Make(s.Input).Applications.List[0].Services; !slices.Equal(got, []string{"shop-runtime"}) {
		t.Errorf("the publisher should use %q", got)
	}
}

func flowTo(publisher flow.Application, queue string) flow.Flow {
	to := flow.Copy{Queue: flow.Queue{VHost: "/", Name: queue}, Messages: 100}
	return flow.Flow{Publisher: publisher, Messages: 100, Copies: []flow.Copy{to}}
}

func TestThePublisherOfATemporaryQueueFollowsItsConsumer(t *testing.T) {
	publisher := flow.Application{VHost: "/", User: "app", Address: "10.0.0.1", Name: "publisher"}
	temporary := flow.Queue{VHost: "/", Name: "amq.gen-1"}

	for want, consumes := range map[string][]flow.Queue{
		"worker": {temporary, {VHost: "/", Name: "worker.jobs"}},
		"":       {temporary},
	} {
		s := newClientScene(t)
		s.connect(broker.ClientConnection{Name: "publisher", Published: 9, DirectReplies: new(false)})
		s.Source.Traffic = &flow.Model{
			Flows:        []flow.Flow{flowTo(publisher, temporary.Name)},
			Applications: map[flow.Application]flow.Activity{{Name: "consumer"}: {Consumes: consumes}},
		}

		plan := Make(s.Input)
		if got := plan.Applications.List[0].Recommended; got != want || plan.Load.Forecast.Crossing != 0 {
			t.Errorf("the plan recommends %q with the forecast %+v, want %q", got, plan.Load.Forecast, want)
		}
	}
}

func TestAPublisherWithoutConfirmsCountsOnce(t *testing.T) {
	s := newClientScene(t)
	s.Classes[0].Service = true
	s.Classes[1].Service = true
	s.busy("first", "runtime.a")
	s.busy("second", "worker.jobs")
	s.connect(broker.ClientConnection{Name: "publisher", Published: 9, Unconfirmed: true, DirectReplies: new(false)})

	if got := finding(Make(s.Input), split.PublishersUnconfirmed); got != "publisher (user app at 10.0.0.1)" {
		t.Errorf("the note names %q", got)
	}
}
