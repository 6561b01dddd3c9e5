package suggest

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// input has queues given as NAME or VHOST|NAME.
func input(queues ...string) *Input {
	in := &Input{MaxClasses: 4, Consumers: map[split.Object][]broker.Consumer{}}
	for _, name := range queues {
		vhost := "/"
		if before, after, found := strings.Cut(name, "|"); found {
			vhost, name = before, after
		}
		in.Source.Has.Queues = append(in.Source.Has.Queues, broker.Queue{VHost: vhost, Name: name, Durable: true, Arguments: map[string]any{}})
	}
	return in
}

func (in *Input) fanout(exchange string, queues ...string) *Input {
	has := &in.Source.Has
	has.Exchanges = append(has.Exchanges, broker.Exchange{VHost: "/", Name: exchange, Type: "fanout"})
	for _, q := range queues {
		has.Bindings = append(has.Bindings, broker.Binding{VHost: "/", Source: exchange, Destination: q})
	}
	return in
}

func (in *Input) argument(key string, value any, queues ...string) *Input {
	for _, q := range in.Source.Has.Queues {
		if slices.Contains(queues, q.Name) {
			q.Arguments[key] = value
		}
	}
	return in
}

func (in *Input) consumes(connection string, queues ...string) *Input {
	for _, name := range queues {
		key := split.Object{VHost: "/", Name: name}
		in.Consumers[key] = append(in.Consumers[key], broker.Consumer{Connection: connection})
	}
	return in
}

func summary(s Suggestion) string {
	var parts []string
	for _, c := range s.Classes {
		parts = append(parts, c.Name+"="+strings.Join(slices.Concat(c.VHosts, c.Patterns), ","))
	}
	return strings.Join(append(parts, s.SharedQueues...), " ")
}

func TestMake(t *testing.T) {
	const dlx = "x-dead-letter-exchange"
	three := func(more ...string) *Input { return input(append(more, "a.1", "a.2", "b.1", "b.2", "c.1", "c.2")...) }
	for name, c := range map[string]struct {
		in   *Input
		want string
	}{
		"prefixes":                     {three(), `a=^a\. b=^b\. c=^c\.`},
		"other word ends":              {input("mail", "mail_out", "OrderNew", "OrderPaid", "job1", "job2"), `order=^Order[A-Z] job=^job[0-9] mail=^mail(_|$)`},
		"a common prefix":              {input("prod.a.1", "prod.a.2", "prod.b.1", "prod.b.2"), `prod-a=^prod\.a\. prod-b=^prod\.b\.`},
		"one prefix":                   {input("a.x", "a.y", "a.z"), `a=^a\.`},
		"too many":                     {three("d.1", "e.1"), `a=^a\. b=^b\. c=^c\. rest=.*`},
		"many alike":                   {input("a.1", "b.1", "c.1", "d.1", "e.1", "f.1", "g.1", "h.1"), `a=^a\.,^d\. b=^b\.,^e\. c=^c\.,^f\. rest=.*`},
		"vhosts":                       {input("x|q.a", "x|q.b", "y|q.c"), `x=x,.* y=y,.*`},
		"vhosts before names":          {input("x|a.1", "x|b.1", "y|a.2", "y|b.2"), `x=x,.* y=y,.*`},
		"one large vhost":              {three("x|a.3"), `a=/,^a\. b=/,^b\. c=/,^c\. x=x,.*`},
		"and no place left":            {three("d.1", "x|a.3"), `a=/,^a\. b=/,^b\. c=/,^c\. rest=.*`},
		"a temporary vhost":            {input("x|q", "y|q", "rpc|amq.gen-1"), `x=x,.* y=y,.* rpc=rpc,.*`},
		"a queue and its dead letters": {input("work", "dead").fanout("x", "dead").argument(dlx, "x", "work"), `dead=^dead$,^work$`},
		"dead letters with one prefix": {
			three("dlq.a", "dlq.b").fanout("xa", "dlq.a").fanout("xb", "dlq.b").argument(dlx, "xa", "a.1").argument(dlx, "xb", "b.1"),
			`a=^a\.,^dlq\.a$ b=^b\.,^dlq\.b$ c=^c\.`},
		"an exchange":      {three().fanout("x", "a.1", "c.1"), `a=^a\.,^c\. b=^b\.`},
		"a hub":            {three().fanout("x", "a.1", "b.1", "c.1"), `a=^a\. b=^b\. c=^c\.`},
		"a consumer first": {three().fanout("x", "a.1", "c.1").consumes("one", "b.1", "c.2"), `b=^b\.,^c\. a=^a\.`},
		"no connection":    {three().consumes("", "b.1", "c.2"), `a=^a\. b=^b\. c=^c\.`},
		"dead letters":     {three("dead").fanout("x", "dead").argument(dlx, "x", "b.1"), `b=^b\.,^dead$ a=^a\. c=^c\.`},
		"common dead letters": {
			three("dead").fanout("x", "dead").argument(dlx, "x", "a.1", "b.1"), `a=^a\.,^dead$ b=^b\. c=^c\. ^dead$`},
		// A copy of a work queue on another cluster would have no consumer.
		"delayed work is not shared": {
			three("work").fanout("x", "work").argument(dlx, "x", "a.1", "b.1").argument("x-message-ttl", int64(5), "a.1"),
			`a=^a\.,^b\.,^work$ c=^c\.`},
		"a consumed queue is not shared": {
			three("dead").fanout("x", "dead").argument(dlx, "x", "a.1", "b.1").consumes("one", "dead"), `a=^a\.,^b\.,^dead$ c=^c\.`},
	} {
		if s, err := Make(*c.in); err != nil || summary(s) != c.want {
			t.Errorf("%s: got %s (%v), want %s", name, summary(s), err, c.want)
		}
	}
	if _, err := Make(*input("amq.gen-1")); !errors.Is(err, ErrNoQueues) {
		t.Errorf("without queues: %v", err)
	}
}

