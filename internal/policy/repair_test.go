package policy

import (
	"strings"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

func TestDigestIsOfWhatIsAskedOfABroker(t *testing.T) {
	p := queuePolicy(v1alpha1.ReplicationNone, limits(v1alpha1.QueueLimits{MaxLength: ptr(int64(10))}))
	for name, c := range map[string]struct {
		edit edit
		same bool
	}{
		"consent":  {accept("loss"), true},
		"rollout":  {rollout, true},
		"pause":    {func(p *v1alpha1.QueuePolicy) { p.Spec.Paused = true }, true},
		"clusters": {func(p *v1alpha1.QueuePolicy) { p.Spec.ClusterRef = nil }, true},
		"pattern":  {pattern("^other"), false},
		"priority": {func(p *v1alpha1.QueuePolicy) { p.Spec.Priority++ }, false},
		"limit":    {limits(v1alpha1.QueueLimits{MaxLength: ptr(int64(11))}), false},
	} {
		other := p.DeepCopy()
		c.edit(other)
		if same := Digest(p) == Digest(other); same != c.same {
			t.Errorf("another %s: the digest is the same: %v", name, same)
		}
	}
}

// What was in force once is put back without consent, but for what would drop messages that are there now.
func TestWhatARepairWaitsFor(t *testing.T) {
	const none = v1alpha1.ReplicationNone
	length := limits(v1alpha1.QueueLimits{MaxLength: ptr(int64(10))})
	dropping := limits(v1alpha1.QueueLimits{MaxLength: ptr(int64(10)), Overflow: v1alpha1.DropHead})
	ready := func(n int64) func(*broker.Queue) { return func(q *broker.Queue) { q.Ready = &n } }
	below := broker.Policy{Name: "below", Pattern: ".", ApplyTo: broker.ApplyToQueues, Priority: -1, Definition: map[string]any{"max-length": int64(5)}}
	wide := broker.Policy{Name: "orders", Pattern: ".", ApplyTo: broker.ApplyToQueues, Definition: map[string]any{"queue-version": int64(2)}}
	edited := vhostOf(t, "4.3.6", held("billing", broker.Classic, 99, under("orders", wide.Definition)))
	edited.Policies = []broker.Policy{below, wide}
	for _, c := range []struct {
		name    string
		policy  *v1alpha1.QueuePolicy
		vhost   topology.Vhost
		waits   bool
		refused string
		warns   string
	}{
		{"publishers are refused at the limit", queuePolicy(none, length), vhostOf(t, "4.3.6", held("orders.1", broker.Classic, 99)), false, "", "publishes would be rejected"},
		{"the oldest are dropped", queuePolicy(none, dropping), vhostOf(t, "4.3.6", held("orders.1", broker.Classic, 99)), true, "", "drop-head"},
		{"nothing is above it", queuePolicy(none, dropping), vhostOf(t, "4.3.6", held("orders.1", broker.Classic, 10)), false, "", "drop-head"},
		{"what is above it is with consumers", queuePolicy(none, dropping), vhostOf(t, "4.3.6", held("orders.1", broker.Classic, 12, ready(10))), false, "", "drop-head"},
		{"nobody knows", queuePolicy(none, dropping), vhostOf(t, "4.3.6", held("orders.1", broker.Classic, 0, uncounted)), true, "", "does not report the size"},
		{"accepted", queuePolicy(none, dropping, accept("loss")), vhostOf(t, "4.3.6", held("orders.1", broker.Classic, 99)), false, "", ""},
		{"an argument of the queue drops the oldest", queuePolicy(none, length), vhostOf(t, "4.3.6", held("orders.1", broker.Classic, 99, argument("x-overflow", "drop-head"))), true, "", "x-overflow"},
		{"old segments of a stream", queuePolicy(none, definition(`{"max-age":"7D"}`), brokerOf(v1alpha1.TargetStreams)), vhostOf(t, "4.3.6", held("orders.s", broker.Stream, 99)), true, "", "max-age"},
		{"a queue goes to a policy that drops", queuePolicy(none, length), edited, false, `policy "below"`, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			want, err := Render(c.policy, c.vhost.Capabilities)
			if err != nil {
				t.Fatal(err)
			}
			got := DangersOfRepair(c.policy, want, c.vhost)
			if (got.Waits != nil) != c.waits {
				t.Errorf("waits for %+v", got.Waits)
			}
			if _, messages := reasons(got); len(got.Refusals) > 1 || (messages == "") != (c.refused == "") || !strings.Contains(messages, c.refused) {
				t.Errorf("refused: %q", messages)
			}
			if warnings := strings.Join(got.Warnings, "\n"); !strings.Contains(warnings, c.warns) || c.refused != "" && strings.Contains(warnings, c.refused) {
				t.Errorf("warnings %q", warnings)
			}
		})
	}
}

func TestWithoutLimits(t *testing.T) {
	of := func(pattern string, definition map[string]any) *broker.Policy {
		return &broker.Policy{Name: "orders", Pattern: pattern, ApplyTo: broker.ApplyToQueues, Definition: definition}
	}
	want := *of("^orders", map[string]any{"max-length": int64(10), "overflow": "drop-head", "expires": int64(9)})
	for name, c := range map[string]struct {
		have     *broker.Policy
		operator bool
		want     string
	}{
		"nothing is there":                {nil, false, "expires: 9, overflow: reject-publish"},
		"nothing of operators":            {nil, true, "expires: 9"},
		"somebody raised the limit":       {of("^orders", map[string]any{"max-length": int64(50)}), false, "expires: 9, max-length: 50"},
		"its limit is of other queues":    {of("^or", map[string]any{"max-length": int64(50)}), false, "expires: 9, overflow: reject-publish"},
		"somebody took all but that away": {of("^orders", map[string]any{"overflow": "drop-head"}), false, "expires: 9, overflow: drop-head"},
	} {
		if got := Describe(WithoutLimits(want, c.have, c.operator).Definition); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}
