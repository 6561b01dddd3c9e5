//go:build api

package controllers_test

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	autoscalingv1 "k8s.io/api/autoscaling/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
	"github.com/warren-mq/warren/test/authority"
)

func TestExtendedFieldsSchema(t *testing.T) {
	t.Parallel()
	namespace := newNamespace(t)
	sidecar := func(fields string) string { return `pod: {containers: [{name: a, image: a, ` + fields + `}]}` }
	const tls = `tls: {secretRef: {name: a}, public: {secretRef: {name: b}, hosts: [%s]}}`
	for spec, says := range map[string]string{
		`managementUI: {host: a.example, path: /mq/, ingress: {}}`:                           "",
		`managementUI: {host: a.example}`:                                                    "set one of managementUI.ingress",
		`managementUI: {host: a.example, ingress: {}, httpRoute: {parentRefs: [{name: a}]}}`: "set one of managementUI.ingress",
		`managementUI: {host: 10.0.0.1, ingress: {}}`:                                        "managementUI.host",
		`managementUI: {host: a, ingress: {}, labels: {rabbitmq.warren.dev/cluster: b}}`:     "labels with the prefix",
		`managementUI: {host: a, ingress: {}, annotations: {rabbitmq.warren.dev/a: b}}`:      "annotations with the prefix",

		`erlang: {additionalFlags: ["+SDio 20", "+sbwt short", "-kernel net_ticktime 30"]}`: "",
		`erlang: {additionalFlags: ["+S 4:4"]}`:                                             "use erlang.schedulers",
		`erlang: {additionalFlags: ["+stbt db"]}`:                                           "use erlang.bindType",
		`erlang: {additionalFlags: ["+Q 1024"]}`:                                            "use connections.maxPerNode",
		`erlang: {additionalFlags: ["+P\n1"]}`:                                              "additionalFlags",

		`pluginsFrom: [{image: a, volume: b, path: /p}]`: "one of image and volume",
		`pluginsFrom: [{image: a}]`:                      "set path",
		`pluginsFrom: [{volume: a, path: "/a:/b"}]`:      "pluginsFrom[0].path",

		sidecar(`readinessProbe: {tcpSocket: {port: a}, successThreshold: 2}`):           "",
		sidecar(`livenessProbe: {tcpSocket: {port: 1}, successThreshold: 2}`):            "must be 1",
		sidecar(`livenessProbe: {periodSeconds: 1}`):                                     "a probe has one of",
		sidecar(`envFrom: [{prefix: A}]`):                                                "one of secretRef and configMapRef",
		sidecar(`securityContext: {runAsUser: 0}`):                                       "runAsUser",
		`pod: {initContainers: [{name: a, image: a, startupProbe: {grpc: {port: 80}}}]}`: "cannot have probes",

		`service: {additionalPorts: [{name: a, port: 80}, {name: b, port: 80}]}`: "has a port twice",

		fmt.Sprintf(tls, "mq.example.com"):   "",
		fmt.Sprintf(tls, "schema.ns.svc"):    "remove them from tls.public.hosts",
		fmt.Sprintf(tls, `"*.example.com"`):  "tls.public.hosts",
		fmt.Sprintf(tls, `"a.example,b.eu"`): "tls.public.hosts",
	} {
		t.Run(spec, func(t *testing.T) {
			c := newCluster(namespace, "schema", "4.3")
			must(t, yaml.UnmarshalStrict([]byte(spec), &c.Spec))
			check(t, says, kube.Create(t.Context(), c, client.DryRunAll))
		})
	}
}

// kubectl apply stores the whole definition in an annotation, which holds 256 KiB.
func TestTheWorkloadClusterDefinitionFitsClientSideApply(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("../config/crd/rabbitmq.warren.dev_workloadclusters.yaml")
	must(t, err)
	text, err = yaml.YAMLToJSON(text)
	must(t, err)
	if len(text) > 250<<10 {
		t.Errorf("it has %d bytes as JSON", len(text))
	}
}

