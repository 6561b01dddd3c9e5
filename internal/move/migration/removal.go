package migration

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Old is what becomes of the queues that have moved, on their source.
type Old struct {
	// Until then all of them stay; zero when that time is over.
	Until time.Time
	// Left are still there, and Kept are those of them that somebody needs, with the reason.
	Left int
	Kept []v1alpha1.BlockedQueue
}

// unhurried is how often old queues are looked at that could go.
const unhurried = 20 * time.Second

// remove old queues that nobody needs any more.
func (p *pass) remove() {
	retention, moved := p.in.Object.Spec.SourceRetention, meta.FindStatusCondition(p.in.Object.Status.Conditions, v1alpha1.ConditionMoved)
	if retention == nil || p.out.Recorded || strings.Trim(p.out.Ledger, string(Moved)) != "" || moved == nil || moved.Status != metav1.ConditionTrue {
		return
	}
	p.out.Old = &Old{}
	if until := moved.LastTransitionTime.Add(retention.Duration); p.in.Now.Before(until) {
		p.out.Old.Until = until
		return
	}
	delayed := delayedFor(p.in.Source)
	p.completePlaceholders()
	for i := range p.ledger {
		old := p.source[p.name(i)]
		if old == nil {
			continue
		}
		p.out.Old.Left++
		p.out.LookAgain = unhurried
		if why := cmp.Or(p.needed(old), delayed[old.Name]); why != "" {
			p.out.Old.Kept = append(p.out.Old.Kept, v1alpha1.BlockedQueue{Name: old.Name, Why: why})
		} else if !p.in.Object.Spec.Paused {
			p.out.Remove = append(p.out.Remove, broker.Action{Verb: broker.DisplaceQueue, Queue: broker.Queue{VHost: old.VHost, Name: old.Name}, Why: "it has moved and is unused"})
		}
	}
}

// needed says why an old queue stays; "" when nothing speaks against its removal.
func (p *pass) needed(old *broker.Queue) string {
	now, quiet := p.target[old.Name], p.quiet()
	switch {
	case now == nil:
		return "the queue does not exist on the target"
	case now.State != "running":
		return "the queue on the target is not running"
	case p.feeder(old.Name) != "":
		return "queue " + p.feeder(old.Name) + " stays on the source and dead-letters to it"
	case !isZero(old.Consumers):
		return "it has consumers, or the source does not report them"
	case !p.out.Heard[consumersOf(old.Name)].Lasted(quiet) || !p.out.Heard[old.Name].Lasted(quiet):
		return "it has not been empty and unused for long enough" + p.slowStatistics()
	}
	return ""
}

// Ways are the bindings by which messages come to the queues of a migration, also to those whose old queues are gone: publishers go on to ask for the
// exchanges.
func Ways(in Input) []broker.Binding {
	var gone []string
	there := byName(in.Source)
	for _, q := range in.Object.Spec.Queues {
		if there[q.Name] == nil {
			gone = append(gone, q.Name)
		}
	}

	_, bindings := waysOf(in.Target.Bindings).leadTo(gone...)
	return slices.Concat(in.Source.Bindings, bindings)
}
