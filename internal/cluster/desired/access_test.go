package desired

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
)

// Default pull secrets come to new pods by their ServiceAccount: the pods that run keep their template, and do not restart.
func TestDefaultPullSecretsRestartNothing(t *testing.T) {
	in := input(t, read(t, "minimal"))
	before := Build(in)
	in.PullSecrets = []string{"registry"}
	after := Build(in)
	account := find[*corev1.ServiceAccount](t, after, accountName(in.Cluster.Name))
	if len(account.ImagePullSecrets) != 1 || account.ImagePullSecrets[0].Name != "registry" {
		t.Errorf("%+v", account.ImagePullSecrets)
	}
	if was, is := asJSON(t, set(t, before)), asJSON(t, set(t, after)); was != is {
		t.Errorf("the StatefulSet changes:\n%s\n%s", was, is)
	}
}
