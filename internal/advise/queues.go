package advise

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/symptoms"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

const (
	minBacklog = symptoms.BacklogMessages
	// minBacklogGrowth is in messages per second.
	minBacklogGrowth = 10
	// backlogLimit is the least length limit that a remedy proposes.
	backlogLimit = 1_000_000
	largeMessage = 1_000_000
	// minLargeShare of the messages that a node received.
	minLargeShare = 0.01
	// minFanout is the mean number of queues that a message is routed to.
	minFanout = 50
	// maxSkippedPolicies bounds the patterns of a vhost that are matched against its queues.
	maxSkippedPolicies = 200
)

func (q *queue) mirrored() bool {
	return q.Type == broker.Classic && !q.Exclusive && q.Definition["ha-mode"] != nil
}

func mirrorAll(c *check) {
	if !c.Capabilities.MirroredQueues {
		return
	}
	var subjects []Subject
	var queues []*queue
	for _, q := range c.configured() {
		if q.mirrored() && q.Definition["ha-mode"] == "all" {
			published := q.rate(q.before.Stats.Published, q.Stats.Published)
			queues, subjects = append(queues, q), append(subjects, q.subject(published, "policy %q", q.Policy))
		}
	}
	f := Finding{
		Severity: Warning, Title: "Queues are mirrored to every node", Subjects: subjects,
		Evidence: fmt.Sprintf("ha-mode: all applies to %s on a cluster of %s.", count(len(queues), "queue"),
			count(len(c.After.Nodes), "node")),
		Effect: "Two copies instead of ha-mode: all gave 1.5 to 3.3 times the throughput in benchmarks on five nodes. " +
			"The gain depends on the number of nodes.",
		Remedy: c.mirrorTwice(queues),
	}
	if len(c.After.Nodes) <= 2 {
		f.Severity, f.Effect = Notice, "No gain with this many nodes, but each node that you add would mirror every queue."
	}
	c.report(f)
}

func mirroredQueues(c *check) {
	var subjects []Subject
	var queues []*queue
	for _, q := range c.configured() {
		if q.mirrored() {
			queues, subjects = append(queues, q), append(subjects, q.subject(q.Messages.Value, "policy %q", q.Policy))
		}
	}
	f := Finding{
		Severity: Notice, Title: "Mirrored queues block the upgrade to RabbitMQ 4", Subjects: subjects, Remedy: c.toQuorum(queues),
		Evidence: "A mirroring policy applies to " + count(len(queues), "queue") + ", and RabbitMQ 4.0 removed mirroring.",
		Effect:   "The queues stay replicated on RabbitMQ 4.",
	}
	switch next, _ := c.nextRelease(); {
	case !c.Capabilities.MirroredQueues:
		f.Severity, f.Title = Warning, "Queues with a mirroring policy are not replicated"
	case !next.MirroredQueues:
		f.Severity = Warning
	}
	c.report(f)
}

// nextRelease is the newest release series that the cluster can upgrade to directly, or its own if there is none.
func (c *check) nextRelease() (next broker.Capabilities, exists bool) {
	if version, ok := broker.NextLine(c.Capabilities.Version); ok {
		if next, err := broker.CapabilitiesOf(version); err == nil {
			return next, true
		}
	}
	return c.Capabilities, false
}

