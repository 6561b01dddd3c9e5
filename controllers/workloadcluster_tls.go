package controllers

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/desired"
	"github.com/warren-mq/warren/internal/observe"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/status"
)

// planTLS answers what the nodes are to serve, or why they cannot.
func (r *WorkloadClusterReconciler) planTLS(ctx context.Context, c *v1alpha1.WorkloadCluster, seen observe.Cluster) (desired.TLS, *status.Problem, error) {
	named, err := r.Reader.TLSSecrets(ctx, c)
	if err != nil {
		return desired.TLS{}, nil, err
	}
	named.Admin = seen.Identity.Admin
	plan, err := desired.PlanTLS(c, named, seen.Live, seen.Pods, r.Now())
	if err != nil {
		return plan, &status.Problem{Reason: v1alpha1.ReasonCertificateRefused, Message: err.Error()}, nil
	}
	return plan, nil, nil
}

// renew the certificate of a cluster to which nothing else was applied, and answer what that changed.
func (r *WorkloadClusterReconciler) renew(ctx context.Context, c *v1alpha1.WorkloadCluster, seen observe.Cluster, made made) ([]string, error) {
	if c.Spec.Paused || len(made.changed) > 0 {
		return made.changed, nil
	}
	plan, err := made.tls.Renewal(c, seen.Live)
	if err != nil {
		return nil, err
	}
	return r.Writer.Objects(ctx, plan)
}

// announceCertificate says in an event that the certificate was not renewed in time, or cannot be: the cluster works on, and nobody looks at it.
func (r *WorkloadClusterReconciler) announceCertificate(c *v1alpha1.WorkloadCluster, before, after []metav1.Condition) {
	for condition, bad := range map[string]metav1.ConditionStatus{
		v1alpha1.ConditionCertificateExpiring: metav1.ConditionTrue, v1alpha1.ConditionTLSReady: metav1.ConditionFalse,
	} {
		is := meta.FindStatusCondition(after, condition)
		if is != nil && is.Status == bad && !meta.IsStatusConditionPresentAndEqual(before, condition, bad) {
			r.Events.Eventf(c, nil, corev1.EventTypeWarning, is.Reason, "RenewCertificate", "%s", reconciler.Note(is.Message))
		}
	}
}
