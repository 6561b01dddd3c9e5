package run_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/warren-mq/warren/internal/advise"
	"github.com/warren-mq/warren/internal/advise/advisetest"
	"github.com/warren-mq/warren/internal/advise/run"
)

// execute runs a command on a recording, or on a broker that does not answer if scene is "".
func execute(t *testing.T, scene string, args ...string) (stdout string, code int) {
	recording := &advisetest.Recording{}
	if scene != "" {
		recording = advisetest.Load(t, "4.3.6", scene)
	}
	var flags run.Flags
	command := &cobra.Command{Args: cobra.NoArgs, SilenceUsage: true, RunE: func(command *cobra.Command, _ []string) error {
		return flags.Run(command, recording.Replay(), advise.Target{Secret: "rabbitmq"})
	}}
	flags.Add(command)
	var out bytes.Buffer
	command.SetOut(&out)
	command.SetErr(io.Discard)
	command.SetArgs(append([]string{}, args...))
	var exit run.Exit
	if err := command.Execute(); err != nil && !errors.As(err, &exit) {
		t.Errorf("%v: no exit code for %v", args, err)
	}
	return out.String(), exit.ExitCode()
}

func TestExitCodes(t *testing.T) {
	for _, c := range []struct {
		scene, args string
		want        int
	}{
		{"healthy", "--fail-on notice", 0},
		{"applications", "", 1},
		{"applications", "--fail-on critical", 1},
		{"applications", "--fail-on never", 0},
		{"no-statistics", "", 0},
		{"no-statistics", "--fail-on notice", 1},
		{"healthy", "--fail-on bad", 2},
		{"healthy", "--sample 1s", 2},
		{"healthy", "--sample 1h", 2},
		{"healthy", "-o yaml", 0},
		{"healthy", "-o xml", 2},
		{"healthy", "--unknown", 2},
		{"healthy", "argument", 2},
		{"healthy", "--html .", 2},
		{"healthy", "--html missing/advice.html", 2},
		{"", "", 3},
	} {
		if out, code := execute(t, c.scene, strings.Fields(c.args)...); code != c.want || (code >= 2) != (out == "") {
			t.Errorf("%s %s: code %d, want %d; output:\n%s", c.scene, c.args, code, c.want, out)
		}
	}
}

func TestJSONAndPage(t *testing.T) {
	file := filepath.Join(t.TempDir(), "advice.html")
	out, _ := execute(t, "applications", "-o", "json", "--html", file)
	var result advise.Report
	if err := json.Unmarshal([]byte(out), &result); err != nil || len(result.Findings) == 0 {
		t.Fatalf("%v:\n%s", err, out)
	}
	if page, err := os.ReadFile(file); err != nil || !bytes.Contains(page, []byte(result.Findings[0].Title)) {
		t.Errorf("%v:\n%s", err, page)
	}
}
