package desired

import (
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/internal/kube/object"
)

// scraped returns the Services in which a ServiceMonitor finds the port prometheus.
func scraped(objects []object.Object) (names []string) {
	for _, o := range objects {
		service, isService := o.(*corev1.Service)
		if isService && slices.ContainsFunc(service.Spec.Ports, func(p corev1.ServicePort) bool { return p.Name == "prometheus" }) {
			names = append(names, service.Name)
		}
	}
	return names
}

func TestAServiceMonitorFindsEachNodeOnce(t *testing.T) {
	in := input(t, read(t, "minimal"))
	objects := Build(in)
	if got := scraped(objects); !slices.Equal(got, []string{"runtime"}) {
		t.Errorf("the Services %q offer the port", got)
	}

	nodes := find[*corev1.Service](t, objects, "runtime-nodes")
	live := map[object.Key]object.Object{{Kind: "Service", Name: nodes.Name}: nodes}
	if ScrapedThroughNodes(in.Cluster, live) {
		t.Error("the next reconcile would offer the port twice")
	}

	nodes.Spec.Ports = []corev1.ServicePort{{Name: "prometheus", Port: PortPrometheus}}
	in.ScrapedThroughNodes = ScrapedThroughNodes(in.Cluster, live)
	if got := scraped(Build(in)); !slices.Contains(got, nodes.Name) {
		t.Errorf("an existing headless Service loses the port; only %q offer it", got)
	}
}
