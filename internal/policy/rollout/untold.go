package rollout

import (
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// A broker stores or removes a policy first, and then matches the queues of the vhost anew. When whoever asked goes away meanwhile, as a
// Warren that is killed does or a client with little patience, it does not come to that: queues keep what they had, or a policy that is
// gone, until some policy of the vhost changes. So where queues stay behind, one comes and goes that no queue has.

const (
	// untoldAfter is how long queues may take to show what the broker has.
	untoldAfter = 20 * time.Second
	// untoldFor is how long Warren goes on trying where no rollout is recorded.
	untoldFor = 10 * time.Minute
	// nobody is the name of no queue: clients may not declare one that begins so.
	nobody = "amq.warren.nobody"
)

// rematch has the broker match all queues of the vhost anew when some have stayed behind for a while; nil when there is no need.
func (f *facts) rematch() []broker.Action {
	if !f.late() {
		return nil
	}
	if !f.looked {
		f.classify()
	}
	behind := f.untold()
	if len(behind) == 0 {
		return nil
	}
	return f.matchAnew("queues do not report the current policy, and any policy change makes the broker re-evaluate them: " + examples(behind))
}

// late: the step of the rollout, or queues without one, have been waiting for some time.
func (f *facts) late() bool {
	return f.state != nil && unfinished(f.state.Phase) && f.state.Since != nil && f.Now.Sub(f.state.Since.Time) >= untoldAfter || f.waitsLong()
}

// matchAnew has the broker match all queues of the vhost anew.
func (f *facts) matchAnew(why string) []broker.Action {
	p := broker.Policy{
		VHost: f.want.VHost, Name: policy.TemporaryName(f.want.Name, f.id, f.lastBatch()+1, 1), Pattern: topology.ExactPatterns([]string{nobody})[0],
		ApplyTo: broker.ApplyToQueues, Priority: f.want.Priority, Definition: map[string]any{"max-length": int64(1)},
	}
	return []broker.Action{{Verb: broker.PutPolicy, Policy: p, Why: why, Absent: true}, {Verb: broker.DeletePolicy, Policy: p, Why: "it applies to no queue"}}
}

// waitsLong: without a rollout, queues have been without the policy for some time.
func (f *facts) waitsLong() bool {
	for _, c := range f.Object.Status.Conditions {
		if c.Type == v1alpha1.ConditionInForce && c.Status == metav1.ConditionFalse {
			since := f.Now.Sub(c.LastTransitionTime.Time)
			return (f.state == nil || !unfinished(f.state.Phase)) && since >= untoldAfter && since < untoldFor
		}
	}
	return false
}

// outdated: a queue shows a policy that is gone, or one of ours that is not for it any more.
func (f *facts) outdated(q *broker.Queue) bool {
	if q.Policy == nil || *q.Policy == "" {
		return false
	}
	if f.stored != nil && *q.Policy == f.stored.Name {
		if f.ofStored == nil {
			matcher := topology.NewMatcher(f.stored.Pattern)
			f.ofStored = &matcher
		}
		matches, known := f.ofStored.Match(q.Name)
		return known && !matches
	}
	return f.byName[*q.Policy] == nil || slices.ContainsFunc(f.temps, func(t temporary) bool {
		return t.policy.Name == *q.Policy && t.names != nil && !slices.Contains(t.names, q.Name)
	})
}

// hardBehind are queues that do not show yet what became of our operator policy.
func (f *facts) hardBehind() []string {
	var out []string
	if f.operator == nil {
		for _, q := range f.Vhost.Queues {
			if q.OperatorPolicy != nil && *q.OperatorPolicy == f.want.Name {
				out = append(out, q.Name)
			}
		}
		return out
	}
	if !f.OwnsOperator {
		return nil
	}
	for _, group := range policy.EffectIn(f.Object, policy.Rendered{Operator: f.operator}, f.Vhost).NotInForce {
		if group.Reason == v1alpha1.ReasonNotYetApplied {
			out = append(out, group.Queues...)
		}
	}
	return out
}

// untold are queues that show a policy that is gone, or not yet the one of ours that the broker has for them.
func (f *facts) untold() []string {
	var out []string
	for i := range f.Vhost.Queues {
		if q := &f.Vhost.Queues[i]; f.outdated(q) {
			out = append(out, q.Name)
		}
	}
	late := func(want broker.Policy, queues []broker.Queue) {
		if len(queues) == 0 {
			return
		}
		for _, group := range policy.EffectOf(f.Object, want, f.Vhost.Policies, queues, f.Vhost.Capabilities, f.Vhost.RunningNodes).NotInForce {
			if group.Reason == v1alpha1.ReasonNotYetApplied {
				out = append(out, group.Queues...)
			}
		}
	}
	for _, t := range f.temps {
		late(t.policy, f.live(t.names))
	}
	out = append(out, f.hardBehind()...)
	if f.stored != nil {
		var rest []broker.Queue
		for _, q := range f.reach {
			if _, named := f.named[q.Name]; !named {
				rest = append(rest, *q)
			}
		}
		late(*f.stored, rest)
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// hardUnreported are the queues that may have our operator policy, and do not report which one they have.
func (f *facts) hardUnreported() []string {
	if f.Rendered.Operator == nil {
		return nil
	}

	var out []string
	matcher := topology.NewMatcher(f.Rendered.Operator.Pattern)
	for i := range f.Vhost.Queues {
		q := &f.Vhost.Queues[i]
		if q.OperatorPolicy != nil {
			continue
		}
		if matches, known := matcher.Match(q.Name); matches || !known {
			out = append(out, q.Name)
		}
	}
	return out
}
