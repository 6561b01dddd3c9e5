package clustersplit

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
)

func TestTheClusterBehindASecretIsRecordedOnlyWithItsGrant(t *testing.T) {
	source := &member{}
	source.At.Secret = "source"
	source.Behind = &v1alpha1.WorkloadCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "a", Name: "old"}}

	var out v1alpha1.ClusterSplitStatus
	recorded := func() string {
		forRelays(&Relayed{SourceCluster: members{source}.sourceCluster("b")}, &out, status.Setter{Conditions: &out.Conditions})
		return out.SourceCluster
	}

	if got := recorded(); got != "" {
		t.Errorf("without a grant, the status has %q", got)
	}
	source.Behind.Spec.Access.MigrationNamespaces = []string{"b"}
	if got := recorded(); got != "a/old" {
		t.Errorf("with a grant, the status has %q", got)
	}
	source.Behind = nil
	if got := recorded(); got != "a/old" {
		t.Errorf("after the source is gone, the status has %q", got)
	}
}