func deprecatedFeatures(c *check) {
	const transient = "transient_nonexcl_queues"
	features := slices.DeleteFunc(slices.Clone(c.Deprecated), broker.IsMirroring) // mirroring has its own rule
	var subjects []Subject
	for _, q := range c.queues {
		if !q.Durable && !q.Exclusive {
			subjects = append(subjects, q.subject(0, "neither durable nor exclusive"))
		}
	}
	text := "Stop using each feature."
	if len(subjects) > 0 {
		features, text = append(features, transient), text+" Declare transient queues as exclusive, or as durable with x-expires."
	}
	slices.Sort(features)
	features = slices.Compact(features)
	severity := Notice
	next, upgradable := c.nextRelease()
	for _, feature := range features {
		detail := "deprecated"
		if denied, _ := next.Denies(feature); denied && upgradable {
			detail = "RabbitMQ " + next.Version.Line() + " does not start while it is in use"
			if feature != transient { // stock Celery declares such queues
				severity = Warning
			}
		}
		subjects = append(subjects, Subject{Kind: "feature", Name: feature, Detail: detail, weight: 1})
	}
	c.report(Finding{
		Severity: severity, Title: "Deprecated features are in use", Subjects: subjects,
		Evidence: "The cluster uses " + count(len(features), "feature") + " that RabbitMQ denies or will remove.",
		Effect:   "Removes a blocker of an upgrade.",
		Remedy:   Remedy{Text: text + " Until then, " + broker.PermitKey("NAME") + " = true permits a feature that still exists."},
	})
}

var (
	// bounds are the policy keys that limit a queue. No remedy changes one that is in effect.
	bounds = []string{"delivery-limit", "expires", "max-age", "max-length", "max-length-bytes", "message-ttl", "overflow"}
	// protective are the policy keys whose absence a user would notice.
	protective = append([]string{deadLetterExchange, deadLetterKey, "federation-upstream", "federation-upstream-set"}, bounds...)
)

// skip is a policy that a queue type ignores because of one key, although the type supports the keys of lost.
type skip struct {
	policy  *broker.Policy
	matcher topology.Matcher
	culprit string
	lost    []string
}

// skips lists the skipped policies by vhost and queue type, the highest priority first.
func (c *check) skips() map[key][]skip {
	out := map[key][]skip{}
	for i := range c.Policies {
		for _, kind := range []broker.QueueType{broker.Classic, broker.Quorum, broker.Stream} {
			p, where := &c.Policies[i], key{c.Policies[i].VHost, string(kind)}
			supported, culprit := c.Capabilities.SupportsDefinition(kind, p.Definition)
			if supported || !policy.AppliesTo(broker.Policy{ApplyTo: p.ApplyTo}, broker.Queue{Type: kind}, c.Capabilities) {
				continue
			}
			usable := c.supported(kind, p.Definition)
			lost := slices.DeleteFunc(slices.Clone(protective), func(key string) bool { return usable[key] == nil })
			if len(out[where]) == maxSkippedPolicies {
				c.skip(fmt.Sprintf("only %d policies per vhost and queue type are matched against queue names", maxSkippedPolicies))
			} else if len(lost) > 0 {
				out[where] = append(out[where], skip{p, topology.NewMatcher(p.Pattern), culprit, lost})
			}
		}
	}
	for _, list := range out {
		slices.SortStableFunc(list, func(a, b skip) int { return cmp.Compare(b.policy.Priority, a.policy.Priority) })
	}
	return out
}

// supported is the part of a definition that a queue type supports.
func (c *check) supported(kind broker.QueueType, definition map[string]any) map[string]any {
	out := maps.Clone(definition)
	maps.DeleteFunc(out, func(key string, value any) bool {
		ok, _ := c.Capabilities.SupportsDefinition(kind, map[string]any{key: value})
		return !ok || broker.IsMirrorKey(key)
	})
	return out
}

// skipped finds the policy that would apply to q if its type supported all keys. Its lost keys are those that q does not have.
func (c *check) skipped(q *queue, candidates []skip) (skip, bool) {
	applied := c.policies[key{q.VHost, q.Policy}]
	for _, s := range candidates {
		if applied != nil && applied.Priority >= s.policy.Priority {
			break
		}
		if matches, known := s.matcher.Match(q.Name); !known {
			c.skip("some policy patterns use PCRE syntax that only the broker can evaluate")
		} else if matches {
			s.lost = slices.DeleteFunc(slices.Clone(s.lost), func(key string) bool { return q.has(key) })
			return s, len(s.lost) > 0
		}
	}
	return skip{}, false
}