func TestScaleSubresource(t *testing.T) {
	t.Parallel()
	namespace := newNamespace(t)
	scaleTo := func(c *v1alpha1.WorkloadCluster, replicas int) error {
		patch := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"spec":{"replicas":%d}}`, replicas))
		return kube.SubResource("scale").Patch(t.Context(), c, patch, client.WithSubResourceBody(&autoscalingv1.Scale{}))
	}
	c := newCluster(namespace, "runtime", "4.3", func(c *v1alpha1.WorkloadCluster) { c.Spec.Replicas = new(int32(4)) })
	server := startCluster(t, c, brokertest.V4)
	scale, pods := &autoscalingv1.Scale{}, &corev1.PodList{}
	must(t, kube.SubResource("scale").Get(t.Context(), c, scale))
	selector, err := labels.Parse(scale.Status.Selector)
	must(t, err)
	must(t, kube.List(t.Context(), pods, client.InNamespace(namespace), client.MatchingLabelsSelector{Selector: selector}))
	if scale.Spec.Replicas != 4 || scale.Status.Replicas != 4 || selector.Empty() || len(pods.Items) != 4 {
		t.Errorf("%+v selects %d pods", scale, len(pods.Items))
	}

	check(t, fmt.Sprintf("less than or equal to %d", v1alpha1.MaxReplicas), scaleTo(c, v1alpha1.MaxReplicas+1))
	ephemeral := newCluster(namespace, "ephemeral", "4.3", func(c *v1alpha1.WorkloadCluster) { c.Spec.Storage.Ephemeral, c.Spec.Paused = true, true })
	must(t, kube.Create(t.Context(), ephemeral))
	check(t, "storage.ephemeral", scaleTo(ephemeral, 0))

	server.AddQueue(broker.Queue{VHost: "/", Name: "old", Type: broker.Classic, Durable: true, Node: desired.NodeName(namespace, c.Name, "runtime-3")})
	server.Publish("/", "old", 7)
	must(t, scaleTo(c, 3))
	scalingIs(t, c, v1alpha1.ScalingRefused, "7 messages")
	replicasAre(t, c, 4)
	must(t, scaleTo(c, 5))
	replicasAre(t, c, 5)
}

// routeDefinition stands in for that of the Gateway API.
const routeDefinition = `{"apiVersion":"apiextensions.k8s.io/v1","kind":"CustomResourceDefinition",
	"metadata":{"name":"httproutes.gateway.networking.k8s.io","annotations":{"api-approved.kubernetes.io":"unapproved, for a test"}},
	"spec":{"group":"gateway.networking.k8s.io","scope":"Namespaced","names":{"kind":"HTTPRoute","plural":"httproutes"},
	"versions":[{"name":"v1","served":true,"storage":true,"subresources":{"status":{}},
	"schema":{"openAPIV3Schema":{"type":"object","x-kubernetes-preserve-unknown-fields":true}}}]}}`

func TestManagementUI(t *testing.T) {
	t.Parallel()
	const name = "runtime-management"
	namespace := newNamespace(t)
	ingress := &networkingv1.Ingress{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}}
	ingress.Spec.Rules = []networkingv1.IngressRule{{Host: "other.example"}}
	must(t, kube.Create(t.Context(), ingress))
	c := newCluster(namespace, "runtime", "4.3", func(c *v1alpha1.WorkloadCluster) {
		c.Spec.Replicas, c.Spec.ManagementUI = new(int32(1)), &v1alpha1.ManagementUISpec{Host: "mq.example", Ingress: &v1alpha1.ManagementIngress{}}
	})
	routed := func(status metav1.ConditionStatus, reason string) {
		t.Helper()
		eventually(t, "the cluster is ready, and the UI "+reason, func() error {
			return errors.Join(ready(t, c), conditionIs(c.Status.Conditions, v1alpha1.ConditionManagementUIRouted, status, reason))
		})
	}
	startCluster(t, c, brokertest.V4)
	routed(metav1.ConditionFalse, v1alpha1.ReasonNameTaken)
	must(t, kube.Delete(t.Context(), ingress))
	routed(metav1.ConditionTrue, v1alpha1.ReasonAsExpected)
	edit(t, ingress, func() { ingress.Spec.Rules[0].Host = "drift.example" })
	eventually(t, "the drift is repaired", func() error {
		if must(t, get(t, namespace, name, ingress)); ingress.Spec.Rules[0].Host != "mq.example" {
			return errors.New(ingress.Spec.Rules[0].Host)
		}
		return nil
	})

	edit(t, c, func() {
		c.Spec.ManagementUI.Ingress = nil
		c.Spec.ManagementUI.HTTPRoute = &v1alpha1.ManagementRoute{ParentRefs: []v1alpha1.GatewayReference{{Name: "public"}}}
	})
	routed(metav1.ConditionFalse, v1alpha1.ReasonGatewayAPIMissing)
	must(t, client.IgnoreAlreadyExists(kube.Create(t.Context(), fromJSON(t, routeDefinition))))
	routed(metav1.ConditionUnknown, v1alpha1.ReasonRouteNotAccepted)
	if err := get(t, namespace, name, ingress); !apierrors.IsNotFound(err) {
		t.Errorf("the Ingress stays: %v", err)
	}
	route := &unstructured.Unstructured{}
	route.SetGroupVersionKind(desired.HTTPRouteKind)
	must(t, get(t, namespace, name, route))
	for status, reason := range map[metav1.ConditionStatus]string{"False": v1alpha1.ReasonRouteNotAccepted, "True": v1alpha1.ReasonAsExpected} {
		patch := fmt.Appendf(nil, `{"status":{"parents":[{"parentRef":{"name":"public"},"conditions":[{"type":"Accepted","status":%q}]}]}}`, status)
		must(t, kube.Status().Patch(t.Context(), route, client.RawPatch(types.MergePatchType, patch)))
		routed(status, reason)
	}
	before := len(writes.of(namespace))
	throughout(t, "nothing is written", func() error {
		if now := writes.of(namespace); len(now) > before {
			return fmt.Errorf("%v", now[before:])
		}
		return nil
	})

	edit(t, c, func() { c.Spec.ManagementUI = nil })
	eventually(t, "the HTTPRoute and the condition are gone", func() error {
		must(t, get(t, namespace, c.Name, c))
		if is := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionManagementUIRouted); is != nil || get(t, namespace, name, route) == nil {
			return fmt.Errorf("%+v", is)
		}
		return nil
	})
}

func TestThePublicCertificateIsRenewedWithoutARestart(t *testing.T) {
	t.Parallel()
	namespace, ca := newNamespace(t), authority.New(t, "ca")
	internal := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "own-tls"}}
	certificateFor(t, ca, internal, "runtime."+namespace+".svc", "*.runtime-nodes."+namespace+".svc")
	must(t, kube.Create(t.Context(), internal))
	c := newCluster(namespace, "runtime", "4.3", withTLS, func(c *v1alpha1.WorkloadCluster) {
		c.Spec.TLS.Public = &v1alpha1.PublicCertificate{SecretRef: v1alpha1.LocalSecretReference{Name: "acme"}, Hosts: []v1alpha1.DNSName{"mq.example"}}
		c.Spec.ManagementUI = &v1alpha1.ManagementUISpec{Host: "mq.example", Ingress: &v1alpha1.ManagementIngress{}}
	})
	must(t, kube.Create(t.Context(), c))
	reconciledSays(t, c, "False CertificateRefused", "tls.public.secretRef")
	must(t, get(t, namespace, "runtime-management", &networkingv1.Ingress{})) // for which the certificate may be issued

	public, set, served := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "acme"}}, &appsv1.StatefulSet{}, &corev1.Secret{}
	copied := func() error {
		if err := get(t, namespace, desired.CertificateSecretName(c.Name), served); err != nil {
			return err
		}
		if string(served.Data["public.crt"]) != string(public.Data[corev1.TLSCertKey]) {
			return errors.New("the nodes have another one")
		}
		return get(t, namespace, c.Name, set)
	}
	certificateFor(t, ca, public, "mq.example")
	must(t, kube.Create(t.Context(), public))
	eventually(t, "the nodes get the certificate", copied)
	generation := set.Generation
	edit(t, public, func() { certificateFor(t, ca, public, "mq.example") })
	eventually(t, "the nodes get the renewed certificate", copied)
	edit(t, public, func() { certificateFor(t, ca, public, "other.example") })
	tlsIs(t, c, metav1.ConditionFalse, v1alpha1.ReasonCertificateRefused, func(is *v1alpha1.TLSStatus) bool { return is.Public != nil })
	if copied() == nil || len(served.Data["public.key"]) == 0 || set.Generation != generation {
		t.Errorf("the nodes have lost their certificate, or the StatefulSet went from generation %d to %d", generation, set.Generation)
	}
}

func TestAPluginsPasswordInConfigIsRejected(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3", func(c *v1alpha1.WorkloadCluster) {
		c.Spec.Plugins, c.Spec.Config = []string{"rabbitmq_stomp"}, []v1alpha1.ConfigLine{{Key: "stomp.default_pass", Value: "hunter2"}}
	})
	must(t, kube.Create(t.Context(), c))
	reconciledSays(t, c, "False InvalidSpec", "stomp.default_pass", "configFrom")
	if strings.Contains(fmt.Sprint(c.Status), "hunter2") {
		t.Error("the status quotes the password")
	}
}
