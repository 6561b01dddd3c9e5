package clustersplit

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/move/routes"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/execution"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/move/split/relay/vhosts"
	"github.com/warren-mq/warren/internal/reconciler"
)

// relayEngine moves one class at a time, and keeps relays between the clusters.
type relayEngine struct{ *Reconciler }

// Accept rejects a plan with blockers.
func (r relayEngine) Accept(st *state) bool {
	if !st.Plan.Executable || !st.Execution.Approval.Adopt || st.relays == nil {
		return st.Plan.Executable
	}
	st.Plan.Succeed(st.relays.Plan)
	if r.Targets(st) == nil && !noSource(st) { // no target would get a new vhost
		st.Plan.WithoutQueues = st.relays.Plan.WithoutQueues
	}
	return true
}

// Targets are all of them, until every class has been on its own. Without a source, a new vhost needs them too.
func (relayEngine) Targets(st *state) (keys []string) {
	s := relay.Current(st.Object, st.Plan)
	grown := noSource(st) && (st.relays == nil || !slices.Equal(st.Plan.VHosts(), st.relays.Plan.VHosts()))
	if !grown && !slices.ContainsFunc(st.Plan.Relays.Classes, func(c split.RelayClass) bool {
		is := relay.Recorded(s, c.Name)
		return is == nil || (is.Home != v1alpha1.HomeTarget && relay.Wanted(s, *is) == v1alpha1.HomeTarget)
	}) {
		return nil
	}
	for _, t := range st.Plan.Targets {
		keys = append(keys, t.Key)
	}
	return keys
}

func noSource(st *state) bool { return st.input.Layout != nil && st.input.Layout.NoSource }

// Execute maintains the relays. Until there are any, the progress is that of the QueueMigrations of an earlier plan.
func (r relayEngine) Execute(ctx context.Context, st *state) (*execution.Progress, error) {
	progress, err := r.steer(ctx, st, true)
	if err == nil && st.failure == nil && st.Plan != nil {
		err = r.takeOver(ctx, st)
		if err == nil {
			err = r.followVHosts(ctx, st)
		}
	}
	var failure error
	switch {
	case st.relays != nil:
		st.Relayed, failure = r.relay(ctx, st.Object, st.relays)
		if failure != nil {
			return nil, cmp.Or(err, failure)
		}
		if len(st.Relayed.VHosts.Added) > 0 && st.Relayed.Failure == "" {
			st.due = r.Now() // the routes follow
		}
	case len(st.Object.Status.Classes) > 0:
		st.Relayed = &Relayed{Decision: relay.Decision{Problems: []string{"the approved plan is missing, so the relays are not maintained, " +
			"and closed vhosts stay closed: approve the current plan, or restore its ConfigMap"}}}
	default:
		return progress, err
	}
	return new(st.Relayed.progress(st.Object)), err
}

// takeOver deletes the QueueMigrations of an earlier plan once the targets are prepared, and sets what classes wait for.
func (r relayEngine) takeOver(ctx context.Context, st *state) error {
	e := cmp.Or(st.Execution, &Execution{})
	if st.proceeds() && st.Plan.Executable && e.Preparing == "" {
		for _, m := range st.migrations {
			if err := r.Writer.Delete(writelog.WithReason(ctx, "relays take over"), m); err != nil {
				return err
			}
			e.Preparing = "QueueMigration " + m.Name + " to be deleted"
		}
	}
	st.relays = execution.Maintained(st.approved, &execution.Planning{Stands: e.Approval.Stands, Executable: st.Plan.Executable,
		Problem: cmp.Or(e.Problem, &status.Problem{}).Message, Preparing: e.Preparing, Begun: r.begun(st)})
	if st.relays == nil && len(st.Object.Status.Classes) == 0 {
		return nil
	}
	e.Left = 0 // the classes count all queues, and name the blockers if they wait for them
	if !st.Plan.Executable {
		e.Preparing = ""
	}
	return nil
}

