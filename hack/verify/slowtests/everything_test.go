package slowtests

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
)

// standIns are tasks that record their runs. Files in out/ make them fail, or interrupt the run as Ctrl-C does.
const standIns = `first:
second:
test-upgrade:
split-long:
first second test-upgrade split-long:
	@echo $@$(RELEASED)$(ARGS) >>out/ran
	@test ! -e out/interrupt-$@ || kill -INT 0
	@test ! -e out/fail-$@
`

// checkout is a repository with hack/verify/everything and the stand-ins.
type checkout struct {
	*testing.T
	dir string
}

func newCheckout(t *testing.T) checkout {
	c := checkout{t, t.TempDir()}
	c.shell(`mkdir -p hack/verify out && printf %s "$1" >hack/verify/everything && printf %s "$2" >Makefile && echo /out/ >.gitignore &&
		git init -q`, read(t, "hack/verify/everything"), standIns)
	c.commit()
	return c
}

// command runs in a process group of its own, and without the variables of the make or git that started the test.
func (c checkout) command(arguments ...string) *exec.Cmd {
	command := exec.Command(arguments[0], arguments[1:]...)
	command.Dir, command.SysProcAttr = c.dir, &syscall.SysProcAttr{Setpgid: true}
	command.Env = []string{"PATH=" + os.Getenv("PATH"), "ARGS=-run=OnlyOne"}
	return command
}

func (c checkout) shell(script string, arguments ...string) string {
	c.Helper()
	out, err := c.command(append([]string{"bash", "-ec", script, "bash"}, arguments...)...).CombinedOutput()
	if err != nil {
		c.Fatalf("%s: %v: %s", script, err, out)
	}
	return strings.TrimSpace(string(out))
}

func (c checkout) commit() string {
	return c.shell(`git add -A && git -c user.name=test -c user.email=test@example.com commit -q --allow-empty -m change &&
		git rev-parse --short=8 HEAD`)
}

// run wants an exit code, the tasks that ran, and the rows of the table without their minutes.
func (c checkout) run(suites string, code int, ran string, rows ...string) {
	c.Helper()
	c.shell(": >out/ran")
	command := c.command(append([]string{"bash", filepath.Join("hack", "verify", "everything")}, strings.Fields(suites)...)...)
	out, _ := command.CombinedOutput()
	var table []string
	for _, row := range regexp.MustCompile(`(?m)^\| (\S+) \| (?:(\S+) \| \d+|\|) \| (.+) \|$`).FindAllStringSubmatch(string(out), -1) {
		table = append(table, strings.Join(row[1:], " "))
	}
	if got := c.shell("xargs <out/ran"); command.ProcessState.ExitCode() != code || got != ran || !slices.Equal(table, rows) {
		c.Fatalf("%s: %v after %q, want exit code %d after %q, and the rows %q:\n%s", suites, command.ProcessState, got, code, ran, rows, out)
	}
}

func TestEverythingContinuesAfterAFailureAndResumes(t *testing.T) {
	c := newCheckout(t)
	const all = "first test-upgrade@v1 second"
	at := c.commit()
	first, upgrade, second := "first "+at+" passed", "test-upgrade@v1 "+at+" passed", "second "+at+" passed"
	c.shell("touch out/fail-first")
	c.run(all, 1, "first test-upgradev1 second", "first "+at+" FAILED", upgrade, second)
	c.shell("rm out/fail-first")
	c.run(all, 0, "first", first, upgrade, second)
	c.run(all, 0, "", first, upgrade, second)

	c.shell("touch main.go")
	next := c.commit()
	c.run("second", 0, "second", first, upgrade, "second "+next+" passed")
	c.run(all, 0, "first test-upgradev1", "first "+next+" passed", "test-upgrade@v1 "+next+" passed", "second "+next+" passed")
}

func TestEverythingRecordsNothingForAnInterruptedSuite(t *testing.T) {
	c := newCheckout(t)
	const all = "first second test-upgrade"
	at := c.commit()
	c.shell("touch out/interrupt-second")
	c.run(all, 130, "first second", "first "+at+" passed", "second  not run", "test-upgrade  not run")
	c.shell("rm out/interrupt-second")
	c.run(all, 0, "second test-upgrade", "first "+at+" passed", "second "+at+" passed", "test-upgrade "+at+" passed")
}

func TestEverythingCreditsNoCommitWithUncommittedChanges(t *testing.T) {
	c := newCheckout(t)
	at := c.commit()
	c.shell("touch change")
	c.run("first", 0, "first", "first "+at+"-dirty passed")
	c.run("first", 0, "first", "first "+at+"-dirty passed")
}

func TestEverythingRejectsAnUnknownSuiteBeforeItRunsOne(t *testing.T) {
	newCheckout(t).run("first third", 2, "")
}

func TestEverythingKeepsAResultWhileOnlyOtherDocumentsChange(t *testing.T) {
	c := newCheckout(t)
	c.shell(`mkdir docs test && printf %s "$1" >test/guide_test.go && printf %s "$2" >test/fixture_test.go`,
		"//go:build e2e && (!suite || suite_split_long)\nopen(\"../docs/guide.txt\")\n", `open("docs/shared.txt")`)

	const all = "first split-long test-upgrade"
	testedAt := map[string]string{}
	for _, step := range []struct{ changed, runs string }{
		{"main.go", all},
		{"README.md docs/other.txt", "first"},
		{"docs/guide.txt", "first split-long"},
		{"docs/shared.txt", all},
		{"test/golden.md", all},
	} {
		c.shell("touch " + step.changed)
		at := c.commit()
		for suite := range strings.FieldsSeq(step.runs) {
			testedAt[suite] = at
		}

		var rows []string
		for suite := range strings.FieldsSeq(all) {
			rows = append(rows, suite+" "+testedAt[suite]+" passed")
		}
		c.run(all, 0, step.runs, rows...)
	}
}

func TestEverythingHasEverySuiteOnce(t *testing.T) {
	printed := checkout{t, root}.shell("make --dry-run test-everything ARGS= RELEASES=v1")
	got := strings.Fields(strings.Replace(printed, "test-upgrade@v1", "test-upgrade", 1))[1:]
	slices.Sort(got)

	if want := suiteNames(t, "verify", "test-unit", "test-race", "test-api"); !slices.Equal(got, want) {
		t.Errorf("make test-everything runs %q, want %q", got, want)
	}
}
