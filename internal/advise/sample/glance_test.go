package sample_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/advise"
	"github.com/warren-mq/warren/internal/advise/advisetest"
	"github.com/warren-mq/warren/internal/advise/sample"
)

func TestGlanceIsBounded(t *testing.T) {
	l := &large{T: t, sizes: map[string]int{"queues": 20_000, "connections": 10_000, "channels": 10_000}, requests: map[string]int{}}
	o, err := l.sampler().Glance(t.Context(), advise.Reading{})
	if err != nil {
		t.Fatal(err)
	}
	want := map[string]int{"queues": 4, "policies": 1, "parameters": 1, "shovels": 1, "federation-links": 1}
	if !maps.Equal(l.requests, want) || len(o.After.Queues) != sample.GlanceQueues {
		t.Errorf("%d queues by the requests %v, want %v", len(o.After.Queues), l.requests, want)
	}
}

// On the answers of real brokers, two Glances find what the full sample finds with the same rules, and nothing else.
func TestGlancesAgreeWithTheFullSample(t *testing.T) {
	for _, version := range advisetest.Versions {
		for scene, some := range map[string][]string{"healthy": nil, "applications": {"polling", "prefetch-one", "unbounded-backlog", "unroutable"}} {
			full := advisetest.Rules(advise.Evaluate(advisetest.Load(t, version, scene).Observe(t), advise.Target{}))
			recording := advisetest.Load(t, version, scene)
			once := slices.DeleteFunc(slices.Clone(recording.Answers), func(a advisetest.Answer) bool {
				return !slices.Contains([]string{"consumer", "policies"}, a.Request[:min(len(a.Request), 8)])
			})
			recording.Answers = append(recording.Answers, once...) // the full sample reads these only once
			sampler := recording.Replay()
			first, err := sampler.Glance(t.Context(), advise.Reading{})
			if err != nil {
				t.Fatal(err)
			}
			for _, request := range []string{"overview", "nodes"} { // those of the middle of the sample
				i := slices.IndexFunc(recording.Answers, func(a advisetest.Answer) bool { return strings.HasPrefix(a.Request, request) })
				recording.Answers = slices.Delete(recording.Answers, i, i+1)
			}
			second, err := sampler.Glance(t.Context(), sample.Counters(first.After))
			if err != nil {
				t.Fatal(err)
			}
			got := advisetest.Rules(advise.Evaluate(second, advise.Target{}))
			outside := func(list []string) func(string) bool {
				return func(rule string) bool { return !slices.Contains(list, rule) }
			}
			if slices.ContainsFunc(got, outside(full)) || slices.ContainsFunc(some, outside(got)) {
				t.Errorf("%s %s: got %v, want at least %v and at most %v", version, scene, got, some, full)
			}
		}
	}
}
