package clustersplit

import (
	"context"
	"errors"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/move/routes"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/execution"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// routes tells applications where the queues of the plan are. Between two plans it follows the migrations.
func (r *Reconciler) routes(ctx context.Context, st *state) error {
	s, plan := st.Object, st.Plan
	switch {
	case plan == nil && st.Execution == nil && st.Problem == nil:
		return r.renewRoutes(ctx, st)
	case plan == nil:
		return r.retellRoutes(ctx, s, st.migrations)
	case st.relays != nil && len(s.Status.Classes) > 0: // an edit that is not approved must not redirect applications
		s, plan = execution.AsApproved(s, st.relays.Plan), st.relays.Plan
	}
	layouts, err := layoutsOf(ctx, r.Reader, s, plan)
	if err == nil {
		err = r.tellRoutes(ctx, st.Object, layouts, st.migrations)
	}
	var refusal *status.Problem
	switch {
	case !errors.As(err, &refusal):
		return err
	case refusal.Reason == v1alpha1.ReasonSecretMissing && !split.HasSource(s.Spec) && len(s.Status.Classes) == 0:
		// A WorkloadUser publishes the login only once the split has created a cluster.
	case st.Execution == nil:
		st.Untold = refusal
	default:
		st.Execution.Problem = refusal
	}
	return nil
}

func layoutsOf(ctx context.Context, r observe.Reader, s *v1alpha1.ClusterSplit, plan *split.Plan) (map[string]*routes.Layout, error) {
	source, targets, err := Wheres(ctx, r, s, plan)
	if err != nil {
		return nil, err
	}
	return execution.Layouts(s, plan, source, targets), nil
}

// tellRoutes keeps the routes of all applications of the split. layouts are nil when nothing new is known of the plan.
func (r *Reconciler) tellRoutes(ctx context.Context, s *v1alpha1.ClusterSplit, layouts map[string]*routes.Layout, migrations []*v1alpha1.QueueMigration) error {
	ctx = writelog.WithReason(ctx, "the application routes changed")
	live, err := find[corev1.ConfigMap](ctx, r.Reader, s, execution.RoutesName(s))
	if err != nil || live == nil && layouts == nil {
		return err
	}
	parts, err := routesOf(ctx, r.Reader, migrations)
	if err != nil {
		return err
	}
	wanted, err := execution.Routes(s, live, layouts, parts)
	if err != nil {
		return err
	}
	plan, err := execution.PlanRoutes(live, wanted)
	if err != nil {
		return err
	}
	if _, err = r.Writer.Objects(ctx, plan); err != nil {
		return err
	}
	return r.bind(ctx, s, wanted.Data, layouts != nil)
}

// retellRoutes follows the migrations. What is in the way of that, the looks at the clusters say.
func (r *Reconciler) retellRoutes(ctx context.Context, s *v1alpha1.ClusterSplit, migrations []*v1alpha1.QueueMigration) error {
	var refusal *status.Problem
	if err := r.tellRoutes(ctx, s, nil, migrations); !errors.As(err, &refusal) {
		return err
	}
	return nil
}

// renewRoutes keeps the service bindings current, and adds new vhosts, once the source has retired and no plan does that.
func (r *Reconciler) renewRoutes(ctx context.Context, st *state) error {
	s := st.Object
	if st.approved == nil {
		return nil
	}
	live, err := find[corev1.ConfigMap](ctx, r.Reader, s, execution.RoutesName(s))
	if err != nil || live == nil {
		return err
	}

	err = r.bind(writelog.WithReason(ctx, "the login of a class changed"), s, live.Data, true)
	if err == nil {
		err = r.routeNewVHosts(ctx, st, live)
	}
	if refusal := (*status.Problem)(nil); errors.As(err, &refusal) {
		st.Execution = &Execution{Problem: refusal}
		return nil
	}
	return err
}

// routeNewVHosts adds the routes files that the vhosts of the approved plan lack.
func (r *Reconciler) routeNewVHosts(ctx context.Context, st *state, live *corev1.ConfigMap) error {
	lacksFile := func(vhost string) bool { return live.BinaryData[execution.RoutesKey(vhost)] == nil }
	homesKnown := st.relays != nil && len(st.Object.Status.Classes) > 0
	if !homesKnown || !slices.ContainsFunc(st.approved.WithoutQueues, lacksFile) {
		return nil
	}

	layouts, err := layoutsOf(ctx, r.Reader, execution.AsApproved(st.Object, st.approved), st.approved)
	if err != nil {
		return err
	}

	maps.DeleteFunc(layouts, func(vhost string, _ *routes.Layout) bool { return !lacksFile(vhost) })
	return r.tellRoutes(ctx, st.Object, layouts, nil)
}

// bind applications that log in by service bindings to the clusters that the variables name. anew reads their logins again.
func (r *Reconciler) bind(ctx context.Context, s *v1alpha1.ClusterSplit, variables map[string]string, anew bool) error {
	var failures []error
	for _, class := range s.Spec.Classes {
		if class.LoginSecretRef != nil {
			failures = append(failures, r.bindClass(ctx, s, class, variables, anew))
		}
	}
	return errors.Join(failures...)
}

func (r *Reconciler) bindClass(ctx context.Context, s *v1alpha1.ClusterSplit, class v1alpha1.SplitClass, variables map[string]string, anew bool) error {
	live, err := find[corev1.Secret](ctx, r.Reader, s, execution.BindingName(s, class.Name))
	if err != nil || live == nil && !anew {
		return err
	}
	var login map[string][]byte
	if anew {
		login, err = SplitLogin(ctx, r.Reader, s, class)
	}
	var gone *status.Problem
	if live != nil && (!anew || errors.As(err, &gone)) { // a login that is gone is still good for those who have it
		login, err = live.Data, nil
	}
	if err != nil {
		return err
	}
	wanted, err := execution.Binding(s, class, live, login, variables)
	if err != nil {
		return err
	}
	plan, err := execution.PlanBinding(live, wanted)
	if err != nil {
		return err
	}
	_, err = r.Writer.Objects(ctx, plan)
	return err
}
