package workloadcluster

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/cluster/tuning"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/reconciler"
)

// +kubebuilder:rbac:groups=apps,resources=statefulsets,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups="",resources=services;configmaps;secrets;serviceaccounts,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups=policy,resources=poddisruptionbudgets,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups=networking.k8s.io,resources=networkpolicies,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups=rbac.authorization.k8s.io,resources=roles;rolebindings,verbs=get;list;watch;create;patch;delete

// What the Roles of clusters grant, Warren must have itself.
// +kubebuilder:rbac:groups="",resources=endpoints,verbs=get
// +kubebuilder:rbac:groups="",resources=events,verbs=create

// objects applies the cluster's Kubernetes objects, and decides what the later steps must not change.
func (r *Reconciler) objects(ctx context.Context, s *state) (err error) {
	c := s.Object
	s.Stop, s.effective = gate.NextStop(Stop(s)), begun(s)
	if c.Spec.Stopped() {
		s.effective = desired.WithNodes(s.effective, s.Stop.Members)
	}
	volumes := desired.PlanVolumes(s.effective, s.StatefulSet, s.Claims, s.Live)
	s.Tuning, s.Growth = tuning.Decide(volumes.Spec), volumes.Growth.Waiting
	s.Object = s.effective // the objects are built from it, and the status is written to the stored one
	s.Problem, err = r.reconcileObjects(ctx, s, volumes)
	s.Object = c
	skipped := !s.applied && (s.Problem != nil || s.Update.HeldEdits)
	if skipped && err == nil {
		s.changed, err = r.renew(ctx, s)
	}
	if skipped || err != nil {
		err = errors.Join(err, r.guardRefill(ctx, s))
	}
	if apierrors.IsConflict(err) {
		return reconciler.Stop(reconciler.AfterWrite(err))
	}
	if err != nil && s.Problem == nil {
		s.Problem = &status.Problem{Reason: v1alpha1.ReasonApplyFailed, Message: err.Error()}
	}
	s.Outdated = slices.Contains(s.changed, "StatefulSet "+desired.StatefulSetName(c))
	s.holds = gate.HoldsOf(gate.HoldFacts{
		Paused: c.Spec.Paused, Stopped: c.Spec.Stopped(), Stop: s.Stop, Problem: s.Problem, Shrinking: desired.ShrinksTo(c) != 0,
		CutOff: s.TLS.CutOff(r.Now()), RolledBack: s.Configuration.TakenBack, Changed: len(s.changed) > 0, Backup: s.RunningBackup,
		Refilling: s.refillsAwaited(), Applied: s.applied, Unapproved: s.Update.HeldEdits,
	})
	return err
}

// reconcileObjects brings the objects to what the spec says, or answers what is in the way. s.applied tells whether the rest
// of the spec was applied despite that. An update that waits for approval leaves what it would change.
func (r *Reconciler) reconcileObjects(ctx context.Context, s *state, volumes desired.Volumes) (problem *status.Problem, err error) {
	resolved, problem, err := r.resolve(ctx, s, volumes)
	if problem != nil || err != nil || s.Object.Spec.Paused {
		return problem, err
	}
	if err := ConfigSecret(ctx, r.Reader, s); err != nil {
		return nil, err
	}
	if blocked := r.beginUpgrade(ctx, s, resolved); blocked != nil {
		return r.applyOnCurrentVersion(ctx, s, volumes, blocked)
	}
	return r.applyObjects(ctx, s, resolved, volumes)
}

