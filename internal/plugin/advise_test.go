package plugin

import (
	"crypto/tls"
	"fmt"
	"net/http"
	"net/http/httptest"
	"reflect"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/advise"
	"github.com/warren-mq/warren/internal/advise/sample"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/management"
	"github.com/warren-mq/warren/test/authority"
	"github.com/warren-mq/warren/test/golden"
)

func TestAdviseTarget(t *testing.T) {
	var c v1alpha1.WorkloadCluster
	golden.Stored(t, []byte(`{metadata: {name: runtime, namespace: mq}, spec: {version: "4.3", connections: {maxPerNode: 900},
  resources: {limits: {cpu: 1500m, memory: 16Gi}}}}`), "../../config/crd/rabbitmq.warren.dev_workloadclusters.yaml", &c)
	want := advise.Target{Cluster: "runtime", Namespace: "mq", CPUs: 1.5, MemoryBytes: 16 << 30, VolumeBytes: 10 << 30,
		WALBytes: 512 << 20, MaxConnections: 900, Bound: map[string]bool{advise.AllNodes: false}, FromSpec: true}
	if got := sample.TargetOf(&c); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

// The sampler reaches the ready pods through port forwards, and verifies their certificates against the cluster's CA.
func TestAdviseReachesThePods(t *testing.T) {
	ca, now := authority.New(t, "cluster"), time.Now()
	pair, err := tls.X509KeyPair(ca.Certificate(t, now.Add(-time.Hour), now.Add(time.Hour), "runtime.mq.svc", "*.runtime-nodes.mq.svc"))
	if err != nil {
		t.Fatal(err)
	}
	handler := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/metrics" {
			fmt.Fprint(w, `{"rabbitmq_version":"4.3.6"}`)
		}
	})
	plain, secure := httptest.NewServer(handler), httptest.NewUnstartedServer(handler)
	secure.TLS = &tls.Config{Certificates: []tls.Certificate{pair}}
	secure.StartTLS()
	defer plain.Close()
	defer secure.Close()
	pods := []corev1.Pod{{ObjectMeta: metav1.ObjectMeta{Name: "runtime-0"}}, {
		ObjectMeta: metav1.ObjectMeta{Name: "runtime-1"},
		Status:     corev1.PodStatus{Conditions: []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}},
	}}
	cluster := &v1alpha1.WorkloadCluster{ObjectMeta: metav1.ObjectMeta{Name: "runtime", Namespace: "mq"}}
	s := session{Options: Options{Connector: func(dial Dial) broker.Connector {
		return management.NewConnector(management.Options{Dial: dial})
	}}}
	for name, c := range map[string]struct {
		ca       []byte
		server   *httptest.Server
		forwards []string
		trusted  bool
	}{
		"plain":      {nil, plain, []string{"runtime-1:15672", "runtime-1:15692"}, true},
		"TLS":        {ca.PEM, secure, []string{"runtime-1:15671", "runtime-1:15691"}, true},
		"another CA": {authority.New(t, "other").PEM, secure, []string{"runtime-1:15671", "runtime-1:15691"}, false},
	} {
		var forwards []string
		admin := &corev1.Secret{Data: map[string][]byte{desired.KeyAdminUser: []byte("a"), desired.KeyAdminPassword: []byte("p"),
			desired.KeyCA: c.ca}}
		sampler, err := s.sampler(cluster, admin, pods, func(pod corev1.Pod, port uint16) (string, error) {
			forwards = append(forwards, fmt.Sprintf("%s:%d", pod.Name, port))
			return c.server.Listener.Addr().String(), nil
		})
		if err != nil || len(sampler.Prometheus) != 1 {
			t.Fatalf("%s: %v, %v", name, sampler.Prometheus, err)
		}
		_, readErr := sampler.API.Totals(t.Context())
		_, scrapeErr := sampler.Scraper.Scrape(t.Context(), sampler.Prometheus[0], "/metrics", "")
		if (readErr == nil) != c.trusted || (scrapeErr == nil) != c.trusted || !slices.Equal(slices.Compact(forwards), c.forwards) {
			t.Errorf("%s: forwards %v, errors %v and %v", name, forwards, readErr, scrapeErr)
		}
	}
	if _, err := s.sampler(cluster, nil, pods[:1], nil); err == nil {
		t.Error("a cluster without a ready pod is no error")
	}
}
