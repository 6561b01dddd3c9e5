package cli

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/advise/run"
)

func TestAdviseReportsBadInput(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, `{"error":"not_authorized","reason":"Login failed"}`, http.StatusUnauthorized)
	}))
	defer server.Close()
	t.Setenv("WARREN_BENCH_URI", "")
	t.Setenv("WARREN_BENCH_USERNAME", "admin")
	t.Setenv("WARREN_BENCH_PASSWORD", "secret")
	for _, c := range []struct {
		args, message string
		code          int
	}{
		{"--management=", "--management is required", run.CodeUsage},
		{"--management=rabbit", "http://", run.CodeUsage},
		{"--cpus=0", "--cpus", run.CodeUsage},
		{"--wal-size=big", "--wal-size", run.CodeUsage},
		{"--max-connections=-1", "--max-connections", run.CodeUsage},
		{"--cluster=a;b", "--cluster", run.CodeUsage},
		{"--connection-secret=", "--connection-secret", run.CodeUsage},
		{"--prometheus=" + strings.Replace(server.URL, "//", "//admin:secret@", 1), "without credentials", run.CodeUsage},
		{"--pid=12", "NODE=PID", run.CodeUsage},
		{"--password-file=missing", "missing", run.CodeUsage},
		{"--ca-file=advise.go", "no PEM certificate", run.CodeUsage},
		{"--cpus=500m", "Login failed", run.CodeFailed},
	} {
		command := rootCommand()
		command.SetErr(io.Discard)
		command.SetArgs([]string{"advise", "--management", server.URL, c.args})
		var exit run.Exit
		err := command.Execute()
		if !errors.As(err, &exit) || exit.Code != c.code || !strings.Contains(err.Error(), c.message) ||
			strings.Contains(err.Error(), ":secret") {
			t.Errorf("%s: got code %d and %v, want code %d and %q", c.args, exit.Code, err, c.code, c.message)
		}
	}
}
