package desired

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
)

// A cluster that is to fetch by TLS gets what it checks others by without a restart.
func TestAuthoritiesRestartNobody(t *testing.T) {
	in := input(t, read(t, "minimal"))
	before := Build(in)
	key := AuthorityKey("messaging", "secret/old")
	in.Authorities = map[string]string{key: "PEM"}
	after := Build(in)
	if a, b := digest(set(t, before).Spec.Template), digest(set(t, after).Spec.Template); a != b {
		t.Error("the pods' template differs")
	}
	if len(after) != len(before)+1 || find[*corev1.ConfigMap](t, after, AuthoritiesName(in.Cluster.Name)).Data[key] != "PEM" {
		t.Errorf("%d objects became %d", len(before), len(after))
	}
	if pod := (corev1.Pod{Spec: set(t, before).Spec.Template.Spec}); !HasAuthorities(pod) || HasAuthorities(corev1.Pod{}) {
		t.Error("pods are not told apart by the folder")
	}
	if key == AuthorityKey("messaging", "secret/older") || key == AuthorityKey("other", "secret/old") {
		t.Error("two clusters have one file")
	}
}
