// Package benchmark reconciles Benchmarks.
package benchmark

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/bench"
	"github.com/warren-mq/warren/internal/bench/job"
	"github.com/warren-mq/warren/internal/bench/plan"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/reconciler"
)

// Channel is told of what happened. The address is a secret, and no error holds any of it.
type Channel interface {
	Post(ctx context.Context, address, text string, facts map[string]string) error
}

// Reconciler runs Benchmarks, one at a time on each cluster.
type Reconciler struct {
	reconciler.Options
	// Image of Warren itself, which the pods of a run have; "" when it is not known.
	Image string
	// MayExec: the manager may let the pods of a run execute programs in those of the broker.
	MayExec bool
	// Channel of notifications.
	Channel Channel
	// Metrics of the newest results.
	Metrics *Metrics

	// starting is held from the look at who else runs until the start is recorded.
	starting sync.Mutex
}

// +kubebuilder:rbac:groups=rabbitmq.warren.dev,resources=benchmarks,verbs=get;list;watch;patch
// +kubebuilder:rbac:groups=rabbitmq.warren.dev,resources=benchmarks/status,verbs=patch
// +kubebuilder:rbac:groups=rabbitmq.warren.dev,resources=benchmarks/finalizers,verbs=update
// +kubebuilder:rbac:groups=batch,resources=jobs,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups="",resources=nodes,verbs=list

