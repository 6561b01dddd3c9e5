package observe

import (
	"fmt"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/warren-mq/warren/api/v1alpha1"
)

func secretPolicy(namespace, name string) *v1alpha1.QueuePolicy {
	return &v1alpha1.QueuePolicy{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name, UID: types.UID(namespace + name)},
		Spec:       v1alpha1.QueuePolicySpec{VHost: "/", ConnectionSecretRef: &v1alpha1.LocalSecretReference{Name: "rabbit"}},
	}
}

func TestPoliciesInOneBucketAreToldApart(t *testing.T) {
	scheme := runtime.NewScheme()
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}
	for _, index := range []string{IndexPolicyName, IndexPolicyClaim} {
		keys := PolicyIndexes[index]
		mine, stranger := secretPolicy("a", "orders"), secretPolicy("a", "other")
		for i := 0; keys(stranger)[0] != keys(mine)[0]; i++ {
			if i > 100*indexBuckets {
				t.Fatalf("%s: no two names share a key", index)
			}
			stranger = secretPolicy("a", fmt.Sprint("other-", i))
		}
		cached := fake.NewClientBuilder().WithScheme(scheme).WithObjects(mine, stranger, secretPolicy("b", "orders")).
			WithIndex(mine, index, func(o client.Object) []string { return keys(o.(*v1alpha1.QueuePolicy)) }).Build()
		found, err := Reader{Cached: cached}.indexed(t.Context(), index, policyValues[index](mine)...)
		if err != nil || len(found) != 2 || found[0].Name != "orders" || found[1].Name != "orders" {
			t.Errorf("%s: found %+v, %v; want the two policies named orders", index, found, err)
		}
	}
}
