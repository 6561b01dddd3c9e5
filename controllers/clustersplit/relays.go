package clustersplit

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/routes"
	"github.com/warren-mq/warren/internal/split"
	"github.com/warren-mq/warren/internal/split/execution"
	"github.com/warren-mq/warren/internal/split/relay"
	"github.com/warren-mq/warren/internal/status"
	"github.com/warren-mq/warren/internal/writelog"
)

// approvedRelays is an approved plan with relays, and what the last planning allows.
type approvedRelays struct {
	plan *split.Plan
	// prepared: the targets have what the plan needs. hold is what classes wait for before they move to their targets.
	prepared bool
	hold     string
}

// beginRelayed keeps the approved plan and prepares its targets. The relays take over from QueueMigrations of an earlier plan.
func (r *Reconciler) beginRelayed(ctx context.Context, s *v1alpha1.ClusterSplit, plan *split.Plan, migrations []*v1alpha1.QueueMigration,
	is *known,
) error {
	e := is.execution
	if !plan.Executable {
		e.Preparing = "the blockers of the plan to be resolved"
		return nil
	}
	if e.Approval.Adopt {
		if is.relays != nil {
			if why := execution.Reassigned(s, is.relays.plan, plan); why != "" {
				e.Problem = &status.Problem{Reason: v1alpha1.ReasonInvalidSpec, Message: why}
				return nil
			}
			plan.Succeed(is.relays.plan)
		}
		is.relays = &approvedRelays{plan: plan}
	}
	if err := r.adopt(ctx, s, plan, e); err != nil {
		return err
	}
	if e.Preparing = r.prepareAll(ctx, s, plan); e.Preparing != "" {
		return nil
	}
	for _, m := range migrations {
		e.Preparing = "QueueMigration " + m.Name + " to be deleted"
		if err := r.Writer.Delete(writelog.WithReason(ctx, "relays take over"), m); err != nil {
			return err
		}
	}
	if is.relays != nil {
		is.relays.prepared = e.Preparing == ""
	}
	return nil
}

// prepareAll prepares the targets until every class has been on its own, and returns what that waits for.
func (r *Reconciler) prepareAll(ctx context.Context, s *v1alpha1.ClusterSplit, plan *split.Plan) string {
	needed := false
	for _, class := range plan.Relays.Classes {
		is := relay.Recorded(s, class.Name)
		needed = needed || is == nil || (is.Home == v1alpha1.HomeSource && relay.Wanted(s, class.Name) == v1alpha1.HomeTarget)
	}
	var waits []string
	for i := 0; needed && i < len(plan.Targets); i++ {
		why, err := r.prepare(ctx, s, plan, plan.Targets[i].Key)
		if err != nil {
			why = err.Error()
		}
		if why != "" {
			waits = append(waits, why)
		}
	}
	return strings.Join(waits, "; ")
}

// approved returns the stored approved plan, or nil. If it has relays, they are maintained even if no new plan can be made.
func (r *Reconciler) approved(ctx context.Context, s *v1alpha1.ClusterSplit, is *known) (*split.Plan, error) {
	if s.Spec.ApprovedPlan == "" && len(s.Status.Classes) == 0 {
		return nil, nil
	}
	kept, err := ApprovedPlan(ctx, r.Reader, s)
	if kept != nil && kept.Relays != nil {
		is.relays = &approvedRelays{plan: kept, hold: "the source to be readable"}
	}
	return kept, err
}

// allowRelays sets what classes wait for after a planning. exist reports whether the split has created relays before.
func (is *known) allowRelays(plan *split.Plan, exist bool) {
	is.relayed = plan.Relays != nil
	switch e := is.execution; {
	case is.relays == nil:
	case !exist && !is.relays.prepared:
		is.relays = nil
	case e == nil || !e.Approval.Stands:
		is.relays.hold = "the approval of the plan"
	case e.Problem != nil:
		is.relays.hold = "a fix: " + e.Problem.Message
	default:
		if is.relays.hold = e.Preparing; e.Preparing == "" {
			e.Left = 0
		}
	}
}