// applyObjects builds the objects of a valid spec and writes those that differ.
func (r *Reconciler) applyObjects(ctx context.Context, s *state, resolved desired.Resolved, volumes desired.Volumes) (*status.Problem, error) {
	c := s.Object
	secrets, missing := s.Identity.CarryOver(c, FreshSecrets())
	if missing != "" {
		reason := v1alpha1.ReasonSecretMissing
		if s.Identity.Leaving {
			reason = v1alpha1.ReasonPending
		}
		return &status.Problem{Reason: reason, Message: missing}, nil
	}
	authorities, err := Authorities(ctx, r.Reader, c, s.Live)
	if err != nil {
		return nil, err
	}
	linked, err := linkedClusters(ctx, r.Reader, c)
	if err != nil {
		return nil, err
	}
	nodes, inTheWay := gate.NodesNow(resizing(s))
	in := desired.Input{
		Cluster: c, Capabilities: resolved.Capabilities, Image: resolved.Image, Tuning: s.Tuning, Secrets: secrets, Sourced: resolved.Sourced,
		Claims: &volumes.Growth.Template, SizeAsMade: &volumes.Spec.Storage.Size, Build: r.Build, Nodes: nodes, Manager: r.Manager, TLS: s.TLS, PullSecrets: r.PullSecrets,
		Unbound:     desired.Unbound(c, s.StatefulSet, s.Claims),
		Members:     s.members(),
		Authorities: authorities,
		Refilling:   len(gate.Refilling(s.Volumes)) > 0,
		OnlyIntact:  s.onlyIntact,
		Linked:      linked,
	}
	in.ScrapedThroughNodes = desired.ScrapedThroughNodes(c, s.Live)
	s.Kept = kept(s, resolved)
	in.Kept = s.Kept.Config
	in = withSnapshots(s, in)
	s.Configuration = desired.PlanConfiguration(in, s.StatefulSet, s.Live, s.Pods)
	in.Configuration = &s.Configuration
	wanted := desired.Build(in)
	desired.PinImage(in, wanted, imageFacts(s))
	if err := r.Reader.Unseen(ctx, c.Namespace, wanted, s.Live, s.Absent); err != nil {
		return nil, err
	}
	if !s.Configuration.TakenBack { // to go back waits for nobody
		s.Update = desired.PlanUpdate(c, wanted, s.StatefulSet, stopsPods(s), r.Now())
	}
	plan, err := desired.PlanObjects(c, wanted, s.Live, s.Update.Holds(c))
	if err != nil {
		return nil, err
	}
	if problem := planProblem(plan); problem != nil {
		return problem, nil
	}
	edits := slices.Concat(desired.TakeOver(c, s.StatefulSet), s.Update.Remember, s.Update.KeepEventsPrivate(c, s.Live),
		desired.UnlabelBackups(c, s.Backups))
	if err := r.Writer.Edits(ctx, edits); err != nil {
		return nil, err
	}
	return r.writeObjects(ctx, s, plan, volumes.Growth, inTheWay)
}

// writeObjects carries out the plan and expands the volumes. inTheWay is what blocks a scale-out; nil if nothing does.
func (r *Reconciler) writeObjects(
	ctx context.Context, s *state, plan object.Plan, growth desired.Growth, inTheWay *status.Problem,
) (_ *status.Problem, err error) {
	if s.Update.HeldEdits {
		plan = object.Plan{} // a Service, for example, must not get ports that the pods do not have
	}
	if err := r.discardClaims(ctx, s, growth.Discard); err != nil {
		return nil, err
	}
	s.changed, err = r.Writer.Objects(ctx, plan)
	// The cookie may have been written even if a later object was not.
	restartErr := r.restartForNewCookie(ctx, s)
	if err := errors.Join(err, restartErr); err != nil {
		return nil, err
	}
	if s.Update.Pending != "" {
		growth.Replace = false // the StatefulSet would be made anew with the update
	}
	grown, refusal, err := r.growVolumes(ctx, s, growth)
	s.changed = append(s.changed, grown...)

	harmful := diskLimitProblem(s, refusal)
	s.applied = err == nil && harmful == nil && !s.Update.HeldEdits
	// A blocked scale-out comes first: while the broker is unreachable, only the status remembers it.
	return cmp.Or(inTheWay, harmful, refusal), err
}

// planProblem says which objects of other owners are in the way; nil for none.
func planProblem(plan object.Plan) *status.Problem {
	switch {
	case len(plan.Taken) > 0:
		return &status.Problem{Reason: v1alpha1.ReasonNameTaken, Message: strings.Join(plan.Taken, "; ") + ": add the labels if the object " +
			"belongs to this cluster, or delete it if it is not needed. A WorkloadCluster that has no data yet can take another name"}
	case len(plan.Leaving) > 0:
		return &status.Problem{Reason: v1alpha1.ReasonPending, Message: "waiting for garbage collection of the objects of a previous WorkloadCluster " +
			"with this name: " + strings.Join(plan.Leaving, ", ")}
	}
	return nil
}
