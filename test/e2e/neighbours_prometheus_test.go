//go:build e2e && (!suite || suite_neighbours_long)

package e2e_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql/parser"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/authority"
	"github.com/warren-mq/warren/test/cluster"
	"github.com/warren-mq/warren/test/topic"
)

// TestNeighbourPrometheus scrapes the operator and brokers of 3.10 and 4.3 as the chart says. Every series that an alert or a dashboard
// selects has to exist, every panel of a cluster has to show data, and a cut link has to fire its alert.
func TestNeighbourPrometheus(t *testing.T) {
	const namespace = "e2e-prometheus"
	if *long && k.Kind == "local" { // before the other tests resume, because the operator restarts
		applyScraper(t)
	}
	server, rules := startPrometheus(t, withNeighbour(t, namespace, "prometheus"))
	source, target := k.Rabbit(namespace, "legacy"), k.Rabbit(namespace, "orders")
	_, split := startShop(t, topic.Applications{Exchange: "events", All: shopApplications[:1]}, source)
	admitMachine(t, source)
	createAll(t, split)
	approvePlan(t, split)
	waitSplit(t, split, v1alpha1.ConditionMoved, v1alpha1.ConditionRelaysHealthy)
	const alert = `ALERTS{alertname="WarrenRelayDown",namespace="` + namespace + `"`
	eventually(t, patience, "the link is measured, and runs", func(ctx context.Context) (string, error) {
		return server.empty(ctx, `warren_clustersplit_relay_messages_per_second`, `warren_clustersplit_relay_up == 1`, "absent("+alert+"})")
	})
	hosts, err := k.Hosts(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	mend, err := hosts[0].Part(t.Context(), podAddresses(t, target)[0], podAddresses(t, source)...)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = mend(t.Context()) }()

	other := provokeSeries(t, source, target)
	queries := slices.Concat(queriesIn(t, rules), dashboardQueries(t, "fleet", other))
	panels := slices.DeleteFunc(dashboardQueries(t, "cluster", source), func(query string) bool {
		return strings.Contains(query, "rabbitmq_unreachable_cluster_peers_count") // its panel says that it needs 3.12
	})
	wanted := slices.Concat(selectorsOf(t, queries), panels, dashboardQueries(t, "cluster", other))
	eventually(t, patience, "every selector and panel has series", func(ctx context.Context) (string, error) {
		// The time that is left of a relay budget has a series only while the backlog behind the cut link grows, and a crossing only
		// from 0.1 messages per second.
		publish(t, source, shopApplications[0].Queues[0].Name, 20)
		if _, err := server.empty(ctx, queries...); err != nil { // most of them select nothing while all is well
			return "", err
		}
		return server.empty(ctx, wanted...)
	})
	scrapesEachNodeOnce(t, server, other)
	t.Logf("%d queries of alerts and the fleet run; %d selectors and panels have series", len(queries), len(wanted))
	eventually(t, 2*patience, "the alert fires", func(ctx context.Context) (string, error) {
		return server.empty(ctx, alert+`,alertstate="firing"}`)
	})
}

// scrapesEachNodeOnce checks a cluster that has both Prometheus ports on two nodes, and creates one that requires TLS.
func scrapesEachNodeOnce(t *testing.T, server prometheus, optional *cluster.Rabbit) {
	t.Helper()
	keepCertificate(t, authority.New(t, "ca"), optional.Namespace, "closed", "closed-tls")
	c := single(optional.Namespace, "closed", "4.3")
	c.Spec.TLS = &v1alpha1.TLSSpec{SecretRef: v1alpha1.LocalSecretReference{Name: "closed-tls"}, Required: true}
	createAll(t, c)
	waitCluster(t, c.Namespace, c.Name)

	// Each node has one target for its own metrics, and one for those of its queues.
	const targets = `sum(up{rabbitmq_warren_dev_cluster=%q}) == %d`
	eventually(t, patience, "each node is scraped on one port", func(ctx context.Context) (string, error) {
		return server.empty(ctx, fmt.Sprintf(targets, c.Name, 2), fmt.Sprintf(targets, optional.Name, 4))
	})
}

// admitMachine opens the Prometheus ports of all brokers in a namespace to this machine. The test's Prometheus is no pod, so the chart's
// metrics.prometheus cannot select it.
func admitMachine(t *testing.T, r *cluster.Rabbit) {
	t.Helper()
	route, err := net.Dial("udp", net.JoinHostPort(podAddresses(t, r)[0], "15692")) // sends nothing
	if err != nil {
		t.Fatal(err)
	}
	defer route.Close()
	machine := route.LocalAddr().(*net.UDPAddr).IP.String()

	policy := &networkingv1.NetworkPolicy{ObjectMeta: metav1.ObjectMeta{Namespace: r.Namespace, Name: "prometheus"}}
	policy.Spec.PodSelector.MatchLabels = map[string]string{"app.kubernetes.io/component": "rabbitmq"}
	policy.Spec.Ingress = []networkingv1.NetworkPolicyIngressRule{{
		From:  []networkingv1.NetworkPolicyPeer{{IPBlock: &networkingv1.IPBlock{CIDR: machine + "/32"}}},
		Ports: []networkingv1.NetworkPolicyPort{{Port: new(intstr.FromInt32(15692))}, {Port: new(intstr.FromInt32(15691))}},
	}}
	createAll(t, policy)
}