// Reconcile does one pass over one Benchmark.
func (r *Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	var b v1alpha1.Benchmark
	if err := r.Reader.Cached.Get(ctx, request.NamespacedName, &b); err != nil {
		if client.IgnoreNotFound(err) == nil {
			r.Metrics.forget(request.Namespace, request.Name)
		}
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	seen, err := observeRun(ctx, r.Reader, &b)
	if err != nil {
		return ctrl.Result{}, err
	}
	if !b.DeletionTimestamp.IsZero() {
		return r.finalize(ctx, &b, seen)
	}
	if b.Status.Active == nil && slices.Contains(b.Finalizers, v1alpha1.FinalizerBenchmark) {
		// The pass that ended the run did not come so far, or the next run is recorded a moment later.
		if err := r.Writer.RemoveFinalizer(ctx, &b, v1alpha1.FinalizerBenchmark); err != nil {
			return reconciler.AfterWrite(err)
		}
	}
	scenarios, faults := plan.Scenarios(b.Spec)
	faults = append(faults, plan.Unsupported(scenarios, seen.Cluster)...)
	outcome := Benchmark{Object: &b, Seen: seen.Observed(r.Image, r.MayExec, faults), Active: b.Status.Active.DeepCopy()}
	outcome.Seen.Interrupted = job.Interrupted(&b, seen.Live)
	outcome.Decision = plan.Next(&b, outcome.Seen, r.Now())
	if outcome.Decision.Verb == plan.Start {
		r.starting.Lock()
		defer r.starting.Unlock()
	}
	failure := r.carryOut(ctx, seen, scenarios, &outcome)
	if failure != nil {
		outcome.Problem = &status.Problem{Reason: v1alpha1.ReasonApplyFailed, Message: failure.Error()}
	}
	outcome.Told = r.notify(ctx, &b)
	return r.report(ctx, &b, outcome, failure)
}

// carryOut does what was decided.
func (r *Reconciler) carryOut(ctx context.Context, seen observed, scenarios []bench.Scenario, outcome *Benchmark) error {
	ctx = writelog.WithReason(ctx, cmp.Or(outcome.Decision.Message, string(outcome.Decision.Verb)))
	b := outcome.Object
	switch outcome.Decision.Verb {
	case plan.Start:
		return r.start(ctx, outcome)
	case plan.Adopt:
		outcome.Active = outcome.Decision.Run
		return r.Writer.AddFinalizer(ctx, b, v1alpha1.FinalizerBenchmark)
	case plan.Launch:
		return r.launch(ctx, seen, scenarios, outcome)
	case plan.Collect:
		return r.collect(ctx, seen, outcome)
	case plan.Stop:
		return r.Writer.Delete(ctx, seen.Job)
	case plan.CleanUp:
		return r.cleanUp(ctx, seen, outcome)
	}
	if b.Status.Active != nil {
		return nil
	}
	ctx = writelog.WithReason(ctx, "spec.history.limit")
	return r.Writer.Delete(ctx, job.Obsolete(b, seen.Live, "", plan.Trim(b.Status.History, b.Spec.History.Limit))...)
}

// start makes sure that nobody else runs on the cluster. The record of the run is the status that is written then.
func (r *Reconciler) start(ctx context.Context, outcome *Benchmark) error {
	busy, err := Busy(ctx, r.Reader, outcome.Object)
	if err != nil {
		outcome.Decision.Verb = plan.Wait
		return err
	}
	if busy != "" {
		outcome.Seen.Busy = busy
		outcome.Decision = plan.Next(outcome.Object, outcome.Seen, r.Now())
		return nil
	}
	if err := r.Writer.AddFinalizer(ctx, outcome.Object, v1alpha1.FinalizerBenchmark); err != nil {
		outcome.Decision.Verb = plan.Wait
		return err
	}
	outcome.Active = outcome.Decision.Run
	return nil
}

// launch makes the objects of the run that are not there yet. A launch that was cut short goes on by the plan that was recorded,
// whatever the spec says by then.
func (r *Reconciler) launch(ctx context.Context, seen observed, scenarios []bench.Scenario, outcome *Benchmark) error {
	b := outcome.Object
	in := job.Input{Benchmark: b, Run: b.Status.Active, Cluster: seen.Cluster, Scenarios: scenarios, Image: r.Image}
	p, recorded, err := RunPlan(ctx, r.Reader, b)
	if err != nil {
		return err
	}
	reason, message := plan.Unfit(b, outcome.Seen)
	switch {
	case !recorded && reason != "":
		r.giveUp(outcome, "the run was blocked before it started: "+message)
		return nil
	case !recorded:
		if in.Hosts, err = Hosts(ctx, r.Reader, seen.Cluster); err != nil {
			return err
		}
		p = job.NewPlan(in)
	case p.RunID == "":
		r.giveUp(outcome, "the run's plan was replaced before it started: ConfigMap "+job.PlanName(job.RunName(b.Name, in.Run.ID)))
		return nil
	}
	wanted, err := job.Build(in, p)
	if err != nil {
		return err
	}
	if err := r.Reader.Unseen(ctx, b.Namespace, wanted, seen.Live, nil); err != nil {
		return err
	}
	missing, err := job.Missing(b, wanted, seen.Live)
	if err != nil {
		return err
	}
	if len(missing.Taken) > 0 {
		return errors.New(strings.Join(missing.Taken, "; "))
	}
	if _, err := r.Writer.Objects(ctx, missing); err != nil {
		if p.Template.Generator.BrokerCgroups && apierrors.IsForbidden(err) {
			r.giveUp(outcome, "the operator may not grant the permission that spec.generator.brokerCgroups requires: "+err.Error())
			return nil
		}
		return err
	}
	outcome.Active.Step = v1alpha1.RunRunning
	return nil
}

// collect judges what the pods handed back, and keeps it.
func (r *Reconciler) collect(ctx context.Context, seen observed, outcome *Benchmark) error {
	b := outcome.Object
	back, err := readHandedBack(ctx, r.Reader, b)
	if err != nil {
		return err
	}
	var measured []plan.Measured
	for i, packed := range back.Measured {
		of := job.DecodeMeasured(back.Plan.Scenarios[i], packed.Data, packed.BinaryData)
		m := plan.Measured{Result: of.Result, Faults: of.Faults}
		if len(m.Result.Runs) == 0 && len(m.Faults) == 0 {
			continue // not begun
		}
		if m.History, err = History(ctx, r.Reader, b, seen.Live, m.Result.Scenario.Name); err != nil {
			return err
		}
		if len(m.Result.Runs) > 0 {
			object, err := job.Result(job.Input{Benchmark: b, Run: b.Status.Active}, i, m.Result)
			if err == nil {
				m.ConfigMap, err = r.keep(ctx, b, object)
			}
			if errors.Is(err, job.ErrTooLarge) { // the pods do not hand back such a result
				m.Faults = append(m.Faults, err.Error())
			} else if err != nil {
				return err
			}
		}
		m.Result = job.Shown(m.Result)
		measured = append(measured, m)
	}
	run := plan.Conclude(*outcome.Active, b.Spec.Gate, measured, job.EndingOf(back.Endings, back.Plan, seen.Job, outcome.Decision.Message), r.Now())
	if err := r.keepReport(ctx, b, &run, measured); err != nil {
		return err
	}
	finish(outcome, run)
	return nil
}

// keepReport of a run in which something was measured. One that does not fit is not worth an endless attempt.
func (r *Reconciler) keepReport(ctx context.Context, b *v1alpha1.Benchmark, run *v1alpha1.BenchmarkRun, measured []plan.Measured) error {
	title := fmt.Sprintf("%s/%s, run %d", b.Namespace, b.Name, run.Number)
	compare := func(m plan.Measured) bench.Comparison { return m.Compare(b.Spec.Gate) }
	page := job.PageOf(title, measured, compare, run.Finished.Time)
	if len(page.Results) == 0 {
		return nil
	}
	object, err := job.Report(job.Input{Benchmark: b, Run: b.Status.Active}, page)
	if errors.Is(err, job.ErrReportTooLarge) {
		run.Message += "; " + err.Error()
		return nil
	}
	if err != nil {
		return err
	}
	run.Report, err = r.keep(ctx, b, object)
	return err
}

func (r *Reconciler) keep(ctx context.Context, b *v1alpha1.Benchmark, obj *corev1.ConfigMap) (name string, err error) {
	// What an earlier attempt at this pass kept is the same.
	live := map[object.Key]object.Object{}
	if err := r.Reader.Unseen(ctx, b.Namespace, []object.Object{obj}, live, nil); err != nil {
		return "", err
	}
	missing, err := job.Missing(b, []object.Object{obj}, live)
	if err != nil {
		return "", err
	}
	if len(missing.Taken) > 0 {
		return "", errors.New(strings.Join(missing.Taken, "; "))
	}
	_, err = r.Writer.Objects(ctx, missing)
	return obj.Name, err
}

// giveUp a run before its pods were made.
func (r *Reconciler) giveUp(outcome *Benchmark, why string) {
	finish(outcome, plan.Conclude(*outcome.Active, outcome.Object.Spec.Gate, nil, plan.Ending{Failed: why}, r.Now()))
}

func finish(outcome *Benchmark, run v1alpha1.BenchmarkRun) {
	outcome.Finished = &run
	outcome.Active.Step = v1alpha1.RunCleaningUp
}

// cleanUp removes what the run left: on the broker first, since without the record nobody would know of it.
func (r *Reconciler) cleanUp(ctx context.Context, seen observed, outcome *Benchmark) error {
	b := outcome.Object
	outcome.Tried = true
	if err := r.sweep(ctx, seen.Cluster, b.Status.Active); err != nil {
		outcome.Cleanup = "vhost and user " + plan.TenantName(b.Status.Active.ID) + " may be left on the broker: " + err.Error()
		return nil
	}
	obsolete := job.Obsolete(b, seen.Live, "", plan.Trim(b.Status.History, b.Spec.History.Limit))
	if err := r.Writer.Delete(ctx, append(obsolete, job.Inherited(b, seen.Live, b.Status.Active.ID)...)...); err != nil {
		return err
	}
	outcome.Active = nil
	return nil
}

// notify makes one attempt to tell the channel, if one is due. It takes no longer than a post may. What keeps it from the
// attempt is no failure: the next pass is soon.
func (r *Reconciler) notify(ctx context.Context, b *v1alpha1.Benchmark) *v1alpha1.RunNotification {
	if b.Spec.Notify == nil || b.Status.LastRun == nil {
		return nil
	}
	pending := b.Status.LastRun.Notification
	at, due := plan.TellAt(pending)
	if !due || at.After(r.Now()) {
		return nil
	}
	// A pass that read an older status would tell it again, and could not record that it did.
	if newest, err := Newest(ctx, r.Reader, b); err != nil || !newest {
		return nil
	}
	fault := ""
	address, err := Secret(ctx, r.Reader, b.Namespace, b.Spec.Notify.WebhookSecretRef)
	if err == nil {
		run := *b.Status.LastRun
		err = r.Channel.Post(ctx, address, plan.Text(b, run), map[string]string{
			"benchmark": b.Namespace + "/" + b.Name, "cluster": b.Spec.ClusterRef.Name, "verdict": string(run.Verdict), "run": run.ID,
		})
	}
	if err != nil {
		fault = err.Error()
	}
	return plan.Told(*pending, fault, r.Now())
}

// report writes the status, says in events what happened, and comes back when there may be something to do.
func (r *Reconciler) report(ctx context.Context, b *v1alpha1.Benchmark, outcome Benchmark, failure error) (ctrl.Result, error) {
	before := *b.Status.DeepCopy()
	next := ForBenchmark(outcome, r.Now())
	written, err := r.Writer.BenchmarkStatus(ctx, b, next)
	if err != nil {
		return reconciler.AfterWrite(err)
	}
	r.Metrics.show(b.Namespace, b.Name, next)
	if written {
		r.tell(b, outcome, before)
	}
	if failure != nil {
		return reconciler.AfterWrite(failure)
	}
	if next.Active == nil && before.Active != nil {
		if err := r.Writer.RemoveFinalizer(ctx, b, v1alpha1.FinalizerBenchmark); err != nil {
			return reconciler.AfterWrite(err)
		}
	}
	return ctrl.Result{RequeueAfter: r.comeBack(outcome, next)}, nil
}

// tell says in events what happened.
func (r *Reconciler) tell(b *v1alpha1.Benchmark, outcome Benchmark, before v1alpha1.BenchmarkStatus) {
	reconciler.Announce(r.Events, b, before.Conditions, b.Status.Conditions)
	if outcome.Decision.Verb == plan.Start && outcome.Active != nil {
		r.Events.Eventf(b, nil, corev1.EventTypeNormal, "RunStarted", "StartRun", "%s", reconciler.Note(outcome.Decision.Message))
	}
	if run := outcome.Finished; run != nil {
		kind := corev1.EventTypeNormal
		if run.Verdict == v1alpha1.VerdictRegressed || run.Verdict == v1alpha1.VerdictFailed || run.Verdict == v1alpha1.VerdictRefused {
			kind = corev1.EventTypeWarning
		}
		r.Events.Eventf(b, nil, kind, string(run.Verdict), "JudgeRun", "%s", reconciler.Note(run.Message))
	}
	if told := outcome.Told; told != nil && !told.Sent && told.Attempts >= plan.MostAttempts {
		r.Events.Eventf(b, nil, corev1.EventTypeWarning, "NotifyFailed", "Notify", "%s", reconciler.Note("the notification for the latest run was not delivered: "+told.Message))
	}
}

const (
	// leavingInterval is how soon pods that are to end are looked at again.
	leavingInterval = time.Second
	// sweepInterval is how soon it is tried again to remove what could not be removed.
	sweepInterval = 10 * time.Second
)

func (r *Reconciler) comeBack(outcome Benchmark, next v1alpha1.BenchmarkStatus) time.Duration {
	soonest := reconciler.Jitter(r.PollInterval)
	at := func(t time.Time) {
		soonest = min(soonest, max(t.Sub(r.Now()), reconciler.CacheDelay))
	}
	switch {
	case outcome.Cleanup != "":
		soonest = min(soonest, reconciler.Jitter(sweepInterval))
	case next.Active != nil && (outcome.Decision.Verb == plan.Start || outcome.Decision.Verb == plan.Collect):
		return reconciler.Jitter(reconciler.CacheDelay) // the record is written; once the informer has it, what it says is done
	case next.Active != nil && next.Active.Step == v1alpha1.RunCleaningUp:
		soonest = min(soonest, reconciler.Jitter(leavingInterval))
	}
	if next.NextRun != nil && next.NextRun.Time.After(r.Now()) {
		at(next.NextRun.Time)
	}
	if next.LastRun != nil {
		if t, due := plan.TellAt(next.LastRun.Notification); due {
			at(t)
		}
	}
	return soonest
}

// SetupWithManager registers the reconciler.
func (r *Reconciler) SetupWithManager(manager ctrl.Manager) error {
	err := manager.GetFieldIndexer().IndexField(context.Background(), &v1alpha1.Benchmark{}, IndexBenchmarkCluster,
		func(o client.Object) []string { return []string{o.(*v1alpha1.Benchmark).Spec.ClusterRef.Name} })
	if err != nil {
		return err
	}
	specOrAnnotations := predicate.Or(predicate.GenerationChangedPredicate{}, predicate.AnnotationChangedPredicate{})
	return ctrl.NewControllerManagedBy(manager).
		For(&v1alpha1.Benchmark{}, builder.WithPredicates(specOrAnnotations)).
		Owns(&batchv1.Job{}).
		Watches(&v1alpha1.Benchmark{}, handler.EnqueueRequestsFromMapFunc(r.othersOf), builder.WithPredicates(runEnded)).
		Watches(&v1alpha1.WorkloadCluster{}, handler.EnqueueRequestsFromMapFunc(r.benchmarksOf), builder.WithPredicates(reconciler.ReadinessMoved)).
		WithOptions(r.ControllerOptions()).
		Complete(r.Wrapped(r.ReportingFailures(r, &v1alpha1.Benchmark{}), &v1alpha1.Benchmark{}))
}

// runEnded lets through what may let another Benchmark of the same cluster start.
var runEnded = predicate.Funcs{
	CreateFunc: func(event.CreateEvent) bool { return false },
	UpdateFunc: func(e event.UpdateEvent) bool {
		return e.ObjectOld.(*v1alpha1.Benchmark).Status.Active != nil && e.ObjectNew.(*v1alpha1.Benchmark).Status.Active == nil
	},
}

func (r *Reconciler) othersOf(ctx context.Context, object client.Object) []reconcile.Request {
	b := object.(*v1alpha1.Benchmark)
	return r.ofCluster(ctx, b.Namespace, b.Spec.ClusterRef.Name, b.Name)
}

func (r *Reconciler) benchmarksOf(ctx context.Context, cluster client.Object) []reconcile.Request {
	return r.ofCluster(ctx, cluster.GetNamespace(), cluster.GetName(), "")
}

func (r *Reconciler) ofCluster(ctx context.Context, namespace, cluster, except string) []reconcile.Request {
	var list v1alpha1.BenchmarkList
	err := r.Reader.Cached.List(ctx, &list, client.InNamespace(namespace), client.MatchingFields{IndexBenchmarkCluster: cluster})
	if err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "cannot notify Benchmarks of a change; they detect it at their next poll")
		return nil
	}
	var out []reconcile.Request
	for i := range list.Items {
		if list.Items[i].Name != except {
			out = append(out, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(&list.Items[i])})
		}
	}
	return out
}
