package policy

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/target"
)

func TestEachGrantCoversOnlyItsPart(t *testing.T) {
	c := &v1alpha1.WorkloadCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "own", Name: "runtime"}}
	c.Spec.PolicyNamespaces = []string{"both"}
	c.Spec.Access = v1alpha1.AccessSpec{PolicyNamespaces: []string{"policies"}, MigrationNamespaces: []string{"migrations"}}
	ref, all := &v1alpha1.PolicyClusterReference{Namespace: "own", Name: "runtime"}, []*v1alpha1.WorkloadCluster{c}
	for namespace, want := range map[string]struct{ policies, migrations bool }{
		"own": {true, true}, "both": {true, true}, "policies": {true, false}, "migrations": {false, true}, "other": {},
	} {
		p := &v1alpha1.QueuePolicy{ObjectMeta: metav1.ObjectMeta{Namespace: namespace}, Spec: v1alpha1.QueuePolicySpec{ClusterRef: ref}}
		targets, _ := Targets(p, all)
		if got := targets[0].Cluster != nil; got != want.policies || IsFor(p, c) != want.policies {
			t.Errorf("policies of %s: %+v", namespace, targets[0])
		}
		if got := target.From(namespace, v1alpha1.SplitSource{ClusterRef: ref}, all); (got.Cluster != nil) != want.migrations {
			t.Errorf("migrations of %s: %+v", namespace, got)
		}
	}
}
