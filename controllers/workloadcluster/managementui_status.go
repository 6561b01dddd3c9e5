package workloadcluster

import (
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/status"
)

func setManagementUI(s status.Setter, in state) {
	if in.ManagementUI == nil {
		s.Drop(v1alpha1.ConditionManagementUIRouted)
		return
	}
	s.Set(v1alpha1.ConditionManagementUIRouted, *in.ManagementUI)
}

// uiRouted judges an object that matches the spec. An Ingress has no status that tells whether a controller serves it.
func uiRouted(c *v1alpha1.WorkloadCluster, parents []desired.RouteParent) status.Verdict {
	ui, name := c.Spec.ManagementUI, desired.ManagementUIName(c.Name)
	if ui.Ingress != nil {
		return status.Yes(v1alpha1.ReasonAsExpected, fmt.Sprintf("Ingress %s routes %s to the management UI", name, ui.Host))
	}
	accepted := false
	for _, parent := range parents {
		for _, is := range parent.Conditions {
			if (is.Type == "Accepted" || is.Type == "ResolvedRefs") && is.Status == metav1.ConditionFalse {
				return status.No(v1alpha1.ReasonRouteNotAccepted, fmt.Sprintf("Gateway %s rejects HTTPRoute %s (%s): %s",
					parent.ParentRef.Name, name, is.Reason, is.Message))
			}
			accepted = accepted || is.Type == "Accepted" && is.Status == metav1.ConditionTrue
		}
	}
	if !accepted {
		return status.Unknown(v1alpha1.ReasonRouteNotAccepted, fmt.Sprintf("no Gateway has accepted HTTPRoute %s yet: "+
			"if this lasts, check managementUI.httpRoute.parentRefs", name))
	}
	return status.Yes(v1alpha1.ReasonAsExpected, fmt.Sprintf("HTTPRoute %s routes %s to the management UI", name, ui.Host))
}
