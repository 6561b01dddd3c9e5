package planner

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// Large is an export of a cluster with n queues that are made by a framework: each with a queue for its dead messages behind one
// exchange, in three vhosts, under policies of its teams. Every hundredth queue has priorities.
func large(n int) definitions.Document {
	var d definitions.Document
	classes := []string{"runtime", "worker", "analytics", "admin"}
	for v := range 3 {
		vhost := fmt.Sprintf("v%d", v)
		d.Exchanges = append(d.Exchanges, broker.Exchange{VHost: vhost, Name: "dlx", Type: "direct", Durable: true})
		for _, class := range classes {
			d.Exchanges = append(d.Exchanges, broker.Exchange{VHost: vhost, Name: class, Type: "topic", Durable: true})
		}
		for team := range 50 {
			d.Policies = append(d.Policies, broker.Policy{VHost: vhost, Name: fmt.Sprintf("team-%d", team), Priority: 1,
				Pattern: fmt.Sprintf(`^(%s|%s)\.team%d\.`, classes[team%4], classes[(team+1)%4], team), Definition: map[string]any{"ha-mode": "exactly", "ha-params": int64(2)}})
		}
		d.Policies = append(d.Policies, broker.Policy{VHost: vhost, Name: "all", Pattern: ".*", Definition: map[string]any{"ha-mode": "all"}})
	}
	for i := range n / 2 {
		vhost, class := fmt.Sprintf("v%d", i%3), classes[i%4]
		name := fmt.Sprintf("%s.team%d.queue-%d", class, i%50, i)
		arguments := map[string]any{"x-dead-letter-exchange": "dlx", "x-dead-letter-routing-key": name}
		if i%50 == 0 {
			arguments["x-max-priority"] = int64(10)
		}
		d.Queues = append(d.Queues, broker.Queue{VHost: vhost, Name: name, Durable: true, Arguments: arguments}, broker.Queue{VHost: vhost, Name: name + ".dead", Durable: true})
		d.Bindings = append(d.Bindings,
			broker.Binding{VHost: vhost, Source: class, Destination: name, RoutingKey: fmt.Sprintf("k%d.*", i)},
			broker.Binding{VHost: vhost, Source: "dlx", Destination: name + ".dead", RoutingKey: name})
	}
	return d
}

// Fifty thousand queues are no trouble. What counts is the plan; how long it took is only told.
func TestFiftyThousandQueues(t *testing.T) {
	const n = 50_000
	in := two(t, large(n))
	in.Classes = nil
	for _, name := range []string{"runtime", "worker", "analytics", "admin"} {
		in.Classes = append(in.Classes, split.Class{Name: name, Patterns: []string{"^" + name + `\.`}, Target: name, QueueType: broker.Quorum})
		in.Targets[name] = split.Target{Name: name, Capabilities: capabilities(t, "4.3.6")}
	}
	begun := time.Now()
	p := Make(in)
	t.Logf("%d queues and %d bindings planned in %s", n, len(in.Source.Has.Bindings), time.Since(begun).Round(time.Millisecond))
	// The work queues are too many behind one exchange. Their dead-letter queues move.
	if p.Totals.Queues != n || p.Totals.Blocked != n/2 || p.Totals.Move != n/2 || p.Totals.Retyped != n/2 {
		t.Errorf("totals are %+v", p.Totals)
	}
	bindings := 0
	for i, target := range p.Targets {
		bindings += len(target.Bindings)
		if target.Queues != n/8 {
			t.Errorf("%s gets %d queues", p.Targets[i].Name, target.Queues)
		}
	}
	if bindings != n {
		t.Errorf("the targets get %d bindings in all", bindings)
	}
	if got := codes(p, split.Blocks); !strings.HasPrefix(got, "TooManyTogether") {
		t.Errorf("blockers: %s", got)
	}
	if got := codes(p, split.Notes); !strings.Contains(got, "UnsupportedArgument") {
		t.Errorf("notes: %s", got)
	}
}

func BenchmarkFiftyThousandQueues(b *testing.B) {
	in := two(b, large(50_000))
	in.Classes[0].Patterns, in.Classes[1].Patterns = []string{`^(runtime|worker)\.`}, []string{".*"}
	b.ReportAllocs()
	for b.Loop() {
		Make(in)
	}
}
