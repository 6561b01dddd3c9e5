//go:build api

package controllers_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
)

func fromSecret(name string) func(*v1alpha1.WorkloadCluster) {
	return func(c *v1alpha1.WorkloadCluster) {
		c.Spec.Plugins = []string{"rabbitmq_auth_backend_ldap"}
		c.Spec.ConfigFrom = []v1alpha1.ConfigSource{{SecretRef: &v1alpha1.LocalReference{Name: name}}}
	}
}

func TestLinesOfASecretStayInSecrets(t *testing.T) {
	t.Parallel()
	const key, password = "auth_ldap.dn_lookup_bind.password", "hunter2"
	c := newCluster(newNamespace(t), "runtime", "4.3", fromSecret("ldap"))
	must(t, kube.Create(t.Context(), c))
	reconciledSays(t, c, "False SourceMissing", "configFrom: Secret ldap does not exist")
	if err := get(t, c.Namespace, c.Name, &appsv1.StatefulSet{}); client.IgnoreNotFound(err) != nil || err == nil {
		t.Fatalf("a StatefulSet was made without the Secret: %v", err)
	}
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace, Name: "ldap"}, StringData: map[string]string{key: password + "\na = b"}}
	must(t, kube.Create(t.Context(), secret))
	reconciledSays(t, c, "False InvalidSpec", "configFrom: Secret ldap: the value of "+key+" is more than one line")
	edit(t, secret, func() { secret.StringData = map[string]string{key: password} })
	server := brokertest.New(t, brokertest.V4)
	brokers.set(c.Namespace, c.Name, server)
	playKubelet(t, c, server)
	eventually(t, "the cluster is ready", func() error { return ready(t, c) })

	first := templateOf(t, c, func(revision string) bool { return revision != "" })
	var own corev1.Secret
	must(t, get(t, c.Namespace, "runtime-config", &own))
	if text := string(own.Data["15-sources.conf"]); text != key+" = hunter2\n" {
		t.Errorf("the nodes read %q", text)
	}
	edit(t, secret, func() { secret.StringData = map[string]string{key: password + "3"} })
	second := templateOf(t, c, func(revision string) bool { return revision != first })
	throughout(t, "a change of the source is one revision", func() error {
		set := &appsv1.StatefulSet{}
		must(t, get(t, c.Namespace, c.Name, set))
		if got := set.Spec.Template.Annotations[annotationConfig]; got != second {
			return fmt.Errorf("revision %s follows %s", got, second)
		}
		return nil
	})
	must(t, kube.Delete(t.Context(), secret))
	reconciledSays(t, c, "False SourceMissing")
	templateOf(t, c, func(revision string) bool { return revision == second })

	for _, list := range []client.ObjectList{
		&corev1.ConfigMapList{}, &appsv1.StatefulSetList{}, &corev1.PodList{}, &v1alpha1.WorkloadClusterList{}, &eventsv1.EventList{},
	} {
		must(t, kube.List(t.Context(), list, client.InNamespace(c.Namespace)))
		text, err := json.Marshal(list)
		must(t, err)
		if strings.Contains(string(text), password) {
			t.Errorf("%T holds the password", list)
		}
	}
}

func TestConfigSourceSchema(t *testing.T) {
	t.Parallel()
	namespace := newNamespace(t)
	ref := &v1alpha1.LocalReference{Name: "a"}
	for _, c := range []refusal[*v1alpha1.WorkloadCluster]{
		{"a Secret", fromSecret("a"), ""},
		{"a Secret of no name", fromSecret(""), "name"},
		{"a Secret and a ConfigMap", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.ConfigFrom = []v1alpha1.ConfigSource{{SecretRef: ref, ConfigMapRef: ref}}
		}, "one of secretRef and configMapRef"},
		{"variables and advanced.config", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.EnvFrom, c.Spec.AdvancedConfigFrom = []v1alpha1.Source{{SecretRef: ref}}, &v1alpha1.Source{ConfigMapRef: ref}
		}, ""},
		{"variables of nothing", func(c *v1alpha1.WorkloadCluster) { c.Spec.EnvFrom = []v1alpha1.Source{{}} }, "one of secretRef and configMapRef"},
		{"two texts of advanced.config", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.AdvancedConfig, c.Spec.AdvancedConfigFrom = "[].", &v1alpha1.Source{SecretRef: ref}
		}, "one of advancedConfig and advancedConfigFrom"},
		{"neither", func(c *v1alpha1.WorkloadCluster) { c.Spec.ConfigFrom = []v1alpha1.ConfigSource{{}} }, "one of secretRef and configMapRef"},
	} {
		t.Run(c.name, func(t *testing.T) {
			check(t, c.says, kube.Create(t.Context(), newCluster(namespace, "schema", "4.3", c.edit), client.DryRunAll))
		})
	}
}
