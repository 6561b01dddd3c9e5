package advise_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/advise"
	"github.com/warren-mq/warren/internal/advise/advisetest"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
	"github.com/warren-mq/warren/test/golden"
)

// vhostOf is the default vhost of an observation, as the operator would see it.
func vhostOf(o *advise.Observation) topology.Vhost {
	v := topology.Vhost{Name: "/", Capabilities: o.Capabilities, RunningNodes: 3, Policies: o.Policies, Bindings: o.Bindings, Counted: true}
	for _, q := range o.After.Queues {
		v.Queues = append(v.Queues, broker.Queue{
			VHost: q.VHost, Name: q.Name, Type: q.Type, Durable: q.Durable, Arguments: q.Arguments, State: q.State, Policy: &q.Policy,
			OperatorPolicy: new(""), EffectiveDefinition: q.Definition, Messages: new(int64(q.Messages.Value)),
		})
	}
	for _, e := range o.After.Exchanges {
		if e.VHost == "/" {
			v.Exchanges = append(v.Exchanges, broker.Exchange{VHost: e.VHost, Name: e.Name, Type: e.Type, Durable: true, Policy: &e.Policy})
		}
	}
	return v
}

// The operator applies each QueuePolicy as it is: it drops no message, and takes no key from a queue.
func TestOperatorAcceptsThePolicies(t *testing.T) {
	for _, version := range advisetest.Versions {
		o, accepted := advisetest.Load(t, version, "applications").Observe(t), 0
		for _, f := range advise.Evaluate(o, external).Findings {
			for document := range strings.SplitSeq(f.Remedy.Manifest, "---\n") {
				if !strings.Contains(document, "kind: QueuePolicy") {
					continue
				}
				var object v1alpha1.QueuePolicy
				golden.Stored(t, []byte(document), "../../config/crd/rabbitmq.warren.dev_queuepolicies.yaml", &object)
				rendered, err := policy.Render(&object, o.Capabilities)
				if err != nil {
					t.Fatalf("%s %s: %v", version, f.Rule, err)
				}
				refusals := policy.DangersOf(&object, rendered, vhostOf(o)).Refusals
				dead := policy.PlanDeadLetters(&object, rendered, vhostOf(o))
				if len(refusals) > 0 || len(dead.Refusals) > 0 {
					t.Errorf("%s %s: %v, %v\n%s", version, f.Rule, refusals, dead.Refusals, document)
				}
				accepted++
			}
		}
		if accepted < 6 {
			t.Errorf("%s: only %d QueuePolicies", version, accepted)
		}
	}
}

func TestRemedyKeepsTheKeysOfThePolicyItOverrides(t *testing.T) {
	o := advisetest.Load(t, v3, "applications").Observe(t)
	eachQueue("backlog", func(q *advise.Queue) { q.Policy = "ha-all" })(o, nil)
	manifest := finding(advise.Evaluate(o, external), "unbounded-backlog").Remedy.Manifest
	for _, want := range []string{"priority: 4", "ha-mode: all", "dead-letter-exchange: dlx", "acceptMirrorAll: true",
		"overflow: RejectPublish"} {
		if !strings.Contains(manifest, want) {
			t.Errorf("no %q in\n%s", want, manifest)
		}
	}

	o.Policies = nil // deleted since the queues were read
	if manifest := finding(advise.Evaluate(o, external), "unbounded-backlog").Remedy.Manifest; manifest != "" {
		t.Errorf("a manifest overrides a policy whose keys are unknown:\n%s", manifest)
	}
}

func TestClassNamesBecomeLabels(t *testing.T) {
	o := advisetest.Load(t, v4, "healthy").Observe(t)
	histories([]float64{100, 100, 100, 100, 100, 100}, []float64{0, 0, 900, 0, 0, 0})(o, nil)
	var split v1alpha1.ClusterSplit
	manifest := finding(advise.Evaluate(o, external), "mixed-classes").Remedy.Manifest
	golden.Stored(t, []byte(manifest), "../../config/crd/rabbitmq.warren.dev_clustersplits.yaml", &split)
	class := split.Spec.Classes[0]
	moves, _ := topology.NewMatcher(class.Queues[0]).Match("Class 1 (x).q")
	stays, _ := topology.NewMatcher(class.Queues[0]).Match("Class 1 (x)y.q")
	if !strings.HasPrefix(class.Name, "class-") || !moves || stays || split.Spec.ApprovedPlan != "" {
		t.Errorf("got\n%s", manifest)
	}
}

