//go:build e2e && (!suite || suite_split_long)

package e2e_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// TestTheGuideSplitsACluster runs the commands of docs/migration/splitting-a-cluster.md on a node of 3.13, under Spring AMQP and Node.js,
// which are never restarted. It replaces the addresses, the login, the hash and the retention, and edits the sizes and migration.quiet.
func TestTheGuideSplitsACluster(t *testing.T) {
	if !*long {
		t.Skip("takes some minutes: make split-long")
	}
	const namespace, example = "e2e-guide", "https://rabbit.example.org:15671"
	shareMachine(t, namespace)
	haveVersions(t, "3.13")
	createAll(t, single(namespace, "legacy", "3.13"))
	installStock(t)
	g := openGuide(t, namespace, "docs/migration/splitting-a-cluster.md")
	s := newServiceSplit(t, k.Rabbit(namespace, "legacy"), springOrders.class, nodeNotify.class)
	s.key.Name = "split"
	apps := startStock(t, func(class string) []string {
		kubectlIn(t, namespace, "expose", "service/legacy", "--name", class+"-rabbit", "--port", "5672")
		return []string{fmt.Sprintf("AMQP_URL=amqp://%s:%s@%[1]s-rabbit.%[3]s.svc:5672", class, stockPassword, namespace)}
	}, springOrders, nodeNotify)
	apps.openLedger()

	// This machine does not resolve the names of Services, so the warren commands use the pod's address.
	const login = "WARREN_USERNAME=planner WARREN_PASSWORD=planner-secret"
	pod := "http://" + podAddresses(t, s.source)[0] + ":15672"
	advice := g.run(allowFindings(g.next("warren advise")), "=admin", "=planner", "=secret", "=planner-secret", example, pod)
	g.wantPrinted(advice, adviceSummary)

	g.variables = login + " MANAGEMENT=" + pod
	g.run(g.next("--suggest"))
	small := strings.Join(strings.Fields(string(templateOf(1).Template.Spec.Raw)), " ")
	g.edit("split.yaml", `spec: \{replicas: 1, version: "3\.13", resources: .*`, "spec: "+strings.Replace(small, `"4.3"`, `"3.13"`, 1))
	g.edit("split.yaml", "\nspec:\n", "\nspec:\n  migration: {quiet: "+shortestQuiet.Duration.String()+"}\n")
	g.wantPrinted(g.run(allowFindings(g.next("--split"))), "with relays", "no blockers", "Estimated gain: ")

	g.variables = login + " MANAGEMENT=http://legacy." + namespace + ".svc:15672"
	next := regexp.MustCompile(`Next: review the plan .* csplit/split (\w+)\n`).FindStringSubmatch(g.run(g.next("kubectl apply")))
	if next == nil {
		t.Fatal("the first plan cannot be approved")
	}
	repoint := g.next("ExternalName")
	g.run(repoint, ".shop.", "."+namespace+".")
	g.run(repoint, ".shop.", "."+namespace+".", springOrders.class, nodeNotify.class)
	g.run(g.next("approve"), "b41f9c02", next[1])
	g.run(g.next("Moved"), "1h", "10m")
	for _, a := range []stockApplication{springOrders, nodeNotify} {
		s.consumesOnly(a, k.Rabbit(namespace, a.class), s.source)
		wantPrivateEvents(t, k.Rabbit(namespace, a.class))
	}

	g.wantPrinted(g.run("kubectl warren status csplit/split"), "Messages flow.")
	g.wantPrinted(g.run("kubectl warren queue csplit/split "+springOrders.queue), "Its messages reach consumers on "+springOrders.class,
		fmt.Sprintf("%s, to %s", broker.ShovelRunning, springOrders.class))

	outcome := g.run(allowFindings(g.next("kubectl warren advise")))
	g.wantPrinted(outcome, "TRAFFIC OF "+springOrders.class, "TRAFFIC OF "+nodeNotify.class, adviceSummary)

	g.run(g.next(`"add"`), "1h", "10m")
	s.consumesOnly(springOrders, s.source, k.Rabbit(namespace, springOrders.class))
	g.run(g.next(`"remove"`), "1h", "10m")
	s.settles()
	g.run(g.next("sourceRetention"), "168h", "0s", "169h", "10m")
	s.settles()
	if out := g.run("kubectl warren status csplit/split"); !strings.Contains(out, "the source can be deleted") || len(g.blocks) > 0 {
		t.Errorf("the split has not ended, or %d blocks have not run", len(g.blocks))
	}
	apps.closeLedger()
}

// adviceSummary is in every report of warren advise, with or without findings.
const adviceSummary = "Rules passed: "

// allowFindings lets the last command of a block exit with 1, as advise does for a warning and plan for a blocker.
func allowFindings(block string) string {
	last := strings.LastIndex(strings.TrimSpace(block), "\n") + 1
	return block[:last] + "{ " + block[last:] + "} || [ $? = 1 ]\n"
}

// guide has the shell blocks of a page that have not run yet.
type guide struct {
	t         *testing.T
	blocks    []string
	directory string
	// variables are those that the reader has exported.
	variables string
	run       func(script string, replace ...string) string
}

// openGuide gives the reader a directory with the warren binary and the kubectl plugin.
func openGuide(t *testing.T, namespace, page string) *guide {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(k.Root, page))
	if err != nil {
		t.Fatal(err)
	}
	g, terminal := &guide{t: t, directory: t.TempDir(), variables: "MANAGEMENT"}, readersTerminal(t, namespace)
	for _, match := range shellBlock.FindAllStringSubmatch(string(text), -1) {
		g.blocks = append(g.blocks, match[1])
	}
	g.run = func(script string, replace ...string) string {
		t.Helper()
		prelude := fmt.Sprintf("cd %q; export PATH=$PWD:$PATH no_proxy='*' %s\n", g.directory, g.variables)
		out, err := terminal(prelude + strings.NewReplacer(replace...).Replace(script)).CombinedOutput()
		if t.Logf("%s", out); err != nil {
			t.Fatal(err)
		}
		return string(out)
	}
	g.run(fmt.Sprintf("make -C %q install-plugin BIN=$PWD", k.Root))
	return g
}

// next returns the next block, which must contain a text.
func (g *guide) next(contains string) string {
	g.t.Helper()
	if len(g.blocks) == 0 || !strings.Contains(g.blocks[0], contains) {
		g.t.Fatalf("the next block of the guide lacks %q: %q", contains, g.blocks)
	}
	block := g.blocks[0]
	g.blocks = g.blocks[1:]
	return block
}

func (g *guide) wantPrinted(out string, texts ...string) {
	g.t.Helper()
	for _, text := range texts {
		if !strings.Contains(out, text) {
			g.t.Errorf("the output above lacks %q", text)
		}
	}
}

// edit replaces each match of a regular expression in a file, which must have one.
func (g *guide) edit(name, pattern, replacement string) {
	g.t.Helper()
	text := g.run("cat " + name)
	expression := regexp.MustCompile(pattern)
	if !expression.MatchString(text) {
		g.t.Fatalf("%s has no match of %q", name, pattern)
	}

	text = expression.ReplaceAllLiteralString(text, replacement)
	if err := os.WriteFile(filepath.Join(g.directory, name), []byte(text), 0o600); err != nil {
		g.t.Fatal(err)
	}
}
