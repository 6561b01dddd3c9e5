package observe

import (
	"errors"
	"maps"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/desired"
	"github.com/warren-mq/warren/internal/object"
)

// What nobody can read is not taken for nothing: nodes keep the authorities that they may fetch queues by, and policies may be somebody's.
func TestWhatIsNotServedIsUnknown(t *testing.T) {
	r, c := Reader{Kinds: &Kinds{}}, &v1alpha1.WorkloadCluster{}
	c.Name = "runtime"
	has := map[string]string{"a.pem": "authority"}
	live := map[object.Key]object.Object{{Kind: "ConfigMap", Name: desired.AuthoritiesName(c.Name)}: &corev1.ConfigMap{Data: has}}
	if got, err := r.Authorities(t.Context(), c, live); err != nil || !maps.Equal(got, has) {
		t.Errorf("authorities are %v, %v", got, err)
	}
	if got, err := r.Authorities(t.Context(), c, nil); err != nil || len(got) > 0 {
		t.Errorf("authorities of a cluster without are %v, %v", got, err)
	}
	if _, err := r.PoliciesOf(t.Context(), c); !errors.Is(err, errNotServed) {
		t.Errorf("QueuePolicies: %v", err)
	}
}