func TestNoLimitIsProposedForADeadLetterQueue(t *testing.T) {
	o := advisetest.Load(t, v4, "applications").Observe(t)
	o.Bindings = append(o.Bindings, broker.Binding{VHost: "/", Source: "dlx", Destination: "backlog"})
	if manifest := finding(advise.Evaluate(o, external), "unbounded-backlog").Remedy.Manifest; manifest != "" {
		t.Errorf("got\n%s", manifest)
	}
}

// RabbitMQ does not define which of two policies of equal priority applies.
func TestMirrorRemedyAvoidsAnEqualPriority(t *testing.T) {
	o := advisetest.Load(t, v3, "applications").Observe(t)
	o.Policies = append(o.Policies, broker.Policy{VHost: "/", Name: "special", Pattern: "special$", Priority: 4})
	o.After.Queues = append(o.After.Queues, advise.Queue{VHost: "/", Name: "mirrored.special", Policy: "special"})
	manifest := finding(advise.Evaluate(o, external), "mirror-all").Remedy.Manifest
	if !strings.Contains(manifest, `pattern: ^(?:\Qmirrored.jobs\E)\z`) || !strings.Contains(manifest, "mode: HATwo") {
		t.Errorf("got\n%s", manifest)
	}
}

func TestNoLimitIsProposedForDeadLettersThatAQueueHolds(t *testing.T) {
	o := advisetest.Load(t, v4, "applications").Observe(t)
	eachQueue("lost.", func(q *advise.Queue) { q.Arguments["x-dead-letter-strategy"] = "at-least-once" })(o, nil)
	if manifest := finding(advise.Evaluate(o, external), "dead-letters-unroutable").Remedy.Manifest; manifest != "" {
		t.Errorf("got\n%s", manifest)
	}
}

func TestLargeMessagesGetALimitOfBytes(t *testing.T) {
	o := advisetest.Load(t, v4, "applications").Observe(t)
	eachQueue("backlog", func(q *advise.Queue) { q.Bytes = broker.Known(1 << 30) })(o, nil)
	eachNode(func(n *advise.Node) { n.DiskFree, n.DiskFreeLimit = broker.Known(9<<30), broker.Known(1<<30) })(o, nil)
	if manifest := finding(advise.Evaluate(o, external), "unbounded-backlog").Remedy.Manifest; !strings.Contains(manifest, "Bytes: 5Gi") {
		t.Errorf("got\n%s", manifest)
	}
}

func TestRemediesMindTheFirstQuorumQueueOfSmallNodes(t *testing.T) {
	for watermark, want := range map[float64]bool{400 << 20: true, 4 << 30: false} {
		o := advisetest.Load(t, v3, "applications").Observe(t)
		eachQueue("", func(q *advise.Queue) { q.Type = broker.Classic })(o, nil)
		eachNode(func(n *advise.Node) { n.MemoryLimit = broker.Known(watermark) })(o, nil)
		result := advise.Evaluate(o, external)
		for rule, says := range map[string]string{
			"ttl-drops": "queueType: Classic", "dead-letters-unroutable": "queueType: Classic", "mirrored-queues": "wal_max_size_bytes",
		} {
			if remedy := finding(result, rule).Remedy; strings.Contains(remedy.Text+remedy.Manifest, says) != want {
				t.Errorf("with a watermark of %.0f, %s has the remedy %+v", watermark, rule, remedy)
			}
		}
	}
}

// RabbitMQ 3.10 drops what a link delivers to an unmirrored queue while its node is down, which blocks a plan.
func TestThePrintedSplitIsNotBlockedByUnmirroredQueues(t *testing.T) {
	for nodes, want := range map[int]string{1: "replicas: 1", 3: "First mirror these queues"} {
		o := advisetest.Load(t, v3, "applications").Observe(t)
		histories([]float64{100, 100, 100, 100, 100, 100}, []float64{0, 0, 900, 0, 0, 0})(o, nil)
		o.After.Nodes = slices.Repeat(o.After.Nodes[:1], nodes)
		for _, h := range o.Histories {
			o.After.Queues = append(o.After.Queues, advise.Queue{VHost: h.VHost, Name: h.Queue, Type: broker.Classic, Durable: true})
		}

		remedy := finding(advise.Evaluate(o, external), "mixed-classes").Remedy
		if !strings.Contains(remedy.Text+remedy.Manifest, want) {
			t.Errorf("with %d nodes, the remedy lacks %q: %+v", nodes, want, remedy)
		}
	}
}
