package desired

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
)

// The kinds that route to the management UI.
var (
	IngressKind   = networkingv1.SchemeGroupVersion.WithKind("Ingress")
	HTTPRouteKind = schema.GroupVersionKind{Group: "gateway.networking.k8s.io", Version: "v1", Kind: "HTTPRoute"}
)

// ManagementUIName is the name of the Ingress or HTTPRoute.
func ManagementUIName(cluster string) string { return cluster + "-management" }

// ManagementUI is the Ingress or HTTPRoute of spec.managementUI; none if that is unset.
func ManagementUI(c *v1alpha1.WorkloadCluster, live map[object.Key]object.Object) ([]object.Object, error) {
	ui := c.Spec.ManagementUI
	if ui == nil {
		return nil, nil
	}
	metadata := meta(Input{Cluster: c}, ManagementUIName(c.Name))
	metadata.Labels, metadata.Annotations = with(ui.Labels, metadata.Labels), with(ui.Annotations, nil)
	inherit(c, &metadata)
	service, port := ClientServiceName(c.Name), managementPort(c, live)
	if ui.Ingress != nil {
		return []object.Object{ingress(metadata, ui, service, port)}, nil
	}
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&httpRoute{
		Metadata: metadata,
		Spec: routeSpec{ParentRefs: ui.HTTPRoute.ParentRefs, Hostnames: []v1alpha1.DNSName{ui.Host}, Rules: []routeRule{{
			Matches:     []routeMatch{{Path: routePath{Type: "PathPrefix", Value: cmp.Or(ui.Path, "/")}}},
			BackendRefs: []routeBackend{{Name: service, Port: port}},
		}}},
	})
	route := &unstructured.Unstructured{Object: content}
	route.SetGroupVersionKind(HTTPRouteKind)
	return []object.Object{route}, err
}

// managementPort is the plain one while the Service has it, which is until tls.required takes effect.
func managementPort(c *v1alpha1.WorkloadCluster, live map[object.Key]object.Object) int32 {
	plain := c.Spec.TLS == nil || !c.Spec.TLS.Required
	if service, ok := live[object.Key{Kind: "Service", Name: ClientServiceName(c.Name)}].(*corev1.Service); ok {
		plain = slices.ContainsFunc(service.Spec.Ports, func(p corev1.ServicePort) bool { return p.Port == PortManagement })
	}
	if plain {
		return PortManagement
	}
	return PortManagementTLS
}

func ingress(metadata metav1.ObjectMeta, ui *v1alpha1.ManagementUISpec, service string, port int32) *networkingv1.Ingress {
	path := networkingv1.HTTPIngressPath{
		Path: cmp.Or(ui.Path, "/"), PathType: new(networkingv1.PathTypePrefix),
		Backend: networkingv1.IngressBackend{Service: &networkingv1.IngressServiceBackend{Name: service, Port: networkingv1.ServiceBackendPort{Number: port}}},
	}
	rule := networkingv1.IngressRule{Host: string(ui.Host)}
	rule.HTTP = &networkingv1.HTTPIngressRuleValue{Paths: []networkingv1.HTTPIngressPath{path}}
	out := &networkingv1.Ingress{ObjectMeta: metadata, Spec: networkingv1.IngressSpec{Rules: []networkingv1.IngressRule{rule}}}
	out.SetGroupVersionKind(IngressKind)
	if class := ui.Ingress.ClassName; class != "" {
		out.Spec.IngressClassName = &class
	}
	if secret := ui.Ingress.TLSSecretRef; secret != nil {
		out.Spec.TLS = []networkingv1.IngressTLS{{Hosts: []string{string(ui.Host)}, SecretName: secret.Name}}
	}
	return out
}

// The parts of an HTTPRoute that the operator writes or reads.
type (
	httpRoute struct {
		Metadata metav1.ObjectMeta `json:"metadata"`
		Spec     routeSpec         `json:"spec"`
		Status   *routeStatus      `json:"status,omitempty"`
	}
	routeSpec struct {
		ParentRefs []v1alpha1.GatewayReference `json:"parentRefs"`
		Hostnames  []v1alpha1.DNSName          `json:"hostnames"`
		Rules      []routeRule                 `json:"rules"`
	}
	routeRule struct {
		Matches     []routeMatch   `json:"matches"`
		BackendRefs []routeBackend `json:"backendRefs"`
	}
	routeMatch struct {
		Path routePath `json:"path"`
	}
	routePath struct {
		Type  string `json:"type"`
		Value string `json:"value"`
	}
	routeBackend struct {
		Name string `json:"name"`
		Port int32  `json:"port"`
	}
	routeStatus struct {
		Parents []RouteParent `json:"parents"`
	}
)

// RouteParent is what a Gateway reports on an HTTPRoute.
type RouteParent struct {
	ParentRef  v1alpha1.GatewayReference `json:"parentRef"`
	Conditions []metav1.Condition        `json:"conditions"`
}

// RouteParents reads the status of an HTTPRoute; none if it has no readable one.
func RouteParents(route *unstructured.Unstructured) []RouteParent {
	var read httpRoute
	if route == nil || runtime.DefaultUnstructuredConverter.FromUnstructured(route.Object, &read) != nil || read.Status == nil {
		return nil
	}
	return read.Status.Parents
}
