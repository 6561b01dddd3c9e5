//go:build api

package controllers_test

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/internal/base/textfile"
)

func objectsIn(t *testing.T, text string) (out []*unstructured.Unstructured) {
	t.Helper()
	manifests, err := textfile.Manifests([]byte(text))
	must(t, err)
	for _, m := range manifests {
		object := &unstructured.Unstructured{}
		must(t, object.UnmarshalJSON(m.JSON))
		out = append(out, object)
	}
	return out
}

// convert runs warren convert, checks that the API server accepts its manifests, and returns them with the report.
func (l lab) convert(t *testing.T, rules []rbacv1.PolicyRule, args ...string) string {
	t.Helper()
	out, report, err := l.Run(t.Context(), fmt.Sprint("converter-", len(rules)), "shop", rules, append([]string{"convert"}, args...)...)
	if err != nil {
		t.Fatalf("%v: %s", err, report)
	}
	for _, object := range objectsIn(t, out) {
		if object.GetNamespace() == "" {
			object.SetNamespace("shop")
		}
		must(t, l.Kube.Create(t.Context(), object, client.DryRunAll, client.FieldValidation("Strict")))
	}
	if strings.Contains(out+report, "hunter2") {
		t.Errorf("a password is printed:\n%s%s", out, report)
	}
	return out + report
}

func wantText(t *testing.T, output string, want ...string) {
	t.Helper()
	for _, text := range want {
		if !strings.Contains(output, text) {
			t.Errorf("%q is missing in:\n%s", text, output)
		}
	}
}

func TestConvert(t *testing.T) {
	t.Parallel()
	l := sharedLab(t)
	for _, namespace := range []string{"shop", "billing", "work", "analytics"} {
		l.namespace(t, namespace)
	}
	fixtures := filepath.Join("..", "internal", "convert", "testdata")

	t.Run("files", func(t *testing.T) {
		for _, name := range []string{"operator.yaml", "bitnami.yaml", "cloudpirates.yaml", "plain.conf"} {
			wantText(t, l.convert(t, nil, filepath.Join(fixtures, name)), "kind: WorkloadCluster")
		}
	})

	t.Run("Helm release", func(t *testing.T) {
		var packed bytes.Buffer
		writer := gzip.NewWriter(&packed)
		fmt.Fprint(writer, `{"version": 2, "config": {"replicaCount": 3, "auth": {"password": "hunter2"}},
			"chart": {"metadata": {"name": "rabbitmq", "appVersion": "3.13.7"}, "values": {"clustering": {}}}}`)
		must(t, writer.Close())
		must(t, l.Kube.Create(t.Context(), &corev1.Secret{
			ObjectMeta: metav1.ObjectMeta{Namespace: "work", Name: "sh.helm.release.v1.jobs.v2",
				Labels: map[string]string{"owner": "helm", "name": "jobs", "status": "deployed"}},
			StringData: map[string]string{"release": base64.StdEncoding.EncodeToString(packed.Bytes())},
		}))
		wantText(t, l.convert(t, nil, "--from-cluster", "jobs", "-n", "work"), "version: 3.13.7", "replicas: 3", "jobs-rabbitmq.work.svc")
		_, report, err := l.Run(t.Context(), "converter-0", "shop", nil, "convert", "--from-cluster", "absent", "-n", "work")
		if err == nil || !strings.Contains(report, "no RabbitmqCluster and no deployed Helm release named absent") {
			t.Errorf("%v: %s", err, report)
		}
	})

	t.Run("RabbitmqCluster", func(t *testing.T) {
		text, err := os.ReadFile(filepath.Join(fixtures, "operator.yaml"))
		must(t, err)
		for _, object := range objectsIn(t, string(text)) {
			kind := object.GetKind()
			plural := strings.Replace(strings.ToLower(kind)+"s", "ys", "ies", 1)
			must(t, client.IgnoreAlreadyExists(l.Kube.Create(t.Context(), objectsIn(t, fmt.Sprintf(`{apiVersion: apiextensions.k8s.io/v1,
  kind: CustomResourceDefinition, metadata: {name: %s.rabbitmq.com}, spec: {group: rabbitmq.com, scope: Namespaced,
  names: {plural: %[1]s, kind: %s}, versions: [{name: v1beta1, served: true, storage: true,
  schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}}`, plural, kind))[0])))
			eventually(t, "the API server has the Kind "+kind, func() error { return l.Kube.Create(t.Context(), object) })
		}
		args := []string{"--from-cluster", "orders", "-n", "shop"}
		wantText(t, l.convert(t, nil, args...), "name: orders-warren", "policyName: ttl", "policyName: mirrored", "maxChannels: 100")

		tenant := []rbacv1.PolicyRule{{APIGroups: []string{"rabbitmq.com"}, Resources: []string{"*"}, Verbs: []string{"get", "list"}}}
		wantText(t, l.convert(t, tenant, args...), "policyName: ttl", "no permission to list Policy objects in all namespaces")
	})
}
