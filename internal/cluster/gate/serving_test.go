package gate

import (
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestAnUnreadyNodeThatServesGoesThroughTheGate(t *testing.T) {
	full := func(f *Facts) {
		for i := range f.Pods {
			p := &f.Pods[i]
			p.Latest, p.Ready, p.Runs, p.Started, p.Broken = false, false, true, true, "not ready for more than 10 minutes"
		}
	}
	back := func(f *Facts, i int) {
		f.Pods[i] = Pod{Name: f.Pods[i].Name, Node: f.Pods[i].Node, Latest: true, Ready: true, Started: true}
	}
	for _, c := range []struct {
		name string
		edit func(*Facts)
		verb Verb
		pod  string
		says string
	}{
		{"the first", func(*Facts) {}, Replace, "runtime-2", "is not quorum-critical"},
		{"no second while the first stops", func(f *Facts) { f.Pods[2].Stopping = true }, Wait, "runtime-2", "it is terminating"},
		{"no second while the first is missing", func(f *Facts) { f.Pods = f.Pods[:2] }, Wait, "", "2 of 3 pods exist"},
		{"no second while the first starts", func(f *Facts) { back(f, 2); f.Pods[2].Ready = false }, Wait, "runtime-2", "not ready yet"},
		{"the second when the first is back", func(f *Facts) { back(f, 2) }, Replace, "runtime-1", "is not quorum-critical"},
		{"before a ready one", func(f *Facts) { f.Pods[2].Ready, f.Pods[2].Broken = true, "" }, Replace, "runtime-1", ""},
		{"none while the broker is unreachable", func(f *Facts) { f.Nodes, f.BrokerSilent = nil, "timed out" }, Wait, "", "timed out"},
		{"none that a queue needs", func(f *Facts) {
			f.Queues = []broker.Queue{quorum("orders", []string{"n0", "n1", "n2"}, []string{"n1", "n2"})}
		}, Wait, "runtime-2", "is quorum-critical for"},
		{"an unready node is not believed about the others", func(f *Facts) {
			f.Nodes[1].Running = false
		}, Wait, "", "reports node n1 as down"},
		{"a ready node is", func(f *Facts) { back(f, 2); f.Nodes[0].Running = false }, Replace, "runtime-0", "cannot run"},
		{"one whose startup probe fails while its node runs", func(f *Facts) {
			f.Pods[0].Started = false
		}, Replace, "runtime-2", "is not quorum-critical"},
	} {
		if d := Next(rolling(full, c.edit)); d.Verb != c.verb || d.Pod != c.pod || !strings.Contains(d.Why, c.says) {
			t.Errorf("%s: %+v", c.name, d)
		}
	}
}
