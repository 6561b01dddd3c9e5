package suggest

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/warren-mq/warren/internal/move/flow"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// sends adds a publisher whose messages each reach all of the queues, given as NAME or VHOST|NAME.
func (in *Input) sends(publisher string, rate float64, queues ...string) *Input {
	f := flow.Flow{Publisher: flow.Application{Name: publisher}, Messages: rate}
	for _, q := range input(queues...).Source.Has.Queues {
		f.Copies = append(f.Copies, flow.Copy{Queue: flow.Queue{VHost: q.VHost, Name: q.Name}, Messages: rate})
	}

	in.Source.Traffic = cmp.Or(in.Source.Traffic, &flow.Model{Seconds: 30})
	in.Source.Traffic.Flows = append(in.Source.Traffic.Flows, f)
	return in
}

// busy gives each queue a publisher of its own.
func (in *Input) busy(queues ...string) *Input {
	for _, name := range queues {
		in.sends(name, 1000, name)
	}
	return in
}

func TestClassesByLoad(t *testing.T) {
	skewed := []string{"a", "b", "c", "d"}
	for i := range 30 {
		skewed = append(skewed, fmt.Sprintf("%c.%d", 'x'+i%3, i))
	}

	for name, c := range map[string]struct {
		in             *Input
		classes, basis string
	}{
		"30 idle queues and 4 busy ones": {input(skewed...).busy("a", "b", "c", "d"), `a=^a$ b=^b$ c=^c$ rest=.*`, "gain of 4.00"},
		"one busy prefix":                {input("q.a", "q.b", "z").busy("q.a", "q.b"), `q-a=^q\.a$ rest=.*`, "gain of 2.00"},
		"whole vhosts":                   {input("v|a", "v|b", "w|a").busy("v|a", "w|a"), `v=v,.* rest=.*`, "gain of 2.00"},
		"two buses": {
			input("a", "b", "c", "d").sends("p", 500, "a", "c").sends("q", 500, "b", "d"), `a=^a$,^c$ rest=.*`, "gain of 2.00"},
		"a tenth crosses": {input("a", "b").busy("a", "b").sends("a", 111, "b").sends("b", 111, "a"), `b=^b$ rest=.*`, "gain of 1.45"},
		"retry queues by name": {
			input("a", "b", "retry.a", "retry.b").busy("a", "b", "retry.a", "retry.b"), `a=^a$,^retry\.a$ rest=.*`, "gain of 2.00"},
		"a delay queue": {
			input("a", "later").fanout("x", "a").argument("x-dead-letter-exchange", "x", "later").busy("a", "later"),
			"rest=.*", "kept together by dead-lettering"},
		"an error queue is no class": {input("a", "error").busy("a", "error"), "rest=.*", "No split would"},
		"one consumer":               {input("a", "b").consumes("c", "a", "b").busy("a", "b"), "rest=.*", "kept together by a connection"},
		"one bus":                    {input("a", "b", "c").sends("p", 500, "a", "b", "c"), "rest=.*", "The same publishers"},
		"one busy queue":             {input("a", "b").busy("a"), "rest=.*", `Queue "a" receives 100%`},
		"only temporary queues":      {input("a", "b").busy("amq.gen-1"), "rest=.*", "temporary"},
		"unknown publishers":         {input("a", "b").sends("", 500, "a").sends("", 500, "b"), "rest=.*", "could lose capacity"},
		"few unknown publishers":     {input("a", "b").busy("a", "b").sends("", 100, "a"), "a=^a$ rest=.*", "it can fall to 1."},
		"unknown ones in whole vhosts": {
			input("v|a", "w|a").sends("", 500, "v|a").sends("", 500, "w|a"), "v=v,.* rest=.*", "gain of 2.00. The templates"},
		"a light load":   {input("a", "b", "z").sends("p", 7, "a").sends("q", 7, "b"), "a=^a$ rest=.*", "would buy only isolation"},
		"a light bus":    {input("a", "b").sends("p", 7, "a", "b"), "a=^a$ b=^b$", "would buy only isolation"},
		"a modest bus":   {input("a", "b", "c").sends("p", 100, "a", "b", "c"), "rest=.*", "Keep one cluster"},
		"a small sample": {input("a", "b").sends("p", 7, "a").sends("q", 7, "b"), "a=^a$ rest=.*", "only 420 messages"},
		"a heavy load":   {input("a", "b").sends("p", 9000, "a").sends("q", 9000, "b"), "a=^a$ rest=.*", "A split would buy capacity"},
		"a heavy bus": {
			input("a", "b", "c").sends("p", 9000, "a", "b", "c"), "rest=.*", "each of its 3 nodes 3 CPUs for the sampled load, or 6 for twice"},
		"an idle broker": {input("a", "b").sends("p", 0, "a"), "a=^a$ b=^b$", "The load is unknown"},
		"an export":      {input("a", "b"), "a=^a$ b=^b$", "The load is unknown"},
	} {
		s, err := Make(*c.in)
		if got := strings.TrimSpace(summary(s)); err != nil || got != c.classes || !strings.Contains(s.Basis, c.basis) {
			t.Errorf("%s: got %q (%s), %v; want %q (%s)", name, got, s.Basis, err, c.classes, c.basis)
		}
	}
}

