package workloadcluster

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// planTLS answers what the nodes are to serve, or why they cannot.
func (r *Reconciler) planTLS(ctx context.Context, s *state) (desired.TLS, *status.Problem, error) {
	named, err := TLSSecrets(ctx, r.Reader, s.Object)
	if err != nil {
		return desired.TLS{}, nil, err
	}
	named.Admin = s.Identity.Admin
	plan, err := desired.PlanTLS(s.Object, named, s.Live, s.Pods, r.Now())
	if err != nil {
		return plan, &status.Problem{Reason: v1alpha1.ReasonCertificateRefused, Message: err.Error()}, nil
	}
	return plan, nil, nil
}

// renew the certificate of a cluster to which nothing else was applied, and answer what that changed.
func (r *Reconciler) renew(ctx context.Context, s *state) ([]string, error) {
	if s.Object.Spec.Paused || len(s.changed) > 0 {
		return s.changed, nil
	}
	plan, err := s.TLS.Renewal(s.Object, s.Live)
	if err != nil {
		return nil, err
	}
	return r.Writer.Objects(writelog.WithReason(ctx, "renewing the certificate"), plan)
}

// announceCertificate says in an event that the certificate was not renewed in time, or cannot be: the cluster works on, and nobody looks at it.
func (r *Reconciler) announceCertificate(c *v1alpha1.WorkloadCluster, before, after []metav1.Condition) {
	for condition, bad := range map[string]metav1.ConditionStatus{
		v1alpha1.ConditionCertificateExpiring: metav1.ConditionTrue, v1alpha1.ConditionTLSReady: metav1.ConditionFalse,
	} {
		is := meta.FindStatusCondition(after, condition)
		if is != nil && is.Status == bad && !meta.IsStatusConditionPresentAndEqual(before, condition, bad) {
			r.Events.Eventf(c, nil, corev1.EventTypeWarning, is.Reason, "RenewCertificate", "%s", reconciler.Note(is.Message))
		}
	}
}

// Authorities are those of clusters from which the nodes of c fetch queues by TLS, by the names of their files. What cannot be read now stays as it
// is, since queues may be on their way.
func Authorities(ctx context.Context, r observe.Reader, c *v1alpha1.WorkloadCluster, live map[object.Key]object.Object) (map[string]string, error) {
	has, _ := live[object.Key{Kind: "ConfigMap", Name: desired.AuthoritiesName(c.Name)}].(*corev1.ConfigMap)
	if !r.Kinds.Has("QueueMigration") {
		if has == nil {
			return nil, nil
		}
		return has.Data, nil
	}
	var list v1alpha1.QueueMigrationList
	if err := r.Cached.List(ctx, &list, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list QueueMigrations: %w", err)
	}
	peers, err := relayPeers(ctx, r, c)
	if err != nil {
		return nil, err
	}
	for i := range list.Items {
		m := &list.Items[i]
		if m.Spec.Strategy == v1alpha1.StrategyShovel && !m.Spec.InPlace() && isCluster(c, m.Namespace, m.Spec.Target) {
			peers = append(peers, peer{m.Namespace, m.Spec.Source})
		}
	}
	return authoritiesOf(ctx, r, peers, has)
}

// sourceCA of a cluster; "" if it has none.
func sourceCA(ctx context.Context, r observe.Reader, namespace string, at target.Target) (string, error) {
	if at.Cluster == nil && at.Secret == "" {
		return "", fmt.Errorf("no cluster: %s", at.Message)
	}
	b, err := r.Open(ctx, namespace, at, false)
	if err != nil {
		return "", err
	}
	return b.Target().CABundle, nil
}

// TLSSecrets reads what spec.tls names. It is somebody's, and no informer has it.
func TLSSecrets(ctx context.Context, r observe.Reader, c *v1alpha1.WorkloadCluster) (out desired.TLSSecrets, err error) {
	if c.Spec.TLS == nil {
		return out, nil
	}
	if public := c.Spec.TLS.Public; public != nil {
		if out.Public, err = secret(ctx, r, c.Namespace, public.SecretRef.Name); err != nil {
			return out, err
		}
	}
	if out.Certificate, err = secret(ctx, r, c.Namespace, c.Spec.TLS.SecretRef.Name); err != nil || c.Spec.TLS.CASecretRef == nil {
		return out, err
	}
	out.CA, err = secret(ctx, r, c.Namespace, c.Spec.TLS.CASecretRef.Name)
	return out, err
}

// secret is nil when there is none.
func secret(ctx context.Context, r observe.Reader, namespace, name string) (*corev1.Secret, error) {
	var out corev1.Secret
	found, err := r.Get(ctx, namespace, name, &out)
	if err != nil || !found {
		return nil, err
	}
	return &out, nil
}
