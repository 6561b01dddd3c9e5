package desired

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
)

// A ServiceMonitor selects Services by their labels, and a port by its name. Both Services of a cluster have the same labels, so only the
// client Service may use the name prometheus, or each node would be scraped twice. The headless Service still declares the port, because
// the operator reads each node through it, and a service mesh routes only declared ports.
const (
	scrapePortName   = "prometheus"
	operatorPortName = "operator"
)

// ScrapedThroughNodes reports whether the existing headless Service has a port for scrapers. It then keeps the port's name, because a
// scraper may select that Service alone, and would lose its targets without an error.
func ScrapedThroughNodes(c *v1alpha1.WorkloadCluster, live map[object.Key]object.Object) bool {
	service, exists := live[object.Key{Kind: "Service", Name: NodesServiceName(c.Name)}].(*corev1.Service)
	if !exists {
		return false
	}
	return slices.ContainsFunc(service.Spec.Ports, func(p corev1.ServicePort) bool { return strings.HasPrefix(p.Name, scrapePortName) })
}

// hideFromScrapers renames the Prometheus ports of a Service.
func hideFromScrapers(service *corev1.Service) {
	for i, port := range service.Spec.Ports {
		service.Spec.Ports[i].Name = strings.Replace(port.Name, scrapePortName, operatorPortName, 1)
	}
}
