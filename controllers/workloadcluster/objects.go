package workloadcluster

import (
	"context"
	"slices"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/desired"
	"github.com/warren-mq/warren/internal/gate"
	"github.com/warren-mq/warren/internal/object"
	"github.com/warren-mq/warren/internal/status"
	"github.com/warren-mq/warren/internal/tuning"
)

// +kubebuilder:rbac:groups=apps,resources=statefulsets,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups="",resources=services;configmaps;secrets;serviceaccounts,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups=policy,resources=poddisruptionbudgets,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups=networking.k8s.io,resources=networkpolicies,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups=rbac.authorization.k8s.io,resources=roles;rolebindings,verbs=get;list;watch;create;patch;delete

// What the Roles of clusters grant, Warren must have itself.
// +kubebuilder:rbac:groups="",resources=endpoints,verbs=get
// +kubebuilder:rbac:groups="",resources=events,verbs=create

// made is what a pass did about the objects.
type made struct {
	changed       []string
	update        desired.Update
	configuration desired.Configuration
	tls           desired.TLS
}

// reconcileObjects brings the objects to what the spec says, or answers what is in the way. Nothing is applied then. An update
// that is answered waits, and what it would change stays.
func (r *Reconciler) reconcileObjects(ctx context.Context, c *v1alpha1.WorkloadCluster, seen resources, settings tuning.Settings, volumes desired.Volumes, answered Broker, stop gate.StopDecision) (out made, problem *status.Problem, err error) {
	resolved, problem, err := r.resolve(ctx, c, seen, volumes, answered, &out)
	if problem != nil || err != nil || c.Spec.Paused {
		return out, problem, err
	}
	secrets, missing := seen.Identity.CarryOver(c, FreshSecrets())
	if missing != "" {
		reason := v1alpha1.ReasonSecretMissing
		if seen.Identity.Leaving {
			reason = v1alpha1.ReasonPending
		}
		return out, &status.Problem{Reason: reason, Message: missing}, nil
	}
	authorities, err := Authorities(ctx, r.Reader, c, seen.Live)
	if err != nil {
		return out, nil, err
	}
	nodes, inTheWay := nodesNow(c, seen, answered, stop)
	in := desired.Input{
		Cluster: c, Capabilities: resolved.Capabilities, Image: resolved.Image, Tuning: settings, Secrets: secrets, Sourced: resolved.Sourced,
		Claims: &volumes.Growth.Template, SizeAsMade: &volumes.Spec.Storage.Size, Build: r.Build, Nodes: nodes, Manager: r.Manager, TLS: out.tls, PullSecrets: r.PullSecrets,
		Unbound:     desired.Unbound(c, seen.StatefulSet, seen.Claims),
		Seed:        desired.PlanSeed(c, resolved.Image, seen.Live, seen.Pods, answered.Nodes),
		Authorities: authorities,
	}
	out.configuration = desired.PlanConfiguration(in, seen.StatefulSet, seen.Live, seen.Pods)
	in.Configuration = &out.configuration
	wanted := desired.Build(in)
	if err := r.Reader.Unseen(ctx, c.Namespace, wanted, seen.Live, seen.Absent); err != nil {
		return out, nil, err
	}
	if !out.configuration.TakenBack { // to go back waits for nobody
		out.update = desired.PlanUpdate(c, wanted, seen.StatefulSet, r.Now())
	}
	plan, err := desired.PlanObjects(c, wanted, seen.Live, out.update.Holds(c))
	if err != nil {
		return out, nil, err
	}
	if problem := planProblem(plan); problem != nil {
		return out, problem, nil
	}
	edits := slices.Concat(desired.TakeOver(c, seen.StatefulSet), out.update.Remember, desired.UnlabelBackups(c, seen.Backups))
	if err := r.Writer.Edits(ctx, edits); err != nil {
		return out, nil, err
	}
	if out.changed, err = r.Writer.Objects(ctx, plan); err != nil {
		return out, nil, err
	}
	if out.update.Pending != "" {
		volumes.Growth.Replace = false // the StatefulSet would be made anew with the update
	}
	grown, problem, err := r.growVolumes(ctx, c, seen, volumes.Growth)
	if problem == nil {
		problem = inTheWay
	}
	out.changed = append(out.changed, grown...)
	return out, problem, err
}

// planProblem says which objects of other owners are in the way; nil for none.
func planProblem(plan object.Plan) *status.Problem {
	switch {
	case len(plan.Taken) > 0:
		return &status.Problem{Reason: v1alpha1.ReasonNameTaken, Message: strings.Join(plan.Taken, "; ") +
			": give the WorkloadCluster another name, remove the object if nobody needs it, or label it if it is this cluster's own"}
	case len(plan.Leaving) > 0:
		return &status.Problem{Reason: v1alpha1.ReasonPending, Message: "waiting until what an earlier WorkloadCluster of this name left is collected: " +
			strings.Join(plan.Leaving, ", ")}
	}
	return nil
}
