//go:build broker && (!suite || suite_test_broker)

package migration

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/test/brokers"
)

var codeBlock = regexp.MustCompile("(?s)```(sh|yaml)\n(.*?)```")

// guide is the code blocks of a page that have not run yet.
type guide struct {
	*mesh
	blocks    [][]string
	directory string
	shell     string
}

// next returns the next block, which must contain a text.
func (g *guide) next(contains string) string {
	g.t.Helper()
	if len(g.blocks) == 0 || !strings.Contains(g.blocks[0][2], contains) {
		g.t.Fatalf("the next block of the guide lacks %q: %q", contains, g.blocks[:min(1, len(g.blocks))])
	}
	text := g.blocks[0][2]
	g.blocks = g.blocks[1:]
	return text
}

// run executes the next block, after replacing the placeholders of the page.
func (g *guide) run(contains string, replace ...string) string {
	g.t.Helper()
	shell := exec.CommandContext(g.t.Context(), "bash", "-euo", "pipefail", "-c", g.shell+strings.NewReplacer(replace...).Replace(g.next(contains)))
	shell.Dir = g.directory
	out, err := shell.CombinedOutput()
	if g.t.Logf("%s", out); err != nil {
		g.t.Fatal(err)
	}
	return string(out)
}

// TestTheSplitGuide runs every command and manifest of the guide to a split without relays, with only its addresses, logins and hash replaced.
func TestTheSplitGuide(t *testing.T) {
	t.Parallel()
	const namespace, address = "guide", "https://rabbit.example.org:15671"
	page, err := os.ReadFile("../../docs/migration/moving-queues.md")
	must(t, err)
	_, page, _ = bytes.Cut(page, []byte("\n## Split without relays\n"))
	m := newMesh(t, namespace, "3.10.8", nil, []v1alpha1.SplitClass{{Name: "runtime"}, {Name: "worker"}, {Name: "analytics"}, {Name: "admin"}}...)
	m.object.Name = "one-to-four"
	old := m.brokers[source]
	on := func(b *brokers.Broker) *tenant {
		return &tenant{t: t, at: b, vhost: "/", target: b.Target(), api: admin(t, b)}
	}
	from := on(old)
	queues := []string{"runtime.calls", "jobs.render", "events.clicks", "mail"}
	for _, name := range queues {
		// An exchange that several classes share would need relays.
		from.exchange(name, "topic", nil)
		from.queue(name, nil, name, name)
		from.send(letters(10, name, name, ""))
	}
	kubeconfig, program, err := lab.Terminal(namespace)
	must(t, err)
	g := &guide{mesh: m, blocks: codeBlock.FindAllStringSubmatch(string(page), -1), directory: t.TempDir(), shell: fmt.Sprintf(`
		kubectl() { PATH=$PWD:$PATH "$KUBEBUILDER_ASSETS/kubectl" "$@" --kubeconfig %q --namespace %s; }
		warren() { %q "$@"; }
		ln -sf %[3]q kubectl-warren
		command -v jq >/dev/null || jq() { go run github.com/itchyny/gojq/cmd/gojq@v0.12.17 "$@"; }
		export no_proxy=127.0.0.1
		`, kubeconfig, namespace, program)}

	must(t, os.WriteFile(filepath.Join(g.directory, "split.yaml"), []byte(g.next("kind: ClusterSplit")), 0o600))
	if out := g.run("warren plan", "-su admin", "-su "+old.Username+":"+old.Password, address, old.Management); !strings.Contains(out, "4 of 4") {
		t.Fatal("the plan is another one")
	}
	g.run("kubectl apply", address, old.Management+" --from-literal=hosts="+desired.ClientHost(namespace, source)+":5672",
		"=planner", "="+old.Username, "=…", "="+old.Password)
	m.awaitTrue(v1alpha1.ConditionExecutable)
	g.mountsRoutes()
	g.run("approvedPlan", "b41f9c02", m.object.Status.Plan.Hash)
	// With the strategy Drain, the applications empty the source.
	for _, name := range queues {
		from.gets(name, 10, name)
	}
	m.awaitTrue(v1alpha1.ConditionMoved, v1alpha1.ConditionReady)
	on(m.brokers["worker"]).send(letters(10, "jobs.render", "jobs.render", ""))

	g.run("rollBack")
	m.awaitCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonPlanStale)
	m.approve()
	m.await("class worker is back", func(s *v1alpha1.ClusterSplitStatus) bool {
		return meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionReady).Reason == v1alpha1.ReasonRolledBack
	})
	from.gets("jobs.render", 10, "jobs.render")
	if out := g.run("jq"); !strings.Contains(out, `{"name":"jobs.render","type":"Quorum"}`) || len(g.blocks) > 0 {
		t.Errorf("the list of queues is wrong, or %d blocks have not run", len(g.blocks))
	}
}

// mountsRoutes checks that the fragments for applications are a pod, and that the ConfigMap has what they use.
func (g *guide) mountsRoutes() {
	var pod corev1.PodSpec
	must(g.t, yaml.UnmarshalStrict([]byte(strings.Replace(g.next("volumeMounts"), "volumes:", g.next("envFrom")+"volumes:", 1)), &pod))
	var routes corev1.ConfigMap
	must(g.t, lab.Kube.Get(g.t.Context(), client.ObjectKey{Namespace: g.object.Namespace, Name: pod.Volumes[0].ConfigMap.Name}, &routes))
	app := pod.Containers[0]
	if routes.BinaryData[filepath.Base(app.Env[0].Value)] == nil || app.EnvFrom[0].ConfigMapRef.Name != routes.Name || routes.Data["RMQ_WORKER_HOSTS"] == "" {
		g.t.Errorf("the routes are %v", routes.Data)
	}
}
