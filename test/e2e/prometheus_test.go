//go:build e2e && (!suite || suite_neighbours_long)

package e2e_test

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/warren-mq/warren/test/cluster"
)

// monitor is a ServiceMonitor, a PodMonitor or a PrometheusRule of the chart.
type monitor struct {
	Kind string
	Spec struct {
		Endpoints, PodMetricsEndpoints []monitorEndpoint
		PodTargetLabels                []string
		Selector                       struct{ MatchExpressions []struct{ Key string } }
		Groups                         json.RawMessage
	}
}

type monitorEndpoint struct {
	Port, Path, Scheme             string
	Authorization                  struct{ Credentials secretKey }
	TLSConfig                      monitorTLS
	HonorLabels                    bool
	Params                         map[string][]string
	Relabelings, MetricRelabelings []relabeling
}

type monitorTLS struct {
	InsecureSkipVerify bool
	ServerName         string
	CA                 struct{ Secret secretKey }
}

type secretKey struct{ Name, Key string }

type relabeling struct {
	SourceLabels []string `json:"sourceLabels,omitempty"`
	TargetLabel  string   `json:"targetLabel,omitempty"`
	Regex        string   `json:"regex,omitempty"`
	Replacement  string   `json:"replacement,omitempty"`
	Action       string   `json:"action,omitempty"`
}

// inPrometheusWords writes relabelings with the keys of Prometheus's own configuration.
func inPrometheusWords(all []relabeling) string {
	text, _ := json.Marshal(all) // it has only strings
	return strings.NewReplacer(`"sourceLabels"`, `"source_labels"`, `"targetLabel"`, `"target_label"`).Replace(string(text))
}

// scrapeJobs are the jobs that the Prometheus operator would configure for a monitor, except that they discover pods directly.
func (m monitor) scrapeJobs(t *testing.T) (jobs string) {
	t.Helper()
	const meta = "__meta_kubernetes_"
	word := strings.NewReplacer(".", "_", "/", "_").Replace
	shared := []relabeling{
		{SourceLabels: []string{meta + "namespace"}, TargetLabel: "namespace"}, {SourceLabels: []string{meta + "pod_name"}, TargetLabel: "pod"},
	}
	if m.Kind == "ServiceMonitor" {
		shared = append(shared, relabeling{SourceLabels: []string{meta + "namespace"}, Regex: cluster.Namespace, Action: "keep"})
	}
	for _, e := range m.Spec.Selector.MatchExpressions {
		shared = append(shared, relabeling{SourceLabels: []string{meta + "pod_labelpresent_" + word(e.Key)}, Regex: "true", Action: "keep"})
	}
	for _, label := range m.Spec.PodTargetLabels {
		shared = append(shared, relabeling{SourceLabels: []string{meta + "pod_label_" + word(label)}, TargetLabel: word(label)})
	}
	for i, e := range append(m.Spec.Endpoints, m.Spec.PodMetricsEndpoints...) {
		port := []relabeling{{SourceLabels: []string{meta + "pod_container_port_name"}, Regex: e.Port, Action: "keep"}}
		params, _ := json.Marshal(e.Params) // it has only strings
		jobs += fmt.Sprintf("- {job_name: %s-%d, honor_labels: %t, metrics_path: %s, params: %s, relabel_configs: %s, "+
			"metric_relabel_configs: %s, kubernetes_sd_configs: [{role: pod, kubeconfig_file: %q}], %s}\n", m.Kind, i, e.HonorLabels,
			cmp.Or(e.Path, "/metrics"), params, inPrometheusWords(append(append(port, shared...), e.Relabelings...)),
			inPrometheusWords(e.MetricRelabelings), k.Kubeconfig, e.security(t))
	}
	return jobs
}

// security returns the keys of a job for the endpoint's scheme, certificate check and token.
func (e monitorEndpoint) security(t *testing.T) string {
	t.Helper()
	check := fmt.Sprintf("insecure_skip_verify: %t", e.TLSConfig.InsecureSkipVerify)
	if ca := e.TLSConfig.CA.Secret; ca.Name != "" {
		check += fmt.Sprintf(", ca_file: %q, server_name: %q", ca.file(t), e.TLSConfig.ServerName)
	}
	keys := fmt.Sprintf("scheme: %s, tls_config: {%s}", cmp.Or(e.Scheme, "http"), check)
	credentials := e.Authorization.Credentials
	if credentials.Name == "" {
		return keys
	}
	return fmt.Sprintf("%s, authorization: {credentials_file: %q}", keys, credentials.file(t))
}

