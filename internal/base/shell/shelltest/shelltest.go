// Package shelltest runs printed commands in a real shell.
package shelltest

import (
	"os/exec"
	"strings"
	"testing"
)

// Hostile is a name in which a shell would run, expand or split something, and which a terminal would act on.
const Hostile = "a 'b' \"c\" $(echo d) `echo e` $HOME \\n; * ~ !f %s \x1b[2J\n\u202eü"

// Arguments returns what a program receives when sh runs a command that starts with its name. The program itself does not run.
func Arguments(t *testing.T, command string) []string {
	t.Helper()
	program, _, _ := strings.Cut(command, " ")
	sh := exec.CommandContext(t.Context(), "sh", "-c", program+`() { printf '%s\0' "$@"; }; `+command)
	sh.Dir = t.TempDir()
	out, err := sh.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v: %s", command, err, out)
	}
	return strings.Split(strings.TrimSuffix(string(out), "\x00"), "\x00")
}
