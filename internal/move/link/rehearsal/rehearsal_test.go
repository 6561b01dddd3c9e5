package rehearsal

import (
	"fmt"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

var prefix = PrefixOf("ClusterSplit", "n", "s")

func plain(cluster string) End { return Plain(cluster, cluster, broker.Classic, broker.Capabilities{}) }

func TestEveryScratchObjectIsFoundAgainAndPassesNoMessageOn(t *testing.T) {
	from := plain("a")
	from.Policy = map[string]any{"ha-mode": "all", "dead-letter-exchange": "dlx", "federation-upstream-set": "all"}
	from.Operator = map[string]any{"max-length-bytes": 1}
	for _, federation := range []bool{false, true} {
		trial := prefix.Trial(from, plain("b"), link.Link{VHost: "/"}, federation)
		here, there := trial.Scratch()
		var v topology.Vhost
		for _, a := range append(here, there...) {
			switch a.Verb {
			case broker.DeclareQueue:
				v.Queues = append(v.Queues, a.Queue)
			case broker.DeclareExchange:
				v.Exchanges = append(v.Exchanges, a.Exchange)
			case broker.PutPolicy, broker.PutOperatorPolicy:
				v.Policies = append(v.Policies, a.Policy)
			}
			if d := a.Policy.Definition; d["dead-letter-exchange"] != nil || d["federation-upstream-set"] != nil {
				t.Errorf("policy %+v would pass the message on", a.Policy)
			}
		}
		all := len(v.Queues) + len(v.Exchanges) + len(v.Policies)
		if found := len(prefix.Leftovers(&v)); found != all || len(PrefixOf("QueueMigration", "n", "s").Leftovers(&v)) > 0 {
			t.Errorf("%d of %d objects are found", found, all)
		}
		if name := trial.Link.Name; ownership.OfName(name) != ownership.Split || !prefix.Owns("federation: "+name+" -> x") {
			t.Errorf("%s would count as an application's", name)
		}
	}
}

func TestTrialsRunInBoundedSteps(t *testing.T) {
	var script Script
	for range 2 {
		for i := range 30 {
			for _, to := range []string{"a", "b", "c", "d", "e", "old"} {
				script.Add(prefix.Trial(plain("old"), plain(to), link.Link{VHost: fmt.Sprint(i)}, false))
			}
		}
	}
	var s State
	tried := 0
	for s.Begin(script, time.Time{}); s.Active(); s.Running = nil {
		s.Take(time.Time{})
		onOld := map[string]int{}
		for _, trial := range s.Running {
			if onOld[trial.Link.VHost]++; onOld[trial.Link.VHost] > PerCluster || len(s.Running) > mostAtOnce {
				t.Fatalf("%d trials run at once: %v", len(s.Running), onOld)
			}
		}
		if tried += len(s.Running); len(s.Places["old"]) != len(onOld) {
			t.Fatalf("the places are %v", s.Places)
		}
	}
	if tried != 180 {
		t.Errorf("%d trials ran", tried)
	}
}

func TestAVerdictHoldsForOneSubjectAndForAWhile(t *testing.T) {
	now, script := time.Now(), Script{Subject: "a", Trials: []Trial{{}}}
	var s State
	expect := func(subject string, after time.Duration, waits, due, failed bool) {
		t.Helper()
		if v := s.Judge(subject, now.Add(after)); (v.WaitsFor != "") != waits || v.Due != due || (v.Failure != "") != failed {
			t.Errorf("the verdict is %+v", v)
		}
	}
	expect("a", 0, true, true, false)
	s.Begin(script, now)
	expect("a", 0, true, false, false)
	s.End("refused", now)
	expect("a", 0, true, false, true)
	expect("a", retryAfter, true, true, true)
	s.Begin(script, now)
	expect("a", retryAfter, true, false, true)
	s.End("", now)
	expect("a", 0, false, false, false)
	expect("b", 0, true, true, false)
	expect("a", validFor, true, true, false)
}