// file waits for the key of a Secret in Warren's namespace, and returns a file with its value.
func (s secretKey) file(t *testing.T) string {
	t.Helper()
	var secret corev1.Secret
	eventually(t, patience, "Secret "+s.Name+" is filled", func(ctx context.Context) (string, error) {
		err := k.Client.Get(ctx, client.ObjectKey{Namespace: cluster.Namespace, Name: s.Name}, &secret)
		if len(secret.Data[s.Key]) == 0 {
			return "the Secret has no key " + s.Key, err
		}
		return "", err
	})
	file := filepath.Join(t.TempDir(), s.Key)
	if err := os.WriteFile(file, secret.Data[s.Key], 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// applyScraper creates the account and the certificate of the chart's ServiceMonitor, and restarts the operator with that certificate.
// The installed release has no monitors, whose Kinds are missing here.
func applyScraper(t *testing.T) {
	t.Helper()
	helm, err := k.ToolPath(t.Context(), "helm")
	if err != nil {
		t.Fatal(err)
	}
	rendered := output(t.Context(), t, helm, "template", cluster.Release, "charts/warren", "--namespace", cluster.Namespace,
		"--show-only", "templates/metrics-scraper.yaml", "--show-only", "templates/metrics-certificate.yaml",
		"--set", "metrics.serviceMonitor.create=true")
	file := filepath.Join(t.TempDir(), "scraper.yaml")
	if err := os.WriteFile(file, []byte(rendered), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := k.Kubectl(t.Context(), "apply", "--filename", file); err != nil {
		t.Fatal(err)
	}
	if err := k.Install(t.Context(), "metrics.secure.certificateSecret="+cluster.Release+"-metrics-certificate"); err != nil {
		t.Fatal(err)
	}
}

// prometheus is the address of a Prometheus server.
type prometheus string

// startPrometheus runs Prometheus with the monitors and alerts that the chart renders, and returns the rules too.
func startPrometheus(t *testing.T, program string) (server prometheus, rules json.RawMessage) {
	t.Helper()
	helm, err := k.ToolPath(t.Context(), "helm")
	if err != nil {
		t.Fatal(err)
	}
	rendered := output(t.Context(), t, helm, "template", cluster.Release, "charts/warren", "--namespace", cluster.Namespace,
		"--show-only", "templates/metrics.yaml", "--set",
		"metrics.service.create=true,metrics.serviceMonitor.create=true,metrics.podMonitor.create=true,metrics.alerts.create=true,"+
			"metrics.prometheus.namespace="+cluster.PrometheusNamespace)
	config := "global: {scrape_interval: 10s, evaluation_interval: 10s}\nrule_files: [rules.json]\nscrape_configs:\n"
	for document := range strings.SplitSeq(rendered, "\n---\n") {
		var m monitor
		if err := yaml.Unmarshal([]byte(document), &m); err != nil {
			t.Fatal(err)
		}
		if config += m.scrapeJobs(t); m.Kind == "PrometheusRule" {
			rules = m.Spec.Groups
		}
	}
	dir := t.TempDir()
	for name, text := range map[string]string{"prometheus.yaml": config, "rules.json": `{"groups": ` + string(rules) + "}"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	free, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	_ = free.Close()
	startNeighbour(t, program, "--config.file", filepath.Join(dir, "prometheus.yaml"), "--storage.tsdb.path", filepath.Join(dir, "data"),
		"--web.listen-address", free.Addr().String())
	return prometheus(free.Addr().String()), rules
}

// count evaluates a query, and returns the number of series in its result.
func (p prometheus) count(ctx context.Context, query string) (int, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+string(p)+"/api/v1/query?query="+url.QueryEscape(query), nil)
	if err != nil {
		return 0, err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0, err
	}
	defer response.Body.Close()
	var answer struct {
		Error string
		Data  struct{ Result []json.RawMessage }
	}
	if err := json.NewDecoder(response.Body).Decode(&answer); err != nil || answer.Error == "" {
		return len(answer.Data.Result), err
	}
	return 0, fmt.Errorf("%s: %s", query, answer.Error)
}

// empty lists the queries that have no result.
func (p prometheus) empty(ctx context.Context, queries ...string) (string, error) {
	var without []string
	for _, query := range queries {
		if n, err := p.count(ctx, query); err != nil {
			return "", err
		} else if n == 0 {
			without = append(without, query)
		}
	}
	return strings.Join(without, "\n"), nil
}
