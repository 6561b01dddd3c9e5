//go:build e2e && (!suite || suite_split_long)

package e2e_test

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/authority"
	"github.com/warren-mq/warren/test/cluster"
)

// The target serves TLS beside plaintext, so the source's federation link uses it from the start. The source then gets TLS with another
// CA, and the running links of the target change over.
func TestLinksUseTheTLSThatTheirPeerOffers(t *testing.T) {
	const namespace = "e2e-link-tls"
	ownNamespace(t, namespace)
	explainFailure(t, namespace)
	source, target := k.Rabbit(namespace, "legacy"), k.Rabbit(namespace, "jobs")
	legacy, jobs := single(namespace, source.Name, "4.3"), single(namespace, target.Name, "4.3")
	for _, c := range []*v1alpha1.WorkloadCluster{legacy, jobs} {
		c.Spec.Plugins = split.LinkPlugins()
		c.Spec.Config = append(c.Spec.Config, v1alpha1.ConfigLine{Key: broker.RelaxedRedeclarationKey, Value: "true"})
		keepCertificate(t, authority.New(t, c.Name), namespace, c.Name, c.Name+"-certificate")
	}
	jobs.Spec.TLS = &v1alpha1.TLSSpec{SecretRef: v1alpha1.LocalSecretReference{Name: "jobs-certificate"}}
	createAll(t, legacy, jobs)
	waitCluster(t, namespace, source.Name)
	waitCluster(t, namespace, target.Name)
	declareClassic(t, source, 0, "jobs.live")
	listener := subscribe(t, source)

	s := &v1alpha1.ClusterSplit{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "secure"}}
	s.Spec.Source, s.Spec.Migration.Quiet = endAt(source), shortestQuiet
	s.Spec.Classes = []v1alpha1.SplitClass{{Name: "jobs", Queues: []string{`^jobs\.`}, RollBack: true,
		Target: v1alpha1.SplitTarget{ClusterRef: endAt(target).ClusterRef}}}
	createAll(t, s)
	approvePlan(t, s)
	eventually(t, patience, "the source has a link", func(ctx context.Context) (string, error) {
		links, err := linkURIs(ctx, source)
		for name, uri := range links {
			if uri.Scheme != "amqps" {
				t.Fatalf("link %s begins without TLS", name)
			}
		}
		if len(links) == 0 {
			return "it has none", err
		}
		return "", err
	})
	wantOnlyTLSLinks(t, target)

	patch(t, namespace, source.Name, `{"tls":{"secretRef":{"name":"legacy-certificate"}}}`)
	waitCluster(t, namespace, source.Name)
	flow := &traffic{cluster.NewTraffic("jobs.live")}
	flow.Route(t.Context(), target, source)
	flow.flows(t)
	silence, pods := listener.listensTo(target), brokerPods(t, source, target)
	wantOnlyTLSLinks(t, source)
	waitSplit(t, s, v1alpha1.ConditionRelaysHealthy)
	flow.finishMoved(t)
	silence()
	listener.wantAll()
	wantSamePods(t, pods, source, target)

	var routes corev1.ConfigMap
	err := k.Client.Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: "secure-routes"}, &routes)
	if got := routes.Data["RMQ_JOBS_TLS_ADDRESSES"]; err != nil || got != "legacy."+namespace+".svc:5671" {
		t.Errorf("the routes have the variables %v: %v", routes.Data, err)
	}
}

// wantOnlyTLSLinks waits until links are connected to a cluster, and all of them with TLS.
func wantOnlyTLSLinks(t *testing.T, peer *cluster.Rabbit) {
	t.Helper()
	eventually(t, patience, "links connect to "+peer.Name+" only with TLS", func(ctx context.Context) (string, error) {
		var connections []struct {
			User string
			SSL  bool
		}
		err := peer.Call(ctx, http.MethodGet, "connections", nil, &connections)

		var secured []bool
		for _, c := range connections {
			if broker.OfRelay(c.User) && !strings.Contains(c.User, "-rehearsal-") {
				secured = append(secured, c.SSL)
			}
		}
		if len(secured) == 0 || slices.Contains(secured, false) {
			return fmt.Sprint("their use of TLS is ", secured), err
		}
		return "", err
	})
}