func skippedPolicy(c *check) {
	var subjects []Subject
	var changes []change
	skips := c.skips()
	for _, q := range c.configured() {
		s, found := c.skipped(q, skips[key{q.VHost, string(q.Type)}])
		if !found {
			continue
		}
		subjects = append(subjects, q.subject(q.Messages.Value, "%s queues do not support %s of policy %q, so this one lacks %s",
			q.Type, s.culprit, s.policy.Name, strings.Join(s.lost, ", ")))
		changes = append(changes, change{q, string(q.Type) + s.policy.Name, func(_ *v1alpha1.QueuePolicySpec, definition map[string]any) {
			for key, value := range c.supported(q.Type, s.policy.Definition) {
				if definition[key] == nil || !slices.Contains(bounds, key) {
					definition[key] = value
				}
			}
		}})
	}
	c.report(Finding{
		Severity: Warning, Title: "Queues ignore a policy that matches them", Subjects: subjects,
		Evidence: "RabbitMQ skips a whole policy if the queue's type does not support one of its keys. This affects " +
			count(len(subjects), "queue") + ".",
		Effect: "The queues get the limits and dead-lettering that the policy specifies.",
		Remedy: c.override(changes, "Give these queues a policy without the unsupported keys. "+
			"If those keys can drop messages, the operator waits for acceptDataLoss: true."),
	})
}

// backlogGrowth is the rate at which the backlog of a queue grows. It is 0 for a small or slow one, and for a delay queue.
func (c *check) backlogGrowth(q *queue) float64 {
	switch growth := q.rate(q.before.Ready, q.Ready); {
	case !q.Ready.Known || !q.before.Ready.Known:
		c.skip(noLength)
	case growth < minBacklogGrowth || q.Ready.Value < minBacklog || c.delaysFor(q) != nil:
	case c.mayDelay(q) && !c.Inputs[Bindings].Read:
		c.skip("without the bindings, a growing queue with a dead-letter exchange cannot be told from a delay queue")
	default:
		return growth
	}
	return 0
}

func unboundedBacklog(c *check) {
	var subjects []Subject
	var growing []*queue
	for _, q := range c.configured() {
		if q.Type == broker.Stream || q.ofWarren() || q.has("max-length", "max-length-bytes", "message-ttl") {
			continue
		}
		if growth := c.backlogGrowth(q); growth > 0 {
			subjects = append(subjects, q.subject(growth, "%.0f messages ready, growing by %s", q.Ready.Value, perSecond(growth)))
			if c.Inputs[Bindings].Read && !c.holdsDeadLetters(q) { // a full dead-letter queue would lose what it rejects
				growing = append(growing, q)
			}
		}
	}
	var changes []change
	limits := c.limitsFor(growing)
	for _, q := range growing {
		changes = append(changes, change{q, "", func(spec *v1alpha1.QueuePolicySpec, definition map[string]any) {
			delete(definition, "overflow")
			spec.Limits = &limits
		}})
	}
	c.report(Finding{
		Severity: Warning, Title: "Backlogs grow without a limit", Subjects: subjects,
		Evidence: count(len(subjects), "queue") + " without a length limit or a TTL grew during the sample.",
		Effect:   "A full queue rejects its own publishers, instead of raising an alarm that blocks all publishers of the cluster.",
		Remedy: c.override(changes, "Add consumers, and set a length limit that fits the nodes' disks. "+
			"Publishers must use confirms first: without them, a rejected message is lost. "+
			"For a dead-letter queue, fix the cause instead."),
	})
}