// relay maintains the relays and the Services of an approved plan, and cuts its classes over.
func (r *Reconciler) relay(ctx context.Context, s *v1alpha1.ClusterSplit, approved *approvedRelays) (*Relayed, error) {
	out := &Relayed{Retiring: relay.Retiring(s, approved.plan, r.Now())}
	if revoked, err := r.revoke(ctx, s, approved.plan); revoked != "" {
		out.Problems = []string{"the links were removed, and messages stay in their relays: " + errors.Join(errors.New(revoked), err).Error()}
		r.Metrics.forget(s)
		return out, nil
	} else if err != nil {
		out.Failure = err.Error()
	}
	all, err := r.observeMembers(ctx, s, approved.plan)
	if err != nil {
		return nil, err
	}
	in := relay.Input{Split: s, Plan: approved.plan, Prepared: approved.prepared, Hold: approved.hold, Memory: r.relayMemory(s.UID, nil)}
	for _, m := range all {
		in.Clusters = append(in.Clusters, m.seen)
	}
	if in.Departed, err = r.departed(ctx, s, approved.plan); err != nil {
		return nil, err
	}
	var failure error
	in.Services, failure = r.switchServices(ctx, s, approved.plan, all[0].Where.Hosts)
	in.Now = r.Now()
	out.Decision = relay.Next(in)
	r.relayMemory(s.UID, &out.Memory)
	if failure = cmp.Or(r.applyRelays(ctx, all, out.Decision), failure); failure != nil {
		out.Failure = failure.Error()
	}
	r.Metrics.show(s, out.Links)
	return out, nil
}

// departed reads from the routes which classes are on their targets, while the status does not record it.
func (r *Reconciler) departed(ctx context.Context, s *v1alpha1.ClusterSplit, plan *split.Plan) (map[string]bool, error) {
	if len(s.Status.Classes) >= len(plan.Relays.Classes) {
		return nil, nil
	}
	source, _, _ := Wheres(ctx, r.Reader, s) // no class leads to a source that is gone
	var live corev1.ConfigMap
	_, err := r.Reader.Get(ctx, s.Namespace, execution.RoutesName(s), &live)
	out := map[string]bool{}
	for _, file := range live.BinaryData {
		for class, gone := range routes.Departed(string(file), source.Name) {
			out[class] = out[class] || gone
		}
	}
	return out, err
}

// relayMemory returns the memory of a split's relays, after replacing it if next is not nil.
func (r *Reconciler) relayMemory(uid types.UID, next *relay.Memory) relay.Memory {
	r.mu.Lock()
	defer r.mu.Unlock()
	if next != nil {
		if r.relays == nil {
			r.relays = map[types.UID]relay.Memory{}
		}
		r.relays[uid] = *next
	}
	return r.relays[uid]
}

func (r *Reconciler) forgetRelays(s *v1alpha1.ClusterSplit) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.relays, s.UID)
	r.Metrics.forget(s)
}

// longestPoll is the longest time between two checks of the relays. A queue counts as idle only while it is observed.
const longestPoll = 30 * time.Second

// soon is how long the next reconcile may wait. Each reads every queue of every cluster.
func (d *Relayed) soon(poll time.Duration) time.Duration {
	switch {
	case d.Writes() && d.Failure == "":
		return min(poll, time.Second)
	case !d.Settled():
		return min(poll, reconciler.UnreadyInterval+time.Duration(len(d.Links))*5*time.Millisecond)
	}
	return min(poll, longestPoll)
}

var phaseEvents = map[v1alpha1.CutoverPhase]string{
	v1alpha1.CutoverSettled:   "class %s is on the %s",
	v1alpha1.CutoverSwitching: "class %s is switching to the %s",
	v1alpha1.CutoverDraining:  "the consumers and messages of class %s are moving to the %s",
}

// announceClasses emits an event for each class that has entered a phase, and reports whether there is one.
func (r *Reconciler) announceClasses(s *v1alpha1.ClusterSplit, before []v1alpha1.SplitClassStatus) (changed bool) {
	was := &v1alpha1.ClusterSplit{Status: v1alpha1.ClusterSplitStatus{Classes: before}}
	for _, c := range s.Status.Classes {
		if old := relay.Recorded(was, c.Name); old == nil || old.Home != c.Home || old.Phase != c.Phase {
			changed = true
			r.Events.Eventf(s, nil, corev1.EventTypeNormal, "Cutover", string(c.Phase), phaseEvents[c.Phase],
				c.Name, strings.ToLower(string(relay.Announced(c))))
		}
	}
	return changed
}
