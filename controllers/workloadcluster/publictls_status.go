package workloadcluster

import (
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/status"
)

// publicCertificate is the one that the nodes were given for tls.public; nil without either.
func publicCertificate(in state) *desired.Certificate {
	if in.Object.Spec.TLS.Public == nil {
		return nil
	}
	return in.TLS.Public
}

func publicStatus(in state) *v1alpha1.PublicCertificateStatus {
	given := publicCertificate(in)
	if given == nil {
		return nil
	}
	return &v1alpha1.PublicCertificateStatus{Fingerprint: given.Fingerprint, NotAfter: metav1.NewTime(given.NotAfter())}
}

// publicReady is TLSReady for both certificates, given its value for the internal one.
func publicReady(in state, internal status.Verdict, now time.Time) status.Verdict {
	given := publicCertificate(in)
	if given == nil || in.TLS.PublicRejected == "" || internal.Status == metav1.ConditionFalse {
		return internal
	}
	expiry := given.NotAfter().UTC().Format(time.RFC3339)
	if now.After(given.NotAfter()) {
		return status.No(v1alpha1.ReasonCertificateExpired, fmt.Sprintf("the public certificate that the nodes serve expired on %s: %s", expiry, in.TLS.PublicRejected))
	}
	return status.No(v1alpha1.ReasonCertificateRefused, fmt.Sprintf("%s; the nodes keep the previous public certificate, which expires on %s", in.TLS.PublicRejected, expiry))
}

// publicExpiring is CertificateExpiring for both certificates, given its value for the internal one.
func publicExpiring(in state, internal status.Verdict, now time.Time) status.Verdict {
	given := publicCertificate(in)
	if given == nil || !given.Expiring(now) || internal.Status == metav1.ConditionTrue {
		return internal
	}
	return status.Yes(v1alpha1.ReasonExpiresSoon, fmt.Sprintf("the public certificate expires on %s: renew it in Secret %s",
		given.NotAfter().UTC().Format(time.RFC3339), in.Object.Spec.TLS.Public.SecretRef.Name))
}