func TestPatternsStayWithinTheSchema(t *testing.T) {
	for _, n := range []int{200, 5000} {
		var linked, others []string
		for i := range n {
			linked, others = append(linked, fmt.Sprintf("q%d", i)), append(others, fmt.Sprintf("other.%d", i))
		}
		in := input(slices.Concat(linked, others)...).fanout("x", linked...)
		s, err := Make(*in)
		if err != nil || len(s.Classes) != 2 {
			t.Fatalf("%d classes, %v", len(s.Classes), err)
		}
		checkClasses(t, in, s)
	}
}

// checkClasses assigns queues as the planner does, and compares that with the suggestion.
func checkClasses(t rapid.TB, in *Input, s Suggestion) {
	left := slices.Clone(in.Source.Has.Queues)
	for _, c := range s.Classes {
		before := len(left)
		for _, pattern := range c.Patterns {
			if len(c.Patterns) > maxPatterns || len(pattern) > maxPatternLength {
				t.Fatalf("class %s has %d patterns, one of %d bytes", c.Name, len(c.Patterns), len(pattern))
			}
			matcher := topology.NewMatcher(pattern)
			left = slices.DeleteFunc(left, func(q broker.Queue) bool {
				matches, known := matcher.Match(q.Name)
				if !known {
					t.Fatalf("it is unknown whether %q matches %q", pattern, q.Name)
				}
				return matches
			})
		}
		if before-len(left) != c.Queues {
			t.Fatalf("class %+v matches %d queues", c, before-len(left))
		}
	}
	if len(left) > 0 || len(s.Classes) > in.MaxClasses {
		t.Fatalf("%d classes leave %v", len(s.Classes), left)
	}
}

func TestEveryQueueHasItsClassInAnyOrder(t *testing.T) {
	word := rapid.SampledFrom([]string{"a", "abc", "B", "7", ".", "-", ":", " ", "_", "ü", `\p`, "{,", "(*", "[", "$", "'", "\x1b"})
	name := rapid.Map(rapid.SliceOfN(word, 1, 5), func(words []string) string { return strings.Join(words, "") })
	rapid.Check(t, func(t *rapid.T) {
		names := rapid.SliceOfNDistinct(name, 1, 30, rapid.ID).Draw(t, "queues")
		in := input(names...)
		in.MaxClasses = rapid.IntRange(2, 8).Draw(t, "classes")
		for i := range rapid.IntRange(0, 5).Draw(t, "exchanges") {
			some := rapid.SliceOfN(rapid.SampledFrom(names), 0, 4)
			in.fanout(fmt.Sprint(i), some.Draw(t, "bound")...).argument("x-dead-letter-exchange", fmt.Sprint(i), some.Draw(t, "senders")...)
		}
		s, err := Make(*in)
		if err != nil {
			t.Fatal(err)
		}
		checkClasses(t, in, s)
		slices.Reverse(in.Source.Has.Queues)
		slices.Reverse(in.Source.Has.Exchanges)
		slices.Reverse(in.Source.Has.Bindings)
		if reversed, _ := Make(*in); !reflect.DeepEqual(s, reversed) {
			t.Fatalf("%+v, and in reverse order %+v", s, reversed)
		}
	})
}
