//go:build e2e

package e2e_test

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/warren-mq/warren/api/v1alpha1"
)

const (
	// benchPods share the load of each run.
	benchPods = 2
	// runPatience is how long a run of a few seconds may take on a busy machine, Warren's restart included.
	runPatience = 4 * time.Minute
)

// scenario is a short one with little load: what is seen here is not how fast the machine is. Its queues are named as
// those of an application, and have the policies that such queues have.
func (l *line) scenario(name, duration string) string {
	kind := map[string]string{"classic": "Classic", "quorum": "Quorum"}[l.queueType]
	return fmt.Sprintf(`{"name":%q,"publishers":{"count":2,"confirmWindow":50},"consumers":{"count":2},`+
		`"queues":{"count":2,"type":%q,"like":{"name":"bench.orders"}},"warmUp":"1s","duration":%q,"coolDown":"0s","caps":{"rate":400}}`, name, kind, duration)
}

func newBenchmark(l *line, name string, scenarios ...string) *v1alpha1.Benchmark {
	b := &v1alpha1.Benchmark{ObjectMeta: metav1.ObjectMeta{Namespace: l.namespace, Name: name}}
	b.Spec.ClusterRef.Name, b.Spec.Runs, b.Spec.AllowProduction = l.cluster, 1, true // other tests' queues are there
	for _, s := range scenarios {
		b.Spec.Custom = append(b.Spec.Custom, runtime.RawExtension{Raw: []byte(s)})
	}
	b.Spec.Generator.Pods = benchPods
	b.Spec.Generator.Resources = corev1.ResourceRequirements{
		Requests: corev1.ResourceList{corev1.ResourceCPU: quantity("50m"), corev1.ResourceMemory: quantity("64Mi")},
		Limits:   corev1.ResourceList{corev1.ResourceCPU: quantity("1"), corev1.ResourceMemory: quantity("256Mi")},
	}
	return b
}