// provokeSeries creates what the remaining metrics describe: a cluster of two nodes with TLS, a rollout that soaks, a masked policy, a
// migration that waits for a backlog, a benchmark and a schedule of backups.
func provokeSeries(t *testing.T, source, target *cluster.Rabbit) *cluster.Rabbit {
	t.Helper()
	l := &line{namespace: source.Namespace, cluster: "other", queueType: "quorum"}
	keepCertificate(t, authority.New(t, "ca"), l.namespace, l.cluster, "other-tls")
	c := single(l.namespace, l.cluster, "4.3")
	c.Spec.Replicas, c.Spec.TLS = new(int32(2)), &v1alpha1.TLSSpec{SecretRef: v1alpha1.LocalSecretReference{Name: "other-tls"}}
	createAll(t, c)
	waitCluster(t, l.namespace, l.cluster)
	other := l.rabbit()
	declareAll(t, other, "quorum", "soak.0", "soak.1", "masked.0")
	declareAll(t, source, "quorum", "kept")
	declareClassic(t, other, 10, "jobs.waiting") // on the source, the split would give it relays, which block a migration
	if err := other.PutPolicy(t.Context(), "higher", cluster.Policy{
		Pattern: `^masked\.`, ApplyTo: "queues", Priority: 99, Definition: map[string]any{"max-length": 10},
	}); err != nil {
		t.Fatal(err)
	}
	soak, masked := newPolicy(l, "soak", `^soak\.`), newPolicy(l, "masked", `^masked\.`)
	soak.Spec.Limits = &v1alpha1.QueueLimits{MaxLength: new(int64(1000))}
	masked.Spec.Limits = soak.Spec.Limits
	soak.Spec.Rollout = &v1alpha1.RolloutSpec{BatchSize: 1, Soak: &metav1.Duration{Duration: time.Hour}}
	move := newMove(l.namespace, endAt(other), endAt(target), "jobs.waiting")
	move.Spec.Strategy, move.Spec.Queues[0].Type = v1alpha1.StrategyDrain, "Classic"
	backups := &v1alpha1.WorkloadBackup{ObjectMeta: metav1.ObjectMeta{Namespace: l.namespace, Name: "nightly"}}
	backups.Spec.ClusterRef.Name, backups.Spec.Schedule = l.cluster, &v1alpha1.BackupSchedule{Cron: "0 2 * * *"}
	createAll(t, soak, masked, move, backups, newBenchmark(l, "short", l.scenario("Short", "3s")))
	return other
}

var exprField = regexp.MustCompile(`"expr":\s*("(?:[^"\\]|\\.)*")`)

// queriesIn finds the queries in the JSON of rules or of a dashboard.
func queriesIn(t *testing.T, text []byte) (queries []string) {
	t.Helper()
	for _, found := range exprField.FindAllSubmatch(text, -1) {
		var query string
		if err := json.Unmarshal(found[1], &query); err != nil {
			t.Fatal(err)
		}
		queries = append(queries, query)
	}
	if len(queries) == 0 {
		t.Fatalf("there is no query in %.100s", text)
	}
	return queries
}

// dashboardQueries are those of a dashboard on which a user has selected a cluster.
func dashboardQueries(t *testing.T, name string, r *cluster.Rabbit) []string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(k.Root, "charts", "warren", "dashboards", name+".json"))
	if err != nil {
		t.Fatal(err)
	}
	selected := strings.NewReplacer("$namespace", r.Namespace, "$cluster", r.Name, "$__rate_interval", "1m").Replace(string(text))
	return queriesIn(t, []byte(selected))
}

// selectorsOf returns a query for each selector, which finds its series of the last hour. A label that describes a fault may have any value.
// warren_object_undecodable needs an object that the schemas reject, so only the API tests can provoke it. The same holds for
// warren_workloadcluster_finding, which first appears after 15 minutes.
func selectorsOf(t *testing.T, queries []string) (out []string) {
	t.Helper()
	for _, query := range queries {
		expression, err := parser.NewParser(parser.Options{}).ParseExpr(query)
		if err != nil {
			t.Fatal(err)
		}
		for _, matchers := range parser.ExtractSelectors(expression) {
			var parts []string
			for _, m := range matchers {
				if slices.Contains([]string{"condition", "status", "reason", "ready"}, m.Name) {
					m = labels.MustNewMatcher(labels.MatchNotEqual, m.Name, "")
				}
				parts = append(parts, m.String())
			}
			one := fmt.Sprintf("count_over_time({%s}[1h])", strings.Join(parts, ","))
			if !strings.Contains(one, "warren_object_undecodable") && !strings.Contains(one, `"warren_workloadcluster_finding"`) {
				out = append(out, one)
			}
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}
