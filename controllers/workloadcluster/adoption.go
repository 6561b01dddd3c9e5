package workloadcluster

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/cluster/adoption"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/reconciler"
)

// +kubebuilder:rbac:groups=rabbitmq.com,resources=rabbitmqclusters,verbs=get;patch

// adoption takes the next step of spec.adopt. Until the previous StatefulSet is gone, it holds all later steps.
func (r *Reconciler) adoption(ctx context.Context, s *state) error {
	c := s.Object
	if c.Spec.Adopt == nil {
		return nil
	}
	if !desired.Adopting(c) && s.StatefulSet != nil && metav1.IsControlledBy(s.StatefulSet, c) { // it has no owner before
		return r.afterAdoption(ctx, s)
	}
	err := r.adopt(ctx, s)
	switch a := &s.Adoption; {
	case apierrors.IsConflict(err), apierrors.IsAlreadyExists(err), err == nil && a.Step.RemoveFinalizer:
		return reconciler.Stop(reconciler.Soon(nil))
	case err != nil && meta.IsStatusConditionTrue(c.Status.Conditions, v1alpha1.ConditionAdopted): // a report would clear the status
		return reconciler.Stop(ctrl.Result{}, err)
	case err != nil:
		a.Phase, a.Plan, a.Err = adoption.TakingOver, "", err
	}
	return err
}

func (r *Reconciler) adopt(ctx context.Context, s *state) error {
	f, err := r.observeAdoption(ctx, s.Object)
	if err != nil {
		return err
	}
	f.CachedPods = len(s.Pods)
	if f.PreviousSet() {
		s.Pods, s.Claims = f.Pods, f.Claims // for the status: the informers do not have them yet
		if f.Inspection, err = r.inspect(ctx, s, f); err != nil {
			return err
		}
	}
	s.Adoption = Adoption{Decision: adoption.Next(f), SourceRemains: f.Source != nil}
	return r.adoptionStep(ctx, s.Object, s.Adoption.Step)
}

// afterAdoption checks for the RabbitmqCluster until the status reports that it is gone.
func (r *Reconciler) afterAdoption(ctx context.Context, s *state) error {
	s.Adoption.Phase = adoption.Complete
	if sourceIsGone(s.Object) {
		return nil
	}
	source, err := readSource(ctx, r.Reader, s.Object)
	s.Adoption.SourceRemains = source != nil || err != nil
	return err
}

func (r *Reconciler) adoptionStep(ctx context.Context, c *v1alpha1.WorkloadCluster, step adoption.Step) (err error) {
	ctx = writelog.WithReason(ctx, step.Why)
	switch {
	case !step.Writes():
		return nil
	case step.AddFinalizer:
		err = r.Writer.AddFinalizer(ctx, c, v1alpha1.FinalizerAdoption)
	case step.RemoveFinalizer:
		err = r.Writer.RemoveFinalizer(ctx, c, v1alpha1.FinalizerAdoption)
	case step.Create != nil:
		err = r.Writer.Create(ctx, step.Create)
	case step.Delete != nil:
		err = r.Writer.Delete(ctx, step.Delete)
	case step.Orphan != nil:
		err = r.Writer.Orphan(ctx, step.Orphan)
	default:
		err = r.Writer.Edits(ctx, step.Edits)
	}
	if err == nil {
		r.Events.Eventf(c, nil, corev1.EventTypeNormal, "Adoption", "Adopt", "%s", step.Why)
	}
	return err
}

// reportAdoption ends a reconcile that the adoption holds. Nothing watches the previous operator's objects, so they are polled.
func (r *Reconciler) reportAdoption(ctx context.Context, s *state) (ctrl.Result, error) {
	s.effective, s.Problem = s.Object, s.Adoption.problem(s.Object)
	result, err := r.report(ctx, s)
	switch a := s.Adoption; {
	case err != nil:
		return result, err
	case a.Step.Writes():
		return reconciler.Soon(nil)
	case a.Phase == adoption.TakingOver && !s.Object.Spec.Paused:
		return ctrl.Result{RequeueAfter: time.Second}, nil
	}
	return ctrl.Result{RequeueAfter: reconciler.Jitter(r.PollInterval)}, nil
}

// abandon returns a cluster that is deleted during its adoption to the RabbitmqCluster, one step in each reconcile.
func (r *Reconciler) abandon(ctx context.Context, c *v1alpha1.WorkloadCluster) (ctrl.Result, error) {
	f, err := r.observeAdoption(ctx, c)
	if err != nil {
		return ctrl.Result{}, err
	}
	step := adoption.Abandon(f)
	if !step.Writes() {
		return ctrl.Result{RequeueAfter: time.Second}, nil
	}
	return reconciler.Soon(r.adoptionStep(ctx, c, step))
}