func TestTemplatesHaveHeadroom(t *testing.T) {
	in := input("a", "b").sends("p", 3400, "a").sends("q", 1000, "b")
	in.Source.Has.Queues[0].MessageBytes = new(int64(20 << 30))
	in.Upgrade = true

	s, err := Make(*in)
	for _, want := range []string{
		`{cpu: "3"}}, storage: {size: 40Gi}}`, `{cpu: "1"}}}`, "23% of the load; its backlog is unknown", "sized only for the sample",
	} {
		if err != nil || !strings.Contains(string(s.Manifest()), want) {
			t.Errorf("the manifest lacks %q: %v\n%s", want, err, s.Manifest())
		}
	}
}

func TestClassesForIsolationAloneAreSizedForTheirLoad(t *testing.T) {
	in := input("a", "b").sends("p", 6, "a", "b").sends("q", 12, "a")
	in.Source.Nodes = []broker.Node{{MemoryUsed: new(int64(100 << 20))}}

	s, err := Make(*in)
	manifest := string(s.Manifest())
	if err != nil || !strings.Contains(s.Basis, "follow vhosts and queue names") || strings.Count(manifest, `{cpu: "1", memory: 2Gi}`) != 2 {
		t.Fatalf("want two classes with 1 CPU and 2Gi: %v\n%s", err, manifest)
	}
	if a, b := s.Classes[0].Size.Share, s.Classes[1].Size.Share; a <= 2*b {
		t.Errorf("the classes have %.2f and %.2f of the load, and the first has three times the messages", a, b)
	}
}

func TestUnreplicatedQueuesSpreadTheirLoadOverTheNodes(t *testing.T) {
	for nodes, want := range map[int]int{1: 4, 3: 2} {
		in := input("a", "b", "c").sends("p", 4000, "a", "b", "c")
		in.Source.Nodes = make([]broker.Node, nodes)

		if s, err := Make(*in); err != nil || s.Classes[0].Size.CPUs != want {
			t.Errorf("with %d nodes, want %d CPUs: %v\n%s", nodes, want, err, s.Manifest())
		}
	}
}

func TestMemoryFollowsTheSource(t *testing.T) {
	in := input("a", "b").sends("p", 3000, "a").sends("q", 1000, "b")
	in.Source.Nodes = []broker.Node{{MemoryUsed: new(int64(4 << 30))}}

	// The first class has three quarters of the load, and the second has half of the queues.
	s, err := Make(*in)
	if err != nil || !strings.Contains(string(s.Manifest()), "memory: 10Gi") || s.Classes[1].Size.MemoryGiB != 7 {
		t.Errorf("want 10Gi and 7Gi: %v\n%s", err, s.Manifest())
	}
}

func TestEveryQueueHasItsClassUnderAnyLoad(t *testing.T) {
	word := rapid.SampledFrom([]string{"a", "abc", "B", "7", ".", "_", "retry", "ü"})
	name := rapid.Map(rapid.SliceOfN(word, 1, 4), func(words []string) string { return strings.Join(words, "") })

	rapid.Check(t, func(t *rapid.T) {
		names := rapid.SliceOfNDistinct(name, 1, 15, rapid.ID).Draw(t, "queues")
		in := input(names...)
		for i := range rapid.IntRange(1, 8).Draw(t, "publishers") {
			queues := rapid.SliceOfN(rapid.SampledFrom(names), 1, 2).Draw(t, "to")
			in.sends(fmt.Sprint(i), rapid.Float64Range(200, 900).Draw(t, "rate"), queues...)
		}

		s, err := Make(*in)
		if err != nil {
			t.Fatal(err)
		}
		checkClasses(t, in, s)
	})
}

func BenchmarkTenThousandBusyQueues(b *testing.B) {
	var names []string
	for i := range 10_000 {
		names = append(names, fmt.Sprintf("t%d.q%d", i%400, i))
	}
	in := input(names...).busy(names...)

	for b.Loop() {
		if s, err := Make(*in); err != nil || len(s.Classes) != in.MaxClasses {
			b.Fatal(s.Basis, err)
		}
	}
}