// followVHosts adds new vhosts without lasting queues to the approved plan, and removes those that a user has deleted.
func (r relayEngine) followVHosts(ctx context.Context, st *state) error {
	if st.relays == nil || len(st.input.Source.Unreadable) > 0 {
		return nil
	}
	previous, err := r.recallRelays(ctx, st.Object)
	if err != nil {
		return err
	}

	prepared := st.relays.Prepared && len(st.ready) > 0
	mayLeave := func(vhost string) bool { return vhosts.MayLeave(st.Object, previous.record, vhost) }
	return r.amend(ctx, st, execution.FollowVHosts(st.approved, st.Plan, st.input.Source.Has, prepared, mayLeave))
}

// relay maintains the relays and the Services of an approved plan, and cuts its classes over.
func (r *Reconciler) relay(ctx context.Context, s *v1alpha1.ClusterSplit, approved *execution.Course) (*Relayed, error) {
	retiring := relay.Retiring(s, approved.Plan, r.Now())
	out := &Relayed{Retiring: retiring[relay.Source], Unplanned: !execution.NeedsPlan(s, approved.Plan, r.Now())}

	revoked, err := r.revoke(ctx, s, approved.Plan)
	if revoked != "" {
		r.abandonInterval(s)
		out.Problems = []string{"the links were removed, and messages stay in their relays: " + errors.Join(errors.New(revoked), err).Error()}
		r.Metrics.forget(s)
		r.measureMembers(s, approved, nil, nil) // no cluster may be read
		if err == nil {
			r.abandonRehearsal(s)
			r.abandonTLSTrial(s)
		}
		return out, nil
	}
	if err != nil {
		out.Failure = err.Error()
	}

	began := r.Now()
	all, err := r.observeMembers(ctx, s, approved.Plan)
	if err != nil {
		return nil, err
	}
	if s.DeletionTimestamp.IsZero() {
		r.follow(s, all.followed(retiring), approved.Plan.VHosts(), r.Now().Sub(began))
	}
	out.SourceCluster = all.sourceCluster(s.Namespace)
	r.measureMembers(s, approved, all, retiring)
	unlock := r.endInterval(ctx, s, approved.Plan, all, began)
	defer unlock()
	previous, err := r.recallRelays(ctx, s)
	if err != nil {
		return nil, err
	}
	in, err := r.relayInput(ctx, s, approved, all, previous)
	if err != nil {
		return nil, err
	}

	// Consumers may write to an inlet before its link delivers through it.
	retried := r.permitRetries(ctx, s, all, retiring)
	in.Obstacle = cmp.Or(in.Obstacle, retried.obstacle(), r.obstacleOfFollowing(s))

	// The Services follow the recorded status, and the decision needs to know where they lead afterwards.
	services, servicesErr := r.switchServices(ctx, relay.Current(s, approved.Plan), approved.Plan, all[0].Where.Hosts)
	in.Services = services
	in.Now = r.Now()
	out.Decision = relay.NextWithVHosts(in)
	out.Warnings = slices.Concat(out.Warnings, retried.denied, retried.unchecked, all.unencrypted())
	r.beginInterval(in, all, out.Decision)
	r.rememberRelays(s, previous, out.Decision)
	followed := r.decideFollowing(ctx, s, approved.Plan, all, began, out)

	writeErr := r.writeRelays(ctx, s, approved, all, followed, r.Now().Sub(began), out)
	out.Unswept = out.Unswept || retried.failure != nil
	if failure := cmp.Or(writeErr, servicesErr, retried.failure); failure != nil {
		out.Failure = failure.Error()
	}

	checkLimits(ctx, all, retiring, out)
	r.Metrics.show(s, out.Links, out.Budgets...)
	r.Metrics.showCrossings(s, out.Findings.Crossings)
	return out, nil
}

