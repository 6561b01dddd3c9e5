//go:build e2e && (!suite || suite_e2e)

package e2e_test

import (
	"bufio"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/warren-mq/warren/test/cluster"
)

// TestQuickStart runs the shell blocks of the quick start, from helm install to helm uninstall. It differs from a reader in two ways:
// the images are those of the test cluster, so docker does not run, and the port-forward takes a free local port.
func TestQuickStart(t *testing.T) {
	const namespace = "e2e-quickstart"
	page, err := os.ReadFile(filepath.Join(k.Root, "docs/getting-started/quickstart.md"))
	if err != nil {
		t.Fatal(err)
	}
	var blocks []string
	for _, match := range shellBlock.FindAllStringSubmatch(string(page), -1) {
		blocks = append(blocks, match[1])
	}
	forward := slices.IndexFunc(blocks, func(block string) bool { return strings.HasPrefix(block, "kubectl port-forward ") })
	if forward < 0 || 2*len(blocks) != strings.Count(string(page), "```") {
		t.Fatal("the page has no port-forward, or a code block that is not sh")
	}
	ownNamespace(t, namespace)
	t.Cleanup(func() {
		if err := k.Install(context.Background()); err != nil {
			t.Error(err)
		}
	})
	explainFailure(t, namespace)
	terminal := readersTerminal(t, namespace)
	run := func(script string) string {
		out, err := terminal(script).CombinedOutput()
		if t.Logf("%s", out); err != nil {
			t.Fatal(err)
		}
		return string(out)
	}

	images, err := k.ImageValues(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if err := k.Install(t.Context()); err != nil { // whatever an earlier test left
		t.Fatal(err)
	}
	if err := k.Uninstall(t.Context()); err != nil {
		t.Fatal(err)
	}
	prelude := `docker() { :; }; helm() { command helm "$@" '` + strings.Join(images, "' '") + "'; }\n"
	out := run(prelude + strings.Join(blocks[:forward], ""))
	address := startForward(t, terminal("exec "+strings.Replace(blocks[forward], " 15672", " :15672", 1)))
	out += run(strings.ReplaceAll(strings.Join(blocks[forward+1:], ""), "localhost:15672", address))
	for _, want := range []string{"schedulers\t1\t", `{"routed":true}`, `"payload":"hello"`, "runtime-ha condition met", `"` + cluster.Release + `" uninstalled`} {
		if !strings.Contains(out, want) {
			t.Errorf("the output lacks %q", want)
		}
	}
	eventually(t, patience, "the cleanup leaves nothing", func(ctx context.Context) (string, error) {
		left, err := objects(ctx, namespace, "")
		return strings.Join(names(left), ", "), err
	})
}

// startForward starts kubectl port-forward, which ends with the test, and returns the address that it listens on.
func startForward(t *testing.T, command *exec.Cmd) string {
	t.Helper()
	out, err := command.StdoutPipe()
	if err == nil {
		err = command.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = command.Wait() })
	line, err := bufio.NewReader(out).ReadString('\n')
	match := forwarding.FindStringSubmatch(line)
	if match == nil {
		t.Fatalf("kubectl port-forward printed %q: %v", line, err)
	}
	return match[1]
}
