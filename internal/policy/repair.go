package policy

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// Digest of what a QueuePolicy asks of a broker. It stays when only the brokers, the consent or the way there are others.
func Digest(p *v1alpha1.QueuePolicy) string {
	spec := p.Spec
	spec.ClusterRef, spec.ClusterSelector, spec.ConnectionSecretRef = nil, nil, nil
	spec.AcceptDataLoss, spec.AcceptMirrorAll, spec.AcceptMaskedKeys = false, false, false
	spec.Rollout, spec.Paused, spec.Adopt, spec.DeletionPolicy, spec.QuorumDecision = nil, false, false, "", nil
	text, err := json.Marshal(spec)
	if err != nil {
		return "" // a definition that is no JSON is refused, and never written
	}
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:8])
}

// DangersOfRepair judges putting back what the broker once had whole. Whoever asked for it has answered for it then, and nobody
// may be there to answer again: so what a first write is refused for is only told. Messages that are there now are not dropped for it
// all the same: limits that would do so wait, and a queue is not left to another policy that would.
func DangersOfRepair(p *v1alpha1.QueuePolicy, want Rendered, v topology.Vhost) Dangers {
	a := assess(p, want, v)
	out := a.dangers()
	refusals := out.Refusals
	out.Refusals, out.Waits = nil, a.dropsNow()
	if r := a.uncovers(); r != nil {
		out.Refusals = append(out.Refusals, *r)
	}
	for _, r := range refusals {
		if len(out.Refusals) == 0 || r != out.Refusals[0] {
			out.Warnings = append(out.Warnings, "restored, because it was in effect before: "+r.Message)
		}
	}
	return out
}

// dropsNow says which limits would drop messages at once. They came while the policy was not as it should be.
func (a *assessment) dropsNow() *status.Problem {
	if a.p.Spec.AcceptDataLoss {
		return nil
	}
	n, examples := a.count(func(o outlook) bool {
		if _, ages := o.then["max-age"]; ages && o.queue.Type == broker.Stream && changes("max-age")(o) {
			return true
		}
		for _, key := range lengthKeys {
			limit, tighter := o.tighter(key)
			depth := depthOf(o.queue, key)
			if key == "max-length" && o.queue.Ready != nil {
				depth = o.queue.Ready // a full queue whose consumers hold messages has no more than its limit
			}
			if tighter && drops(o) && (depth == nil || *depth > limit) {
				return true
			}
		}
		return false
	})
	if n == 0 {
		return nil
	}
	return &status.Problem{Reason: v1alpha1.ReasonNeedsAcceptDataLoss, Message: fmt.Sprintf("the policy is restored without its limits, which could "+
		"drop messages that reached %s while it was not in effect%s; drain the queues, raise the limit, or set acceptDataLoss: true", queuesOf(n, examples), a.cannotTell())}
}

// WithoutLimits is a policy, or an operator policy, for queues that hold more than its limits. Where have is in force on the same queues,
// its limits stay; else there are none, and the queues are to refuse publishers at any other.
func WithoutLimits(want broker.Policy, have *broker.Policy, operator bool) broker.Policy {
	limits := []string{"max-length", "max-length-bytes", "max-age", "overflow"}
	out := want
	out.Definition = broker.NormalizeDefinition(want.Definition)
	for _, key := range limits {
		delete(out.Definition, key)
	}
	if have != nil && have.Pattern == want.Pattern && have.ApplyTo == want.ApplyTo && have.Priority == want.Priority {
		for _, key := range limits {
			if value, given := have.Definition[key]; given {
				out.Definition[key] = value
			}
		}
	} else if !operator && limitsLength(want.Definition) && want.ApplyTo != broker.ApplyToStreams {
		out.Definition["overflow"] = rejectPublish
	}
	return out
}
