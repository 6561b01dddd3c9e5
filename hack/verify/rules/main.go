// Command rules proves that the house rules of .golangci.yml bite: it copies the module, plants a violation of each rule,
// runs the linters of architecture on the copy, and wants to see every violation found and nothing else.
package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

const module = "github.com/warren-mq/warren"

// plant is one violation: the body of a file named planted.go in a package, and what the linter says of it. With want
// empty it is an exception that must be let through.
type plant struct {
	dir, body, want string
}

// imports makes the body of a file that imports a package.
func imports(pkg string) string { return "import _ " + fmt.Sprintf("%q", pkg) }

const (
	usesTime = "import \"time\"\n\nvar _ = time.%s"
	prints   = "import \"fmt\"\n\nfunc planted() { fmt.Println() }\n\nvar _ = planted"
	writes   = "import (\n\t\"context\"\n\n\tcorev1 \"k8s.io/api/core/v1\"\n\t\"sigs.k8s.io/controller-runtime/pkg/client\"\n)\n\n" +
		"func planted(ctx context.Context, c %s) error { return c.%s(ctx, &corev1.Pod{}%s) }\n\nvar _ = planted"
)

// kindStatus stands for the status file of a controller.
const kindStatus = "controllers/KIND/status.go"

func main() {
	linter := flag.String("linter", "", "the program golangci-lint")
	flag.Parse()
	if err := run(*linter); err != nil {
		fmt.Fprintln(os.Stderr, "hack/verify/rules:", err)
		os.Exit(1)
	}
}

func run(linter string) (err error) {
	copied, err := copyModule()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(copied)) }()
	for _, dir := range []string{"client", "client/clienttest"} {
		if err := write(filepath.Join(copied, dir, "exists.go"), "package "+filepath.Base(dir)+"\n"); err != nil {
			return err
		}
	}
	planted := map[string]plant{}
	for i, p := range plants() {
		// The rule of internal/rabbitmq/broker is about that package alone; else a package of its own keeps plants apart.
		file := filepath.Join(p.dir, fmt.Sprintf("planted%d", i), "planted.go")
		if p.dir == "internal/rabbitmq/broker" {
			file = filepath.Join(p.dir, fmt.Sprintf("planted%d.go", i))
		}
		if p.dir == kindStatus {
			file = filepath.Join("controllers", fmt.Sprintf("planted%d", i), "status.go")
		}
		planted[file] = p
		name := filepath.Base(filepath.Dir(file))
		if err := write(filepath.Join(copied, file), fmt.Sprintf("// Package %s is planted.\npackage %s\n\n%s\n", name, name, p.body)); err != nil {
			return err
		}
	}
	findings, err := lint(linter, copied, planted)
	if err != nil {
		return err
	}
	return judge(planted, findings)
}

// copyModule copies what the rules are about into a temporary folder. What is planted in client belongs to the copied module,
// whose dependencies it may import: the linter stops at what it cannot load.
func copyModule() (string, error) {
	list, err := exec.Command("git", "ls-files", "-co", "--exclude-standard", "go.mod", "go.sum", ".golangci.yml", "api", "controllers", "internal").Output()
	if err != nil {
		return "", fmt.Errorf("git ls-files: %w", err)
	}
	to, err := os.MkdirTemp("", "warren-rules-")
	if err != nil {
		return "", err
	}
	for file := range strings.Lines(string(list)) {
		file = strings.TrimSpace(file)
		content, err := os.ReadFile(file)
		if err == nil {
			err = write(filepath.Join(to, file), string(content))
		}
		if err != nil {
			return "", errors.Join(err, os.RemoveAll(to))
		}
	}
	alone := exec.Command("go", "mod", "edit", "-droprequire="+module+"/client")
	alone.Dir = to
	if output, err := alone.CombinedOutput(); err != nil {
		return "", errors.Join(fmt.Errorf("go mod edit: %w: %s", err, output), os.RemoveAll(to))
	}
	return to, nil
}

func write(file, content string) error {
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return err
	}
	return os.WriteFile(file, []byte(content), 0o644)
}

// finding is what the linter says of one place.
type finding struct {
	FromLinter, Text string
	Pos              struct{ Filename string }
}

// lint runs the linters of architecture on the planted packages and answers with the findings by file.
func lint(linter, dir string, planted map[string]plant) (map[string][]finding, error) {
	args := []string{"run", "--enable-only", "depguard,forbidigo", "--output.json.path", "stdout", "--show-stats=false",
		"--issues-exit-code", "0", "--max-issues-per-linter", "0", "--max-same-issues", "0", "--allow-parallel-runners",
		"--uniq-by-line=false"} // an import can break several rules
	packages := map[string]bool{}
	for file := range planted {
		packages["./"+filepath.Dir(file)] = true
	}
	for pkg := range packages {
		args = append(args, pkg)
	}
	cmd := exec.Command(linter, args...)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "GOLANGCI_LINT_CACHE="+filepath.Join(dir, ".cache")) // cached findings would name an earlier copy
	var said bytes.Buffer
	cmd.Stderr = &said
	output, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("golangci-lint: %w\n%s", err, said.String())
	}
	var report struct{ Issues []finding }
	if err := json.Unmarshal(output, &report); err != nil {
		return nil, fmt.Errorf("golangci-lint's output: %w", err)
	}
	byFile := map[string][]finding{}
	for _, f := range report.Issues {
		byFile[f.Pos.Filename] = append(byFile[f.Pos.Filename], f)
	}
	return byFile, nil
}

// judge compares what was planted with what was found.
func judge(planted map[string]plant, findings map[string][]finding) error {
	var failures []error
	for file, p := range planted {
		found := findings[file]
		named := slices.ContainsFunc(found, func(f finding) bool { return strings.Contains(f.Text, p.want) })
		switch {
		case p.want == "" && len(found) > 0:
			failures = append(failures, fmt.Errorf("%s is allowed, but %s says: %s\n%s", p.dir, found[0].FromLinter, found[0].Text, p.body))
		case p.want != "" && !named:
			failures = append(failures, fmt.Errorf("in %s this passes, or for another reason (%v):\n%s", p.dir, found, p.body))
		}
	}
	for file, found := range findings {
		if _, ok := planted[file]; !ok {
			failures = append(failures, fmt.Errorf("%s: %s", file, found[0].Text))
		}
	}
	if len(failures) == 0 {
		fmt.Printf("the house rules bite: %d violations planted and found\n", len(planted))
	}
	return errors.Join(failures...)
}
