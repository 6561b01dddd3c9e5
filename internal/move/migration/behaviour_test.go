package migration

import (
	"fmt"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

type table = map[string]any

func matchingAll(name string, priority int, definition table) broker.Policy {
	return broker.Policy{Name: name, Pattern: ".*", Priority: priority, Definition: broker.NormalizeDefinition(definition)}
}

// prepared decides until the first queue is blocked or needs no further policy. It returns the blocker or the policies.
func prepared(t *testing.T, in Input) (out string) {
	t.Helper()
	for range 4 {
		d, err := Next(in)
		if err != nil {
			t.Fatal(err)
		}
		if len(d.Blocked) > 0 {
			return d.Blocked[0].Why
		}
		in.Object.Status.Ledger = d.Ledger
		for _, a := range d.Prepare {
			switch a.Verb {
			case broker.PutPolicy:
				in.Target.Policies = putPolicy(in.Target.Policies, a.Policy)
			case broker.PutOperatorPolicy:
				in.Target.OperatorPolicies = putPolicy(in.Target.OperatorPolicies, a.Policy)
			default:
				continue
			}
			out += fmt.Sprintf("%s %d %v;", a.Verb, a.Policy.Priority, a.Policy.Definition)
		}
	}
	return out
}

func TestSettingsAreCarriedOverOrBlock(t *testing.T) {
	mirrored := matchingAll("ha", 5, table{"ha-mode": "all", "dead-letter-exchange": "dlx", "max-length": 1000})
	const unlimited, guard = "PutOperatorPolicy -1000 map[delivery-limit:-1];", "dead-letter-strategy:at-most-once"
	type policies = []broker.Policy
	for _, c := range []struct {
		name                      string
		inPlace                   bool
		source, target, operators policies
		want                      string
	}{
		{name: "only mirrors", inPlace: true, source: policies{matchingAll("ha", 0, table{"ha-mode": "all"})}},
		{name: "a policy for every type", inPlace: true, source: policies{matchingAll("p", 0, table{"max-length": 5})}},
		{name: "a policy with mirrors", inPlace: true, source: policies{mirrored},
			want: "PutPolicy 4 map[dead-letter-exchange:dlx " + guard + " max-length:1000];"},
		{name: "an outranked policy stays without effect", inPlace: true,
			source: policies{mirrored, matchingAll("p", 4, table{"message-ttl": 5})},
			want:   "PutPolicy 6 map[dead-letter-exchange:dlx " + guard + " max-length:1000];"},
		{name: "a policy for quorum queues adds dead-lettering", inPlace: true,
			source: policies{matchingAll("p", 0, table{"delivery-limit": 5, "dead-letter-exchange": "dlx"})}},
		{name: "a policy for quorum queues adds a TTL", inPlace: true,
			source: policies{matchingAll("p", 0, table{"delivery-limit": 5, "message-ttl": 5})}, want: "because of message-ttl 5"},
		{name: "an overflow that quorum queues lack", inPlace: true,
			source: policies{matchingAll("p", 0, table{"max-length": 5, "overflow": "reject-publish-dlx"})}, want: "reject-publish-dlx"},
		{name: "a tie", inPlace: true, want: "cannot determine which policy",
			source: policies{mirrored, matchingAll("a", 0, table{"max-length": 1}), matchingAll("b", 0, table{"max-length": 2})}},
		{name: "the default delivery limit", want: unlimited},
		{name: "a delivery limit on the target", target: policies{matchingAll("p", 0, table{"delivery-limit": 5})}},
		{name: "another operator policy", operators: policies{matchingAll("caps", 0, table{"max-in-memory-length": 5})},
			want: "in operator policy caps"},
		{name: "a target without policies", source: policies{mirrored},
			want: "PutPolicy 4 map[dead-letter-exchange:dlx max-length:1000];" + unlimited},
		{name: "a target with another policy", source: policies{mirrored}, target: policies{matchingAll("p", 0, table{"max-length": 1000})},
			want: "would lose dead-letter-exchange dlx"},
		{name: "a target that changes the routing key", source: policies{mirrored}, want: "routing keys of its dead-lettered messages",
			target: policies{matchingAll("p", 0, table{"max-length": 1000, "dead-letter-exchange": "dlx",
				"dead-letter-routing-key": "k"})}},
	} {
		t.Run(c.name, func(t *testing.T) {
			in := aboutToBegin(t, "q")
			in.Source.Policies, in.Target.Policies, in.Target.OperatorPolicies = c.source, c.target, c.operators
			if c.inPlace {
				in.Object.Spec.Target, in.Object.Spec.Approved, in.Target = v1alpha1.SplitSource{}, true, in.Source
			}
			got := prepared(t, in)
			if exact := c.want == "" || strings.HasPrefix(c.want, "Put"); (exact && got != c.want) || !strings.Contains(got, c.want) {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

// Only the broker can evaluate a lookahead. What it reports for the classic queue settles which policy the quorum queue gets.
func TestAPatternThatOnlyTheBrokerKnows(t *testing.T) {
	for _, reported := range []string{"", "caps"} {
		in := aboutToBegin(t, "q")
		in.Object.Spec.Target, in.Object.Spec.Approved, in.Target = v1alpha1.SplitSource{}, true, in.Source
		in.Source.Policies = []broker.Policy{{Name: "caps", Pattern: `^q(?!\.old)`, Definition: table{"max-length": int64(5)}}}
		in.Source.Queues[0].Policy = &reported
		if got := prepared(t, in); got != "" {
			t.Errorf("with policy %q: %s", reported, got)
		}
	}
}

// Dead letters and unroutable messages need their queues on the target before the first message is there.
func TestWhatTheBrokerRoutesOnward(t *testing.T) {
	scene := func(listed bool) Input {
		in := aboutToBegin(t, "q", "dead", "rest")
		in.Object.Spec.MaxInFlight = new(int32(1))
		in.Source.Queues[0].Arguments = table{"x-dead-letter-exchange": "dlx"}
		in.Source.Exchanges = []broker.Exchange{
			{Name: "ev", Type: "topic"}, {Name: "dlx", Type: "topic", Arguments: table{"alternate-exchange": "ae"}},
			{Name: "ae", Type: "fanout"},
		}
		in.Source.Bindings = []broker.Binding{
			{Source: "ev", Destination: "q", RoutingKey: "order.*"}, {Source: "dlx", Destination: "dead", RoutingKey: "order.paid"},
			{Source: "ae", Destination: "rest"},
		}
		if !listed {
			in.Object.Spec.Queues = in.Object.Spec.Queues[:2]
		}
		return in
	}
	if got := prepared(t, scene(false)); !strings.Contains(got, "dead-lettered messages of q go to queue rest") {
		t.Errorf("without the queue: %q", got)
	}
	owned := scene(false)
	owned.Object.OwnerReferences = []metav1.OwnerReference{{Kind: "Composite", Controller: new(true)}}
	if got := prepared(t, owned); !strings.Contains(got, "dead-lettered messages of q go to queue rest") {
		t.Errorf("with a controller that is no ClusterSplit: %q", got)
	}
	in := scene(true)
	in.Object.Status.Ledger = "P.."
	d, err := Next(in)
	declared := ""
	for _, a := range d.Prepare {
		if name := a.Queue.Name + a.Exchange.Name; name != "" {
			declared += name + " "
		}
	}
	if err != nil || d.Ledger != "P.." || declared != "q ev rest ae dead dlx " {
		t.Errorf("ledger %s, declared %q (%v)", d.Ledger, declared, err)
	}
}

func TestATargetThatRejectsDeclarationsBlocks(t *testing.T) {
	in := aboutToBegin(t, "q")
	in.Clients.Redeclaration = &broker.Redeclaration{Classic: true}
	in.Target.Capabilities = capabilities(t, "3.13.7")
	if got := prepared(t, in); !ChecksRedeclaration(in) ||
		!strings.Contains(got, "set the vhost's default queue type") {
		t.Errorf("got %q", got)
	}
	if in.Object.Status.Ledger = "P"; ChecksRedeclaration(in) {
		t.Error("a migration that has begun is checked")
	}
}

func TestAFailedChannelListingBlocksOnlyQueuesThatHaveNotBegun(t *testing.T) {
	in := aboutToBegin(t, "begun", "waiting")
	in.Object.Spec.Target, in.Object.Spec.Approved, in.Target = v1alpha1.SplitSource{}, true, in.Source
	in.Object.Status.Ledger, in.Clients.Unknown = "P.", "timeout"
	if d, err := Next(in); err != nil || d.Ledger != "P." || len(d.Blocked) != 1 || !strings.Contains(d.Blocked[0].Why, "timeout") {
		t.Errorf("ledger %s, blocked %v (%v)", d.Ledger, d.Blocked, err)
	}
}

// A queue of the same name on the target does not help the messages that the source's queue still holds.
func TestAnOldQueueStaysWhileMessagesCanExpireIntoIt(t *testing.T) {
	for held, want := range map[int64]string{0: "", 3: "retry"} {
		in := aboutToBegin(t, "work", "retry")
		retry := &in.Source.Queues[1]
		retry.Arguments = table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "work"}
		retry.State, retry.Messages, retry.Ready, retry.Unacknowledged = "running", &held, &held, new(int64)
		in.Target.Queues = in.Source.Queues
		p := pass{in: in, source: byName(in.Source), target: byName(in.Target)}
		if got := p.feeder("work"); got != want {
			t.Errorf("with %d messages in retry, work is fed by %q, want %q", held, got, want)
		}
	}
}

// A conversion waits for disk space that others need first.
func TestConversionsShareTheDisk(t *testing.T) {
	in := aboutToBegin(t, "a", "b", "c")
	in.Object.Spec.Target, in.Object.Spec.Approved, in.Target, in.FreeDisk = v1alpha1.SplitSource{}, true, in.Source, new(int64(3<<20))
	for i := range 2 {
		in.Source.Queues[i].Messages, in.Source.Queues[i].MessageBytes = new(int64(1)), new(int64(1<<20))
	}
	if d, err := Next(in); err != nil || d.Ledger != "P.P" || len(d.Blocked) > 0 {
		t.Errorf("ledger %s, blocked %v (%v)", d.Ledger, d.Blocked, err)
	}
}

func TestAShortfallIsReported(t *testing.T) {
	for _, c := range []struct {
		name                     string
		holds, delivered, isDead int64
		want                     string
	}{
		{"all are there", 100, 0, 0, "[]"},
		{"consumed and dead-lettered", 50, 30, 20, "[]"},
		{"purged", 10, 30, 20, "[{q0 100 40}]"},
	} {
		in := aboutToBegin(t, "q0")
		in.Object.Spec.Target = v1alpha1.SplitSource{}
		in.Object.Status.Ledger, in.Object.Status.InFlight = "C", []v1alpha1.MovingQueue{{Name: "q0", Held: 100}}
		var d Decision
		for range 2 {
			in.Now = in.Now.Add(statisticsSettle)
			in.Source = emptying(in.Now, c.holds, c.isDead)
			q := &in.Source.Queues[0]
			q.Type, q.Delivered, q.Arguments = broker.Quorum, &c.delivered,
				table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "q1"}
			in.Target, in.Heard = in.Source, d.Heard
			d, _ = Next(in)
		}
		if got := fmt.Sprint(d.Shortfalls); d.Ledger != "M" || got != c.want {
			t.Errorf("%s: ledger %s, shortfalls %s", c.name, d.Ledger, got)
		}
	}
}
