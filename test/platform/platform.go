// Package platform serves a mutating admission webhook, with which tests change objects as a Kubernetes platform does.
package platform

import (
	"context"
	"encoding/json"
	"encoding/pem"
	"net/http/httptest"
	"testing"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"
)

// Serve has the API server send the resources of a namespace through mutate until the test ends, and waits until it does. The
// resources must include pods, and the API server must run on this machine.
func Serve(t *testing.T, kube client.Client, namespace string, mutate func(client.Object), resources ...string) {
	t.Helper()
	called, notify := context.WithCancel(context.Background())
	decoder := serializer.NewCodecFactory(kube.Scheme()).UniversalDeserializer()
	server := httptest.NewTLSServer(&admission.Webhook{Handler: admission.HandlerFunc(
		func(_ context.Context, request admission.Request) admission.Response {
			notify()
			object, _, err := decoder.Decode(request.Object.Raw, nil, nil)
			if err != nil {
				return admission.Denied(err.Error())
			}
			mutate(object.(client.Object))
			changed, _ := json.Marshal(object) // it was just decoded
			return admission.PatchResponseFromRaw(request.Object.Raw, changed)
		})})
	t.Cleanup(server.Close)
	hook := configuration(server, namespace, resources)
	if err := kube.Create(t.Context(), hook); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := kube.Delete(context.Background(), hook); err != nil {
			t.Error(err)
		}
	})
	var answer error // Pod Security may reject the probe after the webhook has seen it.
	err := wait.PollUntilContextTimeout(t.Context(), 50*time.Millisecond, time.Minute, true, func(ctx context.Context) (bool, error) {
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "probe"}}
		pod.Spec.Containers = []corev1.Container{{Name: "probe", Image: "probe"}}
		answer = kube.Create(ctx, pod, client.DryRunAll)
		return called.Err() != nil, nil
	})
	if err != nil {
		t.Fatalf("the webhook is not called: %v; the API server answered: %v", err, answer)
	}
}

func configuration(server *httptest.Server, namespace string, resources []string) *admissionv1.MutatingWebhookConfiguration {
	return &admissionv1.MutatingWebhookConfiguration{ObjectMeta: metav1.ObjectMeta{Name: namespace}, Webhooks: []admissionv1.MutatingWebhook{{
		Name: "platform.example.com", AdmissionReviewVersions: []string{"v1"}, SideEffects: new(admissionv1.SideEffectClassNone),
		NamespaceSelector: &metav1.LabelSelector{MatchLabels: map[string]string{corev1.LabelMetadataName: namespace}},
		ClientConfig: admissionv1.WebhookClientConfig{
			URL: &server.URL, CABundle: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}),
		},
		Rules: []admissionv1.RuleWithOperations{{
			Operations: []admissionv1.OperationType{admissionv1.Create, admissionv1.Update},
			Rule:       admissionv1.Rule{APIGroups: []string{"*"}, APIVersions: []string{"*"}, Resources: resources},
		}},
	}}}
}
