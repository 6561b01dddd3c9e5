package workloadcluster

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/kube/status/statustest"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/authority"
)

// withCertificate gives the nodes one that ends after left, and has them serve it.
func withCertificate(t *testing.T, left time.Duration) func(*state) {
	return func(in *state) {
		in.Object.Spec.TLS = &v1alpha1.TLSSpec{SecretRef: v1alpha1.LocalSecretReference{Name: "own"}}
		ca := authority.Fixed(t, "ca", noon.AddDate(-1, 0, 0))
		ends := noon.Add(left)
		crt, key := ca.Certificate(t, ends.AddDate(-1, 0, 0), ends, "runtime.messaging.svc", "*.runtime-nodes.messaging.svc")
		secret := &corev1.Secret{Data: map[string][]byte{"tls.crt": crt, "tls.key": key, "ca.crt": ca.PEM}}
		plan, err := desired.PlanTLS(in.Object, desired.TLSSecrets{Certificate: secret}, nil, nil, earlier(noon, ends.Add(-time.Hour)))
		if err != nil {
			t.Fatal(err)
		}
		in.TLS = plan
		for pod := range in.Runtime {
			serve(in, pod, plan.Certificate.Fingerprint)
		}
	}
}

func earlier(a, b time.Time) time.Time {
	if a.Before(b) {
		return a
	}
	return b
}

func serve(in *state, pod, fingerprint string) {
	figures := in.Runtime[pod]
	figures.Certificate = fingerprint
	in.Runtime[pod] = figures
}

func TestTLSReady(t *testing.T) {
	const month = 30 * 24 * time.Hour
	lagging := func(in *state) { serve(in, "runtime-1", "another") }
	since := func(ago time.Duration) func(*state) {
		return func(in *state) {
			in.Object.Status.TLS = &v1alpha1.TLSStatus{Fingerprint: in.TLS.Certificate.Fingerprint, Since: metav1.NewTime(noon.Add(-ago))}
		}
	}
	for name, test := range map[string]struct {
		edits    []func(*state)
		Status   metav1.ConditionStatus
		Reason   string
		says     string
		expiring metav1.ConditionStatus
	}{
		"all well": {[]func(*state){withCertificate(t, 3*month)}, metav1.ConditionTrue, "AsExpected",
			"every node serves the certificate of Secret own, which expires on 2027-02-28T12:00:00Z", metav1.ConditionFalse},
		"on its way": {[]func(*state){withCertificate(t, 3*month), lagging, since(time.Minute)}, metav1.ConditionTrue, "AsExpected",
			"2 of 3 nodes serve the new certificate", metav1.ConditionFalse},
		"one does not answer": {[]func(*state){withCertificate(t, 3*month), func(in *state) { serve(in, "runtime-1", "") }}, metav1.ConditionTrue, "AsExpected",
			"2 of 3 nodes serve the new certificate", metav1.ConditionFalse},
		"stuck": {[]func(*state){withCertificate(t, 3*month), lagging, since(11 * time.Minute)}, metav1.ConditionFalse, "NotInForce",
			"runtime-1 did not load the new certificate within 10m0s: delete the pod", metav1.ConditionFalse},
		"not seen yet": {[]func(*state){withCertificate(t, 3*month), func(in *state) { in.Runtime = map[string]broker.Runtime{} }}, metav1.ConditionUnknown, "WaitingForNodes",
			"no node has been seen", metav1.ConditionFalse},
		"not renewed": {[]func(*state){withCertificate(t, month-time.Hour)}, metav1.ConditionTrue, "AsExpected", "every node", metav1.ConditionTrue},
		"over": {[]func(*state){withCertificate(t, -time.Hour), func(in *state) { in.TLS.Refused = "it ended" }}, metav1.ConditionFalse, "CertificateExpired",
			"expired on 2026-11-30T11:00:00Z, so clients that verify it cannot connect: it ended", metav1.ConditionTrue},
		"of another authority": {[]func(*state){withCertificate(t, 3*month), func(in *state) { in.TLS.Waits = true }}, metav1.ConditionTrue, "AsExpected",
			"the new certificate of Secret own will be applied within minutes", metav1.ConditionFalse},
		"a broken one": {[]func(*state){withCertificate(t, 3*month), func(in *state) { in.TLS.Refused = "no key" }}, metav1.ConditionFalse, "CertificateRefused",
			"no key; the nodes keep serving the current certificate, which expires on 2027-02-28", metav1.ConditionFalse},
		"none from the first": {[]func(*state){withCertificate(t, month), func(in *state) {
			in.TLS, in.Problem = desired.TLS{}, &status.Problem{Reason: v1alpha1.ReasonCertificateRefused, Message: "no Secret"}
		}}, metav1.ConditionFalse, "CertificateRefused", "no Secret", metav1.ConditionUnknown},
	} {
		t.Run(name, func(t *testing.T) {
			out := ForCluster(healthy(test.edits...), noon)
			statustest.ExpectCondition(t, out.Conditions, v1alpha1.ConditionTLSReady, test.Status, test.Reason, test.says)
			if !meta.IsStatusConditionPresentAndEqual(out.Conditions, v1alpha1.ConditionReady, test.Status) {
				t.Errorf("Ready is not %s", test.Status)
			}
			if c := meta.FindStatusCondition(out.Conditions, v1alpha1.ConditionCertificateExpiring); c == nil || c.Status != test.expiring {
				t.Errorf("CertificateExpiring: %+v, want %s", c, test.expiring)
			}
		})
	}
}

// Once every node was seen with a certificate, one that does not answer now has it still; without TLS nothing is left of it.
func TestACertificateStaysInForce(t *testing.T) {
	in := healthy(withCertificate(t, 90*24*time.Hour))
	in.Object.Status = ForCluster(in, noon)
	if is := in.Object.Status.TLS; is == nil || !is.InForce || is.Since.Time != noon {
		t.Fatalf("%+v", is)
	}
	delete(in.Runtime, "runtime-2")
	later := ForCluster(in, noon.Add(time.Hour))
	if is := later.TLS; !is.InForce || is.Since.Time != noon {
		t.Errorf("%+v", is)
	}
	in.Object.Spec.TLS, in.TLS = nil, desired.TLS{}
	if later = ForCluster(in, noon); later.TLS != nil || meta.FindStatusCondition(later.Conditions, v1alpha1.ConditionTLSReady) != nil {
		t.Errorf("%+v", later)
	}
}
