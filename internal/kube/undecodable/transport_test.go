package undecodable

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/client-go/rest"

	"github.com/warren-mq/warren/api/v1alpha1"
)

func policy(name, ttl string) string {
	return fmt.Sprintf(`{"apiVersion":%q,"kind":"QueuePolicy","metadata":{"namespace":"a","name":%q},"spec":{"limits":{"messageTTL":%q}}}`,
		v1alpha1.GroupVersion, name, ttl)
}

// through is a request for QueuePolicies that the API server answers with body, and the reports that it causes.
func through(t *testing.T, body string) (*rest.Request, *[]string) {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, body)
	}))
	t.Cleanup(server.Close)
	scheme, reports := runtime.NewScheme(), &[]string{}
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}
	report := func(o *metav1.PartialObjectMetadata, err error) {
		*reports = append(*reports, fmt.Sprint(o.Name, " ", err != nil))
	}
	api, err := rest.RESTClientForConfigAndClient(&rest.Config{Host: server.URL, APIPath: "/apis", ContentConfig: rest.ContentConfig{
		GroupVersion: &v1alpha1.GroupVersion, NegotiatedSerializer: serializer.NewCodecFactory(scheme).WithoutConversion(),
	}}, &http.Client{Transport: Transport{Next: server.Client().Transport, Scheme: scheme, Report: report}})
	if err != nil {
		t.Fatal(err)
	}
	return api.Get().Resource("queuepolicies"), reports
}

func TestAListSkipsWhatCannotBeDecoded(t *testing.T) {
	request, reports := through(t, fmt.Sprintf(
		`{"apiVersion":%q,"kind":"QueuePolicyList","metadata":{"resourceVersion":"7"},"items":[%s,%s]}`,
		v1alpha1.GroupVersion, policy("typo", "7d"), policy("good", "168h")))
	var list v1alpha1.QueuePolicyList
	if err := request.Do(t.Context()).Into(&list); err != nil {
		t.Fatal(err)
	}
	if len(list.Items) != 1 || list.Items[0].Name != "good" || list.ResourceVersion != "7" {
		t.Errorf("the list is %+v", list)
	}
	if want := []string{"typo true", "good false"}; !slices.Equal(*reports, want) {
		t.Errorf("reports are %q, want %q", *reports, want)
	}
}

func TestAWatchSkipsWhatCannotBeDecoded(t *testing.T) {
	var stream strings.Builder
	for _, e := range [][3]string{
		{"ADDED", "typo", "7d"}, {"ADDED", "good", "1h"}, {"MODIFIED", "typo", "168h"}, {"MODIFIED", "good", "1d"},
		{"DELETED", "good", "1d"},
	} {
		fmt.Fprintf(&stream, "{\"type\":%q,\"object\":%s}\n", e[0], policy(e[1], e[2]))
	}
	request, reports := through(t, stream.String())
	watcher, err := request.Param("watch", "true").Watch(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	var events []string
	for event := range watcher.ResultChan() {
		p, ok := event.Object.(*v1alpha1.QueuePolicy)
		if !ok {
			t.Fatalf("the watch fails: %+v", event.Object)
		}
		events = append(events, fmt.Sprint(event.Type, " ", p.Name))
	}
	if want := []string{"ADDED good", "MODIFIED typo", "DELETED good", "DELETED good"}; !slices.Equal(events, want) {
		t.Errorf("events are %q, want %q", events, want)
	}
	if want := []string{"typo true", "good false", "typo false", "good true", "good false"}; !slices.Equal(*reports, want) {
		t.Errorf("reports are %q, want %q", *reports, want)
	}
}
