package execution

import (
	"cmp"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"net/netip"
	"net/url"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/move/routes"
	"github.com/warren-mq/warren/internal/move/split"
)

// The Service of a class is a DNS alias. That reaches any namespace and any host, and needs no permission to write EndpointSlices.

// ServiceName of a class.
func ServiceName(s *v1alpha1.ClusterSplit, class string) string {
	return split.ServiceName(s.Name, class)
}

// Alias returns the fully qualified name of a cluster's first host, as applications in a namespace resolve it.
func Alias(hosts []string, namespace, domain string) string {
	host := strings.ToLower(address(hosts).Hostname())
	if !strings.Contains(host, ".") {
		host += "." + namespace + ".svc"
	}
	if strings.HasSuffix(host, ".svc") {
		host += "." + domain
	}
	return host
}

func address(hosts []string) *url.URL { return &url.URL{Host: strings.TrimSpace(hosts[0])} }

// ServiceFault returns why the Service of a class cannot lead to both clusters; "" if it can. certificate is that of the target.
func ServiceFault(s *v1alpha1.ClusterSplit, class string, source routes.Where, target *v1alpha1.WorkloadCluster, certificate []byte) string {
	if fault := unaliased(s, class, source); fault != "" || target == nil {
		return fault
	}
	switch port := address(source.Hosts).Port(); {
	case !source.TLS && port != strconv.Itoa(desired.PortAMQPS) && (target.Spec.TLS == nil || !target.Spec.TLS.Required):
		return ""
	case !source.TLS && port != strconv.Itoa(desired.PortAMQPS):
		return "the target requires TLS, and the source does not"
	case target.Spec.TLS == nil:
		return "the source uses TLS, and the target has no spec.tls"
	}
	host := desired.ClientHost(s.Namespace, ServiceName(s, class))
	if block, _ := pem.Decode(certificate); block != nil {
		if parsed, err := x509.ParseCertificate(block.Bytes); err == nil && parsed.VerifyHostname(host) == nil {
			return ""
		}
	}
	return "the target's certificate must name " + host
}

// unaliased returns why no Service can lead to the source.
func unaliased(s *v1alpha1.ClusterSplit, class string, source routes.Where) string {
	at, standard := address(source.Hosts), strconv.Itoa(desired.PortAMQP)
	_, err := netip.ParseAddr(at.Hostname())
	switch port := cmp.Or(at.Port(), standard); {
	case len(validation.IsDNS1035Label(ServiceName(s, class))) > 0:
		return fmt.Sprintf("%s is not a valid Service name: at most 63 letters, digits and hyphens, beginning with a letter", ServiceName(s, class))
	case err == nil || (port != standard && port != strconv.Itoa(desired.PortAMQPS)):
		return "the source needs a DNS name and port 5672 or 5671: put a Service in front of it, and name that in the connection Secret's hosts"
	}
	return ""
}

// PlanService points the Service of a class at an alias. It belongs to nobody, so that it stays for the applications.
func PlanService(s *v1alpha1.ClusterSplit, class string, live *corev1.Service, alias string) (object.Plan, error) {
	wanted := &corev1.Service{
		TypeMeta:   metav1.TypeMeta{APIVersion: "v1", Kind: "Service"},
		ObjectMeta: metav1.ObjectMeta{Namespace: s.Namespace, Name: ServiceName(s, class), Labels: routesLabels(s)},
		Spec:       corev1.ServiceSpec{Type: corev1.ServiceTypeExternalName, ExternalName: alias},
	}
	switch {
	case live != nil && !OwnService(s, live):
		return object.Plan{}, &status.Problem{Reason: v1alpha1.ReasonNameTaken,
			Message: "Service " + wanted.Name + " exists and does not belong to this ClusterSplit: rename the class or the Service"}
	case live != nil && live.Spec.ExternalName == alias:
		return object.Plan{}, nil
	}
	return object.Applying(wanted, live)
}

// OwnService reports whether a split created a Service.
func OwnService(s *v1alpha1.ClusterSplit, service *corev1.Service) bool {
	return service.Labels[v1alpha1.LabelRoutes] == object.LabelValue(s.Name)
}