// limitsFor lies above the backlogs of the queues. If that many of their messages would take more than half of the free disk space, it
// limits the bytes too.
func (c *check) limitsFor(queues []*queue) v1alpha1.QueueLimits {
	length, largest, mean, room := float64(backlogLimit), 0.0, 0.0, math.Inf(1)
	for _, q := range queues {
		length, largest, mean = max(length, 10*q.Ready.Value), max(largest, q.Bytes.Value), max(mean, q.Bytes.Value/max(q.Messages.Value, 1))
	}
	for _, n := range c.nodes {
		if n.DiskFree.Known {
			room = min(room, max(n.DiskFree.Value-n.DiskFreeLimit.Value, 0)/2/float64(max(len(queues), 1)))
		}
	}
	limits := v1alpha1.QueueLimits{MaxLength: new(int64(length)), Overflow: v1alpha1.RejectPublish}
	if length*mean > largest+room {
		limits.MaxLengthBytes = resource.NewQuantity(int64(math.Ceil((largest+room)/mebi))*mebi, resource.BinarySI)
	}
	return limits
}

func largeMessages(c *check) {
	subjects, allNodes := c.largeMessagesOnNodes()
	for _, q := range c.queues {
		switch {
		case q.Messages.Value > 0 && q.Bytes.Known:
			if mean := q.Bytes.Value / q.Messages.Value; mean > largeMessage {
				subjects = append(subjects, q.subject(mean, "%s of %s on average", count(int(q.Messages.Value), "message"), size(mean)))
			}
		case !allNodes && (!q.Messages.Known || increase(q.before.Stats.Published, q.Stats.Published) > 0):
			c.skip(c.flagged("the management API reports message sizes only for queues with a backlog", "from RabbitMQ 4.1, set --prometheus"))
		}
	}
	c.report(Finding{
		Severity: Notice, Title: "Messages are larger than 1 MB", Subjects: subjects,
		Evidence: "Queues hold, or nodes received, messages of more than 1 MB.",
		Effect:   "Less memory per prefetched message, and less delay for the other queues that share the links between nodes.",
		Remedy: Remedy{Text: "Store large payloads elsewhere and send a reference, or compress them. " +
			"RabbitMQ 4 rejects messages above 16 MiB by default."},
	})
}

func (c *check) largeMessagesOnNodes() (subjects []Subject, allNodes bool) {
	allNodes = len(c.nodes) > 0
	for _, n := range c.nodes {
		before, after := n.before.Metrics, n.Metrics
		if !before.SmallMessages.Known || !after.SmallMessages.Known {
			allNodes = false
			continue
		}
		all := increase(before.Messages, after.Messages)
		if large := all - increase(before.SmallMessages, after.SmallMessages); large > minLargeShare*all {
			subjects = append(subjects, n.subject(large, "%.0f of %.0f messages received", large, all))
		}
	}
	return subjects, allNodes
}

func wideFanout(c *check) {
	first := byKey(c.Before.Exchanges, func(e *Exchange) key { return key{e.VHost, e.Name} })
	var subjects []Subject
	for _, e := range c.After.Exchanges {
		before := valueOf(first[key{e.VHost, e.Name}])
		in, out := rate(before.Stats.In, e.Stats.In, before.At, e.At), rate(before.Stats.Out, e.Stats.Out, before.At, e.At)
		if in >= minPublishRate && out >= minFanout*in {
			detail := fmt.Sprintf("%s in, each routed to %.0f queues", perSecond(in), out/in)
			subjects = append(subjects, Subject{Kind: "exchange", VHost: e.VHost, Name: e.Name, Detail: detail, weight: out})
		}
	}
	c.report(Finding{
		Severity: Notice, Title: "Exchanges route each message to many queues", Subjects: subjects,
		Evidence: fmt.Sprintf("Messages go to at least %d queues on average through %s.", minFanout, count(len(subjects), "exchange")),
		Effect:   "A stream stores a message once for all readers, and a confirm no longer waits for the slowest queue.",
		Remedy:   Remedy{Text: "Let the subscribers read one stream (x-queue-type: stream), or narrow the bindings."},
	})
}
