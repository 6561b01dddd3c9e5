package workloadcluster

import (
	"errors"
	"maps"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// A migration within a cluster names no target. Every pass of every cluster sees it, and nobody has to be trusted for it.
func TestAuthoritiesBesideAMigrationInPlace(t *testing.T) {
	if err := v1alpha1.AddToScheme(clientgoscheme.Scheme); err != nil {
		t.Fatal(err)
	}
	m := &v1alpha1.QueueMigration{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "to-quorum"}}
	m.Spec.Strategy, m.Spec.Source.ClusterRef = v1alpha1.StrategyShovel, &v1alpha1.PolicyClusterReference{Name: "runtime"}
	for _, name := range []string{"runtime", "worker"} {
		if got, err := Authorities(t.Context(), readerOf([]client.Object{m}, nil), clusterNamed(name), nil); err != nil || len(got) > 0 {
			t.Errorf("%s: %v, %v", name, got, err)
		}
	}
}

// The links of a deleted split keep running, and read their CA certificate whenever they reconnect.
func TestTheCAOfAFormerPeerStays(t *testing.T) {
	distributed := &corev1.ConfigMap{Data: map[string]string{"a.pem": "former", "b.pem": strings.Repeat("x", keptAuthorityBytes)}}
	got, err := authoritiesOf(t.Context(), observe.Reader{}, nil, distributed)
	if err != nil || len(got) != 1 || got["a.pem"] != "former" {
		t.Errorf("the nodes keep %d certificates: %v", len(got), err)
	}
}

// What nobody can read is not taken for nothing: nodes keep the authorities that they may fetch queues by, and policies may be somebody's.
func TestWhatIsNotServedIsUnknown(t *testing.T) {
	r, c := observe.Reader{Kinds: &observe.Kinds{}}, &v1alpha1.WorkloadCluster{}
	c.Name = "runtime"
	has := map[string]string{"a.pem": "authority"}
	live := map[object.Key]object.Object{{Kind: "ConfigMap", Name: desired.AuthoritiesName(c.Name)}: &corev1.ConfigMap{Data: has}}
	if got, err := Authorities(t.Context(), r, c, live); err != nil || !maps.Equal(got, has) {
		t.Errorf("authorities are %v, %v", got, err)
	}
	if got, err := Authorities(t.Context(), r, c, nil); err != nil || len(got) > 0 {
		t.Errorf("authorities of a cluster without are %v, %v", got, err)
	}
	if _, err := r.PoliciesOf(t.Context(), c); !errors.Is(err, observe.ErrNotServed) {
		t.Errorf("QueuePolicies: %v", err)
	}
}