// relayInput reads what a decision needs, except the Services and the time.
func (r *Reconciler) relayInput(ctx context.Context, s *v1alpha1.ClusterSplit, approved *execution.Course, all members,
	previous remembered,
) (relay.Input, error) {
	departed, err := r.departed(ctx, s, approved.Plan)
	if err != nil {
		return relay.Input{}, err
	}
	obstacle, err := r.obstacleOfBackups(ctx, all, approved.Obstacle)
	if err != nil {
		return relay.Input{}, err
	}

	r.observeOffers(ctx, s, approved.Plan, all, obstacle)
	observeAdmission(ctx, all, relay.Retiring(s, approved.Plan, r.Now()), previous.record)

	in := relay.Input{Split: s, Plan: approved.Plan, Prepared: approved.Prepared, Obstacle: obstacle, Departed: departed,
		Memory: previous.memory, Record: previous.record, Rehearsal: &previous.rehearsal}
	for _, m := range all {
		in.Clusters = append(in.Clusters, m.seen)
	}
	in.Shared, err = r.sharedClusters(ctx, s, all)
	return in, err
}

// obstacleOfBackups returns what the next cutover waits for: the given obstacle, or else a backup of one of the clusters.
func (r *Reconciler) obstacleOfBackups(ctx context.Context, all members, obstacle string) (string, error) {
	var clusters []*v1alpha1.WorkloadCluster
	for _, m := range all {
		clusters = append(clusters, cmp.Or(m.At.Cluster, m.Behind))
	}
	running, err := r.RunningBackup(ctx, clusters...)
	return cmp.Or(obstacle, running), err
}

// departed reads from the routes which classes are on their targets, while the status does not record it.
func (r *Reconciler) departed(ctx context.Context, s *v1alpha1.ClusterSplit, plan *split.Plan) (map[string]bool, error) {
	if len(s.Status.Classes) >= len(plan.Relays.Classes) || (len(s.Status.Classes) > 0 && len(plan.Relays.Moves) > 0) {
		return nil, nil
	}

	// No class leads to a source that is gone.
	source, clusters, err := Wheres(ctx, r.Reader, s, plan)
	var problem *status.Problem
	if sourceIsGone := errors.As(err, &problem) || errors.Is(err, target.ErrNoSecret); err != nil && !sourceIsGone {
		return nil, err
	}

	var live corev1.ConfigMap
	_, err = r.Reader.Get(ctx, s.Namespace, execution.RoutesName(s), &live)
	out := map[string]bool{}
	for _, class := range plan.Relays.Classes {
		from := source
		if key := plan.Relays.MoveOf(class.Name).From; key != relay.Source {
			from = clusters[key]
		}
		for _, file := range live.BinaryData {
			out[class.Name] = out[class.Name] || routes.Departed(string(file), from.Name)[class.Name]
		}
	}
	return out, err
}

// longestPoll is the longest time between two checks of the relays.
const longestPoll = 30 * time.Second

// soon is how long the next reconcile may wait. Each reads every queue of every cluster.
func (d *Relayed) soon(poll time.Duration) time.Duration {
	busy := reconciler.UnreadyInterval + time.Duration(len(d.Links))*5*time.Millisecond
	switch {
	case (d.Writes() || d.Rehearsing) && d.Failure == "":
		return min(poll, time.Second)
	case !d.Settled() || d.Confirms() || d.Filling ||
		slices.ContainsFunc(d.Links, func(l relay.LinkState) bool { return l.Doubtful }):
		return min(poll, busy)
	case d.Expiry > 0:
		return min(poll, longestPoll, max(busy, d.Expiry/4))
	}
	return min(poll, longestPoll)
}

var homeNames = map[v1alpha1.SplitHome]string{
	v1alpha1.HomeSource: "source", v1alpha1.HomeTarget: "target", v1alpha1.HomePrevious: "previous cluster",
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
				c.Name, homeNames[relay.Announced(c)])
		}
	}
	return changed
}
