package workloadcluster

import (
	"context"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/reconciler"
)

// +kubebuilder:rbac:groups=networking.k8s.io,resources=ingresses,verbs=get;create;patch;delete
// +kubebuilder:rbac:groups=gateway.networking.k8s.io,resources=httproutes,verbs=get;create;patch;delete

// managementUI applies the Ingress or HTTPRoute. They have no informer, since the Gateway API may be absent and most clusters use
// neither. A failure is reported in its own condition, blocks nothing else, and is retried at the next poll.
func (r *Reconciler) managementUI(ctx context.Context, s *state) error {
	c := s.Object
	before := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionManagementUIRouted)
	unused := c.Spec.ManagementUI == nil && before == nil
	// An earlier generation may have created one without reporting it.
	if unused && (c.Generation == 1 || c.Generation == c.Status.ObservedGeneration) {
		return nil
	}
	var err error
	if s.ManagementUI, err = r.routeUI(ctx, s); err != nil && (!unused || !apierrors.IsForbidden(err)) {
		s.ManagementUI = new(status.No(v1alpha1.ReasonApplyFailed, err.Error()))
	}
	if is := s.ManagementUI; is != nil && is.Status == metav1.ConditionFalse && (before == nil || before.Reason != is.Reason) {
		r.Events.Eventf(c, nil, corev1.EventTypeWarning, is.Reason, "RouteManagementUI", "%s", reconciler.Note(is.Message))
	}
	return nil
}

func (r *Reconciler) routeUI(ctx context.Context, s *state) (*status.Verdict, error) {
	c := s.Object
	live, gatewayAPI, err := r.routes(ctx, c)
	if err != nil {
		return nil, err
	}
	ui := c.Spec.ManagementUI
	if ui != nil && ui.HTTPRoute != nil && !gatewayAPI {
		return new(status.No(v1alpha1.ReasonGatewayAPIMissing, "the HTTPRoute cannot be created: the CustomResourceDefinition "+
			"httproutes.gateway.networking.k8s.io (v1) is not installed. Install the Gateway API, or use managementUI.ingress")), nil
	}
	wanted, err := desired.ManagementUI(c, s.Live)
	if err != nil {
		return nil, err
	}
	plan, err := desired.PlanObjects(c, wanted, live, nil)
	if err != nil {
		return nil, err
	}
	switch problem := planProblem(plan); {
	case problem != nil:
		return new(status.No(problem.Reason, problem.Message)), nil
	case holdsUI(s) && len(plan.Apply)+len(plan.Delete) > 0:
		return new(status.Unknown(v1alpha1.ReasonPending, "the change of managementUI is on hold: see the Reconciled condition")), nil
	}
	changed, err := r.Writer.Objects(ctx, plan)
	if len(changed) > 0 {
		r.Events.Eventf(c, nil, corev1.EventTypeNormal, "Applied", "Apply", "%s", reconciler.Note("applied "+strings.Join(changed, ", ")))
	}
	if err != nil || ui == nil {
		return nil, err
	}
	route, _ := live[object.Key{Kind: desired.HTTPRouteKind.Kind, Name: desired.ManagementUIName(c.Name)}].(*unstructured.Unstructured)
	return new(uiRouted(c, desired.RouteParents(route))), nil
}

// routes reads the Ingress and the HTTPRoute, and reports whether the API server has the latter kind.
func (r *Reconciler) routes(ctx context.Context, c *v1alpha1.WorkloadCluster) (live map[object.Key]object.Object, gatewayAPI bool, err error) {
	live = map[object.Key]object.Object{}
	for _, kind := range []schema.GroupVersionKind{desired.IngressKind, desired.HTTPRouteKind} {
		there := &unstructured.Unstructured{}
		there.SetGroupVersionKind(kind)
		found, err := r.Reader.Get(ctx, c.Namespace, desired.ManagementUIName(c.Name), there)
		switch {
		case meta.IsNoMatchError(err):
			return live, false, nil
		case err != nil:
			return nil, false, err
		case found:
			live[object.KeyOf(there)] = there
		}
	}
	return live, true, nil
}

// holdsUI reports whether the route stays as it is. A missing certificate does not hold it: cert-manager may issue it for this very Ingress.
func holdsUI(s *state) bool {
	awaitsCertificate := s.Problem != nil && s.Problem.Reason == v1alpha1.ReasonCertificateRefused
	return s.Object.Spec.Paused || (s.holds.Objects && !awaitsCertificate)
}
