package workloadcluster

import (
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
)

// renewalPatience is how long nodes may take to serve a new certificate: the kubelet brings it within about a minute, and Erlang looks at its
// files every two.
const renewalPatience = 10 * time.Minute

// tlsStatus is what is known of the certificate that the nodes were given. What was seen in force stays so: a node never goes back.
func tlsStatus(in state, now time.Time) *v1alpha1.TLSStatus {
	before, given := in.Object.Status.TLS, in.TLS.Certificate
	if in.Object.Spec.TLS == nil || given == nil && in.Problem == nil {
		return nil
	}
	if given == nil {
		return before
	}
	out := &v1alpha1.TLSStatus{
		Fingerprint: given.Fingerprint, NotAfter: metav1.NewTime(given.NotAfter()), Since: metav1.NewTime(now.Truncate(time.Second)),
		Public: publicStatus(in),
	}
	if before != nil && before.Fingerprint == out.Fingerprint {
		out.Since, out.InForce = before.Since, before.InForce
	}
	serving, _, silent := serving(in, out.Fingerprint)
	out.InForce = out.InForce || len(in.Pods) > 0 && silent == 0 && serving == len(in.Pods) && serving >= int(in.Object.Spec.Nodes())
	return out
}

// serving is how many nodes serve the certificate, which serve another one, and how many do not say.
func serving(in state, fingerprint string) (n int, others []string, silent int) {
	for _, pod := range in.Pods {
		switch in.Runtime[pod.Name].Certificate {
		case fingerprint:
			n++
		case "":
			silent++
		default:
			others = append(others, pod.Name)
		}
	}
	return n, others, silent
}

func setTLS(s status.Setter, in state, is *v1alpha1.TLSStatus, now time.Time) {
	if in.Object.Spec.TLS == nil {
		s.Drop(v1alpha1.ConditionTLSReady)
		s.Drop(v1alpha1.ConditionCertificateExpiring)
		return
	}
	s.Set(v1alpha1.ConditionTLSReady, publicReady(in, tlsReady(in, is, now), now))
	s.Set(v1alpha1.ConditionCertificateExpiring, publicExpiring(in, certificateExpiring(in, is, now), now))
}

func tlsReady(in state, is *v1alpha1.TLSStatus, now time.Time) status.Verdict {
	switch {
	case in.Problem != nil && in.Problem.Reason == v1alpha1.ReasonCertificateRefused:
		return status.No(in.Problem.Reason, in.Problem.Message)
	case in.TLS.Certificate == nil || is == nil:
		return status.Unknown(v1alpha1.ReasonUnknown, "the certificate was not checked: see the Reconciled condition")
	}
	ends := is.NotAfter.UTC().Format(time.RFC3339)
	switch n, others, _ := serving(in, is.Fingerprint); {
	case now.After(is.NotAfter.Time):
		return status.No(v1alpha1.ReasonCertificateExpired, fmt.Sprintf("the certificate that the nodes serve expired on %s, so clients that verify it "+
			"cannot connect: %s", ends, in.TLS.Refused))
	case in.TLS.Refused != "":
		return status.No(v1alpha1.ReasonCertificateRefused, fmt.Sprintf("%s; the nodes keep serving the current certificate, which expires on %s", in.TLS.Refused, ends))
	case in.TLS.Waits:
		return status.Yes(v1alpha1.ReasonAsExpected, fmt.Sprintf("the new certificate of Secret %s will be applied within minutes, once every node trusts its CA", in.Object.Spec.TLS.SecretRef.Name))
	case is.InForce:
		return status.Yes(v1alpha1.ReasonAsExpected, fmt.Sprintf("every node serves the certificate of Secret %s, which expires on %s", in.Object.Spec.TLS.SecretRef.Name, ends))
	case len(others) > 0 && now.Sub(is.Since.Time) > renewalPatience:
		return status.No(v1alpha1.ReasonNotInForce, fmt.Sprintf("%s did not load the new certificate within %s: delete the pod to restart it with that "+
			"certificate", status.Names(others), renewalPatience))
	case n+len(others) > 0:
		return status.Yes(v1alpha1.ReasonAsExpected, fmt.Sprintf("%d of %d nodes serve the new certificate; the others will load it within minutes", n, len(in.Pods)))
	}
	return notAsked(in, v1alpha1.ReasonWaitingForNode, "no node has been seen with a TLS listener yet")
}

// certificateExpiring is True when somebody should look. It does not make a cluster unready: nothing is refused yet.
func certificateExpiring(in state, is *v1alpha1.TLSStatus, now time.Time) status.Verdict {
	switch {
	case is == nil || in.TLS.Certificate == nil:
		return status.Unknown(v1alpha1.ReasonUnknown, "the certificate was not checked: see the Reconciled condition")
	case in.TLS.Certificate.Expiring(now):
		return status.Yes(v1alpha1.ReasonExpiresSoon, fmt.Sprintf("the certificate that the nodes serve expires on %s: renew it in Secret %s",
			is.NotAfter.UTC().Format(time.RFC3339), in.Object.Spec.TLS.SecretRef.Name))
	}
	return status.No(v1alpha1.ReasonAsExpected, "the certificate expires on "+is.NotAfter.UTC().Format(time.RFC3339))
}
